/**
 * What watching costs: clusters of three, each looked at every 30 s over kept SSH connections. 100 of them for 30 simulated minutes, where
 * time runs faster than it does: the share of a core is CPU time against simulated time, and every delay counts as many times over. Then
 * 100 beside 1000 as time goes, with members that take a second to answer: what grows faster than their number does not scale.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { openStore } from '../../src/adapters/sqlite/open-store.ts';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createIds } from '../../src/adapters/system/ids.ts';
import { startWatch, type Watch } from '../../src/app/watch/start-watch.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster.ts';
import { requireClusterName, requireMemberName } from '../../src/domain/common/ids.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import type { Clock, Timers } from '../../src/ports/system.ts';
import { createProber } from '../../src/probe/probe.ts';
import { aCluster } from '../support/cluster.ts';
import { SILENT } from '../support/silent-log.ts';
import { realClock, realTimers } from '../support/ssh/system.ts';
import { createSshWorld, type SshWorld } from '../support/ssh/world.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import type { FarmOrder, FarmReady } from './watch-farm.ts';

const CLUSTERS = 100;
const MANY = 1000;
const MEMBERS = 3;
const EVERY_MS = 30_000;
const FACTOR = 6;
/** Connections, caches and compiled code are there after it. */
const WARM_UP_MS = 3 * 60_000;

const MOST_SHARE = 0.25;
const MOST_LATE_MS = 2_000;
const MOST_GROWTH_MB = 8;
/** Against the growth of their number. */
const MOST_STEEPER = 1.15;

interface Setting {
  readonly clusters: number;
  /** So many times faster than it does time runs. */
  readonly factor: number;
  readonly answersAfterMs: number;
  /** Simulated, as all of these. */
  readonly warmUpMs: number;
  readonly measuredMs: number;
}

interface Figures {
  /** Of one core. */
  readonly share: number;
  readonly looks: number;
  /** The latest look, after its time, in ms. */
  readonly latest: number;
  /** The longest for which a cluster had not been looked at, in ms. */
  readonly oldest: number;
  /** In use once rubbish is collected, without what was there before the watch. */
  readonly memoryMb: number;
  readonly growthMb: number;
}

/** `minutes`: simulated ones. */
export async function benchWatch(minutes: number): Promise<boolean> {
  const measuredMs = minutes * 60_000;
  const long = { clusters: CLUSTERS, factor: FACTOR, answersAfterMs: 0, warmUpMs: WARM_UP_MS, measuredMs };
  const isMet = report(long, await watchFarm(long));
  const beside = { factor: 1, answersAfterMs: 1000, warmUpMs: 3 * EVERY_MS, measuredMs: measuredMs / 10 };
  const few = await watchFarm({ ...beside, clusters: CLUSTERS });
  const many = await watchFarm({ ...beside, clusters: MANY });
  return compare(few, many) && isMet;
}

async function watchFarm(setting: Setting): Promise<Figures> {
  const world = createSshWorld();
  const farm = fork(fileURLToPath(new URL('./watch-farm.ts', import.meta.url)), [], { serialization: 'advanced' });
  try {
    const start = Date.now();
    const ready = once(farm, 'message');
    const { clusters, factor, answersAfterMs } = setting;
    const order: FarmOrder = { members: clusters * MEMBERS, clientKey: world.clientKey, start, factor, answersAfterMs };
    farm.send(order);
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
): Promise<Figures> {
  const before = await memoryNow();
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
  const transport = createSshTransport({ clock: realClock, timers: realTimers, log: SILENT });
  const prober = createProber({ transport, clock, ids, log: SILENT, releases: releaseTable, patterns: logPatterns });
  const late: number[] = [];
  const lookedAt = new Map<string, number>();
  const again = new Set<string>();
  let oldest = 0;
  const watch: Watch = startWatch(
    {
      clusters: clustersAt(world, ports),
      store,
      clock,
      timers,
      ids,
      log: SILENT,
      prober,
      releases: releaseTable,
      outbox: { kick: () => undefined },
      chats: new Map([['slack', { platform: 'slack', post: delivered, edit: delivered }]]),
    },
    {
      onProbe({ name }, lateMs) {
        const now = clock.monotonicMs();
        oldest = Math.max(oldest, now - (lookedAt.get(name) ?? now));
        if (lookedAt.has(name)) again.add(name);
        lookedAt.set(name, now);
        late.push(lateMs);
      },
    },
  );
  try {
    await realTimers.sleep(warmUpMs / factor);
    // A machine that is busy takes its time over the first handshakes: a second look comes after them.
    while (again.size * MEMBERS < ports.length) await realTimers.sleep(EVERY_MS / factor);
    const warm = await memoryNow();
    late.length = 0;
    oldest = 0;
    const cpuBefore = process.cpuUsage();
    await realTimers.sleep(measuredMs / factor);
    const { user, system } = process.cpuUsage(cpuBefore);
    for (const at of lookedAt.values()) oldest = Math.max(oldest, clock.monotonicMs() - at);
    const after = await memoryNow();
    return {
      share: (user + system) / 1000 / measuredMs,
      looks: late.length,
      latest: late.reduce((most, each) => Math.max(most, each), 0),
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

function clustersAt(world: SshWorld, ports: readonly number[]): readonly ClusterConfig[] {
  const { ssh } = world.target({ port: 22 });
  return Array.from({ length: ports.length / MEMBERS }, (_, cluster) => ({
    ...aCluster(),
    name: requireClusterName(`c${cluster + 1}`),
    ssh,
    channels: { slack: 'C1', discord: null },
    watchEveryMs: EVERY_MS,
    members: Array.from({ length: MEMBERS }, (__, member) => ({
      name: requireMemberName(`m${member + 1}`),
      host: '127.0.0.1',
      port: ports[cluster * MEMBERS + member] ?? 0,
    })),
  }));
}

/** `allMb`: with the buffers beside the heap. */
async function memoryNow(): Promise<{ readonly heapMb: number; readonly allMb: number }> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // What the first round lets go of, such as closed connections, is rubbish only in the next.
  for (let round = 0; round < 3; round += 1) {
    collect();
    await realTimers.sleep(50);
  }
  const { heapUsed, external } = process.memoryUsage();
  return { heapMb: heapUsed / 1024 / 1024, allMb: (heapUsed + external) / 1024 / 1024 };
}

function report({ clusters, measuredMs }: Setting, { share, looks, latest, growthMb }: Figures): boolean {
  const expected = (clusters * measuredMs) / EVERY_MS;
  const lines: readonly (readonly [string, string, boolean])[] = [
    ['looks', `${looks} (about ${expected})`, looks > expected * 0.8],
    ['share of one core', `${(share * 100).toFixed(1)} % (at most ${MOST_SHARE * 100} %)`, share <= MOST_SHARE],
    ['latest look', `${latest.toFixed(0)} ms after its time (at most ${MOST_LATE_MS})`, latest <= MOST_LATE_MS],
    ['heap', `grew by ${growthMb.toFixed(1)} MB (at most ${MOST_GROWTH_MB})`, growthMb <= MOST_GROWTH_MB],
  ];
  process.stdout.write(
    `\nWatching ${clusters} clusters of ${MEMBERS} every ${EVERY_MS / 1000} s, ${measuredMs / 60_000} simulated minutes\n`,
  );
  for (const [name, words, met] of lines) {
    process.stdout.write(`  ${name.padEnd(20)} ${words}${met ? '' : '   OVER'}\n`);
  }
  return lines.every(([, , met]) => met);
}

function compare(few: Figures, many: Figures): boolean {
  const times = MANY / CLUSTERS;
  const rows = [
    { name: 'looks', unit: '', of: ({ looks }: Figures) => looks, most: null },
    { name: 'share of one core', unit: ' %', of: ({ share }: Figures) => share * 100, most: times * MOST_STEEPER },
    {
      name: 'the same for 1000 looks',
      unit: ' %',
      of: ({ share, looks }: Figures) => (share / looks) * 1e5,
      most: MOST_STEEPER,
    },
    { name: 'memory', unit: ' MB', of: ({ memoryMb: mb }: Figures) => mb, most: times * MOST_STEEPER },
    // The same for every cluster, however many there are.
    { name: 'age of the oldest look', unit: ' s', of: ({ oldest }: Figures) => oldest / 1000, most: MOST_STEEPER },
  ];
  process.stdout.write(`\n${CLUSTERS} clusters beside ${MANY}\n`);
  let isMet = true;
  for (const { name, unit, of, most } of rows) {
    const ratio = of(many) / of(few);
    const isOver = most !== null && ratio > most;
    const judged = most === null ? '' : ` (at most ${most.toFixed(2)})${isOver ? '   OVER' : ''}`;
    const [one, other] = [few, many].map((figures) => `${of(figures).toFixed(1)}${unit}`.padStart(10));
    process.stdout.write(`  ${name.padEnd(24)} ${one} ${other}   ratio ${ratio.toFixed(2)}${judged}\n`);
    isMet &&= !isOver;
  }
  return isMet;
}
