/**
 * Runs the service under test in a dedicated process, so that all resource growth is attributable to it. Start this
 * file with `fork`. The service is restarted within the process, so anything that a shutdown leaks shows up as growth.
 */
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString, getHeapCodeStatistics } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { startMonitoringServer } from '../../../src/cli/service/monitoring.ts';
import { startService, type Service } from '../../../src/cli/service/service.ts';
import { assertNever } from '../../../src/domain/common/assert-never.ts';
import type { Log } from '../../../src/ports/system.ts';
import { loadChatClusters } from '../../support/e2e/chat-world.ts';
import { realClock, realTimers } from '../../support/ssh/system.ts';
import { installJumpingClock } from './time.ts';
import type { WatchState } from '../../../src/domain/watch/watch-state.ts';
import { findWatchState } from '../../../src/app/problems/stored-notices.ts';

export interface ServiceSetup {
  readonly configPath: string;
  readonly dataDir: string;
  readonly slack: { readonly apiUrl: string; readonly botToken: string; readonly appToken: string };
  readonly discord: { readonly apiUrl: string; readonly token: string; readonly guildId: string };
  readonly watchEveryMs: number;
}

export interface ServiceState {
  /** Number of probes since the process started. */
  readonly looks: number;
  /** The newest run. */
  readonly run: { readonly id: string; readonly state: string; readonly why: string } | null;
  /** The ID of the cluster's open incident. */
  readonly incident: string | null;
  /** The persisted monitoring state, for failure messages. */
  readonly watch: WatchState | null;
  /** The first errors that the service logged. */
  readonly errors: readonly string[];
}

export interface ResourceUsage {
  /**
   * Memory in use after garbage collection. Includes buffers outside the heap and excludes V8's compiled code, which
   * keeps growing for a long time.
   */
  readonly memoryMb: number;
  readonly descriptors: number;
}

export type ServiceRequest =
  | { readonly kind: 'start'; readonly place: ServiceSetup }
  | { readonly kind: 'stop' }
  | { readonly kind: 'leap'; readonly aheadMs: number }
  | { readonly kind: 'see' }
  | { readonly kind: 'measure' };

export type ServiceResponse = { readonly value: ServiceState | ResourceUsage | null } | { readonly error: string };

const DAY_MS = 86_400_000;
const MAX_ERRORS = 20;

const time = installJumpingClock();
const errors: string[] = [];
let probes = 0;
let running: Service | null = null;

const log: Log = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error(message, fields, cause) {
    if (errors.length < MAX_ERRORS)
      errors.push(`${message} ${JSON.stringify(fields ?? {})} ${cause instanceof Error ? cause.message : ''}`);
  },
  child: () => log,
};

/** Created once per process, as in `lockstep start`, because prom-client cannot stop its process metrics. */
const monitoring = startMonitoringServer({
  port: 0,
  host: '127.0.0.1',
  version: '0.0.0',
  clock: realClock,
  timers: realTimers,
  log,
});

async function start({ configPath, dataDir, slack, discord, watchEveryMs }: ServiceSetup): Promise<void> {
  const clusters = loadChatClusters(configPath, { slack: true, discord: true });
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
    // The configuration requires a retention of at least 30 days. Use one day here, so that archives appear within a
    // simulated month.
    keep: () => ({ runsMs: DAY_MS, exportsMs: DAY_MS }),
    print: () => undefined,
    observed: {
      ...monitoring,
      metrics: {
        ...monitoring.metrics,
        recordProbe(probe) {
          probes += 1;
          monitoring.metrics.recordProbe(probe);
        },
      },
    },
    endpoints: { slackApiUrl: slack.apiUrl, discordRest: { api: discord.apiUrl, version: '10' } },
  });
  if (!started.ok) throw new Error(started.error.text);
  running = started.value;
  await running.chatsStarted;
}

async function readState(): Promise<ServiceState> {
  if (running === null) throw new Error('the service is not running');
  const { store, deps } = running.lockstep;
  const [run] = await store.listRuns({ limit: 1 });
  const [cluster] = deps.clusters;
  const incident = cluster === undefined ? null : await store.findOpenIncident(cluster.name);
  return {
    looks: probes,
    run: run === undefined ? null : { id: run.id, state: run.state, why: JSON.stringify(run.explanation) },
    incident: incident?.id ?? null,
    watch: cluster === undefined ? null : await findWatchState(store, cluster.name),
    errors,
  };
}

async function measure(): Promise<ResourceUsage> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // Objects that one collection releases, such as closed connections, are only freed by the next.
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

async function handleRequest(request: ServiceRequest): Promise<ServiceState | ResourceUsage | null> {
  switch (request.kind) {
    case 'start':
      await start(request.place);
      return null;
    case 'stop':
      await running?.stop();
      running = null;
      return null;
    case 'leap':
      time.leapTo(request.aheadMs);
      return null;
    case 'see':
      return readState();
    case 'measure':
      return measure();
    default:
      return assertNever(request);
  }
}

process.on('message', (request) => {
  const respond = (response: ServiceResponse): void => void process.send?.(response);
  handleRequest(request as ServiceRequest).then(
    (value) => respond({ value }),
    (error: unknown) => respond({ error: error instanceof Error ? (error.stack ?? error.message) : String(error) }),
  );
});
process.on('disconnect', () => process.exit(0));
