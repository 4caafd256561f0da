/**
 * Audits the timeline: verifies that its hash chain is intact and ends at the head (the newest entry) saved in
 * `timeline-head.json`. Works on an open store, or read-only on the data directory of a running process.
 */
import { existsSync } from 'node:fs';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { GENESIS, verifyChain } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { TimelineQuery } from '../../ports/store.ts';
import { STORAGE_ERRORS } from '../../messages/storage.ts';
import { openReader, type Connection } from './connection.ts';
import { getDataFiles, type DataFiles } from './data-files.ts';
import { isSqliteError } from './driver.ts';
import { checkHeadReadOnly, checkHeadFile, type HeadCheck } from './head-file.ts';
import { toStorageProblem } from './sqlite-problem.ts';
import {
  readArchivedLink,
  findDamage,
  findHead,
  listEntries,
  streamEntriesForAudit,
  type ChainHead,
} from './timeline.ts';
import { checkIntegrity } from './integrity.ts';

type AuditVerdict =
  | { readonly ok: true; readonly head: ChainHead | null }
  | {
      readonly ok: false;
      /**
       * Sequence number of the first timeline entry that fails verification. 0 if the hash chain is intact but lacks
       * the hash that the caller expected, or if the table's indexes are damaged.
       */
      readonly sequence: number;
      readonly reason:
        | 'gap'
        | 'previous-hash'
        | 'hash'
        | 'head'
        /** The timeline entry at `sequence`, or the part of the table that should hold it, cannot be read. */
        | 'unreadable'
        /** Every entry is valid, but the indexes of the `timeline` table are corrupt. `sequence` is 0. */
        | 'damaged';
    };

export interface Audit {
  /**
   * Reports a mismatch between the timeline and its head saved in `timeline-head.json`, as detected when this or an
   * earlier process opened the data directory. The mismatch is reported until an operator deletes
   * `timeline-head-lost.json`. A read-only reader also makes the comparison itself.
   */
  checkHead(): HeadCheck;
  /** Verifies every timeline entry. `expect` is a previously recorded hash that the chain must contain. */
  auditVerify(options?: { readonly expect?: string }): AuditVerdict;
}

export interface AuditReader extends Audit {
  /** Returns the last archived entry, with sequence 0 if nothing has been archived. */
  archived(): ChainHead;
  listTimeline(query: TimelineQuery): readonly TimelineEntry[];
  /** Lists every cluster that has a timeline entry or a run. Works with every released database format. */
  listClusters(): readonly string[];
  /** Returns the first problem that SQLite's integrity check finds in any table, or null. */
  findDamage(): string | null;
  close(): void;
}

export function createAudit(connection: Connection, files: DataFiles): Audit {
  return {
    checkHead: () => checkHeadFile(files),
    auditVerify: ({ expect } = {}) => connection.read(() => verifyTimeline(connection, expect ?? null)),
  };
}

/**
 * Verifies the timeline's hash chain. If older entries were archived, so that the chain does not start at sequence 1,
 * it must contain the entry that records that archive.
 */
function verifyTimeline(connection: Connection, expected: string | null): AuditVerdict {
  let after = GENESIS;
  let read = 0;
  let isPrefixAccountedFor = true;
  function* streamAndCount(): Generator<TimelineEntry> {
    for (const entry of streamEntriesForAudit(connection)) {
      yield entry;
      read += 1;
      isPrefixAccountedFor ||= entry.says?.some((one) => one.code === 'archived' && one.hash === after.hash) === true;
    }
  }
  try {
    after = readArchivedLink(connection);
    read = after.sequence;
    isPrefixAccountedFor = read === 0;
    const verdict = verifyChain(streamAndCount(), expected, after);
    if (verdict.kind === 'broken') return { ok: false, sequence: verdict.sequence, reason: verdict.reason };
    if (!isPrefixAccountedFor) return { ok: false, sequence: after.sequence + 1, reason: 'gap' };
    if (findDamage(connection) !== null) return { ok: false, sequence: 0, reason: 'damaged' };
    return { ok: true, head: findHead(connection) };
  } catch (error) {
    if (!isSqliteError(error)) throw error;
    return { ok: false, sequence: read + 1, reason: 'unreadable' };
  }
}

const CLUSTERS_SQL = 'SELECT cluster FROM timeline WHERE cluster IS NOT NULL UNION SELECT cluster FROM run';

/** Opens the database in a data directory read-only, whether or not a Lockstep process is using it. */
export function openAudit(dataDir: string): Result<AuditReader, Problem> {
  const files = getDataFiles(dataDir);
  if (!existsSync(files.database)) return err(buildNoDatabaseProblem(dataDir));
  try {
    const opened = openReader(files);
    if (!opened.ok) return err(opened.error);
    const connection = opened.value;
    return ok({
      ...createAudit(connection, files),
      checkHead: () => checkHeadReadOnly(files, connection),
      archived: () => connection.read(() => readArchivedLink(connection)),
      listTimeline: (query) => connection.read(() => listEntries(connection, query)),
      listClusters: () =>
        connection.read(() =>
          connection
            .select<{ cluster: string }>(CLUSTERS_SQL)
            .all()
            .map(({ cluster }) => cluster),
        ),
      findDamage: () => checkIntegrity(connection),
      close: () => {
        connection.close();
      },
    });
  } catch (error) {
    return err(toStorageProblem(error, dataDir));
  }
}

export function buildNoDatabaseProblem(dataDir: string): Problem {
  return { code: 'bad-argument', ...STORAGE_ERRORS.absent(dataDir) };
}
