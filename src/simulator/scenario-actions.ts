/**
 * The actions available to a scenario: operator commands, failures, and the passage of time. Each action follows the
 * same path as in a real cluster, so it leaves realistic logs, counters and files.
 */
import { getPackaging } from '../domain/observation/packaging.ts';
import { executeSql } from './model/sql.ts';
import { mapNodes } from './model/tables.ts';
import { advance, killDaemon } from './model/advance.ts';
import type { SeriesBuilds } from './builds.ts';
import { evacuateInstances } from './model/daemon.ts';
import { listClosedSegments } from './model/raft-log.ts';
import { replicateChanges } from './model/raft.ts';
import { cutPower } from './model/reboot.ts';
import { addChange, linkRevision, buildRefreshSteps } from './model/snapd.ts';
import type { SimulatedMember } from './model/types.ts';
import { runStartScript, startShutdownUnit, startSockets, startUnit, stopSocket, stopUnit } from './model/unit.ts';
import { allocateRecordPid, getPaths, requireMember } from './model/world.ts';
import type { World } from './model/world.ts';
import { SESSION_CMDLINE } from './processes.ts';

export interface Scenario {
  readonly name: string;
  /** A one-sentence description for the help output. */
  readonly summary: string;
  /** The number of members. Defaults to 3. */
  readonly size?: number;
  /**
   * `fixed` uses releases that have LXD's version skew fix (canonical/lxd#15314), regardless of the requested series.
   */
  readonly pair?: 'fixed';
  /** Start the cluster on the older build instead of the newer one. */
  readonly from?: 'lower';
  /** Plays the scenario on a healthy cluster. It may take at most 100 s of simulated time. */
  readonly play: (actions: ScenarioActions) => void;
}

export interface ScenarioActions {
  readonly world: World;
  readonly builds: SeriesBuilds;
  readonly names: readonly string[];
  member(name: string): SimulatedMember;
  /** Advances the simulated time by this many seconds. */
  advanceSeconds(seconds: number): void;
  /** Runs `snap refresh lxd --revision=…` on the members in parallel. */
  refresh(names: readonly string[], revision: string): void;
  /** Runs `snap stop lxd` on the members in parallel, or stops a package's socket. Both stop the instances. */
  snapStop(names: readonly string[]): void;
  /** Switches the revision of a stopped snap without starting it. */
  swapRevision(names: readonly string[], revision: string): void;
  restart(names: readonly string[]): void;
  /** Publishes a revision to the channel that the members track. */
  release(revision: string): void;
  writePatch(name: string, text: string): void;
  sql(text: string): void;
  /** Simulates `lxc cluster evacuate --force`, which stops the member's instances. */
  evacuate(name: string): void;
  /** Opens an `lxc monitor` session on the member. */
  openSession(name: string): void;
  closeSessions(name: string): void;
  /** Starts a snapd auto-refresh that never finishes. */
  pendingChange(name: string): void;
  /** The hosts lose power at the same moment, and stay off. */
  cutPower(names: readonly string[]): void;
  /** Kills the member's daemon, makes a change to its files, and lets systemd restart it. Instances keep running. */
  whileStopped(name: string, change: () => void): void;
  /** Cuts off the second half of the newest closed segment of the member's raft log. */
  truncateSegment(name: string): void;
}

export function createScenarioActions(world: World, builds: SeriesBuilds): ScenarioActions {
  const { state } = world;
  const forEachMember = (names: readonly string[], action: (member: SimulatedMember) => void): void => {
    for (const name of names) action(requireMember(state, name));
  };
  return {
    world,
    builds,
    names: state.members.map((member) => member.name),
    member: (name) => requireMember(state, name),
    advanceSeconds: (seconds) => advance(world, state.now + seconds * 1000),
    refresh(names, revision) {
      forEachMember(names, (member) => {
        const steps = buildRefreshSteps(revision);
        addChange(world, member, { kind: 'refresh-snap', summary: 'Refresh "lxd" snap', steps });
      });
    },
    snapStop(names) {
      forEachMember(names, (member) => {
        const change = { kind: 'service-control', summary: 'Running service command' };
        if (getPackaging(member).hasSnapd) addChange(world, member, { ...change, steps: [{ kind: 'stop' }] });
        else stopSocket(world, member, false);
      });
    },
    swapRevision: (names, revision) => forEachMember(names, (member) => linkRevision(world, member, revision)),
    restart(names) {
      forEachMember(names, (member) => {
        stopUnit(world, member, 'refresh-snap');
        if (member.unit.stop === null) runStartScript(world, member);
        else member.unit.stop.startAfter = true;
      });
    },
    release(revision) {
      state.channelHead = revision;
    },
    writePatch: (name, text) => world.disk(requireMember(state, name)).write(getPaths(state).patch, text),
    sql(text) {
      state.database = executeSql(state.database, text, state.now).database;
      replicateChanges(world);
    },
    evacuate(name) {
      state.database = mapNodes(state.database, (row) => (row['name'] === name ? { ...row, state: 2 } : row));
      evacuateInstances(world, requireMember(state, name));
    },
    openSession(name) {
      const pid = allocateRecordPid(world);
      const member = requireMember(state, name);
      member.host.sessions.push({ pid, app: 'lxc' });
      world.processes.addRecord(member, pid, SESSION_CMDLINE.lxc);
    },
    closeSessions(name) {
      const member = requireMember(state, name);
      for (const { pid } of member.host.sessions.splice(0)) world.processes.removeRecord(member, pid);
    },
    pendingChange(name) {
      const change = { kind: 'auto-refresh', summary: 'Auto-refresh snap "lxd"', steps: [{ kind: 'stuck' }] } as const;
      addChange(world, requireMember(state, name), change);
    },
    cutPower: (names) => forEachMember(names, (member) => cutPower(world, member)),
    whileStopped(name, change) {
      killDaemon(world, requireMember(state, name), 'KILL');
      change();
    },
    truncateSegment(name) {
      const disk = world.disk(requireMember(state, name));
      const path = `${disk.paths.global}/${listClosedSegments(disk).at(-1) ?? ''}`;
      const segment = disk.readBytes(path);
      if (segment === null) throw new Error(`${name} has no closed raft segment`);
      disk.write(path, segment.subarray(0, Math.floor(segment.length / 2)));
    },
  };
}

/** Starts every member and advances the time until all are online. */
export function bootCluster(actions: ScenarioActions): void {
  for (const member of actions.world.state.members) {
    startSockets(member);
    startShutdownUnit(member);
    startUnit(actions.world, member);
  }
  actions.advanceSeconds(20);
}
