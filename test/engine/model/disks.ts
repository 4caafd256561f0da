/**
 * Storage backends for the model-based tests: in memory, or a data directory that uses the real backup and restore
 * code.
 */
import { join } from 'node:path';
import { backUpDatabase } from '../../../src/adapters/sqlite/database-backup.ts';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { restoreDatabase } from '../../../src/adapters/sqlite/restore.ts';
import type { Store } from '../../../src/ports/store.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { NOW } from '../../support/observation/observation.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

export interface Disk {
  readonly store: Store;
  /** Returns the storage as a new process would find it after this one has exited. */
  reopen(): Promise<Disk>;
  /** Makes a backup, and returns the function that restores it. */
  backUp(): (prepare: (store: Store) => Promise<unknown>) => Promise<Disk>;
  remove(): Promise<void>;
}

export function inMemory(content?: Buffer): Disk {
  const store = createMemoryStore(content);
  const disk: Disk = {
    store,
    reopen: async () => disk,
    backUp() {
      const copy = store.serialize();
      return async (prepare) => {
        const restored = inMemory(copy);
        await prepare(restored.store);
        return restored;
      };
    },
    remove: async () => undefined,
  };
  return disk;
}

export function onDisk(): Disk {
  const directory = makeTemporaryDirectory();
  const dataDir = join(directory.path, 'data');
  let backups = 0;
  let store: Store;
  const open = (): Disk => {
    const opened = openStore({ dataDir, command: 'test', clock: { nowMs: () => NOW } });
    if (!opened.ok) throw new Error(opened.error.text);
    store = opened.value;
    return {
      store,
      async reopen() {
        await store.close();
        return open();
      },
      backUp() {
        const from = join(directory.path, `backup-${(backups += 1)}`);
        backUpDatabase(dataDir, from);
        return async (prepare) => {
          await store.close();
          const restored = await restoreDatabase({
            from,
            dataDir,
            command: 'test',
            nowMs: NOW + (backups += 1),
            prepare,
          });
          if (!restored.ok) throw new Error(restored.error.text);
          return open();
        };
      },
      async remove() {
        await store.close();
        directory.remove();
      },
    };
  };
  return open();
}
