/**
 * Measures the downtime of an upgrade, from when the last online LXD stopped until any member first responded. Members
 * report both events relative to the end of their step, so their clocks need not be synchronized.
 */
import type { Plan } from '../plan/plan.ts';
import type { DowntimeCause } from '../plan/plan-params.ts';
import type { Run, StepRecord } from './run.ts';

/**
 * A member that responded immediately may have been up earlier. Its response time counts only if its `await-ready` step
 * started within this many ms of the previous step.
 */
const MAX_WAIT_GAP_MS = 3_000;

/** Returns the downtime in ms, or null if it was not fully measured. */
export function measuredDowntime({ plan, steps }: Pick<Run, 'plan' | 'steps'>): number | null {
  if ((expectedDowntime(plan) ?? 'none') === 'none') return null;
  const installs = steps.filter(
    (step) => step.id.endsWith('-install-staged') && getReportedValue(step, 'served') !== 'no',
  );
  const waits = steps.filter(({ id }) => id.endsWith('-await-ready'));
  const stopped = Math.max(...installs.map((step) => getEventTime(step, 'stopped-ms-ago')));
  const answering = installs.filter((step) => getEventTime(step, 'answered-ms-ago') > stopped);
  if (answering.length === 0 && !waits.every((wait) => isExact(wait, steps))) return null;
  const times = [...answering, ...waits].map((step) => getEventTime(step, 'answered-ms-ago'));
  const answered = Math.min(...times.filter((time) => !Number.isNaN(time)));
  return Number.isFinite(answered - stopped) && answered > stopped ? answered - stopped : null;
}

/**
 * Returns the planned cause of downtime. Null for a recovery, and for an upgrade planned by Lockstep 0.1.1 or earlier.
 */
export function expectedDowntime({ outage }: Pick<Plan, 'outage'>): DowntimeCause | null {
  return typeof outage !== 'string' && outage.code === 'upgraded' ? (outage.downtime ?? null) : null;
}

/**
 * Returns the downtime of the newest comparable run. Two runs are comparable if both restart all members without a
 * patch file, and both or neither upgrade the schema.
 */
export function predictDowntime(plan: Plan, newestFirst: readonly Run[]): number | null {
  const comparable = newestFirst.filter(
    (run) =>
      run.state === 'succeeded' &&
      [plan, run.plan].every((one) => expectedDowntime(one) === 'restart') &&
      raisesSchema(run.plan) === raisesSchema(plan),
  );
  return comparable.map(measuredDowntime).find((ms) => ms !== null) ?? null;
}

function raisesSchema({ upgrade }: Plan): boolean {
  return upgrade !== undefined && upgrade.schema.after > upgrade.schema.before;
}

function isExact(wait: StepRecord, steps: readonly StepRecord[]): boolean {
  if (getReportedValue(wait, 'waited') === 'yes') return true;
  const began = wait.startedAt ?? Infinity;
  const before = steps.filter(({ id, endedAt }) => id !== wait.id && endedAt !== null && endedAt <= began);
  return began - Math.max(...before.map(({ endedAt }) => endedAt ?? 0)) <= MAX_WAIT_GAP_MS;
}

/** Returns the time of an event that the step reported, on Lockstep's clock, or NaN if the step did not report it. */
function getEventTime(step: StepRecord, key: string): number {
  return (step.endedAt ?? Number.NaN) - Number(getReportedValue(step, key));
}

function getReportedValue({ note }: StepRecord, key: string): string | undefined {
  return note?.code === 'answer' ? note.values[key] : undefined;
}
