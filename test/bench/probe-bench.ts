/**
 * Compares the probe over real `sshd` with two baselines that run the same script: ClusterShell (cold and with
 * persistent connections), and the OpenSSH client over open connections as the lower bound. The candidates alternate
 * within one run, so changes in machine speed affect all of them.
 *
 * The limits apply to hosts without LXD, where the script costs almost nothing and the connection overhead is measured.
 * With a full member file tree behind each host, the members' own work on this machine dominates, so those ratios are
 * informational.
 */
import { createClock } from '../../src/adapters/system/clock.ts';
import { createIds } from '../../src/adapters/system/ids.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { shellJoin } from '../../src/simulator/host/shell-quote.ts';
import type { Transport } from '../../src/ports/transport.ts';
import { type Prober, createProber } from '../../src/probe/prober.ts';
import { buildLxdBinary } from '../../src/simulator/binary.ts';
import { aCluster } from '../support/cluster.ts';
import { type FakeMemberRoot, createOnlineMember } from '../support/member-root.ts';
import { createMemoryLog } from '../support/ssh/system.ts';
import { type Farm, startFarm } from './farm.ts';
import { clush, closeControlConnections, runOverOpenConnections } from './baselines.ts';
import { type Series, formatRatio, formatSeries } from './stats.ts';

interface ProbeClient {
  readonly transport: Transport;
  readonly prober: Prober;
  /** The last script that was sent, so that the baselines can run the same one. */
  sent(): string;
}

function farmCluster(farm: Farm): ClusterConfig {
  const { world, hosts } = farm;
  const base = aCluster();
  return {
    ...base,
    members: hosts.map(({ name, server }) => ({ name: requireMemberName(name), host: server.host, port: server.port })),
    ssh: {
      ...base.ssh,
      user: hosts[0]?.server.user ?? 'nobody',
      keyPath: world.keyPath,
      knownHostsPath: world.knownHostsPath,
      sudo: false,
    },
  };
}

function createProbeClient(): ProbeClient {
  const clock = createClock();
  const log = createMemoryLog();
  const ssh = createSshTransport({ clock, timers: createTimers(), log });
  let sent = '';
  const transport: Transport = {
    exec: (target, request) => {
      sent = 'call' in request ? buildCallScript(request.call) : request.text;
      return ssh.exec(target, request);
    },
    close: () => ssh.close(),
  };
  const parts = { transport, clock, ids: createIds(), log, releases: releaseTable, patterns: logPatterns };
  return { transport, prober: createProber(parts), sent: () => sent };
}

async function probeAll(client: ProbeClient, cluster: ClusterConfig): Promise<void> {
  const snapshot = await client.prober.probe(cluster);
  const missing = snapshot.members.filter((member) => member.reach.kind !== 'answered');
  if (missing.length > 0)
    throw new Error(
      `no response from ${missing.map((member) => `${member.member}: ${JSON.stringify(member.reach)}`).join(', ')}`,
    );
}

async function timed(into: number[], work: () => Promise<void>): Promise<void> {
  const from = performance.now();
  await work();
  into.push(performance.now() - from);
}

interface Timings {
  readonly cold: number[];
  readonly warm: number[];
  readonly clushCold: number[];
  readonly clushKept: number[];
  readonly floor: number[];
}

async function measure(farm: Farm, rounds: number): Promise<Timings> {
  const cluster = farmCluster(farm);
  const timings: Timings = { cold: [], warm: [], clushCold: [], clushKept: [], floor: [] };
  const warmClient = createProbeClient();
  const remote = (client: ProbeClient): string => shellJoin(['sh', '-c', client.sent()]);
  try {
    await probeAll(warmClient, cluster);
    await clush(farm, farm.keptConfig, 'true');
    for (let round = 0; round < rounds; round += 1) {
      const fresh = createProbeClient();
      await timed(timings.cold, () => probeAll(fresh, cluster));
      await fresh.transport.close();
      await timed(timings.clushCold, () => clush(farm, farm.coldConfig, remote(fresh)));
      await timed(timings.warm, () => probeAll(warmClient, cluster));
      await timed(timings.clushKept, () => clush(farm, farm.keptConfig, remote(warmClient)));
      await timed(timings.floor, () => runOverOpenConnections(farm, remote(warmClient)));
    }
  } finally {
    await warmClient.transport.close();
    await closeControlConnections(farm);
  }
  return timings;
}

async function measureFarm(members: number, rounds: number, environment: readonly string[]): Promise<Timings> {
  const farm = await startFarm(members, environment);
  try {
    return await measure(farm, rounds);
  } finally {
    await farm.close();
  }
}

function report(title: string, timings: Timings, hasLimits: boolean): boolean {
  const cold: Series = { name: 'Lockstep, cold', ms: timings.cold };
  const warm: Series = { name: 'Lockstep, warm', ms: timings.warm };
  const clushCold: Series = { name: 'clush, cold', ms: timings.clushCold };
  const clushKept: Series = { name: 'clush, persistent connections', ms: timings.clushKept };
  const floor: Series = { name: 'lower bound: ssh over open connections', ms: timings.floor };
  const ratios = [
    formatRatio('cold / clush', cold, clushCold, hasLimits ? 0.5 : null),
    formatRatio('warm / clush with persistent connections', warm, clushKept, hasLimits ? 0.3 : null),
    formatRatio('warm / lower bound', warm, floor, hasLimits ? 1.25 : null),
  ];
  const lines = [
    title,
    ...[cold, clushCold, warm, clushKept, floor].map(formatSeries),
    ...ratios.map(({ text }) => text),
  ];
  process.stdout.write(`\n${lines.join('\n  ')}\n`);
  return ratios.every(({ met }) => met);
}

function buildMember(): FakeMemberRoot {
  const build = (version: string): Uint8Array =>
    buildLxdBinary({ names: releaseTable.extensionNames(version), globalSchema: 73, localSchema: 43, version });
  return createOnlineMember({ current: build('5.21.2'), kept: build('5.21.3') });
}

/** Resolves to true if every ratio that has a limit is within it. */
export async function benchProbe(members: number, rounds: number): Promise<boolean> {
  const bareTimings = await measureFarm(members, rounds, []);
  const met = report(`Probe of ${members} real sshd on loopback, ${rounds} rounds`, bareTimings, true);
  const root = buildMember();
  const tree = [`LOCKSTEP_ROOT=${root.path}`, `PATH=${root.at('bin')}:/usr/bin:/bin`];
  const fullTimings = await measureFarm(members, rounds, tree);
  root.dispose();
  report(
    'The same probe with the files of an online member behind every host, all on this machine',
    fullTimings,
    false,
  );
  return met;
}
