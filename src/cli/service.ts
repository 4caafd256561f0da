/**
 * The service: one Lockstep with all configured chats. Owns the order of start and drain, what is said when a platform is not there,
 * and the work that comes with the clock. A platform that is down stops neither another one nor a run.
 */
import { COMMANDS } from '../../commands/index.ts';
import { createReception } from '../adapters/console/server.ts';
import type { SqliteStore } from '../adapters/sqlite/open-store.ts';
import { createClock } from '../adapters/system/clock.ts';
import { createIds } from '../adapters/system/ids.ts';
import { osUser } from '../adapters/system/os-user.ts';
import { createTimers } from '../adapters/system/timers.ts';
import { createSurface } from '../app/inbound/create-chat-api.ts';
import type { DoctorCheck } from '../app/context/deps.ts';
import type { ChatAdapter, Started, Surface } from '../app/inbound/chat-api.ts';
import { tidyStaged } from '../app/staging/cleanup.ts';
import { watchApprovals } from '../app/run/waiting.ts';
import { startWatch } from '../app/watch/start-watch.ts';
import { absentMessage } from '../chat/views/absent.ts';
import { platformName } from '../messages/cards/answers.ts';
import { visibleLine } from '../chat/visible.ts';
import type { Config } from '../config/load.ts';
import { KEEP_ALL, type KeepPolicy } from '../config/clusters-schema.ts';
import type { Problem } from '../domain/common/problem.ts';
import { ok, type Result } from '../domain/common/result.ts';
import type { Run } from '../domain/run/run.ts';
import { createLockstep, type Lockstep } from '../bootstrap.ts';
import type { Log, Timers } from '../ports/system.ts';
import { chatWords } from '../messages/cli/service.ts';
import { checkChats, loadChats, stopChats, type Access, type Endpoints } from './chats.ts';
import { keep } from './retention.ts';
import type { Observed } from './monitoring.ts';
import { CHATS } from '../domain/policy/person.ts';

export interface ServiceOptions {
  readonly config: Pick<Config, 'clusters' | 'agentSocket'> & Access;
  readonly dataDir: string;
  readonly codeVersion: string;
  readonly command: string;
  readonly log: Log;
  readonly helpNotes: readonly string[];
  localChecks(store: SqliteStore): Promise<readonly DoctorCheck[]>;
  /** How long its records are kept, as configured now; all of them when left out. */
  keep?(): KeepPolicy;
  /** A line for whoever started it. */
  say(line: string): void;
  /** Called each time the loop that comes with the clock went round, whatever became of its work. Never throws. */
  onTurn?(store: SqliteStore): void;
  /** Absent where nobody watches from outside. */
  readonly observed?: Observed;
  readonly endpoints?: Endpoints;
  /** Around each chat, for tests that want to see what goes through it. */
  readonly around?: (chat: ChatAdapter) => ChatAdapter;
}

export interface Service {
  readonly lockstep: Lockstep;
  /** Resolves when every platform is there or has said that it is not yet. */
  readonly greeted: Promise<void>;
  /** The runs that an earlier process left, once each has ended or paused. */
  readonly reconciled: Promise<readonly Run[]>;
  /** The list of clusters has another content. */
  reconfigured(): void;
  /** An error that nobody caught: true when it is one chat's, which is connected anew. */
  crashed(error: unknown): boolean;
  /** Nothing new is taken, runs finish their step, cards go out; then everything is closed. Idempotent. */
  stop(): Promise<void>;
}

const EXPIRY_MS = 15_000;
const STAGED_MS = 60_000;
const DAY_MS = 24 * 3_600_000;

export async function startService(options: ServiceOptions): Promise<Result<Service, Problem>> {
  const { config, log, observed } = options;
  const clock = createClock();
  const timers = createTimers();
  const loaded = await loadChats({ ...options, access: config, clusters: config.clusters, clock, timers });
  const chats = loaded.map(options.around ?? ((chat) => chat));
  const { dataDir, codeVersion: version } = options;
  const consoles = createReception({ dataDir, version, osUser: osUser(), ids: createIds(), log });
  const opened = await createLockstep({
    ...options,
    ...config,
    chats: [...chats, consoles],
    minEditMs: 2_000,
    ...(observed === undefined ? {} : { metrics: observed.metrics }),
    localChecks: async (store) => (await Promise.all([options.localChecks(store), checkChats(chats, timers)])).flat(),
  });
  if (!opened.ok) {
    await stopChats(chats, timers);
    return opened;
  }
  const lockstep = opened.value;
  observed?.attach({ store: lockstep.store, clusters: config.clusters, chats });
  const stopping = new AbortController();
  const reconciled = lockstep.reconcile();
  reconciled.catch((cause: unknown) => log.error('what an earlier process left could not be taken up', {}, cause));
  const surface = createSurface(lockstep.deps, COMMANDS, lockstep.handle);
  consoles.open({
    handle: lockstep.handle,
    settled: (run) => lockstep.deps.runs.settled(run),
    findRun: (run) => lockstep.store.findRun(run),
    cardsOut: () => lockstep.outboxIdle('console'),
    clusterNames: () => config.clusters.map(({ name }) => name),
  });
  const greeted = greet(chats, surface, options);
  const watch = startWatch(lockstep.deps);
  const time = { timers, log, signal: stopping.signal };
  const loops = keepTime(lockstep, time, () => {
    observed?.turned();
    options.onTurn?.(lockstep.store);
  });
  const keeping = every(
    DAY_MS,
    () => keep({ store: lockstep.store, policy: options.keep?.() ?? KEEP_ALL, nowMs: clock.nowMs(), log }),
    time,
  );
  let stopped: Promise<void> | null = null;
  return ok({
    lockstep,
    greeted,
    reconciled,
    reconfigured: () => watch.reconfigured(),
    crashed: (error) => chats.some((chat) => chat.crashed?.(error) === true),
    stop() {
      stopped ??= (async () => {
        stopping.abort();
        observed?.ends();
        consoles.ends();
        await Promise.all([watch.stop(), stopChats(chats, timers)]);
        await Promise.all([loops, keeping.then(() => lockstep.stop())]);
        consoles.close();
      })();
      return stopped;
    },
  });
}

interface Arrival {
  readonly chat: ChatAdapter;
  readonly started: Started;
}

async function greet(chats: readonly ChatAdapter[], surface: Surface, options: ServiceOptions): Promise<void> {
  const arrivals = await Promise.all(
    chats.map(async (chat): Promise<Arrival> => {
      const started = await chat.start(surface);
      options.say(lineOf({ chat, started }));
      return { chat, started };
    }),
  );
  for (const late of arrivals) {
    if (late.started.kind === 'not-yet') await tellOthers(late, arrivals, options);
  }
}

function lineOf({ chat, started }: Arrival): string {
  const name = platformName(chat.platform);
  return started.kind === 'ready'
    ? chatWords(name, { ...started, as: visibleLine(started.as) })
    : chatWords(name, { ...started, reason: visibleLine(started.reason) });
}

/** In the channels of the clusters that both platforms have: there somebody may be waiting on the other one. */
async function tellOthers(
  { chat: late, started }: Arrival,
  all: readonly Arrival[],
  options: ServiceOptions,
): Promise<void> {
  if (started.kind === 'ready') return;
  options.log.warn('a platform is not connected', { platform: late.platform, reason: started.reason });
  const shared = options.config.clusters.filter(
    ({ channels }) => CHATS.filter((chat) => channels[chat] !== null).length > 1,
  );
  for (const { chat, started: other } of all) {
    const { platform } = chat;
    if (other.kind !== 'ready' || platform === 'console') continue;
    const channels = new Set(shared.flatMap((cluster) => cluster.channels[platform] ?? []));
    for (const channel of channels) {
      const message = absentMessage(late.platform, started.reason);
      const address = { platform, channel, user: null, thread: null };
      await chat.post(address, { message, data: null }, createIds().messageId());
    }
  }
}

interface Time {
  readonly timers: Timers;
  readonly log: Log;
  readonly signal: AbortSignal;
}

/** Approvals end when their time is over, also when nobody types; the timeline's head stands in the log once a day. */
async function keepTime({ store, deps }: Lockstep, time: Time, onTurn: () => void): Promise<void> {
  const tellHead = async (): Promise<void> => {
    const head = await store.timelineHead();
    if (head !== null) time.log.info('the head of the timeline', { sequence: head.sequence, hash: head.hash });
  };
  const approvals = (): Promise<void> => watchApprovals(deps).finally(onTurn);
  await Promise.all([
    every(EXPIRY_MS, approvals, time),
    every(STAGED_MS, () => tidyStaged(deps), time),
    every(DAY_MS, tellHead, time),
  ]);
}

async function every(ms: number, work: () => Promise<void>, { timers, log, signal }: Time): Promise<void> {
  while (!signal.aborted) {
    try {
      await work();
    } catch (cause) {
      log.error('what comes with the clock could not be done', {}, cause);
    }
    await timers.sleep(ms, signal);
  }
}
