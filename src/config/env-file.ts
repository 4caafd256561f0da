/**
 * The file `.env` with the line of each variable. Owns the lines; values are read by Node's own parser, one assignment at a time,
 * since a line that it can't read would otherwise swallow the next one. Knows no variable by name.
 */
import { parseEnv } from 'node:util';
import type { Place } from '../domain/common/text-file.ts';
import type { ConfigProblem } from './problem.ts';
import { findOdd } from '../domain/common/shown.ts';
import type { Advice } from '../messages/advice.ts';
import { ENVIRONMENT_FAULTS } from '../messages/configuration/environment.ts';
import { YAML_FAULTS } from '../messages/configuration/yaml.ts';

export interface EnvFile {
  readonly values: ReadonlyMap<string, string>;
  /** Line on which each variable begins. */
  readonly lines: ReadonlyMap<string, number>;
  readonly problems: readonly ConfigProblem[];
}

const ASSIGNMENT = /^\s*(?:export\s+)?([A-Za-z_][A-Za-z0-9_]*)\s*=\s*(.*)$/;

/** One variable with all lines of its quoted value. */
interface Assignment {
  readonly name: string;
  readonly line: number;
  readonly text: string;
  /** The quote that is never closed, or null. */
  readonly openQuote: string | null;
}

/** `foreign`: places with bytes that are no UTF-8. In a comment they do no harm. */
export function parseEnvFile(file: string, text: string, foreign: readonly Place[] = []): EnvFile {
  const problems: ConfigProblem[] = [];
  const report = (line: number, where: string, advice: Advice): void => {
    problems.push({ severity: 'error', file, line, where, ...advice });
  };
  const lines = new Map<string, number>();
  const values = new Map<string, string>();
  const { assignments, strays } = splitAssignments(text.split('\n'));
  for (const { line, text: stray } of strays) report(line, '', ENVIRONMENT_FAULTS.stray(findOdd(stray)));
  for (const { name, line, text: source, openQuote } of assignments) {
    const before = lines.get(name);
    if (before !== undefined) report(line, name, YAML_FAULTS.twice(before));
    if (openQuote !== null) report(line, name, ENVIRONMENT_FAULTS.openQuote(openQuote));
    const place = foreign.find((each) => each.line >= line && each.line < line + source.split('\n').length);
    if (place !== undefined) report(place.line, name, YAML_FAULTS.foreign(place.column));
    lines.set(name, line);
    values.set(name, readValue(name, source.replace(/^[^=]*=\s*/, '')));
  }
  return { values, lines, problems };
}

/**
 * `"$HOME"/lockstep` is one word, as in a shell: Node's parser takes what is in quotes and drops the rest. Of backquotes nobody knows
 * what they would have given, so that they stay.
 */
function readValue(name: string, text: string): string {
  const [, quoted = '', behind = ''] = /^("[^"]*"|'[^']*'|`[^`]*`)([^\s#"'`]+)\s*(?:#.*)?$/.exec(text) ?? [];
  if (behind === '') return parseEnv(`${name}=${text}`)[name] ?? '';
  return `${quoted.startsWith('`') ? quoted : quoted.slice(1, -1)}${behind}`;
}

function splitAssignments(content: readonly string[]): {
  readonly assignments: readonly Assignment[];
  readonly strays: readonly { readonly line: number; readonly text: string }[];
} {
  const assignments: Assignment[] = [];
  const strays: { readonly line: number; readonly text: string }[] = [];
  for (let at = 0; at < content.length; at += 1) {
    const first = content[at] ?? '';
    if (/^\s*(?:#|$)/.test(first)) continue;
    const [, name, value = ''] = ASSIGNMENT.exec(first) ?? [];
    if (name === undefined) {
      strays.push({ line: at + 1, text: first });
      continue;
    }
    const quote = /^["'`]/.exec(value)?.[0];
    const isOpen = quote !== undefined && !value.slice(1).includes(quote);
    const end = isOpen ? closingLine(content, at, quote) : at;
    const last = end === -1 ? at : end;
    const text = content.slice(at, last + 1).join('\n');
    assignments.push({ name, line: at + 1, text, openQuote: isOpen && end === -1 ? quote : null });
    at = last;
  }
  return { assignments, strays };
}

/** A line that begins another value with that very quote does not close this one: then both were forgotten. */
function closingLine(content: readonly string[], from: number, quote: string): number {
  const at = content.findIndex((line, index) => index > from && line.includes(quote));
  const value = ASSIGNMENT.exec(content[at] ?? '')?.[2];
  return value?.startsWith(quote) === true ? -1 : at;
}
