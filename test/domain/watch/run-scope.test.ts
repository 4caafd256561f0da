import { expect, test } from 'vitest';
import { isAnnounced } from '../../../src/domain/watch/run-scope.ts';
import { aFinding } from '../../support/decisions/finding.ts';

const REBOOTS_M1 = { members: new Map([['m1', 'host']]), changesVersions: false };

test.for([
  ['has just lost the rebooting host', 'warning', ['m1'], true],
  ['has just lost the rebooting host, and no member answers', 'critical', ['m1'], false],
  ['has also lost another host', 'warning', ['m1', 'm4'], false],
  ['hangs for longer than a reconnection takes', 'warning', undefined, false],
])('whether a reboot has announced a hanging member that %s', ([, severity, lost, isExpected]) => {
  const finding = { ...aFinding('member-unresponsive', severity, 'm3'), says: { request: 'database', lost } };
  expect(isAnnounced(finding, REBOOTS_M1, new Set(['m1', 'm3']))).toBe(isExpected);
});
