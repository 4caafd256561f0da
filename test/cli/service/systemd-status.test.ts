import { expect, test } from 'vitest';
import { formatActiveRuns } from '../../../src/messages/cli/service.ts';

test('the systemd status line counts the active runs by state', () => {
  const runs = (...states) => states.map((state) => ({ state }));
  expect(formatActiveRuns([])).toBe('No active runs.');
  expect(formatActiveRuns(runs('running'))).toBe('1 run in progress.');
  expect(formatActiveRuns(runs('awaiting-approval', 'approved', 'paused', 'running', 'awaiting-approval'))).toBe(
    '2 runs in progress, 1 run paused, 2 runs awaiting approval.',
  );
});
