/**
 * The downtime of an upgrade: from the moment the last serving LXD was stopped to the first answer of any member. Each member reports how
 * long before the end of its step these happened, so the members' clocks need not agree.
 */
import type { Plan } from '../plan/plan.ts';
import type { Downtime } from '../message-params/plan.ts';
import type { Run, StepRecord } from './run.ts';

/** A member that answered at once may have done so earlier. It counts only if the wait began this soon after the step before, in ms. */
const PROMPT_MS = 3_000;

/** In ms; null where it was not measured in full. */
export function measuredDowntime({ plan, steps }: Pick<Run, 'plan' | 'steps'>): number | null {
  if ((expectedDowntime(plan) ?? 'none') === 'none') return null;
  const installs = steps.filter((step) => step.id.endsWith('-install-staged') && valueOf(step, 'served') !== 'no');
  const waits = steps.filter(({ id }) => id.endsWith('-await-ready'));
  const stopped = Math.max(...installs.map((step) => timeOf(step, 'stopped-ms-ago')));
  const answering = installs.filter((step) => timeOf(step, 'answered-ms-ago') > stopped);
  if (answering.length === 0 && !waits.every((wait) => isExact(wait, steps))) return null;
  const times = [...answering, ...waits].map((step) => timeOf(step, 'answered-ms-ago'));
  const answered = Math.min(...times.filter((time) => !Number.isNaN(time)));
  return Number.isFinite(answered - stopped) && answered > stopped ? answered - stopped : null;
}

/** Null for a recovery, and for an upgrade of 0.1.1. */
export function expectedDowntime({ outage }: Pick<Plan, 'outage'>): Downtime | null {
  return typeof outage !== 'string' && outage.code === 'upgraded' ? (outage.downtime ?? null) : null;
}

/** The downtime of the newest comparable run: all members moved without a patch, and the schema was raised in both or in neither. */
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
  if (valueOf(wait, 'waited') === 'yes') return true;
  const began = wait.startedAt ?? Infinity;
  const before = steps.filter(({ id, endedAt }) => id !== wait.id && endedAt !== null && endedAt <= began);
  return began - Math.max(...before.map(({ endedAt }) => endedAt ?? 0)) <= PROMPT_MS;
}

/** On Lockstep's clock; NaN where the step does not say. */
function timeOf(step: StepRecord, key: string): number {
  return (step.endedAt ?? Number.NaN) - Number(valueOf(step, key));
}

function valueOf({ note }: StepRecord, key: string): string | undefined {
  return note?.code === 'answer' ? note.values[key] : undefined;
}
