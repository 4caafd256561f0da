/**
 * Tests the detection of mismatches between the configured members, the nodes table and what each host reports about
 * itself.
 */
import { describe, expect, test } from 'vitest';
import type {
  ClusterObservation,
  MemberFacts,
  MemberObservation,
  RaftNode,
} from '../../../../src/domain/observation/observation.ts';
import { diagnoseWithText, listFindingKinds } from '../../../support/decisions/diagnosis.ts';
import { memberAddressAt, type ObservationSpec } from '../../../support/observation/observation-spec.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { normalizeAddress } from '../../../../src/domain/observation/cluster-address.ts';

function findMismatch(observation: ClusterObservation) {
  return diagnoseWithText(observation).findings.find(({ kind }) => kind === 'inventory-mismatch');
}

const splitSentences = (text: string): readonly string[] => text.split(/(?<=\.) /);

/** Returns the cause without its first and last sentence, which are the same for every mismatch. */
function mismatchText(finding: ReturnType<typeof findMismatch>): string {
  return finding === undefined ? 'none' : splitSentences(finding.cause).slice(1, -1).join(' ');
}

/** Returns the inventory mismatch text that results from giving m2 these facts. */
function mismatchTextForM2(facts: Partial<MemberFacts>, spec: Partial<ObservationSpec> = {}): string {
  return mismatchText(findMismatch(buildObservation({ members: threeMemberSpecs({}, { m2: { facts } }), ...spec })));
}

function observeHosts(...hosts: readonly (readonly [host: string, port: number])[]): ClusterObservation {
  const observation = buildObservation({ members: threeMemberSpecs({}) });
  const members = observation.members.map((one, index): MemberObservation => {
    const [host, port] = hosts[index]!;
    return { ...one, host, port };
  });
  return { ...observation, members };
}

const api = (overrides: Partial<NonNullable<MemberFacts['api']>>): MemberFacts['api'] => ({
  version: '5.0.2',
  extensions: [],
  serverName: 'm2',
  clustered: true,
  clusterAddress: null,
  ...overrides,
});

const raft = (...names: readonly (string | null)[]): readonly RaftNode[] =>
  names.map((name, index) => ({ id: index + 1, address: memberAddressAt(index), name, role: 'voter' }));

describe('configured hosts', () => {
  test('reports duplicate hosts case-insensitively and shows how each is configured', () => {
    const finding = findMismatch(observeHosts(['Host-a', 22], ['host-A', 22], ['host-b', 22]));
    expect(finding).toMatchObject({
      severity: 'critical',
      members: ['m1', 'm2'],
      title: expect.stringMatching(/do not match.* m1 and m2$/),
      cause: expect.stringMatching(/m1 and m2 .* same host and port\..*no changes/),
      evidence: [
        { member: 'm1', source: 'ssh', at: null, text: 'configured as Host-a port 22' },
        { member: 'm2', source: 'ssh', at: null, text: 'configured as host-A port 22' },
      ],
    });
  });

  test('allows the same host with different ports', () => {
    expect(findMismatch(observeHosts(['host-a', 22], ['host-a', 23], ['host-b', 22]))).toBeUndefined();
  });
});

describe('host identity', () => {
  test('detects one host configured twice by its cluster address', () => {
    const facts = { clusterAddress: '10.0.0.1:8443', api: null, raft: null };
    const finding = findMismatch(buildObservation({ members: threeMemberSpecs({}, { m2: { facts } }) }));
    expect(mismatchText(finding)).toMatch(/^m1 and m2 .* same cluster address/);
    expect(finding?.evidence.map(({ text }) => text).slice(0, 2)).toEqual([
      'local cluster address 10.0.0.1:8443',
      'local cluster address 10.0.0.1:8443',
    ]);
    expect(mismatchTextForM2({ clusterAddress: '', api: null, raft: null })).toBe('none');
  });

  test('reports both names when a host has a different member name', () => {
    const finding = findMismatch(
      buildObservation({
        members: threeMemberSpecs({}, { m2: { facts: { api: api({ serverName: 'other' }), clusterAddress: null } } }),
      }),
    );
    expect(finding).toMatchObject({ members: ['m2'] });
    expect(mismatchText(finding)).toMatch(/^[^.]* m2 is named other [^.]*\.$/);
    expect(finding?.evidence.map(({ source, text }) => `${source}: ${text}`)).toEqual([
      expect.stringMatching(/^api: configured as m2, .* name other$/),
      'ssh: responded',
    ]);
  });

  test.each<readonly [string, Partial<MemberFacts>, boolean]>([
    ['uses the name from a clustered daemon', { api: api({ serverName: 'other' }) }, true],
    ['ignores the name from a standalone daemon', { api: api({ serverName: 'other', clustered: false }) }, false],
    ['uses the raft node name if the API is unavailable', { api: null, raft: raft('m1', 'other', 'm3') }, true],
    [
      'uses the raft node name if the API name is empty',
      { api: api({ serverName: '' }), raft: raft('m1', 'other', 'm3') },
      true,
    ],
    ['accepts a matching raft node name', { api: api({ serverName: '' }), raft: raft('m1', 'm2', 'm3') }, false],
    [
      'uses the raft node name if the API has no name',
      { api: api({ serverName: null }), raft: raft('m1', 'other', 'm3') },
      true,
    ],
    ['ignores an empty raft node name', { api: null, raft: raft('m1', '', 'm3') }, false],
    ['ignores a missing raft node name', { api: null, raft: raft('m1', null, 'm3') }, false],
    ['ignores a raft node with another address', { api: null, raft: raft('other', 'm2', 'm3') }, false],
    [
      'skips the raft list if the cluster address is unknown',
      { api: null, raft: raft('other', 'other'), clusterAddress: null },
      false,
    ],
    ['skips a raft list that could not be read', { api: null, raft: null }, false],
  ])('detects a name mismatch: %s', (_, facts, isMismatch) => {
    const elsewhere = { clusterAddress: '10.9.9.9:8443' };
    const own = facts.api === undefined || facts.api === null ? {} : elsewhere;
    const listed = facts.raft?.map((node) => (node.id === 2 ? { ...node, address: elsewhere.clusterAddress } : node));
    const given = listed === undefined || own !== elsewhere ? facts : { ...facts, raft: listed };
    expect(mismatchTextForM2({ ...own, ...given }, { source: 'disk' }).includes('m2 is named')).toBe(isMismatch);
  });
});

describe('cluster address', () => {
  test("reports both rows when the address belongs to another member's row", () => {
    const facts = { clusterAddress: memberAddressAt(2), api: null, raft: null };
    const finding = findMismatch(
      buildObservation({ members: threeMemberSpecs({}, { m2: { facts }, m3: { reach: UNREACHABLE } }) }),
    );
    expect(mismatchText(finding)).toMatch(/^[^.]* m2 has a cluster address [^.]* another member\.$/);
    expect(finding?.evidence).toMatchObject([
      { member: 'm2', source: 'api', text: 'local cluster address 10.0.0.3:8443' },
      { member: 'm2', source: 'row', at: NOW, text: expect.stringContaining('m2: 10.0.0.2:8443; m3: 10.0.0.3:8443') },
    ]);
  });

  test.each([
    ['10.0.0.2:8443', '10.0.0.2', true],
    ['10.0.0.2', '10.0.0.2:8443', true],
    ['[FD00::2]:8443', '[fd00::2]', true],
    ['fd00::2', 'FD00::2', true],
    ['Host.Example:8443', 'host.example', true],
    ['10.0.0.2:8443', '10.0.0.2:9443', false],
  ])('decides whether %s and %s are the same address: %j', (own, recorded, isSame) => {
    const row = { m2: { address: normalizeAddress(recorded) } };
    const kinds = listFindingKinds({
      members: threeMemberSpecs(
        {},
        { m2: { facts: { clusterAddress: normalizeAddress(own), raft: null, api: null } } },
      ),
      row,
      source: 'live',
    });
    expect(kinds.includes('own-row-missing')).toBe(!isSame);
  });
});

describe('nodes table', () => {
  test('reports one or several configured members that have no row', () => {
    const gone = { reach: { kind: 'auth-failed', text: 'denied' } } as const;
    const one = findMismatch(buildObservation({ members: threeMemberSpecs({}, { m3: gone }), row: { m3: null } }));
    expect(one?.members).toEqual(['m3']);
    expect(mismatchText(one)).toContain('m3 is configured but has no row in the nodes table, as after a removal');
    expect(one?.evidence.slice(0, 2).map(({ text }) => text)).toEqual([
      'm1: schema 60, api_extensions 318',
      'm2: schema 60, api_extensions 318',
    ]);
    const two = findMismatch(
      buildObservation({ members: threeMemberSpecs({}, { m2: gone, m3: gone }), row: { m2: null, m3: null } }),
    );
    expect(mismatchText(two)).toContain('m2 and m3 are configured but have no row');
  });

  test('reports one or several rows of members that are not configured', () => {
    const one = findMismatch(
      buildObservation({
        members: threeMemberSpecs({}, { m2: { reach: UNREACHABLE } }).slice(0, 2),
        row: { m2: { name: 'x', address: memberAddressAt(1) } },
      }),
    );
    expect(mismatchText(one)).toContain('also has x (10.0.0.2:8443), which');
    const many = threeMemberSpecs({}, { m2: { reach: UNREACHABLE }, m3: { reach: UNREACHABLE } });
    const unconfigured = { m2: { name: 'x' }, m3: { name: 'y' } };
    expect(mismatchText(findMismatch(buildObservation({ members: many, row: unconfigured })))).toContain(
      'also has x (10.0.0.2:8443) and y (10.0.0.3:8443), which',
    );
  });

  test('notes when the rows come from a dump on disk', () => {
    const spec: ObservationSpec = {
      members: threeMemberSpecs({ daemon: 'stopped' }),
      row: { m3: { name: 'x' } },
      source: 'disk',
    };
    const text = mismatchText(findMismatch(buildObservation(spec)));
    expect(text).toMatch(/m3 [^.]* no row [^.]*older copy on disk/);
    expect(text).toMatch(/does not list [^.]*older copy on disk/);
  });

  test('allows the pending row of a joining member', () => {
    const pending = { m3: { name: 'x', state: 'pending' } } as const;
    expect(mismatchTextForM2({}, { row: pending })).not.toContain('does not list');
  });

  test('names no member if the only mismatch is an unconfigured row', () => {
    const observation = buildObservation({ members: threeMemberSpecs({}) });
    const two = {
      ...observation,
      members: observation.members.slice(0, 2),
      configured: observation.configured.slice(0, 2),
    };
    expect(findMismatch(two)).toMatchObject({
      members: [],
      title: 'm3 is in the cluster but not in the configuration',
      evidence: [{ member: 'm1', text: 'm3: schema 60, api_extensions 318' }],
    });
  });
});

describe('raft node list', () => {
  const orphanNode: RaftNode = { id: 9, address: '10.0.0.9:8443', name: null, role: 'spare' };

  const findLeftoverNode = (members) =>
    diagnoseWithText(buildObservation({ members })).findings.find(({ kind }) => kind === 'raft-node-left-over');

  test('suggests removing a raft node that has no row, not changing the configuration', () => {
    const members = threeMemberSpecs({ facts: { raft: [...raft('m1', 'm2', 'm3'), orphanNode] } });
    expect(findMismatch(buildObservation({ members }))).toBeUndefined();
    expect(findLeftoverNode(members)).toMatchObject({
      severity: 'warning',
      members: ['m1'],
      step: { commands: [], lockstep: { role: 'typed', request: { name: 'remove', members: ['10.0.0.9'] } } },
      evidence: [{ member: 'm1', source: 'row', at: NOW, text: 'raft node 9: 10.0.0.9:8443, spare' }],
    });
    const two = threeMemberSpecs({
      facts: {
        raft: [...raft('m1'), { ...orphanNode, role: 'voter' }, { ...orphanNode, id: 10, address: '10.0.0.10' }],
      },
    });
    expect(findLeftoverNode(two)).toMatchObject({
      severity: 'critical',
      title: expect.stringContaining('raft nodes of removed members: 10.0.0.9:8443 and 10.0.0.10'),
    });
  });

  test("ignores another member's outdated list, and does not compare the list with a dump on disk", () => {
    expect(mismatchTextForM2({ raft: [...raft('m1', 'm2', 'm3'), orphanNode] })).toBe('none');
    const members = threeMemberSpecs({ daemon: 'stopped', facts: { raft: [orphanNode] } });
    expect(mismatchText(findMismatch(buildObservation({ members, source: 'disk' })))).toBe('none');
    expect(mismatchText(findMismatch(buildObservation({ members: threeMemberSpecs({ facts: { raft: null } }) })))).toBe(
      'none',
    );
  });
});

describe('multiple mismatches', () => {
  test('describes at most four and lists all affected members', () => {
    const facts = {
      clusterAddress: memberAddressAt(0),
      api: api({ serverName: 'm1' }),
      clusterCertificate: 'b'.repeat(64),
    };
    const members = [
      ...threeMemberSpecs({}, { m2: { facts } }),
      { name: 'm4', facts: { api: api({ serverName: 'y' }) } },
    ];
    const finding = findMismatch(buildObservation({ members, row: { m3: { name: 'x' }, m4: { name: 'y' } } }));
    expect(splitSentences(mismatchText(finding))).toEqual([
      expect.stringMatching(/^m1 and m2 .* same cluster address/),
      expect.stringContaining('m2 is named m1'),
      expect.stringContaining('m3 is named x'),
      expect.stringContaining('m4 is named y'),
    ]);
    expect(finding?.members).toEqual(['m1', 'm2', 'm3', 'm4']);
  });
});
