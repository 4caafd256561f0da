/**
 * The life of one alert: pending when a probe first sees its condition, firing once it is reported, and resolved when
 * two probes show that the condition has cleared. It depends on no other alert.
 */
import { getFindingTraits } from '../finding/finding-kinds.ts';
import { HOUR_MS } from '../time/units.ts';
import type { Assessment } from './assessment.ts';
import type { AlertRecord, Condition } from './watch-state.ts';

/** A condition that appears this often within an hour is flapping. */
export const FLAPPING_STARTS = 4;
/** A flapping alert stays firing until its condition has been absent, or present, for this long. */
export const FLAPPING_HOLD_MS = 15 * 60_000;

/** Whether the probe proves that a condition which it does not show has cleared, as opposed to being out of sight. */
function hasCleared({ key, kind, member }: Condition, assessment: Assessment): boolean {
  if (assessment.announced.includes(key)) return false;
  if (member === null) return assessment.anyServes;
  if (!assessment.notWorking.includes(member) || isUrgent({ kind })) return true;
  return kind !== null && assessment.passedChecks.includes(`${getFindingTraits(kind).check}@${member}`);
}

export function isUrgent({ kind }: Pick<Condition, 'kind'>): boolean {
  return kind !== null && getFindingTraits(kind).watch === 'urgent';
}

/** Applies one probe, which shows the conditions in `present`. Only `fireAlert` makes an alert fire. */
export function advanceAlerts(
  before: readonly AlertRecord[],
  present: readonly Condition[],
  assessment: Assessment,
): readonly AlertRecord[] {
  const { at } = assessment;
  const added = present
    .filter(({ key }) => !before.some((record) => record.key === key))
    .map(
      (one): AlertRecord => ({ ...one, state: 'resolved', since: at, clearedAt: at, starts: [], isFlapping: false }),
    );
  return [...before, ...added]
    .map((stored) => {
      const record = expireTimes(stored, at);
      if (present.some(({ key }) => key === record.key)) return markPresent(record, at);
      return record.state !== 'resolved' && hasCleared(record, assessment) ? markCleared(record, at) : record;
    })
    .filter(({ state, starts }) => state !== 'resolved' || starts.length > 0);
}

/** Times in the future are from before the clock was set back. */
function expireTimes(record: AlertRecord, at: number): AlertRecord {
  return {
    ...record,
    since: Math.min(record.since, at),
    clearedAt: record.clearedAt === null ? null : Math.min(record.clearedAt, at),
    starts: record.starts.filter((start) => start <= at && at - start < HOUR_MS),
  };
}

function markPresent(record: AlertRecord, at: number): AlertRecord {
  if (record.clearedAt === null) {
    const isSteady = record.isFlapping && at - record.since >= FLAPPING_HOLD_MS;
    return isSteady ? { ...record, state: 'pending', starts: [], isFlapping: false } : record;
  }
  const starts = [...record.starts, at].slice(-FLAPPING_STARTS);
  const isNew = record.state === 'resolved' || (!record.isFlapping && starts.length === FLAPPING_STARTS);
  return { ...record, state: isNew ? 'pending' : record.state, since: at, clearedAt: null, starts };
}

function markCleared(record: AlertRecord, at: number): AlertRecord {
  const isConfirmed = record.isFlapping
    ? at - (record.clearedAt ?? at) >= FLAPPING_HOLD_MS
    : record.clearedAt !== null || record.state === 'pending' || isUrgent(record);
  const cleared = { ...record, clearedAt: record.clearedAt ?? at };
  if (!isConfirmed) return cleared;
  return { ...cleared, state: 'resolved', starts: record.isFlapping ? [] : record.starts, isFlapping: false };
}

export function isFlappingNow({ starts }: AlertRecord): boolean {
  return starts.length >= FLAPPING_STARTS;
}

export function fireAlert(record: AlertRecord): AlertRecord {
  return { ...record, state: 'firing', isFlapping: isFlappingNow(record) };
}
