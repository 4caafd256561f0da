/** Positive and negative cases for inventory and membership findings. */
import { describe, expect, test } from 'vitest';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import { logLine, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { NO_LXD } from '../../../support/observation/member-facts.ts';

describe('inventory', () => {
  test('reports a configured member without a row, and a renamed one', () => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}), row: { m3: null } })).toContain(
      'warning member-removed m3',
    );
    const spec = { members: threeMemberSpecs({}), row: { m3: { name: 'other' } } };
    const finding = requireSingleFinding(spec, 'inventory-mismatch');
    expect(finding).toMatchObject({ severity: 'warning', title: 'm3 is named other in the cluster' });
    expect(finding.evidence.some((one) => one.text.startsWith('other: '))).toBe(true);
  });

  test('reports swapped cluster addresses', () => {
    const spec = {
      members: threeMemberSpecs(
        {},
        { m1: { facts: { clusterAddress: '10.0.0.2:8443' } }, m2: { facts: { clusterAddress: '10.0.0.1:8443' } } },
      ),
    };
    expect(requireSingleFinding(spec, 'inventory-mismatch').members).toEqual(['m1', 'm2']);
  });

  test('reports one host configured under two names', () => {
    const api = {
      version: '5.0.2',
      extensions: [],
      serverName: 'm1',
      clustered: true,
      clusterAddress: '10.0.0.1:8443',
    };
    const spec = { members: threeMemberSpecs({}, { m2: { facts: { clusterAddress: '10.0.0.1:8443', api } } }) };
    expect(requireSingleFinding(spec, 'inventory-mismatch').cause).toContain('same cluster address');
    expect(requireSingleFinding(spec, 'inventory-mismatch').cause).toContain('m2 is named m1');
  });

  test('reports a raft node without a row', () => {
    const raft = ['10.0.0.1:8443', '10.0.0.2:8443', '10.0.0.3:8443', '10.0.0.9:8443'].map((address, id) => ({
      id: id + 1,
      address,
      name: null,
      role: 'voter' as const,
    }));
    expect(listFindingKinds({ members: threeMemberSpecs({ facts: { raft } }) })).toEqual(['raft-node-left-over']);
  });

  test('skips the comparison if the nodes table could not be read', () => {
    expect(listFindingKinds({ members: threeMemberSpecs({}), rows: null })).toEqual(['probe-incomplete']);
  });

  test('reports own-row-missing from the log, or from an address that is in no row', () => {
    const log = [logLine('address_mismatch', 'fatal_refuse', 'updated 0 rows instead of 1')];
    expect(
      summarizeSpecFindings({ members: threeMemberSpecs({}, { m2: { daemon: 'crash-looping', facts: { log } } }) }),
    ).toEqual(['critical own-row-missing m2']);
    expect(
      summarizeSpecFindings({ members: threeMemberSpecs({}, { m2: { facts: { clusterAddress: '10.9.9.9:8443' } } }) }),
    ).toEqual(['critical own-row-missing m2']);
  });
});

describe('membership', () => {
  test('reports lxd-missing and not-a-snap', () => {
    const absent = { ...NO_LXD, install: 'absent' } as const;
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}, { m2: { facts: absent } }) })).toEqual([
      'critical lxd-missing m2',
    ]);
    expect(
      summarizeSpecFindings({ members: threeMemberSpecs({}, { m2: { facts: { install: 'not-a-snap' } } }) }),
    ).toEqual(['warning not-a-snap m2']);
  });

  test('reports only not-a-snap if no member has LXD installed as a snap', () => {
    const facts = { ...NO_LXD, install: 'not-a-snap' } as const;
    expect(summarizeSpecFindings({ members: threeMemberSpecs({ facts }) })).toEqual(['critical not-a-snap m1,m2,m3']);
  });

  test('reports not-clustered for one member or for all', () => {
    const facts = { clustered: false, nodes: null, clusterAddress: null, raft: [], api: null };
    expect(listFindingKinds({ members: threeMemberSpecs({}, { m2: { facts } }) })).toEqual(['not-clustered']);
    expect(summarizeSpecFindings({ members: threeMemberSpecs({ facts }) })).toEqual([
      'critical not-clustered m1,m2,m3',
    ]);
  });

  test('reports member-evacuated as info while the member is online and as a warning while it is down', () => {
    const row = { m3: { state: 'evacuated' } } as const;
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}), row })).toEqual(['info member-evacuated m3']);
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}, { m3: { daemon: 'stopped' } }), row })).toEqual([
      'warning daemon-down m3',
      'warning member-evacuated m3',
    ]);
  });

  test('reports member-pending, including for a member that is not configured', () => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}), row: { m3: { state: 'pending' } } })).toEqual([
      'warning member-pending m3',
    ]);
    const spec = { members: threeMemberSpecs({}), row: { m3: { state: 'pending', name: 'new' } } } as const;
    expect(requireSingleFinding(spec, 'member-pending').title).toContain('An unconfigured member');
  });
});
