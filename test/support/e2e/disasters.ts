/** The disasters that the simulator can rehearse: how each is resolved, and what the members must look like afterwards. */
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { expect } from 'vitest';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { listRaftNodes } from '../../../src/simulator/model/local-database.ts';
import { loadLog } from '../../../src/simulator/model/raft-log.ts';
import { getConfigValue, listNodeRows } from '../../../src/simulator/model/tables.ts';
import { COMMON_DIR, PATCH_FILE, requireMember } from '../../../src/simulator/model/world.ts';
import type { HoldPoint } from '../../tools/matrix/child.ts';
import { type ConsoleResult, type DataOf, formatConsoleResult, getRunCardJson } from '../lab/console.ts';
import { type HeldConsole, holdConsole, requireLastData, runConsole } from '../lab/console.ts';
import type { SimulatedConsole } from './simulated-console.ts';

export interface Disaster {
  readonly scenario: string;
  readonly request: string;
  readonly approval: string;
  readonly survivors: readonly string[];
  /** Checks the members themselves, whatever Lockstep reports about them. */
  readonly expectResolved: (cluster: SimulatedConsole, run: string) => void;
}

const ALL = ['m1', 'm2', 'm3'];

export const REMOVAL: Disaster = {
  scenario: 'member-dead',
  request: 'remove rehearsal m3',
  approval: 'approve --confirm-dead m3',
  survivors: ['m1', 'm2'],
  expectResolved(cluster, run) {
    expectMembers(cluster, ['m1', 'm2']);
    expect([...listInstancePids(cluster, ['m1', 'm2']).keys()].sort()).toEqual(['db1', 'db2', 'web1', 'web2', 'web3']);
    const dumps = ['m1', 'm2'].map((name) => readFile(cluster, name, `${COMMON_DIR}/lockstep/${run}/global.sql`));
    expect(dumps.join()).toContain("'db3'");
  },
};

export const RECOVERY_OF_THREE: Disaster = {
  scenario: 'majority-dead',
  request: 'recover-quorum rehearsal m2 m3',
  approval: 'approve --confirm-dead m2,m3',
  survivors: ['m1'],
  expectResolved(cluster, run) {
    expect(countImpacts(cluster, 'raft-reconfigured')).toEqual([1, 0, 0]);
    expectBackups(cluster, run, ['m1']);
  },
};

export const RECOVERY_OF_FIVE: Disaster = {
  scenario: 'majority-dead-of-five',
  request: 'recover-quorum rehearsal m1 m2 m5',
  approval: 'approve --confirm-dead m1,m2,m5',
  survivors: ['m3', 'm4'],
  expectResolved(cluster, run) {
    expect(countImpacts(cluster, 'raft-reconfigured')).toEqual([0, 0, 0, 1, 0]);
    expect(getConfigValue(cluster.world.state.database, 'user.last-change')).toBe('kept');
    expectBackups(cluster, run, ['m3', 'm4']);
  },
};

export const RESYNC: Disaster = {
  scenario: 'database-damaged',
  request: 'resync rehearsal m2',
  approval: 'approve',
  survivors: ALL,
  expectResolved(cluster, run) {
    const { world } = cluster;
    expect(loadLog(world.disk(requireMember(world.state, 'm2')))).toMatchObject({ id: world.state.log.id });
    expectBackups(cluster, run, ['m2']);
  },
};

const RENEWAL = { request: 'renew-certificate rehearsal', approval: 'approve', survivors: ALL };

export const RENEWAL_IN_TIME: Disaster = {
  ...RENEWAL,
  scenario: 'certificate-expiring',
  expectResolved: expectOneValidCertificate,
};

export const RENEWAL_AFTER_EXPIRY: Disaster = { ...RENEWAL_IN_TIME, scenario: 'certificate-expired' };

export const CERTIFICATE_REPAIR: Disaster = {
  ...RENEWAL_IN_TIME,
  scenario: 'certificate-missed',
  request: 'renew-certificate rehearsal m3',
};

function readFile({ world }: SimulatedConsole, member: string, path: string): string | null {
  return world.disk(requireMember(world.state, member)).read(path);
}

export function countImpacts({ world }: SimulatedConsole, name: string): readonly number[] {
  return world.state.members.map(({ impact }) => impact.filter(({ event }) => event === name).length);
}

/** Returns the running instances of these members, by name. */
export function listInstancePids({ world }: SimulatedConsole, members: readonly string[]): ReadonlyMap<string, number> {
  const instances = members.flatMap((name) => requireMember(world.state, name).instances);
  return new Map(instances.flatMap(({ name, pid }) => (pid === null ? [] : [[name, pid]])));
}

/** Expects exactly these members in the nodes table and in the raft configuration of each. */
export function expectMembers({ world: { state } }: SimulatedConsole, names: readonly string[]): void {
  expect(listNodeRows(state.database).map(({ name }) => name)).toEqual(names);
  for (const member of names)
    expect(listRaftNodes(requireMember(state, member)).map(({ name }) => name)).toEqual(names);
}

export function expectBackups(cluster: SimulatedConsole, run: string, members: readonly string[]): void {
  for (const member of members) {
    const script = 'sha256sum -c database.tgz.sha256 && tar -tzf database.tgz';
    const cwd = cluster.locate(member, `${COMMON_DIR}/lockstep/${run}`);
    expect(execFileSync('sh', ['-c', script], { cwd, encoding: 'utf8' })).toMatch(/^database\/global\/\d{16}-/m);
  }
}

function expectOneValidCertificate(cluster: SimulatedConsole): void {
  const certificate = new X509Certificate(readFile(cluster, 'm1', `${COMMON_DIR}/lxd/cluster.crt`) ?? '');
  expect(Date.parse(certificate.validTo) - cluster.world.state.now).toBeGreaterThan(365 * DAY_MS);
  for (const { name, daemon } of cluster.world.state.members) {
    expect(readFile(cluster, name, `${COMMON_DIR}/lxd/cluster.crt`)).toBe(
      readFile(cluster, 'm1', `${COMMON_DIR}/lxd/cluster.crt`),
    );
    expect(daemon?.certificate?.fingerprint).toBe(certificate.fingerprint256.replaceAll(':', '').toLowerCase());
  }
}

export function typeAs(cluster: SimulatedConsole, as: string, ...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config: cluster.config, data: cluster.dataDir, as, commands });
}

/** Types the commands as the approver, and holds the run when it reaches the point. */
export function holdAt(
  cluster: SimulatedConsole,
  point: HoldPoint,
  ...commands: readonly string[]
): Promise<HeldConsole> {
  return holdConsole({ config: cluster.config, data: cluster.dataDir, as: 'bob', commands }, point);
}

export function expectRunState(end: ConsoleResult, state: DataOf<'run'>['state']): void {
  expect(requireLastData(end, 'run').state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe(state);
}

export interface RequestedRun {
  readonly id: string;
  readonly plan: DataOf<'plan'>;
  /** Expects that the disaster is resolved, with one leader for all survivors and their instances untouched. */
  readonly expectResolved: () => void;
}

export async function requestRun(cluster: SimulatedConsole, disaster: Disaster): Promise<RequestedRun> {
  const { survivors } = disaster;
  const before = listInstancePids(cluster, survivors);
  const plan = requireLastData(await typeAs(cluster, 'alice', disaster.request), 'plan');
  const id = plan.run ?? '';
  const expectResolved = (): void => {
    const { state } = cluster.world;
    expect(state).toMatchObject({ connected: survivors, splits: [] });
    for (const name of survivors) {
      expect(requireMember(state, name).daemon?.phase, name).toBe('serving');
      expect(readFile(cluster, name, PATCH_FILE), name).toBeNull();
      const files = cluster.world.disk(requireMember(state, name)).list(`${COMMON_DIR}/lockstep/${id}`);
      expect(files.filter((file) => file.startsWith('transfer-'))).toEqual([]);
    }
    expect(Object.fromEntries(listInstancePids(cluster, survivors))).toMatchObject(Object.fromEntries(before));
    disaster.expectResolved(cluster, id);
  };
  return { id, plan, expectResolved };
}

/** Requests and approves the run, which must succeed. */
export async function resolveDisaster(cluster: SimulatedConsole, disaster: Disaster): Promise<void> {
  const run = await requestRun(cluster, disaster);
  expectRunState(await typeAs(cluster, 'bob', disaster.approval), 'succeeded');
  run.expectResolved();
}

/** Runs `status`, and returns each finding that is not just information as `SEVERITY KIND MEMBER…`. */
export async function listProblems(cluster: SimulatedConsole): Promise<readonly string[]> {
  const { findings } = requireLastData(await typeAs(cluster, 'alice', 'status'), 'status');
  return findings
    .filter(({ severity }) => severity === 'critical' || severity === 'warning')
    .map(({ severity, kind, members }) => [severity, kind, ...members].join(' '));
}
