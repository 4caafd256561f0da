/**
 * Composition root: store → SSH → prober → engine → app → chat, and their end in the opposite order. Knows every part and decides
 * nothing; the only place besides `cli` where adapters meet the app.
 */
import { COMMANDS } from '../commands/index.ts';
import { createPicture } from './adapters/image/resvg.ts';
import { openStore, type SqliteStore } from './adapters/sqlite/open-store.ts';
import { createSshTransport } from './adapters/ssh/transport.ts';
import { createClock } from './adapters/system/clock.ts';
import { hostName } from './adapters/system/host-name.ts';
import { createIds } from './adapters/system/ids.ts';
import { createTimers } from './adapters/system/timers.ts';
import type { AppDeps, DoctorCheck, Runs } from './app/context/deps.ts';
import { documentCommands } from './app/parser/docs.ts';
import { stepFigures } from './app/status/figures.ts';
import { createInbound, type HandleInbound } from './app/inbound/inbound.ts';
import { checkApprovals } from './app/run/approvers.ts';
import { createPresent } from './app/run/present.ts';
import { recordRestart } from './app/run/restart.ts';
import { tidyStaged } from './app/staging/cleanup.ts';
import { createTeller } from './app/run/tell-run.ts';
import type { ClusterConfig } from './domain/observation/cluster.ts';
import type { ClusterName, RunId } from './domain/common/ids.ts';
import type { Platform } from './domain/policy/person.ts';
import type { Problem } from './domain/common/problem.ts';
import { ok, type Result } from './domain/common/result.ts';
import type { Run } from './domain/run/run.ts';
import { LXD_CATALOGUE } from './engine/step-catalog.ts';
import { createFailpoints, type Failpoints } from './engine/failpoints.ts';
import { createMarkers } from './engine/lease/client.ts';
import { createOutbox, type Outbox } from './outbox/outbox.ts';
import { createRunner, type Runner } from './engine/runner.ts';
import { logPatterns, releaseTable } from './lxd/data/index.ts';
import type { ChatPort } from './ports/chat.ts';
import type { Metrics } from './ports/metrics.ts';
import type { Ids, Log, Timers } from './ports/system.ts';
import type { Transport } from './ports/transport.ts';
import { createOfferReader } from './probe/offers.ts';
import { createStager, type Stager } from './probe/stager.ts';
import { createProber } from './probe/probe.ts';
import { createSharedProber } from './probe/shared.ts';
import { phraseText } from './domain/common/rich-text.ts';

export interface LockstepOptions {
  readonly clusters: readonly ClusterConfig[];
  readonly dataDir: string;
  readonly agentSocket: string | null;
  readonly log: Log;
  readonly codeVersion: string;
  /** What a person would type to start this process. */
  readonly command: string;
  readonly chats: readonly ChatPort[];
  /** Least time between two edits of one card, in ms. */
  readonly minEditMs: number;
  readonly helpNotes: readonly string[];
  /** Absent where nobody counts. */
  readonly metrics?: Metrics;
  localChecks(store: SqliteStore): Promise<readonly DoctorCheck[]>;
  /** Armed by a test that composes Lockstep itself; none otherwise. */
  readonly failpoints?: Failpoints;
}

export interface Lockstep {
  readonly handle: HandleInbound;
  readonly deps: AppDeps;
  readonly store: SqliteStore;
  /** Takes up what an earlier process left; resolves when each of those runs ended or paused. */
  reconcile(): Promise<readonly Run[]>;
  /** After a reload: ends the scheduled runs that can no longer start, and returns them. */
  reviewScheduled(): Promise<readonly Run[]>;
  /** Fires when a run has no worker any more and that could not be written: only another process can take it up. */
  readonly stranded: AbortSignal;
  runsIdle(): Promise<void>;
  /** Of that platform alone, where one is named. */
  outboxIdle(platform?: Platform): Promise<void>;
  /** Drains: what was sent is awaited and recorded, then everything is closed. Idempotent. */
  stop(): Promise<void>;
}

export async function createLockstep(options: LockstepOptions): Promise<Result<Lockstep, Problem>> {
  const { log, dataDir, command, codeVersion } = options;
  const clock = createClock();
  const ids = createIds();
  const opened = openStore({ dataDir, command, clock, codeVersion });
  if (!opened.ok) return opened;
  const { metrics } = options;
  const store = metrics === undefined ? opened.value : withStepsCounted(opened.value, metrics);
  const head = store.checkHead();
  if (!head.ok) log.warn(head.problem.text, { next: phraseText(head.problem.next) });
  const tokenKey = await findTokenKey(store, ids);
  const timers = createTimers();
  const connect = (): Transport => createSshTransport({ clock, timers, log, agentSocket: options.agentSocket });
  const transport = connect();
  const installation = await findInstallation(store, ids);
  const markers = createMarkers({ transport, clock, timers, installation });
  const looking = { releases: releaseTable, patterns: logPatterns, installation };
  const prober = createProber({ transport, clock, ids, log, ...looking });
  const chats = new Map<Platform, ChatPort>(options.chats.map((chat) => [chat.platform, chat]));
  const { clusters } = options;
  const present = createPresent({ store, clock, clusters, tokenKey });
  const outbox = createOutbox({ store, chats, present, clock, timers, log, minEditMs: options.minEditMs });
  const stranded = new AbortController();
  const runner = createRunner({
    store,
    transport,
    prober,
    catalogue: LXD_CATALOGUE,
    markers,
    releases: releaseTable,
    findCluster: (name) => clusters.find((cluster) => cluster.name === name),
    clock,
    timers,
    log,
    codeVersion,
    failpoints: options.failpoints ?? createFailpoints(),
    checkApprovals: (run, scope) => checkApprovals({ store, clusters, chats, clock }, run, scope),
    onChange: () => outbox.kick(),
    tell: createTeller({ store, chats, ids, log }),
    onStranded: () => stranded.abort(),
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
    prober: createSharedProber({ prober, clock, atWorkSince: (name) => runningSince(store, name) }),
    offers: createOfferReader({ connect, ids }),
    stager,
    markers,
    runs: runsOver(runner, log),
    outbox,
    chats,
    tokenKey,
    codeVersion,
    picture: createPicture(),
    localChecks: () => options.localChecks(store),
    docs: documentCommands(COMMANDS),
    helpNotes: options.helpNotes,
    ...(metrics === undefined ? {} : { metrics }),
  };
  return ok(assemble({ deps, store, runner, stager, outbox, transport, timers, stranded: stranded.signal }));
}

/** What became of a step is counted once it is on record. */
function withStepsCounted(store: SqliteStore, metrics: Metrics): SqliteStore {
  return {
    ...store,
    async recordOutcome(change) {
      const run = await store.recordOutcome(change);
      const figures = stepFigures(run, change);
      if (figures !== null) metrics.stepped(figures);
      return run;
    },
  };
}

async function runningSince(store: SqliteStore, name: ClusterName): Promise<number | null> {
  const run = await store.findActiveRun(name);
  return run?.state === 'running' ? run.startedAt : null;
}

interface Parts {
  readonly deps: AppDeps;
  readonly store: SqliteStore;
  readonly runner: Runner;
  readonly stager: Stager;
  readonly outbox: Outbox;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly stranded: AbortSignal;
}

/** What is said of the last step goes out if a chat takes it now; it is on record, and told at the next start otherwise. */
const LAST_WORDS_MS = 3_000;
/** A short command may be over before what an earlier process left on the members is gone. */
const TIDY_MS = 10_000;
/** A delivery that hangs is not waited for longer. */
const DELIVERY_MS = 10_000;

function assemble({ deps, store, runner, stager, outbox, transport, timers, stranded }: Parts): Lockstep {
  let stopping: Promise<void> | null = null;
  let tidying: Promise<void> = Promise.resolve();
  return {
    handle: createInbound(deps, COMMANDS),
    deps,
    store,
    stranded,
    async reconcile() {
      await recordRestart(deps);
      outbox.kick();
      tidying = tidyStaged(deps).catch((cause: unknown) => {
        deps.log.error('what was staged could not be looked after', {}, cause);
      });
      const head = store.checkHead();
      return runner.reconcile(head.ok ? null : { code: 'earlier-copy', problem: head.problem.text });
    },
    reviewScheduled: () => runner.reviewScheduled(),
    runsIdle: () => runner.idle(),
    outboxIdle: (platform) => outbox.idle(platform),
    stop() {
      stopping ??= (async () => {
        await Promise.all([runner.stop(), within(timers, TIDY_MS, tidying).then(() => stager.close())]);
        await within(timers, LAST_WORDS_MS, outbox.idle());
        await within(timers, DELIVERY_MS, outbox.stop());
        await transport.close();
        await store.close();
      })();
      return stopping;
    },
  };
}

async function within(timers: Timers, ms: number, work: Promise<void>): Promise<void> {
  const enough = new AbortController();
  await Promise.race([work, timers.sleep(ms, enough.signal)]);
  enough.abort();
}

/** Work goes on after the command that began it; only a broken store makes it fail, and then its record stays as it is. */
function runsOver(runner: Runner, log: Log): Runs {
  return {
    begin(run: RunId) {
      runner.start(run).catch((cause: unknown) => log.error('a run stopped', { run }, cause));
    },
    release(run: RunId) {
      runner.release(run).catch((cause: unknown) => log.error('markers were not taken away', { run }, cause));
    },
    settled: (run) => runner.settled(run),
    resume: (request) => runner.resume(request),
  };
}

/** The host and a few random characters: what another installation is told when it meets a marker of this one. Kept for good. */
async function findInstallation(store: SqliteStore, ids: Ids): Promise<string> {
  const known = await store.getMeta('installation');
  if (known !== null) return known;
  const host = hostName()
    .replace(/[^A-Za-z0-9.-]+/g, '-')
    .replace(/^[.-]+/, '')
    .slice(0, 40);
  const made = `${host === '' ? 'lockstep' : host}-${ids.messageId().slice(1, 9)}`;
  await store.setMeta('installation', made);
  return made;
}

async function findTokenKey(store: SqliteStore, ids: Ids): Promise<string> {
  const known = await store.getMeta('token-key');
  if (known !== null) return known;
  const made = `${ids.token()}${ids.token()}`;
  await store.setMeta('token-key', made);
  return made;
}
