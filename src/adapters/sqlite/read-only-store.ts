/**
 * Opens a data directory for reading, without its lock, whether or not a Lockstep process is using it. The database is
 * never written or migrated, and write access to the directory is not required.
 */
import { accessSync, constants, existsSync, readFileSync, statSync } from 'node:fs';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { isExpired } from '../../domain/policy/policy.ts';
import type { RunSummary } from '../../domain/run/run.ts';
import { STORAGE_ERRORS } from '../../messages/storage.ts';
import type { Store } from '../../ports/store.ts';
import type { Clock } from '../../ports/system.ts';
import { checkFormat, isCurrentFormat, migrate, wrapDatabase, type Connection } from './connection.ts';
import { getDataFiles, type DataFiles } from './data-files.ts';
import { openDatabase, type Database } from './driver.ts';
import { toStorageProblem } from './sqlite-problem.ts';
import { createStoreMethods } from './store-methods.ts';

/** Size above which the owner of a closed database reads it in place, because a copy would take too long. */
const MAX_COPY_BYTES = 4 * 1024 ** 2;

/** Every method of the store that writes is rejected, except `expireRuns`, which does nothing. */
export function openReadOnlyStore(dataDir: string, clock: Pick<Clock, 'nowMs'>): Result<Store, Problem> {
  let raw: Database | null = null;
  try {
    raw = openWithoutWriting(getDataFiles(dataDir));
    const problem = checkFormat(raw, dataDir);
    if (problem !== null) {
      raw.close();
      return err(problem);
    }
    if (!isCurrentFormat(raw)) raw = migrateCopy(raw);
    raw.pragma('trusted_schema = OFF');
    raw.pragma('query_only = ON');
    // A query reads most pages only once. The driver's default would let an export fill 16 MB with them.
    raw.pragma('cache_size = -2000');
    return ok(assembleStore(wrapDatabase(raw, dataDir), clock));
  } catch (error) {
    raw?.close();
    const problem = toStorageProblem(error, dataDir);
    if (problem.code !== 'data-unwritable') return err(problem);
    const reason = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
    return err({ code: problem.code, ...STORAGE_ERRORS.unreadable(dataDir, reason) });
  }
}

/**
 * To read a closed WAL database, SQLite creates its `-wal` and `-shm` files. That fails without write access, and files
 * of another user would lock the service out (https://www.sqlite.org/wal.html#read_only_databases). A closed database
 * is complete without these files, so it is read into memory instead.
 */
function openWithoutWriting({ database, directory }: DataFiles): Database {
  const isInUse = (): boolean => existsSync(`${database}-wal`);
  const openInPlace = (): Database => openDatabase(database, { readonly: true, fileMustExist: true, timeout: 5000 });
  const before = statSync(database);
  if (isInUse() || (before.size > MAX_COPY_BYTES && mayCreateFiles(directory, before.uid))) {
    return openInPlace();
  }
  const image = readFileSync(database);
  // A process that opened the database in the meantime may have changed it in the middle of the read.
  return isInUse() || statSync(database).mtimeMs !== before.mtimeMs ? openInPlace() : openImage(image);
}

/** SQLite gives the files that root creates to the `owner` of the database. */
function mayCreateFiles(directory: string, owner: number): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return [0, owner].includes(process.getuid?.() ?? -1);
  } catch {
    return false;
  }
}

/**
 * Opens a database image in memory. That is impossible in WAL mode, which bytes 18 and 19 of the header select:
 * https://www.sqlite.org/c3ref/deserialize.html
 */
function openImage(image: Buffer): Database {
  if (image.length === 0) return openDatabase(':memory:');
  return openDatabase(image.length < 20 ? image : image.fill(1, 18, 20));
}

/** Closes a database of an older format and returns a migrated copy in memory. */
function migrateCopy(original: Database): Database {
  const copy = openImage(original.serialize());
  original.close();
  migrate(copy);
  return copy;
}

function assembleStore(connection: Connection, clock: Pick<Clock, 'nowMs'>): Store {
  const store = createStoreMethods(connection);
  // Only a process that holds the lock can record an expiry. Until it does, the run must not appear to await approval.
  const withExpiry = <Shown extends RunSummary>(run: Shown): Shown =>
    isExpired(run, clock.nowMs()) ? { ...run, state: 'expired', endedAt: run.expiresAt } : run;
  return {
    ...store,
    isReadOnly: true,
    expireRuns: () => Promise.resolve([]),
    findRun(id) {
      const run = store.findRun(id);
      return run === null ? null : withExpiry(run);
    },
    listRuns(query) {
      const runs = store.listRuns(query).map(withExpiry);
      return runs.filter(({ state }) => query.states?.includes(state) ?? true);
    },
    listRunSummaries: (query) => store.listRunSummaries(query).map(withExpiry),
    close() {
      connection.close();
      return Promise.resolve();
    },
  };
}
