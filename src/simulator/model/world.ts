/**
 * The environment that the simulation works on: the cluster state, the members' files and processes, and the queue of
 * scheduled events. This file provides scheduling and small helpers, and models no LXD behavior. It is deterministic:
 * time moves only through `advance`, and random numbers come from the seed in the state.
 */
import { getPackaging, type HasPackaging } from '../../domain/observation/packaging.ts';
import type {
  Instance,
  Build,
  SimulatedCluster,
  Daemon,
  RaftGroup,
  SimulationEvent,
  SimulatedMember,
} from './types.ts';
import type { Timing } from './timing.ts';
import { formatLxdLogLine } from './log-messages.ts';

/** The files of one member, addressed by paths relative to its root, such as `var/snap/lxd/common/state`. */
export interface MemberDisk {
  readonly paths: MemberPaths;
  read(path: string): string | null;
  readBytes(path: string): Buffer | null;
  /** Returns the sorted names of the files in a directory. */
  list(directory: string): readonly string[];
  /** `at` is the modification time in ms and defaults to the current time. */
  write(path: string, content: string | Buffer, at?: number): void;
  append(path: string, content: string | Buffer): void;
  remove(path: string): void;
  /** Creates a symbolic link, replacing any existing one. */
  link(path: string, target: string): void;
  /** Unpacks a snap revision under `snap/lxd`, or a package. Does nothing if the revision is already there. */
  install(build: Build): void;
  uninstall(build: Build): void;
}

/**
 * A simulated member's processes as its scripts see them. A "record" is only a process table entry, with no host
 * process behind it.
 */
export interface Processes {
  /** Starts the process that represents an LXD daemon and returns its PID. */
  startDaemon(member: SimulatedMember, build: Build): number;
  endDaemon(member: SimulatedMember, pid: number, code: number): void;
  /** Updates the process table after the daemon was frozen or resumed. */
  showDaemonState?(member: SimulatedMember, daemon: Daemon): void;
  /** Adds a process table entry that cannot be signaled, such as LXCFS or an instance's monitor. */
  addRecord(member: SimulatedMember, pid: number, cmdline: readonly string[]): void;
  removeRecord(member: SimulatedMember, pid: number): void;
  /** Runs a command on the member as root, as systemd would, without waiting for it. */
  run(member: SimulatedMember, argv: readonly string[]): void;
}

export interface World {
  readonly state: SimulatedCluster;
  readonly timing: Timing;
  disk(member: SimulatedMember): MemberDisk;
  readonly processes: Processes;
}

/** Where a packaging keeps its files, relative to the member's root. */
export type MemberPaths = Readonly<Record<'common' | 'data' | 'database' | 'global' | 'patch' | 'log', string>>;

export function getPaths(owner: HasPackaging): MemberPaths {
  const { commonDir, dataDir, hasSnapd, client } = getPackaging(owner);
  const data = dataDir.slice(1);
  const database = `${data}/database`;
  const log = hasSnapd ? `${data}/logs/lxd.log` : `var/log/${client}/${client}.log`;
  const patch = `${database}/patch.global.sql`;
  return { common: commonDir.slice(1), data, database, global: `${database}/global`, patch, log };
}

/** The snap's paths. */
export const { common: COMMON_DIR, database: DATABASE_DIR, patch: PATCH_FILE } = getPaths({});

export function schedule(world: World, afterMs: number, what: SimulationEvent): void {
  const { state } = world;
  state.order += 1;
  state.agenda.push({ at: state.now + afterMs, order: state.order, what });
}

/**
 * Removes and returns the earliest event that is due at or before `until`, and moves the clock to it. Returns null if
 * no event is due.
 */
export function takeNextEvent(world: World, until: number): SimulationEvent | null {
  const { state } = world;
  let best = -1;
  state.agenda.forEach((entry, index) => {
    const other = state.agenda[best];
    if (entry.at > until) return;
    if (other === undefined || entry.at < other.at || (entry.at === other.at && entry.order < other.order))
      best = index;
  });
  const [entry] = best < 0 ? [] : state.agenda.splice(best, 1);
  if (entry === undefined) return null;
  state.now = Math.max(state.now, entry.at);
  return entry.what;
}

/** Returns the time of the next scheduled event, or null if there is none. */
export function nextEventTime(state: SimulatedCluster): number | null {
  return state.agenda.length === 0 ? null : Math.min(...state.agenda.map((entry) => entry.at));
}

/** Returns a pseudo-random integer in the range [0, below). */
export function nextRandomInt(world: World, below: number): number {
  world.state.random = (Math.imul(world.state.random, 1_664_525) + 1_013_904_223) >>> 0;
  return Math.floor((world.state.random / 4_294_967_296) * below);
}

/** Allocates a PID above any that Linux assigns, so that a signal sent to it by mistake reaches no real process. */
export function allocateRecordPid(world: World): number {
  world.state.nextPid += 1;
  return world.state.nextPid;
}

export function requireMember(state: SimulatedCluster, name: string): SimulatedMember {
  const member = state.members.find((one) => one.name === name);
  if (member === undefined) throw new Error(`no simulated member is named ${name}`);
  return member;
}

/** Returns the raft group whose database the member uses. That is the first one unless the cluster is split. */
export function getGroup(state: SimulatedCluster, { name }: SimulatedMember): RaftGroup {
  return state.splits.find(({ connected }) => connected.includes(name)) ?? state;
}

export function requireBuild({ builds }: Pick<SimulatedCluster, 'builds'>, revision: string): Build {
  const build = builds.find((one) => one.revision === revision);
  if (build === undefined) throw new Error(`no simulated build has revision ${revision}`);
  return build;
}

/** Returns the current revision of a channel, by default the one that the member tracks. */
export function getChannelHead(state: SimulatedCluster, member: SimulatedMember, channel = member.tracking): string {
  return state.channels?.[channel] ?? state.channelHead ?? member.revision;
}

/** Returns the member's daemon if it has this PID, or null if that daemon has exited or been replaced. */
export function findDaemonByPid(member: SimulatedMember, pid: number): Daemon | null {
  return member.daemon?.pid === pid ? member.daemon : null;
}

const MAX_JOURNAL_ENTRIES = 600;

export function writeJournal(
  world: World,
  member: SimulatedMember,
  identifier: string,
  pid: number,
  message: string,
): void {
  const at = world.state.now + member.faults.clockOffsetMs;
  member.journal.push({ at, unit: getPackaging(member).service, identifier, pid, message });
  if (member.journal.length > MAX_JOURNAL_ENTRIES)
    member.journal.splice(0, member.journal.length - MAX_JOURNAL_ENTRIES);
}

export function logFromSystemd(world: World, member: SimulatedMember, message: string): void {
  writeJournal(world, member, 'systemd', 1, message);
}

export function logFromLxd(
  world: World,
  member: SimulatedMember,
  level: 'warning' | 'error',
  message: string,
  fields: Readonly<Record<string, string>> = {},
): void {
  const line = formatLxdLogLine(world.state.now + member.faults.clockOffsetMs, level, message, fields);
  world.disk(member).append(getPaths(member).log, `${line}\n`);
  logFromDaemon(world, member, line);
}

/** Writes a line of the daemon's standard error to the journal. */
export function logFromDaemon(world: World, member: SimulatedMember, line: string): void {
  const { hasSnapd, process } = getPackaging(member);
  writeJournal(world, member, hasSnapd ? 'lxd.daemon' : process, member.daemon?.pid ?? 1, line);
}

export function recordImpact(world: World, member: SimulatedMember, event: string): void {
  member.impact.push({ at: world.state.now, event });
}

/** Lists the instances that the database places on the member. */
export function listRecordedInstances({ instances }: SimulatedMember): readonly Instance[] {
  return instances.filter(({ isStray }) => isStray !== true);
}
