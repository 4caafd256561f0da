/** Carries an ending out: cleans up on the members, and commits the state with why, what is left, and what can be typed next. */
import { hasSentChange } from '../../domain/run/admission.ts';
import { nextVerdict, type Run } from '../../domain/run/run.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { leftBy } from '../../domain/run/left-behind.ts';
import { removeOwnPatch } from './clean-up.ts';
import { describeLease } from '../lease/run-lease.ts';
import { leaveMembers } from './release-members.ts';
import type { RunContext } from '../run-context.ts';
import type { Denied, Ending } from '../outcome.ts';
import { succeed } from './succeed.ts';
import { assertNever } from '../../domain/common/assert-never.ts';

export async function endRun(context: RunContext, ending: Ending): Promise<Run> {
  switch (ending.kind) {
    case 'as-it-is':
      return ending.run;
    case 'paused':
      return pauseRun(context, ending.why);
    case 'end-missed':
      return pauseRun(context, ending.why, { entries: [context.journal.entry('verify-failed', ending.why)] });
    case 'denied':
      return stopDenied(context, ending.run, ending.denied);
    case 'aborted':
      return abortRun(context, ending.run, 'running', await removeOwnPatch(context, ending.run));
    case 'failed':
      return closeRun(context, ending.run, {
        from: 'running',
        to: 'failed',
        why: [...ending.why, { code: 'nothing-changed' }],
        next: 'recover',
      });
    case 'verified':
      return succeed(context, ending);
    default:
      return assertNever(ending);
  }
}

/** Its own unconsumed patch is removed first: a pause may last, and the file must not act meanwhile. */
export async function pauseRun(
  context: RunContext,
  why: readonly RunSays[],
  { entries = [], next }: { readonly entries?: readonly NewTimelineEntry[]; readonly next?: RunSays } = {},
): Promise<Run> {
  const { journal, id } = context;
  const run = await context.journal.read();
  const patches = await removeOwnPatch(context, run);
  const left = [...patches, ...leftBy(run, { isEnding: false })];
  const explanation = [...why, ...left, ...(await describeLease(context)), next ?? nextVerdict(run)];
  await context.deps.failpoints.hit('before-end');
  const moved = await journal.move({
    from: ['running'],
    to: 'paused',
    explanation,
    entries: [...entries, journal.entry('run-paused', [{ code: 'stands', run: id, as: 'paused' }, ...explanation])],
  });
  // An abort may have been asked for on the way here. A run at rest has nobody else to honour it.
  const isAborted = moved.hasMoved && moved.run.abortRequestedBy !== null;
  return isAborted ? abortRun(context, moved.run, 'paused', [...why, ...patches]) : moved.run;
}

/** For a `running` run that may not continue. */
export function stopDenied(context: RunContext, run: Run, denied: Denied): Promise<Run> {
  if (isHopeless(run, denied)) return endAsStale(context, run, denied.why);
  return pauseRun(context, explainDenial(denied), { next: nextAfterDenial(run, denied, null) });
}

/** Only a new plan helps, and the run has no change that a person would have to decide about. */
export function isHopeless(run: Run, { remedy }: Denied): boolean {
  return remedy === 'new-plan' && !hasSentChange(VERBS, run);
}

/** A missing approval comes first, because a card or a notification may show only the beginning. */
export function explainDenial({ remedy, why }: Denied): readonly RunSays[] {
  return remedy === 'approval' || remedy === 'new-approval' ? [{ code: 'needs-approval' }, ...why] : why;
}

/** `retry`: the request to carry out once the run is approved. */
export function nextAfterDenial(run: Run, { remedy }: Denied, retry: RunSays<'approve-again'>['retry']): RunSays {
  if (remedy === 'retry') return nextVerdict(run);
  if (remedy === 'new-plan') return { code: 'abort-and-plan', run: run.id, cluster: run.cluster };
  return { code: 'approve-again', run: run.id, isLeaseLost: remedy === 'new-approval', retry };
}

/** Ends a run that has changed nothing and was not admitted. */
export async function endAsStale(context: RunContext, run: Run, why: readonly RunSays[]): Promise<Run> {
  const { journal } = context;
  const hasStarted = run.startedAt !== null;
  // If the store is an earlier copy, the markers may belong to the original, which is still working.
  const isCopy = why.some(({ code }) => code === 'earlier-copy' || code === 'unknown-traces');
  const explanation: readonly RunSays[] = [
    ...why,
    ...(hasStarted && !isCopy ? await leaveMembers(context, run) : []),
    { code: hasStarted || isCopy ? 'no-change-recorded' : 'nothing-changed' },
    { code: 'draft-again', cluster: run.cluster, strategy: run.strategy },
  ];
  const entries = [journal.entry('run-stale', [{ code: 'stands', run: run.id, as: 'stale' }, ...explanation])];
  return (await journal.move({ from: [run.state], to: 'stale', explanation, entries })).run;
}

function abortRun(context: RunContext, run: Run, from: Closing['from'], known: readonly RunSays[]): Promise<Run> {
  const aborted: RunSays = { code: 'aborted', by: run.abortRequestedBy, when: 'under-way' };
  const why = [aborted, ...known, ...leftBy(run, { isEnding: true })];
  return closeRun(context, run, { from, to: 'aborted', why, next: 'look' });
}

interface Closing {
  readonly from: 'running' | 'paused';
  readonly to: 'aborted' | 'failed';
  readonly why: readonly RunSays[];
  readonly next: 'look' | 'recover';
}

async function closeRun(context: RunContext, run: Run, { from, to, why, next }: Closing): Promise<Run> {
  const { journal } = context;
  const left = await leaveMembers(context, run);
  const explanation: readonly RunSays[] = [...why, ...left, { code: next, cluster: run.cluster }];
  const entries = [journal.entry('run-ended', [{ code: 'stands', run: run.id, as: to }, ...explanation])];
  return (await journal.move({ from: [from], to, explanation, entries })).run;
}
