/** Tests findings for blocked snap store access and for a channel that does not match the installed LXD. */
import { expect, test } from 'vitest';
import { diagnose } from '../../../../src/advice/triage.ts';
import { formatFindingTitle } from '../../../../src/advice/finding-advice.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { SNAP_LXD } from '../../../../src/domain/observation/packaging.ts';

const diagnoseMembers = (member, overrides = {}) =>
  diagnose(buildObservation({ members: threeMemberSpecs(member, overrides) }), RELEASES).findings;
const storeBlocked = (opensAt) => ({ facts: { storeClosed: { opensAt } } });

function tracking(build, channel) {
  const { snap } = buildObservation({ members: threeMemberSpecs({ build }) }).members[0].facts;
  return { build, facts: { snap: { ...snap, tracking: channel } } };
}

test.each([
  [NOW + 600_000, 'info', 'the block ends at 04:50 UTC'],
  [NOW - 600_000, 'warning', 'should have been unblocked at 04:30 UTC'],
  [null, 'info', 'blocked on m2'],
])('reports blocked snap store access with the unblock time %s', (opensAt, severity, expected) => {
  const [finding, ...others] = diagnoseMembers({}, { m2: storeBlocked(opensAt) });
  expect([finding, others]).toMatchObject([{ kind: 'store-closed', members: ['m2'], severity }, []]);
  expect(formatFindingTitle(finding, SNAP_LXD)).toContain(expected);
});

test.each([
  ['equal versions', {}, 'unblock-store'],
  ['different versions', { m1: { build: '5.21.4', daemon: 'waiting' } }, 'change-version'],
  ['a member whose version is unknown', { m1: { reach: UNREACHABLE } }, 'change-version'],
])('warns of the block that an unfinished upgrade has left, with %s', (_name, overrides, action) => {
  const kept = { facts: { storeClosed: { opensAt: null, isKeptByUpgrade: true } } };
  const members = threeMemberSpecs({ build: '5.21.3' }, { ...overrides, m2: kept });
  const { findings, remediation } = diagnose(buildObservation({ members }), RELEASES);
  expect(findings.find(({ kind }) => kind === 'store-closed')).toMatchObject({ members: ['m2'], severity: 'warning' });
  const steps = remediation.filter((step) => step.findings.some(({ kind }) => kind === 'store-closed'));
  expect(steps).toMatchObject([{ action }]);
});

test('advises no snap refresh that the block of an unfinished upgrade would prevent', () => {
  const facts = { storeClosed: { opensAt: null, isKeptByUpgrade: true } };
  const members = threeMemberSpecs({ build: '5.21.3', facts }, { m1: { build: '5.21.4', daemon: 'waiting', facts } });
  expect(diagnose(buildObservation({ members }), RELEASES).remediation).toMatchObject([
    { commands: [], lockstep: { command: { name: 'upgrade', options: { to: '38767' } } } },
  ]);
});

test('does not predict an automatic refresh on a member with blocked snap store access', () => {
  const overrides = { m1: { build: '5.21.4', daemon: 'waiting' }, m3: storeBlocked(NOW) };
  expect(diagnoseMembers({ build: '5.21.3' }, overrides)[0]).toMatchObject({
    kind: 'upgrade-waiting',
    says: { refreshing: ['m2'] },
  });
});

test.each([
  ['5.21/stable', ['channel-mismatch']],
  ['5.21/stable/…', ['channel-mismatch']],
  ['6/candidate', ['in-step']],
  ['latest/stable', ['in-step']],
])('checks LXD 6.6 against the channel %s', (channel, kinds) => {
  expect(diagnoseMembers(tracking('6.6', channel)).map(({ kind }) => kind)).toEqual(kinds);
});

test('compares a channel with a branch by its track', () => {
  const findings = diagnoseMembers(tracking('5.21.3', '5.21/stable/…'), { m3: tracking('5.21.3', '6/stable') });
  expect(findings).toMatchObject([{ kind: 'channel-differs', members: ['m3'] }]);
});
