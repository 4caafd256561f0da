/**
 * Runs the simulator: simulated members on loopback, each behind a real SSH server. This file manages its life cycle,
 * from a scenario or a saved state until shutdown. The real-time loop is in `host/live.ts`, LXD's behavior is in
 * `model/`, and the commands that scripts call are in `tools/`.
 */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import type { AccessMode } from '../domain/observation/cluster-config.ts';
import { getPackaging } from '../domain/observation/packaging.ts';
import type { Series } from './builds.ts';
import { ensureKey, writeClustersConfig, writeKnownHosts } from './host/config-files.ts';
import type { MemberEndpoint } from './host/config-files.ts';
import { buildLayout } from './host/layout.ts';
import type { SimulatorLayout } from './host/layout.ts';
import { startLiveSimulation } from './host/live.ts';
import { buildForcedCommand, setUpMember } from './host/member-program.ts';
import { getMemberHost, prepareScenario } from './host/prepare.ts';
import { findUnprefixedPath, spawnScript } from './host/run-script.ts';
import {
  findRunningSimulator,
  loadSimulation,
  removeInfo,
  saveSimulation,
  readStartTicks,
  writeInfo,
} from './host/saved-state.ts';
import type { SimulatorInfo } from './host/saved-state.ts';
import { openMemberServer } from './host/ssh-server.ts';
import type { MemberServer } from './host/ssh-server.ts';
import { isPoweredOff } from './model/network.ts';
import { TIMING, type Timing } from './model/timing.ts';
import type { SimulatedCluster, SimulatedMember } from './model/types.ts';
import type { World } from './model/world.ts';
import { findScenario } from './scenarios.ts';
import type { Scenario } from './scenario-actions.ts';

export interface SimulatorOptions {
  readonly scenario: string;
  /** The directory that holds all of the simulator's files. */
  readonly dir: string;
  readonly series?: Series | undefined;
  /** Defaults to the snap. The scenarios that change the version or use snapd need it. */
  readonly packaging?: 'snap-lxd' | 'deb-incus' | undefined;
  /**
   * How the members are set up, and the `ssh.access` in the generated configuration. Defaults to `shell`. In the other
   * modes, the client key can only run the installed `lockstep-member`.
   */
  readonly access?: AccessMode | undefined;
  /**
   * The simulator exits after this long without a connection or command. Defaults to 30 minutes; 0 disables the
   * timeout.
   */
  readonly idleMs?: number;
  /** Discard any saved state of the same scenario and start from the beginning. */
  readonly fresh?: boolean | undefined;
  /** The random seed. The same seed gives the same history. */
  readonly seed?: number;
  /** The time between heartbeats. Tests and the demo shorten it, because every verification waits for a new heartbeat. */
  readonly heartbeatMs?: number;
  /** Called with every script or command line that a member is about to run. For tests. */
  readonly onText?: (member: string, text: string) => void;
}

export interface Simulator {
  readonly info: SimulatorInfo;
  /** The path of the clusters.yaml that points to this simulator. */
  readonly config: string;
  /** The simulated cluster, exposed for tests. */
  readonly world: World;
  /** Resolves when the simulator has stopped because of `close`, `stopSimulator` or the idle timeout. */
  readonly ended: Promise<void>;
  close(): Promise<void>;
}

const IDLE_TIMEOUT_MS = 30 * 60_000;
const SAVE_INTERVAL_MS = 1000;
const DEFAULT_SEED = 7;
export const CLUSTER_NAME = 'rehearsal';

/**
 * Starts the simulator in this process. Throws if the host is not Linux, a required tool is missing, or a simulator is
 * already running in the directory.
 */
export async function runSimulator(options: SimulatorOptions): Promise<Simulator> {
  if (process.platform !== 'linux')
    throw new Error('the simulator requires Linux, because it runs the member scripts on this machine');
  const scenario = findScenario(options.scenario);
  if (scenario === undefined) throw new Error(`unknown scenario ${options.scenario}`);
  const { series = '5.21', packaging = 'snap-lxd' } = options;
  const layout = buildLayout(resolve(options.dir));
  mkdirSync(layout.dir, { recursive: true, mode: 0o700 });
  const other = findRunningSimulator(layout);
  if (other !== null) throw new Error(`a simulator is already running in ${layout.dir} (PID ${String(other.pid)})`);
  rmSync(layout.stopFile, { force: true });
  const saved = loadSimulation(layout);
  const isSame =
    saved?.scenario === scenario.name && saved.series === series && getPackaging(saved.state).id === packaging;
  const resumed = isSame && options.fresh !== true ? saved : null;
  const seed = options.seed ?? DEFAULT_SEED;
  const state = resumed?.state ?? prepareScenario({ layout, scenario, series, packaging, nowMs: Date.now(), seed });
  const access = options.access ?? 'shell';
  for (const { name } of state.members) setUpMember(layout, name, access);
  return startSimulator({
    access,
    layout,
    scenario,
    series,
    state,
    before: saved?.places ?? [],
    idleMs: options.idleMs ?? IDLE_TIMEOUT_MS,
    timing: { ...TIMING, heartbeatMs: options.heartbeatMs ?? TIMING.heartbeatMs },
    onText: options.onText ?? (() => undefined),
  });
}

interface StartupContext {
  readonly access: AccessMode;
  readonly layout: SimulatorLayout;
  readonly scenario: Scenario;
  readonly series: Series;
  readonly state: SimulatedCluster;
  /** Where the members listened last time, in any scenario. The ports are reused if possible. */
  readonly before: readonly MemberEndpoint[];
  readonly idleMs: number;
  readonly timing: Timing;
  readonly onText: (member: string, text: string) => void;
}

async function startSimulator(startup: StartupContext): Promise<Simulator> {
  const { layout, scenario, series, state, idleMs } = startup;
  let activeAt = Date.now();
  let savedAt = 0;
  const servers = await openServers(startup, () => {
    activeAt = Date.now();
  });
  const endpoints = listEndpoints(state, servers);
  const saveState = (): void =>
    saveSimulation(layout, { version: 1, scenario: scenario.name, series, places: endpoints, state });
  const simulation = startLiveSimulation(layout, state, startup.timing, () => {
    const now = Date.now();
    if (servers.some((server) => server.running() > 0)) activeAt = now;
    if (now - savedAt > SAVE_INTERVAL_MS) {
      savedAt = now;
      saveState();
    }
    if (existsSync(layout.stopFile) || (idleMs > 0 && now - activeAt > idleMs)) void close();
  });
  let finish: () => void = () => undefined;
  const ended = new Promise<void>((resolveEnded) => {
    finish = resolveEnded;
  });
  let closing = false;
  async function close(): Promise<void> {
    if (closing) return ended;
    closing = true;
    await Promise.all(servers.map((server) => server.close()));
    simulation.close();
    saveState();
    removeInfo(layout);
    rmSync(layout.stopFile, { force: true });
    finish();
    return ended;
  }
  const info = writeConnectionFiles(startup, endpoints);
  return { info, config: layout.config, world: simulation.world, ended, close };
}

function listEndpoints(state: SimulatedCluster, servers: readonly MemberServer[]): readonly MemberEndpoint[] {
  return state.members.map((member, index) => ({
    name: member.name,
    host: getMemberHost(index),
    port: servers[index]?.port ?? 0,
  }));
}

/**
 * Writes the configuration files and then `rehearsal.json`, so that a client that sees `rehearsal.json` can connect.
 */
function writeConnectionFiles(
  { layout, scenario, series, state, access }: StartupContext,
  endpoints: readonly MemberEndpoint[],
): SimulatorInfo {
  const changed = new Set(state.members.filter((one) => one.faults.hostKeyChanged).map((one) => one.name));
  writeKnownHosts(layout, endpoints, changed);
  writeClustersConfig(layout, CLUSTER_NAME, endpoints, {
    description: `Simulated cluster "${scenario.name}", not production`,
    access,
  });
  const info: SimulatorInfo = {
    pid: process.pid,
    startTicks: readStartTicks(process.pid) ?? '',
    scenario: scenario.name,
    series,
    config: layout.config,
    members: endpoints,
  };
  writeInfo(layout, info);
  return info;
}

async function openServers(startup: StartupContext, onActivity: () => void): Promise<readonly MemberServer[]> {
  const clientKey = ensureKey(startup.layout, 'client').public;
  const servers: MemberServer[] = [];
  for (const [index, member] of startup.state.members.entries()) {
    servers.push(await openServer(startup, member, index, clientKey, onActivity));
  }
  return servers;
}

async function openServer(
  { layout, before, onText, access }: StartupContext,
  member: SimulatedMember,
  index: number,
  clientKey: string,
  onActivity: () => void,
): Promise<MemberServer> {
  const host = getMemberHost(index);
  const port = before.find((endpoint) => endpoint.name === member.name)?.port ?? 0;
  return openMemberServer({
    host,
    port,
    hostKey: ensureKey(layout, member.name).private,
    clientKey,
    onActivity,
    isOff: () => isPoweredOff(member),
    isSilent: () => member.faults.partitioned || member.power === 'lost',
    start(command, input) {
      const path = findUnprefixedPath(`${command}\n${input ?? ''}`);
      if (path === null) {
        onText(member.name, input ?? command);
        const script = access === 'shell' ? command : buildForcedCommand(layout, member.name, command);
        return spawnScript(layout, member.name, script, member.faults.delayMs / 1000);
      }
      return { refusal: `simulator: script refused because an LXD path is not prefixed with LOCKSTEP_ROOT: ${path}` };
    },
  });
}
