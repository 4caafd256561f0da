/** Tests findings about current and past snapd changes to LXD, including each change's ID, age and outcome. */
import { describe, expect, test } from 'vitest';
import type { MemberFacts, SnapChange } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import { NOW, buildObservation, threeMemberSpecs } from '../../../support/observation/observation.ts';
import type { DaemonState } from '../../../support/observation/observation-spec.ts';
import {
  getPlannedRefusalCodes,
  downgradedOne,
  planAndFormat,
  requirePlan,
} from '../../../support/decisions/planning.ts';

const HOUR = 3_600_000;

function buildChange(status: string, overrides: Partial<SnapChange> = {}): SnapChange {
  return { id: '12', status, summary: 'Refresh "lxd" snap', spawn: 'yesterday at 20:10 UTC', ...overrides };
}

function withFacts(facts: Partial<MemberFacts>, daemon: DaemonState = 'serving') {
  return { members: threeMemberSpecs({}, { m2: { facts, daemon } }) };
}

describe('snapd change in progress', () => {
  test('reports a recent change as in progress and an old one as stuck', () => {
    const recent = requireSingleFinding(
      withFacts({ changes: [buildChange('Doing', { begun: NOW - 60_000 })] }),
      'refresh-in-progress',
    );
    expect(recent.title).toContain('changing the LXD snap on m2');
    const old = requireSingleFinding(
      withFacts({ changes: [buildChange('Doing', { begun: NOW - 13 * HOUR })] }),
      'refresh-in-progress',
    );
    expect(old.title).toMatch(/stuck on m2: change 12 .* 13 h/);
    expect(old.next).toContain('sudo snap abort 12');
  });

  test('reports a change that snapd is undoing as a rollback', () => {
    const { title } = requireSingleFinding(withFacts({ changes: [buildChange('Undoing')] }), 'refresh-in-progress');
    expect(title).toMatch(/reverting .* on m2/);
  });

  test('reports how long a refresh has kept LXD stopped', () => {
    const spec = withFacts({ changes: [buildChange('Doing', { begun: NOW - 13 * HOUR })] }, 'stopped');
    expect(requireSingleFinding(spec, 'refresh-in-progress').title).toContain('stopped on m2: 13 h so far');
  });

  test('reports a change that waits for a reboot without blocking recovery', () => {
    const changes = [buildChange('Wait', { summary: 'Auto-refresh snaps' })];
    expect(summarizeSpecFindings(withFacts({ changes }))).toEqual(['info reboot-due m2', 'info in-step m1,m2,m3']);
    const all = { m1: { facts: { changes } }, m2: { facts: { changes } }, m3: { facts: { changes } } };
    expect(getPlannedRefusalCodes(planAndFormat(downgradedOne(all)))).toEqual([]);
  });
});

describe('failed refresh', () => {
  const changes = [
    buildChange('Done', { id: '11' }),
    buildChange('Error', { ended: NOW - 2 * HOUR, error: 'cannot run hook "configure"' }),
    buildChange('Done', { id: '13', summary: 'Running service command' }),
  ];

  test("is reported with snapd's error if it left a member on an older version", () => {
    const members = threeMemberSpecs({}, { m2: { build: '5.0.1', facts: { changes } } });
    const finding = requireSingleFinding({ members }, 'refresh-failed');
    expect(finding.title).toMatch(/m2 failed: .*change 12/);
    expect(finding.cause).toContain('2 h ago');
    expect(finding.evidence.map(({ text }) => text)).toContain('cannot run hook "configure"');
  });

  test('is not reported after a later successful refresh or if all members have the same version', () => {
    expect(listFindingKinds(withFacts({ changes }))).toEqual(['in-step']);
    const later = [...changes, buildChange('Done', { id: '14' })];
    expect(
      listFindingKinds({ members: threeMemberSpecs({}, { m2: { build: '5.0.1', facts: { changes: later } } }) }),
    ).not.toContain('refresh-failed');
  });

  test('produces a warning in a plan that refreshes that member again', () => {
    const [first] = requirePlan(planAndFormat(downgradedOne({ m3: { facts: { changes } } }))).warnings;
    expect(first).toMatch(/m3 failed.*snap change 12/);
    expect(requirePlan(planAndFormat(downgradedOne({ m1: { facts: { changes } } }))).warnings.join()).not.toContain(
      'failed',
    );
  });
});

describe('snap hold and health', () => {
  const snap = buildObservation({ members: threeMemberSpecs({}) }).members[0]!.facts!.snap!;

  test('reports a refresh hold that expires soon, but not a long one', () => {
    const spec = withFacts({ snap: { ...snap, held: true, heldUntil: NOW + HOUR } });
    expect(summarizeSpecFindings(spec)).toEqual(['info auto-refresh-not-held m2']);
    expect(requireSingleFinding(spec, 'auto-refresh-not-held').title).toContain('expires at Mon 23 Nov 05:40 UTC');
    expect(listFindingKinds(withFacts({ snap: { ...snap, held: true, heldUntil: NOW + 900 * HOUR } }))).toEqual([
      'in-step',
    ]);
  });

  test('names the missing mount unit of a broken snap', () => {
    const broken = { ...snap, broken: true, brokenWhy: 'cannot find "snap.yaml"' };
    const finding = requireSingleFinding(withFacts({ snap: broken }), 'unit-failed-or-disabled');
    expect(finding.title).toContain('m2 as broken');
    expect(finding.next).toContain(`snap-lxd-${snap.revision}.mount`);
    expect(finding.evidence[0]?.text).toContain('cannot find "snap.yaml"');
  });

  test('reports disabled sockets while LXD is still online', () => {
    const unit = buildObservation({ members: threeMemberSpecs({}) }).members[0]!.facts!.unit!;
    const spec = withFacts({ unit: { ...unit, unitFileState: 'disabled' } });
    expect(summarizeSpecFindings(spec)).toEqual(['info unit-failed-or-disabled m2']);
    expect(requireSingleFinding(spec, 'unit-failed-or-disabled').next).toContain(
      'systemctl enable snap.lxd.daemon.unix.socket',
    );
  });
});
