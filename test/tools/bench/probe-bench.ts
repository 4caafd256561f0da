/**
 * Compares the probe over real `sshd`, with both SSH clients and in every access mode, with two baselines: ClusterShell
 * (cold and with persistent connections), and the OpenSSH client over open connections. The baselines log in with the
 * same key and run the same thing: the probe script in `shell` mode, and otherwise the same call of the installed
 * program, through the forced command and sudo. Lockstep is timed inside this process, as in the service, and the
 * baselines as whole processes.
 *
 * The hosts have no LXD, so the script costs almost nothing and the connection overhead is measured.
 */
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import {
  ACCESS_MODES,
  type ClusterConfig,
  SSH_CLIENTS,
  type SshClient,
} from '../../../src/domain/observation/cluster-config.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import { formatCall } from '../../../src/lxd/call.ts';
import type { MemberCall } from '../../../src/domain/plan/member-call.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { buildCallScript } from '../../../src/lxd/program.ts';
import { shellJoin } from '../../../src/simulator/host/shell-quote.ts';
import type { Transport } from '../../../src/ports/transport.ts';
import { type Prober, createProber } from '../../../src/probe/prober.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { createMemoryLog } from '../../support/ssh/system.ts';
import { type Farm, type FarmOptions, startFarm } from './farm.ts';
import { clush, closeControlConnections, runOverOpenConnections } from './baselines.ts';
import { type Contestant, formatRatio, measureInTurns, printComparison } from './stats.ts';

/** The OpenSSH client has no limit for new connections, because it starts one `ssh` per host just as ClusterShell does. */
const MAX_COLD_RATIO = { 'node-ssh': 0.5, openssh: null } as const;
/** With the installed program, both sides wait for `sudo` on each host. */
const MAX_WARM_RATIO = { shell: 0.3, 'read-only': 0.5, restricted: 0.5 } as const;
const MAX_OPEN_SSH_RATIO = 1.25;

interface ProbeClient {
  readonly transport: Transport;
  readonly prober: Prober;
  /** The last call that was sent, so that the baselines can run the same one. */
  sent(): MemberCall;
}

function farmCluster({ world, hosts, access, user }: Farm, client: SshClient): ClusterConfig {
  const configPath = world.writeFile('empty_config', '');
  return {
    ...aCluster(),
    members: hosts.map(({ name, server }) => ({ name: requireMemberName(name), host: server.host, port: server.port })),
    ssh: world.target({ port: 22 }, { client, access, user, ...(client === 'openssh' ? { configPath } : {}) }).ssh,
  };
}

function createProbeClient(): ProbeClient {
  const clock = createClock();
  const log = createMemoryLog();
  const ssh = createSshTransport({ clock, timers: createTimers(), log });
  let sent: MemberCall | null = null;
  const transport: Transport = {
    exec: (target, request) => {
      if ('call' in request) sent = request.call;
      return ssh.exec(target, request);
    },
    close: () => ssh.close(),
  };
  const parts = { transport, clock, ids: createIds(), log, releases: releaseTable, patterns: logPatterns };
  return {
    transport,
    prober: createProber(parts),
    sent() {
      if (sent === null) throw new Error('no probe was sent');
      return sent;
    },
  };
}

/** Throws unless every member answered, and did so as root through the forced command if the mode has one. */
async function probeAll(client: ProbeClient, cluster: ClusterConfig): Promise<void> {
  for (const { member, reach, facts } of (await client.prober.probe(cluster)).members) {
    if (reach.kind !== 'answered') throw new Error(`no response from ${member}: ${JSON.stringify(reach)}`);
    if (cluster.ssh.access !== 'shell' && !(facts?.program?.isForced === true && facts.program.uid === 0))
      throw new Error(`${member} did not run the forced command as root: ${JSON.stringify(facts?.program)}`);
  }
}

/** Probes once, and returns the baselines' command for a first probe and for a later one, which skips known binaries. */
async function recordCommands(farm: Farm): Promise<{ readonly first: string; readonly later: string }> {
  const client = createProbeClient();
  async function record(): Promise<string> {
    await probeAll(client, farmCluster(farm, 'node-ssh'));
    return farm.access === 'shell'
      ? shellJoin(['sh', '-c', buildCallScript(client.sent())])
      : formatCall(client.sent());
  }
  try {
    return { first: await record(), later: await record() };
  } finally {
    await client.transport.close();
  }
}

interface Entrant {
  readonly client: SshClient;
  readonly cold: Contestant;
  readonly warm: Contestant;
  close(): Promise<void>;
}

function createEntrant(farm: Farm, client: SshClient): Entrant {
  const cluster = farmCluster(farm, client);
  const kept = createProbeClient();
  let fresh = createProbeClient();
  return {
    client,
    cold: {
      name: `Lockstep with ${client}, cold`,
      run: () => probeAll(fresh, cluster),
      async cleanUp() {
        await fresh.transport.close();
        fresh = createProbeClient();
      },
    },
    warm: { name: `Lockstep with ${client}, warm`, run: () => probeAll(kept, cluster) },
    async close() {
      await Promise.all([kept.transport.close(), fresh.transport.close()]);
    },
  };
}

interface Comparison extends FarmOptions {
  readonly title: string;
  readonly members: number;
  readonly rounds: number;
}

async function compare({ title, members, rounds, ...options }: Comparison): Promise<boolean> {
  const farm = await startFarm(members, options);
  const entrants = SSH_CLIENTS.map((client) => createEntrant(farm, client));
  try {
    const { first, later } = await recordCommands(farm);
    const clushCold = { name: 'clush, cold', run: () => clush(farm, farm.coldConfig, first) };
    const clushWarm = { name: 'clush, warm', run: () => clush(farm, farm.keptConfig, later) };
    const sshWarm = { name: 'ssh, warm', run: () => runOverOpenConnections(farm, later) };
    const contestants = [
      ...entrants.map(({ cold }) => cold),
      clushCold,
      ...entrants.map(({ warm }) => warm),
      clushWarm,
      sshWarm,
    ];
    const getSeries = await measureInTurns(contestants, rounds);
    const ratios = entrants.flatMap(({ client, cold, warm }) =>
      (
        [
          [`${client} / clush, cold`, cold, clushCold, MAX_COLD_RATIO[client]],
          [`${client} / clush, warm`, warm, clushWarm, MAX_WARM_RATIO[farm.access]],
          [`${client} / ssh, warm`, warm, sshWarm, MAX_OPEN_SSH_RATIO],
        ] as const
      ).map(([name, ours, theirs, limit]) => formatRatio(name, getSeries(ours), getSeries(theirs), limit)),
    );
    return printComparison(`${title}, ${rounds} rounds`, contestants.map(getSeries), ratios);
  } finally {
    await Promise.all(entrants.map((entrant) => entrant.close()));
    await closeControlConnections(farm);
    await farm.close();
  }
}

/** Resolves to true if every ratio that has a limit is within it. */
export async function benchProbe(members: number, rounds: number): Promise<boolean> {
  let met = true;
  for (const access of ACCESS_MODES) {
    const title = `Probe of ${members} real sshd on loopback, ${access} access`;
    if (access !== 'shell' && process.getuid?.() !== 0) process.stdout.write(`\n${title}: skipped, requires root\n`);
    else met = (await compare({ title, members, rounds, access })) && met;
  }
  return met;
}
