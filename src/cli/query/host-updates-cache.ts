/** A read-only command cannot write to the database, so it keeps its own readings of pending updates in a file. */
import { type ReadingStorage, STORED_READINGS } from '../../app/status/stored-host-updates.ts';
import { type CacheOptions, createCacheFiles } from './cache-file.ts';

/** Loads each member's newest reading from the database or the file. `cache` is null if there is no cache directory. */
export function createCachedStorage(database: ReadingStorage, cache: CacheOptions | null): ReadingStorage {
  const files = cache && createCacheFiles(cache, 'updates', STORED_READINGS);
  return {
    async load(cluster) {
      const all = [...Object.entries(await database.load(cluster)), ...Object.entries(files?.read(cluster) ?? {})];
      return Object.fromEntries(all.toSorted(([, a], [, b]) => a.triedAt - b.triedAt));
    },
    save: async (cluster, readings) => files?.write(cluster, readings),
  };
}
