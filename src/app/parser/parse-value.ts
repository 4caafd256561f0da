/**
 * Parses one token into a parameter's typed value, or into a problem that explains what was expected. It knows the
 * configured clusters and commands, but not the runs.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { parseDuration } from '../../domain/time/duration.ts';
import { parseTimeOrDuration } from '../../domain/time/parse-time.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import {
  formatEmptyText,
  formatInvisibleCharacter,
  formatMemberIsNotCluster,
  formatUnknownCluster,
  formatUnknownCommand,
  formatInvalidId,
  formatInvalidTime,
  formatInvalidChoice,
  formatInvalidInteger,
  formatInvalidDuration,
} from '../../messages/answers/parse-errors.ts';
import { isIdPrefix, matchName, trimPunctuation, type IdKind } from './match-name.ts';
import { findClustersOf } from './member-arguments.ts';
import { normalizeDashes } from './option-token.ts';
import { isVersionParam, type ConfiguredNames, type ParamType, type Value } from './command-definition.ts';
import { suggest } from './suggest.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';

export interface Vocabulary extends ConfiguredNames {
  readonly commands: readonly string[];
  /** Current time in ms since the epoch, used to resolve past timestamps. Null if it is unknown. */
  readonly now: number | null;
}

const MAX_DURATION_MS = 366 * DAY_MS;

export function parseValue(
  name: string,
  type: ParamType,
  text: string,
  vocabulary: Vocabulary,
): Result<Value, Problem> {
  const hidden = type.kind === 'text' ? null : findInvisibleCharacter(text);
  if (hidden !== null) return err(hidden);
  switch (type.kind) {
    case 'cluster':
      return parseCluster(text, vocabulary);
    // `resolveMembers` validates member names once the cluster is known.
    case 'member':
    case 'members':
      return ok(text);
    case 'command':
      return parseCommandName(text, vocabulary.commands);
    case 'run':
      return parseRun(text, type.or ?? [], vocabulary);
    case 'incident':
      return parseId(type.kind, text);
    case 'text':
      if (text.trim() === '') return err(badArgument(formatEmptyText(name)));
      return ok(isVersionParam(type) && isVersion(text) ? normalizeVersion(text) : text);
    case 'int':
      return parseInteger(name, text, type);
    case 'duration':
      return parseDurationValue(name, text, type.orSince === true ? vocabulary.now : null);
    case 'moment':
      return parseTimeValue(name, text, type.or, vocabulary.now ?? 0);
    case 'enum':
      return parseEnum(name, trimPunctuation(text), type);
    case 'flag':
      return ok(true);
    default:
      return assertNever(type);
  }
}

function parseCluster(text: string, vocabulary: Vocabulary): Result<Value, Problem> {
  const { clusters } = vocabulary;
  const match = matchName(clusters, text);
  if (match?.consumed === text.length) return ok(match.name);
  const owners = findClustersOf(text, vocabulary);
  if (owners.length > 0) {
    return err({
      code: 'unknown-cluster',
      text: formatMemberIsNotCluster(text, owners),
      next: unprefixedCommand(`status ${owners[0]}`),
    });
  }
  const suggestion = suggest(trimPunctuation(text), clusters);
  return err({
    code: 'unknown-cluster',
    text: formatUnknownCluster(text, suggestion, clusters),
    next: unprefixedCommand(`status ${suggestion ?? clusters[0] ?? ''}`.trim()),
  });
}

function parseCommandName(text: string, commands: readonly string[]): Result<Value, Problem> {
  const name = trimPunctuation(text).toLowerCase();
  if (commands.includes(name)) return ok(name);
  const suggestion = suggest(name, commands);
  return err({
    code: 'unknown-command',
    text: formatUnknownCommand(text, suggestion),
    next: unprefixedCommand(suggestion === null ? 'help' : `help ${suggestion}`),
  });
}

/** The `run` value that stands for the newest run. */
export const LAST_RUN = 'last';

function parseRun(text: string, others: readonly string[], vocabulary: Vocabulary): Result<Value, Problem> {
  const clusters = others.includes('cluster') ? vocabulary.clusters : [];
  const cluster = matchName(clusters, text);
  if (cluster?.consumed === text.length) return ok(cluster.name);
  if (others.includes('last') && /^(?:last|latest)$/i.test(trimPunctuation(text))) return ok(LAST_RUN);
  const id = parseId('run', text);
  const meant = id.ok ? null : suggest(trimPunctuation(text), clusters);
  return meant === null
    ? id
    : err({ ...badArgument(formatInvalidId('run', text)), text: formatUnknownCluster(text, meant, clusters) });
}

const RISK = '(?:stable|candidate|beta|edge)';
const VERSION = new RegExp(String.raw`^(?:\d+(?:\.\d+){0,2}(?:-[0-9a-f]+)?|x\d+|latest|(?:[\w.]+/)?${RISK})$`);

/** Whether the text has the form of a version, a snap revision or a snap channel. */
export function isVersion(text: string): boolean {
  return VERSION.test(normalizeVersion(text));
}

/** Reduces `v5.21.2`, `lxd-5.21.2` and `5.21.2 LTS` to `5.21.2`. */
function normalizeVersion(text: string): string {
  return text
    .trim()
    .toLowerCase()
    .replace(/^(?:lxd[-\s]?)?v?(?=\d+[./])/, '')
    .replace(/(?:\slts)?[.,?]?$/, '');
}

function parseId(kind: IdKind, text: string): Result<Value, Problem> {
  const id = trimPunctuation(text).toLowerCase();
  return isIdPrefix(kind, id) ? ok(id) : err(badArgument(formatInvalidId(kind, text)));
}

function parseInteger(name: string, text: string, type: { min: number; max: number }): Result<Value, Problem> {
  const digits = text.replace(/[.,;:!]$/, '');
  const value = /^\d{1,9}$/.test(digits) ? Number(digits) : null;
  if (value !== null && value >= type.min && value <= type.max) return ok(value);
  return err(badArgument(formatInvalidInteger(name, text, type)));
}

/**
 * Parses a duration to ms. If `now` is set, also accepts a past timestamp and converts it to the time elapsed since
 * then.
 */
function parseDurationValue(name: string, text: string, now: number | null): Result<Value, Problem> {
  const since = now === null ? null : parseTimeOrDuration(text, now, 'last');
  const duration = since === null ? parseDuration(text) : since.ok ? ok((now ?? 0) - since.value) : since;
  if (duration.ok && duration.value > 0 && duration.value <= MAX_DURATION_MS) return duration;
  return err(badArgument(formatInvalidDuration(name, text, duration.ok ? { of: 'out-of-range' } : duration.error)));
}

/**
 * Validates a time but returns it as text. It is resolved when used, because a keyword such as `window` depends on the
 * cluster.
 */
function parseTimeValue(name: string, text: string, keywords: readonly string[], now: number): Result<Value, Problem> {
  const word = trimPunctuation(text.trim()).toLowerCase();
  if (keywords.includes(word)) return ok(word);
  if (word === 'now') return ok(null);
  const timestamp = parseTimeOrDuration(text, now, 'next');
  if (timestamp.ok) return ok(text.trim().replace(/^at\s+/i, ''));
  return err(badArgument(formatInvalidTime(name, text, timestamp.error)));
}

type EnumType = Extract<ParamType, { kind: 'enum' }>;

/** Returns the value that the text spells or is an alias of. */
export function findEnumValue({ values, aliases = {} }: EnumType, text: string): string | null {
  const word = normalizeDashes(trimPunctuation(text).replace(/\s+/g, '-')).toLowerCase();
  if (values.includes(word)) return word;
  return Object.hasOwn(aliases, word) ? (aliases[word] ?? null) : null;
}

function parseEnum(name: string, text: string, type: EnumType): Result<Value, Problem> {
  const { values } = type;
  const value = findEnumValue(type, text);
  if (value !== null) return ok(value);
  const suggestion = isOpposite(text.toLowerCase(), values) ? null : suggest(text, values);
  return err(badArgument(formatInvalidChoice(name, text, values, suggestion)));
}

/** Detects a negated value, so that `unmute` never produces the suggestion `mute`. */
function isOpposite(typed: string, values: readonly string[]): boolean {
  return values.some((value) => typed === `un${value}`);
}

export function badArgument(details: Pick<Problem, 'text' | 'next'>): Problem {
  return { code: 'bad-argument', ...details };
}

// oxlint-disable-next-line no-control-regex -- the pattern must match control characters
const CONTROL = /[\u0000-\u0008\u000e-\u001f\u007f-\u009f]/;
const INVISIBLE = /\p{Default_Ignorable_Code_Point}|[\u2028\u2029\ufff9-\ufffb]/u;

/**
 * Rejects a value that contains control or invisible characters, because it differs from the name that it looks like.
 */
function findInvisibleCharacter(text: string): Problem | null {
  const [char] = CONTROL.exec(text) ?? INVISIBLE.exec(trimPunctuation(text)) ?? [];
  return char === undefined ? null : { code: 'control-characters', ...formatInvisibleCharacter(text, char) };
}
