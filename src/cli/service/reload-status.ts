/**
 * The result of the last reload, in a file in the data directory. The service writes it, and `lockstep reload` polls
 * it.
 */
import * as z from 'zod';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const RELOAD_STATUS = z.object({
  /**
   * PID of the service that wrote this file and therefore handles SIGHUP. An older Lockstep version would exit on that
   * signal.
   */
  pid: z.number(),
  /** Number of reload attempts by this process. */
  count: z.number(),
  ok: z.boolean(),
  lines: z.array(z.string()).readonly(),
});
export type ReloadStatus = z.infer<typeof RELOAD_STATUS>;

export function writeReloadStatus(dataDir: string, status: ReloadStatus): void {
  const path = getStatusPath(dataDir);
  writeFileSync(`${path}.new`, `${JSON.stringify(status)}\n`, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** Returns null if the file is missing or invalid. */
export function readReloadStatus(dataDir: string): ReloadStatus | null {
  try {
    return RELOAD_STATUS.parse(JSON.parse(readFileSync(getStatusPath(dataDir), 'utf8')));
  } catch {
    return null;
  }
}

function getStatusPath(dataDir: string): string {
  return join(dataDir, 'reload.json');
}
