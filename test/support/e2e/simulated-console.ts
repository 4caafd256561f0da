/** Runs the built console against a simulator in this process, whose members the test can inspect and change. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { saveWatchSetting } from '../../../src/app/watch/watch-settings.ts';
import { requireClusterName } from '../../../src/domain/common/ids.ts';
import type { PackagingId } from '../../../src/domain/observation/observation.ts';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import { buildLayout } from '../../../src/simulator/host/layout.ts';
import type { World } from '../../../src/simulator/model/world.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import type { Line } from '../../app/world.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';
import { launch, parseOutputLines, run, type RunningProcess } from './cli.ts';
import { restoreDefaultSshTimeout } from './ssh-timeout.ts';

export const MEMBERS = ['m1', 'm2', 'm3'];

export interface SimulatedConsole {
  readonly dataDir: string;
  /** The path of clusters.yaml. */
  readonly config: string;
  readonly world: World;
  readonly endpoints: readonly { readonly host: string; readonly port: number }[];
  /** Every script or command line that the members received, in order. */
  readonly received: readonly { readonly member: string; readonly text: string }[];
  /** Calls `action` just before the member runs a request that starts with `prefix`. */
  readonly onReceived: (member: string, prefix: string, action: () => void) => void;
  /** Runs the lines in a new console process. */
  readonly type: (person: string, ...lines: readonly string[]) => Promise<readonly Line[]>;
  /** Returns where a member's absolute path is on this machine. */
  readonly locate: (member: string, path: string) => string;
  readonly readJournal: (member: string) => readonly string[];
  /** Stops the simulator before the test finishes. */
  readonly close: () => Promise<void>;
}

/** Starts a cluster, by default one that is down after a downgrade. It is removed when the test finishes. */
export async function openSimulatedConsole(
  access: AccessMode,
  scenario = 'downgraded-all',
  packaging?: PackagingId,
): Promise<SimulatedConsole> {
  const home = makeTemporaryDirectory();
  const [dir, dataDir] = [join(home.path, 'simulator'), join(home.path, 'data')];
  mkdirSync(dataDir, { mode: 0o700 });
  const received: { member: string; text: string }[] = [];
  const hooks: { member: string; prefix: string; action: () => void }[] = [];
  const onText = (member: string, text: string): void => {
    received.push({ member, text });
    for (const hook of hooks) if (hook.member === member && text.startsWith(hook.prefix)) hook.action();
  };
  const simulator = await runSimulator({ scenario, dir, access, packaging, idleMs: 0, heartbeatMs: 1000, onText });
  onTestFinished(async () => {
    await simulator.close();
    home.remove();
  });
  const { config, world } = simulator;
  const hasSilentMember = world.state.members.some(({ faults, power }) => faults.partitioned || power === 'lost');
  if (!hasSilentMember) restoreDefaultSshTimeout(config);
  const layout = buildLayout(dir);
  return {
    dataDir,
    config,
    world,
    endpoints: simulator.info.members,
    received,
    onReceived: (member, prefix, action) => void hooks.push({ member, prefix, action }),
    async type(person, ...lines) {
      const result = await run(['console', '--json', '--config', config, '--data', dataDir, '--as', person], ...lines);
      if (result.stdout === '') throw new Error(`the console exited with ${result.code}: ${result.stderr}`);
      return parseOutputLines(result);
    },
    locate: (member, path) => join(layout.rootOf(member), path),
    readJournal(member) {
      const file = join(layout.ipcDirOf(member), 'syslog');
      return existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
    },
    close: () => simulator.close(),
  };
}

/** Returns the data of the last line of that kind. */
export function findLastData(lines: readonly Line[], kind: string) {
  return lines.findLast(({ data }) => data?.kind === kind)?.data;
}

/** Monitoring would begin at a random time in the test's first minute. */
async function turnMonitoringOff(dataDir: string): Promise<void> {
  const store = openStore({ dataDir, command: 'test', clock: createClock() }).value;
  await store.transaction((tx) =>
    saveWatchSetting(tx, requireClusterName('rehearsal'), { on: false, mutedUntil: null, by: null }),
  );
  await store.close();
}

/** Starts the service on the same data directory, without monitoring. It is killed when the test finishes. */
export async function startService({ config, dataDir }: SimulatedConsole): Promise<RunningProcess> {
  await turnMonitoringOff(dataDir);
  const service = launch(['start', '--config', config, '--data', dataDir], '');
  onTestFinished(async () => {
    service.child.kill('SIGKILL');
    await service.ended;
  });
  await expect.poll(async () => (await run(['whoami', '--data', dataDir])).code, { timeout: 60_000 }).toBe(0);
  return service;
}
