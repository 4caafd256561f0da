/** Where the work on a run has led, as a value. Nothing is sent or stored here: `end.ts` does that. */
import type { Run, StepRecord } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { changesMember, verbOf } from '../domain/plan/verb.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import { stepTitle } from '../words/plans/stages.ts';
import { stepsOf, type RunStep } from '../domain/run/steps.ts';
import type { Unmet } from '../domain/verify/index.ts';
import type { Baseline } from '../domain/plan/baseline.ts';
import type { Seen } from './look-again.ts';

export type Ending =
  /** It is not running any more, or the process drains. */
  | { readonly kind: 'as-it-is'; readonly run: Run }
  | { readonly kind: 'aborted'; readonly run: Run }
  | { readonly kind: 'paused' | 'end-missed'; readonly why: readonly RunSays[] }
  | { readonly kind: 'failed'; readonly run: Run; readonly why: readonly RunSays[] }
  | Verified;

export interface Verified {
  readonly kind: 'verified';
  readonly run: Run;
  /** What lived on the members when the run began. */
  readonly baseline: Baseline;
  readonly seen: Seen;
}

/**
 * A step did not succeed: `failed` when nothing was changed on any member, else a pause. What a person can clear in a moment, as an open
 * session, is a pause too: the approval goes on counting.
 */
export function stoppedAt(run: Run, steps: readonly RunStep[], causes: readonly RunSays[] = []): Ending {
  const all = stepsOf(run);
  const tried = new Set(steps.map(({ key }) => key));
  const failing = all
    .filter(({ key, record }) => tried.has(key) && record.state !== 'done')
    .map(({ record }) => record);
  const hasChanged = all.some((step) => changesMember(VERBS, step) && step.record.attempts > 0);
  const why = [...failing.map((record) => whyOf(run, record)), ...causes];
  const mayClear = steps.some((step) => verbOf(VERBS, step)?.mayClear);
  const isUnknown = failing.some(({ state }) => state === 'unknown');
  return mayClear || isUnknown || hasChanged ? { kind: 'paused', why } : { kind: 'failed', run, why };
}

function whyOf({ plan }: Run, { id, member, state, note }: StepRecord): RunSays {
  return { code: 'step-open', id, member, title: stepTitle(plan, id), state, note };
}

const SHOWN_UNMET = 5;

export function endMissed(unmet: readonly Unmet[]): Ending {
  // Beside what is lost for good, what only had no time yet would read like more trouble.
  const lasting = unmet.filter((one) => one.lasting);
  const named = lasting.length > 0 ? lasting : unmet;
  const shown = named.slice(0, SHOWN_UNMET);
  const more = named.length - shown.length;
  const why: readonly RunSays[] = [
    { code: 'end-missed' },
    ...shown.map((one): RunSays => ({ code: 'unmet', unmet: one })),
    ...(more > 0 ? [{ code: 'more', count: more } as const] : []),
  ];
  return { kind: 'end-missed', why };
}
