/** Checks the findings and their order for observations that mirror the scenarios the lab creates with real daemons. */
import { describe, expect, test } from 'vitest';
import { diagnose } from '../../../src/advice/triage.ts';
import { diagnoseSpec, requireSingleFinding, summarizeSpecFindings } from '../../support/decisions/diagnosis.ts';
import { aSnap } from '../../support/observation/member-facts.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';

describe('scenarios', () => {
  test('reports only in-step for a healthy cluster', () => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}) })).toEqual(['info in-step m1,m2,m3']);
  });

  test('reports only stale-counter when all members are downgraded and crash-looping', () => {
    const spec = {
      members: threeMemberSpecs({ build: '5.0.1', kept: ['5.0.2'], daemon: 'crash-looping' }),
      rows: 318,
    } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical stale-counter m1,m2,m3']);
    const finding = requireSingleFinding(spec, 'stale-counter');
    expect(finding.title).toMatch(/all members run 5\.0\.1 \(313 API extensions\).* 318$/);
    expect(finding.extensionsMissing).toEqual(['5.0_314', '5.0_315', '5.0_316', '5.0_317', '5.0_318']);
    expect(finding.next).toMatch(/: recover prod$/);
    const texts = finding.evidence.map((one) => `${one.member} ${one.source} ${one.text}`);
    expect(texts).toContain('m2 row m2: schema 60, api_extensions 318 (from the on-disk dump on m1)');
    expect(texts).toContain('m3 binary 5.0.1-9dcf35b (rev 501): 313 API extensions, schema 60');
    expect(texts.filter((text) => text.includes('version is behind, please upgrade'))).toHaveLength(3);
  });

  test('suggests rolling one downgraded member forward, without SQL', () => {
    const spec = {
      members: threeMemberSpecs({}, { m3: { build: '5.0.1', daemon: 'crash-looping' } }),
      rows: 318,
    } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical mixed-binaries m3']);
    const { cause, extensionsMissing } = requireSingleFinding(spec, 'mixed-binaries');
    expect(cause).toContain('upgrade m3 to 5.0.2');
    expect(cause).toContain('no SQL');
    expect(extensionsMissing).toHaveLength(5);
  });

  test('reports latent-skew after the recorded counts were lowered for a single downgraded member', () => {
    const spec = { members: threeMemberSpecs({}, { m3: { build: '5.0.1' } }), rows: 313 } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical latent-skew m1,m2', 'warning mixed-binaries m3']);
    expect(requireSingleFinding(spec, 'latent-skew').cause).toContain('m1 has 318 but its row records 313');
  });

  test('reports that a member upgraded on its own is waiting for the others', () => {
    const spec = {
      members: threeMemberSpecs({ build: '5.0.1' }, { m1: { build: '5.0.2', daemon: 'waiting' } }),
    } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['warning upgrade-waiting m1']);
    expect(requireSingleFinding(spec, 'upgrade-waiting').title).toContain('waiting for m2 and m3');
  });

  test('reports stale-counter and daemon-down, not quorum loss, when all members are stopped after a downgrade', () => {
    const spec = { members: threeMemberSpecs({ build: '5.0.1', daemon: 'stopped' }), rows: 318 } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical stale-counter m1,m2,m3', 'critical daemon-down m1,m2,m3']);
  });

  test('reports quorum loss when two of three voters are stopped', () => {
    const spec = {
      members: threeMemberSpecs({ daemon: 'stopped' }, { m1: { daemon: 'serving' } }),
      source: 'disk',
    } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical quorum-lost m1', 'critical daemon-down m2,m3']);
  });

  test('reports schema-newer for every member whose binary is older than the database schema', () => {
    const spec = {
      members: threeMemberSpecs({}, { m1: { daemon: 'crash-looping' } }),
      row: { m2: { schema: 61 }, m3: { schema: 61 } },
      databaseSchema: 61,
    } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['critical schema-newer m1,m2,m3']);
  });

  test('reports a partitioned member as unreachable, with its last heartbeat', () => {
    const spec = {
      members: threeMemberSpecs({}, { m3: { reach: UNREACHABLE } }),
      row: { m3: { heartbeatMs: NOW - 61_000 } },
    } as const;
    expect(summarizeSpecFindings(spec)).toEqual(['warning member-unreachable m3']);
    expect(requireSingleFinding(spec, 'member-unreachable').cause).toContain('no heartbeat for 1 min 1 s');
  });

  test('reports a single critical finding and no rows when no member is reachable', () => {
    const reaches = [UNREACHABLE, { kind: 'timed-out', text: '' }, { kind: 'lost', text: 'reset' }] as const;
    const members = reaches.map((reach, index) => ({ name: `m${index + 1}`, reach }));
    const diagnosis = diagnoseSpec({ members });
    expect(summarizeSpecFindings({ members })).toEqual(['critical member-unreachable m1,m2,m3']);
    expect(diagnosis.rows).toBeNull();
    expect(
      diagnosis.members.map((one) => [one.reachable, one.phase, one.version, one.installed, one.instances]),
    ).toEqual(reaches.map(() => [false, 'unknown', null, null, null]));
  });

  test('reports quorum loss in a five-member cluster for two stopped voters, but not for two stopped stand-bys', () => {
    const five = (stopped: readonly string[]) => ({
      members: ['m1', 'm2', 'm3', 'm4', 'm5'].map((name) => ({
        name,
        daemon: stopped.includes(name) ? ('stopped' as const) : ('serving' as const),
      })),
    });
    expect(summarizeSpecFindings({ ...five(['m2', 'm3']), source: 'disk' })).toContain('critical quorum-lost m1,m4,m5');
    expect(summarizeSpecFindings(five(['m4', 'm5']))).toEqual(['warning daemon-down m4,m5']);
  });

  test('is deterministic and does not mutate the observation', () => {
    const observation = buildObservation({
      members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }),
      rows: 318,
    });
    const before = JSON.stringify(observation);
    expect(diagnose(observation, RELEASES)).toEqual(diagnose(observation, RELEASES));
    expect(JSON.stringify(observation)).toBe(before);
  });

  test('reports an informational finding instead of in-step, with the healthy status in its title', () => {
    const snap = aSnap();
    const spec = { members: threeMemberSpecs({ facts: { snap: { ...snap, held: false } } }) };
    expect(summarizeSpecFindings(spec)).toEqual(['info auto-refresh-not-held m1,m2,m3']);
    expect(requireSingleFinding(spec, 'auto-refresh-not-held').title).toContain('otherwise healthy');
  });
});
