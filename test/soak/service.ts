/**
 * The service under the soak, in a process that has nothing else, so that what grows is its own. Started with `fork`; it is stopped and
 * started again within the process: what a stop leaves behind shows as growth.
 */
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString, getHeapCodeStatistics } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { startMonitoringServer } from '../../src/cli/monitoring.ts';
import { startService, type Service } from '../../src/cli/service.ts';
import { assertNever } from '../../src/domain/common/assert-never.ts';
import type { Log } from '../../src/ports/system.ts';
import { clustersFor } from '../e2e/support/chat-world.ts';
import { realClock, realTimers } from '../support/ssh/system.ts';
import { installLeapingTime } from './time.ts';
import { findWatchState } from '../../src/app/watch/watch-once.ts';
import type { WatchState } from '../../src/domain/watch/state.ts';

export interface ServicePlace {
  readonly configPath: string;
  readonly dataDir: string;
  readonly slack: { readonly apiUrl: string; readonly botToken: string; readonly appToken: string };
  readonly discord: { readonly apiUrl: string; readonly token: string; readonly guildId: string };
  readonly watchEveryMs: number;
}

export interface Sight {
  /** Since the process began. */
  readonly looks: number;
  /** Of the newest run. */
  readonly run: { readonly id: string; readonly state: string; readonly why: string } | null;
  /** Of the cluster's open incident. */
  readonly incident: string | null;
  /** What the watch remembers, for the words of a failure. */
  readonly watch: WatchState | null;
  /** What the service wrote to its log as an error, the first ones. */
  readonly errors: readonly string[];
}

export interface Size {
  /** In use once rubbish is collected, with the buffers beside the heap; without what V8 compiles, which grows for long. */
  readonly memoryMb: number;
  readonly descriptors: number;
}

export type Order =
  | { readonly kind: 'start'; readonly place: ServicePlace }
  | { readonly kind: 'stop' }
  | { readonly kind: 'leap'; readonly aheadMs: number }
  | { readonly kind: 'see' }
  | { readonly kind: 'measure' };

export type Answer = { readonly value: Sight | Size | null } | { readonly error: string };

const DAY_MS = 86_400_000;
const MOST_ERRORS = 20;

const time = installLeapingTime();
const errors: string[] = [];
let looks = 0;
let running: Service | null = null;

const log: Log = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error(message, fields, cause) {
    if (errors.length < MOST_ERRORS)
      errors.push(`${message} ${JSON.stringify(fields ?? {})} ${cause instanceof Error ? cause.message : ''}`);
  },
  child: () => log,
};

/** Once for a process, as in `lockstep start`: prom-client can't stop what it measures of the process. */
const observed = startMonitoringServer({
  port: 0,
  host: '127.0.0.1',
  version: '0.0.0',
  clock: realClock,
  timers: realTimers,
  log,
});

async function start({ configPath, dataDir, slack, discord, watchEveryMs }: ServicePlace): Promise<void> {
  const clusters = clustersFor(configPath, { slack: true, discord: true });
  const started = await startService({
    config: {
      clusters: clusters.map((cluster) => ({ ...cluster, watchEveryMs })),
      slack: { botToken: slack.botToken, receive: { kind: 'socket', appToken: slack.appToken } },
      discord: { token: discord.token, guildId: discord.guildId },
      agentSocket: null,
    },
    dataDir,
    codeVersion: '0.0.0',
    command: 'soak',
    log,
    helpNotes: [],
    localChecks: () => Promise.resolve([]),
    // The shortest that the configuration takes is 30 days; here a month has to be enough to see archives.
    keep: () => ({ runsMs: DAY_MS, exportsMs: DAY_MS }),
    print: () => undefined,
    observed: {
      ...observed,
      metrics: {
        ...observed.metrics,
        recordProbe(look) {
          looks += 1;
          observed.metrics.recordProbe(look);
        },
      },
    },
    endpoints: { slackApiUrl: slack.apiUrl, discordRest: { api: discord.apiUrl, version: '10' } },
  });
  if (!started.ok) throw new Error(started.error.text);
  running = started.value;
  await running.chatsStarted;
}

async function see(): Promise<Sight> {
  if (running === null) throw new Error('the service does not run');
  const { store, deps } = running.lockstep;
  const [run] = await store.listRuns({ limit: 1 });
  const [cluster] = deps.clusters;
  const incident = cluster === undefined ? null : await store.findOpenIncident(cluster.name);
  return {
    looks,
    run: run === undefined ? null : { id: run.id, state: run.state, why: JSON.stringify(run.explanation) },
    incident: incident?.id ?? null,
    watch: cluster === undefined ? null : await findWatchState(store, cluster.name),
    errors,
  };
}

async function measure(): Promise<Size> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // What the first round lets go of, such as closed connections, is rubbish only in the next.
  for (let round = 0; round < 3; round += 1) {
    collect();
    await sleep(50);
  }
  const { heapUsed, external } = process.memoryUsage();
  const { code_and_metadata_size: code, bytecode_and_metadata_size: bytecode } = getHeapCodeStatistics();
  return {
    memoryMb: (heapUsed + external - code - bytecode) / 1024 / 1024,
    descriptors: readdirSync('/proc/self/fd').length,
  };
}

async function obey(order: Order): Promise<Sight | Size | null> {
  switch (order.kind) {
    case 'start':
      await start(order.place);
      return null;
    case 'stop':
      await running?.stop();
      running = null;
      return null;
    case 'leap':
      time.leapTo(order.aheadMs);
      return null;
    case 'see':
      return see();
    case 'measure':
      return measure();
    default:
      return assertNever(order);
  }
}

process.on('message', (order) => {
  const tell = (answer: Answer): void => void process.send?.(answer);
  obey(order as Order).then(
    (value) => tell({ value }),
    (error: unknown) => tell({ error: error instanceof Error ? (error.stack ?? error.message) : String(error) }),
  );
});
process.on('disconnect', () => process.exit(0));
