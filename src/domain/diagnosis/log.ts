/**
 * Which recognised log lines belong to the present situation. LXD's log is appended to for days, so an old fatal line proves
 * nothing; and one failed start is logged several times (LXD's log, the journal, generic wrappers around the cause), so the
 * lines of one attempt are weighed together. Times are the member's own; no clock here.
 */
import type { LogFact, MemberFacts } from '../observation/observation.ts';

/** Lines that only a daemon writes which has come up: whatever failed before them is over (lxd-facts §1, §3). */
const CAME_UP = new Set(['notify_failed', 'out_of_date', 'auto_update']);

/** Wrappers: they say that a start failed, not why. */
const WRAPPERS = new Set(['daemon_start_failed', 'global_db_failed', 'snap_failed']);

/** The leader of the database ended under a start: that start says nothing of its own cause. Crash-looping members do that to each other. */
export const LEADER_ENDED = 'leader_ended';

/** The same while another voter is known to fail the version check, which explains the lost leader. Set by `lost-leader.ts`. */
export const PEER_BEHIND = 'peer_behind';

const FATAL = new Set(['fatal', 'fatal_refuse']);

/** Fatal for another command than the start of the daemon. */
const NOT_OF_A_START = new Set(['join_mismatch']);

export const WAITING_FOR_VERSIONS: readonly string[] = ['ahead_wait_old', 'misaligned_wait_new'];
export const WAITING_FOR_LEADER: readonly string[] = ['no_leader', 'connecting_global_db', 'dqlite_attempt', 'cli_tx'];

/** An error that no pattern knows. */
const TROUBLE = 'trouble';

/** Between two starts: the unit was started, or its restart scheduled. */
const MARKS = new Set(['start_begins', 'systemd_restart']);

/** Without a mark between them, lines of one failed start lie within this time, in ms. */
const ATTEMPT_MS = 5_000;

/** A failed start further back than this is not the present one, in ms. */
const RECENT_MS = 15 * 60_000;

/** Lines after the last one that proves a successful start; all of them when none does. Oldest first. */
function currentLog(facts: MemberFacts): readonly LogFact[] {
  let from = 0;
  facts.log.forEach((line, index) => {
    if (CAME_UP.has(line.pattern)) from = index;
  });
  return facts.log.slice(from);
}

/** The newest line of one of these patterns, in the present situation. */
export function newestLine(facts: MemberFacts, patterns: readonly string[]): LogFact | null {
  return newestOf(currentLog(facts).filter((line) => patterns.includes(line.pattern)));
}

/**
 * The line that says best why the newest failed start failed; null when no fatal line is current. A wrapper without a cause of its own is
 * returned only when nothing more exact stands beside it. Where the leader ended under that start, the one before it is asked.
 */
export function newestFatal(facts: MemberFacts): LogFact | null {
  return causeIn(currentLog(facts));
}

function causeIn(log: readonly LogFact[]): LogFact | null {
  const last = newestOf(log.filter(isFatal));
  if (last === null) return null;
  const attempt = attemptOf(log, last);
  const cause = causeOfAttempt(attempt) ?? last;
  if (!isLostLeader(cause)) return cause;
  const earlier = causeIn(log.filter((line) => !attempt.includes(line)));
  return earlier !== null && isRecent(earlier, cause.at) && !isWrapper(earlier) ? earlier : cause;
}

function isLostLeader({ pattern }: LogFact): boolean {
  return pattern === LEADER_ENDED || pattern === PEER_BEHIND;
}

/** The start failed because of version skew: on its own version check, or because another voter's failure took the leader away. */
export function isSkewFailure(line: LogFact | null): boolean {
  return line?.pattern === 'behind_fatal' || line?.pattern === PEER_BEHIND;
}

/** A line about the local schema reads like one about the global schema: it goes first. */
function causeOfAttempt(attempt: readonly LogFact[]): LogFact | null {
  const fatal = attempt.filter(isFatal);
  const causes = fatal.filter((line) => !WRAPPERS.has(line.pattern));
  const ended = new Set(fatal.filter((line) => WRAPPERS.has(line.pattern)).map((line) => line.text));
  return (
    causes.find((line) => line.pattern === 'schema_too_new_local') ??
    newestOf(causes.filter((line) => ended.has(line.text) || line.text.includes('Error: '))) ??
    firstOfNewest(causes) ??
    newestOf(fatal.filter((line) => !isWrapper(line))) ??
    attempt.find((line) => line.severity === TROUBLE) ??
    null
  );
}

/** Of a member that is known to fail, and whose log has no line that is known as fatal: the first trouble of its newest start. */
export function newestTrouble(facts: MemberFacts): LogFact | null {
  const log = currentLog(facts);
  const last = newestOf(log.filter((line) => line.severity === TROUBLE));
  return last === null ? null : (attemptOf(log, last).find((line) => line.severity === TROUBLE) ?? last);
}

/** A launcher complains more than once: its first word is the cause. */
function firstOfNewest(causes: readonly LogFact[]): LogFact | null {
  const last = newestOf(causes);
  return causes.find((line) => line.pattern === last?.pattern) ?? null;
}

export function isFatal(line: LogFact): boolean {
  return FATAL.has(line.severity) && !NOT_OF_A_START.has(line.pattern);
}

/** Lines of the start that `last` belongs to: since the newest mark before it, else within a few seconds. */
function attemptOf(log: readonly LogFact[], last: LogFact): readonly LogFact[] {
  const end = latest(last);
  const marks = log.flatMap((line) => (MARKS.has(line.pattern) && line.at !== null && line.at <= end ? [line.at] : []));
  const isMarked = log.some((line) => MARKS.has(line.pattern));
  const begin = marks.length > 0 ? Math.max(...marks) : isMarked ? 0 : end - ATTEMPT_MS;
  return log.filter(
    (line) => line.at === null || last.at === null || (latest(line) >= begin && line.at <= end + ATTEMPT_MS),
  );
}

/** LXD's own log has whole seconds: the line may be almost one younger than it says. */
function latest(line: LogFact): number {
  const at = line.at ?? 0;
  return line.source === 'lxd.log' && at % 1000 === 0 ? at + 999 : at;
}

/** When the process that runs now was started, as its log has it; null when the log does not reach back so far. */
export function startedAt(facts: MemberFacts): number | null {
  return newestOf(facts.log.filter((line) => line.pattern === 'start_begins'))?.at ?? null;
}

/** What a daemon that is not ready says it waits for; null when it does not say. */
export function waitsFor(facts: MemberFacts): 'versions' | 'leader' | null {
  const line = newestLine(facts, [...WAITING_FOR_VERSIONS, ...WAITING_FOR_LEADER]);
  if (line === null) return null;
  return WAITING_FOR_VERSIONS.includes(line.pattern) ? 'versions' : 'leader';
}

/** Whether a failed start belongs to the present; `now` is on the member's clock, null when it is not known. */
export function isRecent(line: LogFact, now: number | null): boolean {
  return line.at === null || now === null || now - line.at <= RECENT_MS;
}

/** It says that a start failed, not why. */
export function isWrapper(line: LogFact): boolean {
  return isLostLeader(line) || (WRAPPERS.has(line.pattern) && line.said === null);
}

/** Whether `a` was written after `b`, by time where both have one, else by place in the log. */
export function isAfter(facts: MemberFacts, a: LogFact, b: LogFact): boolean {
  if (a.at !== null && b.at !== null && a.at !== b.at) return a.at > b.at;
  return facts.log.indexOf(a) > facts.log.indexOf(b);
}

export function newestOf(lines: readonly LogFact[]): LogFact | null {
  let best: LogFact | null = null;
  for (const line of lines) {
    if (best === null || line.at === null || best.at === null || line.at >= best.at) best = line;
  }
  return best;
}
