/**
 * The file that holds the beginning of a timeline after it was archived: packed JSON lines, first what the file is, then every entry with
 * its hash, then the runs and incidents that they tell of. Owns that format, which stays readable for ever, and the checks of one file by itself.
 */
import { createHash, type Hash } from 'node:crypto';
import { closeSync, createReadStream, fsyncSync, openSync, writeSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip, gzipSync } from 'node:zlib';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import { verifyChain, type ChainLink } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { z } from 'zod';
import { isRecord } from '../../domain/common/json.ts';

interface About {
  readonly format: 'lockstep-archive';
  readonly version: 1;
  /** The entry before the first. */
  readonly after: ChainLink;
  readonly last: ChainLink;
}

type ArchiveLine = About | { readonly entry: TimelineEntry } | { readonly run: Run } | { readonly incident: Incident };

export interface ArchiveFile {
  add(lines: readonly ArchiveLine[]): void;
  /** Everything is on the disk then; the SHA-256 of the file. */
  finish(): string;
  close(): void;
}

/** Each part is packed by itself, so that nobody waits for long: unpacked, they follow one another (RFC 1952, 2.2). */
export function createArchiveFile(path: string): ArchiveFile {
  const descriptor = openSync(path, 'w', 0o600);
  const hash = createHash('sha256');
  return {
    add(lines) {
      const bytes = gzipSync(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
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

export interface Archive extends Pick<About, 'after' | 'last'> {
  /** Of the packed file. */
  readonly sha256: string;
  readonly entries: readonly TimelineEntry[];
  readonly runs: readonly Run[];
  readonly incidents: readonly Incident[];
}

export type ArchiveRead =
  | { readonly kind: 'whole'; readonly archive: Archive }
  /** `sequence`: the first entry that does not fit. */
  | { readonly kind: 'changed'; readonly sequence: number }
  /** `foreign`: no archive; `later`: of a later Lockstep; `long-line`, `malformed`; else what the system says. */
  | { readonly kind: 'unreadable'; readonly reason: string };

/** A run's line holds its scripts, about 100 kB for each member. */
const MAX_LINE_BYTES = 64 * 1024 * 1024;
const NEWLINE = 0x0a;

const LINK = z.object({ sequence: z.int(), hash: z.string() });
const NAMED = { id: z.string(), cluster: z.string() };
const TIME = z.number().min(0).max(8.64e15);
/** What the checks and the overview read. The hashes vouch for the rest. */
const LINE = z.union([
  z.object({ format: z.string(), after: LINK, last: LINK }),
  z.object({ entry: LINK.extend({ recordedAt: TIME }) }),
  z.object({ run: z.object({ ...NAMED, createdAt: TIME }) }),
  z.object({ incident: z.object({ ...NAMED, opened: z.object({ at: TIME }) }) }),
]);

/** All of it, with the entries proven by their own hashes: that it belongs to a timeline shows in `last`, which the timeline goes on from. */
export async function readArchive(path: string): Promise<ArchiveRead> {
  const entries: TimelineEntry[] = [];
  const runs: Run[] = [];
  const incidents: Incident[] = [];
  const hash = createHash('sha256');
  let about: About | null = null;
  try {
    for await (const line of linesOf(path, hash)) {
      const parsed: unknown = JSON.parse(line);
      if (about === null && isRecord(parsed) && parsed['format'] === 'lockstep-archive' && parsed['version'] !== 1) {
        return { kind: 'unreadable', reason: 'later' };
      }
      if (!isArchiveLine(parsed)) return { kind: 'unreadable', reason: about === null ? 'foreign' : 'malformed' };
      if ('format' in parsed) about = parsed;
      else if ('entry' in parsed) entries.push(parsed.entry);
      else if ('run' in parsed) runs.push(parsed.run);
      else incidents.push(parsed.incident);
    }
  } catch (error) {
    return { kind: 'unreadable', reason: error instanceof Error ? error.message : String(error) };
  }
  if (about?.format !== 'lockstep-archive') return { kind: 'unreadable', reason: 'foreign' };
  const { after, last } = about;
  const verdict = verifyChain(entries, null, after);
  if (verdict.kind === 'broken') return { kind: 'changed', sequence: verdict.sequence };
  const isAll = verdict.entries === last.sequence && verdict.head === last.hash;
  if (!isAll) return { kind: 'changed', sequence: Math.min(verdict.entries + 1, last.sequence) };
  return { kind: 'whole', archive: { after, last, sha256: hash.digest('hex'), entries, runs, incidents } };
}

function isArchiveLine(value: unknown): value is ArchiveLine {
  return isRecord(value) && ('format' in value || Object.keys(value).length === 1) && LINE.safeParse(value).success;
}

/** Adds the packed bytes to `hash`. */
async function* linesOf(path: string, hash: Hash): AsyncGenerator<string> {
  let parts: Buffer[] = [];
  let length = 0;
  const file = createReadStream(path).on('data', (bytes) => hash.update(bytes));
  // An error of either stream ends both, and is thrown here.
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
