/** What became of the last reload, beside the data: the service writes it, and `lockstep reload` waits for it. */
import { z } from 'zod';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const NOTE = z.object({
  /** The service that reloads at SIGHUP. An older one would end. */
  pid: z.number(),
  /** Reloads of this process so far. */
  count: z.number(),
  ok: z.boolean(),
  lines: z.array(z.string()).readonly(),
});
export type ReloadNote = z.infer<typeof NOTE>;

export function writeReloadNote(dataDir: string, note: ReloadNote): void {
  const path = pathIn(dataDir);
  writeFileSync(`${path}.new`, `${JSON.stringify(note)}\n`, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** Null where there is none that can be read. */
export function readReloadNote(dataDir: string): ReloadNote | null {
  try {
    return NOTE.parse(JSON.parse(readFileSync(pathIn(dataDir), 'utf8')));
  } catch {
    return null;
  }
}

function pathIn(dataDir: string): string {
  return join(dataDir, 'reload.json');
}
