/** The first start of an approved run. If it is not admitted, it ends as `stale` and says why. */
import type { Run } from '../../domain/run/run.ts';
import { admit } from './admit.ts';
import type { RunContext } from '../run-context.ts';
import { endAsStale } from '../completion/finish-run.ts';

export interface Begun {
  /** True for the one caller that took the run from `approved` to `running`: only it may work on it. */
  readonly isOurs: boolean;
  /** As it is afterwards: `running`, `stale`, `aborted`, or `approved` still when the process drains. */
  readonly run: Run;
}

export async function begin(context: RunContext, run: Run): Promise<Begun> {
  if (run.state !== 'approved') return { isOurs: false, run };
  if (run.abortRequestedBy !== null) return abortBeforeStart(context, run);
  const starts = { code: 'starts', run: run.id, strategy: run.strategy, stages: run.plan.stages.length } as const;
  const admission = await admit(context, run, { entry: () => context.journal.entry('run-started', starts) });
  if (admission.kind === 'denied') return { isOurs: false, run: await endAsStale(context, run, admission.why) };
  return { isOurs: admission.kind === 'admitted', run: admission.run };
}

async function abortBeforeStart(context: RunContext, run: Run): Promise<Begun> {
  const { journal } = context;
  const moved = await journal.move({
    from: ['approved'],
    to: 'aborted',
    explanation: [{ code: 'aborted', by: run.abortRequestedBy, when: 'before-start' }, { code: 'nothing-changed' }],
    entries: [journal.entry('run-ended', { code: 'stands', run: run.id, as: 'aborted-before-start' })],
  });
  return { isOurs: false, run: moved.run };
}
