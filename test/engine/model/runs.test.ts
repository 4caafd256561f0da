/**
 * Model-based tests that run random sequences of clicks, crashes, restores, reloads, clock jumps, lost connections and
 * cluster changes against all of Lockstep except SSH and chat. `npm run test:model` runs more sequences. A failure
 * prints a seed, which can be replayed with `MODEL_SEED`.
 */
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { STRATEGIES } from '../../../src/domain/enums/strategy-names.ts';
import { IS_LONG_SUITE } from '../../support/runner/long.ts';
import { inMemory, onDisk } from './disks.ts';
import { play, sequences, MODEL_SETUP } from './play.ts';

/**
 * The regular suites use a fixed seed. `npm run test:model` sets `MODEL_RUNS` and uses a new seed unless `MODEL_SEED`
 * is set.
 */
const REQUESTED_RUNS = process.env['MODEL_RUNS'];
const RUNS = Number(REQUESTED_RUNS ?? (IS_LONG_SUITE ? 200 : 8));
const SEED = process.env['MODEL_SEED'] ?? (REQUESTED_RUNS === undefined ? '1' : undefined);
const PARAMETERS = { numRuns: RUNS, ...(SEED === undefined ? {} : { seed: Number(SEED) }) };

const transitionCounts = new Map<string, number>();

function countTransitions(reached: readonly string[]): void {
  for (const change of reached) transitionCounts.set(change, (transitionCounts.get(change) ?? 0) + 1);
}

test('the invariants hold for random sequences with an in-memory store', {
  tags: 'sampled',
  timeout: 3_600_000,
}, async () => {
  await fc.assert(
    fc.asyncProperty(MODEL_SETUP, sequences(), async (setup, sequence) =>
      countTransitions(await play(inMemory(), setup, sequence)),
    ),
    PARAMETERS,
  );
});

test('the invariants hold for random sequences with an on-disk store', {
  tags: 'sampled',
  timeout: 3_600_000,
}, async () => {
  await fc.assert(
    fc.asyncProperty(MODEL_SETUP, sequences(), async (setup, sequence) =>
      countTransitions(await play(onDisk(), setup, sequence)),
    ),
    { ...PARAMETERS, numRuns: Math.ceil(RUNS / 20) },
  );
});

afterAll(() => {
  if (REQUESTED_RUNS !== undefined) console.log(Object.fromEntries(transitionCounts));
  // The short suite runs too few sequences to reach every transition.
  if (!IS_LONG_SUITE && REQUESTED_RUNS === undefined) return;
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
