/** What the resolution of an alert says about how its problems ended. */
import { expect, test } from 'vitest';
import { formatAlertResolved } from '../../src/messages/incidents/endings.ts';

const aRecovery = (state = 'succeeded') => ({
  state,
  strategy: 'patch-in-place',
  plan: { strategy: 'patch-in-place' },
});
const aRow = (title: string, run: unknown, reason = 'cleared') => ({ title, members: [], run, end: { reason } });
const format = (rows, remaining = []) => formatAlertResolved({ remaining, accepted: [], evacuated: [] }, rows);

test('a run is named once, however many problems it fixed', () => {
  const run = aRecovery();
  expect(format([aRow('m3 is frozen', run), aRow('m1 is frozen', run), aRow('m2 is cut off', null)])).toBe(
    'The cluster is healthy again, as two probes have confirmed. Lockstep recovered the cluster. The rest went away by itself or was fixed outside Lockstep.',
  );
});

test('equal runs are counted, and an unfinished one is not called done', () => {
  expect(format([aRow('a', aRecovery()), aRow('b', aRecovery())])).toContain('Lockstep recovered the cluster twice.');
  expect(format([aRow('a', aRecovery('aborted'))])).toContain('Lockstep began to recover the cluster.');
});

test.each(['eased', 'cleared'])('a problem that has %s and is still open is not said to have gone away', (reason) => {
  expect(format([aRow('m2 is cut off', null, reason)], ['m2 is cut off'])).toBe(
    'The outage is over. Still open: m2 is cut off.',
  );
});
