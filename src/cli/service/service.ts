/**
 * The service: one Lockstep instance with all configured chats. It sequences startup and shutdown, reports platforms
 * that are not connected and runs the periodic tasks. An outage of one platform affects neither the other platform nor
 * any run.
 */
import { listMemberNames } from '../../adapters/console/complete.ts';
import { computeProbeKey } from '../../adapters/console/protocol.ts';
import { createHeartbeatReceiver } from '../../adapters/webhook/heartbeat.ts';
import { createWebhook } from '../../adapters/webhook/http.ts';
import { ensureConsoleCard } from '../../app/routing/card-link.ts';
import { queueMissingCards } from '../../app/routing/follow-channels.ts';
import { requireRunId } from '../../domain/common/ids.ts';
import { createConsoleServer } from '../../adapters/console/server.ts';
import { isSimulation } from '../../adapters/console/session.ts';
import type { SqliteStore } from '../../adapters/sqlite/open-store.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { createIds } from '../../adapters/system/ids.ts';
import { getOsUser } from '../../adapters/system/process-identity.ts';
import { createTimers } from '../../adapters/system/timers.ts';
import { createChatApi } from '../../app/inbound/create-chat-api.ts';
import type { AppDeps, DoctorCheck } from '../../app/context/deps.ts';
import { skipIfInterrupted } from '../../app/context/interruption.ts';
import type { ChatAdapter, ChatStartResult, ChatApi } from '../../app/inbound/chat-api.ts';
import { cleanUpStagedFiles } from '../../app/staged-snaps/cleanup.ts';
import { processPendingApprovals } from '../../app/run/pending-approvals.ts';
import { makeDueRequests } from '../../app/schedule/scheduler.ts';
import { saveServiceOutlets } from '../../app/watch/alert-outlets.ts';
import { listAlertNotices } from '../../app/watch/alert-reach.ts';
import { checkHeartbeat } from '../../app/watch/heartbeat-status.ts';
import { sendHeartbeats } from '../../app/watch/heartbeat.ts';
import { showOpenIncidents } from '../../app/watch/post-entries.ts';
import { startWatch, type Watch } from '../../app/watch/start-watch.ts';
import { recordWebhookResult } from '../../app/watch/webhook-health.ts';
import { disconnectedMessage } from '../../chat/views/disconnected.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { platformName } from '../../messages/cards/answers.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import type { Config } from '../../config/load.ts';
import { RETAIN_ALL, type RetentionPolicy } from '../../config/clusters-schema.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { ok, type Result } from '../../domain/common/result.ts';
import type { Run } from '../../domain/run/run.ts';
import { createLockstep, type Lockstep } from '../../bootstrap.ts';
import type { Log, Timers } from '../../ports/system.ts';
import { formatChatConnectionStatus } from '../../messages/cli/service.ts';
import {
  type ChatAccess,
  checkChats,
  checkWebhook,
  type Endpoints,
  listReachableChats,
  loadChats,
  stopChats,
} from './chats.ts';
import { applyRetention } from './retention.ts';
import type { MonitoringServer } from './monitoring.ts';
import { CHATS } from '../../domain/common/person.ts';
import { COMMANDS } from '../../../commands/index.ts';
import { closeRemovedClusters } from '../../app/watch/removed-clusters.ts';

export interface ServiceOptions {
  readonly config: Pick<Config, 'clusters' | 'agentSocket'> & Partial<Pick<Config, 'clustersPath'>> & ChatAccess;
  readonly dataDir: string;
  readonly codeVersion: string;
  readonly command: string;
  readonly log: Log;
  readonly helpNotes: readonly string[];
  localChecks(store: SqliteStore): Promise<readonly DoctorCheck[]>;
  /** Returns the current retention policy. If omitted, all records are kept. */
  keep?(): RetentionPolicy;
  /** Prints a status line for the user who started the service. */
  print(line: string): void;
  /** Called after each iteration of the periodic loop, even if its work failed. Must not throw. */
  onHeartbeat?(store: SqliteStore): void;
  /** Absent if the health and metrics endpoints are disabled. */
  readonly observed?: MonitoringServer;
  readonly endpoints?: Endpoints;
  /** Wraps each chat adapter, so that tests can observe its traffic. */
  readonly wrapChat?: (chat: ChatAdapter) => ChatAdapter;
}

export interface Service {
  readonly lockstep: Lockstep;
  /** Resolves when every platform has either connected or reported that it is still trying. */
  readonly chatsStarted: Promise<void>;
  /** Resolves with the runs recovered from an earlier process, once each has ended or paused. */
  readonly reconciled: Promise<readonly Run[]>;
  /** Notifies the service that the cluster list has changed. */
  reconfigured(): void;
  /** Offers an uncaught error to the chat adapters. Returns true if it came from one of them, which then reconnects. */
  crashed(error: unknown): boolean;
  /**
   * Answers or refuses every command, lets runs finish their current step, delivers pending cards and closes
   * everything. Idempotent.
   */
  stop(): Promise<void>;
}

const APPROVAL_INTERVAL_MS = 15_000;
const CLEANUP_INTERVAL_MS = 60_000;

export async function startService(options: ServiceOptions): Promise<Result<Service, Problem>> {
  const { config, log, observed } = options;
  const clock = createClock();
  const timers = createTimers();
  const loaded = await loadChats({ ...options, access: config, clusters: config.clusters, clock, timers });
  const chats = loaded.map(options.wrapChat ?? ((chat) => chat));
  const { dataDir, codeVersion: version } = options;
  const consoles = createConsoleServer({ dataDir, version, osUser: getOsUser(), ids: createIds(), log });
  const opened = await createLockstep({
    ...options,
    clusters: config.clusters,
    agentSocket: config.agentSocket,
    chats: [...chats, consoles],
    webhook: config.webhookUrl == null ? undefined : createWebhook(config.webhookUrl, config.webhookExtraEvents),
    minEditMs: 2_000,
    ...(observed === undefined ? {} : { metrics: observed.metrics }),
    async localChecks(store): Promise<readonly DoctorCheck[]> {
      const checks = await Promise.all([
        options.localChecks(store),
        checkChats(chats, timers),
        testWebhook(config, lockstep.deps),
      ]);
      const heartbeat =
        config.heartbeatUrl == null ? [] : checkHeartbeat(store, { isConfigured: true, now: clock.nowMs() });
      return [...checks.flat(), ...heartbeat];
    },
  });
  if (!opened.ok) {
    await stopChats(chats, timers);
    return opened;
  }
  const lockstep = opened.value;
  observed?.attach({ store: lockstep.store, clusters: config.clusters, chats });
  const stopping = new AbortController();
  const reconciled = lockstep.reconcile();
  reconciled.catch((cause: unknown) => log.error('failed to recover runs after restart', {}, cause));
  const api = createChatApi(lockstep.deps, COMMANDS, lockstep.handle);
  consoles.open({
    handle: lockstep.handle,
    settled: (run) => lockstep.deps.runs.settled(run),
    findRun: (run) => lockstep.store.findRun(run),
    outboxIdle: () => lockstep.outboxIdle('console'),
    memberNames: () => listMemberNames(config.clusters),
    isSimulated: () => isSimulation(config.clusters),
    clustersPath: config.clustersPath ?? undefined,
    async probe(key, probeOptions) {
      const cluster = config.clusters.find((each) => computeProbeKey(each) === key);
      if (cluster === undefined) return null;
      const { prober, hostUpdates } = lockstep.interruptibleDeps;
      const probing = prober.probe(cluster, probeOptions);
      // Without a result, the shell probes by itself.
      return skipIfInterrupted(probing.then((observation) => hostUpdates?.renew(cluster, observation) ?? observation));
    },
    async showRun(run, address) {
      await ensureConsoleCard({ deps: lockstep.deps, address }, requireRunId(run));
      lockstep.deps.outbox.kick();
    },
    showOpenIncidents: (address) => showOpenIncidents(lockstep.deps, address),
  });
  const chatsStarted = startChats(chats, api, options);
  closeRemovedClusters(lockstep.deps).catch((cause: unknown) =>
    log.error('failed to close removed clusters', {}, cause),
  );
  const followChannels = (): void => {
    queueMissingCards(lockstep.deps).catch((cause: unknown) => log.error('failed to queue missing cards', {}, cause));
  };
  followChannels();
  const checkAlerts = (): void => {
    reportAlertReach(lockstep.deps, options).catch((cause: unknown) => log.error('failed to check alerts', {}, cause));
  };
  checkAlerts();
  const watch = startWatch(lockstep.deps);
  const heartbeats = startHeartbeats(config, lockstep.deps, { watch, chats, stopping: stopping.signal });
  const schedule = { timers, log, signal: stopping.signal };
  const loops = runPeriodicTasks(lockstep, schedule, () => {
    observed?.heartbeat();
    options.onHeartbeat?.(lockstep.store);
  });
  const retention = repeatEvery(
    DAY_MS,
    () => applyRetention({ store: lockstep.store, policy: options.keep?.() ?? RETAIN_ALL, nowMs: clock.nowMs(), log }),
    schedule,
  );
  let stopped: Promise<void> | null = null;
  return ok({
    lockstep,
    chatsStarted,
    reconciled,
    reconfigured() {
      watch.reconfigured();
      followChannels();
      checkAlerts();
    },
    crashed: (error) => chats.some((chat) => chat.crashed?.(error) === true),
    stop() {
      stopped ??= (async () => {
        stopping.abort();
        observed?.markShuttingDown();
        const background = Promise.all([watch.stop(), heartbeats, loops, retention]);
        // A run's step can take minutes. The chats and consoles stay connected until then, to refuse commands.
        await lockstep.stop(async () => {
          await Promise.all([background, stopChats(chats, timers)]);
          consoles.close();
        });
      })();
      return stopped;
    },
  });
}

async function reportAlertReach(deps: AppDeps, options: ServiceOptions): Promise<void> {
  for (const notice of listAlertNotices(deps)) options.print(notice);
  await saveServiceOutlets(deps);
}

/** A test event that arrives also ends a failure that no later event has ended. */
async function testWebhook(access: ChatAccess, deps: AppDeps): Promise<readonly DoctorCheck[]> {
  const checks = await checkWebhook(access, deps.clock);
  if (checks[0]?.state === 'ok') {
    await recordWebhookResult(deps, { kind: 'delivered', externalId: 'test' }).catch((cause: unknown) =>
      deps.log.warn('cannot store that the webhook works', { why: String(cause) }),
    );
  }
  return checks;
}

async function startHeartbeats(
  { heartbeatUrl }: ChatAccess,
  deps: AppDeps,
  {
    watch,
    chats,
    stopping,
  }: { readonly watch: Watch; readonly chats: readonly ChatAdapter[]; readonly stopping: AbortSignal },
): Promise<void> {
  if (heartbeatUrl == null) return;
  const options = {
    receiver: createHeartbeatReceiver(heartbeatUrl),
    listOverdue: () => watch.listOverdue(),
    listReachableChats: () => listReachableChats(chats),
  };
  await sendHeartbeats(deps, options, stopping);
}

interface ChatStart {
  readonly chat: ChatAdapter;
  readonly started: ChatStartResult;
}

async function startChats(chats: readonly ChatAdapter[], api: ChatApi, options: ServiceOptions): Promise<void> {
  const starts = await Promise.all(
    chats.map(async (chat): Promise<ChatStart> => {
      const started = await chat.start(api);
      options.print(formatChatStart({ chat, started }));
      return { chat, started };
    }),
  );
  for (const late of starts) {
    if (late.started.kind === 'not-yet') await announcePlatformOutage(late, starts, options);
  }
}

function formatChatStart({ chat, started }: ChatStart): string {
  const name = platformName(chat.platform);
  return started.kind === 'ready'
    ? formatChatConnectionStatus(name, { ...started, as: toVisibleLine(started.as) })
    : formatChatConnectionStatus(name, { ...started, reason: toVisibleLine(started.reason) });
}

/**
 * Announces a chat platform's outage on the platforms that are connected. It posts in the channels of clusters that use
 * both Slack and Discord, where users may be waiting for someone on the disconnected platform.
 */
async function announcePlatformOutage(
  { chat: late, started }: ChatStart,
  all: readonly ChatStart[],
  options: ServiceOptions,
): Promise<void> {
  if (started.kind === 'ready') return;
  options.log.warn('chat platform is not connected', { platform: late.platform, reason: started.reason });
  const shared = options.config.clusters.filter(
    ({ channels }) => CHATS.filter((chat) => channels[chat] !== null).length > 1,
  );
  for (const { chat, started: other } of all) {
    const { platform } = chat;
    if (other.kind !== 'ready' || platform === 'console') continue;
    const channels = new Set(shared.flatMap((cluster) => cluster.channels[platform] ?? []));
    for (const channel of channels) {
      const message = disconnectedMessage(late.platform, started.reason);
      const address = { platform, channel, user: null, thread: null };
      await chat.post(address, { message, data: null }, createIds().messageId());
    }
  }
}

interface Schedule {
  readonly timers: Timers;
  readonly log: Log;
  readonly signal: AbortSignal;
}

/**
 * Runs the periodic tasks: expires approval requests even if no command arrives, requests scheduled work, cleans up
 * staged files and timers, and logs the timeline's head hash once a day.
 */
async function runPeriodicTasks(lockstep: Lockstep, schedule: Schedule, onHeartbeat: () => void): Promise<void> {
  const { store, deps } = lockstep;
  const logTimelineHead = (): void => {
    const head = store.timelineHead();
    if (head !== null) schedule.log.info('timeline head', { sequence: head.sequence, hash: head.hash });
  };
  const approvals = (): Promise<void> => processPendingApprovals(deps).finally(onHeartbeat);
  await Promise.all([
    repeatEvery(APPROVAL_INTERVAL_MS, approvals, schedule),
    repeatEvery(APPROVAL_INTERVAL_MS, () => makeDueRequests(lockstep.interruptibleDeps), schedule),
    repeatEvery(CLEANUP_INTERVAL_MS, () => cleanUpStagedFiles(lockstep.interruptibleDeps), schedule),
    repeatEvery(CLEANUP_INTERVAL_MS, () => lockstep.stopRemainingTimers(), schedule),
    repeatEvery(DAY_MS, logTimelineHead, schedule),
  ]);
}

async function repeatEvery(
  ms: number,
  work: () => Promise<void> | void,
  { timers, log, signal }: Schedule,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await work();
    } catch (cause) {
      log.error('periodic task failed', {}, cause);
    }
    await timers.sleep(ms, signal);
  }
}
