/**
 * Verifies the archives in a data directory against its timeline. Runs and incidents are not part of the hash chain,
 * but the SHA-256 of each archive is: a later timeline entry records it, either in the database or in a newer archive.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ChainLink } from '../../domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { readArchive, type Archive, type ArchiveRead } from './archive-file.ts';
import type { AuditReader } from './audit.ts';

type TimelineReader = Pick<AuditReader, 'archived' | 'listTimeline'>;

export type ArchivesVerdict =
  | { readonly kind: 'whole'; readonly files: number; readonly hasExpected: boolean }
  /** An archive file is missing: none in the archive directory ends with the timeline entry `last`. */
  | { readonly kind: 'missing'; readonly last: ChainLink }
  | {
      readonly kind: 'broken';
      readonly path: string;
      readonly read: Exclude<ArchiveRead, { kind: 'whole' }> | { readonly kind: 'other-file' };
    };

/**
 * Walks the timeline's archive files from newest to oldest, starting at the last archived entry. Each file's hash chain
 * must continue from the previous file.
 */
export async function verifyArchives(
  directory: string,
  timeline: TimelineReader,
  expected?: string,
): Promise<ArchivesVerdict> {
  const recorded = new Map(listRecordedHashes(timeline.listTimeline({ cluster: null, kind: 'note' })));
  let hasExpected = false;
  let last = timeline.archived();
  let files = 0;
  while (last.sequence > 0) {
    const name = listFileNames(directory).find((each) => each.endsWith(`-${last.sequence}.jsonl.gz`));
    if (name === undefined) return { kind: 'missing', last };
    const path = join(directory, name);
    const read = await readArchive(path);
    if (read.kind !== 'whole') return { kind: 'broken', path, read };
    const { archive } = read;
    // The archive file is intact but belongs to a different timeline.
    if (archive.last.hash !== last.hash || archive.after.sequence >= last.sequence) return { kind: 'missing', last };
    if (recorded.get(last.hash) !== archive.sha256) return { kind: 'broken', path, read: { kind: 'other-file' } };
    for (const [end, sha256] of listRecordedHashes(archive.entries)) recorded.set(end, sha256);
    hasExpected ||= archive.entries.some(({ hash }) => hash === expected);
    last = archive.after;
    files += 1;
  }
  return { kind: 'whole', files, hasExpected };
}

/**
 * Returns the SHA-256 that the timeline records for the archive, or null if neither the database nor a newer archive
 * has one.
 */
export async function findRecordedHash(
  directory: string,
  timeline: TimelineReader,
  { last }: Archive,
): Promise<string | null> {
  const find = (entries: readonly TimelineEntry[]): string | undefined =>
    new Map(listRecordedHashes(entries)).get(last.hash);
  const inDatabase = find(timeline.listTimeline({ cluster: null, kind: 'note' }));
  if (inDatabase !== undefined) return inDatabase;
  const newer = listFileNames(directory).filter((name) => Number(/-(\d+)\.jsonl\.gz$/.exec(name)?.[1]) > last.sequence);
  for (const name of newer.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))) {
    const read = await readArchive(join(directory, name));
    const found = read.kind === 'whole' ? find(read.archive.entries) : undefined;
    if (found !== undefined) return found;
  }
  return null;
}

/** Returns one pair per recorded archive: the hash of its last entry and the SHA-256 of its file. */
function listRecordedHashes(entries: readonly TimelineEntry[]): readonly (readonly [string, string])[] {
  return entries.flatMap(({ says }) =>
    (says ?? []).flatMap((one) => (one.code === 'archived' ? [[one.hash, one.sha256] as const] : [])),
  );
}

function listFileNames(directory: string): readonly string[] {
  return existsSync(directory) ? readdirSync(directory) : [];
}
