import { describe, expect, test } from 'vitest';
import { diagnose } from '../../../src/domain/diagnosis/index.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { revalidatePlan } from '../../../src/domain/planner/revalidate.ts';
import { STEP_TYPES } from '../../../src/lxd/steps/index.ts';
import { formatPlanChange } from '../../../src/messages/changed.ts';
import { aCluster } from '../../support/cluster.ts';
import { downgradedAll, plan, putBackWhileServing, requirePlan, RUN, stoppedAll } from '../../support/planning.ts';
import { RELEASES } from '../../support/releases.ts';

/** What becomes of the approval that was given for `approved` when the run starts at `now`. */
function after(approved: ClusterObservation, now: ClusterObservation) {
  const given = requirePlan(plan(approved));
  const holding = revalidatePlan(
    given,
    {
      observation: now,
      diagnosis: diagnose(now, RELEASES),
      cluster: aCluster(),
      releases: RELEASES,
      strategy: given.strategy,
      instances: 'keep',
      confirmStop: 0,
      run: RUN,
    },
    STEP_TYPES,
  );
  return holding.kind === 'holds' ? holding : { ...holding, what: formatPlanChange(holding.what) };
}

describe('an approval holds', () => {
  test('while nothing changed', () => {
    expect(after(downgradedAll(), downgradedAll())).toEqual({ kind: 'holds' });
  });

  test.each(['m2', 'm3'])('when %s of the crash loop looks as if it waited', (name) => {
    expect(after(downgradedAll(), downgradedAll({ [name]: { daemon: 'waiting' } }))).toEqual({ kind: 'holds' });
  });

  test('when a member that gets the file looks as if it waited', () => {
    expect(after(downgradedAll(), downgradedAll({ m1: { daemon: 'waiting' } }))).toEqual({ kind: 'holds' });
  });

  test('when the member that gets the file is not the first choice any more', () => {
    const approved = downgradedAll({ m1: { daemon: 'waiting' } });
    expect(requirePlan(plan(approved)).stages[1]?.steps[0]?.member).toBe('m2');
    expect(after(approved, downgradedAll())).toEqual({ kind: 'holds' });
  });

  test('when somebody started a member that the plan stops anyway', () => {
    expect(after(stoppedAll(), stoppedAll({ m2: { daemon: 'crash-looping' } }))).toEqual({ kind: 'holds' });
  });

  test('when a backup may take longer, since the database grew', () => {
    const disk = { databaseBytes: 900_000_000, freeBytes: 90_000_000_000 };
    expect(after(downgradedAll(), downgradedAll({ m1: { facts: { disk } } }))).toEqual({ kind: 'holds' });
  });
});

describe('it does not, and one sentence says why', () => {
  test.each<[string, ReturnType<typeof after>, RegExp, boolean]>([
    [
      'a member serves',
      after(downgradedAll(), putBackWhileServing()),
      /^The row of m1 in the database was 402 API extensions/,
      false,
    ],
    [
      'what could be in the way could not be read',
      after(downgradedAll(), downgradedAll({ m1: { facts: { leftovers: null } } })),
      /^Whether a patch file lies on m1 could not be read\.$/,
      true,
    ],
  ])('%s', (_name, holding, what, mayBlur) => {
    expect(holding).toMatchObject({ kind: 'changed', what: expect.stringMatching(what), mayBeTransient: mayBlur });
  });
});
