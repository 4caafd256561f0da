/**
 * The composition root. It wires up the store, SSH, prober, engine, app and chats, and shuts them down in reverse
 * order. It has no business logic, and apart from `cli` it is the only place that connects adapters to the app.
 */
import { createImageRenderer } from './adapters/image/resvg.ts';
import { openStore, type SqliteStore } from './adapters/sqlite/open-store.ts';
import { createSshTransport } from './adapters/ssh/transport.ts';
import { createClock } from './adapters/system/clock.ts';
import { createIds } from './adapters/system/ids.ts';
import { getHostName, readBootId } from './adapters/system/process-identity.ts';
import { createTimers } from './adapters/system/timers.ts';
import type { AppDeps, DoctorCheck, RunControl } from './app/context/deps.ts';
import { withInterruptibleWaits } from './app/context/interruption.ts';
import { createInbound, type HandleInbound } from './app/inbound/inbound.ts';
import { createShutdown } from './app/inbound/shutdown.ts';
import { buildCommandDocs } from './app/parser/help.ts';
import { findNewAddress } from './app/routing/follow-channels.ts';
import { withRunHistory } from './app/status/run-history.ts';
import { checkApprovals } from './app/run/approvers.ts';
import { isOutdatedReminder } from './app/run/late-reminders.ts';
import { createCardRenderer } from './app/run/render-card.ts';
import { recordRestart } from './app/run/record-restart.ts';
import { createRunNotifier } from './app/run/run-notifier.ts';
import { cleanUpStagedFiles } from './app/staged-snaps/cleanup.ts';
import type { ClusterName, RunId } from './domain/common/ids.ts';
import type { Problem } from './domain/common/problem.ts';
import { ok, type Result } from './domain/common/result.ts';
import { richTextToString } from './domain/common/rich-text.ts';
import type { ClusterConfig } from './domain/observation/cluster-config.ts';
import type { Platform } from './domain/common/person.ts';
import { getLastStepTime, type Run } from './domain/run/run.ts';
import { createFailpoints, type Failpoints } from './engine/failpoints.ts';
import { createLeaseClient } from './engine/lease/client.ts';
import { createRunner, type Runner } from './engine/runner.ts';
import { LXD_STEP_CATALOG } from './engine/step-catalog.ts';
import { logPatterns, releaseTable } from './lxd/data/index.ts';
import { createOutbox, type Outbox } from './outbox/outbox.ts';
import { withTimeout } from './ports/abortable.ts';
import type { ChatPort } from './ports/chat.ts';
import { META_KEYS } from './ports/meta-keys.ts';
import type { Metrics } from './ports/metrics.ts';
import type { Ids, Log, Timers } from './ports/system.ts';
import type { Transport } from './ports/transport.ts';
import type { Webhook } from './ports/webhook.ts';
import { createUpdateReader } from './probe/update-reader.ts';
import { createMaintenanceReader } from './probe/maintenance-reader.ts';
import { createRaftLogReader } from './probe/raft-log-reader.ts';
import { createMemberReader } from './probe/member-reader.ts';
import { createProber } from './probe/prober.ts';
import { createSharedProber } from './probe/shared-prober.ts';
import { createStager, type ClosableStager } from './probe/stager.ts';
import { recordProbeIfPossible } from './app/problems/record-probe.ts';
import { COMMANDS } from '../commands/index.ts';
import { toStepSample } from './app/problems/metric-samples.ts';
import { recordWebhookResult } from './app/watch/webhook-health.ts';
import { createHostUpdatesTracker, withHostUpdates } from './app/status/host-updates-tracker.ts';
import { createDatabaseStorage } from './app/status/stored-host-updates.ts';
import { createHostUpdatesReader } from './probe/host-updates-reader.ts';

export interface LockstepOptions {
  readonly clusters: readonly ClusterConfig[];
  readonly dataDir: string;
  readonly agentSocket: string | null;
  readonly log: Log;
  readonly codeVersion: string;
  /** The command line that starts this process. */
  readonly command: string;
  readonly chats: readonly ChatPort[];
  /** Minimum time between two edits of the same card, in ms. */
  readonly minEditMs: number;
  readonly helpNotes: readonly string[];
  /** Absent if metrics are disabled. */
  readonly metrics?: Metrics;
  readonly webhook?: Webhook | undefined;
  localChecks(store: SqliteStore): Promise<readonly DoctorCheck[]>;
  /** Set only by tests that compose Lockstep themselves. */
  readonly failpoints?: Failpoints;
}

export interface Lockstep {
  readonly handle: HandleInbound;
  readonly deps: AppDeps;
  /** The dependencies for work that `stop` interrupts instead of waiting for it. */
  readonly interruptibleDeps: AppDeps;
  readonly store: SqliteStore;
  /** Recovers the runs that an earlier process left unfinished. Resolves when each has ended or paused. */
  reconcile(): Promise<readonly Run[]>;
  /** Cancels the scheduled runs that cannot start under a reloaded configuration, and returns them. */
  reviewScheduled(): Promise<readonly Run[]>;
  /** Tries again to stop the timers of paused and aborted upgrades on members that did not respond. */
  stopRemainingTimers(): Promise<void>;
  /**
   * Fires when a run's worker has failed and the failure could not be recorded. Only a new process can recover that
   * run.
   */
  readonly orphanedRuns: AbortSignal;
  runsIdle(): Promise<void>;
  /** Resolves when pending cards have been delivered, on all platforms or only on `platform`. */
  outboxIdle(platform?: Platform): Promise<void>;
  /**
   * Answers the commands in progress and refuses new ones, waits for the run steps in progress and records their results,
   * and then closes everything. `disconnect` is the last work that can use SSH and the store. Idempotent.
   */
  stop(disconnect?: () => Promise<unknown>): Promise<void>;
}

/** The count of a host whose apt needs longer is in the next `status`. */
const HOST_UPDATES_WAIT_MS = 5_000;

export async function createLockstep(options: LockstepOptions): Promise<Result<Lockstep, Problem>> {
  const { log, dataDir, command, codeVersion } = options;
  const clock = createClock();
  const ids = createIds();
  const opened = openStore({ dataDir, command, clock, codeVersion });
  if (!opened.ok) return opened;
  const { metrics, webhook } = options;
  const store = metrics === undefined ? opened.value : withStepMetrics(opened.value, metrics);
  const head = store.checkHead();
  if (!head.ok) log.warn(head.problem.text, { next: richTextToString(head.problem.next) });
  const tokenKey = await ensureMeta(store, META_KEYS.tokenKey, () => `${ids.token()}${ids.token()}`);
  const timers = createTimers();
  const connect = (): Transport => createSshTransport({ clock, timers, log, agentSocket: options.agentSocket });
  const transport = connect();
  const installation = await ensureMeta(store, META_KEYS.installation, () => createInstallationId(ids));
  const leaseClient = createLeaseClient({ transport, clock, timers, installation });
  const probeOptions = { releases: releaseTable, patterns: logPatterns, installation };
  const deadDeps = { store, releases: releaseTable, log };
  const hostUpdates = createHostUpdatesTracker({
    store,
    clock,
    timers,
    log,
    reader: createHostUpdatesReader({ connect, ids }),
    storage: createDatabaseStorage(store),
    maxWaitMs: HOST_UPDATES_WAIT_MS,
  });
  const memberProber = createProber({ transport, clock, ids, log, ...probeOptions });
  const prober = createSharedProber({
    prober: withHostUpdates(withRunHistory(memberProber, deadDeps), hostUpdates),
    clock,
    loadRunChangeTime: (name) => findRunChangeTime(store, name),
  });
  const chats = new Map<Platform, ChatPort>(options.chats.map((chat) => [chat.platform, chat]));
  const { clusters } = options;
  const cardRenderer = createCardRenderer({ store, clock, clusters, tokenKey, codeVersion });
  const outbox = createOutbox({
    store,
    chats,
    webhook,
    onWebhookResult: (result) => recordWebhookResult(deps, result),
    isOutdatedReminder: (entry) => isOutdatedReminder(store, entry),
    findNewAddress: (card) => findNewAddress(deps, card),
    present: cardRenderer,
    clock,
    timers,
    log,
    minEditMs: options.minEditMs,
  });
  const orphanedRuns = new AbortController();
  const maintenance = createMaintenanceReader({ transport, ids });
  const raftLogs = createRaftLogReader({ transport, ids });
  const runner = createRunner({
    store,
    transport,
    prober: prober.forRuns,
    maintenance,
    raftLogs,
    catalog: LXD_STEP_CATALOG,
    leaseClient,
    releases: releaseTable,
    findCluster: (name) => clusters.find((cluster) => cluster.name === name),
    clock,
    timers,
    log,
    codeVersion,
    failpoints: options.failpoints ?? createFailpoints(),
    checkApprovals: (run, scope) => checkApprovals({ store, clusters, chats, clock }, run, scope),
    recordProbe: (cluster, result) => recordProbeIfPossible(deps, cluster, result),
    onChange: () => outbox.kick(),
    notify: createRunNotifier({ store, chats, ids, log }),
    onOrphaned: () => orphanedRuns.abort(),
  });
  const stager = createStager({ connect, timers });
  const deps: AppDeps = {
    clusters,
    releases: releaseTable,
    store,
    clock,
    timers,
    ids,
    log,
    prober,
    maintenance,
    raftLogs,
    ownHost: { hostname: getHostName(), bootId: readBootId() },
    offers: createUpdateReader({ connect, ids }),
    hostUpdates,
    reader: createMemberReader({ connect, ids }),
    stager,
    lockHolders: leaseClient,
    runs: createRunControl(runner, log),
    outbox,
    chats,
    webhook,
    tokenKey,
    codeVersion,
    imageRenderer: createImageRenderer(),
    localChecks: () => options.localChecks(store),
    docs: buildCommandDocs(COMMANDS),
    helpNotes: options.helpNotes,
    ...(metrics === undefined ? {} : { metrics }),
  };
  return ok(assemble({ deps, store, runner, stager, outbox, transport, timers, orphanedRuns: orphanedRuns.signal }));
}

/** Wraps the store so that each step outcome is counted in the metrics after it has been recorded. */
function withStepMetrics(store: SqliteStore, metrics: Metrics): SqliteStore {
  return {
    ...store,
    async recordOutcome(change) {
      const run = await store.recordOutcome(change);
      const sample = toStepSample(run, change);
      if (sample !== null) metrics.recordStep(sample);
      return run;
    },
  };
}

function findRunChangeTime(store: SqliteStore, name: ClusterName): number | null {
  const run = store.findActiveRun(name);
  return run?.state === 'running' ? getLastStepTime(run) : null;
}

interface Components {
  readonly deps: AppDeps;
  readonly store: SqliteStore;
  readonly runner: Runner;
  readonly stager: ClosableStager;
  readonly outbox: Outbox;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly orphanedRuns: AbortSignal;
}

/**
 * How long shutdown waits for the last cards to be delivered. Any that remain are stored, and are delivered after the
 * next start.
 */
const OUTBOX_DRAIN_TIMEOUT_MS = 3_000;
/**
 * How long shutdown waits for the cleanup of staged files from an earlier process, which can outlast a short command.
 */
const CLEANUP_TIMEOUT_MS = 10_000;
/** How long shutdown waits for a chat delivery that hangs. */
const DELIVERY_TIMEOUT_MS = 10_000;

function assemble({ deps, store, runner, stager, outbox, transport, timers, orphanedRuns }: Components): Lockstep {
  let stopping: Promise<void> | null = null;
  let cleanup: Promise<void> = Promise.resolve();
  const shutdown = createShutdown(timers);
  const interruptibleDeps = withInterruptibleWaits(deps, shutdown.begun);
  return {
    handle: createInbound(interruptibleDeps, COMMANDS, shutdown),
    deps,
    interruptibleDeps,
    store,
    orphanedRuns,
    async reconcile() {
      await recordRestart(deps);
      outbox.kick();
      cleanup = cleanUpStagedFiles(deps).catch((cause: unknown) => {
        deps.log.error('staged file cleanup failed', {}, cause);
      });
      runner.stopRemainingTimers().catch((cause: unknown) => deps.log.error('failed to stop timers', {}, cause));
      const head = store.checkHead();
      return runner.reconcile(head.ok ? null : { code: 'earlier-copy', problem: head.problem.text });
    },
    reviewScheduled: () => runner.reviewScheduled(),
    stopRemainingTimers: () => runner.stopRemainingTimers(),
    runsIdle: () => runner.idle(),
    outboxIdle: (platform) => outbox.idle(platform),
    stop(disconnect) {
      stopping ??= (async () => {
        await Promise.all([
          shutdown.begin(),
          runner.stop(),
          withTimeout(timers, CLEANUP_TIMEOUT_MS, cleanup).then(() => stager.close()),
        ]);
        // One of the last commands may have aborted a run, whose locks are being released.
        await runner.idle();
        await withTimeout(timers, OUTBOX_DRAIN_TIMEOUT_MS, outbox.idle());
        await withTimeout(timers, DELIVERY_TIMEOUT_MS, outbox.stop());
        await disconnect?.();
        await deps.hostUpdates?.close();
        await transport.close();
        await store.close();
      })();
      return stopping;
    },
  };
}

/**
 * Adapts the engine's runner for the app. Runs continue in the background after their command returns. A run's promise
 * rejects only if Lockstep's database is broken, and the stored run is then left unchanged.
 */
function createRunControl(runner: Runner, log: Log): RunControl {
  return {
    begin(run: RunId) {
      runner.start(run).catch((cause: unknown) => log.error('run execution failed', { run }, cause));
    },
    release(run: RunId) {
      runner.release(run).catch((cause: unknown) => log.error('failed to release locks', { run }, cause));
    },
    settled: (run) => runner.settled(run),
    resume: (request) => runner.resume(request),
  };
}

/**
 * Creates this installation's permanent ID from the host name and a random suffix. Other installations see this ID in
 * our lock files.
 */
function createInstallationId(ids: Ids): string {
  const host = getHostName()
    .replace(/[^A-Za-z0-9.-]+/g, '-')
    .replace(/^[.-]+/, '')
    .slice(0, 40);
  return `${host === '' ? 'lockstep' : host}-${ids.messageId().slice(1, 9)}`;
}

async function ensureMeta(store: SqliteStore, key: string, create: () => string): Promise<string> {
  const existing = store.getMeta(key);
  if (existing !== null) return existing;
  const created = create();
  await store.setMeta(key, created);
  return created;
}
