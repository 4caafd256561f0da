/** File helpers for the simulator: atomic writes, and reads that return null for a missing file. */
import { chmodSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

export function readText(path: string): string | null {
  return readBytes(path)?.toString() ?? null;
}

export function readBytes(path: string): Buffer | null {
  try {
    return readFileSync(path);
  } catch {
    return null;
  }
}

/** Writes a file atomically, so that a reader sees either the old or the new contents. */
export function writeAtomic(path: string, text: string, mode = 0o600): void {
  const tempPath = `${path}.new`;
  writeFileSync(tempPath, text, { mode });
  chmodSync(tempPath, mode);
  renameSync(tempPath, path);
}

/** Finds a tool in the host's standard binary directories. Throws if it is not installed. */
export function requireHostTool(name: string): string {
  const found = ['/usr/bin', '/bin', '/usr/sbin', '/sbin', '/usr/local/bin', '/run/current-system/sw/bin']
    .map((folder) => `${folder}/${name}`)
    .find((path) => existsSync(path));
  if (found === undefined) throw new Error(`${name} is not installed on this host`);
  return found;
}
