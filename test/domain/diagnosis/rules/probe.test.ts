/** Tests the findings for facts that a probe could not read. */
import { describe, expect, test } from 'vitest';
import type { Finding } from '../../../../src/domain/finding/finding.ts';
import type { MemberFacts, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import {
  diagnoseWithText,
  requireSingleFinding,
  listFindingKinds,
  summarizeSpecFindings,
} from '../../../support/decisions/diagnosis.ts';
import type { ObservationSpec } from '../../../support/observation/observation-spec.ts';
import { NOW, buildObservation, threeMemberSpecs } from '../../../support/observation/observation.ts';

const LOADED = { service: 'loaded', socket: 'loaded' };
const NODES_TIMEOUT = { part: 'nodes', reason: 'timed-out', text: 'no\nanswer' } as const;

function evidenceTexts({ evidence }: Finding): readonly string[] {
  return evidence.map(({ member, text }) => `${member} ${text}`);
}

describe('incomplete member response', () => {
  test('reports a response without facts as invalid', () => {
    const observation = buildObservation({ members: threeMemberSpecs({}) });
    const members = observation.members.map((one, index) => (index === 1 ? { ...one, facts: null } : one));
    const { findings } = diagnoseWithText({ ...observation, members });
    expect(findings).toMatchObject([
      {
        kind: 'probe-incomplete',
        severity: 'warning',
        members: ['m2'],
        title: expect.stringContaining('Invalid probe output'),
        evidence: [{ member: 'm2', source: 'ssh', at: NOW, text: 'responded' }],
      },
    ]);
  });

  test.each<readonly [string, Partial<MemberFacts>]>([
    ['the snap state', { snap: null }],
    ['the service state', { unit: null, unitLoad: LOADED }],
    ['the database directory', { leftovers: null }],
    [
      'the snap state, the service state, the database directory',
      { snap: null, unit: null, unitLoad: LOADED, leftovers: null },
    ],
  ])('names the missing facts: %s', (what, facts) => {
    const members = threeMemberSpecs({}, { m2: { facts: { ...facts, failedParts: [NODES_TIMEOUT] } } });
    const finding = requireSingleFinding({ members }, 'probe-incomplete');
    expect(finding.title).toMatch(new RegExp(`m2: cannot read ${what}$`));
    expect(evidenceTexts(finding)).toEqual(['m2 nodes: timed-out: no answer']);
  });

  test('names each missing fact once across several members', () => {
    const facts = { unit: null, unitLoad: LOADED, leftovers: null };
    const members = threeMemberSpecs({}, { m1: { facts: { unit: null, unitLoad: LOADED } }, m2: { facts } });
    const { title } = requireSingleFinding({ members }, 'probe-incomplete');
    expect(title).toMatch(/m1 and m2: cannot read the service state, the database directory$/);
  });

  test('does not report missing snap facts if LXD is not installed as a snap', () => {
    const members = threeMemberSpecs({}, { m2: { facts: { install: 'not-a-snap', snap: null, leftovers: null } } });
    expect(listFindingKinds({ members })).not.toContain('probe-incomplete');
  });
});

describe('nodes table', () => {
  test('attributes an unreadable table to the online members, or to all members if none is online', () => {
    const mixed: ObservationSpec = { members: threeMemberSpecs({}, { m3: { daemon: 'stopped' } }), rows: null };
    expect(requireSingleFinding(mixed, 'probe-incomplete')).toMatchObject({
      severity: 'warning',
      title: expect.stringMatching(/could not be read from m1 and m2$/),
      cause: expect.stringContaining('are unknown'),
    });
    const down: ObservationSpec = { members: threeMemberSpecs({ daemon: 'stopped' }), rows: null };
    expect(requireSingleFinding(down, 'probe-incomplete')).toMatchObject({
      severity: 'critical',
      title: expect.stringContaining('could not be read from m1, m2 and m3'),
    });
  });

  test('reports why only a dump on disk was available although members are online', () => {
    const members = threeMemberSpecs({}, { m3: { facts: { failedParts: [NODES_TIMEOUT] } } });
    const finding = requireSingleFinding({ members, source: 'disk' }, 'probe-incomplete');
    expect(finding.title).toMatch(/^The live nodes table .* from m1, m2 and m3/);
    expect(finding.cause).toContain('older copy on disk');
    expect(evidenceTexts(finding)).toEqual(['m3 nodes: timed-out: no answer']);
    const one = requireSingleFinding({ members: [{ name: 'm1' }], source: 'disk' }, 'probe-incomplete');
    expect(one.title).toMatch(/^The live nodes table .* from m1$/);
  });

  test('accepts a dump on disk when no member is online', () => {
    expect(listFindingKinds({ members: threeMemberSpecs({ daemon: 'stopped' }), source: 'disk' })).not.toContain(
      'probe-incomplete',
    );
  });

  test('is not required on servers that are not clustered', () => {
    const facts = { clustered: false, nodes: null, clusterAddress: null, raft: [] };
    expect(listFindingKinds({ members: threeMemberSpecs({ facts }), rows: null })).toEqual(['not-clustered']);
  });

  test("lists each member's rows when members return different tables", () => {
    const tableWithCount = (count: number) =>
      buildObservation({ members: threeMemberSpecs({}), rows: count }).members[0]!.facts!.nodes;
    const members = threeMemberSpecs(
      {},
      { m2: { facts: { nodes: tableWithCount(313) } }, m3: { facts: { nodes: tableWithCount(306) } } },
    );
    const finding = requireSingleFinding({ members }, 'probe-incomplete');
    expect(finding).toMatchObject({ severity: 'warning', members: ['m1', 'm2', 'm3'] });
    expect(finding.title).toContain('m1, m2 and m3 returned different');
    expect(evidenceTexts(finding)).toEqual([
      ...['m1', 'm2', 'm3'].map((name) => `${name} ${name}: schema 60, api_extensions 318`),
      ...['m1', 'm2', 'm3'].map((name) => `m2 ${name}: schema 60, api_extensions 313`),
      ...['m1', 'm2', 'm3'].map((name) => `m3 ${name}: schema 60, api_extensions 306`),
    ]);
    const two = threeMemberSpecs({}, { m2: { facts: { nodes: tableWithCount(313) } } });
    expect(requireSingleFinding({ members: two }, 'probe-incomplete').members).toEqual(['m1', 'm2']);
  });
});

describe('unknown API extension count', () => {
  const defaults = { tracking: null, held: true, inCohort: false, disabled: false, broken: false };
  const snap: SnapFacts = { version: 'git-1', revision: 'x1', ...defaults };
  const unreadable: Partial<MemberFacts> = { snap, binaries: [], process: null };

  test('includes what the running daemon reports as evidence', () => {
    const members = (version: string | null): ObservationSpec['members'] => {
      const api = { version, extensions: ['a', 'b'], serverName: 'm2', clustered: true, clusterAddress: null };
      return threeMemberSpecs({}, { m2: { facts: { ...unreadable, api } } });
    };
    expect(evidenceTexts(requireSingleFinding({ members: members('5.0.9') }, 'unknown-version'))).toEqual([
      'm2 git-1 (rev x1): API extension count unknown',
      'm2 running daemon: 5.0.9, 2 API extensions',
    ]);
    expect(evidenceTexts(requireSingleFinding({ members: members(null) }, 'unknown-version'))[1]).toBe(
      'm2 running daemon: unknown version, 2 API extensions',
    );
    const withoutApi = threeMemberSpecs({}, { m2: { facts: { ...unreadable, api: null } } });
    expect(evidenceTexts(requireSingleFinding({ members: withoutApi }, 'unknown-version'))).toHaveLength(1);
  });

  test('is not reported if LXD is not installed as a snap', () => {
    const members = threeMemberSpecs({}, { m2: { facts: { ...unreadable, api: null, install: 'not-a-snap' } } });
    expect(summarizeSpecFindings({ members })).toEqual(['warning not-a-snap m2']);
  });
});
