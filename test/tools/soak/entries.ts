/** Reads the timeline from the database and the archives, independently of the running service. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readArchive } from '../../../src/adapters/sqlite/archive-file.ts';
import { openAudit } from '../../../src/adapters/sqlite/audit.ts';
import { getDataFiles } from '../../../src/adapters/sqlite/data-files.ts';
import type { TimelineEntry } from '../../../src/domain/timeline/timeline.ts';

export function readTimelineEntries(dataDir: string): readonly TimelineEntry[] {
  const reader = openAudit(dataDir);
  if (!reader.ok) throw new Error(reader.error.text);
  try {
    return reader.value.listTimeline({});
  } finally {
    reader.value.close();
  }
}

export async function readArchivedEntries(
  dataDir: string,
): Promise<{ readonly files: number; readonly entries: readonly TimelineEntry[] }> {
  const { archives } = getDataFiles(dataDir);
  const files = existsSync(archives) ? readdirSync(archives).filter((name) => name.endsWith('.gz')) : [];
  const entries: TimelineEntry[] = [];
  for (const file of files) {
    const read = await readArchive(join(archives, file));
    if (read.kind === 'whole') entries.push(...read.archive.entries);
  }
  return { files: files.length, entries };
}
