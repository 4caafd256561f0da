/**
 * Measures what users notice of an upgrade. The downtime lasts from when the last online LXD stopped until any member
 * first responded. The wait of the upgraded members begins earlier, when the first LXD stopped, and ends with the
 * downtime. Members report these events relative to the end of their step, so their clocks need not be synchronized.
 */
import { getPackaging } from '../observation/packaging.ts';
import type { Plan } from '../plan/plan.ts';
import type { DowntimeCause } from '../plan/plan-params.ts';
import type { Run, StepRecord } from './run.ts';

/**
 * A member that responded immediately may have been up earlier. Its response time counts only if its `await-ready` step
 * started within this many ms of the previous step.
 */
const MAX_WAIT_GAP_MS = 3_000;

/** A longer time between two steps is taken for a pause, which says nothing about the next upgrade. */
const MAX_STEP_GAP_MS = 60_000;

type MeasuredRun = Pick<Run, 'plan' | 'steps'>;

/** Returns the downtime in ms, or null if it was not fully measured. */
export function measuredDowntime(run: MeasuredRun): number | null {
  const outage = findOutage(run);
  return outage === null ? null : outage.answered - outage.stopped;
}

/**
 * Returns how long upgraded members waited for the others, in ms. Null if none waited, if it was not fully measured, or
 * if one was already waiting before the run.
 */
export function measuredWait(run: MeasuredRun): number | null {
  if (expectedDowntime(run.plan) !== 'restart' || countWaitingBatches(run.plan) === 0) return null;
  // A member that was not online begins to wait with its new LXD.
  const stops = run.steps
    .filter(isInstall)
    .map((step) =>
      getReportedValue(step, 'served') === 'no' ? (step.endedAt ?? Number.NaN) : getEventTime(step, 'stopped-ms-ago'),
    );
  const outage = findOutage(run);
  return outage === null ? null : outage.answered - Math.min(...stops);
}

function findOutage({ plan, steps }: MeasuredRun): { readonly stopped: number; readonly answered: number } | null {
  if ((expectedDowntime(plan) ?? 'none') === 'none') return null;
  const installs = steps.filter((step) => isInstall(step) && getReportedValue(step, 'served') !== 'no');
  const waits = steps.filter(({ id }) => id.endsWith('-await-ready'));
  const stopped = Math.max(...installs.map((step) => getEventTime(step, 'stopped-ms-ago')));
  const answering = installs.filter((step) => getEventTime(step, 'answered-ms-ago') > stopped);
  if (answering.length === 0 && !waits.every((wait) => isExact(wait, steps))) return null;
  const times = [...answering, ...waits].map((step) => getEventTime(step, 'answered-ms-ago'));
  const answered = Math.min(...times.filter((time) => !Number.isNaN(time)));
  return Number.isFinite(answered - stopped) && answered > stopped ? { stopped, answered } : null;
}

/**
 * Returns the planned cause of downtime. Null for a recovery, and for an upgrade planned by Lockstep 0.1.1 or earlier.
 */
export function expectedDowntime({ outage }: Pick<Plan, 'outage'>): DowntimeCause | null {
  return typeof outage !== 'string' && outage.code === 'upgraded' ? (outage.downtime ?? null) : null;
}

/**
 * Returns the number of batches that are installed while an upgraded member does not serve, or 0 if no member waits for
 * another. Members wait if their schema or, depending on the packaging, their API extension count differs.
 */
export function countWaitingBatches(plan: Plan): number {
  const { outage, upgrade } = plan;
  if (typeof outage === 'string' || outage.code !== 'upgraded' || upgrade === undefined) return 0;
  const isCountChanged = upgrade.extensions.before !== upgrade.extensions.after;
  const isSkewed = raisesSchema(plan) || (isCountChanged && getPackaging(plan).comparesExtensionCount);
  const doMembersWait = outage.downtime === 'partial' || (outage.downtime === 'restart' && isSkewed);
  const batches = outage.order?.length ?? 0;
  return doMembersWait && batches > 1 ? batches : 0;
}

/** Returns the downtime of the newest comparable run. */
export function predictDowntime(plan: Plan, newestFirst: readonly Run[]): number | null {
  return (
    listComparableRuns(plan, newestFirst)
      .map(measuredDowntime)
      .find((ms) => ms !== null) ?? null
  );
}

/** Returns the wait of the newest comparable run that had as many batches and no pause between them. */
export function predictWait(plan: Plan, newestFirst: readonly Run[]): number | null {
  const comparable = listComparableRuns(plan, newestFirst).filter(
    (run) => countWaitingBatches(run.plan) === countWaitingBatches(plan) && !hasPausedBetweenBatches(run),
  );
  return comparable.map(measuredWait).find((ms) => ms !== null) ?? null;
}

/** Two runs are comparable if both restart all members without a patch file, and both or neither upgrade the schema. */
function listComparableRuns(plan: Plan, runs: readonly Run[]): readonly Run[] {
  return runs.filter(
    (run) =>
      run.state === 'succeeded' &&
      [plan, run.plan].every((one) => expectedDowntime(one) === 'restart') &&
      raisesSchema(run.plan) === raisesSchema(plan),
  );
}

function hasPausedBetweenBatches({ steps }: Run): boolean {
  const starts = steps.filter(isInstall).map(({ startedAt }) => startedAt ?? 0);
  const [first, last] = [Math.min(...starts), Math.max(...starts)];
  return steps
    .filter(({ startedAt }) => startedAt !== null && startedAt > first && startedAt <= last)
    .some((step) => computeGapBefore(step, steps) > MAX_STEP_GAP_MS);
}

function isInstall({ id }: StepRecord): boolean {
  return id.endsWith('-install-staged');
}

function raisesSchema({ upgrade }: Plan): boolean {
  return upgrade !== undefined && upgrade.schema.after > upgrade.schema.before;
}

function isExact(wait: StepRecord, steps: readonly StepRecord[]): boolean {
  return getReportedValue(wait, 'waited') === 'yes' || computeGapBefore(wait, steps) <= MAX_WAIT_GAP_MS;
}

/** Returns the time from the end of the previous stage to the start of the step, in ms. */
function computeGapBefore(step: StepRecord, steps: readonly StepRecord[]): number {
  const began = step.startedAt ?? Infinity;
  const before = steps.filter(({ id, endedAt }) => id !== step.id && endedAt !== null && endedAt <= began);
  return began - Math.max(...before.map(({ endedAt }) => endedAt ?? 0));
}

/** Returns the time of an event that the step reported, on Lockstep's clock, or NaN if the step did not report it. */
function getEventTime(step: StepRecord, key: string): number {
  return (step.endedAt ?? Number.NaN) - Number(getReportedValue(step, key));
}

function getReportedValue({ note }: StepRecord, key: string): string | undefined {
  return note?.code === 'answer' ? note.values[key] : undefined;
}
