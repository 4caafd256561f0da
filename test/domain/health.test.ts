/** The reduction of a diagnosis to the states of a monitoring plugin. */
import { expect, test } from 'vitest';
import { assessHealth, selectWorstHealth } from '../../src/domain/diagnosis/health.ts';

const ONLINE = { reachable: true, phase: 'serving' };
const UNREADABLE = { reachable: true, phase: 'unknown' };
const UNREACHABLE = { reachable: false, phase: 'unknown' };

test.each([
  ['only advisories', ['info'], [ONLINE, ONLINE], 'ok'],
  ['one unreachable member', ['warning', 'info'], [ONLINE, UNREACHABLE], 'warning'],
  ['a critical finding', ['critical', 'warning'], [ONLINE, UNREACHABLE], 'critical'],
  ['no reachable member, whatever the findings', ['critical'], [UNREACHABLE, UNREACHABLE], 'unknown'],
  ['no member whose daemon could be examined', ['warning'], [UNREADABLE, UNREACHABLE], 'unknown'],
  ['a critical finding without any daemon state', ['critical'], [UNREADABLE], 'critical'],
])('the health of a cluster with %s', (_name, severities, members, health) => {
  expect(assessHealth({ findings: severities.map((severity) => ({ severity })), members, checks: [] })).toBe(health);
});

test.each([
  [['ok', 'ok'], 'ok'],
  [['warning', 'ok'], 'warning'],
  [['warning', 'unknown'], 'unknown'],
  [['critical', 'unknown'], 'critical'],
  [[], 'unknown'],
] as const)('the worst of %j is %s', (states, worst) => {
  expect(selectWorstHealth(states)).toBe(worst);
});
