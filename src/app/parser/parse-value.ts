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
import { normalizeDashes } from './option-token.ts';
import type { ParamType, Value } from './command-definition.ts';
import { suggest } from './suggest.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';

export interface Vocabulary {
  readonly clusters: readonly string[];
  /**
   * Returns the clusters that have a member with this name. Used when a user types a member name instead of a cluster
   * name.
   */
  readonly findClustersWithMember: (member: string) => readonly string[];
  readonly listMembers: (cluster: string) => readonly string[];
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
    case 'incident':
      return parseId(type.kind, text);
    case 'text':
      return text.trim() === '' ? err(badArgument(formatEmptyText(name))) : ok(text);
    case 'int':
      return parseInteger(name, text, type);
    case 'duration':
      return parseDurationValue(name, text, type.orSince === true ? vocabulary.now : null);
    case 'moment':
      return parseTimeValue(name, text, type.or, vocabulary.now ?? 0);
    case 'enum':
      return parseEnum(name, trimPunctuation(text), type.values);
    case 'flag':
      return ok(true);
    default:
      return assertNever(type);
  }
}

function parseCluster(text: string, { clusters, findClustersWithMember }: Vocabulary): Result<Value, Problem> {
  const match = matchName(clusters, text);
  if (match?.consumed === text.length) return ok(match.name);
  const owners = [text, trimPunctuation(text)].map(findClustersWithMember).find((names) => names.length > 0) ?? [];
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
  const timestamp = parseTimeOrDuration(text, now, 'next');
  if (timestamp.ok) return ok(text.trim());
  return err(badArgument(formatInvalidTime(name, text, timestamp.error)));
}

function parseEnum(name: string, text: string, values: readonly string[]): Result<Value, Problem> {
  const value = normalizeDashes(text.trim().replace(/\s+/g, '-')).toLowerCase();
  if (values.includes(value)) return ok(value);
  const suggestion = isOpposite(value, values) ? null : suggest(text, values);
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
