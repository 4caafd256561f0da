/**
 * The result of the last reload, in a file in the data directory. The service writes it, `lockstep reload` polls it,
 * and `doctor` learns from it which secrets the service has.
 */
import * as z from 'zod';
import { hash } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findDirectoryOwner } from '../../adapters/sqlite/directory-lock.ts';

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
  /** The fingerprints of the secrets with which the service started. A reload does not change them. */
  fingerprints: z.array(z.string()).readonly().optional(),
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

/** Returns null unless the service that wrote the file is still running. */
export function findRunningStatus(dataDir: string): ReloadStatus | null {
  const status = readReloadStatus(dataDir);
  return status !== null && status.pid === findDirectoryOwner(dataDir)?.pid ? status : null;
}

/** Long enough to notice a changed secret, and too short to identify one. */
export function getFingerprint(secret: string): string {
  return hash('sha256', secret).slice(0, 4);
}

function getStatusPath(dataDir: string): string {
  return join(dataDir, 'reload.json');
}
