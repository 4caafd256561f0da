/** Sums up an incident's problems for people: one row for each thing that went wrong, with its harm and its repair. */
import { groupBy } from '../common/group-by.ts';
import type { CheckId } from '../finding/check-ids.ts';
import { getFindingTraits, getProblemTraits } from '../finding/finding-kinds.ts';
import { TOGETHER_MS } from '../problems/record.ts';
import { isHostDown, isOnlyLossOfSight } from '../problems/sightings.ts';
import { type Candidate, explains, isDaemonState, isSymptom } from '../problems/symptoms.ts';
import type { Run, StepRecord } from '../run/run.ts';
import { getStepTraits } from '../plan/step-table.ts';
import { getStepKind, isSkipped } from '../run/steps.ts';
import { createOverlapFinder } from '../time/overlap-finder.ts';
import { MINUTE_MS } from '../time/units.ts';
import {
  getLastingTitle,
  type IncidentRecord,
  type OwnedProblem,
  type OwnedProblemEnd,
  type TrackedIncident,
} from './incident-record.ts';
import { hasUserTitle } from './incident.ts';

export interface ProblemRow {
  readonly kind: OwnedProblem['kind'];
  readonly title: string;
  /** Empty for a problem of the whole cluster. */
  readonly members: readonly string[];
  /** Its title also names other members, whose problem began or ended at another time or in another way. */
  readonly sharesTitle?: boolean;
  readonly from: number;
  /** Null while any of its problems is open. */
  readonly end: OwnedProblemEnd | null;
  /** The run that has repaired it, if any. */
  readonly run: Run | null;
  /** It describes only what Lockstep could not read. */
  readonly isLossOfSight: boolean;
}

/** Returns the rows in the order of their start. An outage or an explained symptom has none, because its cause has. */
export function listProblemRows(
  { problems }: IncidentRecord,
  runs: readonly Run[],
  now: number,
): readonly ProblemRow[] {
  const repairs = runs.map((run) => ({ run, steps: run.steps.filter(isDoneByLockstep) }));
  // The export of a cluster has years of problems and runs, so each problem is compared only with those of its time.
  const findRepairs = createOverlapFinder(repairs, ({ steps }) => {
    const starts = steps.flatMap(({ startedAt }) => startedAt ?? []);
    return { from: Math.min(Number.MAX_VALUE, ...starts), to: Math.max(0, ...starts) };
  });
  const findProblems = createOverlapFinder(problems, (problem) => toPeriod(problem, 0));
  const findRun = (problem: OwnedProblem): Run | undefined =>
    findRepairs(toPeriod(problem, 0)).findLast(({ run, steps }) => hasRepaired(run, steps, problem))?.run;
  // A run that has brought a member back has also ended the other states of its daemon.
  const returns = new Map(
    problems.filter(({ kind }) => kind === 'outage').map((outage) => [toEndKey(outage), findRun(outage)]),
  );
  const rows = problems
    .filter(
      (problem) =>
        problem.kind !== 'outage' && !isExplained(problem, findProblems(toPeriod(problem, SYMPTOM_MARGIN_MS))),
    )
    .map((problem): ProblemRow => {
      const { kind, member, from, end } = problem;
      return {
        kind,
        title: getLastingTitle(problem, now),
        members: member === null ? [] : [member],
        from,
        end,
        run: findRun(problem) ?? (isDaemonState(kind) ? returns.get(toEndKey(problem)) : undefined) ?? null,
        isLossOfSight: isOnlyLossOfSight(problem),
      };
    });
  const overlaps = (row: ProblemRow, next: ProblemRow): boolean =>
    next.from <= (row.end?.at ?? Infinity) &&
    (!row.isLossOfSight || next.isLossOfSight || next.from - row.from <= TOGETHER_MS);
  const coincides = (row: ProblemRow, next: ProblemRow): boolean =>
    next.run === row.run &&
    !next.members.some((member) => row.members.includes(member)) &&
    next.from - row.from <= TOGETHER_MS &&
    Math.abs((next.end?.at ?? now) - (row.end?.at ?? now)) <= TOGETHER_MS &&
    (next.end === null) === (row.end === null);
  // A member's problem of one kind is one row, whatever it was called meanwhile.
  const byMember = groupBy(rows, ({ kind, members, title }) => `${kind} ${members[0] ?? title}`).flatMap((group) =>
    mergeRows(endLossesOfSight(group), overlaps, now),
  );
  const merged = groupBy(byMember, ({ kind, title }) => `${kind} ${title}`).flatMap((group) =>
    mergeRows(group, coincides, now),
  );
  const affected = new Set(merged.flatMap(({ kind, members }) => members.map((member) => `${kind} ${member}`)));
  const namesOthers = ({ kind, title, members }: ProblemRow): boolean =>
    title.split(/[\s,:()]+/).some((word) => affected.has(`${kind} ${word}`) && !members.includes(word));
  return dropPreludes(dropPassing(merged), dropPassing(byMember))
    .map((row) => ({ ...row, sharesTitle: namesOthers(row) }))
    .toSorted((a, b) => a.from - b.from);
}

function toPeriod({ from, end }: OwnedProblem, marginMs: number): { from: number; to: number } {
  const times = end === null ? [from, Infinity] : [from, end.lastSeenAt, end.at];
  return { from: Math.min(...times) - marginMs, to: Math.max(...times) + marginMs };
}

function toEndKey({ member, end }: OwnedProblem): string {
  return `${member} ${end?.at} ${end?.reason}`;
}

/** A symptom can show this long before its cause is known, and can last this long after the cause has ended. */
const SYMPTOM_MARGIN_MS = 2 * MINUTE_MS;

/** Whether other problems explain the symptom from its start to its end. */
function isExplained(symptom: OwnedProblem, problems: readonly OwnedProblem[]): boolean {
  if (!isSymptom(symptom)) return false;
  if (isReconnecting(symptom, problems)) return true;
  const toCandidate = (problem: OwnedProblem): Candidate => ({ ...problem, isAlert: problem.wasAlert });
  const until = (symptom.end?.at ?? Infinity) + SYMPTOM_MARGIN_MS;
  const causes = problems
    .filter(({ from, end }) => from <= until && (end?.at ?? Infinity) + SYMPTOM_MARGIN_MS >= symptom.from)
    .filter((cause) => explains(toCandidate(cause), toCandidate(symptom)))
    .toSorted((a, b) => a.from - b.from);
  let explainedUntil = symptom.from;
  for (const { from, end } of causes) {
    if (from > explainedUntil + SYMPTOM_MARGIN_MS) return false;
    explainedUntil = Math.max(explainedUntil, end?.lastSeenAt ?? Infinity);
    const lastSeenAt = symptom.end?.lastSeenAt ?? explainedUntil;
    // A cause that was out of sight for most of the symptom's time is a glimpse of something larger.
    const isGlimpse = (end?.at ?? 0) > lastSeenAt && lastSeenAt - explainedUntil > explainedUntil - symptom.from;
    if (explainedUntil + SYMPTOM_MARGIN_MS >= lastSeenAt && !isGlimpse) return true;
  }
  return false;
}

/** For a short time after the loss of the leader's host, other members wait for it on dead connections. */
function isReconnecting({ kind, from, end }: OwnedProblem, problems: readonly OwnedProblem[]): boolean {
  if (kind !== 'member-unresponsive' || end === null) return false;
  return problems.some(
    (loss) => isHostDown(loss) && loss.from <= from && end.lastSeenAt - loss.from < SYMPTOM_MARGIN_MS,
  );
}

/** A problem of these checks is a fault of its own, however short it was. */
const LASTING_CHECKS: ReadonlySet<CheckId | null> = new Set([null, 'host', 'versions', 'storage', 'networks']);

/** A short state on a member's way back, such as its start, is part of the problem before it. */
function dropPassing(rows: readonly ProblemRow[]): readonly ProblemRow[] {
  const ends = new Set(
    rows.flatMap(({ members, from, end }) =>
      end !== null && end.at > from ? members.map((name) => `${name} ${end.at}`) : [],
    ),
  );
  const isPassing = ({ kind, members, from, end }: ProblemRow): boolean =>
    kind !== 'outage' &&
    !LASTING_CHECKS.has(getFindingTraits(kind).check) &&
    end !== null &&
    end.lastSeenAt - from < TOGETHER_MS &&
    members.some((name) => ends.has(`${name} ${from}`));
  return rows.filter((row) => !isPassing(row));
}

/** A refresh of all members by hand takes less than this. */
const MAX_REFRESH_MS = 5 * MINUTE_MS;

/**
 * A short state on a member's way into a longer problem, such as its shutdown for a downgrade, is part of that problem.
 * `byMember` are the same rows before those of several members were merged.
 */
function dropPreludes(rows: readonly ProblemRow[], byMember: readonly ProblemRow[]): readonly ProblemRow[] {
  const successors = byMember.filter(({ isLossOfSight }) => !isLossOfSight).toSorted((a, b) => a.from - b.from);
  let first = 0;
  return rows
    .toSorted((a, b) => a.from - b.from)
    .filter((row) => {
      while ((successors[first]?.from ?? Infinity) <= row.from) first += 1;
      return !successors.slice(first, first + MAX_LOOKBACK).some((next) => leadsInto(row, next));
    });
}

function leadsInto(row: ProblemRow, next: ProblemRow): boolean {
  const { from, end, members } = row;
  // A state that the next one hides stays open until the member works again, so its end does not show when it passed.
  if (end === null || next.from < end.lastSeenAt || next.from > end.at) return false;
  if (next.from < end.at && (!isDaemonState(row.kind) || next.from - end.lastSeenAt > SYMPTOM_MARGIN_MS)) return false;
  if (!next.members.some((name) => members.includes(name))) return false;
  const [check, nextCheck, seenMs] = [getCheck(row), getCheck(next), end.lastSeenAt - from];
  // Version skew is the cause, however soon it was repaired.
  if (nextCheck === 'versions' && isDaemonState(row.kind))
    return seenMs < (check === 'daemon' ? TOGETHER_MS : MAX_REFRESH_MS);
  return (
    seenMs < TOGETHER_MS && measureRow(next, Infinity) > next.from - from && (check === 'daemon' || check === nextCheck)
  );
}

function getCheck({ kind }: ProblemRow): CheckId | null {
  return kind === 'outage' ? null : getFindingTraits(kind).check;
}

/** Among the rows of one member, its silence ends where it is known to be down. */
function endLossesOfSight(rows: readonly ProblemRow[]): readonly ProblemRow[] {
  const known = rows.filter(({ isLossOfSight }) => !isLossOfSight);
  return rows.map((row) => {
    if (!row.isLossOfSight) return row;
    const at = known.find(({ from }) => from - row.from > TOGETHER_MS && from <= (row.end?.at ?? Infinity))?.from;
    return at === undefined ? row : { ...row, end: { at, lastSeenAt: at, reason: 'cleared' } };
  });
}

/** Rows that belong together are at most this far apart in the order of their start. */
const MAX_LOOKBACK = 64;

function mergeRows(
  rows: readonly ProblemRow[],
  belongs: (row: ProblemRow, next: ProblemRow) => boolean,
  now: number,
): readonly ProblemRow[] {
  const merged: ProblemRow[] = [];
  for (const next of rows.toSorted((a, b) => a.from - b.from)) {
    const row = merged.slice(-MAX_LOOKBACK).findLast((earlier) => belongs(earlier, next));
    if (row === undefined) {
      merged.push(next);
      continue;
    }
    const last = (next.end?.at ?? Infinity) > (row.end?.at ?? Infinity) ? next : row;
    const isNextLonger = measureRow(next, now) > measureRow(row, now);
    const isNextBetter = row.isLossOfSight === next.isLossOfSight ? isNextLonger : row.isLossOfSight;
    merged[merged.lastIndexOf(row)] = {
      ...last,
      from: row.from,
      title: isNextBetter ? next.title : row.title,
      members: [...new Set([...row.members, ...next.members])],
      isLossOfSight: row.isLossOfSight && next.isLossOfSight,
    };
  }
  return merged;
}

function measureRow({ from, end }: ProblemRow, now: number): number {
  return Math.max(0, (end?.at ?? now) - from);
}

/**
 * Sorts by harm: the observed duration times the number of members, where a problem of the whole cluster counts for all of them.
 * A loss of sight comes last, and so does giving up a member, which is a response to the problem.
 */
export function sortByHarm(rows: readonly ProblemRow[], memberCount: number, now: number): readonly ProblemRow[] {
  const measureHarm = ({ from, end, members }: ProblemRow): number =>
    Math.max(0, (end?.lastSeenAt ?? now) - from) * (members.length || memberCount);
  const getRank = ({ isLossOfSight, kind }: ProblemRow): number => Number(isLossOfSight || kind === 'declared-dead');
  return rows.toSorted((a, b) => getRank(a) - getRank(b) || measureHarm(b) - measureHarm(a));
}

/** An incident is named after the problem that has done the most harm, unless a user has named it. */
export function chooseIncidentTitle(incident: TrackedIncident, memberCount: number, now: number): string {
  if (hasUserTitle(incident)) return incident.title;
  const [worst] = sortByHarm(listProblemRows(incident.owned, [], now), memberCount, now);
  return worst?.title ?? incident.title;
}

function isDoneByLockstep(record: StepRecord): boolean {
  return record.state === 'done' && record.takenBy === undefined && !isSkipped(record);
}

/** A daemon that a step has started is heard by the others within this time. */
const SETTLING_MS = 2 * MINUTE_MS;

/**
 * Whether the run has addressed the problem, which then ended. A probe that still shows the problem after the run, or
 * long after its last step, proves that something else has ended it.
 */
function hasRepaired(run: Run, steps: readonly StepRecord[], problem: OwnedProblem): boolean {
  const { end, from } = problem;
  if (end === null || end.reason === 'accepted') return false;
  const sent = steps.filter(({ startedAt }) => startedAt !== null && startedAt <= end.at);
  if (!sent.some((step) => (step.startedAt ?? 0) >= from && addresses(step, problem))) return false;
  const lastStepAt = Math.max(...sent.map(({ endedAt }) => endedAt ?? 0));
  const isWithinRun = end.at <= (run.endedAt ?? Infinity);
  return end.lastSeenAt < lastStepAt + (isWithinRun ? SETTLING_MS : 0);
}

function addresses(step: StepRecord, { kind, member, end }: OwnedProblem): boolean {
  const { repair } = getStepTraits(getStepKind(step));
  // What starts a stopped daemon also ends its member's outage.
  const { repairedBy, followsAbsence } = getProblemTraits(kind === 'outage' ? 'daemon-down' : kind);
  if (repair === undefined) return false;
  if (end?.reason === 'member-removed') return repair === 'removal';
  if (repairedBy !== 'restart') return repair === repairedBy;
  // A change of versions lets daemons start on members that it does not touch.
  if (repair === 'version-change') return true;
  return repair === 'restart' && (member === null || member === step.member || followsAbsence);
}
