/**
 * Changes values in a YAML file, and leaves every other character as it is. The result is parsed again, and counts only if it
 * has exactly the requested values. A value that an alias or a merge key supplies is replaced by a changed copy. Pure.
 */
import { isDeepStrictEqual } from 'node:util';
import { Document, isCollection, isMap, isNode, isScalar, isSeq, parseDocument, visit } from 'yaml';
import type { Node, YAMLMap, YAMLSeq } from 'yaml';
import { isRecord } from '../domain/common/json.ts';

export interface YamlEdit {
  readonly path: readonly (string | number)[];
  /** Gets undefined for a missing value. It may change scalars and add keys or items, but not remove any. Integers are BigInts. */
  readonly update: (current: unknown) => unknown;
}

export interface EditedYaml {
  readonly text: string;
  /** The removed and added lines, which start with `-` and `+`. */
  readonly diff: readonly string[];
}

interface Splice {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** An edit of an anchored value also changes its aliases, which the next pass reverts. */
const MAX_PASSES = 3;
const MAX_FLOW_KEYS = 3;

/** `original` must be valid YAML with LF line endings. Returns null if the edits cannot be made. */
export function editYaml(original: string, edits: readonly YamlEdit[]): EditedYaml | null {
  const wanted = edits.reduce(applyEdit, parse(original)?.value);
  let edited: EditedYaml = { text: original, diff: [] };
  for (let pass = 0; pass <= MAX_PASSES; pass += 1) {
    const current = parse(edited.text);
    if (current === null) return null;
    if (isDeepStrictEqual(current.value, wanted)) return edited;
    const next = applySplices(edited.text, listSplices(edited.text, current.root, current.value, wanted));
    edited = { text: next.text, diff: [...edited.diff, ...next.diff] };
  }
  return null;
}

/** Returns a new file that starts with a comment. */
export function createYaml(comment: string, edits: readonly YamlEdit[]): EditedYaml {
  const lines = [`# ${comment}`, ...renderYaml(edits.reduce(applyEdit, {})).split('\n')];
  return { text: `${lines.join('\n')}\n`, diff: lines.map((line) => `+ ${line}`) };
}

/** Renders a list of scalars or a small map on one line, and everything else as a block. */
function renderYaml(value: unknown, style: 'block' | 'flow' = 'block'): string {
  const document = new Document(value, { aliasDuplicateObjects: false, compat: 'yaml-1.1' });
  visit(document, (_key, node) => {
    if (isCollection(node)) node.flow = style === 'flow' || (node !== document.contents && isShort(node));
  });
  return document.toString({ flowCollectionPadding: false, lineWidth: 0, blockQuote: false }).trimEnd();
}

/** Omits the brackets. What is valid between them is also valid as the value of a block. */
function renderFlowItems(collection: unknown): string {
  return renderYaml(collection, 'flow').slice(1, -1);
}

function isShort(node: YAMLMap | YAMLSeq): boolean {
  if (isSeq(node)) return node.items.every((item) => isScalar(item));
  return node.items.length <= MAX_FLOW_KEYS && node.items.every(({ value }) => isScalar(value));
}

/** A Discord ID without quotes is too large for a number. */
function parse(text: string): { readonly root: unknown; readonly value: unknown } | null {
  const document = parseDocument(text, { merge: true, intAsBigInt: true });
  if (document.errors.length > 0) return null;
  return { root: document.contents, value: document.toJS({ maxAliasCount: -1 }) };
}

/** Copies the values along the path, because an alias shares its anchor's. */
function applyEdit(value: unknown, { path, update }: YamlEdit): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return update(value);
  if (typeof key === 'number' && Array.isArray(value))
    return value.with(key, applyEdit(value[key], { path: rest, update }));
  const map = isRecord(value) ? value : {};
  return { ...map, [key]: applyEdit(Object.hasOwn(map, key) ? map[key] : undefined, { path: rest, update }) };
}

function listSplices(text: string, node: unknown, current: unknown, wanted: unknown): readonly Splice[] {
  if (isDeepStrictEqual(current, wanted) || !isNode(node)) return [];
  if (isMap(node) && isRecord(current) && isRecord(wanted)) {
    return Object.entries(wanted).flatMap(([key, value]) => {
      const pair = node.items.find((item) => isScalar(item.key) && String(item.key.value) === key);
      if (pair !== undefined) return listSplices(text, pair.value, current[key], value);
      return isDeepStrictEqual(current[key], value) ? [] : [append(text, node, { [key]: value })];
    });
  }
  if (isSeq(node) && Array.isArray(current) && Array.isArray(wanted)) {
    return wanted.flatMap((item: unknown, index) =>
      index < node.items.length
        ? listSplices(text, node.items[index], current[index], item)
        : [append(text, node, [item])],
    );
  }
  const [start, end] = getRange(node);
  return [{ start, end, text: `${start === end ? ' ' : ''}${renderFlowItems([wanted])}` }];
}

/** `addition` is a map with one key, or a list with one item. */
function append(text: string, node: YAMLMap | YAMLSeq, addition: unknown): Splice {
  const [start] = getRange(node);
  if (node.flow === true) {
    const entry = renderFlowItems(addition);
    const at = node.items.length === 0 ? start + 1 : findContentEnd(node);
    return { start: at, end: at, text: `${node.items.length === 0 ? '' : ', '}${entry}` };
  }
  const indent = ' '.repeat(start - text.lastIndexOf('\n', start - 1) - 1);
  const lineEnd = text.indexOf('\n', findContentEnd(node) - 1);
  const at = lineEnd === -1 ? text.length : lineEnd;
  return { start: at, end: at, text: `\n${renderYaml(addition)}`.replaceAll('\n', `\n${indent}`) };
}

/** Returns the end of the last value. The range of a block also covers the comments after it. */
function findContentEnd(node: YAMLMap | YAMLSeq): number {
  const last = isMap(node) ? (node.items.at(-1)?.value ?? node.items.at(-1)?.key) : node.items.at(-1);
  if (isCollection(last) && last.flow !== true) return findContentEnd(last);
  return getRange(isNode(last) ? last : node)[1];
}

function getRange({ range }: Node): readonly [start: number, end: number] {
  if (range == null) throw new Error('a parsed YAML node has no range');
  return [range[0], range[1]];
}

/** Of two additions at one place, the more deeply indented one belongs to the inner collection, and comes first. */
function applySplices(before: string, splices: readonly Splice[]): EditedYaml {
  const measureIndent = ({ text }: Splice): number => /^\n( *)/.exec(text)?.[1]?.length ?? Number.MAX_SAFE_INTEGER;
  const sorted = splices.toSorted((a, b) => a.start - b.start || measureIndent(b) - measureIndent(a));
  const changedLines = new Set<number>();
  const findLine = (offset: number): number => before.slice(0, offset).split('\n').length - 1;
  let [text, copiedUpTo] = ['', 0];
  for (const { start, end, text: replacement } of sorted) {
    text += before.slice(copiedUpTo, start) + replacement;
    copiedUpTo = end;
    if (replacement.startsWith('\n')) continue;
    for (let line = findLine(start); line <= findLine(end); line += 1) changedLines.add(line);
  }
  text += before.slice(copiedUpTo);
  return { text, diff: formatDiff(before.split('\n'), text.split('\n'), changedLines) };
}

/** All lines of `before` that are not in `changedLines` appear in `after`, in the same order. */
function formatDiff(before: readonly string[], after: readonly string[], changedLines: Set<number>): readonly string[] {
  const diff: string[] = [];
  let at = 0;
  for (const line of after) {
    for (; changedLines.has(at); at += 1) diff.push(`- ${before[at]}`);
    if (line === before[at]) at += 1;
    else diff.push(`+ ${line}`);
  }
  return diff;
}
