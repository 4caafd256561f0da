/**
 * Looking at the timeline as evidence: is the chain whole, is its end the one that was last written. Owns both questions, for a
 * store that is open and, read-only, for the data directory of a running process.
 */
import { existsSync } from 'node:fs';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { GENESIS, verifyChain } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { TimelineQuery } from '../../ports/store.ts';
import { STORAGE_FAULTS } from '../../messages/storage.ts';
import { openReader, type Connection } from './connection.ts';
import { dataFiles, type DataFiles } from './data-files.ts';
import { isSqliteError } from './driver.ts';
import { checkHeadBeside, checkHeadFile, type HeadCheck } from './head-file.ts';
import { describeStorageError } from './sqlite-problem.ts';
import {
  archivedLink,
  findDamage,
  findHash,
  findHead,
  listEntries,
  streamEvidence,
  type ChainHead,
} from './timeline.ts';
import { checkIntegrity } from './integrity.ts';

type AuditVerdict =
  | { readonly ok: true; readonly head: ChainHead | null }
  | {
      readonly ok: false;
      /** The first entry that doesn't fit; 0 when the chain is whole but never had the expected hash, or its indexes are damaged. */
      readonly sequence: number;
      readonly reason:
        | 'gap'
        | 'previous-hash'
        | 'hash'
        | 'head'
        /** It can't be read, or what comes after the entry before it can't. */
        | 'unreadable'
        /** Every entry is right, and the indexes that lists are read from are not; sequence 0. */
        | 'damaged';
    };

export interface Audit {
  /**
   * What was noted when this or an earlier process opened the directory, until a person has removed the note; a reader compares
   * with the head beside the database itself.
   */
  checkHead(): HeadCheck;
  /** Reads every entry. `expect` is a hash noted earlier that the chain must contain. */
  auditVerify(options?: { readonly expect?: string }): AuditVerdict;
}

export interface AuditReader extends Audit {
  /** The last entry that was archived; sequence 0 where none was. */
  archived(): ChainHead;
  listTimeline(query: TimelineQuery): readonly TimelineEntry[];
  /** Every cluster that has a timeline entry or a run. Works with each released format. */
  listClusters(): readonly string[];
  /** What SQLite finds wrong with any table; null if nothing. */
  findDamage(): string | null;
  close(): void;
}

export function auditOver(connection: Connection, files: DataFiles): Audit {
  return {
    checkHead: () => checkHeadFile(files),
    auditVerify: ({ expect } = {}) => connection.read(() => verify(connection, expect ?? null)),
  };
}

/** A chain that does not begin at 1 has to say itself where its beginning went. */
function verify(connection: Connection, expected: string | null): AuditVerdict {
  let after = GENESIS;
  let read = 0;
  let isTold = true;
  function* counted(): Generator<TimelineEntry> {
    for (const entry of streamEvidence(connection)) {
      yield entry;
      read += 1;
      isTold ||= entry.says?.some((one) => one.code === 'archived' && one.hash === after.hash) === true;
    }
  }
  try {
    after = archivedLink(connection);
    read = after.sequence;
    isTold = read === 0;
    const verdict = verifyChain(counted(), expected, after);
    if (verdict.kind === 'broken') return { ok: false, sequence: verdict.sequence, reason: verdict.reason };
    if (!isTold) return { ok: false, sequence: after.sequence + 1, reason: 'gap' };
    if (findDamage(connection) !== null) return { ok: false, sequence: 0, reason: 'damaged' };
    return { ok: true, head: findHead(connection) };
  } catch (error) {
    if (!isSqliteError(error)) throw error;
    return { ok: false, sequence: read + 1, reason: 'unreadable' };
  }
}

const CLUSTERS = 'SELECT cluster FROM timeline WHERE cluster IS NOT NULL UNION SELECT cluster FROM run';

/** Opens the database of a data directory for reading, whether or not a process is running on it. */
export function openAudit(dataDir: string): Result<AuditReader, Problem> {
  const files = dataFiles(dataDir);
  if (!existsSync(files.database)) return err(absentProblem(dataDir));
  try {
    const opened = openReader(files);
    if (!opened.ok) return err(opened.error);
    const connection = opened.value;
    return ok({
      ...auditOver(connection, files),
      checkHead: () =>
        checkHeadBeside(files, () => ({
          head: findHead(connection),
          findHash: (sequence) => findHash(connection, sequence),
        })),
      archived: () => connection.read(() => archivedLink(connection)),
      listTimeline: (query) => connection.read(() => listEntries(connection, query)),
      listClusters: () =>
        connection.read(() =>
          connection
            .select<{ cluster: string }>(CLUSTERS)
            .all()
            .map(({ cluster }) => cluster),
        ),
      findDamage: () => checkIntegrity(connection),
      close: () => {
        connection.close();
      },
    });
  } catch (error) {
    return err(describeStorageError(error, dataDir));
  }
}

export function absentProblem(dataDir: string): Problem {
  return { code: 'bad-argument', ...STORAGE_FAULTS.absent(dataDir) };
}
