/** Builders for small report subjects, and strict parsers for the CSV, HTML, SVG and Markdown exports. */
import { requireClusterName, requireMemberName } from '../../src/domain/common/ids.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import {
  createReportSubject,
  type ReportSubject,
  type ReportSubjectInput,
} from '../../src/domain/incident/report-subject.ts';
import { anEntry as recorded } from '../support/records/timeline-entry.ts';
import { NOW } from '../support/observation/observation.ts';

const HASH = 'a'.repeat(64);
export const PROD = requireClusterName('prod');
export const M1 = requireMemberName('m1');

export function anEntry(overrides: Partial<TimelineEntry> = {}): TimelineEntry {
  const text = 'Something happened.';
  return recorded({
    happenedAt: NOW,
    recordedAt: NOW,
    cluster: PROD,
    text,
    hash: HASH,
    previousHash: '0'.repeat(64),
    ...overrides,
  });
}

export function aSubject(
  entries: readonly TimelineEntry[],
  overrides: Partial<ReportSubjectInput> = {},
): ReportSubject {
  return createReportSubject({
    kind: 'cluster',
    name: 'prod',
    cluster: 'prod',
    madeAt: NOW + 60_000,
    generator: 'Lockstep 0.0.0',
    entries,
    states: [],
    members: ['m1'],
    runs: [],
    incident: null,
    head: entries.length === 0 ? null : { sequence: entries.length, hash: HASH },
    ...overrides,
  });
}

/** The fields of a timeline entry that every export format contains. */
export interface ExportedEntry {
  readonly id: number;
  /** The ISO timestamp, truncated to seconds as it is displayed to users. */
  readonly at: string;
  readonly text: string;
}

/**
 * Parses CSV strictly according to RFC 4180, and throws on a misplaced quote or an unquoted line break. Strips a UTF-8
 * byte-order mark, as spreadsheets do.
 */
export function readCsv(input: string): readonly (readonly string[])[] {
  const csv = input.replace(/^\ufeff/, '');
  const rows: string[][] = [];
  let row: string[] = [];
  const field = /(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n)/y;
  while (field.lastIndex < csv.length) {
    const from = field.lastIndex;
    const match = field.exec(csv);
    if (match === null) throw new Error(`invalid CSV at ${from}: ${JSON.stringify(csv.slice(from, from + 40))}`);
    row.push(match[1]?.replaceAll('""', '"') ?? match[2] ?? '');
    if (match[3] === ',') continue;
    rows.push(row);
    row = [];
  }
  if (row.length > 0) throw new Error('the last row is not terminated');
  return rows;
}

export interface Node {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly (Node | string)[];
}

const VOID = new Set(['meta', 'input']);
const RAW = new Set(['style', 'script']);
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" };

/**
 * Parses well-formed XML, or HTML that follows XML's rules. Throws unless elements are closed in order, attributes are
 * quoted or have no value, and text contains no `<` or unknown entity. In HTML, the contents of `style` and `script`
 * are raw text.
 */
export function readMarkup(source: string, html = false): Node {
  const text = html ? source.replace(/^<!doctype html>\s*/, '') : source;
  const root: { name: string; attributes: Record<string, string>; children: (Node | string)[] } = {
    name: '',
    attributes: {},
    children: [],
  };
  const open = [root];
  const token = /<(\/?)([a-zA-Z][a-zA-Z0-9]*)((?:\s+[a-zA-Z_:][-a-zA-Z0-9_:.]*(?:="[^"<]*")?)*)\s*(\/?)>|([^<]+)/y;
  while (token.lastIndex < text.length) {
    const from = token.lastIndex;
    const match = token.exec(text);
    if (match === null) throw new Error(`invalid markup at ${from}: ${JSON.stringify(text.slice(from, from + 60))}`);
    const [, closing, name = '', attributes = '', empty, content] = match;
    const top = open.at(-1) ?? root;
    if (content !== undefined) {
      top.children.push(decode(content));
    } else if (closing === '/') {
      if (top.name !== name) throw new Error(`</${name}> closes <${top.name}>`);
      open.pop();
    } else {
      const node = { name, attributes: readAttributes(attributes), children: [] as (Node | string)[] };
      top.children.push(node);
      if (html && RAW.has(name)) {
        const end = text.indexOf(`</${name}>`, token.lastIndex);
        node.children.push(text.slice(token.lastIndex, end));
        token.lastIndex = end + name.length + 3;
      } else if (empty !== '/' && !(html && VOID.has(name))) {
        open.push(node);
      }
    }
  }
  if (open.length !== 1) throw new Error(`<${open.at(-1)?.name ?? ''}> is not closed`);
  return root;
}

function readAttributes(text: string): Record<string, string> {
  return Object.fromEntries(
    [...text.matchAll(/([^\s=]+)(?:="([^"]*)")?/g)].map(([, key = '', value]) => [key, decode(value ?? '')]),
  );
}

function decode(text: string): string {
  return text.replace(/&([^;\s]*);?/g, (whole, name: string) => {
    const char = ENTITIES[name];
    if (char === undefined || !whole.endsWith(';')) throw new Error(`invalid entity: ${whole}`);
    return char;
  });
}

export function findNodes(node: Node, predicate: (node: Node) => boolean): readonly Node[] {
  const inner = node.children.flatMap((child) => (typeof child === 'string' ? [] : findNodes(child, predicate)));
  return predicate(node) ? [node, ...inner] : inner;
}

export function textContent(node: Node): string {
  return node.children.map((child) => (typeof child === 'string' ? child : textContent(child))).join('');
}

/** Returns the unescaped cells of the timeline table in a Markdown report. Throws if a cell contains markup. */
export function readMarkdownRows(markdown: string): readonly (readonly string[])[] {
  const section = /^## Timeline$\n\n([\s\S]*?)^## Commands run$/m.exec(markdown)?.[1] ?? '';
  return section
    .split('\n')
    .filter((line) => /^\| \d+ \| \d/.test(line))
    .map(readCells);
}

function readCells(line: string): readonly string[] {
  const cells: string[] = [];
  let cell = '';
  for (let at = 1; at < line.length; at += 1) {
    const char = line[at] ?? '';
    if (char === '\\') {
      at += 1;
      cell += line[at] ?? '';
    } else if (char === '|') {
      cells.push(cell.trim());
      cell = '';
    } else if ('`*_{}[]<>#!~&@$'.includes(char)) {
      throw new Error(`markup in a cell: ${line}`);
    } else {
      cell += char;
    }
  }
  return cells;
}
