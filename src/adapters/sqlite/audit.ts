/**
 * Audits the timeline: verifies that its hash chain is intact and ends at the head (the newest entry) saved in
 * `timeline-head.json`. Works on an open store, or read-only on the data directory of a running process.
 */
import { existsSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { GENESIS, verifyChain } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { StoreError, type TimelineQuery } from '../../ports/store.ts';
import { STORAGE_ERRORS } from '../../messages/storage.ts';
import { openReader, type Connection } from './connection.ts';
import { getDataFiles, type DataFiles } from './data-files.ts';
import { isSqliteError, runPragmaInThread } from './driver.ts';
import { checkHeadReadOnly, checkHeadFile, type HeadCheck } from './head-file.ts';
import { toStorageProblem } from './sqlite-problem.ts';
import { readArchivedLink, listEntries, streamEntriesForAudit, type ChainHead } from './timeline.ts';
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
  /** Makes the same checks without stalling the event loop. Concurrent callers share one pass. */
  auditVerifyInBackground(): Promise<AuditVerdict>;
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
  let pending: Promise<AuditVerdict> | null = null;
  return {
    checkHead: () => checkHeadFile(files),
    auditVerify: ({ expect } = {}) => connection.read(() => verifyTimeline(connection, expect ?? null)),
    auditVerifyInBackground() {
      pending ??= verifyInBackground(files).finally(() => (pending = null));
      return pending;
    },
  };
}

/** Checks the timeline table and its indexes, on which filtered queries depend. */
const CHECK_TIMELINE = "integrity_check('timeline')";
const DAMAGED: AuditVerdict = { ok: false, sequence: 0, reason: 'damaged' };

function verifyTimeline(connection: Connection, expected: string | null): AuditVerdict {
  const steps = verifyEntries(connection, expected);
  let step = steps.next();
  while (!step.done) step = steps.next();
  if (!step.value.ok) return step.value;
  return checkIntegrity(connection, CHECK_TIMELINE) === null ? step.value : DAMAGED;
}

/** It reads one snapshot on a connection of its own, so that the store can append and archive meanwhile. */
async function verifyInBackground(files: DataFiles): Promise<AuditVerdict> {
  const reader = openReader(files);
  if (!reader.ok) throw new StoreError(reader.error);
  try {
    reader.value.run('BEGIN');
    const steps = verifyEntries(reader.value, null);
    let step = steps.next();
    for (; !step.done; step = steps.next()) await setImmediate();
    if (!step.value.ok) return step.value;
    return (await runPragmaInThread(files.database, CHECK_TIMELINE)) === 'ok' ? step.value : DAMAGED;
  } finally {
    reader.value.close();
  }
}

const BATCH_SIZE = 200;

/**
 * Verifies the timeline's hash chain, and pauses after each batch of entries. If older entries were archived, so that
 * the chain does not start at sequence 1, it must contain the entry that records that archive.
 */
function* verifyEntries(connection: Connection, expected: string | null): Generator<void, AuditVerdict> {
  let head = GENESIS;
  try {
    const after = readArchivedLink(connection);
    head = after;
    let hasExpected = expected === null || expected === after.hash;
    let isPrefixAccountedFor = after.sequence === 0;
    for (const entry of streamEntriesForAudit(connection)) {
      const verdict = verifyChain([entry], head);
      if (verdict.kind === 'broken') return { ok: false, sequence: verdict.sequence, reason: verdict.reason };
      head = { sequence: entry.sequence, hash: entry.hash };
      hasExpected ||= entry.hash === expected;
      isPrefixAccountedFor ||= entry.says?.some((one) => one.code === 'archived' && one.hash === after.hash) === true;
      if (entry.sequence % BATCH_SIZE === 0) yield;
    }
    if (!hasExpected) return { ok: false, sequence: 0, reason: 'head' };
    if (!isPrefixAccountedFor) return { ok: false, sequence: after.sequence + 1, reason: 'gap' };
    return { ok: true, head: head === after ? null : head };
  } catch (error) {
    if (!isSqliteError(error)) throw error;
    return { ok: false, sequence: head.sequence + 1, reason: 'unreadable' };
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
