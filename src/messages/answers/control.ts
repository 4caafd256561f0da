/** What is answered to somebody who aborts a run, resumes it, waits for it, or asks for another beside it. */
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import type { Run, StepRecord } from '../../domain/run/run.ts';
import { momentWords } from '../spans.ts';
import { type Phrase, lxd, phrase } from '../../domain/common/rich-text.ts';

type Known = Pick<Run, 'id' | 'state'>;

export function overAlreadyWords({ id, state }: Known): string {
  return `${id} is ${state} already.`;
}

export function notPausedWords({ id, state }: Known): string {
  return `${id} is ${state}; only a paused run can be resumed.`;
}

/** `open`: the steps that do wait for a verdict. */
export function notOpenWords(run: RunId, open: readonly Pick<StepRecord, 'id' | 'member'>[]): string {
  if (open.length === 0)
    return `No step of ${run} waits for a verdict; "retry" goes on with those that have not begun.`;
  return `${run} has no such open step. Open: ${open.map(({ id, member }) => `${id}@${member}`).join(', ')}.`;
}

export function detachedWords(run: RunId): string {
  return `Not waiting any longer; ${run} goes on.`;
}

/** What a run does that is in the way. `appointed`: it is approved, and starts later. */
export type Hold = 'waits' | 'works' | 'paused' | 'appointed';

/** A cluster takes one run at a time. */
export function runActiveWords(cluster: ClusterName, holder: Run, hold: Hold): string {
  const stands = {
    waits: 'waits for approval',
    works: 'is at work',
    paused: 'is paused',
    appointed: `is approved for ${momentWords(holder.plan.startsAt ?? 0)}`,
  }[hold];
  return `${holder.id}, which ${holder.requesterDescribedAs} asked for, ${stands}; ${cluster} takes one run at a time.`;
}

/** What can be typed about it. */
export function waysOutWords(run: RunId, hold: Hold): Phrase {
  return {
    waits: phrase`${lxd(`approve ${run}`)}, or ${lxd(`reject ${run}`)}`,
    works: phrase`${lxd(`wait ${run}`)}, or ${lxd(`abort ${run}`)}`,
    paused: phrase`${lxd(`resume ${run} retry`)}, or ${lxd(`abort ${run}`)}`,
    appointed: phrase`${lxd(`abort ${run}`)}, which calls it off`,
  }[hold];
}
