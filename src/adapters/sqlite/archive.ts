/**
 * Archiving: the oldest entries of the timeline go into a file, with the runs and incidents that they tell of, and out of the database.
 * Owns what may go: a beginning of the chain, and of each run and incident all or nothing. The chain goes on from the last hash of the
 * file, which an entry names, so that both together are proven as one was before.
 */
import { closeSync, fsyncSync, mkdirSync, openSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { IncidentId, RunId } from '../../domain/common/ids.ts';
import { verifyChain, type ChainLink } from '../../domain/timeline/timeline-chain.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { runWords } from '../../messages/runs/run.ts';
import { createArchiveFile } from './archive-file.ts';
import type { Connection } from './connection.ts';
import type { DataFiles } from './data-files.ts';
import { findIncidentRow } from './incidents.ts';
import { findRunRow } from './run-rows.ts';
import { ACTIVE, countRuns, keepCounts } from './runs.ts';
import { archivedLink, findFirst, insertEntries, listBetween, markArchived, referredTo } from './timeline.ts';

export interface ArchiveRequest {
  /** ms UTC: what was recorded, and ended, before. */
  readonly before: number;
  /** Only when something was recorded before that moment, so that not each day has a file of its own. */
  readonly due: number;
  readonly now: number;
}

interface Archived {
  readonly path: string;
  readonly first: number;
  readonly last: number;
}

export type ArchiveOutcome =
  | { readonly kind: 'archived'; readonly archived: Archived }
  /** Nothing is old enough, or what comes first is not over. */
  | { readonly kind: 'nothing' }
  /** The chain breaks at that entry: it stays as it is, for whoever looks into it. */
  | { readonly kind: 'broken'; readonly sequence: number };

interface Cut {
  readonly first: number;
  readonly last: number;
  readonly runs: readonly RunId[];
  readonly incidents: readonly IncidentId[];
}

/** At a time: nobody waits longer than a moment. */
const MOST_ENTRIES = 20_000;
const SLICE = 500;

export async function archive(
  connection: Connection,
  files: DataFiles,
  request: ArchiveRequest,
): Promise<ArchiveOutcome> {
  const cut = connection.read(() => findCut(connection, request));
  if (cut === null) return { kind: 'nothing' };
  const path = join(files.archives, `timeline-${cut.first}-${cut.last}.jsonl.gz`);
  const part = `${path}.part`;
  mkdirSync(files.archives, { recursive: true, mode: 0o700 });
  try {
    const written = await write(connection, part, cut);
    if (written.kind === 'broken') return written;
    renameSync(part, path);
    syncDirectory(dirname(path));
    const { last, sha256 } = written;
    const isDone = connection.commit(() => {
      // Somebody may have noted something on an old incident meanwhile: then it stays.
      if (JSON.stringify(findCut(connection, request)) !== JSON.stringify(cut)) return false;
      const { first } = cut;
      const said = {
        code: 'archived',
        first,
        last: last.sequence,
        hash: last.hash,
        file: basename(path),
        sha256,
      } as const;
      // First, so that there always is an entry for the next one to follow.
      insertEntries(connection, [noteOf(said, request.now)], request.now);
      takeOut(connection, cut, last);
      return true;
    });
    if (isDone) return { kind: 'archived', archived: { path, first: cut.first, last: cut.last } };
    rmSync(path, { force: true });
    return { kind: 'nothing' };
  } finally {
    rmSync(part, { force: true });
  }
}

type Written = { readonly kind: 'written'; readonly last: ChainLink; readonly sha256: string } | Broken;
type Broken = Extract<ArchiveOutcome, { kind: 'broken' }>;

/** A slice at a time, and others in between: what is old does not change any more. */
async function write(connection: Connection, path: string, cut: Cut): Promise<Written> {
  const file = createArchiveFile(path);
  try {
    const after = connection.read(() => archivedLink(connection));
    const [end] = connection.read(() => listBetween(connection, cut.last, cut.last));
    const last = { sequence: cut.last, hash: end?.hash ?? '' };
    file.add([{ format: 'lockstep-archive', version: 1, after, last }]);
    let link = after;
    while (link.sequence < cut.last) {
      const until = Math.min(link.sequence + SLICE, cut.last);
      const entries = connection.read(() => listBetween(connection, link.sequence + 1, until));
      const verdict = verifyChain(entries, null, link);
      if (verdict.kind === 'broken') return { kind: 'broken', sequence: verdict.sequence };
      if (verdict.entries !== until) return { kind: 'broken', sequence: verdict.entries + 1 };
      file.add(entries.map((entry) => ({ entry })));
      link = { sequence: until, hash: verdict.head };
      await setImmediate();
    }
    for (const id of cut.runs) {
      const run = connection.read(() => findRunRow(connection, id));
      if (run !== null) file.add([{ run }]);
      await setImmediate();
    }
    for (const id of cut.incidents) {
      const incident = connection.read(() => findIncidentRow(connection, id));
      if (incident !== null) file.add([{ incident }]);
    }
    return { kind: 'written', last, sha256: file.finish() };
  } finally {
    file.close();
  }
}

const OPEN_RUNS = `SELECT id FROM run WHERE ${ACTIVE}
  OR COALESCE(ended_at, created_at) > ?`;
const OPEN_INCIDENTS = `SELECT id FROM incident WHERE state <> 'resolved' OR resolved_at > ?`;

/** The first entry below an end that belongs to something that is not over, or that goes on behind that end. */
const FIRST_KEPT = `SELECT MIN(sequence) AS sequence FROM timeline WHERE sequence < ? AND (
  run IN (${OPEN_RUNS}) OR incident IN (${OPEN_INCIDENTS})
  OR run IN (SELECT run FROM timeline WHERE sequence >= ? AND run IS NOT NULL)
  OR incident IN (SELECT incident FROM timeline WHERE sequence >= ? AND incident IS NOT NULL))`;

function findCut(connection: Connection, { before, due }: ArchiveRequest): Cut | null {
  const first = findFirst(connection);
  if (first === null || first.recordedAt > due) return null;
  const young = 'SELECT MIN(sequence) AS sequence FROM timeline WHERE recorded_at > ?';
  const head = 'SELECT MAX(sequence) + 1 AS sequence FROM timeline';
  const bound = numberOf(connection, young, before) ?? numberOf(connection, head) ?? first.sequence;
  for (let most = MOST_ENTRIES; ; most *= 2) {
    const wanted = Math.min(bound, first.sequence + most);
    const end = wholeBelow(connection, wanted, before);
    if (end > first.sequence) return cutAt(connection, first.sequence, end - 1);
    if (wanted === bound) return null;
  }
}

/** The largest end up to that one at which nothing is torn. */
function wholeBelow(connection: Connection, wanted: number, before: number): number {
  for (let end = wanted; ; ) {
    const kept = Math.min(
      end,
      numberOf(connection, FIRST_KEPT, end, before, before, end, end) ?? end,
      ...referredTo(connection, end),
    );
    if (kept === end) return end;
    end = kept;
  }
}

function cutAt(connection: Connection, first: number, last: number): Cut {
  const idsIn = (column: 'run' | 'incident'): string =>
    `SELECT DISTINCT ${column} AS id FROM timeline WHERE sequence <= ? AND ${column} IS NOT NULL ORDER BY 1`;
  const runs = connection.select<{ readonly id: RunId }>(idsIn('run')).all(last);
  const incidents = connection.select<{ readonly id: IncidentId }>(idsIn('incident')).all(last);
  return { first, last, runs: runs.map(({ id }) => id), incidents: incidents.map(({ id }) => id) };
}

function takeOut(connection: Connection, { runs, incidents }: Cut, last: ChainLink): void {
  markArchived(connection, last);
  // What is counted is all that ever ended.
  const counts = countRuns(connection);
  const gone = 'SELECT value FROM json_each(?)';
  const [run, incident] = [JSON.stringify(runs), JSON.stringify(incidents)];
  const cards = `SELECT id FROM card WHERE subject_sequence <= ? OR subject_run IN (${gone}) OR subject_incident IN (${gone})`;
  connection.run(`UPDATE card SET parent = NULL WHERE parent IN (${cards})`, last.sequence, run, incident);
  connection.run(`DELETE FROM card WHERE id IN (${cards})`, last.sequence, run, incident);
  for (const table of ['action', 'approval', 'step'])
    connection.run(`DELETE FROM ${table} WHERE run IN (${gone})`, run);
  connection.run(`DELETE FROM run WHERE id IN (${gone})`, run);
  connection.run(`DELETE FROM incident WHERE id IN (${gone})`, incident);
  connection.run('DELETE FROM timeline WHERE sequence <= ?', last.sequence);
  // Small facts of a run have its id in their name, between colons.
  connection.run(
    `DELETE FROM meta WHERE EXISTS (SELECT 1 FROM json_each(?) WHERE instr(meta.key || ':', ':' || value || ':') > 0)`,
    run,
  );
  keepCounts(connection, counts);
}

function numberOf(connection: Connection, sql: string, ...values: readonly number[]): number | null {
  return connection.select<{ readonly sequence: number | null }>(sql).get(...values)?.sequence ?? null;
}

function noteOf(says: RunSays<'archived'>, now: number): NewTimelineEntry {
  return {
    happenedAt: now,
    kind: 'note',
    cluster: null,
    run: null,
    incident: null,
    member: null,
    actor: 'lockstep',
    text: runWords([says]),
    evidence: null,
    says: [says],
  };
}

function syncDirectory(path: string): void {
  const descriptor = openSync(path, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
