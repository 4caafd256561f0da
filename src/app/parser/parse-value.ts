/**
 * One word → the typed value of a parameter, or a problem that says what would have been right. Pure; knows the names of the
 * configured clusters and commands, nothing of runs.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { parseDuration } from '../../domain/time/duration.ts';
import { parseMomentOrSpan } from '../../domain/time/parse-time.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import {
  emptyText,
  invisibleIn,
  memberNotClusterWords,
  noClusterWords,
  noCommandWords,
  noId,
  noMoment,
  noneOf,
  noNumber,
  noSpan,
} from '../../messages/answers/lines.ts';
import { isIdPrefix, readName, withoutMarks, type IdKind } from './name-word.ts';
import { withPlainDashes } from './option-word.ts';
import type { ParamType, Value } from './command-definition.ts';
import { suggest } from './suggest.ts';
import { bare } from '../../domain/common/rich-text.ts';

export interface Vocabulary {
  readonly clusters: readonly string[];
  /** The clusters that have a member of that name, for whoever names the one where the other is meant. */
  readonly clustersOf: (member: string) => readonly string[];
  readonly commands: readonly string[];
  /** ms UTC, for moments that are over; null where nobody knows the time. */
  readonly now: number | null;
}

const LONGEST_MS = 366 * 86_400_000;

export function parseValue(
  name: string,
  type: ParamType,
  text: string,
  vocabulary: Vocabulary,
): Result<Value, Problem> {
  const hidden = type.kind === 'text' ? null : findHidden(text);
  if (hidden !== null) return err(hidden);
  switch (type.kind) {
    case 'cluster':
      return parseCluster(text, vocabulary);
    case 'command':
      return parseCommandName(text, vocabulary.commands);
    case 'run':
    case 'incident':
      return parseId(type.kind, text);
    case 'text':
      return text.trim() === '' ? err(bad(emptyText(name))) : ok(text);
    case 'int':
      return parseInteger(name, text, type);
    case 'duration':
      return parseSpan(name, text, type.orSince === true ? vocabulary.now : null);
    case 'moment':
      return parseMoment(name, text, type.or, vocabulary.now ?? 0);
    case 'enum':
      return parseEnum(name, withoutMarks(text), type.values);
    case 'flag':
      return ok(true);
    default:
      return assertNever(type);
  }
}

function parseCluster(text: string, { clusters, clustersOf }: Vocabulary): Result<Value, Problem> {
  const known = readName(clusters, text);
  if (known?.taken === text.length) return ok(known.name);
  const owners = [text, withoutMarks(text)].map(clustersOf).find((names) => names.length > 0) ?? [];
  if (owners.length > 0) {
    return err({
      code: 'unknown-cluster',
      text: memberNotClusterWords(text, owners),
      next: bare(`status ${owners[0]}`),
    });
  }
  const near = suggest(withoutMarks(text), clusters);
  return err({
    code: 'unknown-cluster',
    text: noClusterWords(text, near, clusters),
    next: bare(`status ${near ?? clusters[0] ?? ''}`.trim()),
  });
}

function parseCommandName(text: string, commands: readonly string[]): Result<Value, Problem> {
  const name = withoutMarks(text).toLowerCase();
  if (commands.includes(name)) return ok(name);
  const near = suggest(name, commands);
  return err({
    code: 'unknown-command',
    text: noCommandWords(text, near),
    next: bare(near === null ? 'help' : `help ${near}`),
  });
}

function parseId(kind: IdKind, text: string): Result<Value, Problem> {
  const id = withoutMarks(text).toLowerCase();
  return isIdPrefix(kind, id) ? ok(id) : err(bad(noId(kind, text)));
}

function parseInteger(name: string, text: string, type: { min: number; max: number }): Result<Value, Problem> {
  const digits = text.replace(/[.,;:!]$/, '');
  const value = /^\d{1,9}$/.test(digits) ? Number(digits) : null;
  if (value !== null && value >= type.min && value <= type.max) return ok(value);
  return err(bad(noNumber(name, text, type)));
}

/** `now` where a moment that is over will do as well. */
function parseSpan(name: string, text: string, now: number | null): Result<Value, Problem> {
  const since = now === null ? null : parseMomentOrSpan(text, now, 'last');
  const span = since === null ? parseDuration(text) : since.ok ? ok((now ?? 0) - since.value) : since;
  if (span.ok && span.value > 0 && span.value <= LONGEST_MS) return span;
  return err(bad(noSpan(name, text, span.ok ? { of: 'out-of-range' } : span.error)));
}

/** As a text: what it means is asked when it is used, and a word depends on the cluster. */
function parseMoment(name: string, text: string, words: readonly string[], now: number): Result<Value, Problem> {
  const word = withoutMarks(text.trim()).toLowerCase();
  if (words.includes(word)) return ok(word);
  const moment = parseMomentOrSpan(text, now, 'next');
  if (moment.ok) return ok(text.trim());
  return err(bad(noMoment(name, text, moment.error)));
}

function parseEnum(name: string, text: string, values: readonly string[]): Result<Value, Problem> {
  const value = withPlainDashes(text.trim().replace(/\s+/g, '-')).toLowerCase();
  if (values.includes(value)) return ok(value);
  const near = isOpposite(value, values) ? null : suggest(text, values);
  return err(bad(noneOf(name, text, values, near)));
}

/** Nobody who types `unmute` means `mute`. */
function isOpposite(typed: string, values: readonly string[]): boolean {
  return values.some((value) => typed === `un${value}`);
}

export function bad(said: Pick<Problem, 'text' | 'next'>): Problem {
  return { code: 'bad-argument', ...said };
}

// oxlint-disable-next-line no-control-regex -- control characters are what it looks for
const CONTROL = /[\u0000-\u0008\u000e-\u001f\u007f-\u009f]/;
const INVISIBLE = /\p{Default_Ignorable_Code_Point}|[\u2028\u2029\ufff9-\ufffb]/u;

/** A name with something in it that can't be seen is another name, whatever it looks like. */
function findHidden(text: string): Problem | null {
  const [char] = CONTROL.exec(text) ?? INVISIBLE.exec(withoutMarks(text)) ?? [];
  return char === undefined ? null : { code: 'control-characters', ...invisibleIn(text, char) };
}
