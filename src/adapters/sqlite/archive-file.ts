/**
 * The file that holds the beginning of a timeline after it was archived: packed JSON lines, first what the file is, then every entry with
 * its hash, then the runs and incidents that they tell of. Owns that format, which stays readable for ever, and how such a file is judged.
 */
import { createHash } from 'node:crypto';
import { closeSync, createReadStream, existsSync, fsyncSync, openSync, readdirSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createGunzip, gzipSync } from 'node:zlib';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import { verifyChain, type ChainLink } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';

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
  readonly entries: readonly TimelineEntry[];
  readonly runs: readonly Run[];
  readonly incidents: readonly Incident[];
}

export type ArchiveRead =
  | { readonly kind: 'whole'; readonly archive: Archive }
  /** `sequence`: the first entry that does not fit. */
  | { readonly kind: 'changed'; readonly sequence: number }
  /** `foreign`: no archive; `later`: of a later Lockstep; else what the system says. */
  | { readonly kind: 'unreadable'; readonly reason: string };

/** All of it, proven by its own hashes: that it belongs to a timeline shows in `last`, which the timeline goes on from. */
export async function readArchive(path: string): Promise<ArchiveRead> {
  const entries: TimelineEntry[] = [];
  const runs: Run[] = [];
  const incidents: Incident[] = [];
  let about: About | null = null;
  try {
    for await (const line of linesOf(path)) {
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by createArchiveFile alone; the hashes show a change
      const value = JSON.parse(line) as ArchiveLine;
      if ('format' in value) about = value;
      else if ('entry' in value) entries.push(value.entry);
      else if ('run' in value) runs.push(value.run);
      else incidents.push(value.incident);
    }
  } catch (error) {
    return { kind: 'unreadable', reason: error instanceof Error ? error.message : String(error) };
  }
  if (about?.format !== 'lockstep-archive') return { kind: 'unreadable', reason: 'foreign' };
  if (about.version !== 1) return { kind: 'unreadable', reason: 'later' };
  const { after, last } = about;
  const verdict = verifyChain(entries, null, after);
  if (verdict.kind === 'broken') return { kind: 'changed', sequence: verdict.sequence };
  const isAll = verdict.entries === last.sequence && verdict.head === last.hash;
  if (!isAll) return { kind: 'changed', sequence: Math.min(verdict.entries + 1, last.sequence) };
  return { kind: 'whole', archive: { after, last, entries, runs, incidents } };
}

export type ArchivesVerdict =
  | { readonly kind: 'whole'; readonly files: number; readonly hasExpected: boolean }
  /** None in that directory ends with that entry. */
  | { readonly kind: 'missing'; readonly last: ChainLink }
  | { readonly kind: 'broken'; readonly path: string; readonly read: Exclude<ArchiveRead, { kind: 'whole' }> };

/** From the entry before which the database begins, back to the first one: each file has to lead to the one before it. */
export async function judgeArchives(directory: string, until: ChainLink, expected?: string): Promise<ArchivesVerdict> {
  let hasExpected = false;
  let last = until;
  let files = 0;
  while (last.sequence > 0) {
    const name = namesIn(directory).find((each) => each.endsWith(`-${last.sequence}.jsonl.gz`));
    if (name === undefined) return { kind: 'missing', last };
    const path = join(directory, name);
    const read = await readArchive(path);
    if (read.kind !== 'whole') return { kind: 'broken', path, read };
    const { archive } = read;
    // Whole, and of another timeline.
    if (archive.last.hash !== last.hash || archive.after.sequence >= last.sequence) return { kind: 'missing', last };
    hasExpected ||= archive.entries.some(({ hash }) => hash === expected);
    last = archive.after;
    files += 1;
  }
  return { kind: 'whole', files, hasExpected };
}

function namesIn(directory: string): readonly string[] {
  return existsSync(directory) ? readdirSync(directory) : [];
}

async function* linesOf(path: string): AsyncGenerator<string> {
  let rest = '';
  // An error of either stream ends both, and is thrown here.
  const text = pipeline(createReadStream(path), createGunzip(), () => undefined).setEncoding('utf8');
  for await (const chunk of text) {
    const lines = (rest + String(chunk)).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') yield rest;
}
