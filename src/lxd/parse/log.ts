/**
 * Extracts the significant lines from lxd.log and the journal: splits each line into timestamp and text, and matches it
 * against the log patterns. Only the newest matches of each pattern are kept, because a crash loop repeats the same few
 * lines thousands of times.
 */
import { redactSecrets } from '../../domain/common/redact-secrets.ts';
import type { LogFact } from '../../domain/observation/observation.ts';
import { clipText, splitLines } from './bytes.ts';
import { extractLogMessage, findStackFrame, looksLikeError } from './log-message.ts';
import { parseTime } from './times.ts';

export interface LogMatcher {
  readonly id: string;
  readonly pattern: RegExp;
  readonly severity: string;
}

export const MAX_LINE_LENGTH = 2000;
export const MAX_LINES = 4000;
const MAX_MATCHES_PER_PATTERN = 12;

/**
 * LXD's own timestamp formats: `time="…"` (logrus), `t=…` (log15), and `WARN [..]` or `WARNING[…]` (terminal output).
 */
const LXD_TIME_FORMATS: readonly RegExp[] = [
  /\btime="([^"]{10,40})"/,
  /^t=(\S{10,40}) /,
  /^[A-Z]{4,7} {0,3}\[([^\]]{10,40})\]/,
];
const JOURNAL_TIME = /^(\d{4}-\d{2}-\d{2}T\S{8,25}) /;

export function parseLineTime(line: string, source: LogFact['source']): number | null {
  const candidates = source === 'journal' ? [JOURNAL_TIME, ...LXD_TIME_FORMATS] : LXD_TIME_FORMATS;
  for (const pattern of candidates) {
    const text = pattern.exec(line)?.[1];
    const at = text === undefined ? null : parseTime(text);
    if (at !== null) return at;
  }
  return null;
}

/**
 * Pattern IDs for two kinds of line that `log-patterns.json` does not cover: an error that matches no known pattern,
 * and the last line of lxd.log, which shows how far startup got.
 */
const UNKNOWN_ERROR = { id: 'trouble', severity: 'trouble', captures: [] };
const LAST_LINE = { id: 'last_line', severity: 'info', captures: [] };

/** The severity of an error that LXD survives. Its text can quote a cause that would be fatal elsewhere. */
const SURVIVED = 'degraded';

/** `isWanted` is asked once for each match, before the redaction, which costs more than the matching. */
export function parseLogLine(
  line: string,
  source: LogFact['source'],
  patterns: readonly LogMatcher[],
  isLast: boolean,
  isWanted: (pattern: string) => boolean,
): readonly LogFact[] {
  const text = line.slice(0, MAX_LINE_LENGTH);
  const matches = patterns.flatMap(({ id, severity, pattern }) => {
    const captures = pattern.exec(text)?.slice(1);
    return captures === undefined ? [] : [{ id, severity, captures }];
  });
  const survived = matches.filter(({ severity }) => severity === SURVIVED);
  const kinds = [
    ...(survived.length > 0 ? survived : matches),
    ...(matches.length === 0 && looksLikeError(text, source) ? [UNKNOWN_ERROR] : []),
    ...(isLast && source === 'lxd.log' ? [LAST_LINE] : []),
  ].filter(({ id }) => isWanted(id));
  if (kinds.length === 0) return [];
  // Findings quote these lines to every viewer, and the timeline stores them.
  const shown = redactSecrets(text);
  const common = { at: parseLineTime(text, source), text: clipText(shown), said: extractLogMessage(shown), source };
  return kinds.map(({ id, severity, captures }) => ({
    pattern: id,
    severity,
    ...common,
    captures: captures.map((capture) => clipText(redactSecrets(capture ?? ''))),
  }));
}

/**
 * Returns the significant lines of one log (lxd.log or the journal), oldest first. Only the end of the log is read, and
 * only the newest matches of each pattern are kept.
 */
export function parseLog(text: string, source: LogFact['source'], patterns: readonly LogMatcher[]): readonly LogFact[] {
  const matchCounts = new Map<string, number>();
  const isAmongNewest = (pattern: string): boolean => {
    const count = matchCounts.get(pattern) ?? 0;
    matchCounts.set(pattern, count + 1);
    return count < MAX_MATCHES_PER_PATTERN;
  };
  const newestFirst: LogFact[] = [];
  const lines = splitLines(text).slice(-MAX_LINES);
  for (let index = lines.length - 1; index >= 0; index -= 1) {
    const facts = parseLogLine(lines[index] ?? '', source, patterns, index === lines.length - 1, isAmongNewest);
    newestFirst.push(...facts.map((fact) => withFrame(fact, lines, index)));
  }
  return newestFirst.reverse();
}

/** Adds the stack frame to a crash, which is the line with this index. */
export function withFrame(fact: LogFact, lines: readonly string[], index: number): LogFact {
  const frame = fact.pattern === 'aborted' ? findStackFrame(lines.slice(index + 1, index + 40)) : null;
  return frame === null ? fact : { ...fact, frame };
}

/** Merges log facts chronologically. A line without a timestamp stays after the line that precedes it in its source. */
export function mergeLogs(...sources: readonly (readonly LogFact[])[]): readonly LogFact[] {
  const keyed = sources.flatMap((facts) => {
    let last = 0;
    return facts.map((fact) => {
      last = Math.max(last, fact.at ?? last);
      return { fact, key: last };
    });
  });
  return keyed.sort((a, b) => a.key - b.key).map(({ fact }) => fact);
}
