/**
 * Tests when an unreachable member's row in the nodes table blocks the other members, and which remediation is
 * suggested.
 */
import { LONG_SILENT } from '../../../support/observation/dead-members.ts';
import { describe, expect, test } from 'vitest';
import type { SnapFacts } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, listFindingKinds } from '../../../support/decisions/diagnosis.ts';
import type { MemberSpec, ObservationSpec } from '../../../support/observation/observation-spec.ts';
import { NOW, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';

const UNREACHABLE_MEMBER = { reach: UNREACHABLE } as const;

/** Returns three members of one build, crash-looping by default. m3 is unreachable. */
function withUnreachableM3(
  build: MemberSpec['build'] = '5.0.1',
  daemon: MemberSpec['daemon'] = 'crash-looping',
): readonly MemberSpec[] {
  return threeMemberSpecs({ ...(build === undefined ? {} : { build }), daemon }, { m3: UNREACHABLE_MEMBER });
}

describe('nodes table row of an unreachable member', () => {
  test('reports that a higher count makes the others exit, and suggests break-glass', () => {
    const higher: ObservationSpec = { members: withUnreachableM3(), rows: { m1: 313, m2: 313, m3: 318 } };
    const spec = { ...higher, row: { m3: { heartbeatMs: NOW - 3_600_000 } } };
    const finding = requireSingleFinding(spec, 'dead-row-blocks');
    expect(finding).toMatchObject({
      severity: 'critical',
      members: ['m3'],
      title: expect.stringMatching(/unreachable member m3: .* 318 .* 313$/),
      next: expect.stringMatching(
        /^Bring m3 back\. Only if m3 is gone for good: recover prod --strategy unblock-dead-row$/,
      ),
    });
    // Break-glass is refused, and so not suggested, if the member sent a heartbeat within the last minute.
    expect(requireSingleFinding(higher, 'dead-row-blocks').next).toMatch(/network.*: doctor$/);
    expect(finding.cause).toMatch(/keeps m1 and m2 from .*: each .* exits\./);
    expect(finding.cause).toContain('only if m3 will never return');
    expect(finding.evidence.map(({ member, source }) => `${member} ${source}`)).toEqual([
      ...['m1 row', 'm2 row', 'm3 row', 'm1 binary', 'm2 binary', 'm1 log', 'm2 log'],
    ]);
  });

  test('reports that a lower count makes the others wait', () => {
    const spec: ObservationSpec = { members: withUnreachableM3('5.0.2', 'waiting'), rows: { m3: 313 }, source: 'live' };
    expect(requireSingleFinding(spec, 'dead-row-blocks').cause).toContain('each waits');
  });

  test('warns that only restarting members are blocked while the others are online', () => {
    const finding = requireSingleFinding(
      { members: threeMemberSpecs({}, { m3: UNREACHABLE_MEMBER }), rows: { m3: 336 }, row: { m3: LONG_SILENT } },
      'dead-row-blocks',
    );
    expect(finding).toMatchObject({
      severity: 'warning',
      next: expect.stringMatching(/^Bring m3 back\. Only if m3 is gone for good: remove prod m3$/),
    });
    expect(finding.cause).toMatch(/Any member that restarts .* exits\./);
    const oneCrashing = threeMemberSpecs({}, { m2: { daemon: 'crash-looping' }, m3: UNREACHABLE_MEMBER });
    expect(requireSingleFinding({ members: oneCrashing, rows: { m3: 336 } }, 'dead-row-blocks').cause).toMatch(
      /keeps m2 from .*: it .* exits\./,
    );
  });

  test('reports that a higher count makes builds with the upstream fix wait, even with an unrecognized version label', () => {
    const fixed: ObservationSpec = {
      members: withUnreachableM3('5.21.4', 'waiting'),
      rows: { m3: 442 },
      source: 'disk',
    };
    expect(requireSingleFinding(fixed, 'dead-row-blocks').cause).toContain('each waits');
    const defaults = { tracking: null, held: true, inCohort: false, disabled: false, broken: false };
    const snap: SnapFacts = { version: 'git-1', revision: '38767', ...defaults };
    const members = threeMemberSpecs(
      { build: '5.21.4', daemon: 'waiting' },
      { m2: { build: '5.21.4', daemon: 'waiting', facts: { snap } }, m3: UNREACHABLE_MEMBER },
    );
    expect(requireSingleFinding({ members, rows: { m3: 442 }, source: 'disk' }, 'dead-row-blocks').cause).toContain(
      'each waits',
    );
  });

  test('reports two unreachable members together and does not suggest break-glass', () => {
    const members = threeMemberSpecs(
      { build: '5.0.1', daemon: 'crash-looping' },
      { m2: UNREACHABLE_MEMBER, m3: UNREACHABLE_MEMBER },
    );
    const finding = requireSingleFinding({ members, rows: { m1: 313, m2: 306, m3: 318 } }, 'dead-row-blocks');
    expect(finding.title).toMatch(/unreachable members m2 and m3: .* 306 and 318 .* 313$/);
    expect(finding.cause).toContain('only if m2 and m3 will never return');
    expect(finding.cause).toMatch(/keeps m1 from .*: it .* exits\./);
    expect(finding.next).toMatch(/^Bring m2 and m3 back.*: status prod$/);
  });

  test.each<readonly [string, ObservationSpec]>([
    [
      'every member responded',
      { members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }), rows: { m3: 318 } },
    ],
    ['the row matches the others', { members: withUnreachableM3(), rows: 313 }],
    ['the row of a reachable member also differs', { members: withUnreachableM3(), rows: { m2: 306, m3: 318 } }],
    [
      'the count of a reachable member is unknown',
      {
        members: threeMemberSpecs(
          {},
          { m2: { facts: { binaries: [], api: null, process: null, snap: null } }, m3: UNREACHABLE_MEMBER },
        ),
        rows: { m3: 336 },
      },
    ],
    [
      'the reachable members have different builds',
      { members: threeMemberSpecs({}, { m2: { build: '5.0.1' }, m3: UNREACHABLE_MEMBER }), rows: { m3: 336 } },
    ],
    [
      'a member still runs a different build',
      { members: threeMemberSpecs({}, { m2: { runs: '5.0.1' }, m3: UNREACHABLE_MEMBER }), rows: { m3: 336 } },
    ],
    [
      'the row is evacuated',
      { members: withUnreachableM3(), rows: { m1: 313, m2: 313, m3: 318 }, row: { m3: { state: 'evacuated' } } },
    ],
    ['the nodes table could not be read', { members: withUnreachableM3(), rows: null }],
  ])('is not reported when %s', (_, spec) => {
    expect(listFindingKinds(spec)).not.toContain('dead-row-blocks');
  });
});
