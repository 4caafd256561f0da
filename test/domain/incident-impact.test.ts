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

  test('is reported by the next alert, unless the card or the thread has just named it', () => {
    const alert = (sequence) => ({ sequence, incident: 'i1', kind: 'watch-said', says: [{ code: 'trouble' }] });
    const find = (sequence, incident, more = {}) => {
      const says = [{ code: 'impact', isWorse: true, ...impact({ down: ['db3'] }), ...more }];
      return findUnreportedImpact([{ sequence: 1, incident, kind: 'note', says }, alert(2), alert(3)], alert(sequence));
    };
    expect(find(2, 'i1', { isImplied: true })).toMatchObject({ down: { names: ['db3'] } });
    expect(find(3, 'i1', { isImplied: true })).toBeNull();
    expect(find(2, null, { isImplied: true })).toBeNull();
    expect(find(2, 'i1')).toBeNull();
  });
});
