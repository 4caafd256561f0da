/**
 * Checks a data directory's archives against its timeline. Runs and incidents are not part of the hash chain, but the SHA-256 of each
 * archive is: it is recorded in an entry that follows the file's last one, in the database or in a newer archive.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ChainLink } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { readArchive, type Archive, type ArchiveRead } from './archive-file.ts';
import type { AuditReader } from './audit.ts';

type Timeline = Pick<AuditReader, 'archived' | 'listTimeline'>;

export type ArchivesVerdict =
  | { readonly kind: 'whole'; readonly files: number; readonly hasExpected: boolean }
  /** None in that directory ends with that entry. */
  | { readonly kind: 'missing'; readonly last: ChainLink }
  | {
      readonly kind: 'broken';
      readonly path: string;
      readonly read: Exclude<ArchiveRead, { kind: 'whole' }> | { readonly kind: 'other-file' };
    };

/** From the entry before which the database begins, back to the first one: each file has to lead to the one before it. */
export async function judgeArchives(
  directory: string,
  timeline: Timeline,
  expected?: string,
): Promise<ArchivesVerdict> {
  const recorded = new Map(recordedHashes(timeline.listTimeline({ cluster: null, kind: 'note' })));
  let hasExpected = false;
  let last = timeline.archived();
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
    if (recorded.get(last.hash) !== archive.sha256) return { kind: 'broken', path, read: { kind: 'other-file' } };
    for (const [end, sha256] of recordedHashes(archive.entries)) recorded.set(end, sha256);
    hasExpected ||= archive.entries.some(({ hash }) => hash === expected);
    last = archive.after;
    files += 1;
  }
  return { kind: 'whole', files, hasExpected };
}

/** The SHA-256 that the timeline has for this archive; null if neither the database nor a newer archive records one. */
export async function findRecordedHash(
  directory: string,
  timeline: Timeline,
  { last }: Archive,
): Promise<string | null> {
  const find = (entries: readonly TimelineEntry[]): string | undefined =>
    new Map(recordedHashes(entries)).get(last.hash);
  const known = find(timeline.listTimeline({ cluster: null, kind: 'note' }));
  if (known !== undefined) return known;
  const newer = namesIn(directory).filter((name) => Number(/-(\d+)\.jsonl\.gz$/.exec(name)?.[1]) > last.sequence);
  for (const name of newer.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))) {
    const read = await readArchive(join(directory, name));
    const found = read.kind === 'whole' ? find(read.archive.entries) : undefined;
    if (found !== undefined) return found;
  }
  return null;
}

/** Pairs of the hash of an archive's last entry and the SHA-256 of its file. */
function recordedHashes(entries: readonly TimelineEntry[]): readonly (readonly [string, string])[] {
  return entries.flatMap(({ says }) =>
    (says ?? []).flatMap((one) => (one.code === 'archived' ? [[one.hash, one.sha256] as const] : [])),
  );
}

function namesIn(directory: string): readonly string[] {
  return existsSync(directory) ? readdirSync(directory) : [];
}
