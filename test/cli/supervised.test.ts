import { expect, test } from 'vitest';
import { formatActiveRuns } from '../../src/messages/cli/service.ts';

test('whoever is about to restart the service reads what is under way', () => {
  const runs = (...states) => states.map((state) => ({ state }));
  expect(formatActiveRuns([])).toBe('Nothing is under way.');
  expect(formatActiveRuns(runs('running'))).toBe('1 run at work.');
  expect(formatActiveRuns(runs('awaiting-approval', 'approved', 'paused', 'running', 'awaiting-approval'))).toBe(
    '2 runs at work, 1 run paused, 2 runs waiting for approval.',
  );
});
