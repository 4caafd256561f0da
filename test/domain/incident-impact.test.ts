import { describe, expect, test } from 'vitest';
import { findUnreportedImpact, isWorseImpact } from '../../src/domain/incident/incident-impact.ts';
import { NO_IMPACT, toInstanceGroup } from '../../src/domain/cluster/impact.ts';

describe('the impact of an incident', () => {
  const impact = (groups) => ({
    ...NO_IMPACT,
    ...Object.fromEntries(Object.entries(groups).map(([group, names]) => [group, toInstanceGroup(names)])),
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
