/**
 * Starts an approved run for the first time. If the pre-start admission check fails, the run ends as `stale` with the
 * reason.
 */
import type { Run } from '../../domain/run/run.ts';
import { admit } from './admit.ts';
import type { RunContext } from '../run-context.ts';
import { endAsStale } from '../completion/finish-run.ts';

export interface StartResult {
  /** True only for the caller that moved the run from `approved` to `running`. No other caller may execute it. */
  readonly isOwner: boolean;
  /** The run after the attempt: `running`, `stale`, `aborted`, or still `approved` if the process is shutting down. */
  readonly run: Run;
}

export async function startApprovedRun(context: RunContext, run: Run): Promise<StartResult> {
  if (run.state !== 'approved') return { isOwner: false, run };
  if (run.abortRequestedBy !== null) return abortBeforeStart(context, run);
  const scheduled = run.plan.startsAt === undefined ? {} : ({ isScheduled: true } as const);
  const starts = {
    code: 'starts',
    run: run.id,
    strategy: run.strategy,
    stages: run.plan.stages.length,
    ...scheduled,
  } as const;
  const admission = await admit(context, run, { entry: () => context.journal.entry('run-started', starts) });
  if (admission.kind === 'denied') return { isOwner: false, run: await endAsStale(context, run, admission) };
  return { isOwner: admission.kind === 'admitted', run: admission.run };
}

async function abortBeforeStart(context: RunContext, run: Run): Promise<StartResult> {
  const { journal } = context;
  const transition = await journal.transition({
    from: ['approved'],
    to: 'aborted',
    explanation: [{ code: 'aborted', by: run.abortRequestedBy, when: 'before-start' }, { code: 'nothing-changed' }],
    entries: [journal.entry('run-ended', { code: 'stands', run: run.id, as: 'aborted-before-start' })],
  });
  return { isOwner: false, run: transition.run };
}
