/**
 * Tests edge cases of the version helpers that diagnosis rules share: unknown schema versions, a missing nodes table,
 * and pending or evacuated rows.
 */
import { describe, expect, test } from 'vitest';
import { type DiagnosisContext, buildDiagnosisContext } from '../../../../src/domain/diagnosis/diagnosis-context.ts';
import {
  areAllMeasured,
  isClusterOperational,
  findCommonCount,
  listComparedRows,
  getEffectiveCount,
  getHighestSchema,
  listMeasuredMembers,
  listRowsAbove,
  hasNewerSchema,
} from '../../../../src/domain/diagnosis/shared/version-skew.ts';
import type { MemberFacts } from '../../../../src/domain/observation/observation.ts';
import { buildBinaryFacts, type ObservationSpec } from '../../../support/observation/observation-spec.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { isDown } from '../../../../src/domain/cluster/liveness.ts';

function buildContext(spec: ObservationSpec): DiagnosisContext {
  return buildDiagnosisContext(buildObservation(spec), RELEASES);
}

/**
 * Returns facts for a custom build that matches no release, so the binary is the only source of its count and schema
 * version.
 */
function customBuild(extensions: number, schema: number | null): Partial<MemberFacts> {
  const binary = {
    ...buildBinaryFacts('5.0.2'),
    revision: 'x1',
    path: '/snap/lxd/x1/bin/lxd',
    extensions,
    schema,
    names: null,
  };
  const snap = { version: 'git-1', revision: 'x1', tracking: null, held: true, inCohort: false, disabled: false };
  return { binaries: [binary], snap: { ...snap, broken: false }, process: null, api: null };
}

describe('whether all members are known', () => {
  test('is true only if there are members and each responded with a count', () => {
    expect(areAllMeasured(buildContext({ members: threeMemberSpecs({}) }))).toBe(true);
    expect(areAllMeasured(buildContext({ members: threeMemberSpecs({}, { m3: { reach: UNREACHABLE } }) }))).toBe(false);
    expect(areAllMeasured(buildContext({ members: [] }))).toBe(false);
  });
});

describe('common API extension count', () => {
  const common = (spec: ObservationSpec) => findCommonCount(listMeasuredMembers(buildContext(spec)));

  test('takes the schema version from the members where it is known', () => {
    const members = threeMemberSpecs({}, { m1: { facts: customBuild(318, null) } });
    expect(common({ members })).toEqual({ extensions: 318, schema: 60 });
    expect(common({ members: threeMemberSpecs({ facts: customBuild(318, null) }) })).toEqual({
      extensions: 318,
      schema: null,
    });
  });

  test('is null if counts or schema versions differ, or no member is known', () => {
    expect(common({ members: threeMemberSpecs({}, { m2: { build: '5.0.1' } }) })).toBeNull();
    expect(common({ members: threeMemberSpecs({}, { m2: { facts: customBuild(318, 61) } }) })).toBeNull();
    expect(common({ members: threeMemberSpecs({ reach: UNREACHABLE }) })).toBeNull();
  });
});

describe('effective API extension count', () => {
  test.each([
    ['the daemon of an online member', { runs: '5.0.1' }, 313],
    ['the installed binary of a waiting member', { runs: '5.0.1', daemon: 'waiting' }, 318],
    ['the binary if the daemon reports nothing', { facts: { api: null, process: null } }, 318],
    ['the daemon plus its extension bump', { facts: { extensionBump: 5 } }, 323],
    ['the binary plus its extension bump', { daemon: 'stopped', facts: { extensionBump: -3 } }, 315],
  ] as const)('comes from %s', (_, member, expected) => {
    const [memberContext] = listMeasuredMembers(buildContext({ members: [{ name: 'm1', ...member }] }));
    expect(getEffectiveCount(memberContext!)).toBe(expected);
  });
});

describe('nodes table rows', () => {
  const contextWithRowStates = (spec: Partial<ObservationSpec> = {}): DiagnosisContext =>
    buildContext({
      members: threeMemberSpecs({}),
      rows: 336,
      row: { m1: { state: 'pending' }, m2: { state: 'evacuated' }, m3: { state: 'unknown' } },
      ...spec,
    });

  test('excludes pending and evacuated rows from those that a starting daemon compares', () => {
    expect(listComparedRows(contextWithRowStates()).map(({ name }) => name)).toEqual(['m3']);
    expect(listComparedRows(buildContext({ members: threeMemberSpecs({}) })).map(({ name }) => name)).toEqual([
      'm1',
      'm2',
      'm3',
    ]);
    expect(listComparedRows(contextWithRowStates({ rows: null }))).toEqual([]);
  });

  test('finds rows with a higher count and the same schema version, including evacuated but not pending rows', () => {
    const above = (extensions: number, schema: number | null, spec: Partial<ObservationSpec> = {}) =>
      listRowsAbove(contextWithRowStates(spec), { extensions, schema }).map(({ name }) => name);
    expect(above(335, 60)).toEqual(['m2', 'm3']);
    expect(above(336, 60)).toEqual([]);
    expect(above(335, 61)).toEqual([]);
    expect(above(335, null)).toEqual(['m2', 'm3']);
    expect(above(335, 60, { rows: null })).toEqual([]);
  });

  test('takes the highest schema version from the rows or the database', () => {
    const high = buildContext({ members: threeMemberSpecs({}), row: { m2: { schema: 61 } }, databaseSchema: 60 });
    expect(getHighestSchema(high)).toBe(61);
    expect(getHighestSchema(buildContext({ members: threeMemberSpecs({}), databaseSchema: 62 }))).toBe(62);
    expect(getHighestSchema(buildContext({ members: threeMemberSpecs({}), rows: null }))).toBe(0);
    expect([60, 61, 62, null].map((schema) => hasNewerSchema(high, schema))).toEqual([true, false, false, false]);
    expect(hasNewerSchema(buildContext({ members: threeMemberSpecs({}), rows: null }), -1)).toBe(false);
  });
});

describe('cluster state', () => {
  test('counts as working if a member is online and the nodes table was read live', () => {
    expect(
      isClusterOperational(
        buildContext({ members: threeMemberSpecs({ daemon: 'stopped' }, { m1: { daemon: 'serving' } }) }),
      ),
    ).toBe(true);
    expect(isClusterOperational(buildContext({ members: threeMemberSpecs({}), source: 'disk' }))).toBe(false);
    expect(isClusterOperational(buildContext({ members: threeMemberSpecs({}), rows: null }))).toBe(false);
    expect(
      isClusterOperational(buildContext({ members: threeMemberSpecs({ daemon: 'waiting' }), source: 'live' })),
    ).toBe(false);
  });

  test.each([
    ['serving', false],
    ['waiting', true],
    ['crash-looping', true],
    ['stopped', true],
    ['failed', true],
  ] as const)('decides whether a member that is %s is down: %j', (daemon, down) => {
    expect(buildContext({ members: [{ name: 'm1', daemon }] }).reached.map(isDown)).toEqual([down]);
  });
});
