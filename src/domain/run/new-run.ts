/** Creates a run that awaits approval, with all steps pending. The caller provides the ID and the creation time. */
import { computePlanDigest } from '../plan/digest.ts';
import type { Run } from './run.ts';

export type RunDraft = Pick<
  Run,
  'id' | 'plan' | 'compiled' | 'requestedBy' | 'requesterDescribedAs' | 'reason' | 'createdAt' | 'codeVersion'
> & {
  /** How long the run may wait for approval, in ms. */
  readonly expiresMs: number;
};

export function createRun({ expiresMs, ...draft }: RunDraft): Run {
  const { plan, compiled, createdAt } = draft;
  return {
    ...draft,
    cluster: plan.cluster,
    strategy: plan.strategy,
    state: 'awaiting-approval',
    digest: computePlanDigest(plan, compiled),
    expiresAt: createdAt + expiresMs,
    startedAt: null,
    endedAt: null,
    approvals: [],
    steps: compiled.map(({ id, member }) => ({
      id,
      member,
      state: 'pending',
      attempts: 0,
      startedAt: null,
      endedAt: null,
      exitCode: null,
      note: null,
      output: null,
    })),
    explanation: null,
    resumes: 0,
    incident: null,
    abortRequestedBy: null,
  };
}
