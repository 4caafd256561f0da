/** The store that people have, with its database in memory: for suites that need many of them quickly. */
import { migrate, wrapDatabase } from '../../src/adapters/sqlite/connection.ts';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import { createStoreMethods } from '../../src/adapters/sqlite/store-over.ts';
import type { Store } from '../../src/ports/store.ts';

/** Made once, since the migrations cost more than most tests. */
let empty: Buffer | null = null;

/** `content`: what `serialize` of another one returned. */
export function createMemoryStore(content?: Buffer): Store & { serialize(): Buffer } {
  empty ??= makeEmpty();
  const raw = openDatabase(content ?? empty);
  raw.pragma('foreign_keys = ON');
  const connection = wrapDatabase(raw, ':memory:');
  const store = createStoreMethods(connection, { write: () => undefined, close: () => undefined });
  return { ...store, serialize: () => raw.serialize(), close: async () => connection.close() };
}

function makeEmpty(): Buffer {
  const raw = openDatabase(':memory:');
  migrate(raw);
  const content = raw.serialize();
  raw.close();
  return content;
}
