/** What snapd does to LXD and has tried: with its number, its age and its outcome. */
import { describe, expect, test } from 'vitest';
import type { MemberFacts, SnapChange } from '../../../src/domain/observation/observation.ts';
import { findingOf, kindsOf, summaryOf } from '../../support/diagnosing.ts';
import { NOW, observationOf, three } from '../../support/observation.ts';
import type { DaemonState } from '../../support/observation-spec.ts';
import { codesOf, downgradedOne, plan, requirePlan } from '../../support/planning.ts';

const HOUR = 3_600_000;

function changeOf(status: string, more: Partial<SnapChange> = {}): SnapChange {
  return { id: '12', status, summary: 'Refresh "lxd" snap', spawn: 'yesterday at 20:10 UTC', ...more };
}

function withFacts(facts: Partial<MemberFacts>, daemon: DaemonState = 'serving') {
  return { members: three({}, { m2: { facts, daemon } }) };
}

describe('a change under way', () => {
  test('is told to be waited for while it is young, and to be looked into when it hangs', () => {
    const young = findingOf(
      withFacts({ changes: [changeOf('Doing', { begun: NOW - 60_000 })] }),
      'refresh-in-progress',
    );
    expect(young.title).toBe('snapd is changing LXD on m2 right now');
    const old = findingOf(
      withFacts({ changes: [changeOf('Doing', { begun: NOW - 13 * HOUR })] }),
      'refresh-in-progress',
    );
    expect(old.title).toBe('snapd has been at a change of LXD on m2 for 13 h and does not end it (change 12)');
    expect(old.way.act).toContain('sudo snap abort 12');
  });

  test('that snapd takes back is called so', () => {
    const { title } = findingOf(withFacts({ changes: [changeOf('Undoing')] }), 'refresh-in-progress');
    expect(title).toBe('snapd is putting the LXD of before back on m2 right now');
  });

  test('that has stopped LXD says for how long', () => {
    const spec = withFacts({ changes: [changeOf('Doing', { begun: NOW - 13 * HOUR })] }, 'stopped');
    expect(findingOf(spec, 'refresh-in-progress').title).toContain('in the middle of a refresh, for 13 h');
  });

  test('that waits for a reboot is done: it is said, and keeps no recovery back', () => {
    const changes = [changeOf('Wait', { summary: 'Auto-refresh snaps' })];
    expect(summaryOf(withFacts({ changes }))).toEqual(['info reboot-due m2']);
    const all = { m1: { facts: { changes } }, m2: { facts: { changes } }, m3: { facts: { changes } } };
    expect(codesOf(plan(downgradedOne(all)))).toEqual([]);
  });
});

describe('a refresh that failed', () => {
  const changes = [
    changeOf('Done', { id: '11' }),
    changeOf('Error', { ended: NOW - 2 * HOUR, error: 'cannot run hook "configure"' }),
    changeOf('Done', { id: '13', summary: 'Running service command' }),
  ];

  test('is said where it left a member behind, with what snapd said of it', () => {
    const members = three({}, { m2: { build: '5.0.1', facts: { changes } } });
    const finding = findingOf({ members }, 'refresh-failed');
    expect(finding.title).toBe(
      'The last refresh of LXD on m2 failed, and snapd put back what was there before (change 12)',
    );
    expect(finding.cause).toContain('2 h ago');
    expect(finding.evidence.map(({ text }) => text)).toContain('cannot run hook "configure"');
  });

  test('is no news once the next one went well, or where all have the same', () => {
    expect(kindsOf(withFacts({ changes }))).toEqual(['in-step']);
    const later = [...changes, changeOf('Done', { id: '14' })];
    expect(kindsOf({ members: three({}, { m2: { build: '5.0.1', facts: { changes: later } } }) })).not.toContain(
      'refresh-failed',
    );
  });

  test('is named before a plan that asks for it again', () => {
    const [first] = requirePlan(plan(downgradedOne({ m3: { facts: { changes } } }))).warnings;
    expect(first).toMatch(/^snapd's last refresh of m3 failed.*snap change 12$/);
    expect(requirePlan(plan(downgradedOne({ m1: { facts: { changes } } }))).warnings.join()).not.toContain('failed');
  });
});

describe('what snapd may do next', () => {
  const snap = observationOf({ members: three({}) }).members[0]!.facts!.snap!;

  test('a hold that ends soon is no hold for the next days; one that ends late is', () => {
    const spec = withFacts({ snap: { ...snap, held: true, heldUntil: NOW + HOUR } });
    expect(summaryOf(spec)).toEqual(['info auto-refresh-not-held m2']);
    expect(findingOf(spec, 'auto-refresh-not-held').title).toContain('held only until 2026-11-23 05:40Z');
    expect(kindsOf(withFacts({ snap: { ...snap, held: true, heldUntil: NOW + 900 * HOUR } }))).toEqual(['in-step']);
  });

  test('a broken snap names the mount that is missing', () => {
    const broken = { ...snap, broken: true, brokenWhy: 'cannot find "snap.yaml"' };
    const finding = findingOf(withFacts({ snap: broken }), 'unit-failed-or-disabled');
    expect(finding.title).toBe('snapd calls the LXD snap on m2 broken');
    expect(finding.way.act).toContain(`snap-lxd-${snap.revision}.mount`);
    expect(finding.evidence[0]?.text).toContain('cannot find "snap.yaml"');
  });

  test('sockets that are disabled under an LXD that serves are said before the reboot', () => {
    const unit = observationOf({ members: three({}) }).members[0]!.facts!.unit!;
    const spec = withFacts({ unit: { ...unit, unitFileState: 'disabled' } });
    expect(summaryOf(spec)).toEqual(['info unit-failed-or-disabled m2']);
    expect(findingOf(spec, 'unit-failed-or-disabled').way.act).toContain(
      'systemctl enable snap.lxd.daemon.unix.socket',
    );
  });
});
