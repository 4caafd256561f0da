/** Judges what became of the users' instances, from the members' processes and disks, and the cluster database. */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Machines } from './machines.ts';

const DATA_DIRECTORIES = ['var/snap/lxd/common/lxd', 'var/lib/lxd', 'var/lib/incus'];

/** The file in an instance to which its user writes its name. */
export const DATA_FILE = 'root/data';

export type Power = 'running' | 'stopped' | 'absent';

/** The states that an instance may have. There are several after a request whose effect is unknown. */
export type Expectations = ReadonlyMap<string, readonly Power[]>;

export interface InstanceRecord {
  readonly name: string;
  readonly member: string;
}

export interface InstanceProcess extends InstanceRecord {
  readonly pid: number;
}

/** What a user has put into an instance. There are two descriptions after a request whose effect is unknown. */
export interface Contents {
  readonly descriptions: readonly string[];
  readonly config: Readonly<Record<string, string>>;
  readonly hasData: boolean;
}

export interface InstanceContents {
  readonly name: string;
  readonly description: string;
  /** Without the keys that the daemon maintains. */
  readonly config: Readonly<Record<string, string>>;
  /** Whether its disk on the recorded member has the user's file. */
  readonly hasData: boolean;
}

export interface Violation {
  readonly kind: 'lost' | 'runs-twice' | 'runs-without-record' | 'wrong-state' | 'changed';
  readonly instance: string;
  readonly detail: string;
}

export function judgeInstances(
  expectations: Expectations,
  records: readonly InstanceRecord[],
  processes: readonly InstanceProcess[],
): readonly Violation[] {
  const strays = processes
    .filter(({ name, member }) => !records.some((record) => record.name === name && record.member === member))
    .map(({ name, member }): Violation => ({ kind: 'runs-without-record', instance: name, detail: `on ${member}` }));
  const differences = [...expectations].flatMap(([instance, allowed]): readonly Violation[] => {
    const isRunning = processes.some(({ name }) => name === instance);
    const power = records.some(({ name }) => name === instance) ? (isRunning ? 'running' : 'stopped') : 'absent';
    if (allowed.includes(power)) return [];
    const detail = `${power}, but should be ${allowed.join(' or ')}`;
    return [{ kind: power === 'absent' ? 'lost' : 'wrong-state', instance, detail }];
  });
  const leftovers = records
    .filter(({ name }) => !expectations.has(name))
    .map(
      ({ name, member }): Violation => ({
        kind: 'wrong-state',
        instance: name,
        detail: `is on ${member}, but no user made it`,
      }),
    );
  return [...findSecondCopies(processes), ...strays, ...differences, ...leftovers];
}

export function judgeContents(
  expectations: ReadonlyMap<string, Contents>,
  instances: readonly InstanceContents[],
): readonly Violation[] {
  return instances.flatMap(({ name: instance, description, config, hasData }) => {
    const expected = expectations.get(instance);
    if (expected === undefined) return [];
    const violations: Violation[] = [];
    if (!expected.descriptions.includes(description)) {
      violations.push({ kind: 'changed', instance, detail: `has the description "${description}"` });
    }
    if (!isDeepStrictEqual(config, expected.config)) {
      violations.push({ kind: 'changed', instance, detail: `has the configuration ${JSON.stringify(config)}` });
    }
    if (expected.hasData && !hasData) violations.push({ kind: 'lost', instance, detail: "lacks its user's file" });
    return violations;
  });
}

export function findSecondCopies(processes: readonly InstanceProcess[]): readonly Violation[] {
  return [...new Set(processes.map(({ name }) => name))].flatMap((instance): readonly Violation[] => {
    const members = new Set(processes.filter(({ name }) => name === instance).map(({ member }) => member));
    return members.size > 1 ? [{ kind: 'runs-twice', instance, detail: `on ${[...members].join(' and ')}` }] : [];
  });
}

/** Reads the members' process tables from this machine, which starts no process and takes a few milliseconds. */
export function readInstanceProcesses(lab: Machines): readonly InstanceProcess[] {
  return lab.members.flatMap(({ name: member }) => {
    const [init] = readOr('', () => readFileSync(join(lab.place.dir, member, 'init.pid'), 'utf8')).split(' ');
    if (init === '') return [];
    const proc = `/proc/${init}/root/proc`;
    return readOr([], () => readdirSync(proc))
      .filter((entry) => /^\d+$/.test(entry))
      .flatMap((pid) => {
        const title = readOr('', () => readFileSync(join(proc, pid, 'cmdline'), 'utf8'));
        const name = /^\[lxc monitor\] \S+ ([^\s\0]+)/.exec(title)?.[1];
        return name === undefined || !hasInit(proc, pid) ? [] : [{ name, member, pid: Number(pid) }];
      });
  });
}

/** A monitor outlives its container while the stop hooks run. Only the container's init is in another PID namespace. */
function hasInit(proc: string, monitor: string): boolean {
  const readNamespace = (pid: string): string => readOr('', () => readlinkSync(join(proc, pid, 'ns/pid')));
  const children = readOr('', () => readFileSync(join(proc, monitor, 'task', monitor, 'children'), 'utf8'));
  return (children.match(/\d+/g) ?? []).some((child) => !['', readNamespace(monitor)].includes(readNamespace(child)));
}

/**
 * Returns the members whose disk has the instance's files, also while they are off. LXD 5.0 moves an instance under a
 * temporary name, which is why `orMoving` accepts any such copy.
 */
export function findDisks(lab: Machines, instance: string, { orMoving = false } = {}): readonly string[] {
  const hasDisk = (pool: string): boolean =>
    existsSync(join(pool, instance, 'rootfs/sbin/init')) ||
    (orMoving && readOr([], () => readdirSync(pool)).some((name) => name.startsWith('lxd-move-of-')));
  return lab.members.map(({ name }) => name).filter((member) => listPools(lab, member).some(hasDisk));
}

function listPools(lab: Machines, member: string): readonly string[] {
  return DATA_DIRECTORIES.map((data) => join(lab.place.dir, member, 'upper', data, 'storage-pools/local/containers'));
}

export async function readInstanceContents(lab: Machines, client: readonly string[]): Promise<InstanceContents[]> {
  const listed: (Omit<InstanceContents, 'hasData'> & { readonly location: string })[] = JSON.parse(
    await lab.must('m1', `${client.join(' ')} query '/1.0/instances?recursion=1'`),
  );
  return listed.map(({ name, description, config, location }) => ({
    name,
    description,
    config: Object.fromEntries(Object.entries(config).filter(([key]) => !/^(?:volatile|image)\./.test(key))),
    hasData: listPools(lab, location).some(
      (pool) => readOr('', () => readFileSync(join(pool, name, 'rootfs', DATA_FILE), 'utf8')) === `${name}\n`,
    ),
  }));
}

/** A process can exit, and a member can reboot, while it is read. */
function readOr<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

export async function readInstanceRecords(lab: Machines, admin: string): Promise<readonly InstanceRecord[]> {
  const query = "SELECT i.name || '@' || n.name FROM instances i JOIN nodes n ON n.id = i.node_id";
  const table = await lab.runSql('m1', query, admin);
  return [...table.matchAll(/([\w-]+)@(m\d)/g)].map(([, name, member]) => ({ name, member }));
}

export function formatViolation({ kind, instance, detail }: Violation): string {
  return `${kind}: ${instance} ${detail}`;
}
