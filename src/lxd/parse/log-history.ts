/** Finds what a daemon has been through, without knowing any cause: its crashes, and the errors that it repeats. */
import { fromProcessName } from '../../domain/cluster/instances.ts';
import { redactSecrets } from '../../domain/common/redact-secrets.ts';
import type { Crash, LogFact, LogSeries, MemberFacts } from '../../domain/observation/observation.ts';
import { clipText, splitLines } from './bytes.ts';
import { findLoggedInstance, listInstanceErrors } from './instance-errors.ts';
import { extractLogMessage, extractProblem } from './log-message.ts';
import {
  type LogMatcher,
  MAX_LINE_LENGTH,
  MAX_LINES,
  mergeLogs,
  parseLineTime,
  parseLog,
  parseLogLine,
  withFrame,
} from './log.ts';

export function parseLogs(
  log: string,
  journal: string,
  patterns: readonly LogMatcher[],
): Pick<MemberFacts, 'log' | 'logSeries' | 'instanceErrors' | 'crashes'> {
  const instanceErrors = listInstanceErrors(log);
  const [logSeries, crashes] = [listSeries(log, patterns), listCrashes(journal, patterns)];
  return {
    log: mergeLogs(parseLog(log, 'lxd.log', patterns), parseLog(journal, 'journal', patterns)),
    ...(logSeries.length > 0 && { logSeries }),
    ...(instanceErrors.length > 0 && { instanceErrors }),
    ...(crashes.length > 0 && { crashes }),
  };
}

function toPlainFact(line: string, source: LogFact['source'], said: string | null): LogFact {
  const texts = { text: clipText(redactSecrets(line)), said: said === null ? null : clipText(redactSecrets(said)) };
  return { pattern: 'trouble', severity: 'trouble', at: parseLineTime(line, source), ...texts, captures: [], source };
}

/** A longer pause between two lines ends a series. */
const MAX_GAP_MS = 5 * 60_000;
const MAX_SERIES = 20;
/** Quoted names, and words with a digit: addresses, IDs and numbers. */
const VARIABLE_PARTS = /"[^"]*"|(?<![\w.:-])(?=[\w.:-]*\d)[\w.:-]+/g;

const ALIAS_FIELD = / alias="?([\w./-]{1,64})/;
const FINGERPRINT_FIELD = /[Ii]mage.{0,1000}? fingerprint="?([0-9a-f]{12})/;
const MAX_NAMES = 20;

function readField(line: string, field: RegExp): string | null {
  return field.exec(line)?.[1] ?? null;
}

function addName(known: readonly string[] | undefined, name: string): readonly string[] {
  return [...new Set([...(known ?? []), name])].slice(0, MAX_NAMES);
}

function listSeries(log: string, patterns: readonly LogMatcher[]): readonly LogSeries[] {
  const messages = new Map<string, string>();
  const keys = new Map<string, string>();
  const series = new Map<string, Omit<LogSeries, 'last'> & { readonly line: string }>();
  for (const whole of splitLines(log).slice(-MAX_LINES).toReversed()) {
    const line = whole.slice(0, MAX_LINE_LENGTH);
    const [at, problem] = [parseLineTime(line, 'lxd.log'), extractProblem(line)];
    if (at === null || problem === null) continue;
    const instance = findLoggedInstance(line);
    const ownName = instance === null ? null : fromProcessName(instance).name;
    const general = problem
      .replaceAll(VARIABLE_PARTS, '#')
      .replaceAll(/[A-Za-z-]+/g, (word) => (word === ownName ? '#' : word));
    const message = messages.get(general) ?? clipText(redactSecrets(general));
    messages.set(general, message);
    const key = keys.get(message) ?? patterns.find(({ pattern }) => pattern.test(line))?.id ?? message;
    keys.set(message, key);
    const later = series.get(key) ?? { key, count: 0, firstAt: at, lastAt: at, line };
    if (later.firstAt - at > MAX_GAP_MS) continue;
    const image = readField(line, ALIAS_FIELD) ?? readField(line, FINGERPRINT_FIELD);
    series.set(key, {
      ...later,
      count: later.count + 1,
      firstAt: at,
      ...(instance !== null && { instances: addName(later.instances, instance) }),
      ...(image !== null && { images: addName(later.images, image) }),
    });
  }
  return [...series.values()]
    .filter(({ count }) => count > 2)
    .slice(0, MAX_SERIES)
    .map(({ line, ...rest }) => {
      const last = toPlainFact(line, 'lxd.log', extractProblem(line));
      return { ...rest, last: patterns.some(({ id }) => id === rest.key) ? { ...last, pattern: rest.key } : last };
    });
}

/** The snap's start script prints its line only for a daemon that was ready. Its unit also fails on every reload. */
const SNAP_CRASH = /\]: => LXD failed with return code /;
const PACKAGE_CRASH = / systemd\[1\]: (?:lxd|incus)\.service: Main process exited, code=\w+, status=[1-9]/;
const READY = /\]: => LXD is ready| systemd\[1\]: Started (?:(?:lxd|incus)\.service|LXD|Incus)/;
const NOT_READY = / systemd\[1\]: (?:Starting|Stopping|Reloading) |\]: => Starting LXD/;
const CRASH_CAUSES: ReadonlySet<string> = new Set(['aborted', 'out_of_memory', 'illegal_instruction']);
const MAX_CRASHES = 100;

function listCrashes(journal: string, patterns: readonly LogMatcher[]): readonly Crash[] {
  const causes = patterns.filter(({ id }) => CRASH_CAUSES.has(id));
  const lines = splitLines(journal).slice(-MAX_LINES);
  const crashes: Crash[] = [];
  // The excerpt usually begins in the life of a daemon that is ready.
  let isReady = true;
  let cause: LogFact | null = null;
  for (const [index, whole] of lines.entries()) {
    const line = whole.slice(0, MAX_LINE_LENGTH);
    const [fact] = parseLogLine(line, 'journal', causes, false, (pattern) => CRASH_CAUSES.has(pattern));
    if (fact !== undefined) cause ??= withFrame(fact, lines, index);
    const isExit = SNAP_CRASH.test(line) || PACKAGE_CRASH.test(line);
    const exit = isExit && isReady ? toPlainFact(line, 'journal', extractLogMessage(line)) : null;
    if (exit?.at != null) crashes.push({ at: exit.at, cause, exit });
    if (!isExit && !READY.test(line) && !NOT_READY.test(line)) continue;
    isReady = READY.test(line);
    cause = null;
  }
  return crashes.slice(-MAX_CRASHES);
}
