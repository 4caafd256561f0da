import { userInfo } from 'node:os';
import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { getOsUser } from '../../../src/adapters/system/process-identity.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { INCIDENT_ID_PATTERN, RUN_ID_PATTERN } from '../../../src/domain/common/ids.ts';

describe('the ID generator', () => {
  const ids = createIds();

  test('creates run and incident IDs in the format that commands accept', () => {
    for (let n = 0; n < 200; n += 1) {
      expect(ids.runId()).toMatch(RUN_ID_PATTERN);
      expect(ids.incidentId()).toMatch(INCIDENT_ID_PATTERN);
    }
  });

  test('creates unique, URL-safe tokens of at least 128 bits', () => {
    const tokens = Array.from({ length: 1000 }, () => ids.token());
    expect(new Set(tokens).size).toBe(1000);
    for (const token of tokens) {
      expect(token).toMatch(/^[A-Za-z0-9_-]+$/);
      expect(Buffer.from(token, 'base64url').length).toBeGreaterThanOrEqual(16);
    }
  });

  test('creates unique message IDs', () => {
    expect(new Set(Array.from({ length: 1000 }, () => ids.messageId())).size).toBe(1000);
  });
});

describe('the clock', () => {
  test('returns the current time and a monotonic time that does not decrease', () => {
    const clock = createClock();
    const [wall, monotonic] = [clock.nowMs(), clock.monotonicMs()];
    expect(Math.abs(wall - Date.now())).toBeLessThan(5000);
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(monotonic);
  });
});

describe('timers', () => {
  const timers = createTimers();

  test('completes a sleep, including one with a negative or NaN duration', async () => {
    expect(await timers.sleep(1)).toBe('elapsed');
    expect(await timers.sleep(-5)).toBe('elapsed');
    expect(await timers.sleep(Number.NaN)).toBe('elapsed');
  });

  test('ends an aborted sleep immediately and removes its abort listener', async () => {
    const controller = new AbortController();
    const sleeping = timers.sleep(60_000, controller.signal);
    controller.abort();
    expect(await sleeping).toBe('aborted');
    expect(await timers.sleep(60_000, controller.signal)).toBe('aborted');
    expect(getEventListeners(controller.signal, 'abort')).toHaveLength(0);
  });

  test('removes the abort listener when a sleep completes', async () => {
    const controller = new AbortController();
    await timers.sleep(1, controller.signal);
    expect(getEventListeners(controller.signal, 'abort')).toHaveLength(0);
  });

  test('does not fire early when the duration exceeds the Node.js timer limit', async () => {
    const controller = new AbortController();
    const sleeping = timers.sleep(2 ** 40, controller.signal);
    const first = await Promise.race([sleeping, timers.sleep(20).then(() => 'still asleep')]);
    expect(first).toBe('still asleep');
    controller.abort();
    expect(await sleeping).toBe('aborted');
  });
});

test('returns the user that runs this process as the OS user', () => {
  expect(getOsUser()).toBe(userInfo().username);
});
