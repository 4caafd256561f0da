/**
 * Writes and reads timeline archives. An archive is gzipped JSON Lines: a header, then every entry with its hash, then
 * the runs and incidents that the entries refer to. All future versions must be able to read this format.
 */
import { createHash, type Hash } from 'node:crypto';
import { closeSync, createReadStream, fsyncSync, openSync, writeSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { createGunzip, gzip } from 'node:zlib';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import { verifyChain, type ChainLink } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import * as z from 'zod';
import { isRecord } from '../../domain/common/json.ts';

interface ArchiveHeader {
  readonly format: 'lockstep-archive';
  readonly version: 1;
  /** The timeline entry that precedes the first entry in the archive. */
  readonly after: ChainLink;
  readonly last: ChainLink;
}

/** `record` is the stored text of what the incident owned. Lockstep 0.5.0 and earlier kept none. */
type ArchivedIncident = Incident & { readonly record?: string | undefined };

type ArchiveLine =
  | ArchiveHeader
  | { readonly entry: TimelineEntry }
  | { readonly run: Run }
  | { readonly incident: ArchivedIncident };

export interface ArchiveFile {
  add(lines: readonly ArchiveLine[]): Promise<void>;
  /** Flushes the file to disk and returns its SHA-256. */
  finish(): string;
  close(): void;
}

/**
 * Creates an archive file for writing. Each batch of lines is compressed separately, off the event loop.
 * Concatenated gzip members decompress as one stream (RFC 1952, section 2.2).
 */
export function createArchiveFile(path: string): ArchiveFile {
  const descriptor = openSync(path, 'w', 0o600);
  const hash = createHash('sha256');
  return {
    async add(lines) {
      const bytes = await promisify(gzip)(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
      hash.update(bytes);
      for (let written = 0; written < bytes.length; ) written += writeSync(descriptor, bytes, written);
    },
    finish() {
      fsyncSync(descriptor);
      return hash.digest('hex');
    },
    close: () => closeSync(descriptor),
  };
}

export interface Archive extends Pick<ArchiveHeader, 'after' | 'last'> {
  /** SHA-256 of the compressed file. */
  readonly sha256: string;
  readonly entries: readonly TimelineEntry[];
  readonly runs: readonly Run[];
  readonly incidents: readonly ArchivedIncident[];
}

export type ArchiveRead =
  | { readonly kind: 'whole'; readonly archive: Archive }
  /** The hash chain is broken. `sequence` is the first entry that fails verification. */
  | { readonly kind: 'changed'; readonly sequence: number }
  /**
   * `reason` is `foreign` (not an archive), `later` (written by a newer Lockstep), `long-line`, `malformed`, or the
   * message of the underlying error.
   */
  | { readonly kind: 'unreadable'; readonly reason: string };

/**
 * Maximum size of one line in an archive. A run is stored on one line with its shell scripts, about 100 kB per cluster
 * member.
 */
const MAX_LINE_BYTES = 64 * 1024 * 1024;
const NEWLINE = 0x0a;

const LINK = z.object({ sequence: z.int(), hash: z.string() });
const ID_FIELDS = { id: z.string(), cluster: z.string() };
const TIME = z.number().min(0).max(8.64e15);
/**
 * Schema of an archive line. Validates only the fields that are needed to verify and summarize an archive. Hashes
 * protect the rest.
 */
const LINE = z.union([
  z.object({ format: z.string(), after: LINK, last: LINK }),
  z.object({ entry: LINK.extend({ recordedAt: TIME }) }),
  z.object({ run: z.object({ ...ID_FIELDS, createdAt: TIME }) }),
  z.object({ incident: z.object({ ...ID_FIELDS, opened: z.object({ at: TIME }) }) }),
]);

/**
 * Reads a whole archive and verifies its hash chain. To confirm that the archive belongs to a timeline, the caller must
 * check that the timeline continues from `last`.
 */
export async function readArchive(path: string): Promise<ArchiveRead> {
  const entries: TimelineEntry[] = [];
  const runs: Run[] = [];
  const incidents: ArchivedIncident[] = [];
  const hash = createHash('sha256');
  let header: ArchiveHeader | null = null;
  try {
    for await (const line of readLines(path, hash)) {
      const parsed: unknown = JSON.parse(line);
      if (header === null && isRecord(parsed) && parsed['format'] === 'lockstep-archive' && parsed['version'] !== 1) {
        return { kind: 'unreadable', reason: 'later' };
      }
      if (!isArchiveLine(parsed)) return { kind: 'unreadable', reason: header === null ? 'foreign' : 'malformed' };
      if ('format' in parsed) header = parsed;
      else if ('entry' in parsed) entries.push(parsed.entry);
      else if ('run' in parsed) runs.push(parsed.run);
      else incidents.push(parsed.incident);
    }
  } catch (error) {
    return { kind: 'unreadable', reason: error instanceof Error ? error.message : String(error) };
  }
  if (header?.format !== 'lockstep-archive') return { kind: 'unreadable', reason: 'foreign' };
  const { after, last } = header;
  const verdict = verifyChain(entries, after);
  if (verdict.kind === 'broken') return { kind: 'changed', sequence: verdict.sequence };
  const isComplete = verdict.entries === last.sequence && verdict.head === last.hash;
  if (!isComplete) return { kind: 'changed', sequence: Math.min(verdict.entries + 1, last.sequence) };
  return { kind: 'whole', archive: { after, last, sha256: hash.digest('hex'), entries, runs, incidents } };
}

function isArchiveLine(value: unknown): value is ArchiveLine {
  return isRecord(value) && ('format' in value || Object.keys(value).length === 1) && LINE.safeParse(value).success;
}

/** Yields the decompressed lines of the file and feeds the compressed bytes to `hash`. */
async function* readLines(path: string, hash: Hash): AsyncGenerator<string> {
  let parts: Buffer[] = [];
  let length = 0;
  const file = createReadStream(path).on('data', (bytes) => hash.update(bytes));
  // An error in either stream destroys both and is thrown by the loop below.
  const chunks: AsyncIterable<Buffer> = pipeline(file, createGunzip(), () => undefined);
  for await (const chunk of chunks) {
    let from = 0;
    for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, from)) {
      yield Buffer.concat([...parts, chunk.subarray(from, end)]).toString();
      [parts, length, from] = [[], 0, end + 1];
    }
    parts.push(chunk.subarray(from));
    length += chunk.length - from;
    if (length > MAX_LINE_BYTES) throw new Error('long-line');
  }
  if (length > 0) yield Buffer.concat(parts).toString();
}
