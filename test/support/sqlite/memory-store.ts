/** The production store on an in-memory database, for suites that need to create many stores quickly. */
import { migrate, wrapDatabase } from '../../../src/adapters/sqlite/connection.ts';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { createStoreMethods } from '../../../src/adapters/sqlite/store-methods.ts';
import type { Store } from '../../../src/ports/store.ts';

/** A migrated, empty database. It is cached because the migrations take longer than most tests. */
let emptyDatabase: Buffer | null = null;

/** `content` is the result of `serialize` on another store. Without it, the store is empty. */
export function createMemoryStore(content?: Buffer): Store & { serialize(): Buffer } {
  emptyDatabase ??= createEmptyDatabase();
  const raw = openDatabase(content ?? emptyDatabase);
  raw.pragma('foreign_keys = ON');
  const connection = wrapDatabase(raw, ':memory:');
  const store = createStoreMethods(connection);
  return { ...store, serialize: () => raw.serialize(), close: async () => connection.close() };
}

function createEmptyDatabase(): Buffer {
  const raw = openDatabase(':memory:');
  migrate(raw);
  const content = raw.serialize();
  raw.close();
  return content;
}
