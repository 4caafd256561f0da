import { describe, expect, test } from 'vitest';
import { CHECK_IDS } from '../../src/domain/enums/check-ids.ts';
import { findUnreportedImpact, isWorseImpact, mergeImpacts } from '../../src/domain/incident/incident-impact.ts';
import { NO_IMPACT, toInstanceGroup } from '../../src/domain/message-params/impact.ts';
import { getFindingOutcome } from '../../src/domain/timeline/finding-history.ts';

/** Each member passes the checks before the one that is named, or all of them. */
const checks = (failing: Record<string, string | null>) =>
  Object.entries(failing).map(([member, first]) => ({
    member,
    results: CHECK_IDS.map((check, at) => ({
      check,
      state: first === null || at < CHECK_IDS.indexOf(first) ? 'passed' : 'blocked',
    })),
  }));
const finding = (kind, members, own?) => ({ kind, members, title: kind, checks: own });

describe('a finding that a probe no longer reports', () => {
  const unreachable = finding('member-unreachable', ['m2', 'm3']);

  test.each([
    ['both members respond', [], { m1: null, m2: null, m3: 'daemon' }, 'cleared'],
    ['they were declared dead', [finding('declared-dead', ['m2', 'm3'])], { m1: null, m2: 'ssh', m3: 'ssh' }, 'hidden'],
    ['only one is back', [finding('member-unreachable', ['m3'])], { m1: null, m2: null, m3: 'ssh' }, 'hidden'],
    ['one was removed and the other is back', [], { m1: null, m3: null }, 'dropped'],
  ])('unreachable members: if %s', (_, findings, failing, outcome) => {
    expect(getFindingOutcome(unreachable, { findings, checks: checks(failing) })).toBe(outcome);
  });

  test('stays open while an earlier check hides its own', () => {
    const skew = finding('stale-counter', ['m1'], ['versions']);
    expect(getFindingOutcome(skew, { findings: [], checks: checks({ m1: 'daemon' }) })).toBe('hidden');
    expect(getFindingOutcome(skew, { findings: [], checks: checks({ m1: 'storage' }) })).toBe('cleared');
  });

  test('needs a database that responds if it belongs to no check', () => {
    const stopped = finding('instance-left-stopped', ['m1'], []);
    expect(getFindingOutcome(stopped, { findings: [], checks: checks({ m1: 'quorum' }) })).toBe('hidden');
    expect(getFindingOutcome(stopped, { findings: [], checks: checks({ m1: null }) })).toBe('cleared');
  });

  test('has not ended if it has only spread to more members', () => {
    const probe = { findings: [finding('held-elsewhere', ['m1', 'm2'])], checks: checks({ m1: null, m2: null }) };
    expect(getFindingOutcome(finding('held-elsewhere', ['m1']), probe)).toBe('hidden');
  });
});

describe('the impact of an incident', () => {
  const impact = (groups) => ({
    ...NO_IMPACT,
    ...Object.fromEntries(Object.entries(groups).map(([group, names]) => [group, toInstanceGroup(names)])),
  });

  test('counts each instance once, under the worst that happened to it', () => {
    const impacts = [impact({ unknown: ['db2', 'db3'], unmanaged: ['db1'] }), impact({ down: ['db2'] }), NO_IMPACT];
    expect(mergeImpacts(impacts).impact).toEqual(impact({ down: ['db2'], unknown: ['db3'], unmanaged: ['db1'] }));
  });

  test('keeps the count of instances whose names were cut', () => {
    const names = Array.from({ length: 500 }, (_, at) => `web${at}`);
    expect(mergeImpacts([impact({ down: names }), impact({ down: names.slice(0, 2) })]).impact.down.count).toBe(500);
  });

  test('names a host instead of its instances only until a probe has named those', () => {
    const unlisted = { ...impact({ unmanaged: ['db1'] }), unlisted: ['m2'] };
    expect(mergeImpacts([unlisted, NO_IMPACT]).impact).toEqual(unlisted);
    expect(mergeImpacts([unlisted, impact({ down: ['db2'] })]).impact).toEqual(
      impact({ down: ['db2'], unmanaged: ['db1'] }),
    );
  });

  test('is worse only if an instance is newly affected', () => {
    const before = impact({ down: ['db2', 'db3'] });
    expect(isWorseImpact(before, impact({ down: ['db3'] }))).toBe(false);
    expect(isWorseImpact(before, impact({ down: ['db1'] }))).toBe(true);
  });

  test('is reported by the first alert, unless the thread has it already', () => {
    const says = [{ code: 'impact', ...impact({ down: ['db3'] }) }];
    const alert = (sequence) => ({ sequence, incident: 'i1', kind: 'watch-said', says: [{ code: 'trouble' }] });
    const entries = (incident) => [{ sequence: 1, incident, kind: 'note', says }, alert(2), alert(3)];
    expect(findUnreportedImpact(entries(null), alert(2))).toMatchObject({ down: { names: ['db3'] } });
    expect(findUnreportedImpact(entries(null), alert(3))).toBeNull();
    expect(findUnreportedImpact(entries('i1'), alert(2))).toBeNull();
  });
});
