/**
 * Creates a simulator's directory from a scenario: the binaries, the fake tools, the members' files, and the scenario's
 * history, which is played in simulated time so that it ends at the present. Preparation starts no processes.
 * `attachProcesses` starts them afterwards, for both a new and a saved state.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getPackaging, type HasPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { buildLxdBinary } from '../binary.ts';
import { allBuilds, getSeriesBuilds, listExtensionNames } from '../builds.ts';
import type { Series, SeriesBuilds } from '../builds.ts';
import { advance } from '../model/advance.ts';
import { initializeWorld, createClusterState } from '../model/create.ts';
import { createMemoryDisk } from '../model/memory-disk.ts';
import type { MemoryDisk } from '../model/memory-disk.ts';
import { writeBootFiles } from '../model/reboot.ts';
import { TIMING } from '../model/timing.ts';
import type { SimulatedCluster, SimulatedMember } from '../model/types.ts';
import { COMMON_DIR, getPaths, requireBuild } from '../model/world.ts';
import type { MemberDisk, Processes, World } from '../model/world.ts';
import { instanceCmdline, lxcfsCmdline, lxcfsPids, SESSION_CMDLINE } from '../processes.ts';
import { bootCluster, createScenarioActions, type Scenario } from '../scenario-actions.ts';
import { createHostDisk, snapFileName } from './disk.ts';
import { writeAtomic } from './files.ts';
import type { SimulatorLayout } from './layout.ts';
import { SNAP_BYTES, writeSnapFile } from './snap-files.ts';
import { FORWARDED_TOOLS, writeFakeTools } from './fake-tools.ts';

/** The maximum simulated time that a scenario's history may take. The history starts this long before the present. */
const MAX_HISTORY_MS = 150_000;
const BLOCK_BYTES = 4096;

export function getMemberHost(index: number): string {
  return `127.0.7.${String(index + 1)}`;
}

/**
 * Writes the lxd binaries and snap files that all simulated members share. An identical existing binary is not
 * rewritten, so that the probe's cached measurements of it stay valid.
 */
function writeSharedBuilds(layout: SimulatorLayout, builds: SeriesBuilds, pkg: Packaging): void {
  const forwarding = pkg.hasSnapd ? {} : { forwardsTo: join(layout.bin, pkg.process) };
  for (const build of allBuilds(builds)) {
    const folder = join(layout.store, build.revision);
    mkdirSync(folder, { recursive: true });
    const names = listExtensionNames(build.release).slice(0, build.extensions);
    const { schema: globalSchema, localSchema, version } = build;
    const binary = buildLxdBinary({ names, globalSchema, localSchema, version, ...forwarding });
    const path = join(folder, 'lxd');
    if (!existsSync(path) || !readFileSync(path).equals(binary)) writeFileSync(path, binary, { mode: 0o755 });
    if (pkg.hasSnapd) writeSnapFile(join(folder, snapFileName(build)), build, SNAP_BYTES);
  }
}

/** Hands out PIDs without starting processes, for playing a scenario's history. */
function createHistoryProcesses(): Processes {
  let pid = 6_000_000;
  return {
    startDaemon: () => (pid += 1),
    endDaemon: () => undefined,
    addRecord: () => undefined,
    removeRecord: () => undefined,
    run: () => undefined,
  };
}

export function createHostWorld(layout: SimulatorLayout, state: SimulatedCluster, processes: Processes): World {
  const disks = new Map<string, MemberDisk>();
  return {
    state,
    timing: TIMING,
    processes,
    disk(member) {
      const memberDisk = disks.get(member.name) ?? createHostDisk(layout, member);
      disks.set(member.name, memberDisk);
      return memberDisk;
    },
  };
}

export interface PrepareOptions extends HasPackaging {
  readonly layout: SimulatorLayout;
  readonly scenario: Scenario;
  readonly series: Series;
  readonly nowMs: number;
  readonly seed: number;
}

/**
 * Plays a scenario in new member directories. The files of an earlier simulation are removed, except for its keys and
 * binaries.
 */
export function prepareScenario(options: PrepareOptions): SimulatedCluster {
  const { layout, scenario } = options;
  for (const part of ['members', 'bin']) rmSync(join(layout.dir, part), { recursive: true, force: true });
  const builds = getSeriesBuilds(options.series, scenario.pair ?? 'plain', options);
  const pkg = getPackaging(options);
  writeSharedBuilds(layout, builds, pkg);
  writeFakeTools(layout);
  const startMs = options.nowMs - MAX_HISTORY_MS;
  const state = createClusterState({
    packaging: pkg.id,
    builds: allBuilds(builds),
    revision: scenario.from === 'lower' ? builds.lower.revision : builds.higher.revision,
    tracking: builds.tracking,
    size: scenario.size ?? 3,
    nowMs: startMs,
    seed: options.seed,
    addressOf: (index) => `${getMemberHost(index)}:8443`,
  });
  for (const member of state.members) createMemberDirs(layout, member);
  const disks = new Map(state.members.map((member) => [member.name, createMemoryDisk(() => state.now, state)]));
  const diskOf = (member: SimulatedMember): MemoryDisk => disks.get(member.name) ?? createMemoryDisk(() => state.now);
  const world: World = { state, timing: TIMING, processes: createHistoryProcesses(), disk: diskOf };
  initializeWorld(world);
  if (builds.other !== undefined) state.channels = { [builds.other.channel]: builds.other.build.revision };
  const actions = createScenarioActions(world, builds);
  bootCluster(actions);
  scenario.play(actions);
  advance(world, options.nowMs);
  for (const member of state.members) diskOf(member).copyTo(createHostDisk(layout, member));
  return state;
}

function createMemberDirs(layout: SimulatorLayout, member: SimulatedMember): void {
  const root = layout.rootOf(member.name);
  const { hasSnapd } = getPackaging(member);
  const snapFolders = hasSnapd ? ['snap/bin', 'snap/core22/current', 'snap/core24/current'] : [];
  for (const folder of ['proc', 'bin', 'dev/shm', 'tmp', getPaths(member).global, ...snapFolders]) {
    mkdirSync(join(root, folder), { recursive: true });
  }
  for (const name of hasSnapd ? FORWARDED_TOOLS : []) symlinkSync(join(layout.bin, name), join(root, 'snap/bin', name));
  // The reboot step calls systemctl by this path, so that it cannot find the one of this machine.
  symlinkSync(join(layout.bin, 'systemctl'), join(root, 'bin/systemctl'));
}

/** Writes the injected faults that the fake tools read from files. */
export function writeFaults(layout: SimulatorLayout, member: SimulatedMember): void {
  const ipcDir = layout.ipcDirOf(member.name);
  mkdirSync(ipcDir, { recursive: true, mode: 0o700 });
  const { freeBytes, clockOffsetMs, sudoRefused } = member.faults;
  writeAtomic(join(ipcDir, 'free-blocks'), `${String(Math.floor(freeBytes / BLOCK_BYTES))}\n`);
  writeAtomic(join(ipcDir, 'clock-offset'), `${String(clockOffsetMs / 1000)}\n`);
  const refused = join(ipcDir, 'sudo-refused');
  if (sudoRefused) writeFileSync(refused, '');
  else rmSync(refused, { force: true });
}

/**
 * Creates the processes for a new or reloaded simulation state: a real process with a new PID for each daemon, and a
 * process table entry for everything else. Time during which the simulator was not running is skipped by postponing all
 * scheduled events by that amount.
 */
export function attachProcesses(layout: SimulatorLayout, world: World, nowMs: number): void {
  const { state } = world;
  const shift = Math.max(0, nowMs - state.now);
  state.agenda = state.agenda.map((entry) => ({ ...entry, at: entry.at + shift }));
  state.now = nowMs;
  for (const member of state.members) {
    member.unit.changedAt += shift;
    if (member.unit.stop !== null) member.unit.stop.deadline += shift;
    rmSync(join(layout.rootOf(member.name), 'proc'), { recursive: true, force: true });
    mkdirSync(join(layout.rootOf(member.name), 'proc'), { recursive: true });
    delete member.host.transientUnits;
    writeBootFiles(world, member);
    for (const { pid, app } of member.host.sessions) world.processes.addRecord(member, pid, SESSION_CMDLINE[app]);
    for (const pid of lxcfsPids(member)) world.processes.addRecord(member, pid, lxcfsCmdline(member));
    for (const instance of member.instances) {
      if (instance.pid !== null) world.processes.addRecord(member, instance.pid, instanceCmdline(instance, member));
    }
    attachDaemon(world, member);
  }
}

function attachDaemon(world: World, member: SimulatedMember): void {
  const { state } = world;
  const { daemon } = member;
  if (daemon === null) return;
  const previousPid = daemon.pid;
  const pid = world.processes.startDaemon(member, requireBuild(state, daemon.revision));
  daemon.pid = pid;
  if (member.activatingPid === previousPid) member.activatingPid = pid;
  if (state.transaction?.member === member.name) state.transaction = { ...state.transaction, pid };
  state.agenda = state.agenda.map((entry) =>
    'pid' in entry.what && entry.what.member === member.name && entry.what.pid === previousPid
      ? { ...entry, what: { ...entry.what, pid } }
      : entry,
  );
  if (getPackaging(member).hasSnapd) world.disk(member).write(`${COMMON_DIR}/lxd.pid`, `${String(pid)}\n`);
  else member.unit.mainPid = pid;
}
