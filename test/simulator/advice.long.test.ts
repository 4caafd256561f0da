/**
 * Follows the advice of `status` for each single fault on a running simulator, with the member program, a real shell
 * and the engine. The faults are played in simulated time beforehand, so the test never waits for one to show.
 *
 * @covers src/advice src/simulator src/text/shell-commands.ts
 */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createIds } from '../../src/adapters/system/ids.ts';
import { statusData } from '../../src/chat/views/status.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import type { ExecOutcome, Transport } from '../../src/ports/transport.ts';
import { createProber } from '../../src/probe/prober.ts';
import { buildLayout, type SimulatorLayout } from '../../src/simulator/host/layout.ts';
import { prepareScenario, writeFaults } from '../../src/simulator/host/prepare.ts';
import { findUnprefixedPath, spawnScript } from '../../src/simulator/host/run-script.ts';
import { saveSimulation } from '../../src/simulator/host/saved-state.ts';
import { shellQuote } from '../../src/simulator/host/shell-quote.ts';
import { runHeartbeat } from '../../src/simulator/model/heartbeat.ts';
import { findChangeInProgress } from '../../src/simulator/model/snapd.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import { retryPool } from '../../src/simulator/model/warnings.ts';
import { type World } from '../../src/simulator/model/world.ts';
import { runSimulator, type Simulator } from '../../src/simulator/run.ts';
import type { ScenarioActions } from '../../src/simulator/scenario-actions.ts';
import { requireCluster } from '../support/contract/cluster.ts';
import { type AdvisedCluster, type CommandResult, followAdvice } from '../support/contract/follow-advice.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../support/lab/console.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import { expectWorking, FAULT_CASES, injectFaults, listRepairs, type FaultCase } from './faults.ts';
import { onEachPackaging, OPERATION_CASES } from './faults.ts';
import { beginFence, FENCE_SCRIPT, INSPECTION } from './model-shell.ts';

/** How much simulated time a daemon that can start needs to become ready, including a retry to find a leader. */
const START_MS = 5000;
const POLL_MS = 100;
const PRODUCT_PATH = /\/var\/snap|\/(?:var\/lib|usr\/libexec)\/incus/g;

async function startSimulator(layout: SimulatorLayout, [, faults, packaging]: FaultCase): Promise<Simulator> {
  const play = (actions: ScenarioActions): void => injectFaults(actions, faults);
  const [scenario, series] = [{ name: 'healthy', summary: '', play }, '5.21'] as const;
  mkdirSync(layout.dir, { recursive: true });
  const state = prepareScenario({ layout, scenario, series, packaging, nowMs: Date.now(), seed: 7 });
  saveSimulation(layout, { version: 1, scenario: scenario.name, series, places: [], state });
  return runSimulator({ scenario: scenario.name, series, packaging, dir: layout.dir, idleMs: 0 });
}

type Exit = Extract<ExecOutcome, { kind: 'exited' }>;

async function runScript(layout: SimulatorLayout, member: string, script: string): Promise<Exit> {
  const path = findUnprefixedPath(script);
  if (path !== null) throw new Error(`the command would touch this machine: ${path}`);
  const child = spawnScript(layout, member, script);
  const [stdout, stderr] = [child.stdout, child.stderr].map((stream) => stream?.toArray());
  child.stdin?.end();
  await once(child, 'close');
  const output = { stdout: Buffer.concat((await stdout) ?? []), stderr: Buffer.concat((await stderr) ?? []) };
  return { kind: 'exited', code: child.exitCode ?? -1, ...output, truncated: false, durationMs: 0 };
}

/** Runs the probe as root without SSH, which costs more than the probe and is tested elsewhere. */
function createLocalTransport(layout: SimulatorLayout): Transport {
  return {
    exec({ member }, request) {
      const script = 'call' in request ? buildCallScript(request.call) : request.text;
      return runScript(layout, member.name, `export REHEARSAL_ROOT=1\n${script}`);
    },
    close: async () => undefined,
  };
}

/** Runs the command with the product's paths inside the member's root. On the workstation, `ssh` enters a member's root. */
async function runCommand(
  layout: SimulatorLayout,
  { info, world }: Simulator,
  member: string | null,
  line: string,
): Promise<CommandResult> {
  if (INSPECTION.test(line)) return { code: 0, output: '' };
  const target = world.state.members.find(({ name }) => name === member);
  const command = FENCE_SCRIPT.test(line) ? beginFence(world, target, line) : line;
  const hosts = info.members.map(
    ({ name, host, port }) => `'-p ${port} ${host}') root=${shellQuote(layout.rootOf(name))} ;;`,
  );
  const ssh = `ssh() { case "$1 $2 $3" in ${hosts.join(' ')} *) exit 255 ;; esac; shift 3; LOCKSTEP_ROOT=$root sh -c "$*"; }`;
  const script = command.replaceAll(PRODUCT_PATH, (path) => `${member === null ? '\\' : ''}$LOCKSTEP_ROOT${path}`);
  const { code, stdout, stderr } = await runScript(layout, member ?? 'm1', `${ssh}\n${script}`);
  return { code, output: Buffer.concat([stdout, stderr]).toString() };
}

/** Lets the daemons start, then brings forward the periodic work that an operator would wait a minute for. */
async function settle(world: World): Promise<void> {
  const { state } = world;
  const isServing = ({ daemon, unit }: SimulatedMember): boolean =>
    daemon?.phase === 'serving' || unit.active === 'inactive';
  const isChanging = (member: SimulatedMember): boolean => {
    const change = findChangeInProgress(member);
    return member.unit.stop !== null || (change !== null && change.steps[change.step]?.kind !== 'activate');
  };
  let quietSince = state.now;
  while (state.leader === null || !state.members.every(isServing) || state.members.some(isChanging)) {
    if (state.members.some(isChanging)) quietSince = state.now;
    if (state.now - quietSince > START_MS) break;
    await pause(POLL_MS);
  }
  runHeartbeat(world);
  for (const member of state.members) if (member.daemon?.phase === 'serving') retryPool(world, member, 0);
}

function writeRepair(layout: SimulatorLayout, member: SimulatedMember, action: string): void {
  writeFaults(layout, member);
  if (action !== 'retire-member') return;
  const lines = readFileSync(layout.config, 'utf8').split('\n');
  writeFileSync(layout.config, lines.filter((line) => !line.includes(`{name: ${member.name},`)).join('\n'));
}

/** Runs `body` on a new cluster. The faults are injected in the given order. */
async function withFaults<T>(
  faultCase: FaultCase,
  body: (cluster: AdvisedCluster, world: World) => Promise<T>,
): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), 'lockstep-advice-'));
  const layout = buildLayout(join(dir, 'cluster'));
  const [, faults] = faultCase;
  const simulator = await startSimulator(layout, faultCase);
  const deps = { clock: createClock(), log: SILENT_LOG, transport: createLocalTransport(layout) };
  const prober = createProber({ ...deps, ids: createIds(), releases: releaseTable, patterns: logPatterns });
  const cluster: AdvisedCluster = {
    repairs: listRepairs(simulator.world, faults, (member, action) => writeRepair(layout, member, action)),
    async status() {
      const observation = await prober.probe(requireCluster(layout.config));
      return statusData(observation.cluster, diagnose(observation, releaseTable));
    },
    run: (member, command) => runCommand(layout, simulator, member, command),
    async type(line) {
      const commands = [line, '/as bob', 'approve'];
      const end = await runConsole({ config: layout.config, data: join(dir, 'data'), as: 'alice', commands });
      expect(requireLastData(end, 'run').state, formatConsoleResult(end)).toBe('succeeded');
      return { code: end.code, output: formatConsoleResult(end) };
    },
    settle: () => settle(simulator.world),
  };
  try {
    return await body(cluster, simulator.world);
  } finally {
    await simulator.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

const CASES = onEachPackaging([...FAULT_CASES.filter(([, faults]) => faults.length === 1), ...OPERATION_CASES]);

test.for(CASES)('the advice resolves %s', (faultCase) =>
  withFaults(faultCase, async (cluster, world) => {
    expect(await followAdvice(cluster, 'lockstep')).not.toEqual([]);
    expectWorking(world);
  }),
);
