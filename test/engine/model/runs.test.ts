/**
 * Sequences of clicks, crashes, restores, reloads, clock jumps, lost connections and changed facts against the whole of Lockstep but SSH and chat. More of them:
 * `npm run test:model`; a failure prints its seed, which `MODEL_SEED` takes.
 */
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { STRATEGIES } from '../../../src/domain/strategies/index.ts';
import { play, sequences, SETTING } from './play.ts';
import { inMemory, onDisk } from './disks.ts';
import { LONG } from '../../support/long.ts';

/** The suite plays the same sequences each time; `npm run test:model` plays new ones, or those of a seed that failed. */
const ASKED = process.env['MODEL_RUNS'];
const RUNS = Number(ASKED ?? (LONG ? 200 : 8));
const SEED = process.env['MODEL_SEED'] ?? (ASKED === undefined ? '1' : undefined);
const PARAMETERS = { numRuns: RUNS, ...(SEED === undefined ? {} : { seed: Number(SEED) }) };

const seen = new Map<string, number>();

function account(reached: readonly string[]): void {
  for (const change of reached) seen.set(change, (seen.get(change) ?? 0) + 1);
}

test('whatever happens, in memory', { tags: 'sampled', timeout: 3_600_000 }, async () => {
  await fc.assert(
    fc.asyncProperty(SETTING, sequences(), async (setting, sequence) =>
      account(await play(inMemory(), setting, sequence)),
    ),
    PARAMETERS,
  );
});

test('whatever happens, on disk', { tags: 'sampled', timeout: 3_600_000 }, async () => {
  await fc.assert(
    fc.asyncProperty(SETTING, sequences(), async (setting, sequence) =>
      account(await play(onDisk(), setting, sequence)),
    ),
    { ...PARAMETERS, numRuns: Math.ceil(RUNS / 20) },
  );
});

afterAll(() => {
  if (ASKED !== undefined) console.log(Object.fromEntries(seen));
  // The few sequences of the short suite don't come everywhere.
  if (!LONG && ASKED === undefined) return;
  expect([...seen.keys()]).toEqual(
    expect.arrayContaining([
      ...['running → running', 'running → paused', 'paused → running', 'running → aborted', 'approved → stale'],
      ...['succeeded → rolled-back', 'aborted → rolled-back', 'awaiting-approval → expired'],
      ...['running → stale', 'restored', 'resumed with a new approval'],
      // An upgrade begins with files on the members, which the model has not: rehearsals play it.
      ...STRATEGIES.filter((one) => one !== 'upgrade').map((strategy) => `${strategy}: running → succeeded`),
    ]),
  );
});
