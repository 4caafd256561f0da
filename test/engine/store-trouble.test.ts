/** A database that can't be written for a while strands nothing: the run waits, says so, and goes on. */
import { describe, expect, test } from 'vitest';
import { StoreError, type Store } from '../../src/ports/store.ts';
import { aRig, type Rig } from '../support/engine.ts';
import { RUN } from '../support/planning.ts';
import { whyOf } from '../support/why.ts';

const WRITES: ReadonlySet<string> = new Set([
  'recordIntent',
  'recordOutcome',
  'changeState',
  'appendTimeline',
  'setMeta',
]);

/** Refuses every write from the first outcome of a backup on, for so long on the rig's clock. */
function refusing(rig: Rig, code: 'data-busy' | 'data-full', forMs: number): Store {
  let since: number | null = null;
  return new Proxy(rig.store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      return async (...args: readonly unknown[]): Promise<unknown> => {
        const now = rig.time.clock.nowMs();
        if (name === 'recordOutcome') since ??= now;
        if (since !== null && now - since < forMs && WRITES.has(String(name))) {
          throw new StoreError({ code, text: 'Held.', next: 'Wait.' });
        }
        return Reflect.apply(value, target, args);
      };
    },
  });
}

describe.each(['data-busy', 'data-full'] as const)('the store says %s', (code) => {
  test.each([1_000, 8_000, 60_000])('for %d ms: every step is sent once, and the run succeeds', async (ms) => {
    const rig = await aRig();
    const run = await rig.restart({ store: refusing(rig, code, ms) }).start(RUN);
    expect(run.state, whyOf(run)).toBe('succeeded');
    expect(run.steps.every(({ attempts }) => attempts === 1)).toBe(true);
    expect(rig.stranded).toEqual([]);
  });

  test('for a minute: the channel is told once that it waits, and once that it goes on', async () => {
    const rig = await aRig();
    await rig.restart({ store: refusing(rig, code, 60_000) }).start(RUN);
    expect(rig.told).toEqual([
      expect.stringMatching(/cannot write to its own database since .*Z\. Held\.$/),
      expect.stringMatching(/can write to its own database again, after \d+ s\.$/),
    ]);
  });

  test('for good: it ends with the markers, and this process says that it is of no use to the run', async () => {
    const rig = await aRig();
    const begun = rig.time.clock.nowMs();
    const runner = rig.restart({ store: refusing(rig, code, Number.POSITIVE_INFINITY) });
    await expect(runner.start(RUN)).rejects.toThrow(code);
    expect(rig.time.clock.nowMs() - begun).toBeGreaterThanOrEqual(1_800_000);
    expect(rig.stranded).toEqual([RUN]);
  });
});

test('a worker that ends by a fault of Lockstep leaves a paused run, and no running one without a worker', async () => {
  const rig = await aRig();
  rig.failpoints.arm('after-exec', () => {
    rig.failpoints.disarm('after-exec');
    throw new Error('a bug');
  });
  const run = await rig.runner.start(RUN);
  expect([run.state, whyOf(run)]).toEqual(['paused', expect.stringContaining('Lockstep stopped working on it')]);
  expect(rig.stranded).toEqual([]);
});

test('the final commit of a long run is retried although its lease is released by then', async () => {
  const rig = await aRig();
  rig.failpoints.arm('before-verify', () => rig.time.advance(400_000));
  let refusals = 1;
  const changeState = async (change) => {
    if (change.to === 'succeeded' && refusals-- > 0)
      throw new StoreError({ code: 'data-busy', text: 'Held.', next: 'Wait.' });
    return rig.store.changeState(change);
  };
  const run = await rig.restart({ store: { ...rig.store, changeState }, failpoints: rig.failpoints }).start(RUN);
  expect([run.state, refusals]).toEqual(['succeeded', -1]);
});
