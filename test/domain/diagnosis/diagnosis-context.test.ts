/**
 * Tests how the diagnosis context is built from an observation: whose facts are used, each member's clock, and which
 * failure is current.
 */
import { describe, expect, test } from 'vitest';
import {
  findCurrentFatal,
  type DiagnosisContext,
  buildDiagnosisContext,
} from '../../../src/domain/diagnosis/diagnosis-context.ts';
import type { LogFact, MemberFacts, MemberObservation } from '../../../src/domain/observation/observation.ts';
import type { DaemonState } from '../../support/observation/observation-spec.ts';
import {
  logLine,
  NOW,
  buildObservation,
  threeMemberSpecs,
  UNREACHABLE,
} from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { getMemberTime } from '../../../src/domain/cluster/freshness.ts';

function buildMember(daemon: DaemonState, facts: Partial<MemberFacts> = {}): DiagnosisContext['reached'][number] {
  return buildDiagnosisContext(buildObservation({ members: [{ name: 'm1', daemon, facts }] }), RELEASES).reached[0]!;
}

const behind = (ago: number): LogFact => logLine('behind_fatal', 'fatal', 'version is behind', ago);

describe('diagnosis context', () => {
  test('discards the facts of an unreachable member', () => {
    const observation = buildObservation({ members: threeMemberSpecs({}) });
    const members = observation.members.map(
      (one, index): MemberObservation => (index === 1 ? { ...one, reach: UNREACHABLE } : one),
    );
    const { reached, members: memberContexts } = buildDiagnosisContext({ ...observation, members }, RELEASES);
    expect(reached.map(({ member }) => member)).toEqual(['m1', 'm3']);
    expect(memberContexts[1]).toMatchObject({
      reachable: false,
      phase: 'unknown',
      installed: null,
      row: { name: 'm2' },
    });
    expect(memberContexts[1]?.observation.facts).toBeNull();
  });

  test('assesses each member', () => {
    const running = [
      { pid: 1, name: 'web' },
      { pid: 2, name: 'db' },
    ];
    expect(buildMember('serving', { instances: { running } })).toMatchObject({
      member: 'm1',
      reachable: true,
      phase: 'serving',
      installed: { extensions: 318, source: 'binary' },
      running: { extensions: 318, source: 'api' },
      row: { name: 'm1', apiExtensions: 318 },
      version: '5.0.2-838e1b2',
      revision: '502',
      architecture: 'x86_64',
      hasFix: false,
      instances: 2,
    });
    expect(buildMember('serving', { instances: null, snap: null, architecture: null })).toMatchObject({
      version: null,
      revision: null,
      architecture: null,
      hasFix: null,
      instances: null,
    });
  });

  test('matches nodes table rows to members by name', () => {
    const { members } = buildDiagnosisContext(
      buildObservation({ members: threeMemberSpecs({}), row: { m2: { name: 'x' } } }),
      RELEASES,
    );
    expect(members.map(({ row }) => row?.name ?? null)).toEqual(['m1', null, 'm3']);
  });
});

describe('member clock', () => {
  test.each([
    [7_000, NOW + 7_000],
    [-7_000, NOW - 7_000],
    [null, NOW],
  ])('applies an offset of %j ms', (clockOffsetMs, now) => {
    expect(getMemberTime(buildMember('serving', { clockOffsetMs }).observation)).toBe(now);
  });

  test('uses the local clock for an unreachable member', () => {
    const [one] = buildObservation({ members: [{ name: 'm1', reach: UNREACHABLE }] }).members;
    expect(getMemberTime(one!)).toBe(NOW);
  });
});

describe('current fatal log line', () => {
  const DAY = 86_400_000;

  test.each<readonly [string, DaemonState, Partial<MemberFacts>, boolean]>([
    ['is null for an online member', 'serving', { log: [behind(5_000)] }, false],
    ['is the recent line in a crash loop', 'crash-looping', { log: [behind(5_000)] }, true],
    ['ignores a day-old line in a crash loop', 'crash-looping', { log: [behind(DAY)] }, false],
    [
      'measures the age of the line by the member clock',
      'crash-looping',
      { log: [behind(DAY)], clockOffsetMs: -DAY },
      true,
    ],
    ['is null after a clean shutdown', 'stopped', { log: [behind(5_000)] }, false],
    ['may have any age if the unit has failed', 'failed', { log: [behind(DAY)], stateFile: '' }, true],
    ['may have any age if the state file says crashed', 'stopped', { log: [behind(DAY)], stateFile: 'crashed' }, true],
    ['is null if the log has no fatal line', 'failed', { log: [] }, false],
  ])('%s', (_, daemon, facts, expected) => {
    expect(findCurrentFatal(buildMember(daemon, facts))?.pattern ?? null).toBe(expected ? 'behind_fatal' : null);
  });
});
