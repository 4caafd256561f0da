/**
 * The chain's head beside the database, so that a cut tail or an older copy of the database is noticed at the next opening.
 * Owns `timeline-head.json` and `timeline-head-lost.json`, which keeps a mismatch until a person has removed it. Can't notice a
 * change of both files together: for that a head is kept elsewhere (log, export).
 *
 * The record is one fixed-length write in place, after the commit: a killed process leaves it whole and at worst one commit
 * behind, which is no mismatch. A rename per append would cost as much again as the commit itself.
 */
import { z } from 'zod';
import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import type { Problem } from '../../domain/common/problem.ts';
import { lostHead, type Mismatch } from '../../messages/storage.ts';
import type { DataFiles } from './data-files.ts';
import type { ChainHead } from './timeline.ts';
import { parseJson } from '../../domain/common/json.ts';

export type HeadCheck = { readonly ok: true } | { readonly ok: false; readonly problem: Problem };

export interface HeadFile {
  write(head: ChainHead): void;
  close(): void;
}

/** Longest record: 16 digits, 64 hex characters and the JSON around them. */
const RECORD_BYTES = 128;

const HEAD = z.object({ sequence: z.int(), hash: z.string() });
const LOST_HEAD = z.object({
  mismatch: z.enum(['ahead', 'differs', 'missing', 'unreadable']),
  noted: HEAD.nullable(),
  found: HEAD.nullable(),
});
type LostHead = z.infer<typeof LOST_HEAD>;

export interface HeadSource {
  readonly head: ChainHead | null;
  findHash(sequence: number): string | null;
}

/** Compares, keeps a mismatch for people, and opens the file for writing. */
export function openHeadFile(files: DataFiles, source: HeadSource): HeadFile {
  const lost = compare(files.head, source);
  if (lost !== null) keepLost(files, lost);
  const descriptor = openSync(files.head, lost === null && source.head !== null ? 'r+' : 'w', 0o600);
  const file: HeadFile = {
    write(head) {
      try {
        writeSync(descriptor, recordOf(head), 0);
      } catch {
        // The commit stands. A head that lags is no mismatch, and the next append writes it again.
      }
    },
    close() {
      closeSync(descriptor);
    },
  };
  if (source.head !== null) file.write(source.head);
  return file;
}

/** For a database that was put there on purpose. */
export function noteHead(files: DataFiles, head: ChainHead): void {
  writeFileSync(files.head, recordOf(head), { mode: 0o600 });
}

function recordOf({ sequence, hash }: ChainHead): string {
  return `${JSON.stringify({ sequence, hash }).padEnd(RECORD_BYTES - 1)}\n`;
}

export function checkHeadFile(files: DataFiles): HeadCheck {
  const lost = readJson(files.lostHead);
  if (lost === 'absent') return { ok: true };
  return { ok: false, problem: describeLost(files, LOST_HEAD.safeParse(lost).data ?? null) };
}

/**
 * The same question for a reader, who notes nothing down. The file is read before the database: a process that writes meanwhile
 * can only make it lag. A first record that was just being written shows at the second look.
 */
export function checkHeadBeside(files: DataFiles, lookAtDatabase: () => HeadSource): HeadCheck {
  const kept = checkHeadFile(files);
  if (!kept.ok) return kept;
  const look = (): LostHead | null => {
    const value = readJson(files.head);
    return compareValue(value, lookAtDatabase());
  };
  const lost = look() === null ? null : look();
  return lost === null ? { ok: true } : { ok: false, problem: describeLost(files, lost) };
}

function compare(path: string, source: HeadSource): LostHead | null {
  return compareValue(readJson(path), source);
}

function compareValue(value: unknown, source: HeadSource): LostHead | null {
  const lost = (mismatch: Mismatch['of'], noted: ChainHead | null): LostHead => ({
    mismatch,
    noted,
    found: source.head,
  });
  if (value === 'absent') return source.head === null ? null : lost('missing', null);
  const noted = HEAD.safeParse(value).data;
  if (noted === undefined) return source.head === null ? null : lost('unreadable', null);
  if (source.head === null || noted.sequence > source.head.sequence) return lost('ahead', noted);
  return source.findHash(noted.sequence) === noted.hash ? null : lost('differs', noted);
}

/** The first mismatch stays: a later one is its consequence. */
function keepLost(files: DataFiles, lost: LostHead): void {
  if (readJson(files.lostHead) !== 'absent') return;
  writeFileSync(files.lostHead, `${JSON.stringify(lost)}\n`, { mode: 0o600 });
}

function describeLost({ directory, lostHead: note }: DataFiles, lost: LostHead | null): Problem {
  const mismatch =
    lost === null ? null : { of: lost.mismatch, noted: lost.noted?.sequence ?? 0, found: lost.found?.sequence ?? 0 };
  return { code: 'data-corrupt', ...lostHead(directory, mismatch, note) };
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
