import { describe, expect, test } from 'vitest';
import { checkVersionChange } from '../../../../src/domain/diagnosis/version-change/check-version-change.ts';
import { diagnose } from '../../../../src/advice/triage.ts';
import { formatCheckReason } from '../../../../src/messages/check-reasons.ts';
import type { ObservationSpec } from '../../../support/observation/observation-spec.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { SNAP_LXD } from '../../../../src/domain/observation/packaging.ts';

function check(spec: ObservationSpec, to: string) {
  const observation = buildObservation(spec);
  const result = checkVersionChange(observation, diagnose(observation, RELEASES), RELEASES, to);
  return { ...result, reasons: result.reasons.map((one) => formatCheckReason(one, SNAP_LXD)) };
}

const HEALTHY: ObservationSpec = { members: threeMemberSpecs({ kept: ['5.0.1'] }) };

describe('version change check', () => {
  test('rates an upgrade within the series as safe, with all members in parallel', () => {
    expect(check(HEALTHY, '5.0.4')).toMatchObject({
      to: '5.0.4',
      verdict: 'safe',
      count: 340,
      schema: 60,
      fixedIn: null,
      order: ['m1', 'm2', 'm3'],
    });
  });

  test('rates a downgrade to a version without the upstream fix as unsafe, and suggests a planned downgrade', () => {
    const result = check({ members: threeMemberSpecs({ build: '5.21.4' }) }, '5.21.3');
    expect(result).toMatchObject({ verdict: 'unsafe', count: 402, schema: 73, fixedIn: '5.21.4', order: [] });
    expect(result.reasons.join(' ')).toContain('upgrade prod --to');
  });

  test('does not suggest a planned downgrade across tracks or to an older schema', () => {
    const across = check({ members: threeMemberSpecs({ build: '5.21.3' }) }, '6.1');
    expect(across.reasons.join(' ')).not.toContain('planned-downgrade');
    const below = check({ members: threeMemberSpecs({}), databaseSchema: 61 }, '5.0.1');
    expect(below.reasons.join(' ')).not.toContain('planned-downgrade');
  });

  test('rates a downgrade to a version with the upstream fix as safe', () => {
    const result = check({ members: threeMemberSpecs({ build: '5.21.5' }) }, '5.21.4');
    expect(result).toMatchObject({ verdict: 'safe', fixedIn: '5.21.4' });
    expect(result.reasons.join(' ')).toContain('Clients lose 9 API extensions');
  });

  test('compares the target with the recorded count, not the installed one', () => {
    const spec = { members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }), rows: 318 } as const;
    expect(check(spec, '5.0.2').verdict).toBe('safe');
    expect(check(spec, '5.0.1').verdict).toBe('unsafe');
  });

  test('rates a target with an older schema as unsafe', () => {
    const result = check({ members: threeMemberSpecs({ build: '6.6' }) }, '6.5');
    expect(result.verdict).toBe('unsafe');
    expect(result.reasons[0]).toContain('schema 78');
  });

  test('uses the database schema version when it is newer than those in the nodes table', () => {
    expect(check({ members: threeMemberSpecs({}), databaseSchema: 61 }, '5.0.4').verdict).toBe('unsafe');
  });

  test('rates a downgrade across tracks as unsafe and an upgrade across tracks as unknown', () => {
    expect(check({ members: threeMemberSpecs({ build: '5.21.3' }) }, '6.1')).toMatchObject({ verdict: 'unsafe' });
    expect(check(HEALTHY, '5.21.3')).toMatchObject({ verdict: 'unknown', count: 402, schema: 73, fixedIn: '5.21.4' });
  });

  test('reports a newer schema with fewer extensions as inconsistent', () => {
    expect(check(HEALTHY, '5.4').reasons.join(' ')).toContain('inconsistent');
  });

  test('reads the facts of a retained revision from its binary', () => {
    expect(check(HEALTHY, '501')).toMatchObject({ to: '501', verdict: 'unsafe', count: 313, schema: 60 });
    const back = {
      members: threeMemberSpecs({ build: '5.0.1', kept: ['5.0.2'], daemon: 'crash-looping' }),
      rows: 318,
    } as const;
    expect(check(back, '502')).toMatchObject({ verdict: 'safe', count: 318 });
  });

  test('gives an unknown verdict for a revision that is not retained, an unlisted version or invalid input', () => {
    for (const to of ['999', '5.0.99', 'latest; rm -rf /', '']) {
      expect(check(HEALTHY, to)).toMatchObject({ to, verdict: 'unknown', count: null, schema: null, order: [] });
    }
  });

  test('gives an unknown verdict for a revision in a cluster with two architectures', () => {
    const members = threeMemberSpecs({ kept: ['5.0.1'] }, { m3: { facts: { architecture: 'aarch64' } } });
    expect(check({ members }, '501')).toMatchObject({ verdict: 'unknown', count: null });
  });

  test('gives an unknown verdict for an unreachable member, an unreadable nodes table or a leftover patch file', () => {
    expect(check({ members: threeMemberSpecs({}, { m3: { reach: UNREACHABLE } }) }, '5.0.4').verdict).toBe('unknown');
    expect(check({ members: threeMemberSpecs({}), rows: null }, '5.0.4').verdict).toBe('unknown');
    const leftovers = { patchGlobal: 'x', patchLocal: false, recoveryTarball: false, lxdDebug: false };
    expect(check({ members: threeMemberSpecs({}, { m1: { facts: { leftovers } } }) }, '5.0.4').verdict).toBe('unknown');
    expect(check({ members: threeMemberSpecs({ reach: UNREACHABLE }) }, '5.0.4').verdict).toBe('unknown');
  });

  test('ranks unsafe above unknown', () => {
    expect(check({ members: threeMemberSpecs({}, { m3: { reach: UNREACHABLE } }) }, '5.0.1').verdict).toBe('unsafe');
  });

  test('rates the installed version as safe', () => {
    expect(check(HEALTHY, '5.0.2')).toMatchObject({ verdict: 'safe', count: 318 });
  });

  test('prefers the count read from a binary to the release table', () => {
    const observation = buildObservation({ members: threeMemberSpecs({}) });
    const members = observation.members.map((one) => {
      const binary = { ...one.facts!.binaries[0]!, extensions: 340 };
      return { ...one, facts: { ...one.facts!, binaries: [binary] } };
    });
    const modified = { ...observation, members };
    const result = checkVersionChange(modified, diagnose(modified, RELEASES), RELEASES, '5.0.2');
    expect(result.count).toBe(340);
    expect(result.reasons.map((one) => formatCheckReason(one, SNAP_LXD)).join(' ')).toContain('the release has 318');
  });
});
