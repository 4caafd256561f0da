/**
 * An in-memory simulated cluster without real files or processes. PIDs are plain numbers, and the test advances the
 * clock.
 */
import type { HasPackaging } from '../../src/domain/observation/packaging.ts';
import { getSeriesBuilds } from '../../src/simulator/builds.ts';
import type { Series, SeriesBuilds } from '../../src/simulator/builds.ts';
import { initializeWorld, createClusterState } from '../../src/simulator/model/create.ts';
import { createMemoryDisk } from '../../src/simulator/model/memory-disk.ts';
import { listNodeRows } from '../../src/simulator/model/tables.ts';
import { TIMING } from '../../src/simulator/model/timing.ts';
import type { Timing } from '../../src/simulator/model/timing.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import { getPaths } from '../../src/simulator/model/world.ts';
import type { MemberDisk, Processes, World } from '../../src/simulator/model/world.ts';
import { createScenarioActions } from '../../src/simulator/scenario-actions.ts';
import type { ScenarioActions } from '../../src/simulator/scenario-actions.ts';

const START_MS = Date.parse('2026-11-23T04:00:00Z');

export interface Simulation extends ScenarioActions {
  readonly builds: SeriesBuilds;
  phases(): readonly string[];
  /** Returns `api_extensions` of every row in the nodes table. */
  counts(): readonly number[];
  hasPatch(name: string): boolean;
  file(name: string, path: string): string | null;
}

export interface SimulationOptions extends HasPackaging {
  readonly from?: 'higher' | 'lower';
  readonly series?: Series;
  readonly pair?: 'plain' | 'fixed';
  readonly size?: number;
  readonly timing?: Partial<Timing>;
  readonly seed?: number;
}

/** When each instance and each LXCFS was started, by PID. */
const START_TIMES = new WeakMap<Processes, Map<number, number>>();
const BOOT_MS = START_MS - 30 * 86_400_000;

/** Returns the time since the boot. A process that was there from the beginning has its PID instead, which keeps the order. */
export function getStartTicks({ processes }: World, { bootedAt = BOOT_MS }: SimulatedMember, pid: number): number {
  const at = START_TIMES.get(processes)?.get(pid);
  return at === undefined ? pid : Math.round((at - bootedAt) / 10);
}

export function getUptimeS({ state }: World, { bootedAt = BOOT_MS }: SimulatedMember): number {
  return (state.now - bootedAt) / 1000;
}

function fakeProcesses(state: World['state']): Processes {
  let pid = 100;
  const startTimes = new Map<number, number>();
  const processes: Processes = {
    startDaemon: () => (pid += 1),
    endDaemon: () => undefined,
    addRecord(_member, started) {
      if (state.now > START_MS) startTimes.set(started, state.now);
    },
    removeRecord: () => undefined,
    run: () => undefined,
  };
  START_TIMES.set(processes, startTimes);
  return processes;
}

export function simulate(options: SimulationOptions = {}): Simulation {
  const builds = getSeriesBuilds(options.series ?? '5.21', options.pair ?? 'plain', options);
  const first = options.from === 'lower' ? builds.lower : builds.higher;
  const state = createClusterState({
    ...options,
    builds: [builds.higher, builds.lower],
    revision: first.revision,
    tracking: builds.tracking,
    size: options.size ?? 3,
    nowMs: START_MS,
    seed: options.seed ?? 7,
    addressOf: (index) => `10.0.0.${String(index + 1)}:8443`,
  });
  const disks = new Map(state.members.map((member) => [member.name, createMemoryDisk(() => state.now, state)]));
  const getDisk = (name: string): MemberDisk => disks.get(name) ?? createMemoryDisk(() => state.now, state);
  const world: World = {
    state,
    timing: { ...TIMING, ...options.timing },
    processes: fakeProcesses(state),
    disk: (member: SimulatedMember) => getDisk(member.name),
  };
  initializeWorld(world);
  const actions = createScenarioActions(world, builds);
  return {
    ...actions,
    builds,
    phases: () => state.members.map((member) => member.daemon?.phase ?? member.unit.active),
    counts: () => listNodeRows(state.database).map((row) => row.extensions),
    hasPatch: (name) => getDisk(name).read(getPaths(state).patch) !== null,
    file: (name, path) => getDisk(name).read(path),
  };
}

/**
 * Builds the guarded SQL patch that lowers the API extension count in every row. The patch expires after `lifetimeS`.
 */
export function guardedPatch(simulation: Simulation, lifetimeS = 600): string {
  const { lower, higher } = simulation.builds;
  const deadline = Math.floor(simulation.world.state.now / 1000) + lifetimeS;
  return `-- lockstep rabc123\nUPDATE nodes SET api_extensions=${String(lower.extensions)} WHERE schema=${String(lower.schema)} AND id IN (1,2,3) AND api_extensions IN (${String(higher.extensions)}) AND CAST(strftime('%s','now') AS INTEGER) < ${String(deadline)};\n`;
}
