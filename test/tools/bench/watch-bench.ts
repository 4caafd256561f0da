/**
 * Measures the cost of monitoring three-member clusters, each probed every 30 s over persistent SSH connections.
 *
 * First, 100 clusters are monitored for 30 simulated minutes on an accelerated clock. CPU usage is relative to
 * simulated time, and delays are multiplied by the same factor. Then 100 and 1,000 clusters are compared in real time,
 * with members that take a second to respond, to detect costs that grow faster than the number of clusters.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { startWatch, type Watch } from '../../../src/app/watch/start-watch.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { requireClusterName, requireMemberName } from '../../../src/domain/common/ids.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import type { Clock, Timers } from '../../../src/ports/system.ts';
import { createProber } from '../../../src/probe/prober.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { realClock, realTimers } from '../../support/ssh/system.ts';
import { createSshWorld, type SshWorld } from '../../support/ssh/world.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import type { FarmRequest, FarmReady } from './watch-farm.ts';

const CLUSTERS = 100;
const MANY = 1000;
const MEMBERS = 3;
const INTERVAL_MS = 30_000;
const FACTOR = 6;
/** After the warm-up, connections are open, caches are filled and the code is compiled. */
const WARM_UP_MS = 3 * 60_000;

const MAX_CPU_SHARE = 0.25;
const MAX_DELAY_MS = 2_000;
const MAX_GROWTH_MB = 8;
/** The maximum factor by which a cost may exceed linear growth in the number of clusters. */
const MAX_SCALING_FACTOR = 1.15;

interface Setting {
  readonly clusters: number;
  /** How many times faster than real time the clock runs. */
  readonly factor: number;
  readonly answersAfterMs: number;
  /** In simulated ms, like all durations here. */
  readonly warmUpMs: number;
  readonly measuredMs: number;
}

interface Measurements {
  /** CPU usage as a fraction of one core. */
  readonly share: number;
  readonly looks: number;
  /** The longest delay of a probe after its scheduled time, in ms. */
  readonly latest: number;
  /** The longest time that any cluster went without a probe, in ms. */
  readonly oldest: number;
  /** Memory in use after garbage collection, minus the amount before monitoring started. */
  readonly memoryMb: number;
  readonly growthMb: number;
}

/** `minutes` is in simulated time. */
export async function benchWatch(minutes: number): Promise<boolean> {
  const measuredMs = minutes * 60_000;
  const long = { clusters: CLUSTERS, factor: FACTOR, answersAfterMs: 0, warmUpMs: WARM_UP_MS, measuredMs };
  const isMet = report(long, await watchFarm(long));
  const realTime = { factor: 1, answersAfterMs: 1000, warmUpMs: 3 * INTERVAL_MS, measuredMs: measuredMs / 10 };
  const few = await watchFarm({ ...realTime, clusters: CLUSTERS });
  const many = await watchFarm({ ...realTime, clusters: MANY });
  return compare(few, many) && isMet;
}

async function watchFarm(setting: Setting): Promise<Measurements> {
  const world = createSshWorld();
  const farm = fork(fileURLToPath(new URL('./watch-farm.ts', import.meta.url)), [], { serialization: 'advanced' });
  try {
    const start = Date.now();
    const ready = once(farm, 'message');
    const { clusters, factor, answersAfterMs } = setting;
    const request: FarmRequest = {
      members: clusters * MEMBERS,
      clientKey: world.clientKey,
      start,
      factor,
      answersAfterMs,
    };
    farm.send(request);
    const [{ ports, knownHosts }] = (await ready) as [FarmReady];
    world.writeKnownHosts(knownHosts);
    return await measure(world, ports, start, setting);
  } finally {
    farm.kill();
    world.remove();
  }
}

async function measure(
  world: SshWorld,
  ports: readonly number[],
  start: number,
  { factor, warmUpMs, measuredMs }: Setting,
): Promise<Measurements> {
  const before = await measureMemory();
  const directory = makeTemporaryDirectory();
  const clock: Clock = {
    nowMs: () => Math.round(start + (Date.now() - start) * factor),
    monotonicMs: () => performance.now() * factor,
  };
  const timers: Timers = { sleep: (ms, signal) => realTimers.sleep(ms / factor, signal) };
  const opened = openStore({ dataDir: directory.path, command: 'bench', clock });
  if (!opened.ok) throw new Error(opened.error.text);
  const store = opened.value;
  const ids = createIds();
  const transport = createSshTransport({ clock: realClock, timers: realTimers, log: SILENT_LOG });
  const prober = createProber({
    transport,
    clock,
    ids,
    log: SILENT_LOG,
    releases: releaseTable,
    patterns: logPatterns,
  });
  const delays: number[] = [];
  const probedAt = new Map<string, number>();
  const probedTwice = new Set<string>();
  let oldest = 0;
  const watch: Watch = startWatch(
    {
      clusters: buildClusters(world, ports),
      store,
      clock,
      timers,
      ids,
      log: SILENT_LOG,
      prober,
      releases: releaseTable,
      outbox: { kick: () => undefined },
      chats: new Map([['slack', { platform: 'slack', post: delivered, edit: delivered }]]),
    },
    {
      onProbe({ name }, lateMs) {
        const now = clock.monotonicMs();
        oldest = Math.max(oldest, now - (probedAt.get(name) ?? now));
        if (probedAt.has(name)) probedTwice.add(name);
        probedAt.set(name, now);
        delays.push(lateMs);
      },
    },
  );
  try {
    await realTimers.sleep(warmUpMs / factor);
    // The first handshakes are slow on a busy machine, so wait until every cluster has been probed twice.
    while (probedTwice.size * MEMBERS < ports.length) await realTimers.sleep(INTERVAL_MS / factor);
    const warm = await measureMemory();
    delays.length = 0;
    oldest = 0;
    const cpuBefore = process.cpuUsage();
    await realTimers.sleep(measuredMs / factor);
    const { user, system } = process.cpuUsage(cpuBefore);
    for (const at of probedAt.values()) oldest = Math.max(oldest, clock.monotonicMs() - at);
    const after = await measureMemory();
    return {
      share: (user + system) / 1000 / measuredMs,
      looks: delays.length,
      latest: delays.reduce((max, each) => Math.max(max, each), 0),
      oldest,
      memoryMb: after.allMb - before.allMb,
      growthMb: after.heapMb - warm.heapMb,
    };
  } finally {
    await watch.stop();
    await transport.close();
    await store.close();
    directory.remove();
  }
}

async function delivered(): Promise<{ readonly kind: 'delivered'; readonly externalId: string }> {
  return { kind: 'delivered', externalId: '1' };
}

function buildClusters(world: SshWorld, ports: readonly number[]): readonly ClusterConfig[] {
  const { ssh } = world.target({ port: 22 }, { access: 'shell' });
  return Array.from({ length: ports.length / MEMBERS }, (_, cluster) => ({
    ...aCluster(),
    name: requireClusterName(`c${cluster + 1}`),
    ssh,
    channels: { slack: 'C1', discord: null },
    watchEveryMs: INTERVAL_MS,
    members: Array.from({ length: MEMBERS }, (__, member) => ({
      name: requireMemberName(`m${member + 1}`),
      host: '127.0.0.1',
      port: ports[cluster * MEMBERS + member] ?? 0,
    })),
  }));
}

/** `allMb` includes buffers outside the heap. */
async function measureMemory(): Promise<{ readonly heapMb: number; readonly allMb: number }> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // Objects that one collection releases, such as closed connections, are only freed by the next.
  // The last step is a collection, because the probes that run during a sleep leave megabytes of garbage.
  for (let round = 0; round < 3; round += 1) {
    await realTimers.sleep(50);
    collect();
  }
  const { heapUsed, external } = process.memoryUsage();
  return { heapMb: heapUsed / 1024 / 1024, allMb: (heapUsed + external) / 1024 / 1024 };
}

function report({ clusters, measuredMs }: Setting, { share, looks, latest, growthMb }: Measurements): boolean {
  const expected = (clusters * measuredMs) / INTERVAL_MS;
  const lines: readonly (readonly [string, string, boolean])[] = [
    ['probes', `${looks} (about ${expected})`, looks > expected * 0.8],
    ['CPU (one core)', `${(share * 100).toFixed(1)} % (at most ${MAX_CPU_SHARE * 100} %)`, share <= MAX_CPU_SHARE],
    ['longest probe delay', `${latest.toFixed(0)} ms (at most ${MAX_DELAY_MS})`, latest <= MAX_DELAY_MS],
    ['heap', `grew by ${growthMb.toFixed(1)} MB (at most ${MAX_GROWTH_MB})`, growthMb <= MAX_GROWTH_MB],
  ];
  process.stdout.write(
    `\nMonitoring ${clusters} clusters of ${MEMBERS} every ${INTERVAL_MS / 1000} s, ${measuredMs / 60_000} simulated minutes\n`,
  );
  for (const [name, text, met] of lines) {
    process.stdout.write(`  ${name.padEnd(20)} ${text}${met ? '' : '   OVER'}\n`);
  }
  return lines.every(([, , met]) => met);
}

function compare(few: Measurements, many: Measurements): boolean {
  const times = MANY / CLUSTERS;
  const rows = [
    { name: 'probes', unit: '', of: ({ looks }: Measurements) => looks, most: null },
    {
      name: 'CPU (one core)',
      unit: ' %',
      of: ({ share }: Measurements) => share * 100,
      most: times * MAX_SCALING_FACTOR,
    },
    {
      name: 'CPU per 1000 probes',
      unit: ' %',
      of: ({ share, looks }: Measurements) => (share / looks) * 1e5,
      most: MAX_SCALING_FACTOR,
    },
    { name: 'memory', unit: ' MB', of: ({ memoryMb: mb }: Measurements) => mb, most: times * MAX_SCALING_FACTOR },
    // This value must not depend on the number of clusters.
    {
      name: 'longest probe interval',
      unit: ' s',
      of: ({ oldest }: Measurements) => oldest / 1000,
      most: MAX_SCALING_FACTOR,
    },
  ];
  process.stdout.write(`\n${CLUSTERS} clusters compared with ${MANY}\n`);
  let isMet = true;
  for (const { name, unit, of, most } of rows) {
    const ratio = of(many) / of(few);
    const isOver = most !== null && ratio > most;
    const limitText = most === null ? '' : ` (at most ${most.toFixed(2)})${isOver ? '   OVER' : ''}`;
    const [one, other] = [few, many].map((measurements) => `${of(measurements).toFixed(1)}${unit}`.padStart(10));
    process.stdout.write(`  ${name.padEnd(24)} ${one} ${other}   ratio ${ratio.toFixed(2)}${limitText}\n`);
    isMet &&= !isOver;
  }
  return isMet;
}
