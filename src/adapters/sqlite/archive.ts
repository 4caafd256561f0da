/**
 * Moves the oldest timeline entries, with the runs and incidents that they refer to, from the database into an archive
 * file. Only a prefix of the hash chain can be archived, and a run or incident is archived either completely or not at
 * all. The chain continues from the file's last hash, which a new entry records, so the archive and the database can
 * still be verified as one chain.
 */
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { IncidentId, RunId } from '../../domain/common/ids.ts';
import { verifyChain, type ChainLink } from '../../domain/timeline/timeline-chain.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { createArchiveFile } from './archive-file.ts';
import type { Connection } from './connection.ts';
import { type DataFiles, syncPath } from './data-files.ts';
import { LIST } from './filter.ts';
import { findIncidentRow } from './incidents.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { findMeta } from './meta.ts';
import { findRunRow } from './run-rows.ts';
import { ACTIVE_RUN_CONDITION, countRuns, saveArchivedCounts } from './runs.ts';
import {
  readArchivedLink,
  findFirstEntry,
  findHead,
  insertEntries,
  listEntriesBetween,
  markArchived,
  listReferencedSequences,
} from './timeline.ts';
import { formatOwnEvents } from '../../messages/runs/run.ts';

export interface ArchiveRequest {
  /** Only data that was recorded and has ended by this time (ms UTC) is archived. */
  readonly before: number;
  /**
   * Archiving is skipped unless the oldest entry was recorded by this time (ms UTC). This avoids one small file per
   * day.
   */
  readonly due: number;
  readonly now: number;
}

interface ArchiveSummary {
  readonly path: string;
  readonly first: number;
  readonly last: number;
}

export type ArchiveOutcome =
  | { readonly kind: 'archived'; readonly archived: ArchiveSummary }
  /** No entry is old enough, or the oldest entries belong to a run or incident that must stay in the database. */
  | { readonly kind: 'nothing' }
  /** The hash chain is broken at `sequence`. The database is left unchanged for investigation. */
  | { readonly kind: 'broken'; readonly sequence: number };

interface ArchiveRange {
  readonly first: number;
  readonly last: number;
  readonly runs: readonly RunId[];
  readonly incidents: readonly IncidentId[];
}

/** Target number of entries per archive, which keeps the delete transaction short. */
const MAX_ENTRIES = 1_000;
const BATCH_SIZE = 250;

export async function archiveTimeline(
  connection: Connection,
  files: DataFiles,
  request: ArchiveRequest,
): Promise<ArchiveOutcome> {
  const range = connection.read(() => findArchiveRange(connection, request));
  if (range === null) return { kind: 'nothing' };
  const path = join(files.archives, `timeline-${range.first}-${range.last}.jsonl.gz`);
  const tempPath = `${path}.part`;
  mkdirSync(files.archives, { recursive: true, mode: 0o700 });
  try {
    const written = await writeArchive(connection, tempPath, range);
    if (written.kind === 'broken') return written;
    renameSync(tempPath, path);
    syncPath(dirname(path));
    const { last, sha256 } = written;
    await setImmediate();
    const isDone = connection.commit(() => {
      // Abort if the range of entries to archive changed while the archive file was written, for example because a user
      // added a note to an old incident.
      if (JSON.stringify(findArchiveRange(connection, request)) !== JSON.stringify(range)) return false;
      const { first } = range;
      const event = {
        code: 'archived',
        first,
        last: last.sequence,
        hash: last.hash,
        file: basename(path),
        sha256,
      } as const;
      // Append the entry that records this archive before deleting the archived rows, so that the timeline is never
      // empty and the next entry has a predecessor in the hash chain.
      insertEntries(connection, [buildArchiveNote(event, request.now)], request.now);
      deleteArchivedRows(connection, range, last);
      return true;
    });
    // The caller goes on with the next archive.
    await setImmediate();
    if (isDone) return { kind: 'archived', archived: { path, first: range.first, last: range.last } };
    rmSync(path, { force: true });
    return { kind: 'nothing' };
  } finally {
    rmSync(tempPath, { force: true });
  }
}

type WriteResult = { readonly kind: 'written'; readonly last: ChainLink; readonly sha256: string } | BrokenChain;
type BrokenChain = Extract<ArchiveOutcome, { kind: 'broken' }>;

/**
 * Writes the archive in batches and yields to the event loop between them. Old entries are immutable, so this needs no
 * transaction.
 */
async function writeArchive(connection: Connection, path: string, range: ArchiveRange): Promise<WriteResult> {
  const file = createArchiveFile(path);
  try {
    const after = connection.read(() => readArchivedLink(connection));
    const [end] = connection.read(() => listEntriesBetween(connection, range.last, range.last));
    const last = { sequence: range.last, hash: end?.hash ?? '' };
    await file.add([{ format: 'lockstep-archive', version: 1, after, last }]);
    let link = after;
    while (link.sequence < range.last) {
      const until = Math.min(link.sequence + BATCH_SIZE, range.last);
      const entries = connection.read(() => listEntriesBetween(connection, link.sequence + 1, until));
      const verdict = verifyChain(entries, link);
      if (verdict.kind === 'broken') return { kind: 'broken', sequence: verdict.sequence };
      if (verdict.entries !== until) return { kind: 'broken', sequence: verdict.entries + 1 };
      await file.add(entries.map((entry) => ({ entry })));
      link = { sequence: until, hash: verdict.head };
    }
    for (const id of range.runs) {
      const run = connection.read(() => findRunRow(connection, id));
      if (run !== null) await file.add([{ run }]);
    }
    for (const id of range.incidents) {
      const incident = connection.read(() => findIncidentRow(connection, id));
      const record = connection.read(() => findMeta(connection, META_KEYS.incidentRecord(id))) ?? undefined;
      if (incident !== null) await file.add([{ incident: { ...incident, record } }]);
    }
    return { kind: 'written', last, sha256: file.finish() };
  } finally {
    file.close();
  }
}

/**
 * Given a cutoff sequence number for archiving, finds the first earlier entry that must stay in the database: its run
 * or incident is open, ended too recently, or has entries at or beyond the cutoff.
 */
const FIRST_RETAINED_SQL = `SELECT MIN(sequence) AS sequence FROM timeline AS entry WHERE sequence < ? AND (
  EXISTS (SELECT 1 FROM run WHERE id = entry.run AND (${ACTIVE_RUN_CONDITION} OR COALESCE(ended_at, created_at) > ?))
  OR EXISTS (SELECT 1 FROM incident WHERE id = entry.incident AND (state <> 'resolved' OR resolved_at > ?))
  OR EXISTS (SELECT 1 FROM timeline WHERE run = entry.run AND sequence >= ?)
  OR EXISTS (SELECT 1 FROM timeline WHERE incident = entry.incident AND sequence >= ?))`;

function findArchiveRange(connection: Connection, { before, due }: ArchiveRequest): ArchiveRange | null {
  const first = findFirstEntry(connection);
  if (first === null || first.recordedAt > due) return null;
  const firstRecentSql = 'SELECT MIN(sequence) AS sequence FROM timeline WHERE sequence < ? AND recorded_at > ?';
  const afterHead = (findHead(connection) ?? first).sequence + 1;
  for (let maxEntries = MAX_ENTRIES; ; maxEntries *= 2) {
    const limit = Math.min(afterHead, first.sequence + maxEntries);
    const wanted = selectSequence(connection, firstRecentSql, limit, before) ?? limit;
    const end = findSafeBoundary(connection, wanted, before);
    if (end > first.sequence) return loadArchiveRange(connection, first.sequence, end - 1);
    if (wanted < limit || limit === afterHead) return null;
  }
}

/**
 * Returns the highest cutoff sequence number for archiving, up to `wanted`, that splits no run or incident and
 * separates no entry from one that refers to it.
 */
function findSafeBoundary(connection: Connection, wanted: number, before: number): number {
  for (let end = wanted; ; ) {
    const firstRetained = Math.min(
      end,
      selectSequence(connection, FIRST_RETAINED_SQL, end, before, before, end, end) ?? end,
      ...listReferencedSequences(connection, end),
    );
    if (firstRetained === end) return end;
    end = firstRetained;
  }
}

function loadArchiveRange(connection: Connection, first: number, last: number): ArchiveRange {
  const idsIn = (column: 'run' | 'incident'): string =>
    `SELECT DISTINCT +${column} AS id FROM timeline WHERE sequence <= ? AND +${column} IS NOT NULL ORDER BY 1`;
  const runs = connection.select<{ readonly id: RunId }>(idsIn('run')).all(last);
  const incidents = connection.select<{ readonly id: IncidentId }>(idsIn('incident')).all(last);
  return { first, last, runs: runs.map(({ id }) => id), incidents: incidents.map(({ id }) => id) };
}

function deleteArchivedRows(connection: Connection, { runs, incidents }: ArchiveRange, last: ChainLink): void {
  markArchived(connection, last);
  // Save the run counts across the deletion, because the metrics must keep counting archived runs.
  const counts = countRuns(connection);
  const [run, incident] = [JSON.stringify(runs), JSON.stringify(incidents)];
  const cards = `SELECT id FROM card WHERE subject_sequence <= ? OR subject_run IN ${LIST} OR subject_incident IN ${LIST}`;
  connection.run(`UPDATE card SET parent = NULL WHERE parent IN (${cards})`, last.sequence, run, incident);
  connection.run(`DELETE FROM card WHERE id IN (${cards})`, last.sequence, run, incident);
  for (const table of ['action', 'approval', 'step']) connection.run(`DELETE FROM ${table} WHERE run IN ${LIST}`, run);
  connection.run(`DELETE FROM run WHERE id IN ${LIST}`, run);
  connection.run(`DELETE FROM incident WHERE id IN ${LIST}`, incident);
  connection.run('DELETE FROM timeline WHERE sequence <= ?', last.sequence);
  // Delete their rows in the `meta` table, whose keys contain the ID as a colon-separated segment.
  const ids = new Set<string>([...runs, ...incidents]);
  const keys = connection
    .select<{ readonly key: string }>('SELECT key FROM meta')
    .all()
    .map(({ key }) => key);
  const archivedKeys = keys.filter((key) => key.split(':').some((segment, index) => index > 0 && ids.has(segment)));
  connection.run(`DELETE FROM meta WHERE key IN ${LIST}`, JSON.stringify(archivedKeys));
  saveArchivedCounts(connection, counts);
}

function selectSequence(connection: Connection, sql: string, ...values: readonly number[]): number | null {
  return connection.select<{ readonly sequence: number | null }>(sql).get(...values)?.sequence ?? null;
}

function buildArchiveNote(payload: RunEvent<'archived'>, now: number): NewTimelineEntry {
  return {
    happenedAt: now,
    kind: 'note',
    cluster: null,
    run: null,
    incident: null,
    member: null,
    actor: 'lockstep',
    text: formatOwnEvents([payload]),
    evidence: null,
    says: [payload],
  };
}
