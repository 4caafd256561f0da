/** What became of the last reload, beside the data: the service writes it, and `lockstep reload` waits for it. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface ReloadNote {
  /** The service that reloads at SIGHUP. An older one would end. */
  readonly pid: number;
  /** Reloads of this process so far. */
  readonly count: number;
  readonly ok: boolean;
  readonly lines: readonly string[];
}

export function writeReloadNote(dataDir: string, note: ReloadNote): void {
  const path = pathIn(dataDir);
  writeFileSync(`${path}.new`, `${JSON.stringify(note)}\n`, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** Null where there is none that can be read. */
export function readReloadNote(dataDir: string): ReloadNote | null {
  try {
    const value: unknown = JSON.parse(readFileSync(pathIn(dataDir), 'utf8'));
    return isNote(value) ? value : null;
  } catch {
    return null;
  }
}

function pathIn(dataDir: string): string {
  return join(dataDir, 'reload.json');
}

function isNote(value: unknown): value is ReloadNote {
  if (typeof value !== 'object' || value === null) return false;
  const { pid, count, ok, lines } = value as Partial<Record<keyof ReloadNote, unknown>>;
  return typeof pid === 'number' && typeof count === 'number' && typeof ok === 'boolean' && Array.isArray(lines);
}
