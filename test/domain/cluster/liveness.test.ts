/** Whether a member is up and how old a fact is, in the states in which a dump or a ready daemon can mislead. */
import { describe, expect, expectTypeOf, test } from 'vitest';
import { findHealing, getLastKnown } from '../../../src/domain/cluster/freshness.ts';
import { isDown, isOnline, isReady, isRunning } from '../../../src/domain/cluster/liveness.ts';
import { getDiagnosisContext, type DiagnosisContext } from '../../../src/domain/diagnosis/diagnosis-context.ts';
import { assessImpact } from '../../../src/domain/problems/instances.ts';
import { getOutageSeverity } from '../../../src/domain/diagnosis/shared/version-skew.ts';
import { isMemberDown, listMembers } from '../../../src/domain/listings/members.ts';
import type { MemberFacts, NodesTable } from '../../../src/domain/observation/observation.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { withDeclared } from '../../support/observation/dead-members.ts';
import { listFindingKinds, requireSingleFinding } from '../../support/decisions/diagnosis.ts';
import {
  assessM1,
  buildInstance,
  buildMaintenance,
  buildWorkload,
  THREE_VOTERS,
} from '../../support/observation/maintenance.ts';
import type { MemberSpec, ObservationSpec } from '../../support/observation/observation-spec.ts';
import { buildObservation, NOW, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { ok } from '../../../src/domain/common/result.ts';

const DUMP = buildObservation({ members: threeMemberSpecs({}), source: 'disk' }).members[0]!.facts!.nodes!;
const EVACUATED = { m1: { state: 'evacuated' } } as const;

function buildContext(spec: ObservationSpec): DiagnosisContext {
  return getDiagnosisContext(buildObservation(spec), RELEASES);
}

function buildSettings(offlineThresholdS: number | null, healingThresholdS: number | null): Partial<MemberFacts> {
  return { settings: { offlineThresholdS, healingThresholdS, shutdownTimeoutMin: null } };
}

describe('whether a member is up', () => {
  test.each<[string, Omit<MemberSpec, 'name'>, readonly string[]]>([
    ['ready, with a database', {}, ['isReady', 'isRunning', 'isOnline']],
    ['ready, with only a dump', { facts: { nodes: DUMP } }, ['isReady', 'isRunning']],
    ['waiting', { daemon: 'waiting' }, ['isRunning', 'isDown']],
    ['stopped', { daemon: 'stopped' }, ['isDown']],
    ['unreachable', { reach: UNREACHABLE }, []],
  ])('%s', (_, m1, expected) => {
    const member = buildContext({ members: threeMemberSpecs({}, { m1 }) }).members[0]!;
    const holding = [isReady, isRunning, isOnline, isDown].filter((predicate) => predicate(member));
    expect(holding.map(({ name }) => name)).toEqual(expected);
  });

  test('an outage is critical if only a waiting daemon reaches the database', () => {
    const { nodes } = buildContext({ members: threeMemberSpecs({}) }).reached[0]!.facts;
    const members = threeMemberSpecs(
      { daemon: 'waiting', facts: { nodes } },
      { m1: { daemon: 'serving', facts: { nodes: null } } },
    );
    expect(getOutageSeverity(buildContext({ members }))).toBe('critical');
  });
});

describe('the age of a heartbeat', () => {
  const skewed = threeMemberSpecs({}, { m3: { facts: { clockOffsetMs: 60_000 } } });

  test('is unknown in the members list while the clocks are skewed', () => {
    const observation = buildObservation({
      members: threeMemberSpecs({}, { m1: { facts: { clockOffsetMs: 60_000 } } }),
    });
    const listed = listMembers(observation, diagnose(observation, RELEASES));
    expect(listed.map(({ heartbeatAgeMs }) => heartbeatAgeMs)).toEqual([null, null, null]);
    expect(listed.filter(isMemberDown)).toEqual([]);
  });

  test('does not depend on the clock of a member that was declared dead', () => {
    const observation = withDeclared(buildObservation({ members: skewed }), ['m3'], { isQuorumRecovery: false });
    expect(getDiagnosisContext(observation, RELEASES).members[0]!.heartbeat?.ageMs).toBe(4_000);
    expect(buildContext({ members: skewed }).members[0]!.heartbeat).toBeNull();
  });
});

describe('a dump on disk', () => {
  test('gives a state and a heartbeat only as last known', () => {
    const member = buildContext({ members: threeMemberSpecs({}), source: 'disk', row: EVACUATED }).members[0]!;
    expect([member.liveRow, member.heartbeat, getLastKnown(member.row!).state]).toEqual([null, null, 'evacuated']);
    expectTypeOf<keyof NodesTable['rows'][number]>().toEqualTypeOf<
      'id' | 'name' | 'address' | 'schema' | 'apiExtensions'
    >();
  });

  test('does not override the live settings', () => {
    const m1 = { daemon: 'stopped', facts: { nodes: DUMP, ...buildSettings(600, 60) } } as const;
    const members = threeMemberSpecs({ facts: buildSettings(null, null) }, { m1 });
    const spec = { members, row: { m1: { heartbeatMs: NOW - 120_000 } } };
    expect(buildContext(spec).members[0]!.heartbeat?.isLate).toBe(true);
    expect(listFindingKinds(spec)).not.toContain('healing-on');
  });

  test('is not overridden by the settings of a standalone server', () => {
    const m1 = { daemon: 'serving', facts: { clustered: false, ...buildSettings(null, null) } } as const;
    const members = threeMemberSpecs({ daemon: 'stopped', facts: { nodes: DUMP, ...buildSettings(null, 60) } }, { m1 });
    expect(findHealing(buildContext({ members }).reached)?.thresholdS).toBe(60);
  });

  test('does not exempt a member that it shows as evacuated from the healing warning', () => {
    const members = threeMemberSpecs({ daemon: 'stopped', facts: buildSettings(null, 60) });
    expect(requireSingleFinding({ members, row: EVACUATED }, 'healing-on').members).toEqual(['m1', 'm2', 'm3']);
  });

  test('leaves the instances of a member that it shows as evacuated unknown', () => {
    const autostart = { rows: [{ member: 'm1', project: 'default', name: 'web1' }], more: false };
    const members = threeMemberSpecs({ daemon: 'stopped', facts: { autostart, instances: { running: [] } } });
    const observation = buildObservation({ members, row: EVACUATED });
    expect(assessImpact(observation, diagnose(observation, RELEASES)).unknown.names).toEqual(['web1']);
  });

  test('does not make the stop gate take a member for evacuated', () => {
    const maintenance = buildMaintenance({ m1: { workload: ok(buildWorkload({ instances: [buildInstance()] })) } });
    const listFates = (source: NodesTable['source']) =>
      assessM1({ maintenance }, { members: threeMemberSpecs(THREE_VOTERS), source, row: EVACUATED }).fates?.map(
        ({ fate }) => fate.kind,
      );
    expect([listFates('live'), listFates('disk')]).toEqual([['left-running'], undefined]);
  });
});

test('the context is built once per observation and release table', () => {
  const observation = buildObservation({ members: threeMemberSpecs({}) });
  const context = getDiagnosisContext(observation, RELEASES);
  expect(getDiagnosisContext(observation, RELEASES)).toBe(context);
  expect(getDiagnosisContext(observation, { ...RELEASES })).not.toBe(context);
});
