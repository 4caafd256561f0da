import { expect, test } from 'vitest';
import { formatActiveRuns } from '../../src/messages/cli/service.ts';

test('the systemd status line counts the active runs by state', () => {
  const runs = (...states) => states.map((state) => ({ state }));
  expect(formatActiveRuns([])).toBe('Nothing is under way.');
  expect(formatActiveRuns(runs('running'))).toBe('1 run at work.');
  expect(formatActiveRuns(runs('awaiting-approval', 'approved', 'paused', 'running', 'awaiting-approval'))).toBe(
    '2 runs at work, 1 run paused, 2 runs waiting for approval.',
  );
});
