import { describe, expect, test } from 'vitest';
import type { RefusalCode } from '../../src/domain/finding/refusal-codes.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import {
  getPlannedRefusalCodes,
  downgradedAll,
  downgradedOne,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
} from '../support/decisions/planning.ts';

/** Builds a cluster in which m1 was upgraded and is waiting, while m2 and m3 are online on the older version. */
function upgradeWaiting(overrides: Parameters<typeof threeMemberSpecs>[1] = {}): ClusterObservation {
  const ahead = { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } as const;
  return buildObservation({
    members: threeMemberSpecs({ build: '5.21.2' }, { ...overrides, m1: { ...ahead, ...overrides?.['m1'] } }),
  });
}

function listRefreshes(observation: ClusterObservation, options: Partial<PlanInput> = {}): readonly string[] {
  const steps = requirePlan(planAndFormat(observation, { strategy: 'align-revision', ...options })).stages.flatMap(
    (stage) => stage.steps,
  );
  return steps.flatMap(({ call, member }) => (call.kind === 'refresh' ? [`${member} ${call.revision}`] : []));
}

function listStageKinds(observation: ClusterObservation, options: Partial<PlanInput> = {}): readonly string[] {
  const recoveryPlan = requirePlan(planAndFormat(observation, { strategy: 'align-revision', ...options }));
  return recoveryPlan.stages.map(({ steps }) => steps[0]?.call.kind ?? '');
}

describe('align-revision', () => {
  test('rolls a downgraded member forward and is the recommended strategy', () => {
    const planned = planAndFormat(downgradedOne());
    expect(planned.kind === 'plan' && planned.recommended && planned.plan.strategy).toBe('align-revision');
    expect(listRefreshes(downgradedOne())).toEqual(['m3 32455']);
    expect(listStageKinds(downgradedOne())).toEqual(['back-up', 'ask-snapd', 'refresh', 'await-ready']);
  });

  test('completes an upgrade on the remaining members in parallel and does not refresh the waiting member', () => {
    expect(listRefreshes(upgradeWaiting())).toEqual(['m2 32455', 'm3 32455']);
    const [, , refresh] = requirePlan(planAndFormat(upgradeWaiting())).stages;
    expect(refresh?.steps.map(({ id }) => id)).toEqual(['3-refresh', '3-refresh']);
  });

  test('reverts the upgraded member on request, without SQL', () => {
    for (const to of ['5.21.2', '30131', '5.21.2-2f4ba6b']) {
      expect(listRefreshes(upgradeWaiting(), { to }), to).toEqual(['m1 30131']);
      expect(listStageKinds(upgradeWaiting(), { to }), to).toEqual(['back-up', 'ask-snapd', 'refresh', 'await-ready']);
    }
  });

  test.each(['Doing', 'Abort'])('first aborts a stuck snapd change on a member that it will refresh (%s)', (status) => {
    const changes = refreshInProgress.map((change) => ({ ...change, status }));
    const stuck = upgradeWaiting({ m1: { facts: { changes } } });
    const recoveryPlan = requirePlan(planAndFormat(stuck, { strategy: 'align-revision', to: '5.21.2' }));
    expect(recoveryPlan.stages.map(({ steps }) => steps.map(({ member, call }) => `${member} ${call.kind}`))).toEqual([
      ['m1 back-up', 'm2 back-up', 'm3 back-up'],
      ['m1 end-change'],
      ['m1 ask-snapd'],
      ['m1 refresh'],
      ['m1 await-ready', 'm2 await-ready', 'm3 await-ready'],
    ]);
    expect(recoveryPlan.warnings[0]).toContain('snap change is stuck on m1');
    // When the other members are upgraded instead, the change finishes by itself.
    expect(listStageKinds(stuck)).not.toContain('end-change');
  });

  test('rolls forward a waiting member on an older self-correcting release, even with a snapd change in progress', () => {
    const olderMember = { build: '5.21.4', daemon: 'waiting', facts: { changes: refreshInProgress } } as const;
    const planned = planAndFormat(
      buildObservation({ members: threeMemberSpecs({ build: '5.21.5' }, { m3: olderMember }) }),
    );
    expect(planned.kind === 'plan' && planned.recommended && planned.plan.strategy).toBe('align-revision');
    expect(requirePlan(planned).stages[1]?.steps.map(({ member, call }) => [member, call.kind])).toEqual([
      ['m3', 'end-change'],
    ]);
  });

  test('reverts two members and corrects their recorded counts through the online member in one plan', () => {
    const two = upgradeWaiting({ m2: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } });
    expect(listRefreshes(two, { to: '5.21.2' })).toEqual(['m1 30131', 'm2 30131']);
    expect(listStageKinds(two, { to: '5.21.2' })).toEqual([
      'back-up',
      'ask-snapd',
      'refresh',
      'run-sql',
      'await-ready',
    ]);
    const recoveryPlan = requirePlan(planAndFormat(two, { strategy: 'align-revision', to: '5.21.2' }));
    expect(recoveryPlan.stages[3]!.steps.map(({ member, call }) => [member, call])).toEqual([
      [
        'm3',
        {
          kind: 'run-sql',
          run: 'rtest01',
          statements: [{ target: 387, schema: 73, rowIds: [1, 2], oldCounts: [402], lifetimeS: 30 }],
        },
      ],
    ]);
  });

  test('verifies the result against the target build', () => {
    const { baseline } = requirePlan(planAndFormat(upgradeWaiting()));
    expect(baseline.targets.map(({ extensions, schema }) => [extensions, schema])).toEqual(Array(3).fill([402, 73]));
  });

  test('warns that LXD may refresh members itself, and states that instances are not affected', () => {
    const recoveryPlan = requirePlan(planAndFormat(downgradedOne()));
    expect(recoveryPlan.instances).toContain('No instances are affected');
    expect(recoveryPlan.outage).toContain('m1 and m2 stay online');
    expect(recoveryPlan.warnings.join(' ')).toContain('latest revision in 5.21/stable');
  });

  test('neither sets nor releases a refresh hold', () => {
    const calls = requirePlan(planAndFormat(downgradedOne())).stages.flatMap(({ steps }) =>
      steps.map(({ call }) => call.kind),
    );
    expect(calls.filter((kind) => kind.includes('hold'))).toEqual([]);
  });
});

const refreshInProgress = [{ id: '8', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }];

test.each<[RefusalCode, string, ClusterObservation, Partial<PlanInput>]>([
  ['strategy-not-available', 'the binaries are identical', downgradedAll(), {}],
  ['strategy-not-available', 'the binaries are identical and a member is online', revertedWhileOnline(), {}],
  [
    'latent-skew',
    'the recorded counts must be corrected first',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '5.21.2' } }), rows: 387 }),
    {},
  ],
  [
    'roll-forward',
    'the aligned binaries would still be older than the recorded version',
    buildObservation({
      members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { build: '5.0.0' } }),
      rows: 318,
    }),
    {},
  ],
  [
    'unknown-version',
    "no revision is known for a member's architecture",
    downgradedOne({ m3: { facts: { architecture: 'aarch64' } } }),
    {},
  ],
  ['unknown-version', 'no member has the requested version', downgradedOne(), { to: '5.21.4' }],
  ['unknown-version', 'the target is not a version', downgradedOne(), { to: 'latest' }],
  [
    'schema-newer',
    'one member switched to another track and migrated the database',
    buildObservation({ members: threeMemberSpecs({ build: '5.0.2' }, { m1: { build: '5.21.2', daemon: 'waiting' } }) }),
    {},
  ],
])('refuses with %s when %s', (code, _name, observation, options) => {
  expect(getPlannedRefusalCodes(planAndFormat(observation, { strategy: 'align-revision', ...options }))).toContain(
    code,
  );
});

test('refuses patch-in-place for mixed binaries and suggests align-revision', () => {
  const planned = planAndFormat(downgradedOne(), { strategy: 'patch-in-place' });
  expect(getPlannedRefusalCodes(planned)).toEqual(expect.arrayContaining(['mixed-binaries', 'roll-forward']));
  expect(planned.kind === 'refusal' && planned.refusal.next).toMatch(/--strategy align-revision$/);
});
