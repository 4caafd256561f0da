/** A console session that stays open for a long time must not leak listeners, and must point to archived records. */
import { getEventListeners } from 'node:events';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only } from './world.ts';

let world;
beforeEach(() => {
  world = createWorld({ observation: downgradedAll() });
});
afterEach(() => world.close());

test('commands leave no listener on their shared abort signal', async () => {
  const { signal } = new AbortController();
  for (const line of ['recover prod', 'wait', 'runs', 'wait']) await world.session.line(line, signal);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('the timeline of an archived incident points to the archive', async () => {
  await world.type('alice', 'incident open prod "no member answers"', 'incident resolve');
  const [{ id }] = await world.store.listIncidents({});
  expect(only(await world.type('alice', 'timeline i999999'), 'problem').next).not.toContain('archive');
  const now = world.clock.now + 86_400_000;
  await world.store.archive({ before: now, due: now, now });
  expect(only(await world.type('alice', `timeline ${id}`), 'problem')).toMatchObject({
    code: 'unknown-incident',
    next: expect.stringContaining(`lockstep archive FILE ${id}`),
  });
});
