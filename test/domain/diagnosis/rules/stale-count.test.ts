/** Tests findings for recorded API extension counts that are higher than that of any installed binary. */
import { describe, expect, test } from 'vitest';
import type { BinaryFacts, MemberFacts, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import {
  buildBinaryFacts,
  type MemberSpec,
  type ObservationSpec,
} from '../../../support/observation/observation-spec.ts';
import { logLine, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { aSnap } from '../../../support/observation/member-facts.ts';

type Spec = Omit<MemberSpec, 'name'>;

const CRASH_LOOPING = { build: '5.0.1', daemon: 'crash-looping' } as const satisfies Spec;
const ONLINE = { build: '5.0.1', daemon: 'serving' } as const satisfies Spec;

/**
 * Returns the spec of a crash-looping member with the count and schema version of 5.0.1 but a different version label.
 */
function sameCountBuild(overrides: Partial<BinaryFacts> = {}): Spec {
  const defaults = { tracking: null, held: true, inCohort: false, disabled: false, broken: false };
  const snap: SnapFacts = { version: '5.2-x', revision: '901', ...defaults };
  const facts: Partial<MemberFacts> = {
    snap,
    binaries: [{ ...buildBinaryFacts('5.0.1'), revision: '901', ...overrides }],
  };
  return { daemon: 'crash-looping', facts };
}

describe('stale-counter', () => {
  test('lists each recorded count once in ascending order, and the extensions missing relative to the highest', () => {
    const finding = requireSingleFinding(
      { members: threeMemberSpecs(CRASH_LOOPING), rows: { m1: 340, m2: 318, m3: 340 } },
      'stale-counter',
    );
    expect(finding.title).toMatch(/all members run 5\.0\.1 \(313 API extensions\).* 318 and 340$/);
    expect(finding.cause).toContain('finds rows with 318 and 340');
    expect(finding.cause).toContain('lowered to 313');
    expect(finding.extensionsMissing).toHaveLength(27);
    const one = requireSingleFinding({ members: threeMemberSpecs(CRASH_LOOPING), rows: { m2: 318 } }, 'stale-counter');
    expect(one.cause).toContain('finds a row with 318 API');
  });

  test('gives only the count if the members have different version labels', () => {
    const members = threeMemberSpecs(CRASH_LOOPING, { m3: sameCountBuild() });
    expect(requireSingleFinding({ members, rows: 318 }, 'stale-counter').title).toContain(
      'run a build with 313 API extensions',
    );
  });

  test('puts one fatal log line first in the evidence and the others last', () => {
    const { evidence } = requireSingleFinding({ members: threeMemberSpecs(CRASH_LOOPING), rows: 318 }, 'stale-counter');
    expect(evidence.map(({ member, source }) => `${member} ${source}`)).toEqual([
      ...['m1 log', 'm1 row', 'm2 row', 'm3 row', 'm1 binary', 'm2 binary', 'm3 binary', 'm2 log', 'm3 log'],
    ]);
  });

  test('requires at least one member that is known to be down', () => {
    const unclear = { ...CRASH_LOOPING, daemon: 'waiting', facts: { ready: 'no-answer', log: [] } } as const;
    expect(
      listFindingKinds({ members: threeMemberSpecs(unclear, { m3: CRASH_LOOPING }), rows: 318, source: 'disk' }),
    ).toContain('stale-counter');
    expect(listFindingKinds({ members: threeMemberSpecs(unclear), rows: 318, source: 'disk' })).not.toContain(
      'stale-counter',
    );
  });

  test.each<readonly [string, ObservationSpec]>([
    ['rows are equal', { members: threeMemberSpecs(CRASH_LOOPING), rows: 313 }],
    ['rows are lower', { members: threeMemberSpecs(CRASH_LOOPING), rows: 306 }],
    [
      'builds differ',
      { members: threeMemberSpecs(CRASH_LOOPING, { m3: { build: '5.0.0', daemon: 'crash-looping' } }), rows: 318 },
    ],
    ['the database schema is newer', { members: threeMemberSpecs(CRASH_LOOPING), rows: 318, databaseSchema: 61 }],
    [
      'the higher row has a different schema version',
      { members: threeMemberSpecs(CRASH_LOOPING), rows: { m3: 318 }, row: { m3: { schema: 59 } } },
    ],
    [
      'the higher row belongs to an unconfigured member',
      { members: threeMemberSpecs(CRASH_LOOPING), rows: { m3: 318 }, row: { m3: { name: 'x' } } },
    ],
    [
      'the higher row is pending',
      { members: threeMemberSpecs(CRASH_LOOPING), rows: { m3: 318 }, row: { m3: { state: 'pending' } } },
    ],
    [
      'the higher row is evacuated',
      { members: threeMemberSpecs(CRASH_LOOPING), rows: { m3: 318 }, row: { m3: { state: 'evacuated' } } },
    ],
    ['the nodes table could not be read', { members: threeMemberSpecs(CRASH_LOOPING), rows: null }],
  ])('is not reported when %s', (_, spec) => {
    expect(listFindingKinds(spec)).not.toContain('stale-counter');
  });

  test("includes an evacuated row's count if another row blocks the start", () => {
    const spec: ObservationSpec = {
      members: threeMemberSpecs(CRASH_LOOPING),
      rows: { m2: 318, m3: 340 },
      row: { m3: { state: 'evacuated' } },
    };
    expect(requireSingleFinding(spec, 'stale-counter').title).toContain('318 and 340');
  });
});

describe('stale-counter-while-serving', () => {
  test('names the online and the failing members, and warns against restarts', () => {
    const spec: ObservationSpec = {
      members: threeMemberSpecs(CRASH_LOOPING, { m1: ONLINE, m2: ONLINE }),
      rows: { m3: 318 },
    };
    const finding = requireSingleFinding(spec, 'stale-counter-while-serving');
    expect(finding).toMatchObject({
      members: ['m3'],
      title: expect.stringMatching(/m1 and m2 are online with 313 .* records 318 for/),
    });
    expect(finding.cause).toMatch(/one row .* m3 cannot start.*Do not restart.* m1 and m2 would fail.*live database/);
    const two: ObservationSpec = {
      members: threeMemberSpecs(CRASH_LOOPING, { m1: ONLINE }),
      rows: { m2: 318, m3: 340 },
    };
    expect(requireSingleFinding(two, 'stale-counter-while-serving')).toMatchObject({
      members: ['m2', 'm3'],
      title: expect.stringMatching(/m1 is online with 313 .* records 318 and 340 for/),
    });
    expect(requireSingleFinding(two, 'stale-counter-while-serving').cause).toContain('2 rows');
    expect(requireSingleFinding(two, 'stale-counter-while-serving').extensionsMissing).toHaveLength(27);
  });

  test('names a member in an unclear state only if its own row is stale', () => {
    const unclear = { ...CRASH_LOOPING, daemon: 'waiting', facts: { ready: 'no-answer', log: [] } } as const;
    const members = threeMemberSpecs(ONLINE, { m3: unclear });
    expect(requireSingleFinding({ members, rows: { m3: 318 } }, 'stale-counter-while-serving').members).toEqual(['m3']);
    const other = threeMemberSpecs(ONLINE, { m2: CRASH_LOOPING, m3: unclear });
    expect(requireSingleFinding({ members: other, rows: { m2: 318 } }, 'stale-counter-while-serving').members).toEqual([
      'm2',
    ]);
  });

  test("names each member with a stale row, and each member blocked by another member's row", () => {
    const unclear = { ...CRASH_LOOPING, daemon: 'waiting', facts: { ready: 'no-answer', log: [] } } as const;
    const owners = threeMemberSpecs(ONLINE, { m2: CRASH_LOOPING, m3: unclear });
    expect(
      requireSingleFinding({ members: owners, rows: { m2: 318, m3: 318 } }, 'stale-counter-while-serving').members,
    ).toEqual(['m2', 'm3']);
    expect(
      summarizeSpecFindings({ members: threeMemberSpecs(ONLINE, { m2: CRASH_LOOPING }), rows: { m1: 318 } }),
    ).toEqual(['critical stale-counter-while-serving m2', 'critical latent-skew m1']);
  });

  test('yields to other findings when no member is known to be down', () => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({ build: '5.21.4' }), rows: { m3: 442 } })).toEqual([
      'critical latent-skew m3',
    ]);
    expect(summarizeSpecFindings({ members: threeMemberSpecs(ONLINE), rows: { m3: 318 } })).toEqual([
      'critical latent-skew m3',
    ]);
    expect(summarizeSpecFindings({ members: threeMemberSpecs(ONLINE), rows: { m3: 318 }, source: 'disk' })).toEqual([
      'warning probe-incomplete m1,m2,m3',
    ]);
    const unresponsive = { build: '5.0.1', daemon: 'waiting', facts: { ready: 'no-answer', log: [] } } as const;
    expect(summarizeSpecFindings({ members: threeMemberSpecs(unresponsive), rows: 318, source: 'disk' })).toEqual([
      'critical socket-missing m1,m2,m3',
    ]);
  });

  test.each<readonly [string, ObservationSpec]>([
    [
      'one of the online members still runs the newer build',
      { members: threeMemberSpecs(CRASH_LOOPING, { m1: { ...ONLINE, runs: '5.0.2' }, m2: ONLINE }), rows: 318 },
    ],
    ['all members are online', { members: threeMemberSpecs(ONLINE), rows: { m3: 318 } }],
    [
      'the nodes table comes from a dump on disk',
      { members: threeMemberSpecs(CRASH_LOOPING, { m1: ONLINE }), rows: 318, source: 'disk' },
    ],
    [
      'the only online member still runs the newer build',
      { members: threeMemberSpecs(CRASH_LOOPING, { m1: { ...ONLINE, runs: '5.0.2' } }), rows: 318 },
    ],
    [
      'all members have the upstream fix',
      { members: threeMemberSpecs({ build: '5.21.4', daemon: 'waiting' }, { m1: { daemon: 'serving' } }), rows: 442 },
    ],
  ])('is not reported when %s', (_, spec) => {
    expect(listFindingKinds(spec)).not.toContain('stale-counter-while-serving');
    expect(listFindingKinds(spec)).not.toContain('stale-counter');
  });
});

describe('self-healing-version', () => {
  const FIXED = { build: '5.21.4', daemon: 'waiting' } as const satisfies Spec;

  test('is reported when all members have the upstream fix, even with an unrecognized version label', () => {
    const spec: ObservationSpec = { members: threeMemberSpecs(FIXED), rows: 442 };
    expect(requireSingleFinding({ ...spec, source: 'disk' }, 'self-healing-version')).toMatchObject({
      severity: 'warning',
      title: expect.stringMatching(/run 5\.21\.4 \(433 API extensions\), which corrects .* 442/),
      extensionsMissing: [],
    });
    const unlabeled: Partial<MemberFacts> = {
      snap: aSnap({ version: 'git', revision: '38767', tracking: null }),
    };
    const partly = threeMemberSpecs(FIXED, { m3: { ...FIXED, facts: unlabeled } });
    expect(listFindingKinds({ members: partly, rows: 442, source: 'disk' })).toContain('self-healing-version');
    expect(listFindingKinds({ members: partly, rows: 442, source: 'disk' })).not.toContain('stale-counter');
  });

  test('is not reported for stale rows while members are online', () => {
    const members = threeMemberSpecs({ build: '5.21.4' });
    expect(listFindingKinds({ members, rows: { m3: 442 } })).not.toContain('self-healing-version');
  });

  test("reports one or several members that wait for the other members' builds", () => {
    const title = (spec: ObservationSpec): string => requireSingleFinding(spec, 'self-healing-version').title;
    const one = threeMemberSpecs({ build: '5.21.5' }, { m3: FIXED });
    expect(title({ members: one })).toContain('keeps m3 waiting');
    const two = threeMemberSpecs(FIXED, { m1: { build: '5.21.5', daemon: 'serving' } });
    expect(title({ members: two })).toContain('keeps m2 and m3 waiting');
  });

  test.each<readonly [string, ObservationSpec]>([
    ['without the upstream fix', { members: threeMemberSpecs({}, { m3: { build: '5.0.4', daemon: 'waiting' } }) }],
    ['that is online', { members: threeMemberSpecs({ build: '5.21.5' }, { m3: { build: '5.21.4' } }) }],
    [
      'that is crash-looping',
      { members: threeMemberSpecs({ build: '5.21.5' }, { m3: { build: '5.21.4', daemon: 'crash-looping' } }) },
    ],
    ['with the same build as the others', { members: threeMemberSpecs({ build: '5.21.4' }, { m3: FIXED }) }],
    ['in a single-member cluster', { members: [{ ...FIXED, name: 'm1' }] }],
  ])('is not reported for a member %s', (_, spec) => {
    expect(listFindingKinds(spec)).not.toContain('self-healing-version');
  });

  test('is reported alongside mixed builds in which other members crash', () => {
    const log = [logLine('behind_fatal', 'fatal', 'version is behind')];
    const members = threeMemberSpecs(FIXED, {
      m1: { build: '5.21.5', daemon: 'serving' },
      m2: { build: '5.21.3', daemon: 'crash-looping', facts: { log } },
    });
    expect(summarizeSpecFindings({ members })).toContain('info self-healing-version m3');
  });
});
