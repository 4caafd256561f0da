/**
 * The YAML tree as values that a schema can read, each with its place. Owns what a schema can't see any more: keys that stand twice or
 * are no words, and what was left empty.
 */
import { isAlias, isMap, isScalar, isSeq, type Node, type Scalar, type YAMLMap, type YAMLSeq } from 'yaml';
import { YAML_FAULTS } from '../messages/configuration/yaml.ts';
import { lineOf, report, type Reading } from './yaml-document.ts';

export interface Position {
  /** `clusters.prod.members[0]` */
  readonly where: string;
  readonly line: number;
}

export interface Field extends Position {
  /** A `Map`, an array, or YAML's own node. A scalar stays a node: as a number, an unquoted Discord id would lose its last digits. */
  readonly value: unknown;
  /** Of a map. A key without a value counts as left out. */
  readonly keys: ReadonlyMap<string, Field>;
  readonly emptyKeys: readonly EmptyKey[];
  /** Of a list. */
  readonly items: readonly Field[];
}

interface EmptyKey extends Position {
  readonly key: string;
  /** `slack: #lxd-prod` is a key and a comment. */
  readonly hasComment: boolean;
}

/** The format ends here, with `clusters.prod.members[0].host`. What is nested deeper is wrong as a whole. */
const DEEPEST = 5;

export function fieldOf(reading: Reading, node: Node, position: Position, depth = 0): Field {
  const field: Field = { ...position, value: node, keys: new Map(), emptyKeys: [], items: [] };
  if (depth > DEEPEST) return field;
  if (isMap(node)) return mapOf(reading, node, field, depth + 1);
  return isSeq(node) ? listOf(reading, node, field, depth + 1) : field;
}

function mapOf(reading: Reading, node: YAMLMap, field: Field, depth: number): Field {
  const keys = new Map<string, Field>();
  const emptyKeys: EmptyKey[] = [];
  const seen = new Map<string, number>();
  for (const { key: written, value } of node.items) {
    const key = isScalar(written) ? textOf(written) : null;
    const line = lineOf(reading, isScalar(written) ? written : null, field.line);
    if (key === null || key === '') {
      report(reading, line, field.where, YAML_FAULTS.noWord());
      continue;
    }
    const where = field.where === '' ? key : `${field.where}.${key}`;
    const before = seen.get(key);
    seen.set(key, before ?? line);
    if (before !== undefined) report(reading, line, where, YAML_FAULTS.twice(before));
    else if (isFilled(value)) keys.set(key, fieldOf(reading, value, { where, line }, depth));
    else emptyKeys.push({ key, where, line, hasComment: isScalar(value) && typeof value.comment === 'string' });
  }
  return { ...field, keys, emptyKeys, value: new Map([...keys].map(([key, { value }]) => [key, value])) };
}

function listOf(reading: Reading, node: YAMLSeq, field: Field, depth: number): Field {
  const items: Field[] = [];
  for (const [index, item] of node.items.entries()) {
    const where = `${field.where}[${index}]`;
    if (isFilled(item)) items.push(fieldOf(reading, item, { where, line: lineOf(reading, item, field.line) }, depth));
    else report(reading, field.line, where, YAML_FAULTS.emptyItem());
  }
  return { ...field, items, value: items.map(({ value }) => value) };
}

function isFilled(value: unknown): value is Node {
  return isScalar(value) ? value.value !== null : isMap(value) || isSeq(value) || isAlias(value);
}

/** A number is taken as it is written, since a host, a name or an id may look like one. */
export function textOf(node: Scalar): string | null {
  if (typeof node.value === 'string') return node.value;
  return typeof node.value === 'number' ? (node.source ?? String(node.value)) : null;
}

export function findField(from: Field | undefined, ...path: readonly PropertyKey[]): Field | undefined {
  let field = from;
  for (const step of path) field = typeof step === 'number' ? field?.items[step] : field?.keys.get(String(step));
  return field;
}
