import { describe, expect, test } from 'vitest';
import type { RefusalCode } from '../../src/domain/finding/refusal-codes.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import {
  getPlannedRefusalCodes,
  downgradedAll,
  downgradedOne,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
} from '../support/decisions/planning.ts';

/**
 * Builds the result of manually patching the database for one older member: m1 and m2 are online on 5.21.3 with a
 * recorded count of 387.
 */
function patchedDown(m3: Parameters<typeof threeMemberSpecs>[0] = { build: '5.21.2' }): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }, { m3 }), rows: 387 });
}

function listStages(observation: ClusterObservation) {
  return requirePlan(planAndFormat(observation, { strategy: 'sql-live' })).stages.map(({ steps }) => ({
    kind: steps[0]?.call.kind,
    on: steps.map(({ member }) => member),
  }));
}

function listStatements(observation: ClusterObservation) {
  const calls = requirePlan(planAndFormat(observation)).stages.flatMap(({ steps }) => steps.map(({ call }) => call));
  return calls.flatMap((call) => (call.kind === 'run-sql' ? call.statements : []));
}

describe('sql-live', () => {
  test('is recommended when a member is online and recorded counts are wrong, and needs no stop or patch file', () => {
    const planned = planAndFormat(revertedWhileOnline());
    expect(planned.kind === 'plan' && planned.recommended).toBe(true);
    expect(requirePlan(planned).strategy).toBe('sql-live');
    expect(listStages(revertedWhileOnline())).toEqual([
      { kind: 'back-up', on: ['m1', 'm2', 'm3'] },
      { kind: 'run-sql', on: ['m1'] },
      { kind: 'await-ready', on: ['m1', 'm2', 'm3'] },
    ]);
  });

  test('records the installed count for a crash-looping member, with all guards and a TTL shorter than the step timeout', () => {
    expect(listStatements(revertedWhileOnline())).toEqual([
      { target: 387, schema: 73, rowIds: [2, 3], oldCounts: [402], lifetimeS: 30 },
    ]);
    const step = requirePlan(planAndFormat(revertedWhileOnline())).stages[1]!.steps[0]!;
    expect(step.effect).toBe('once');
    expect(step.timeoutMs).toBeGreaterThan(30_000);
  });

  test('records the running count for an online member, even if it is higher, and takes precedence over align-revision', () => {
    expect(listStatements(patchedDown())).toEqual([
      { target: 402, schema: 73, rowIds: [1, 2], oldCounts: [387], lifetimeS: 30 },
    ]);
    const recoveryPlan = requirePlan(planAndFormat(patchedDown()));
    expect(recoveryPlan.baseline.targets.map(({ member, extensions }) => [member, extensions])).toEqual([
      ['m1', 402],
      ['m2', 402],
    ]);
    expect(recoveryPlan.warnings.join(' ')).toContain('--strategy align-revision');
  });

  test('skips the row of a waiting member, which rewrites its own row within a minute', () => {
    const rows = { m1: 387, m2: 387, m3: 402 };
    const members = threeMemberSpecs({ build: '5.21.3' }, { m2: { build: '5.21.2' }, m3: { daemon: 'waiting' } });
    expect(listStatements(buildObservation({ members, rows }))).toMatchObject([{ target: 402, rowIds: [1] }]);
  });

  test('writes one statement per target count', () => {
    const members = threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '5.21.2' } });
    expect(listStatements(buildObservation({ members, rows: { m1: 387, m2: 402, m3: 402 } }))).toMatchObject([
      { target: 402, rowIds: [1], oldCounts: [387] },
      { target: 387, rowIds: [3], oldCounts: [402] },
    ]);
  });

  test('stops no instance', () => {
    const recoveryPlan = requirePlan(planAndFormat(revertedWhileOnline()));
    expect(recoveryPlan.instancesStopped).toBe(0);
    expect(recoveryPlan.instances).toContain('No instances are affected');
  });
});

test.each<[RefusalCode, string, ClusterObservation]>([
  ['strategy-not-available', 'no member is online', downgradedAll()],
  [
    'strategy-not-available',
    'the recorded counts are correct and a downgraded member must be rolled forward',
    downgradedOne(),
  ],
  [
    'strategy-not-available',
    'the cluster is healthy',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
  ],
  [
    'schema-inconsistent',
    'a row has a different schema than the daemon',
    buildObservation({
      members: threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '5.21.2' } }),
      rows: 387,
      row: { m1: { schema: 72 } },
      databaseSchema: 73,
    }),
  ],
  [
    'disk-low',
    'there is not enough disk space for the backup',
    revertedWhileOnline({ m2: { facts: { disk: { databaseBytes: 10, freeBytes: 30 } } } }),
  ],
  [
    'extension-bump-env',
    'the API extension count is artificially bumped',
    revertedWhileOnline({ m2: { facts: { extensionBump: 2 } } }),
  ],
])('refuses with %s when %s', (code, _name, observation) => {
  expect(getPlannedRefusalCodes(planAndFormat(observation, { strategy: 'sql-live' }))).toContain(code);
});
