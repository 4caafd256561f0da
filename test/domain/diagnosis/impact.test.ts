/** Which instances a diagnosis affects. */
import { expect, test } from 'vitest';
import { fromProcessName } from '../../../src/domain/cluster/instances.ts';
import { assessImpact } from '../../../src/domain/problems/instances.ts';
import { IMPACT_GROUPS, NO_IMPACT, toInstanceGroup } from '../../../src/domain/cluster/impact.ts';
import type { DeadDeclaration, Reachability } from '../../../src/domain/observation/observation.ts';
import { formatImpact } from '../../../src/messages/impact.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { withDeclared } from '../../support/observation/dead-members.ts';
import type { MemberSpec, ObservationSpec } from '../../support/observation/observation-spec.ts';
import { buildObservation, NOW, UNREACHABLE } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';

type ByMember = Record<string, readonly string[]>;

const MEMBERS = ['m1', 'm2', 'm3'];
const EXPECTED: ByMember = { m1: ['web1'], m2: ['web2'], m3: ['shop_db', 'web3'] };
const SILENT = { m3: { heartbeatMs: NOW - 120_000 } };
const DEAD = { members: { m3: { reach: UNREACHABLE } }, row: SILENT };

interface State extends Pick<ObservationSpec, 'row' | 'rows'> {
  /** The instances that LXD would start. Each member also has a record of one that was stopped on purpose. */
  readonly expected?: ByMember;
  /** Overrides `expected` as the instances that run on a member. */
  readonly running?: ByMember;
  readonly members?: Record<string, Omit<MemberSpec, 'name'>>;
  readonly interrupted?: readonly string[];
  readonly declared?: Partial<DeadDeclaration>;
}

function assess({ expected = EXPECTED, running = {}, members = {}, interrupted = [], declared, ...spec }: State) {
  const rows = MEMBERS.flatMap((member) =>
    (expected[member] ?? []).map((one) => ({ member, ...fromProcessName(one) })),
  );
  const autostart = { rows: rows.slice(0, 300), more: rows.length > 300 };
  const records = MEMBERS.map((member) => ({
    member,
    names: [...(expected[member] ?? []), `off-${member}`],
    isMoving: false,
  }));
  const specs = MEMBERS.map((name) => {
    const instances = { running: (running[name] ?? expected[name] ?? []).map((one, pid) => ({ pid, name: one })) };
    return { name, ...members[name], facts: { instances, autostart, records, ...members[name]?.facts } };
  });
  const built = {
    ...buildObservation({ members: specs, ...spec }),
    interrupted: interrupted.map((name) => ({ name, run: 'r000001' })),
  };
  const observation = declared === undefined ? built : withDeclared(built, ['m3'], declared);
  return assessImpact(observation, diagnose(observation, RELEASES));
}

function silentWith(reach: Reachability): State {
  return { members: { m3: { reach } }, row: SILENT };
}

const LOOPING = { daemon: 'crash-looping' } as const;
const STOPPED = { daemon: 'stopped' } as const;
const ON_M3 = ['shop/db', 'web3'];

test.each<[string, State, ByMember]>([
  ['a healthy cluster', {}, {}],
  ['a dead host', DEAD, { unknown: ON_M3 }],
  [
    'a dead host whose instance runs elsewhere',
    { ...DEAD, running: { m1: ['web1', 'web3'] } },
    { unknown: ['shop/db'] },
  ],
  ['no SSH, but a fresh heartbeat', { members: DEAD.members }, {}],
  ['no SSH, and an unreadable heartbeat', { ...DEAD, row: { m3: { heartbeatMs: null } } }, { unknown: ON_M3 }],
  ['a host that refuses SSH', silentWith({ kind: 'unreachable', text: '', sign: 'refused' }), { unknown: ON_M3 }],
  ['a host that rejects the login', silentWith({ kind: 'auth-failed', text: '' }), { unknown: ON_M3 }],
  [
    'silent hosts without a live database',
    { members: { m1: { daemon: 'waiting' }, m2: { reach: UNREACHABLE }, m3: { reach: UNREACHABLE } } },
    { unknown: ['shop/db', 'web2', 'web3'], unmanaged: ['web1'] },
  ],
  ['a host that was declared dead', { ...DEAD, declared: { isQuorumRecovery: false } }, { down: ON_M3 }],
  [
    'a host that was declared dead and runs a rescued instance',
    { declared: { isQuorumRecovery: false }, running: { m1: ['web1', 'web3'] } },
    { duplicated: ['web3'] },
  ],
  [
    'daemons that all fail',
    { members: { m1: LOOPING, m2: LOOPING, m3: LOOPING } },
    { unmanaged: ['shop/db', 'web1', 'web2', 'web3'] },
  ],
  [
    'a daemon that stopped with one of its instances',
    { members: { m3: { daemon: 'stopped' } }, running: { m3: ['web3'] } },
    { down: ['shop/db'], unmanaged: ['web3'] },
  ],
  ['a member that is cut off', { members: { m3: { facts: { nodes: null } } }, row: SILENT }, { unmanaged: ON_M3 }],
  [
    'stopped daemons and only a database dump',
    { members: { m1: STOPPED, m2: STOPPED, m3: STOPPED }, running: { m1: [], m2: [], m3: ['web3'] } },
    { down: ['web1', 'web2'], unknown: ['shop/db'], unmanaged: ['web3'] },
  ],
  ['an instance that is stopped on an online member', { running: { m2: [] } }, {}],
  ['an instance that a run left stopped', { running: { m2: [] }, interrupted: ['web2', 'web1'] }, { down: ['web2'] }],
  [
    'a second copy on a failing member',
    { members: { m3: LOOPING }, running: { m1: ['web1', 'web3'] } },
    { duplicated: ['web3'], unmanaged: ['shop/db'] },
  ],
])('%s', (_name, state, groups) => {
  expect(assess(state)).toEqual(
    Object.fromEntries(IMPACT_GROUPS.map((group) => [group, toInstanceGroup(groups[group] ?? [])])),
  );
});

test('names the silent hosts if no database says which instances ran there', () => {
  const silent = { reach: UNREACHABLE };
  const impact = assess({ members: { m1: { daemon: 'waiting' }, m2: silent, m3: silent }, rows: null });
  expect(formatImpact(impact)).toBe('web1 still runs but cannot be managed. The instances on m2 and m3 may be down.');
  expect(assess({ members: { m1: silent, m2: silent, m3: silent } })).toEqual(NO_IMPACT);
});

function listNames(prefix: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index}`);
}

test('does not call an instance down if the truncated list does not show that it ran', () => {
  const expected = { m1: listNames('a', 290), m3: listNames('c', 19_000) };
  expect(assess({ ...DEAD, declared: { isQuorumRecovery: false }, expected })).toMatchObject({
    down: { count: 10 },
    unknown: { count: 18_991 },
  });
});

test('leaves out stopped instances if the list is truncated only after their member', () => {
  const expected = { m1: ['web1'], m2: listNames('b', 400) };
  const impact = assess({ expected, members: { m1: { reach: UNREACHABLE } }, row: { m1: SILENT.m3 } });
  expect(impact).toEqual({ ...NO_IMPACT, unknown: toInstanceGroup(['web1']) });
});

test('counts more duplicates than the finding names', () => {
  const names = listNames('a', 80);
  expect(assess({ expected: { m1: names }, running: { m2: names } }).duplicated.count).toBe(80);
});

test('the sentence quotes a name that could pass for its own text', () => {
  const down = toInstanceGroup(['shop/db', 'web is fine. x']);
  expect(formatImpact({ ...NO_IMPACT, down })).toBe('shop/db and “web is fine. x” are down.');
});

test("without a quorum, a running daemon's dump does not prove that the silent hosts have no instances", () => {
  const members = { m1: { daemon: 'waiting' }, m2: { reach: UNREACHABLE }, m3: { reach: UNREACHABLE } } as const;
  expect(assess({ expected: { m1: ['web1'] }, members }).unlisted).toEqual(['m2', 'm3']);
});
