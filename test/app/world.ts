/**
 * A test fixture that runs Lockstep's app layer in-process behind the console. It uses a real database in a temporary
 * directory, a manual clock and a fake prober that returns the observation set by the test. Every printed JSON line is
 * validated against the output schema.
 */
import { join } from 'node:path';
import { COMMANDS } from '../../commands/index.ts';
import { createConsoleChat } from '../../src/adapters/console/chat.ts';
import { createSession, type ConsoleSession } from '../../src/adapters/console/session.ts';
import { PLAIN } from '../../src/adapters/console/style.ts';
import { openStore, type SqliteStore } from '../../src/adapters/sqlite/open-store.ts';
import type { AppDeps, DoctorCheck, RunControl } from '../../src/app/context/deps.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { buildCommandDocs } from '../../src/app/parser/help.ts';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { RETRY_PAUSE_MS } from '../../src/app/status/probe-cluster.ts';
import type { RunId } from '../../src/domain/common/ids.ts';
import type { JsonOutput } from '../../src/json/data.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { ImageRenderer } from '../../src/ports/image.ts';
import type { Store } from '../../src/ports/store.ts';
import type { Ids, Log } from '../../src/ports/system.ts';
import { LINE_SCHEMA } from '../../src/json/documents.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { deliverCards } from '../support/chat/deliver-cards.ts';
import { NOW } from '../support/observation/observation.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { makeTemporaryDirectory } from '../support/system/temporary-directory.ts';

export interface Line {
  readonly kind: 'post' | 'edit';
  readonly id: string;
  readonly thread: string | null;
  readonly to: { readonly channel: string; readonly user: string | null };
  readonly message: {
    readonly summary: string;
    readonly actions: readonly { readonly label: string; readonly n: number }[];
  };
  readonly data: JsonOutput | null;
}

export interface World {
  readonly store: SqliteStore;
  readonly deps: AppDeps;
  readonly clock: { now: number };
  /** The directory to which message attachments are written. */
  readonly exports: string;
  observation: ClusterObservation;
  /** Runs before every probe. Tests replace it to delay the probe or make it fail. */
  beforeProbe: () => Promise<void>;
  readonly started: RunId[];
  /** The runs for which the runner was asked to release the locks. */
  readonly released: RunId[];
  /** Types the lines as the given user and returns the printed output. */
  type(person: string, ...lines: readonly string[]): Promise<readonly Line[]>;
  readonly session: ConsoleSession;
  readonly errors: unknown[];
  /** Resolves all pending sleeps. */
  wakeAll(): void;
  close(): Promise<void>;
}

export interface WorldOptions {
  readonly clusters?: readonly ClusterConfig[];
  readonly observation: ClusterObservation;
  readonly checks?: readonly DoctorCheck[];
  readonly store?: (store: SqliteStore) => Store;
  /** If set, the console prints text to this function instead of JSON lines. */
  readonly text?: (printed: string) => void;
  readonly imageRenderer?: ImageRenderer;
  /** Fakes for querying the snap store and for staging snaps. Both are absent by default. */
  readonly staging?: Pick<AppDeps, 'offers' | 'stager'>;
}

export function createWorld(options: WorldOptions): World {
  const directory = makeTemporaryDirectory();
  const clock = { now: NOW };
  const opened = openStore({ dataDir: directory.path, command: 'test', clock: { nowMs: () => clock.now } });
  if (!opened.ok) throw new Error(opened.error.text);
  const store = opened.value;
  const lines: Line[] = [];
  const sleepers = new Set<() => void>();
  const errors: unknown[] = [];
  const json = options.text === undefined;
  const chat = createConsoleChat({
    output: {
      print: (text) => (json ? lines.push(LINE_SCHEMA.parse(JSON.parse(text))) : options.text?.(text)),
      progress: (text) => options.text?.(`… ${text}`),
    },
    clock: { nowMs: () => clock.now },
    json,
    filesDirectory: join(directory.path, 'exports'),
    layout: () => ({ width: 100, style: PLAIN }),
  });
  const ids = countingIds();
  const appStore = options.store?.(store) ?? store;
  const deps: AppDeps = {
    clusters: options.clusters ?? [aCluster()],
    releases: RELEASES,
    store: appStore,
    clock: { nowMs: () => clock.now, monotonicMs: () => clock.now },
    timers: {
      sleep: (ms, signal) =>
        new Promise((resolve) => {
          // Skip the pause between probe retries, so that no test has to wait for it.
          if (ms === RETRY_PAUSE_MS) resolve('elapsed');
          sleepers.add(() => resolve('elapsed'));
          signal?.addEventListener('abort', () => resolve('aborted'));
        }),
    },
    ids,
    log: silentLog(errors),
    prober: {
      async probe(cluster, { onMember } = {}) {
        await world.beforeProbe();
        const observation = { ...world.observation, cluster: cluster.name };
        for (const member of observation.members) onMember?.(member);
        return observation;
      },
    },
    runs: fakeRuns(() => world),
    outbox: { kick: () => undefined },
    chats: new Map([['console', chat]]),
    tokenKey: 'test key',
    codeVersion: '0.0.0',
    ...options.staging,
    ...(options.imageRenderer === undefined ? {} : { imageRenderer: options.imageRenderer }),
    localChecks: () => Promise.resolve(options.checks ?? []),
    docs: buildCommandDocs(COMMANDS),
    helpNotes: [],
  };
  const presenter = createCardRenderer(deps);
  const session = createSession({
    backend: {
      handle: createInbound(deps, COMMANDS),
      runsIdle: () => Promise.resolve(),
      outboxIdle: () => deliverCards(store, presenter, chat, clock.now),
    },
    chat,
    ids,
    login: 'root',
    osUser: 'root',
    isSimulated: true,
    name: 'alice',
    waitsForRuns: true,
  });
  const world: World = {
    store,
    deps,
    clock,
    exports: join(directory.path, 'exports'),
    observation: options.observation,
    beforeProbe: () => Promise.resolve(),
    started: [],
    released: [],
    session,
    errors,
    async type(person, ...typed) {
      const from = lines.length;
      await session.line(`/as ${person}`, new AbortController().signal);
      for (const line of typed) await session.line(line, new AbortController().signal);
      return lines.slice(from);
    },
    wakeAll() {
      for (const wake of sleepers) wake();
      sleepers.clear();
    },
    async close() {
      await store.close();
      directory.remove();
    },
  };
  return world;
}

function fakeRuns(world: () => World): RunControl {
  return {
    begin: (run) => {
      world().started.push(run);
    },
    release: (run) => {
      world().released.push(run);
    },
    settled: async (run) => world().store.findRun(run),
    async resume({ run }) {
      const found = world().store.findRun(run);
      if (found === null) throw new Error('no such run');
      return found;
    },
  };
}

function countingIds(): Ids {
  let next = 0;
  const count = (): string => {
    next += 1;
    return next.toString(36);
  };
  return {
    runId: () => `r${count().padStart(6, '0')}`,
    incidentId: () => `i${count().padStart(6, '0')}`,
    token: () => `token${count()}`,
    messageId: () => `m${count()}`,
  };
}

function silentLog(errors: unknown[]): Log {
  const log: Log = {
    debug: () => undefined,
    info: () => undefined,
    warn: () => undefined,
    error: (_message, _fields, cause) => errors.push(cause),
    child: () => log,
  };
  return log;
}

/** Returns the `data` of every line that has any, in order. */
export function listData(lines: readonly Line[]): readonly JsonOutput[] {
  return lines.flatMap((line) => (line.data === null ? [] : [line.data]));
}

/** Returns the `data` of the given kind. Throws unless exactly one line has data of that kind. */
export function only<K extends JsonOutput['kind']>(lines: readonly Line[], kind: K): Extract<JsonOutput, { kind: K }> {
  const found = listData(lines).filter((data): data is Extract<JsonOutput, { kind: K }> => data.kind === kind);
  if (found.length !== 1 || found[0] === undefined) {
    throw new Error(
      `expected one ${kind}, found ${found.length} in ${JSON.stringify(lines.map((line) => line.data?.kind ?? line.message.summary))}`,
    );
  }
  return found[0];
}
