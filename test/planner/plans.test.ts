import { describe, expect, test } from 'vitest';
import type { Plan } from '../../src/domain/plan/plan.ts';
import { summarizePlan } from '../../src/messages/cards/plan-summary.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import {
  downgradedAll,
  downgradedOne,
  getPlannedRefusalCodes,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
  stoppedAll,
} from '../support/decisions/planning.ts';
import { aSnap } from '../support/observation/member-facts.ts';

function outline(recoveryPlan: Plan): readonly string[] {
  return recoveryPlan.stages.map(
    ({ steps }) => `${steps[0]?.id ?? '?'}: ${steps.map(({ member }) => member).join(' ')}`,
  );
}

function running(count: number) {
  return { running: Array.from({ length: count }, (_, index) => ({ pid: 2000 + index, name: `c${index}` })) };
}

describe('with the snap store blocked on a downgraded member', () => {
  const storeClosed = { opensAt: null };

  test('align-revision is planned if the member has retained the revision', () => {
    expect(requirePlan(planAndFormat(downgradedOne({ m3: { facts: { storeClosed } } }))).strategy).toBe(
      'align-revision',
    );
  });

  test('it is otherwise refused before the approval, and the advice is to unblock the store', () => {
    const binaries = downgradedOne().members[2].facts.binaries.filter(({ revision }) => revision !== '32455');
    const observation = downgradedOne({ m3: { facts: { storeClosed, binaries } } });
    const named = planAndFormat(observation, { strategy: 'align-revision' });
    expect(getPlannedRefusalCodes(named)).toEqual(['store-closed']);
    for (const { refusal } of [named, planAndFormat(observation)])
      expect(refusal.next).toMatch(/on m3.*snap unset system store.access/);
  });
});

describe('patch-in-place', () => {
  test('is recommended when all members crash-loop after a downgrade, writes a patch file on each and stops nothing', () => {
    const planned = planAndFormat(downgradedAll());
    const recoveryPlan = requirePlan(planned);
    expect(recoveryPlan.strategy).toBe('patch-in-place');
    expect(planned.kind === 'plan' && planned.recommended).toBe(true);
    expect(outline(recoveryPlan)).toEqual([
      '1-back-up: m1 m2 m3',
      '2-write-patch: m1 m2 m3',
      '3-await-patch-consumed: m1 m2 m3',
      '4-await-ready: m1 m2 m3',
      '5-remove-patch: m1 m2 m3',
    ]);
    expect(recoveryPlan.instancesStopped).toBe(0);
    expect(recoveryPlan.stages.flatMap(({ steps }) => steps).some(({ call }) => call.kind.startsWith('stop'))).toBe(
      false,
    );
  });

  test('writes the measured count to exactly the rows that are too high, guarded by their current counts', () => {
    const recoveryPlan = requirePlan(planAndFormat(downgradedAll({}, { rows: { m1: 402, m2: 433, m3: 387 } })));
    const write = recoveryPlan.stages[1]!.steps[0]!;
    expect(write.effect).toBe('once');
    expect(write.call).toMatchObject({
      patch: { target: 387, schema: 73, rowIds: [1, 2], oldCounts: [402, 433] },
    });
    expect(write.call.kind === 'write-patch' && write.call.patch.lifetimeS).toBeLessThanOrEqual(900);
  });

  test('includes an evacuated row, because LXD reads it when it checks for newer members', () => {
    const recoveryPlan = requirePlan(planAndFormat(downgradedAll({}, { row: { m3: { state: 'evacuated' } } })));
    expect(recoveryPlan.stages[1]!.steps[0]!.call).toMatchObject({ patch: { rowIds: [1, 2, 3] } });
  });

  test('writes the patch file on non-voters too', () => {
    const raft = ['stand-by', 'voter', 'voter'] as const;
    const nodes = raft.map((role, index) => ({ id: index + 1, address: `10.0.0.${index + 1}:8443`, name: null, role }));
    const recoveryPlan = requirePlan(
      planAndFormat(
        downgradedAll({
          m1: { facts: { raft: nodes } },
          m2: { facts: { raft: nodes } },
          m3: { facts: { raft: nodes } },
        }),
      ),
    );
    expect(recoveryPlan.stages[1]!.steps.map(({ member }) => member)).toEqual(['m1', 'm2', 'm3']);
  });

  test('describes the downtime, the effect on instances and the rollback', () => {
    const recoveryPlan = requirePlan(planAndFormat(downgradedAll({ m1: { facts: { instances: running(3) } } })));
    expect(recoveryPlan.outage).toContain('No service is stopped');
    expect(recoveryPlan.instances).toContain('3 running instances on m1 (3), m2 (0), m3 (0)');
    expect(recoveryPlan.rollback).toContain('--revision=32455');
    expect(recoveryPlan.irreversible.join(' ')).toContain('from 402 to 387');
  });

  test('says on its card when snapd would undo the downgrade, and offers the hold', () => {
    const unheld = (hour: number) => {
      const snap = aSnap({ version: '5.21.2-2f4ba6b', revision: '30131', tracking: '5.21/stable', held: false });
      return { facts: { snap: { ...snap, nextRefreshAt: Date.UTC(2026, 10, 23, hour) } } };
    };
    const { raw } = planAndFormat(downgradedAll({ m2: unheld(9), m3: unheld(7) }));
    expect(Object.fromEntries(summarizePlan(requirePlan(raw))).Warning).toMatch(
      /Mon 23 Nov 07:00 UTC.*undo the downgrade on m2 and m3.*hold prod$/,
    );
    expect(Object.fromEntries(summarizePlan(requirePlan(planAndFormat(downgradedAll()).raw))).Warning).toBeUndefined();
  });

  test('is not blocked by a refresh that is stuck on the crash loop', () => {
    const changes = [{ id: '7', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }];
    expect(requirePlan(planAndFormat(downgradedAll({ m1: { facts: { changes } } }))).baseline.changes[0]).toEqual({
      member: 'm1',
      ids: ['7'],
    });
  });
});

describe('stop-patch-start', () => {
  test('is recommended for stopped members, writes a patch file on each and starts them together', () => {
    const planned = planAndFormat(stoppedAll());
    const recoveryPlan = requirePlan(planned);
    expect(recoveryPlan.strategy).toBe('stop-patch-start');
    expect(planned.kind === 'plan' && planned.recommended).toBe(true);
    expect(outline(recoveryPlan)).toEqual([
      '1-stop-not-ready: m1 m2 m3',
      '2-back-up: m1 m2 m3',
      '3-write-patch: m1 m2 m3',
      '4-start: m1 m2 m3',
      '5-await-patch-consumed: m1 m2 m3',
      '6-await-ready: m1 m2 m3',
      '7-remove-patch: m1 m2 m3',
    ]);
    expect(recoveryPlan.stages[1]!.steps[0]!.call).toMatchObject({ kind: 'back-up', consistent: true });
  });

  test('stops crash-looping members only on request and is not recommended for them', () => {
    const planned = planAndFormat(downgradedAll(), { strategy: 'stop-patch-start' });
    expect(planned.kind === 'plan' && planned.recommended).toBe(false);
    expect(requirePlan(planned).stages[0]!.steps.map(({ call }) => call.kind)).toEqual(Array(3).fill('stop-not-ready'));
    expect(planned.alternatives.find(({ strategy }) => strategy === 'patch-in-place')).toMatchObject({
      possible: true,
    });
  });

  test('sets and releases a refresh hold only on members that had none', () => {
    const snap = aSnap({ version: '5.21.2-2f4ba6b', revision: '30131', tracking: '5.21/stable', held: false });
    const recoveryPlan = requirePlan(planAndFormat(stoppedAll({ m2: { facts: { snap } } })));
    expect(outline(recoveryPlan)[0]).toBe('1-hold-refreshes: m2');
    expect(outline(recoveryPlan).at(-1)).toBe('9-release-hold: m2');
  });

  test("stops an online member with SIGTERM and waits for the cluster's shutdown timeout", () => {
    const settings = { offlineThresholdS: null, healingThresholdS: null, shutdownTimeoutMin: 10 };
    const planned = planAndFormat(revertedWhileOnline({ m1: { facts: { settings } } }), {
      strategy: 'stop-patch-start',
    });
    expect(requirePlan(planned).stages[0]!.steps.map(({ call }) => call)).toEqual([
      { kind: 'stop-serving', waitS: 720 },
      { kind: 'stop-not-ready' },
      { kind: 'stop-not-ready' },
    ]);
  });

  test('stops instances only if the requester confirmed their number', () => {
    const observation = revertedWhileOnline({ m1: { facts: { instances: running(2) } } });
    const recoveryPlan = requirePlan(
      planAndFormat(observation, { strategy: 'stop-patch-start', instances: 'stop', confirmStop: 2 }),
    );
    expect(recoveryPlan.stages[0]!.steps[0]!.call.kind).toBe('stop-plain');
    expect(recoveryPlan.instancesStopped).toBe(2);
    expect(recoveryPlan.instances).toContain('2 instances on m1 will be shut down');
  });

  test('gives each step a timeout that is longer than its wait time', () => {
    for (const { call, timeoutMs } of requirePlan(planAndFormat(stoppedAll())).stages.flatMap(({ steps }) => steps)) {
      expect(timeoutMs, call.kind).toBeGreaterThan('waitS' in call ? call.waitS * 1000 : 0);
    }
  });
});

describe('every plan', () => {
  test('has unique steps and lists every other strategy as an alternative', () => {
    for (const planned of [planAndFormat(downgradedAll()), planAndFormat(stoppedAll())]) {
      const steps = requirePlan(planned).stages.flatMap((stage) => stage.steps);
      expect(new Set(steps.map(({ id, member }) => `${id} ${member}`)).size).toBe(steps.length);
      expect(planned.alternatives.length).toBe(6);
      for (const { why } of planned.alternatives) expect(why.length).toBeGreaterThan(10);
    }
  });

  test('ends by removing its patch file from every member', () => {
    for (const planned of [planAndFormat(downgradedAll()), planAndFormat(stoppedAll())]) {
      const removing = requirePlan(planned).stages.find(({ steps }) => steps[0]?.call.kind === 'remove-patch');
      expect(removing?.steps.map(({ member }) => member)).toEqual(['m1', 'm2', 'm3']);
    }
  });

  test('is deterministic', () => {
    expect(planAndFormat(downgradedAll())).toEqual(planAndFormat(downgradedAll()));
  });

  test('changes no recorded count if the cluster only needs to finish an upgrade', () => {
    const waiting = buildObservation({
      members: threeMemberSpecs({ build: '5.0.1' }, { m1: { build: '5.0.2', daemon: 'waiting' } }),
    });
    for (const observation of [waiting, downgradedOne()]) {
      const kinds = requirePlan(planAndFormat(observation)).stages.flatMap(({ steps }) =>
        steps.map(({ call }) => call.kind),
      );
      expect(new Set(kinds)).toEqual(new Set(['back-up', 'ask-snapd', 'refresh', 'await-ready']));
    }
  });
});
