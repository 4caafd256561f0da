/** Tests the singular and plural messages of membership findings: standalone, LXD missing, evacuated and pending. */
import { describe, expect, test } from 'vitest';
import type { MemberFacts, NodeRow } from '../../../../src/domain/observation/observation.ts';
import { diagnoseSpec, requireSingleFinding, listFindingKinds } from '../../../support/decisions/diagnosis.ts';
import { logLine, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { NO_LXD } from '../../../support/observation/member-facts.ts';

const api = (clustered: boolean | null): MemberFacts['api'] => ({
  version: '5.0.2',
  extensions: [],
  serverName: null,
  clustered,
  clusterAddress: null,
});

describe('standalone server', () => {
  test.each<readonly [boolean | null, boolean | null, boolean]>([
    [false, true, true],
    [false, null, true],
    [null, false, true],
    [null, true, false],
    [null, null, false],
    [true, false, false],
    [true, true, false],
  ])(
    'is detected from clustered=%j in the database and clustered=%j in the API: %j',
    (clustered, apiClustered, isStandalone) => {
      const facts = { clustered, api: api(apiClustered), clusterAddress: null };
      expect(listFindingKinds({ members: threeMemberSpecs({}, { m2: { facts } }) }).includes('not-clustered')).toBe(
        isStandalone,
      );
      const withoutApi = { clustered, api: null, clusterAddress: null };
      expect(
        listFindingKinds({ members: threeMemberSpecs({}, { m2: { facts: withoutApi } }) }).includes('not-clustered'),
      ).toBe(clustered === false);
    },
  );

  test('is reported for one or several members', () => {
    const facts = { clustered: false, nodes: null, clusterAddress: null, raft: [] };
    const absent = { m1: { name: 'x1' }, m2: { name: 'x2' }, m3: { name: 'x3' } };
    const [one] = diagnoseSpec({
      members: threeMemberSpecs({}, { m2: { facts } }),
      row: { m2: absent.m2 },
    }).findings.filter(({ kind }) => kind === 'not-clustered');
    expect(one).toMatchObject({
      title: expect.stringContaining('m2 has not joined the cluster'),
      cause: expect.stringMatching(/^LXD on m2 is not clustered/),
    });
    expect(requireSingleFinding({ members: threeMemberSpecs({ facts }), row: absent }, 'not-clustered').cause).toMatch(
      /^m1, m2 and m3 run LXD in standalone/,
    );
  });

  test('says why it cannot join, if its version or its log shows that', () => {
    const explain = (build, log = []) => {
      const m2 = { build, facts: { clustered: false, nodes: null, clusterAddress: null, raft: [], log } };
      const members = threeMemberSpecs({ build: '5.21.3' }, { m2 });
      return requireSingleFinding({ members, row: { m2: null } }, 'not-clustered').cause;
    };
    expect(explain('5.21.2')).toMatch(/cannot join until.*m2 has “5\.21\.2.*m1 and m3 work with “5\.21\.3/);
    const error = logLine('trouble', 'trouble', 'level=error msg="Failed to join cluster" err="The widget is sour"');
    expect(explain('5.21.3', [error])).toMatch(
      /^(?!.*cannot join).*last error about the cluster was “.*widget is sour/,
    );
    expect(explain('5.21.3')).not.toMatch(/cannot join|last error/);
  });
});

test('reports missing LXD for one or several members', () => {
  const absent = { facts: { ...NO_LXD, install: 'absent' } } as const;
  expect(requireSingleFinding({ members: threeMemberSpecs({}, { m2: absent }) }, 'lxd-missing').cause).toMatch(
    /^m2 is reachable, but neither LXD/,
  );
  expect(requireSingleFinding({ members: threeMemberSpecs(absent) }, 'lxd-missing').cause).toMatch(
    /^m1, m2 and m3 are reachable/,
  );
});

describe('evacuated member', () => {
  const evacuated = { state: 'evacuated' } satisfies Partial<NodeRow>;

  test('is reported for one or several members', () => {
    const one = requireSingleFinding({ members: threeMemberSpecs({}), row: { m2: evacuated } }, 'member-evacuated');
    expect(one.title).toBe('m2 is evacuated (the cluster is otherwise healthy)');
    expect(one.cause).toMatch(/^m2 was evacuated.*it is restored.*still compares its version/);
    expect(one.evidence.map(({ text }) => text)).toEqual(['m2: schema 60, api_extensions 318, evacuated']);
    const two = requireSingleFinding(
      { members: threeMemberSpecs({}), row: { m2: evacuated, m3: evacuated } },
      'member-evacuated',
    );
    expect(two.title).toBe('m2 and m3 are evacuated (the cluster is otherwise healthy)');
    expect(two.cause).toMatch(/^m2 and m3 were evacuated.*they are restored/);
  });

  test('is reported as not online, for one or several members', () => {
    const row = { m2: evacuated, m3: evacuated };
    const one = requireSingleFinding(
      { members: threeMemberSpecs({}, { m3: { daemon: 'stopped' } }), row },
      'member-evacuated',
    );
    expect(one).toMatchObject({
      severity: 'warning',
      members: ['m2', 'm3'],
      title: 'm3 is evacuated and not online',
    });
    const two = threeMemberSpecs({ daemon: 'stopped' }, { m1: { daemon: 'serving' } });
    expect(requireSingleFinding({ members: two, row, source: 'live' }, 'member-evacuated').title).toBe(
      'm2 and m3 are evacuated and not online',
    );
  });
});

describe('pending member', () => {
  test('is reported for one, several or unconfigured members', () => {
    const pending = { state: 'pending' } satisfies Partial<NodeRow>;
    const title = (row: Readonly<Record<string, Partial<NodeRow>>>): string =>
      requireSingleFinding({ members: threeMemberSpecs({}), row }, 'member-pending').title;
    expect(title({ m2: pending })).toBe('m2 is still joining the cluster');
    expect(title({ m2: pending, m3: pending })).toBe('m2 and m3 are still joining the cluster');
    const unconfigured = { ...pending, name: 'new' };
    expect(title({ m3: unconfigured })).toContain('An unconfigured member is still joining');
  });
});
