/**
 * The life of one alert or warning: pending when monitoring first sees its problem, firing once it is reported, and
 * resolved when the problem has stayed away for two probes.
 *
 * Invariant: a notice clears only if the record of problems says so, and depends on no other notice.
 */
import { DAY_MS, HOUR_MS } from '../time/units.ts';
import { toConditionKey, type Condition, type Notice } from './watch-state.ts';
import { toProblemKey } from '../observation/known-problems.ts';
import { HOST_DOWN } from '../finding/subjects.ts';
import { isUrgent, isWorse } from '../problems/sightings.ts';
import type { OpenProblem } from '../problems/record.ts';
import { isNote } from '../finding/checks.ts';

/** A problem that appears this often within its window is flapping. */
export const FLAPPING_STARTS = 4;
export const FLAPPING_HOLD_MS = 15 * 60_000;

/** A flapping notice stays firing until its problem has been absent, or present, for `holdMs`. */
const FLAPPING: Readonly<Record<Condition['level'], { readonly windowMs: number; readonly holdMs: number }>> = {
  alert: { windowMs: HOUR_MS, holdMs: FLAPPING_HOLD_MS },
  warning: { windowMs: DAY_MS, holdMs: DAY_MS },
  note: { windowMs: DAY_MS, holdMs: 30 * DAY_MS },
  offer: { windowMs: DAY_MS, holdMs: DAY_MS },
};

export interface NoticeInput {
  readonly at: number;
  /** The conditions that the probe shows and that no run has announced. */
  readonly present: readonly Condition[];
  /** The record's open problems, by key. */
  readonly problems: ReadonlyMap<string, OpenProblem>;
  /** Whether the probe would have shown an available update. */
  readonly seesOffers: boolean;
  /** The cluster has an incident that is neither mitigated nor resolved. */
  readonly isAttended: boolean;
  /** That incident is major or critical, and an acknowledgment has stopped its reminders. */
  readonly isAcknowledgedOutage: boolean;
}

/** Only `fireNotice` makes a notice fire. */
export function advanceNotices(before: readonly Notice[], input: NoticeInput): readonly Notice[] {
  const { at, present, problems } = input;
  const notices = new Map(
    adoptLegacyNotices(before, present).map((one) => [toConditionKey(one), expireTimes(one, at)]),
  );
  const shown = new Map(present.map((one) => [toConditionKey(one), one]));
  for (const [key, condition] of shown) {
    if (!notices.has(key))
      notices.set(key, {
        ...condition,
        state: 'resolved',
        since: at,
        occurrence: null,
        clearedAt: at,
        starts: [],
        isFlapping: false,
      });
  }
  // When an acceptance ends, its problem is news again.
  return [...notices]
    .filter(([, notice]) => problems.get(toProblemKey(notice))?.accepted === undefined)
    .map(([key, notice]) => {
      const problem = problems.get(toProblemKey(notice));
      if (shown.has(key))
        return trackExtent(markPresent(notice, problem?.since ?? null, input), problem?.extent ?? 0, at);
      return notice.state !== 'resolved' && isWithdrawn(notice, problem, input) ? markCleared(notice, at) : notice;
    })
    .filter(({ state, starts }) => state !== 'resolved' || starts.length > 0);
}

function adoptLegacyNotices(notices: readonly Notice[], present: readonly Condition[]): readonly Notice[] {
  return notices.flatMap((notice) => {
    if (notice.isLegacy !== true) return notice;
    const heirs = present.filter(
      ({ kind, member, subject, level }) =>
        kind === notice.kind &&
        member === notice.member &&
        subject !== HOST_DOWN &&
        (level === notice.level || level === 'note' || notice.level === 'alert'),
    );
    return heirs.length === 0 ? notice : heirs.map((heir) => ({ ...notice, ...heir, isLegacy: undefined }));
  });
}

/** An urgent problem stays open while it is out of sight, but each time that it is seen again, people have to act. */
function isWithdrawn(notice: Notice, problem: OpenProblem | undefined, { seesOffers }: NoticeInput): boolean {
  if (notice.level === 'offer') return seesOffers;
  if (notice.level === 'warning' && problem !== undefined && isNote(problem)) return true;
  return problem === undefined || (notice.level === 'alert' && !problem.isAlert) || isUrgent(notice);
}

/** Times in the future are from before the clock was set back. */
function expireTimes(notice: Notice, at: number): Notice {
  return {
    ...notice,
    since: Math.min(notice.since, at),
    clearedAt: notice.clearedAt === null ? null : Math.min(notice.clearedAt, at),
    starts: notice.starts.filter((start) => start <= at && at - start < FLAPPING[notice.level].windowMs),
  };
}

function markPresent(notice: Notice, occurrence: number | null, input: NoticeInput): Notice {
  const { at, isAttended } = input;
  const { level, state, clearedAt, isFlapping } = notice;
  const hasReturned = occurrence !== null && notice.occurrence !== null && occurrence > notice.occurrence;
  if (clearedAt === null && !hasReturned) {
    const isSteady = isFlapping && at - notice.since >= FLAPPING[level].holdMs;
    return isSteady
      ? {
          ...notice,
          occurrence,
          state: 'pending',
          since: notice.since + FLAPPING[level].holdMs,
          starts: [],
          isFlapping: false,
        }
      : { ...notice, occurrence };
  }
  const starts = isToldOnce(notice) ? [] : [...notice.starts, at].slice(-FLAPPING_STARTS);
  // People believe that it is over if a command or a run has seen it end, or if its incident has ended.
  const isRelapse = hasReturned && !isToldOnce(notice) && (clearedAt === null || (level === 'alert' && !isAttended));
  const isNews =
    state === 'resolved' ||
    (isFlapping ? hasFlappedTooLong(notice, input) : isRelapse || starts.length === FLAPPING_STARTS);
  return { ...notice, state: isNews ? 'pending' : state, since: at, occurrence, clearedAt: null, starts };
}

/** One acknowledgment must not silence an outage that keeps returning, and may last longer each time. */
function hasFlappedTooLong({ level, firedAt = 0 }: Notice, { at, isAcknowledgedOutage }: NoticeInput): boolean {
  return level === 'alert' && isAcknowledgedOutage && Math.abs(at - firedAt) >= FLAPPING.alert.windowMs;
}

/** A problem that keeps getting worse is reported again at most this often. */
const RETELL_AFTER_MS = 15 * 60_000;
/** After this many such reports, a problem that goes up and down is news only at a new peak. */
const MAX_RETOLD = 3;

function trackExtent(notice: Notice, extent: number, at: number): Notice {
  const { state, extent: told, retold = [] } = notice;
  if (state !== 'firing' || told === undefined) return { ...notice, extent, worse: undefined };
  const isAlert = notice.level === 'alert';
  const isDue = Math.abs(at - (retold.at(-1) ?? -Infinity)) >= RETELL_AFTER_MS;
  if (isDue && isWorse({ isAlert, extent: told }, { isAlert, extent }))
    return { ...notice, worse: { since: notice.worse?.since ?? at, extent } };
  return { ...notice, worse: undefined, extent: retold.length < MAX_RETOLD ? Math.min(told, extent) : told };
}

/** Its return is no news, unless it has been absent for `holdMs`. */
function isToldOnce({ level }: Notice): boolean {
  return level === 'note' || level === 'offer';
}

function markCleared(notice: Notice, at: number): Notice {
  const isHeld = notice.isFlapping || (isToldOnce(notice) && notice.state === 'firing');
  const isConfirmed = isHeld
    ? at - (notice.clearedAt ?? at) >= FLAPPING[notice.level].holdMs
    : notice.clearedAt !== null || notice.state === 'pending' || isUrgent(notice);
  const cleared = { ...notice, clearedAt: notice.clearedAt ?? at, worse: undefined };
  if (!isConfirmed) return cleared;
  return { ...cleared, state: 'resolved', starts: notice.isFlapping ? [] : notice.starts, isFlapping: false };
}

export function isFlappingNow({ starts }: Notice): boolean {
  return starts.length >= FLAPPING_STARTS;
}

export function fireNotice(notice: Notice, at: number, title?: string): Notice {
  const { worse, extent, retold = [] } = notice;
  return {
    ...notice,
    state: 'firing',
    firedAt: at,
    isFlapping: isFlappingNow(notice),
    title,
    extent: worse?.extent ?? extent,
    worse: undefined,
    retold: worse === undefined ? undefined : [...retold, worse.since].slice(-MAX_RETOLD),
  };
}
