/**
 * Opens a SQLite connection: checks and migrates the format, verifies the durability settings, and caches prepared
 * statements. Provides transactions (`commit`) and wraps SQLite errors. The only table that this module reads is
 * `meta`.
 */
import type { RunId } from '../../domain/common/ids.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { Run } from '../../domain/run/run.ts';
import { STORAGE_ERRORS } from '../../messages/storage.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { DataFiles } from './data-files.ts';
import { openDatabase, type Database, type Statement } from './driver.ts';
import { APPLICATION_ID, MIGRATIONS } from './migrations.ts';
import { asStoreError, buildCorruptProblem } from './sqlite-problem.ts';

type SqlValue = string | number | null;

interface Select<Row> {
  get(...values: readonly SqlValue[]): Row | undefined;
  all(...values: readonly SqlValue[]): readonly Row[];
  iterate(...values: readonly SqlValue[]): IterableIterator<Row>;
}

export interface Connection {
  /**
   * Returns a cached prepared statement. The caller asserts the `Row` type. Only STRICT tables and CHECK constraints
   * enforce it at runtime.
   */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- as in better-sqlite3's own types
  select<Row>(sql: string): Select<Row>;
  /** Executes a statement and returns the number of changed rows. */
  run(sql: string, ...values: readonly SqlValue[]): number;
  /** Runs `work` in one atomic, durable transaction, which begins at its first write. Throws `StoreError` on a database error. */
  commit<T>(work: () => T): T;
  /** Runs `work` without a transaction. Errors are wrapped as in `commit`. */
  read<T>(work: () => T): T;
  /**
   * The plans and steps of open runs, which would otherwise be parsed again after each step. It is empty after a
   * rollback, and after another connection has written.
   */
  getRunCache(): Map<RunId, RunBody>;
  close(): void;
}

export type RunBody = Pick<Run, 'plan' | 'compiled' | 'steps'>;

export interface ConnectionOptions {
  readonly files: DataFiles;
  /** Maximum database size in pages, or null for no limit. Tests use it to simulate a full disk. */
  readonly maxPageCount: number | null;
}

export function openConnection(open: ConnectionOptions): Result<Connection, Problem> {
  const raw = openDatabase(open.files.database, { timeout: 5000 });
  try {
    const problem = checkFormat(raw, open.files.directory) ?? checkStructure(raw, open.files.directory);
    if (problem !== null) {
      raw.close();
      return err(problem);
    }
    configure(raw, open.maxPageCount);
    migrate(raw);
    // SQLite's busy handler would block the event loop, so `store-methods.ts` retries asynchronously instead.
    raw.pragma('busy_timeout = 0');
    return ok(wrapDatabase(raw, open.files.directory));
  } catch (error) {
    raw.close();
    throw error;
  }
}

/**
 * Opens the database read-only and without locking the data directory, to inspect a database that is damaged or in use
 * by a running process. Corruption is reported only when the affected data is read.
 */
export function openReader(files: DataFiles): Result<Connection, Problem> {
  const raw = openDatabase(files.database, { readonly: true, fileMustExist: true, timeout: 5000 });
  try {
    const problem = checkFormat(raw, files.directory);
    if (problem === null) return ok(wrapDatabase(raw, files.directory));
    raw.close();
    return err(problem);
  } catch (error) {
    raw.close();
    throw error;
  }
}

/**
 * Checks the database's application ID and schema version. Runs before any write, so that a database of another
 * application or of a newer Lockstep is left untouched.
 */
export function checkFormat(raw: Database, directory: string): Problem | null {
  const version = readPragma(raw, 'user_version');
  const application = readPragma(raw, 'application_id');
  const isEmpty = readPragma(raw, 'schema_version') === 0;
  if (isEmpty) return null;
  if (application !== APPLICATION_ID) return buildCorruptProblem(directory, null);
  return version > MIGRATIONS.length ? buildNewerFormatProblem(raw, directory, version) : null;
}

export function isCurrentFormat(raw: Database): boolean {
  return readPragma(raw, 'user_version') === MIGRATIONS.length;
}

function checkStructure(raw: Database, directory: string): Problem | null {
  const verdict: unknown = raw.pragma('quick_check(1)', { simple: true });
  return verdict === 'ok' ? null : buildCorruptProblem(directory, String(verdict));
}

function buildNewerFormatProblem(raw: Database, directory: string, version: number): Problem {
  return { code: 'data-newer', ...STORAGE_ERRORS.newer(directory, version, MIGRATIONS.length, findWriterVersion(raw)) };
}

function findWriterVersion(raw: Database): string | undefined {
  try {
    return raw.prepare<[], { value: string }>(`SELECT value FROM meta WHERE key = '${META_KEYS.codeVersion}'`).get()
      ?.value;
  } catch {
    return undefined;
  }
}

function configure(raw: Database, maxPageCount: number | null): void {
  if (maxPageCount !== null) raw.pragma(`max_page_count = ${Math.trunc(maxPageCount)}`);
  raw.pragma('journal_mode = WAL');
  raw.pragma('synchronous = FULL');
  raw.pragma('foreign_keys = ON');
  raw.pragma('trusted_schema = OFF');
  raw.pragma('journal_size_limit = 8388608');
  const mode: unknown = raw.pragma('journal_mode', { simple: true });
  if (mode !== 'wal') throw new Error(`cannot enable the write-ahead log, journal mode is ${String(mode)}`);
  if (readPragma(raw, 'synchronous') !== 2) throw new Error('cannot enable synchronous writes on the database');
  if (readPragma(raw, 'foreign_keys') !== 1) throw new Error('cannot enable foreign key checks on the database');
}

export function migrate(raw: Database): void {
  for (let version = readPragma(raw, 'user_version'); version < MIGRATIONS.length; version += 1) {
    const migration = MIGRATIONS[version] ?? '';
    raw
      .transaction(() => {
        if (typeof migration === 'string') raw.exec(migration);
        else migration(raw);
        raw.pragma(`application_id = ${APPLICATION_ID}`);
        raw.pragma(`user_version = ${version + 1}`);
      })
      .immediate();
  }
}

function readPragma(raw: Database, name: string): number {
  return Number(raw.pragma(name, { simple: true }));
}

/** Wraps a raw database handle in a `Connection`. `directory` is used only in error messages. */
export function wrapDatabase(raw: Database, directory: string): Connection {
  const statements = new Map<string, Statement<SqlValue[]>>();
  const prepare = (sql: string): Statement<SqlValue[]> => {
    const cached = statements.get(sql);
    if (cached !== undefined) return cached;
    const statement = raw.prepare<SqlValue[]>(sql);
    statements.set(sql, statement);
    return statement;
  };
  const runCache = new Map<RunId, RunBody>();
  let cachedVersion: unknown;
  let isCommitting = false;
  // Uses plain BEGIN and COMMIT statements, because the transaction wrapper of better-sqlite3 costs several times as
  // much as a small write.
  const inTransaction = <T>(work: () => T): T => {
    if (isCommitting) throw new Error('a transaction cannot be nested');
    isCommitting = true;
    try {
      const value = work();
      if (raw.inTransaction) prepare('COMMIT').run();
      return value;
    } catch (error) {
      runCache.clear();
      throw error;
    } finally {
      isCommitting = false;
      // SQLite may already have rolled back, for example on a full disk: https://www.sqlite.org/lang_transaction.html
      if (raw.inTransaction) prepare('ROLLBACK').run();
    }
  };
  const guarded = <T>(work: () => T): T => {
    try {
      return work();
    } catch (error) {
      throw asStoreError(error, directory);
    }
  };
  return {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion, typescript/no-unnecessary-type-parameters -- the caller asserts the row type
    select: <Row>(sql: string) => prepare(sql) as Select<Row>,
    run(sql, ...values) {
      // Only the owner of the data directory writes, so what it has read before the lock is still current.
      if (isCommitting && !raw.inTransaction) prepare('BEGIN IMMEDIATE').run();
      return prepare(sql).run(...values).changes;
    },
    commit: <T>(work: () => T) => guarded(() => inTransaction(work)),
    read: guarded,
    getRunCache() {
      const version = prepare('PRAGMA data_version').pluck().get();
      if (version !== cachedVersion) runCache.clear();
      cachedVersion = version;
      return runCache;
    },
    close: () => {
      raw.close();
    },
  };
}
