/** Reads and writes the `meta` table. The keys are listed in `ports/meta-keys.ts`. */
import type { Connection } from './connection.ts';

export function findMeta(connection: Connection, key: string): string | null {
  return connection.select<{ value: string }>('SELECT value FROM meta WHERE key = ?').get(key)?.value ?? null;
}

export function writeMeta(connection: Connection, key: string, value: string): void {
  const sql = 'INSERT INTO meta (key, value) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value';
  connection.run(sql, key, value);
}
