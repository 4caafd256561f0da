import { expect, test } from 'vitest';
import { computePlanDigest } from '../../src/domain/plan/digest.ts';
import { createRun } from '../../src/domain/run/new-run.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { downgradedAll, planAndFormat, requirePlan, RUN } from '../support/decisions/planning.ts';

test('creates a run that awaits approval, with all steps pending and a digest of its plan and scripts', () => {
  const recoveryPlan = requirePlan(planAndFormat(downgradedAll()));
  const compiled = [
    { id: '1-back-up', member: requireMemberName('m1'), text: 'true' },
    { id: '1-back-up', member: requireMemberName('m2'), text: 'true' },
  ];
  const draft = {
    id: RUN,
    plan: recoveryPlan,
    compiled,
    requestedBy: 'console:alice',
    requesterDescribedAs: 'Alice',
    reason: null,
    createdAt: 1_000,
    codeVersion: '0.1.0',
  };
  const pending = {
    state: 'pending',
    attempts: 0,
    startedAt: null,
    endedAt: null,
    exitCode: null,
    note: null,
    output: null,
  };
  expect(createRun({ ...draft, expiresMs: 500 })).toEqual({
    ...draft,
    cluster: recoveryPlan.cluster,
    strategy: recoveryPlan.strategy,
    state: 'awaiting-approval',
    digest: computePlanDigest(recoveryPlan, compiled),
    expiresAt: 1_500,
    startedAt: null,
    endedAt: null,
    approvals: [],
    steps: compiled.map(({ id, member }) => ({ ...pending, id, member })),
    explanation: null,
    resumes: 0,
    incident: null,
    abortRequestedBy: null,
  });
});
