import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { checkChannels } from '../../../src/adapters/chat-common/check-channels.ts';

test('checks eight channels at a time, and keeps their order', async () => {
  const channels = Array.from({ length: 100 }, (_, n) => `C${n}`);
  let [active, peak] = [0, 0];
  const checks = await checkChannels(channels, async (target) => {
    peak = Math.max(peak, (active += 1));
    await setImmediate();
    active -= 1;
    return { id: 'channel', target, state: 'ok', next: null };
  });
  expect([peak, checks.map(({ target }) => target)]).toEqual([8, channels]);
});
