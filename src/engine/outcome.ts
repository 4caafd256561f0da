/** Where the work on a run has led, as a value. Nothing is sent or stored here: `end.ts` does that. */
import type { Run, StepRecord } from '../domain/run/run.ts';
import type { RunSays } from '../domain/message-params/run.ts';
import { verbOf } from '../domain/plan/step-type.ts';
import { VERBS } from '../lxd/steps/index.ts';
import { stepTitle } from '../messages/plans/stages.ts';
import { stepsOf, type RunStep } from '../domain/run/steps.ts';
import type { Unmet } from '../domain/verification/index.ts';
import type { Baseline } from '../domain/plan/baseline.ts';
import type { Seen } from './reprobe.ts';
import { hasSentChange } from '../domain/run/admission.ts';
import type { Lost, Refused } from './lease/client.ts';

/** The run may not be, or stay, `running`. */
export interface Denied {
  readonly kind: 'denied';
  readonly why: readonly RunSays[];
  /**
   * What could get the run admitted: another `retry` later, an `approval` in place of one that no longer counts, a `new-approval` for a
   * new lease, or nothing but a `new-plan`.
   */
  readonly remedy: 'retry' | 'approval' | 'new-approval' | 'new-plan';
}

export type Ending =
  /** It is not running any more, or the process drains. */
  | { readonly kind: 'as-it-is'; readonly run: Run }
  | { readonly kind: 'aborted'; readonly run: Run }
  | { readonly kind: 'paused' | 'end-missed'; readonly why: readonly RunSays[] }
  | { readonly kind: 'denied'; readonly run: Run; readonly denied: Denied }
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
  const tried = new Set(steps.map(({ key }) => key));
  const failing = stepsOf(run)
    .filter(({ key, record }) => tried.has(key) && record.state !== 'done')
    .map(({ record }) => record);
  const why = [...failing.map((record) => whyOf(run, record)), ...causes];
  const mayClear = steps.some((step) => verbOf(VERBS, step)?.mayClear);
  const isUnknown = failing.some(({ state }) => state === 'unknown');
  return mayClear || isUnknown || hasSentChange(VERBS, run) ? { kind: 'paused', why } : { kind: 'failed', run, why };
}

export function withoutLease(run: Run, { kind, reasons: why }: Lost | Refused): Ending {
  if (kind === 'refused') return { kind: 'paused', why };
  const remedy = hasSentChange(VERBS, run) ? 'new-approval' : 'new-plan';
  return { kind: 'denied', run, denied: { kind: 'denied', why, remedy } };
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
