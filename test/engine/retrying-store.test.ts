import { expect, test } from 'vitest';
import { createRetryingStore } from '../../src/engine/retrying-store.ts';
import { StoreError } from '../../src/ports/store.ts';

test.each([
  ['announces its recovery once a call succeeds', 20_000, ['unavailable', 'recovered', 'resolved']],
  ['announces no recovery when it gives up', Infinity, ['unavailable', 'rejected']],
])('the retrying store %s', async (_, lockedMs, expected) => {
  let now = 0;
  const events: string[] = [];
  const locked = new StoreError({ code: 'data-busy', text: 'locked', next: null });
  const store = createRetryingStore(
    { setMeta: () => (now < lockedMs ? Promise.reject(locked) : Promise.resolve(null)) },
    {
      clock: { nowMs: () => now },
      timers: { sleep: async (ms) => void (now += ms) },
      until: () => 300_000,
      draining: new AbortController().signal,
      onUnavailable: () => events.push('unavailable'),
      onRecovered: () => events.push('recovered'),
    },
  );
  await store.setMeta('key', 'value').then(
    () => events.push('resolved'),
    () => events.push('rejected'),
  );
  expect(events).toEqual(expected);
});
