/**
 * Opens a data directory as the durable `Store`. In order, it locks the directory, creates its files, migrates the
 * database and compares the timeline with its saved head (`head-file.ts`). Each method of the store runs as one
 * transaction, implemented by the other modules in this folder.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Clock } from '../../ports/system.ts';
import type { Store } from '../../ports/store.ts';
import { archiveTimeline, type ArchiveOutcome, type ArchiveRequest } from './archive.ts';
import { createAudit, type Audit } from './audit.ts';
import { openConnection, type Connection } from './connection.ts';
import {
  getDataFiles,
  chownToDirectoryOwner,
  prepareDirectory,
  preparePrivateFile,
  type DataFiles,
} from './data-files.ts';
import { acquireDirectoryLock, type DirectoryLock } from './directory-lock.ts';
import { openHeadFile, type HeadFile } from './head-file.ts';
import { findMeta, writeMeta } from './meta.ts';
import { countRuns, type RunCount } from './runs.ts';
import { toStorageProblem } from './sqlite-problem.ts';
import { createStoreMethods } from './store-methods.ts';
import { findHead } from './timeline.ts';

export interface OpenStoreOptions {
  readonly dataDir: string;
  /** The command that started this process. It is shown to anyone who finds the directory in use. */
  readonly command: string;
  readonly clock: Pick<Clock, 'nowMs'>;
  /**
   * The Lockstep version. It is saved in the database so that an older Lockstep can report which version wrote the
   * data.
   */
  readonly codeVersion?: string;
  /** How long to wait for an exiting process to release the directory lock, in ms. Defaults to 1000. */
  readonly lockWaitMs?: number;
  /** Maximum database size in pages. Tests use it to simulate a full disk. */
  readonly maxPageCount?: number;
}

export interface SqliteStore extends Store, Audit {
  readonly dataDir: string;
  /** Counts all runs by strategy and state without loading their plans. */
  countRuns(): readonly RunCount[];
  /**
   * Moves one batch of the oldest timeline entries, with their runs and incidents, into an archive file. Call it
   * repeatedly until it returns `nothing`.
   */
  archive(request: ArchiveRequest): Promise<ArchiveOutcome>;
}

export function openStore(options: OpenStoreOptions): Result<SqliteStore, Problem> {
  const files = getDataFiles(options.dataDir);
  try {
    prepareDirectory(files);
    const lock = acquireDirectoryLock({
      files,
      command: options.command,
      nowMs: options.clock.nowMs(),
      waitMs: options.lockWaitMs ?? 1000,
    });
    return lock.ok ? openLocked(options, files, lock.value) : lock;
  } catch (error) {
    return err(toStorageProblem(error, options.dataDir));
  }
}

function openLocked(options: OpenStoreOptions, files: DataFiles, lock: DirectoryLock): Result<SqliteStore, Problem> {
  let connection: Connection | null = null;
  try {
    preparePrivateFile(files.database);
    // SQLite gives the write-ahead log to the owner of the database.
    chownToDirectoryOwner(files);
    const opened = openConnection({ files, maxPageCount: options.maxPageCount ?? null });
    if (!opened.ok) {
      lock.release();
      return opened;
    }
    connection = opened.value;
    recordCodeVersion(connection, options.codeVersion);
    const headFile = openHeadFile(files, connection);
    chownToDirectoryOwner(files);
    return ok(assembleStore({ files, connection, headFile, lock }));
  } catch (error) {
    connection?.close();
    lock.release();
    throw error;
  }
}

function recordCodeVersion(connection: Connection, version: string | undefined): void {
  if (version === undefined || findMeta(connection, META_KEYS.codeVersion) === version) return;
  connection.commit(() => writeMeta(connection, META_KEYS.codeVersion, version));
}

interface StoreParts {
  readonly files: DataFiles;
  readonly connection: Connection;
  readonly headFile: HeadFile;
  readonly lock: DirectoryLock;
}

function assembleStore({ files, connection, headFile, lock }: StoreParts): SqliteStore {
  let isOpen = true;
  const store = createStoreMethods(connection, headFile);
  return {
    ...store,
    ...createAudit(connection, files),
    dataDir: files.directory,
    countRuns: () => connection.read(() => countRuns(connection)),
    async archive(request) {
      const outcome = await archiveTimeline(connection, files, request);
      const head = connection.read(() => findHead(connection));
      if (head !== null) headFile.write(head);
      return outcome;
    },
    close() {
      if (isOpen) {
        isOpen = false;
        connection.close();
        headFile.close();
        lock.release();
      }
      return Promise.resolve();
    },
  };
}
