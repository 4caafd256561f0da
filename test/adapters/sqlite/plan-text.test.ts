import { expect, test } from 'vitest';
import { parsePlan, serializePlan } from '../../../src/adapters/sqlite/plan-text.ts';
import { canonicalJson, sha256 } from '../../../src/domain/common/canonical-json.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type { HostUpdates } from '../../../src/domain/plan/operations/host-updates.ts';
import type { Plan } from '../../../src/domain/plan/plan.ts';
import { formatRunAction } from '../../../src/messages/cards/values.ts';
import { aRun } from '../../support/contract/store-fixtures.ts';

function buildUpdatePlan(hosts: number, packages: number): Plan {
  const updates = Array.from(
    { length: hosts },
    (_, host): HostUpdates => ({
      member: requireMemberName(`m${host}`),
      packages: Array.from({ length: packages - host }, (_unused, index) => ({
        name: `lib${index}`,
        from: '1.0-1',
        version: '1.0-2',
        sha256: sha256(String(index)),
        isSecurity: index % 3 === 0,
        isLoaded: false,
      })),
      leftOut: [{ name: `held${host}`, isSecurity: false, reason: 'held' }],
      hasSecuritySource: true,
    }),
  );
  const operation = { name: 'update-hosts', members: [], options: {}, details: { hosts: [], updates } };
  return { ...aRun().plan, strategy: 'update-hosts', operation } as unknown as Plan;
}

test('a plan comes back as its digest covers it, also after another one was read', () => {
  const plans = [buildUpdatePlan(3, 20), buildUpdatePlan(2, 5), aRun().plan];
  expect(plans.map((plan) => canonicalJson(parsePlan(serializePlan(plan))))).toEqual(plans.map(canonicalJson));
});

test('16 hosts with 2,000 packages each are stored in a thirtieth of their size', () => {
  const plan = buildUpdatePlan(16, 2_000);
  expect(serializePlan(plan).length).toBeLessThan(JSON.stringify(plan).length / 30);
});

test('a run is named without unpacking its package lists', () => {
  const text = serializePlan(buildUpdatePlan(3, 20)).replace(/"packedLists":"[^"]+"/, '"packedLists":"broken"');
  const plan = parsePlan(text);
  expect(formatRunAction(aRun({ strategy: 'update-hosts', plan }), 'base')).toBe('update 3 hosts');
  expect(() => canonicalJson(plan)).toThrow(/./);
});
