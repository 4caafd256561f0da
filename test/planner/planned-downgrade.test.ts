import { describe, expect, test } from 'vitest';
import type { RefusalCode } from '../../src/domain/finding/refusal-codes.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import { aSnap } from '../support/observation/member-facts.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import {
  getPlannedRefusalCodes,
  downgradedAll,
  planAndFormat,
  requirePlan,
  stoppedAll,
} from '../support/decisions/planning.ts';

type MemberOverrides = Parameters<typeof threeMemberSpecs>[1];

/** Builds a healthy cluster on 5.21.3 in which every member retains 5.21.2. */
function upgraded(overrides: MemberOverrides = {}): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({ build: '5.21.3', kept: ['5.21.2'] }, overrides) });
}

function planDowngrade(observation: ClusterObservation, to: string | null = '5.21.2') {
  return planAndFormat(observation, { strategy: 'planned-downgrade', to });
}

function outline(observation: ClusterObservation, to?: string): readonly string[] {
  return requirePlan(planDowngrade(observation, to)).stages.map(
    ({ steps }) => `${steps[0]?.id ?? '?'}: ${steps.map(({ member }) => member).join(' ')}`,
  );
}

const unheld = aSnap({ version: '5.21.3-75def3c', revision: '32455', tracking: '5.21/stable', held: false });

describe('planned-downgrade', () => {
  test('downgrades all members in parallel and then patches each one, because none could start otherwise', () => {
    expect(outline(upgraded())).toEqual([
      '1-back-up: m1 m2 m3',
      '2-ask-snapd: m1 m2 m3',
      '3-refresh: m1 m2 m3',
      '4-check-refreshed: m1 m2 m3',
      '5-write-patch: m1 m2 m3',
      '6-await-patch-consumed: m1 m2 m3',
      '7-await-ready: m1 m2 m3',
      '8-remove-patch: m1 m2 m3',
    ]);
    const recoveryPlan = requirePlan(planDowngrade(upgraded()));
    expect(recoveryPlan.stages[2]!.steps.map(({ call }) => call)).toEqual(
      Array(3).fill({ kind: 'refresh', revision: '30131', waitS: 900 }),
    );
    expect(recoveryPlan.stages[4]!.steps[0]!.call).toMatchObject({
      patch: { target: 387, schema: 73, rowIds: [1, 2, 3], oldCounts: [402] },
    });
    expect(recoveryPlan.baseline.targets.map(({ extensions }) => extensions)).toEqual([387, 387, 387]);
  });

  test('writes no patch if the target release corrects its own recorded count', () => {
    const observation = buildObservation({ members: threeMemberSpecs({ build: '5.21.5', kept: ['5.21.4'] }) });
    expect(outline(observation, '5.21.4')).toEqual([
      '1-back-up: m1 m2 m3',
      '2-ask-snapd: m1 m2 m3',
      '3-refresh: m1 m2 m3',
      '4-await-ready: m1 m2 m3',
    ]);
  });

  test('accepts a revision and stores the requested target in the plan', () => {
    expect(outline(upgraded(), '30131')).toEqual(outline(upgraded()));
    expect(requirePlan(planDowngrade(upgraded(), '30131')).to).toBe('30131');
    expect('to' in requirePlan(planAndFormat(downgradedAll()))).toBe(false);
  });

  test('sets a missing refresh hold and keeps it, so that snapd does not upgrade again', () => {
    const observation = upgraded({ m2: { facts: { snap: unheld } } });
    expect(outline(observation)[2]).toBe('3-hold-refreshes: m2');
    const recoveryPlan = requirePlan(planDowngrade(observation));
    expect(recoveryPlan.stages.some(({ steps }) => steps[0]?.call.kind === 'release-hold')).toBe(false);
    expect(recoveryPlan.warnings.join(' ')).toContain('unhold');
  });

  test('aligns members that were downgraded to different versions', () => {
    const mixed = buildObservation({
      members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { build: '5.0.0' } }),
      rows: 318,
    });
    expect(outline(mixed, '5.0.1').slice(1, 5)).toEqual([
      '2-ask-snapd: m3',
      '3-refresh: m3',
      '4-check-refreshed: m1 m2 m3',
      '5-write-patch: m1 m2 m3',
    ]);
  });

  test('warns that data changes are not undone, and explains how to upgrade again', () => {
    const recoveryPlan = requirePlan(planDowngrade(upgraded()));
    expect(recoveryPlan.irreversible.join(' ')).toContain('does not undo the data changes');
    expect(recoveryPlan.rollback).toContain('m1: 32455');
    expect(recoveryPlan.instances).toContain('No instances are affected');
  });

  test('is never selected automatically', () => {
    const planned = planAndFormat(upgraded());
    expect(getPlannedRefusalCodes(planned)).toEqual(['in-step']);
    expect(planned.alternatives.find(({ strategy }) => strategy === 'planned-downgrade')).toMatchObject({
      possible: false,
      why: expect.stringContaining('--to') as string,
    });
  });
});

test.each<[RefusalCode, string, ClusterObservation, Partial<PlanInput>]>([
  ['strategy-not-available', 'no version was specified', upgraded(), { to: null }],
  ['strategy-not-available', '--to is given without the strategy', upgraded(), { strategy: null }],
  ['strategy-not-available', '--to is given with patch-in-place', downgradedAll(), { strategy: 'patch-in-place' }],
  ['in-step', 'all members already have the version', upgraded(), { to: '5.21.3' }],
  [
    'strategy-not-available',
    'all members already have the version and the recorded counts are wrong',
    downgradedAll(),
    {},
  ],
  ['strategy-not-available', 'the version is newer', downgradedAll({}, { rows: 387 }), { to: '5.21.3' }],
  ['strategy-not-available', 'LXD is stopped', stoppedAll({ m3: { build: '5.21.3' } }), {}],
  ['unknown-version', 'no member retains the version', upgraded(), { to: '5.21.4' }],
  ['unknown-version', 'no member retains the revision', upgraded(), { to: '30999' }],
  [
    'schema-newer',
    'the database has a newer schema than the version',
    buildObservation({ members: threeMemberSpecs({ build: '6.6', kept: ['6.1'] }) }),
    { to: '6.1' },
  ],
  [
    'crossing-tracks',
    'the version belongs to another track',
    buildObservation({ members: threeMemberSpecs({ build: '5.4', kept: ['5.0.1'] }) }),
    { to: '5.0.1' },
  ],
  [
    'latent-skew',
    'the recorded counts must be corrected first',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3', kept: ['5.21.2'] }), rows: 387 }),
    {},
  ],
])('refuses with %s when %s', (code, _name, observation, options) => {
  expect(
    getPlannedRefusalCodes(planAndFormat(observation, { strategy: 'planned-downgrade', to: '5.21.2', ...options })),
  ).toContain(code);
});
