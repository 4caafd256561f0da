import { describe, expect, test } from 'vitest';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { formatPlanChange } from '../../src/messages/plan-changes.ts';
import { aCluster } from '../support/observation/cluster.ts';
import {
  downgradedAll,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
  RUN,
  stoppedAll,
} from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

/** Revalidates the plan that was approved for the observation `approved` against the observation `now`. */
function revalidateAt(approved: ClusterObservation, now: ClusterObservation) {
  const approvedPlan = requirePlan(planAndFormat(approved));
  const result = revalidatePlan(approvedPlan, {
    observation: now,
    diagnosis: diagnose(now, RELEASES),
    cluster: aCluster(),
    releases: RELEASES,
    strategy: approvedPlan.strategy,
    instances: 'keep',
    confirmStop: 0,
    run: RUN,
  });
  return result.kind === 'holds' ? result : { ...result, what: formatPlanChange(result.what, SNAP_LXD) };
}

describe('an approved plan stays valid', () => {
  test('when nothing changed', () => {
    expect(revalidateAt(downgradedAll(), downgradedAll())).toEqual({ kind: 'holds' });
  });

  test.each(['m2', 'm3'])('when the crash-looping %s briefly appears to be waiting', (name) => {
    expect(revalidateAt(downgradedAll(), downgradedAll({ [name]: { daemon: 'waiting' } }))).toEqual({ kind: 'holds' });
  });

  test('when a member that receives the patch file briefly appears to be waiting', () => {
    expect(revalidateAt(downgradedAll(), downgradedAll({ m1: { daemon: 'waiting' } }))).toEqual({ kind: 'holds' });
  });

  test('when a new plan would write the patch file on different members', () => {
    const approved = downgradedAll({ m1: { daemon: 'waiting' } });
    expect(requirePlan(planAndFormat(approved)).stages[1]?.steps[0]?.member).toBe('m2');
    expect(revalidateAt(approved, downgradedAll())).toEqual({ kind: 'holds' });
  });

  test('when a member that the plan stops anyway was started', () => {
    expect(revalidateAt(stoppedAll(), stoppedAll({ m2: { daemon: 'crash-looping' } }))).toEqual({ kind: 'holds' });
  });

  test('when the database grew and the backup may take longer', () => {
    const disk = { databaseBytes: 900_000_000, freeBytes: 90_000_000_000 };
    expect(revalidateAt(downgradedAll(), downgradedAll({ m1: { facts: { disk } } }))).toEqual({ kind: 'holds' });
  });
});

describe('an approved plan becomes invalid, with a reason,', () => {
  test.each<[string, ReturnType<typeof revalidateAt>, RegExp, boolean]>([
    [
      'a member is online',
      revalidateAt(downgradedAll(), revertedWhileOnline()),
      /^The row for m1 .* was 402 API extensions/,
      false,
    ],
    [
      'a precondition could not be checked',
      revalidateAt(downgradedAll(), downgradedAll({ m1: { facts: { leftovers: null } } })),
      /could not check .* patch file on m1\.$/,
      true,
    ],
  ])('when %s', (_name, result, reason, mayBeTransient) => {
    expect(result).toMatchObject({ kind: 'changed', what: expect.stringMatching(reason), mayBeTransient });
  });
});
