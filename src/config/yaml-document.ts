/**
 * `clusters.yaml` as a tree with positions. Owns what YAML itself can get wrong, every error of it at once, and the parts of YAML
 * that this file does without (anchors, tags, several documents). Knows nothing of clusters.
 */
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  LineCounter,
  type Node,
  parseDocument,
  visit,
  type YAMLError,
} from 'yaml';
import type { Place } from '../domain/common/text-file.ts';
import type { ConfigProblem } from './problem.ts';
import { findOdd } from '../domain/common/shown.ts';
import type { Advice } from '../messages/advice.ts';
import { YAML_FAULTS } from '../messages/configuration/yaml.ts';

/** Collects the problems of one file while it is read. */
export interface Reading {
  readonly file: string;
  readonly lines: LineCounter;
  readonly problems: ConfigProblem[];
  /** Apart, because a key may only seem missing where the YAML around it is broken. */
  readonly absences: ConfigProblem[];
}

export interface YamlDocument {
  readonly reading: Reading;
  /** The map at the top, or null when there is none to read. */
  readonly root: Node | null;
  /** Line of the first syntax error: what stands after it may have been misread. */
  readonly brokenFrom: number | null;
}

/** `foreign`: places with bytes that are no UTF-8. In a comment they do no harm. */
export function readYaml(file: string, text: string, foreign: readonly Place[] = []): YamlDocument {
  const lines = new LineCounter();
  const reading: Reading = { file, lines, problems: [], absences: [] };
  const document = parse(text, reading);
  if (document === null) return { reading, root: null, brokenFrom: 1 };
  const causes = document.errors.length === 0 ? new Map<number, Advice>() : findCauses(text);
  const seen = new Set<number>();
  for (const error of document.errors) {
    const line = lineAt(reading, error.pos[0]);
    // The first one of a line has the others in its wake.
    if (!seen.has(line)) reportSyntax(reading, line, error, causes.get(line));
    seen.add(line);
  }
  for (const place of foreign) if (isInValue(reading, document, place)) reportForeign(reading, place);
  refuseUnusedParts(reading, document);
  const brokenFrom = document.errors.map((error) => lineAt(reading, error.pos[0]));
  if (!isMap(document.contents) && brokenFrom.length === 0) reportTop(reading, document.contents === null);
  return {
    reading,
    root: isMap(document.contents) ? document.contents : null,
    brokenFrom: brokenFrom.length === 0 ? null : Math.min(...brokenFrom),
  };
}

/** Nesting without end exhausts the parser's stack; a file of clusters never needs it. */
function parse(text: string, reading: Reading): Document.Parsed | null {
  try {
    return parseDocument(text, {
      lineCounter: reading.lines,
      prettyErrors: false,
      // Reported by our own reader, which names both lines.
      uniqueKeys: false,
      schema: 'core',
      version: '1.2',
    });
  } catch {
    report(reading, 1, '', YAML_FAULTS.unreadable());
    return null;
  }
}

function lineAt(reading: Reading, offset: number): number {
  return Math.max(1, reading.lines.linePos(offset).line);
}

export function lineOf(reading: Reading, node: Node | null, fallback: number): number {
  return node?.range == null ? fallback : lineAt(reading, node.range[0]);
}

export function report(reading: Reading, line: number, where: string, advice: Advice): void {
  reading.problems.push({ severity: 'error', file: reading.file, line, where, ...advice });
}

export function reportAbsence(reading: Reading, line: number, where: string, advice: Advice): void {
  reading.absences.push({ severity: 'error', file: reading.file, line, where, ...advice });
}

export function warn(reading: Reading, line: number, where: string, advice: Advice): void {
  reading.problems.push({ severity: 'warning', file: reading.file, line, where, ...advice });
}

function isInValue(reading: Reading, document: Document.Parsed, { line }: Place): boolean {
  let isFound = false;
  visit(document, {
    Scalar(_key, node) {
      const [from, to] = node.range ?? [0, 0];
      if (!String(node.value).includes('\ufffd')) return;
      if (lineAt(reading, from) <= line && line <= lineAt(reading, to)) isFound = true;
    },
  });
  return isFound;
}

function reportForeign(reading: Reading, { line, column }: Place): void {
  report(reading, line, '', YAML_FAULTS.foreign(column));
}

/** What is no YAML because of a character that looks like one of its own. */
const LOOK_ALIKE = /[\uff00-\uffef\u3001\u3002\u2010-\u201f\u2212\u00ab\u00bb]/;

/** What YAML's own words would not lead to, by line. */
function findCauses(text: string): ReadonlyMap<number, Advice> {
  const causes = new Map<number, Advice>();
  for (const [index, line] of text.split('\n').entries()) {
    const odd = findOdd(line, LOOK_ALIKE);
    if (/^\s*```/.test(line)) causes.set(index + 1, YAML_FAULTS.fence());
    else if (odd !== null) causes.set(index + 1, YAML_FAULTS.lookAlike(odd));
  }
  return causes;
}

function reportSyntax(reading: Reading, line: number, error: YAMLError, cause: Advice | undefined): void {
  report(reading, line, '', cause ?? syntaxFault(error));
}

function syntaxFault({ code, message }: YAMLError): Advice {
  if (code === 'TAB_AS_INDENT') return YAML_FAULTS.tab();
  if (code === 'MULTIPLE_DOCS') return YAML_FAULTS.secondDocument();
  return YAML_FAULTS.syntax(message.split('\n')[0] ?? '');
}

function refuseUnusedParts(reading: Reading, document: Document.Parsed): void {
  visit(document, (_key, node) => {
    if (!isNode(node)) return;
    const line = lineOf(reading, node, 1);
    if (isAlias(node)) report(reading, line, '', YAML_FAULTS.alias(node.source));
    else if (node.anchor !== undefined) report(reading, line, '', YAML_FAULTS.anchor(node.anchor));
    if (node.tag !== undefined) report(reading, line, '', YAML_FAULTS.tag(node.tag));
  });
}

function reportTop(reading: Reading, isEmpty: boolean): void {
  report(reading, 1, '', YAML_FAULTS.top(isEmpty));
}
