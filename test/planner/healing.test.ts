import { describe, expect, test } from 'vitest';
import type { Strategy } from '../../src/domain/common/strategy-names.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import {
  getPlannedRefusalCodes,
  downgradedAll,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
  stoppedAll,
  type FormattedPlan,
} from '../support/decisions/planning.ts';

const HEALING_ON = {
  facts: { settings: { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null } },
};
const HEALING_ON_ALL = { m1: HEALING_ON, m2: HEALING_ON, m3: HEALING_ON };

function buildPlan(observation: ClusterObservation, strategy: Strategy | null = null): FormattedPlan {
  return requirePlan(planAndFormat(observation, { strategy }));
}

function listStages({ stages }: Plan) {
  return stages.map(({ steps, after }) => [steps.map(({ member }) => member).join(), steps[0]?.call, after] as const);
}

describe('automatic healing', () => {
  test('is disabled first through an online member and restored after verification', () => {
    const recoveryPlan = buildPlan(revertedWhileOnline(HEALING_ON_ALL));
    expect(recoveryPlan.strategy).toBe('sql-live');
    expect(recoveryPlan.healingS).toBe(300);
    expect(listStages(recoveryPlan)[0]).toEqual(['m1', { kind: 'healing-off', thresholdS: 300 }, undefined]);
    expect(listStages(recoveryPlan).at(-1)).toEqual(['m1', { kind: 'healing-back', thresholdS: 300 }, 'verify']);
    expect(recoveryPlan.warnings.join(' ')).toContain('lxc config set cluster.healing_threshold 300');
  });

  test.each<[Strategy, ClusterObservation]>([
    ['patch-in-place', downgradedAll(HEALING_ON_ALL)],
    ['stop-patch-start', stoppedAll(HEALING_ON_ALL)],
  ])('is disabled by the patch file when no member is online: %s', (strategy, observation) => {
    const recoveryPlan = buildPlan(observation, strategy);
    const kinds = listStages(recoveryPlan).map(([, call]) => call?.kind);
    expect(kinds).not.toContain('healing-off');
    expect(kinds.at(-1)).toBe('healing-back');
    const written = listStages(recoveryPlan).flatMap(([, call]) =>
      call?.kind === 'write-patch' ? [call.patch.healingS] : [],
    );
    expect(written).toEqual([300]);
  });

  test('does not appear in the plan if it is already off', () => {
    const recoveryPlan = buildPlan(revertedWhileOnline());
    expect('healingS' in recoveryPlan).toBe(false);
    expect(JSON.stringify({ ...recoveryPlan, facts: null })).not.toContain('healing');
  });

  test('is read from the live database in preference to a dump, which may be outdated', () => {
    const dump = { offlineThresholdS: null, healingThresholdS: 60, shutdownTimeoutMin: null };
    const recoveryPlan = buildPlan(revertedWhileOnline({ m1: HEALING_ON, m2: { facts: { settings: dump } } }));
    expect(recoveryPlan.healingS).toBe(300);
  });

  test('causes a refusal while a member is waiting, because LXD could not notify that member and would revert the change', () => {
    const members = threeMemberSpecs(
      { build: '5.21.2', ...HEALING_ON },
      { m1: { build: '5.21.3', daemon: 'waiting', ...HEALING_ON } },
    );
    const observation = buildObservation({ members, rows: { m1: 402, m2: 387, m3: 387 } });
    const planned = planAndFormat(observation);
    expect(getPlannedRefusalCodes(planAndFormat(observation, { strategy: 'align-revision' }))).toContain('healing-on');
    expect(planned.kind === 'refusal' && planned.refusal.next).not.toBe('');
  });

  test('causes a warning if the setting could not be read, instead of being assumed off', () => {
    const unreadable = { facts: { settings: null } };
    const recoveryPlan = buildPlan(downgradedAll({ m1: unreadable, m2: unreadable, m3: unreadable }));
    expect(recoveryPlan.warnings.join(' ')).toContain('cluster.healing_threshold could not be read');
  });
});
