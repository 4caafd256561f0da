/**
 * Tests findings for unreachable members: the age of their last cluster heartbeat, and which clock the age is measured
 * against.
 */
import { describe, expect, test } from 'vitest';
import type { ClusterSettings, Reachability } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import type { ObservationSpec } from '../../../support/observation/observation-spec.ts';
import { NOW, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';

function settings(offlineThresholdS: number | null): ClusterSettings {
  return { offlineThresholdS, healingThresholdS: null, shutdownTimeoutMin: null };
}

function findingForUnreachableM3(heartbeatAgo: number | null, spec: Partial<ObservationSpec> = {}) {
  const heartbeatMs = heartbeatAgo === null ? null : NOW - heartbeatAgo;
  const members = threeMemberSpecs({}, { m3: { reach: UNREACHABLE } });
  return requireSingleFinding({ members, row: { m3: { heartbeatMs } }, ...spec }, 'member-unreachable');
}

/** Returns three members: m1 and m2 with the given clock offsets in ms, and m3 unreachable. */
function withClocks(m1: number | null, m2: number | null): ObservationSpec['members'] {
  const each = { m1: { facts: { clockOffsetMs: m1 } }, m2: { facts: { clockOffsetMs: m2 } } };
  return threeMemberSpecs({}, { ...each, m3: { reach: UNREACHABLE } });
}

describe('unreachable member', () => {
  test('is reported with the SSH error and the last heartbeat', () => {
    expect(findingForUnreachableM3(4_000)).toMatchObject({
      severity: 'warning',
      title: expect.stringContaining('m3 is unreachable'),
      cause: expect.stringMatching(
        /may or may not be running.*heartbeat from m3 4 s before.*only the reachable members/,
      ),
      evidence: [
        { member: 'm3', source: 'ssh', at: NOW, text: 'unreachable: connect EHOSTUNREACH' },
        { member: 'm3', source: 'row', at: NOW, text: expect.stringMatching(/4 s old .* m1$/) },
      ],
    });
  });

  test.each([
    [20_000, 'had a heartbeat from m3 20 s'],
    [20_001, 'No SSH, and no heartbeat for 20 s.'],
    [61_400, 'No SSH, and no heartbeat for 1 min 1 s.'],
    [-2_000, 'had a heartbeat from m3 0 s'],
  ])('describes a last heartbeat that is %i ms old', (ago, expected) => {
    expect(findingForUnreachableM3(ago).cause).toContain(expected);
  });

  test('is down once the cluster has lost it too, which may still be a partition', () => {
    expect(findingForUnreachableM3(120_000)).toMatchObject({
      severity: 'warning',
      title: 'm3 is down',
      cause: expect.stringMatching(/^No SSH, and no heartbeat for 2 min\..*network partition looks the same/),
    });
  });

  test.each<Reachability>([
    { kind: 'unreachable', text: '', sign: 'refused' },
    { kind: 'unreachable', text: '', sign: 'host-key' },
    { kind: 'timed-out', text: '' },
  ])('is not down while its host reacts to SSH: %o', (reach) => {
    expect(findingForUnreachableM3(120_000, { members: threeMemberSpecs({}, { m3: { reach } }) })).toMatchObject({
      title: 'm3 is unreachable over SSH',
      cause: expect.stringContaining('no heartbeat from m3 for 2 min either'),
    });
  });

  test('is told apart from a member that is down', () => {
    const members = threeMemberSpecs({}, { m2: { reach: UNREACHABLE }, m3: { reach: UNREACHABLE } });
    expect(findingForUnreachableM3(120_000, { members })).toMatchObject({
      title: 'm3 is down, and m2 is unreachable over SSH',
      cause: expect.stringMatching(/^m3: no SSH.*could not probe m2, .*had a heartbeat from m2/),
    });
  });

  test('uses the offline threshold from any member that reports one', () => {
    const members = threeMemberSpecs(
      {},
      {
        m1: { facts: { settings: settings(null) } },
        m2: { facts: { settings: settings(60) } },
        m3: { reach: UNREACHABLE },
      },
    );
    expect(findingForUnreachableM3(50_000, { members }).cause).toContain('had a heartbeat from m3 50 s');
    expect(findingForUnreachableM3(61_000, { members }).cause).toContain('no heartbeat for 1 min 1 s');
  });

  test('omits the heartbeat if it is unknown or comes from a dump on disk', () => {
    expect(findingForUnreachableM3(null).cause).not.toContain('heartbeat');
    expect(findingForUnreachableM3(4_000, { source: 'disk' }).cause).not.toContain('heartbeat');
  });

  test('measures heartbeat age against the median of the known member clocks', () => {
    expect(findingForUnreachableM3(30_000, { members: withClocks(-3_000, -3_000) }).cause).toContain('for 27 s.');
    expect(findingForUnreachableM3(30_000, { members: withClocks(null, 3_000) }).cause).toContain('for 33 s.');
    expect(findingForUnreachableM3(30_000, { members: withClocks(4_000, -1_000) }).cause).toContain('for 34 s.');
    expect(findingForUnreachableM3(30_000, { members: withClocks(null, null) }).cause).toContain('for 30 s.');
  });

  test.each([
    [-2_500, 2_500, true],
    [-2_500, 2_501, false],
    [4_000, 8_000, true],
    [-8_000, -2_000, false],
  ])('decides whether clock offsets of %i and %i ms allow reporting the heartbeat age: %j', (m1, m2, isReported) => {
    expect(findingForUnreachableM3(30_000, { members: withClocks(m1, m2) }).cause.includes('heartbeat')).toBe(
      isReported,
    );
  });

  test('uses the plural for several members, and is critical if no member is reachable', () => {
    const two = threeMemberSpecs({ reach: UNREACHABLE }, { m1: {} }).map((one) =>
      one.name === 'm1' ? { name: 'm1' } : one,
    );
    expect(requireSingleFinding({ members: two }, 'member-unreachable').title).toContain('m2 and m3 are unreachable');
    const all = requireSingleFinding({ members: threeMemberSpecs({ reach: UNREACHABLE }) }, 'member-unreachable');
    expect(all).toMatchObject({
      severity: 'critical',
      title: expect.stringMatching(/^No member .*m1, m2 and m3/),
      cause: expect.not.stringMatching(/heartbeat|other findings/),
    });
    const only = requireSingleFinding({ members: [{ name: 'm1', reach: UNREACHABLE }] }, 'member-unreachable');
    expect(only.title).toMatch(/^No member .* m1$/);
  });

  test.each<readonly [Reachability, string]>([
    [{ kind: 'auth-failed', text: '' }, 'auth-failed'],
    [{ kind: 'sudo-refused', text: '' }, 'sudo-refused'],
    [{ kind: 'host-key-refused', reason: 'unknown', text: '' }, 'host-key-changed'],
    [{ kind: 'host-key-refused', reason: 'known-hosts-unreadable', text: '' }, 'host-key-changed'],
    [{ kind: 'lost', text: '' }, 'member-unreachable'],
  ])('reports %o as a warning while other members are online, and otherwise as critical', (reach, kind) => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}, { m3: { reach } }) })).toEqual([`warning ${kind} m3`]);
    expect(summarizeSpecFindings({ members: threeMemberSpecs({ daemon: 'stopped' }, { m3: { reach } }) })).toContain(
      `critical ${kind} m3`,
    );
  });
});
