/**
 * Tests that a temporarily unwritable database does not orphan a run. The run waits, notifies the channel and
 * continues.
 */
import { describe, expect, test } from 'vitest';
import { StoreError, type Store } from '../../src/ports/store.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import { interceptWrites, withTransaction } from '../support/sqlite/intercept-writes.ts';

/**
 * Returns a store that rejects all writes for `forMs` of fake time, starting with the outcome of the first backup step.
 */
function createFailingStore(fixture: EngineFixture, code: 'data-busy' | 'data-full', forMs: number): Store {
  let since: number | null = null;
  const failure = new StoreError({ code, text: 'Held.', next: 'Wait.' });
  const store = interceptWrites(fixture.store, (name, _args, write) => {
    const now = fixture.time.clock.nowMs();
    if (name === 'recordOutcome') since ??= now;
    if (since !== null && now - since < forMs) throw new Error('rolled back', { cause: failure });
    return write();
  });
  // Inside the transaction, the failure itself would start the store's own wait for a lock, which takes real time.
  return withTransaction(store, (work) =>
    store.transaction(work).catch((error) => Promise.reject(error.cause ?? error)),
  );
}

describe.each(['data-busy', 'data-full'] as const)('when the store fails with %s', (code) => {
  test.each([1_000, 8_000, 60_000])('for %d ms, sends every step once and the run succeeds', async (ms) => {
    const fixture = await createEngineFixture();
    const run = await fixture.restart({ store: createFailingStore(fixture, code, ms) }).start(RUN);
    expect(run.state, formatExplanation(run)).toBe('succeeded');
    expect(run.steps.every(({ attempts }) => attempts === 1)).toBe(true);
    expect(fixture.orphanedRuns).toEqual([]);
  });

  test('for a minute, notifies the channel once about the wait and once about the recovery', async () => {
    const fixture = await createEngineFixture();
    await fixture.restart({ store: createFailingStore(fixture, code, 60_000) }).start(RUN);
    expect(fixture.notifications).toEqual([
      expect.stringMatching(/unable to write to its database since .* UTC\. Held\.$/),
      expect.stringMatching(/writable again after 1 min \d+ s\.$/),
    ]);
  });

  test('permanently, gives up when the lease expires and reports the run as orphaned', async () => {
    const fixture = await createEngineFixture();
    const startMs = fixture.time.clock.nowMs();
    const runner = fixture.restart({ store: createFailingStore(fixture, code, Number.POSITIVE_INFINITY) });
    await expect(runner.start(RUN)).rejects.toThrow(code);
    expect(fixture.time.clock.nowMs() - startMs).toBeGreaterThanOrEqual(1_800_000);
    expect(fixture.orphanedRuns).toEqual([RUN]);
  });
});

test('pauses the run instead of orphaning it when its worker throws', async () => {
  const fixture = await createEngineFixture();
  fixture.failpoints.arm('after-exec', () => {
    fixture.failpoints.disarm('after-exec');
    throw new Error('a bug');
  });
  const run = await fixture.runner.start(RUN);
  expect([run.state, formatExplanation(run)]).toEqual(['paused', expect.stringContaining('internal error')]);
  expect(fixture.orphanedRuns).toEqual([]);
});

test('retries the final commit of a long run even though its lease is already released', async () => {
  const fixture = await createEngineFixture();
  fixture.failpoints.arm('before-verify', () => fixture.time.advance(400_000));
  let failuresLeft = 1;
  const store = interceptWrites(fixture.store, (name, [change], write) => {
    if (name === 'changeState' && change.to === 'succeeded' && failuresLeft-- > 0)
      throw new StoreError({ code: 'data-busy', text: 'Held.', next: 'Wait.' });
    return write();
  });
  const run = await fixture.restart({ store, failpoints: fixture.failpoints }).start(RUN);
  expect([run.state, failuresLeft]).toEqual(['succeeded', -1]);
});
