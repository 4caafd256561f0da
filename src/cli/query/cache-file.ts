/** The files in which the read-only commands keep measurements. One that is missing, damaged or unwritable is no error. */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as z from 'zod';
import { sha256 } from '../../domain/common/canonical-json.ts';
import { isRecord } from '../../domain/common/json.ts';
import type { Log } from '../../ports/system.ts';

export interface CacheOptions {
  readonly directory: string;
  /** The Lockstep version. Another version may measure differently, so its files are ignored. */
  readonly version: string;
  readonly log: Log;
}

export interface CacheFiles<Content> {
  read(key: string): Content | null;
  write(key: string, content: Content): void;
}

/** A file has the version, and its content under `name`. */
export function createCacheFiles<Content>(
  { directory, version, log }: CacheOptions,
  name: string,
  schema: z.ZodType<Content>,
): CacheFiles<Content> {
  const getPath = (key: string): string => join(directory, `${name}-${sha256(key).slice(0, 32)}.json`);
  return {
    read(key) {
      try {
        const file: unknown = JSON.parse(readFileSync(getPath(key), 'utf8'));
        return isRecord(file) && file['version'] === version ? schema.parse(file[name]) : null;
      } catch (error) {
        log.debug('no cached measurements', { name, key, error: String(error) });
        return null;
      }
    },
    write(key, content) {
      const path = getPath(key);
      const temporary = `${path}.${String(process.pid)}`;
      try {
        mkdirSync(directory, { recursive: true, mode: 0o700 });
        try {
          writeFileSync(temporary, JSON.stringify({ version, [name]: content }), { mode: 0o600 });
          renameSync(temporary, path);
        } finally {
          rmSync(temporary, { force: true });
        }
      } catch (error) {
        log.debug('cannot cache measurements', { name, key, error: String(error) });
      }
    },
  };
}
