/**
 * Wires up the app for a command that only reads. Unlike `bootstrap.ts`, it takes no lock and creates no engine, outbox
 * or chat connection. Startup time matters here, so whatever only some commands need is loaded on demand.
 */
import { statSync } from 'node:fs';
import { getDataFiles } from '../../adapters/sqlite/data-files.ts';
import { createSshTransport } from '../../adapters/ssh/transport.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { createIds } from '../../adapters/system/ids.ts';
import { createTimers } from '../../adapters/system/timers.ts';
import type { AppDeps, UpdateReader } from '../../app/context/deps.ts';
import { findCacheDir } from '../../config/cache-dir.ts';
import type { Config } from '../../config/load.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { ok, type Result } from '../../domain/common/result.ts';
import { logPatterns, releaseTable } from '../../lxd/data/index.ts';
import { withRunHistory } from '../../app/status/run-history.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { Log } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';
import type { MaintenanceReader } from '../../probe/maintenance-reader.ts';
import type { MemberReader } from '../../probe/member-reader.ts';
import { type BinaryCache, createProber, type MemberAnswer } from '../../probe/prober.ts';
import { createFileBinaryCache } from './binary-cache.ts';
import { readVersion } from '../shared/installation.ts';
import { createHostUpdatesTracker, withHostUpdates } from '../../app/status/host-updates-tracker.ts';
import { createDatabaseStorage } from '../../app/status/stored-host-updates.ts';
import { createHostUpdatesReader } from '../../probe/host-updates-reader.ts';
import { createCachedStorage } from './host-updates-cache.ts';
import type { ServiceProber } from './service-prober.ts';

export interface QueryDeps {
  readonly deps: AppDeps;
  /** What the members sent in each cluster's last probe. It stays empty without `keepsAnswers`. */
  readonly answers: ReadonlyMap<string, readonly MemberAnswer[]>;
  /** Closes the SSH connections and the store. */
  close(): Promise<void>;
}

/** A reading that is canceled at the exit would be started again by every call, so this outlasts its own time limit. */
const HOST_UPDATES_WAIT_MS = 60_000;

/** Opens the database read-only. Returns null if it does not exist. */
export async function openStoreIfPresent(dataDir: string): Promise<Result<Store | null, Problem>> {
  if (isMissing(getDataFiles(dataDir).database)) return ok(null);
  const { openReadOnlyStore } = await import('../../adapters/sqlite/read-only-store.ts');
  return openReadOnlyStore(dataDir, createClock());
}

/** A file in a directory that this user may not enter does not count as missing. */
function isMissing(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    return false;
  }
}

interface QueryOptions {
  /** Probes in place of this process wherever it can. The caller closes it. */
  readonly service?: ServiceProber | null;
  readonly keepsAnswers?: boolean;
}

export async function createQueryDeps(
  config: Config,
  store: Store,
  { service = null, keepsAnswers = false }: QueryOptions = {},
): Promise<QueryDeps> {
  const clock = createClock();
  const ids = createIds();
  const timers = createTimers();
  const log = await createQueryLog(config);
  const connect = (): Transport => createSshTransport({ clock, timers, log, agentSocket: config.agentSocket });
  const transport = connect();
  const installation = store.getMeta(META_KEYS.installation);
  const version = readVersion();
  const cacheDir = findCacheDir();
  const cache = cacheDir === null ? null : { directory: cacheDir, version, log };
  const probeOptions = { releases: releaseTable, patterns: logPatterns };
  const answers = new Map<string, readonly MemberAnswer[]>();
  const prober = createProber({
    transport,
    clock,
    ids,
    log,
    ...probeOptions,
    ...(installation === null ? {} : { installation }),
    ...(cache === null ? {} : { binaryCache: createFileBinaryCache(cache) }),
    ...(keepsAnswers && { binaryCache: NO_CACHE, onAnswers: ({ name }, sent) => answers.set(name, sent) }),
  });
  const hostUpdates = createHostUpdatesTracker({
    store,
    clock,
    timers,
    log,
    reader: createHostUpdatesReader({ connect, ids }),
    storage: createCachedStorage(createDatabaseStorage(store), cache),
    maxWaitMs: HOST_UPDATES_WAIT_MS,
  });
  const own = withHostUpdates(withRunHistory(prober, { store, releases: releaseTable, log }), hostUpdates);
  const loadOffers = async (): Promise<UpdateReader> =>
    (await import('../../probe/update-reader.ts')).createUpdateReader({ connect, ids });
  const loadReader = async (): Promise<MemberReader> =>
    (await import('../../probe/member-reader.ts')).createMemberReader({ connect, ids });
  const loadMaintenance = async (): Promise<MaintenanceReader> =>
    (await import('../../probe/maintenance-reader.ts')).createMaintenanceReader({ transport, ids });
  const deps: AppDeps = {
    // Roles do not apply: this user can read the SSH key or the database, and could choose any name in the console.
    clusters: config.clusters.map((cluster) => ({ ...cluster, roles: { ...cluster.roles, viewers: ['*'] } })),
    releases: releaseTable,
    store,
    clock,
    timers,
    ids,
    log,
    prober: { probe: async (...args) => (await service?.probe(...args)) ?? own.probe(...args) },
    hostUpdates,
    offers: {
      read: async (...args) => (await loadOffers()).read(...args),
      channels: async (...args) => (await loadOffers()).channels(...args),
    },
    maintenance: {
      read: async (...args) => (await loadMaintenance()).read(...args),
      readAutomaticReboot: async (...args) => (await loadMaintenance()).readAutomaticReboot(...args),
      readPackages: async (...args) => (await loadMaintenance()).readPackages(...args),
    },
    reader: {
      instances: async (...args) => (await loadReader()).instances(...args),
      warnings: async (...args) => (await loadReader()).warnings(...args),
      operations: async (...args) => (await loadReader()).operations(...args),
      log: async (...args) => (await loadReader()).log(...args),
    },
    runs: { begin: refuseChange, release: refuseChange, settled: refuseChange, resume: refuseChange },
    outbox: { kick: () => undefined },
    chats: new Map(),
    // Buttons are printed as commands, so their tokens are never used.
    tokenKey: ids.token(),
    codeVersion: version,
    localChecks: () => Promise.resolve([]),
    docs: [],
    helpNotes: [],
  };
  return {
    deps,
    answers,
    async close() {
      await hostUpdates.close();
      await transport.close();
      await store.close();
    },
  };
}

/** A member leaves out the measurements that are cached, and its answer could then not be replayed. */
const NO_CACHE: BinaryCache = { get: () => undefined, set: () => undefined };

function refuseChange(): never {
  throw new Error('a query cannot control runs');
}

export const SILENT_LOG: Log = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => SILENT_LOG,
};

/** A query reports its failures in its result, so it logs only at the `debug` level. */
async function createQueryLog({ logLevel, secrets }: Config): Promise<Log> {
  if (logLevel !== 'debug') return SILENT_LOG;
  const log = (await import('../../adapters/system/log.ts')).createLog({ level: logLevel });
  for (const secret of secrets) log.registerSecret(secret);
  return log;
}
