/** What the resolution of an alert says about the runs that ended its problems. */
import { expect, test } from 'vitest';
import { formatRepair } from '../../src/messages/watch.ts';

const run = { state: 'succeeded', strategy: 'patch-in-place', plan: { strategy: 'patch-in-place' } };

function buildRow(title: string, fixedBy: unknown) {
  return { title, members: [], run: fixedBy, end: { reason: 'cleared' } };
}

test('a run is credited with every problem that it fixed', () => {
  const rows = [buildRow('m3 is frozen', run), buildRow('No quorum', run), buildRow('m2 is cut off', null)];
  expect(formatRepair(rows)).toBe(
    'The recovery fixed “m3 is frozen” and 1 more problem. The rest went away by itself or was fixed outside Lockstep.',
  );
});
