/** Fingerprints a directory, to show that a command left it untouched. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Maps each entry of the directory to the hash of its contents. Subdirectories are not read. */
export function hashDirectory(path: string): Readonly<Record<string, string>> {
  const hash = (name: string): string =>
    createHash('sha256')
      .update(readFileSync(join(path, name)))
      .digest('hex');
  const entries = readdirSync(path, { withFileTypes: true });
  return Object.fromEntries(entries.map((entry) => [entry.name, entry.isFile() ? hash(entry.name) : '']));
}
