import { describe, expect, test } from 'vitest';
import type { RefusalCode } from '../../src/domain/finding/refusal-codes.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import { NO_LEFTOVERS } from '../support/observation/member-facts.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import {
  getPlannedRefusalCodes,
  deadMemberAhead,
  downgradedAll,
  planAndFormat,
  requirePlan,
} from '../support/decisions/planning.ts';

const UNDO = { run: requireRunId('rfirst1'), count: 402 };
const ownPatchFile = {
  leftovers: { ...NO_LEFTOVERS, patchGlobal: '-- lockstep rfirst1\nUPDATE nodes SET api_extensions=387;\n' },
};
const foreignPatchFile = {
  leftovers: { ...NO_LEFTOVERS, patchGlobal: '-- lockstep rother1\nUPDATE nodes SET api_extensions=387;\n' },
};

/**
 * Builds a cluster after a successful patch: all members are online on the older version and retain the previous
 * revision.
 */
function patched(overrides: Parameters<typeof threeMemberSpecs>[1] = {}): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({ build: '5.21.2', kept: ['5.21.3'] }, overrides) });
}

function undo(observation: ClusterObservation, options: Partial<PlanInput> = {}) {
  return planAndFormat(observation, { strategy: 'rollback', undo: UNDO, ...options });
}

function listStageKinds(observation: ClusterObservation): readonly string[] {
  return requirePlan(undo(observation)).stages.map(({ steps }) => steps[0]?.call.kind ?? '');
}

describe('rollback', () => {
  test('upgrades all members together, without SQL, if the patch was applied', () => {
    expect(listStageKinds(patched())).toEqual(['back-up', 'ask-snapd', 'refresh', 'await-ready']);
    const recoveryPlan = requirePlan(undo(patched()));
    expect(
      recoveryPlan.stages[2]!.steps.map(({ member, call }) => [member, call.kind === 'refresh' && call.revision]),
    ).toEqual([
      ['m1', '32455'],
      ['m2', '32455'],
      ['m3', '32455'],
    ]);
    expect(recoveryPlan.undoes).toEqual(UNDO);
    expect(recoveryPlan.baseline.targets.map(({ extensions }) => extensions)).toEqual([402, 402, 402]);
  });

  test('only removes the patch file from every member if the patch was not applied', () => {
    const recoveryPlan = requirePlan(undo(downgradedAll({ m1: { facts: ownPatchFile } })));
    expect(recoveryPlan.stages.flatMap(({ steps }) => steps.map(({ member, call }) => [member, call]))).toEqual(
      ['m1', 'm2', 'm3'].map((member) => [member, { kind: 'remove-patch', run: 'rfirst1' }]),
    );
    expect(recoveryPlan.baseline.targets).toEqual([]);
  });

  test('skips an excluded member when it removes the patch file, and is refused once that patch was applied', () => {
    const { givenUp } = requirePlan(planAndFormat(deadMemberAhead(), { strategy: 'unblock-dead-row' }));
    const options = { undo: { ...UNDO, givenUp: givenUp! } };
    const recoveryPlan = requirePlan(undo(deadMemberAhead({ m1: { facts: ownPatchFile } }), options));
    expect(recoveryPlan.stages.flatMap(({ steps }) => steps.map(({ member }) => member))).toEqual(['m1', 'm2']);
    expect(recoveryPlan.givenUp?.member).toBe('m3');
    expect(getPlannedRefusalCodes(undo(deadMemberAhead(), options))).toEqual(['rollback-not-possible']);
    expect(getPlannedRefusalCodes(undo(deadMemberAhead({ m1: { facts: ownPatchFile } })))).toContain(
      'member-unreachable',
    );
    const twoUnreachable = deadMemberAhead({ m1: { facts: ownPatchFile }, m2: { reach: UNREACHABLE } });
    expect(getPlannedRefusalCodes(undo(twoUnreachable, options))).toContain('member-unreachable');
  });

  test('is never selected automatically', () => {
    expect(planAndFormat(downgradedAll(), { undo: UNDO })).toMatchObject({ plan: { strategy: 'patch-in-place' } });
  });
});

test.each<[RefusalCode, string, ClusterObservation, Partial<PlanInput>]>([
  ['strategy-not-available', 'no run was specified', patched(), { undo: null }],
  ['rollback-not-possible', 'the run wrote no patch', patched(), { undo: { ...UNDO, count: null } }],
  [
    'rollback-not-possible',
    'no member retains the previous revision',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
    {},
  ],
  [
    'rollback-not-possible',
    'all members are already on the previous revision',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }) }),
    {},
  ],
  ['patch-left-over', 'the patch file belongs to another run', patched({ m2: { facts: foreignPatchFile } }), {}],
  [
    'unknown-version',
    'one member has a different architecture',
    patched({ m3: { facts: { architecture: 'aarch64', binaries: [] } } }),
    {},
  ],
])('refuses with %s when %s', (code, _name, observation, options) => {
  expect(getPlannedRefusalCodes(undo(observation, options))).toContain(code);
});
