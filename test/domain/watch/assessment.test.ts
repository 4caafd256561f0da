/** Tests monitoring assessments against real diagnoses of whole clusters instead of handwritten findings. */
import { describe, expect, test } from 'vitest';
import { diagnose } from '../../../src/advice/triage.ts';
import { assessDiagnosis, type Assessment } from '../../../src/domain/watch/assessment.ts';
import type { ObservationSpec } from '../../support/observation/observation-spec.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { toProblemKey } from '../../../src/domain/observation/known-problems.ts';

function assess(spec: ObservationSpec): Assessment {
  const result = buildObservation(spec);
  return assessDiagnosis(diagnose(result, RELEASES), result.endedAt);
}

const kinds = (alerts: Assessment['out']): readonly string[] => alerts.map(({ kind }) => kind);

describe('the assessment of a three-member cluster', () => {
  test('reports nothing if the cluster is healthy', () => {
    expect(assess({ members: threeMemberSpecs({}) })).toMatchObject({
      out: [],
      warnings: [],
      rolling: null,
      complete: true,
    });
  });

  test('reports version skew, not a rolling refresh, if a downgraded member crash-loops', () => {
    const result = assess({
      members: threeMemberSpecs({}, { m3: { build: '5.0.1', daemon: 'crash-looping' } }),
      rows: 318,
    });
    expect(kinds(result.out)).toContain('mixed-binaries');
    expect(result).toMatchObject({ rolling: null, anyServes: true });
  });

  test('reports a rolling refresh if one upgraded member is waiting', () => {
    const result = assess({
      members: threeMemberSpecs({ build: '5.0.1' }, { m1: { build: '5.0.2', daemon: 'waiting' } }),
      rows: { m1: 318, m2: 313, m3: 313 },
    });
    expect(result.rolling).toEqual({ waiting: ['m1'], waitingFor: ['m2', 'm3'] });
    expect(kinds(result.out)).toContain('upgrade-waiting');
  });

  test('reports a rolling refresh if two upgraded members are waiting for an online member', () => {
    const result = assess({
      members: threeMemberSpecs({ build: '5.0.2', daemon: 'waiting' }, { m1: { build: '5.0.1', daemon: 'serving' } }),
      rows: { m1: 313, m2: 318, m3: 318 },
    });
    expect(result.rolling).toEqual({ waiting: ['m2', 'm3'], waitingFor: ['m1'] });
  });

  test('reports a warning but no incident if all members are online with different binaries', () => {
    const result = assess({ members: threeMemberSpecs({}, { m3: { build: '5.0.1', runs: '5.0.2' } }), rows: 318 });
    expect(result.out).toEqual([]);
    expect(result.warnings.length).toBeGreaterThan(0);
  });

  test('is incomplete if a member is unreachable', () => {
    expect(assess({ members: threeMemberSpecs({}, { m2: { reach: UNREACHABLE } }) })).toMatchObject({
      complete: false,
    });
  });

  test('reports a missing refresh hold under the same key for one member as for three', () => {
    const snap = { version: '5.0.2', revision: '502', tracking: '5.0/stable', held: false, inCohort: false };
    const facts = { snap: { ...snap, disabled: false, broken: false } };
    const one = assess({ members: threeMemberSpecs({}, { m1: { facts } }) });
    const all = assess({ members: threeMemberSpecs({ facts }) });
    for (const { warnings } of [one, all])
      expect(warnings.flatMap(({ conditions }) => conditions.map(toProblemKey))).toContain('auto-refresh-not-held');
  });

  test('reports an incident before any restart if the recorded counts were changed manually', () => {
    expect(kinds(assess({ members: threeMemberSpecs({}), rows: 313 }).out)).toContain('latent-skew');
  });
});
