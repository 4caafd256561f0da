/** Tests the messages and evidence for snapd changes, missing refresh holds and leftover files on a host. */
import { describe, expect, test } from 'vitest';
import type { Leftovers, MemberFacts, SnapChange, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import {
  diagnoseSpec,
  requireSingleFinding,
  listFindingKinds,
  summarizeSpecFindings,
} from '../../../support/decisions/diagnosis.ts';
import type { MemberSpec } from '../../../support/observation/observation-spec.ts';
import { logLine, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { aSnap, NO_LEFTOVERS } from '../../../support/observation/member-facts.ts';
import { stagedMemberSpec } from '../../../support/observation/staged.ts';

type Spec = Omit<MemberSpec, 'name'>;

function buildLeftovers(overrides: Partial<Leftovers>): Leftovers {
  return { ...NO_LEFTOVERS, ...overrides };
}

function change(status: string, summary = 'Refresh "lxd" snap'): SnapChange {
  return { id: '7', status, summary, spawn: null };
}

function m2(
  facts: Partial<MemberFacts>,
  daemon: MemberSpec['daemon'] = 'serving',
): { readonly members: readonly MemberSpec[] } {
  return { members: threeMemberSpecs({}, { m2: { daemon, facts } }) };
}

describe('snapd changes', () => {
  test('treats only the active statuses as in progress', () => {
    const states = ['Do', 'Doing', 'Undo', 'Undoing', 'Wait', 'Abort', 'Done', 'Undone', 'Error', 'Hold', ''];
    expect(
      states.filter((status) => listFindingKinds(m2({ changes: [change(status)] })).includes('refresh-in-progress')),
    ).toEqual(['Do', 'Doing', 'Undo', 'Undoing', 'Abort']);
  });

  test.each([
    ['Refresh "lxd" snap from "5.0/stable" channel', true],
    ['Stop service lxd of snap "LXD"', true],
    ['Refresh snaps "core22", "lxd"', true],
    ['Auto-refresh 3 snaps', true],
    ['Refresh "core22" snap', false],
    ['Refresh "lxdx" snap', false],
  ])('decides whether the summary %j concerns LXD: %j', (summary, concerns) => {
    expect(listFindingKinds(m2({ changes: [change('Doing', summary)] })).includes('refresh-in-progress')).toBe(
      concerns,
    );
  });

  test('quotes only active LXD changes as evidence', () => {
    const changes = [
      change('Done'),
      change('Doing'),
      change('Doing', 'Refresh "core22" snap'),
      change('Do', 'Auto-refresh 3 snaps'),
    ];
    const finding = requireSingleFinding(m2({ changes }), 'refresh-in-progress');
    expect(finding).toMatchObject({
      severity: 'warning',
      members: ['m2'],
      title: expect.stringContaining('changing the LXD snap on m2'),
    });
    expect(finding.evidence.map(({ text }) => text)).toEqual([
      'change 7 Doing: Refresh "lxd" snap',
      'change 7 Do: Auto-refresh 3 snaps',
    ]);
  });

  test.each([
    ['serving', 'refresh-in-progress'],
    ['stopped', 'refresh-in-progress'],
    ['waiting', 'refresh-blocked-by-lxd'],
    ['crash-looping', 'refresh-blocked-by-lxd'],
  ] as const)('reports a change on a member that is %s as %s', (daemon, kind) => {
    const changing = { changes: [change('Doing')] };
    expect(listFindingKinds(m2(changing, daemon)).filter((one) => one.startsWith('refresh-'))).toEqual([kind]);
  });

  test('reports the snap check as unknown if the changes could not be listed', () => {
    expect(listFindingKinds(m2({ changes: null }))).toEqual(['check-incomplete']);
  });
});

describe('missing refresh hold', () => {
  const snap = (overrides: Partial<SnapFacts> = {}): SnapFacts => aSnap({ tracking: null, held: false, ...overrides });

  test('is reported for one or several members', () => {
    const one = requireSingleFinding(m2({ snap: snap({ tracking: '5.0/stable' }) }), 'auto-refresh-not-held');
    expect(one).toMatchObject({
      severity: 'info',
      title: expect.stringMatching(/not held on m2.*otherwise healthy/),
      evidence: [{ member: 'm2', text: 'not held, tracking 5.0/stable' }],
      next: expect.stringMatching(/on m2: hold prod$/),
    });
    expect(one.cause).toMatch(/not held on m2\. That member .*Nothing is wrong yet/);
    const several = requireSingleFinding(
      { members: threeMemberSpecs({ facts: { snap: snap() } }) },
      'auto-refresh-not-held',
    );
    expect(several.cause).toContain('Each member');
    expect(several.evidence[0]?.text).toBe('not held, tracking unknown');
  });

  test('mentions the risk to a recovery while a member is not online', () => {
    const members = threeMemberSpecs({ facts: { snap: snap() } }, { m3: { daemon: 'stopped', facts: {} } });
    expect(requireSingleFinding({ members }, 'auto-refresh-not-held').cause).toContain('during a recovery');
  });

  test('makes the hold due after a downgrade, but not while an upgrade is only staged', () => {
    const diagnose = (spec: Spec) => {
      const facts = { ...spec.facts, snap: snap({ version: '5.21.2-2f4ba6b', revision: '30131' }) };
      const { findings, remediation } = diagnoseSpec({
        members: threeMemberSpecs({ build: '5.21.2', ...spec, facts }),
      });
      return { severity: findings[0].severity, of: findings[0].says.of, isOptional: remediation[0].isOptional };
    };
    expect(diagnose({ kept: ['5.21.3'] })).toEqual({ severity: 'info', of: 'downgraded', isOptional: false });
    expect(diagnose(stagedMemberSpec('5.21.3'))).toEqual({ severity: 'info', of: 'free', isOptional: true });
  });

  test('is not reported if the snap could not be read', () => {
    expect(listFindingKinds(m2({ snap: null }))).not.toContain('auto-refresh-not-held');
  });
});

describe('leftovers', () => {
  test('quotes each patch file as evidence', () => {
    const evidenceTexts = (leftovers: Leftovers): readonly string[] =>
      requireSingleFinding(m2({ leftovers }), 'patch-left-over').evidence.map(({ text }) => text);
    expect(evidenceTexts(buildLeftovers({ patchGlobal: 'UPDATE\nnodes' }))).toEqual(['patch.global.sql: UPDATE nodes']);
    expect(evidenceTexts(buildLeftovers({ patchLocal: true }))).toEqual(['patch.local.sql exists']);
    expect(evidenceTexts(buildLeftovers({ patchGlobal: '', patchLocal: true }))).toEqual([
      'patch.global.sql:',
      'patch.local.sql exists',
    ]);
    expect(listFindingKinds(m2({ leftovers: buildLeftovers({}) }))).toEqual(['in-step']);
  });

  test('detects a recovery tarball from the file or from a recent log line', () => {
    const line = logLine('recovery_tarball', 'info', 'Recovery tarball found');
    const evidenceTexts = (spec: Spec): readonly string[] => {
      const members = threeMemberSpecs({}, { m2: spec });
      if (!listFindingKinds({ members }).includes('recovery-tarball')) return [];
      return requireSingleFinding({ members }, 'recovery-tarball').evidence.map(
        ({ source, text }) => `${source} ${text}`,
      );
    };
    const file = buildLeftovers({ recoveryTarball: true });
    expect(evidenceTexts({ facts: { leftovers: file } })).toEqual(['snap lxd_recovery_db.tar.gz exists']);
    expect(evidenceTexts({ daemon: 'waiting', facts: { log: [line] } })).toEqual(['log Recovery tarball found']);
    expect(evidenceTexts({ daemon: 'waiting', facts: { leftovers: file, log: [line] } })).toEqual([
      'snap lxd_recovery_db.tar.gz exists',
      'log Recovery tarball found',
    ]);
    expect(evidenceTexts({ facts: { log: [line] } })).toEqual([]);
    expect(
      evidenceTexts({ daemon: 'waiting', facts: { log: [{ ...line, at: (line.at ?? 0) - 15 * 60_000 }] } }),
    ).toEqual([]);
    expect(evidenceTexts({ daemon: 'waiting', facts: { log: [], leftovers: null } })).toEqual([]);
  });

  test('reports a debug binary for one or several members', () => {
    const leftovers = buildLeftovers({ lxdDebug: true });
    const one = requireSingleFinding(m2({ leftovers }), 'lxd-debug');
    expect(one.title).toMatch(/lxd\.debug .* on m2$/);
    expect(one.evidence[0]?.text).toBe('lxd.debug exists; running /snap/lxd/502/bin/lxd');
    const all = requireSingleFinding(
      { members: threeMemberSpecs({ facts: { leftovers, process: null, api: null } }) },
      'lxd-debug',
    );
    expect(all.title).toMatch(/lxd\.debug .* on m1, m2 and m3$/);
    expect(all.evidence[0]?.text).toBe('lxd.debug exists; running unknown');
  });

  test.each([
    [5, ['warning extension-bump-env m2']],
    [-1, ['warning extension-bump-env m2']],
    [0, []],
    [null, []],
  ])('handles an API extension bump of %j', (extensionBump, expected) => {
    const found = summarizeSpecFindings({ ...m2({ extensionBump }), rows: { m2: 318 + (extensionBump ?? 0) } });
    expect(found.filter((one) => one.includes('extension-bump-env'))).toEqual(expected);
  });

  test('shows the value of the API extension bump', () => {
    expect(requireSingleFinding(m2({ extensionBump: 5 }), 'extension-bump-env').evidence).toMatchObject([
      { member: 'm2', text: 'LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS=5' },
    ]);
  });
});
