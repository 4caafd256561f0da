/**
 * Model-based tests that run random sequences of clicks, crashes, restores, reloads, clock jumps, lost connections and
 * cluster changes against all of Lockstep except SSH and chat.
 */
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { STRATEGIES } from '../../../src/domain/common/strategy-names.ts';
import { IS_LONG_SUITE, propertyRuns } from '../../support/runner/sampling.ts';
import { inMemory, onDisk } from './disks.ts';
import { play, sequences, MODEL_SETUP } from './play.ts';

const RUNS = propertyRuns(200, 8);

const transitionCounts = new Map<string, number>();

function countTransitions(reached: readonly string[]): void {
  for (const change of reached) transitionCounts.set(change, (transitionCounts.get(change) ?? 0) + 1);
}

test('the invariants hold for random sequences with an in-memory store', {
  timeout: 3_600_000,
}, async () => {
  await fc.assert(
    fc.asyncProperty(MODEL_SETUP, sequences(), async (setup, sequence) =>
      countTransitions(await play(inMemory(), setup, sequence)),
    ),
    { numRuns: RUNS },
  );
});

test('the invariants hold for random sequences with an on-disk store', {
  timeout: 3_600_000,
}, async () => {
  await fc.assert(
    fc.asyncProperty(MODEL_SETUP, sequences(), async (setup, sequence) =>
      countTransitions(await play(onDisk(), setup, sequence)),
    ),
    { numRuns: Math.ceil(RUNS / 20) },
  );
});

afterAll(() => {
  // The short suite runs too few sequences to reach every transition.
  if (!IS_LONG_SUITE) return;
  expect([...transitionCounts.keys()]).toEqual(
    expect.arrayContaining([
      ...['running → running', 'running → paused', 'paused → running', 'running → aborted', 'approved → stale'],
      ...['succeeded → rolled-back', 'aborted → rolled-back', 'awaiting-approval → expired'],
      ...['running → stale', 'restored', 'resumed with a new approval'],
      // An upgrade needs staged files on the members, which the model lacks. The simulator tests cover upgrades.
      ...STRATEGIES.filter((one) => one !== 'upgrade').map((strategy) => `${strategy}: running → succeeded`),
    ]),
  );
});
