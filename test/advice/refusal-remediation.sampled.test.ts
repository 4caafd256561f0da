/**
 * Tests that the next step of a refusal never suggests something that would also be refused or that bypasses a
 * precondition.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { STRATEGIES } from '../../src/domain/common/strategy-names.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { RefusalReason } from '../../src/domain/remediation/refusal.ts';
import { planOperation } from '../../src/planner/plan-operation.ts';
import { findFirstStepOperation } from '../../src/advice/shared/first-step.ts';
import { arbitraryObservationSpec } from '../support/observation/arbitrary-observation.ts';
import { buildStatusContext } from '../support/decisions/by-hand.ts';
import { propertyRuns } from '../support/runner/sampling.ts';
import { buildObservation, FOREIGN_LOCK, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll, planAndFormat, revertedWhileOnline } from '../support/decisions/planning.ts';

const runs = { numRuns: propertyRuns(300) };

function getRefusal(planned: ReturnType<typeof planAndFormat>): {
  readonly next: string;
  readonly reasons: readonly RefusalReason[];
} {
  return planned.kind === 'refusal' ? planned.refusal : { next: '', reasons: [] };
}

/** `recover` plans the operation for the first step if there is one, and otherwise a recovery from version skew. */
function planRecoverCommand(observation: ClusterObservation) {
  const { input } = buildStatusContext(observation);
  const operation = findFirstStepOperation(input.diagnosis.remediation);
  return operation === null ? planAndFormat(observation) : planOperation(input, operation);
}

describe('the next step of a refusal, for any observation and strategy', () => {
  const refused = fc.record({ spec: arbitraryObservationSpec, strategy: fc.constantFrom(null, ...STRATEGIES) });

  test('is a manual SQL statement only if Lockstep would run sql-live itself', () => {
    fc.assert(
      fc.property(refused, ({ spec, strategy }) => {
        const observation = buildObservation(spec);
        const { next } = getRefusal(planAndFormat(observation, { strategy }));
        if (next.includes('lxd sql')) expect(planAndFormat(observation, { strategy: 'sql-live' }).kind).toBe('plan');
      }),
      runs,
    );
  });

  test('is a recover command only if that command would produce a plan', () => {
    fc.assert(
      fc.property(refused, ({ spec, strategy }) => {
        const observation = buildObservation(spec);
        const { next } = getRefusal(planAndFormat(observation, { strategy }));
        const named =
          STRATEGIES.find((one) => next.includes(`recover ${observation.cluster} --strategy ${one}`)) ?? null;
        if (/recover \S+$/.test(next)) expect(planRecoverCommand(observation).kind).toBe('plan');
        if (next.startsWith('Use the safe alternative') && named !== null) {
          expect(planAndFormat(observation, { strategy: named }).kind).toBe('plan');
        }
      }),
      runs,
    );
  });
});

const LATENT = { rows: { m1: 387 } };

/**
 * In each case a member is online and a recorded count is wrong, but a precondition fails. The precondition applies to
 * manual SQL as well.
 */
test.each<[string, ClusterObservation, string]>([
  [
    'another installation holds the lock',
    revertedWhileOnline({ m2: { facts: { marker: FOREIGN_LOCK } } }),
    'Finish or abort run r999zzz on ops2-bb',
  ],
  [
    'a member has not finished joining',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }), ...LATENT, row: { m3: { state: 'pending' } } }),
    'Wait for the join to finish',
  ],
  [
    'a running daemon is older than the installed binary',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }, { m2: { runs: '5.21.2' } }), ...LATENT }),
    'Decide between the running and the installed version',
  ],
  [
    'the API extension count is artificially bumped',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3', facts: { extensionBump: 5 } }), ...LATENT }),
    'Remove LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS',
  ],
])('suggests no SQL statement while %s', (_why, observation, next) => {
  for (const strategy of [null, 'sql-live', 'align-revision', 'stop-patch-start'] as const) {
    expect(getRefusal(planAndFormat(observation, { strategy })).next, String(strategy)).toContain(next);
  }
});

test('reports what blocks the applicable strategy when the requested one does not apply', () => {
  const healthy = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) });
  const full = { facts: { disk: { databaseBytes: 20_000_000, freeBytes: 1_000_000 } } };
  const lowDisk = downgradedAll({ m2: full });
  expect(getRefusal(planAndFormat(healthy, { strategy: 'align-revision' })).next).toMatch(
    /^Nothing to do\..* \/lxd status prod$/,
  );
  expect(getRefusal(planAndFormat(lowDisk, { strategy: 'align-revision' })).next).toContain('Free up disk space');
  expect(getRefusal(planAndFormat(downgradedAll(), { strategy: 'align-revision' })).next).toBe(
    'Use the safe alternative: /lxd recover prod --strategy patch-in-place',
  );
});

test('gives an upgrade of a cluster that is down the same next step as a recovery, even if the recovery is refused', () => {
  const failed = buildObservation({ members: [{ build: '5.0.2', daemon: 'failed', name: 'm1' }], source: 'disk' });
  expect(planAndFormat(failed).kind).toBe('refusal');
  expect(getRefusal(planAndFormat(failed, { strategy: 'upgrade' })).next).toBe(getRefusal(planAndFormat(failed)).next);
  expect(getRefusal(planAndFormat(downgradedAll(), { strategy: 'upgrade' })).next).toBe(
    'Use the safe alternative: /lxd recover prod --strategy patch-in-place',
  );
});
