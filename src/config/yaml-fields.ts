/**
 * Reading maps and single values out of the YAML tree. Each reader reports what is wrong with file and line and answers null;
 * the caller goes on, so that every problem is found in one pass. Owns unknown, missing and repeated keys, and the basic types.
 */
import { isAlias, isMap, isScalar, isSeq, type Node, type Pair, type Scalar } from 'yaml';
import { findNearest } from './did-you-mean.ts';
import { unquoted } from '../domain/base/shown.ts';
import { emptyKey, type Found, YAML_FAULTS } from '../words/configuration/yaml.ts';
import { lineAt, lineOf, report, reportAbsence, type Reading } from './yaml-document.ts';

/** A value and where it stands. `node` is never empty: an empty value counts as a missing key, unless `Shape.filled` says more. */
export interface Field {
  readonly where: string;
  readonly line: number;
  readonly node: Node;
}

export type Fields = ReadonlyMap<string, Field>;

export interface Shape {
  readonly required: readonly string[];
  readonly optional: readonly string[];
  readonly filled?: Filled;
}

/**
 * Keys that restrict or address somebody: with its lines commented out, such a key must not become the opposite of what it said.
 * `identities`: every key is the name of a person.
 */
export type Filled = readonly string[] | 'identities';

/** The fields of a map with known keys, or null when it is no map. */
export function readFields(reading: Reading, field: Field, shape: Shape): Fields | null {
  const fields = readAnyFields(reading, field, shape.filled);
  if (fields === null) return null;
  const known = [...shape.required, ...shape.optional];
  for (const [key, value] of fields) if (!known.includes(key)) reportUnknown(reading, value, key, known);
  for (const key of shape.required) {
    if (fields.has(key)) continue;
    reportAbsence(reading, field.line, field.where, YAML_FAULTS.missingKey(key));
  }
  return fields;
}

/** The fields of a map whose keys are names. A key that stands twice counts once. */
export function readAnyFields(reading: Reading, field: Field, filled: Filled = []): Fields | null {
  if (!isMap(field.node)) {
    if (!isAlias(field.node)) {
      report(reading, field.line, field.where, YAML_FAULTS.noMap(foundIn(field.node)));
    }
    return null;
  }
  const fields = new Map<string, Field>();
  const seen = new Map<string, number>();
  for (const pair of field.node.items) {
    const key = readKey(reading, field, pair);
    if (key === null) continue;
    const where = field.where === '' ? key.text : `${field.where}.${key.text}`;
    const before = seen.get(key.text);
    seen.set(key.text, before ?? key.line);
    if (before !== undefined) {
      report(reading, key.line, where, YAML_FAULTS.twice(before));
    } else if (isNode(pair.value)) {
      fields.set(key.text, { where, line: key.line, node: pair.value });
    } else if (filled === 'identities' || filled.includes(key.text)) {
      const how = { isIdentity: filled === 'identities', hasComment: hasComment(pair.value) };
      report(reading, key.line, where, emptyKey(key.text, how));
    }
  }
  return fields;
}

/** `slack: #lxd-prod` is a key and a comment. */
function hasComment(value: unknown): boolean {
  return isScalar(value) && typeof value.comment === 'string';
}

function isNode(value: unknown): value is Node {
  if (isScalar(value)) return value.value !== null;
  return isMap(value) || isSeq(value) || isAlias(value);
}

function readKey(reading: Reading, field: Field, pair: Pair): { readonly text: string; readonly line: number } | null {
  const text = isScalar(pair.key) ? textOf(pair.key) : null;
  const range = isScalar(pair.key) ? pair.key.range : null;
  const line = range == null ? field.line : lineAt(reading, range[0]);
  if (text !== null && text !== '') return { text, line };
  report(reading, line, field.where, YAML_FAULTS.noWord());
  return null;
}

function reportUnknown(reading: Reading, field: Field, key: string, known: readonly string[]): void {
  report(reading, field.line, field.where, YAML_FAULTS.unknownKey(key, known, findNearest(key, known)));
}

/** The items of a list, each with its place. */
export function readList(reading: Reading, field: Field): readonly Field[] | null {
  if (!isSeq(field.node)) {
    if (!isAlias(field.node)) {
      report(reading, field.line, field.where, YAML_FAULTS.noList(foundIn(field.node)));
    }
    return null;
  }
  const items: Field[] = [];
  for (const [index, item] of field.node.items.entries()) {
    const where = `${field.where}[${index}]`;
    if (isNode(item)) items.push({ where, line: lineOf(reading, item, field.line), node: item });
    else report(reading, field.line, where, YAML_FAULTS.emptyItem());
  }
  return items;
}

/**
 * A text on one line; several lines of a folded one are joined, typographic quotation marks around it count as quotation marks. A
 * number is taken as it is written, since a host, a name or an id may look like one.
 */
export function readText(reading: Reading, field: Field): string | null {
  if (isAlias(field.node)) return null;
  const text = isScalar(field.node) ? textOf(field.node) : null;
  if (text === null) {
    report(reading, field.line, field.where, YAML_FAULTS.noText(foundIn(field.node), torn(field.node)));
    return null;
  }
  const line = unquoted(text.trim().replace(/\s*\n\s*/g, ' '));
  // oxlint-disable-next-line no-control-regex -- control characters are what is refused
  if (line !== '' && !/[\u0000-\u001f\u007f]/.test(line)) return line;
  report(reading, field.line, field.where, YAML_FAULTS.emptyText());
  return null;
}

/** `[slack: U01ALICE]`: the blank makes a map of it. */
function torn(node: Node): string | null {
  const pair = isMap(node) && node.items.length === 1 ? node.items[0] : undefined;
  if (pair === undefined || !isScalar(pair.key) || !isScalar(pair.value)) return null;
  const [name, value] = [textOf(pair.key), textOf(pair.value)];
  return name === null || value === null ? null : JSON.stringify(`${name}:${value}`).slice(1, -1);
}

function textOf(node: Scalar): string | null {
  if (typeof node.value === 'string') return node.value;
  return typeof node.value === 'number' || typeof node.value === 'bigint' ? (node.source ?? String(node.value)) : null;
}

/** Also in quotes, as templates write them, and in the words of YAML 1.1. */
const YES = ['true', 'yes', 'on'];
const NO = ['false', 'no', 'off'];

export function readBoolean(reading: Reading, field: Field): boolean | null {
  const value = isScalar(field.node) ? field.node.value : null;
  if (typeof value === 'boolean') return value;
  const word = typeof value === 'string' ? unquoted(value.trim()).toLowerCase() : '';
  if (YES.includes(word) || NO.includes(word)) return YES.includes(word);
  if (!isAlias(field.node)) {
    report(reading, field.line, field.where, YAML_FAULTS.noFlag(foundIn(field.node)));
  }
  return null;
}

export interface Bounds {
  readonly least: number;
  readonly most: number;
}

export function readInteger(reading: Reading, field: Field, bounds: Bounds): number | null {
  const { least, most } = bounds;
  const written = isScalar(field.node) ? field.node.value : null;
  const value = typeof written === 'string' && /^\s*\d{1,9}\s*$/.test(written) ? Number(written) : written;
  if (typeof value === 'number' && Number.isInteger(value) && value >= least && value <= most) return value;
  if (!isAlias(field.node)) {
    report(reading, field.line, field.where, YAML_FAULTS.noNumber(foundIn(field.node), bounds));
  }
  return null;
}

/** What a person wrote. */
function foundIn(node: Node): Found {
  if (isMap(node)) return { kind: 'map' };
  if (isSeq(node)) return { kind: 'list' };
  if (!isScalar(node)) return { kind: 'alias' };
  const { value } = node;
  if (typeof value === 'string') return { kind: 'text', text: value };
  if (typeof value !== 'number' && typeof value !== 'boolean') return { kind: 'other' };
  return { kind: 'value', text: node.source ?? String(value) };
}
