/**
 * Stores the head (the newest entry's sequence number and hash) of the timeline's hash chain next to the database, so
 * that a truncated timeline or an older copy of the database is detected on the next open. `timeline-head.json` holds
 * the head. `timeline-head-lost.json` records a mismatch until an operator deletes it. Tampering with both the database
 * and the head file is detectable only with a head saved elsewhere (the log or an export).
 *
 * The head is updated after each commit with one fixed-length, in-place write. If the process is killed, the record
 * stays intact and lags by at most one commit, which does not count as a mismatch. An atomic rename would double the
 * cost of each append.
 */
import * as z from 'zod';
import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import type { Problem } from '../../domain/common/problem.ts';
import { formatTimelineHeadMismatch, type HeadMismatch } from '../../messages/storage.ts';
import type { Connection } from './connection.ts';
import type { DataFiles } from './data-files.ts';
import { findHash, findHead, type ChainHead } from './timeline.ts';
import { parseJson } from '../../domain/common/json.ts';

export type HeadCheck = { readonly ok: true } | { readonly ok: false; readonly problem: Problem };

export interface HeadFile {
  write(head: ChainHead): void;
  close(): void;
}

/** Fixed record size: room for a 16-digit sequence number, a 64-character hash and the JSON syntax. */
const RECORD_BYTES = 128;

const HEAD = z.object({ sequence: z.int(), hash: z.string() });
const HEAD_MISMATCH = z.object({
  mismatch: z.enum(['ahead', 'differs', 'missing', 'unreadable']),
  noted: HEAD.nullable(),
  found: HEAD.nullable(),
});
type HeadMismatchRecord = z.infer<typeof HEAD_MISMATCH>;

/**
 * Compares the timeline head saved in `timeline-head.json` with the database, records any mismatch for the operator,
 * and opens that file for writing.
 */
export function openHeadFile(files: DataFiles, connection: Connection): HeadFile {
  const current = findHead(connection);
  const lost = findMismatch(files, connection);
  if (lost !== null) recordMismatch(files, lost);
  const descriptor = openSync(files.head, lost === null && current !== null ? 'r+' : 'w', 0o600);
  const file: HeadFile = {
    write(head) {
      try {
        writeSync(descriptor, formatHeadRecord(head), 0);
      } catch {
        // Ignore a failed write, because the database commit has already succeeded. A head file that lags behind the
        // database is not reported as a mismatch, and the next timeline append rewrites it.
      }
    },
    close() {
      closeSync(descriptor);
    },
  };
  if (current !== null) file.write(current);
  return file;
}

/**
 * Overwrites the timeline head saved in `timeline-head.json`, for a database that was replaced deliberately, as in a
 * restore.
 */
export function writeHeadFile(files: DataFiles, head: ChainHead): void {
  writeFileSync(files.head, formatHeadRecord(head), { mode: 0o600 });
}

function formatHeadRecord({ sequence, hash }: ChainHead): string {
  return `${JSON.stringify({ sequence, hash }).padEnd(RECORD_BYTES - 1)}\n`;
}

export function checkHeadFile(files: DataFiles): HeadCheck {
  const lost = readJson(files.lostHead);
  if (lost === 'absent') return { ok: true };
  return { ok: false, problem: buildMismatchProblem(files, HEAD_MISMATCH.safeParse(lost).data ?? null) };
}

/**
 * Compares the timeline head saved in `timeline-head.json` with the database, without writing anything. A mismatch is
 * checked twice, because the file may be in the middle of its very first write.
 */
export function checkHeadReadOnly(files: DataFiles, connection: Connection): HeadCheck {
  const recordedCheck = checkHeadFile(files);
  if (!recordedCheck.ok) return recordedCheck;
  const lost = findMismatch(files, connection) === null ? null : findMismatch(files, connection);
  return lost === null ? { ok: true } : { ok: false, problem: buildMismatchProblem(files, lost) };
}

/** The file is read first, so a concurrent writer can only make it lag. */
function findMismatch(files: DataFiles, connection: Connection): HeadMismatchRecord | null {
  const value = readJson(files.head);
  const found = findHead(connection);
  const lost = (mismatch: HeadMismatch['of'], noted: ChainHead | null): HeadMismatchRecord => ({
    mismatch,
    noted,
    found,
  });
  if (value === 'absent') return found === null ? null : lost('missing', null);
  const noted = HEAD.safeParse(value).data;
  if (noted === undefined) return found === null ? null : lost('unreadable', null);
  if (found === null || noted.sequence > found.sequence) return lost('ahead', noted);
  return findHash(connection, noted.sequence) === noted.hash ? null : lost('differs', noted);
}

/**
 * Records a mismatch between the timeline and its saved head in `timeline-head-lost.json`, unless one is already
 * recorded. Later mismatches are consequences of the first.
 */
function recordMismatch(files: DataFiles, lost: HeadMismatchRecord): void {
  if (readJson(files.lostHead) !== 'absent') return;
  writeFileSync(files.lostHead, `${JSON.stringify(lost)}\n`, { mode: 0o600 });
}

function buildMismatchProblem({ directory, lostHead: note }: DataFiles, lost: HeadMismatchRecord | null): Problem {
  const mismatch =
    lost === null ? null : { of: lost.mismatch, noted: lost.noted?.sequence ?? 0, found: lost.found?.sequence ?? 0 };
  return { code: 'data-corrupt', ...formatTimelineHeadMismatch(directory, mismatch, note) };
}

function readJson(path: string): unknown {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return 'absent';
    throw error;
  }
  return parseJson(text);
}
