/**
 * Measures the resident memory of the built `lockstep start`, connected to the Slack and Discord test servers. It monitors
 * one cluster: three healthy members of the simulator, or 128 `sshd` servers without a daemon.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse, stringify } from 'yaml';
import { CLUSTER_NAME, runSimulator } from '../../../src/simulator/run.ts';
import { type Cleanup, closeAll, DISCORD, SLACK } from '../../support/e2e/chat-world.ts';
import { startProxiedChats } from '../../support/e2e/proxied-chats.ts';
import { CLI, ensureBuilt } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { startFarm } from './farm.ts';

const IDLE_LIMIT_MB = 110;
/** Covers the first three probes of monitoring, and the collection that V8 starts once a process is idle. */
const SECONDS = 150;

export function residentMb(pid: number): number {
  const line = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  return Number(line?.[1] ?? Number.NaN) / 1024;
}

async function waitForChats(output: Readable): Promise<void> {
  let connected = 0;
  for await (const line of createInterface(output)) {
    if (/^(?:Slack|Discord): connected as /.test(line)) connected += 1;
    if (connected === 2) return;
  }
  throw new Error('the service exited before both chats were connected');
}

/** Returns one sample per second, from the moment at which both chats are connected. */
async function sampleService(directory: string, cluster: object, cleanup: Cleanup): Promise<readonly number[]> {
  const { variables } = await startProxiedChats(directory, cleanup);
  const channels = { slack: SLACK.channel, discord: DISCORD.channel };
  const bench = { ...cluster, channels, roles: { viewers: [`slack:${SLACK.ada}`] } };
  writeFileSync(join(directory, 'bench.yaml'), stringify({ clusters: { bench } }));
  const service = spawn(process.execPath, [CLI, 'start', '--config', 'bench.yaml', '--data', 'data'], {
    cwd: directory,
    env: { PATH: process.env['PATH'], LOCKSTEP_LOG_LEVEL: 'error', ...variables },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(service, 'exit');
  cleanup.push(() => {
    service.kill();
    return exited;
  });
  await waitForChats(service.stdout);
  const samples: number[] = [];
  while (samples.length < SECONDS) samples.push(await sleep(1000).then(() => residentMb(service.pid ?? 0)));
  return samples;
}

async function sampleIdleService(cleanup: Cleanup): Promise<readonly number[]> {
  const home = makeTemporaryDirectory();
  cleanup.push(async () => home.remove());
  const simulator = await runSimulator({ scenario: 'healthy', dir: join(home.path, 'simulator') });
  cleanup.push(() => simulator.close());
  const { members, ssh } = parse(readFileSync(simulator.config, 'utf8')).clusters[CLUSTER_NAME];
  return sampleService(home.path, { members, ssh }, cleanup);
}

async function sampleLargeService(cleanup: Cleanup): Promise<readonly number[]> {
  const farm = await startFarm(128);
  cleanup.push(() => farm.close());
  const members = farm.hosts.map(({ name, server }) => ({ name, host: server.host, port: server.port }));
  const ssh = { user: farm.user, key: farm.world.keyPath, knownHosts: farm.world.knownHostsPath };
  return sampleService(farm.world.directory, { members, ssh }, cleanup);
}

async function withCleanup<T>(work: (cleanup: Cleanup) => Promise<T>): Promise<T> {
  const cleanup: Cleanup = [];
  try {
    return await work(cleanup);
  } finally {
    await closeAll(cleanup);
  }
}

function formatSamples(samples: readonly number[]): string {
  return `${samples.at(-1)?.toFixed(0)} MB, highest ${Math.max(...samples).toFixed(0)} MB`;
}

export async function benchMemory(): Promise<boolean> {
  ensureBuilt();
  const idle = await withCleanup(sampleIdleService);
  const large = await withCleanup(sampleLargeService);
  const met = (idle.at(-1) ?? Number.NaN) <= IDLE_LIMIT_MB;
  process.stdout.write(`\nResident memory of the built service with Slack and Discord, after ${SECONDS} s\n`);
  process.stdout.write(`  idle          ${formatSamples(idle)} (at most ${IDLE_LIMIT_MB})${met ? '' : '   OVER'}\n`);
  process.stdout.write(`  128 members   ${formatSamples(large)}\n`);
  return met;
}
