/** Whole-database integrity checks. `audit.ts` verifies the timeline's hash chain. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Connection } from './connection.ts';
import { isSqliteError } from './driver.ts';
import { requireRunRow } from './run-rows.ts';

/** Returns the first problem that SQLite finds in any page, row or index that the pragma covers, or null. */
export function checkIntegrity(connection: Connection, pragma = 'integrity_check(1)'): string | null {
  try {
    const verdict = connection.select<{ integrity_check: string }>(`PRAGMA ${pragma}`).get()?.integrity_check;
    return verdict === 'ok' ? null : String(verdict);
  } catch (error) {
    if (!isSqliteError(error)) throw error;
    return error.message;
  }
}

/**
 * Lists all text columns except step output, which may contain any byte, and the timeline, which its hash chain
 * protects.
 */
const TEXT_COLUMNS = `SELECT tables.name AS "table", columns.name AS "column"
  FROM sqlite_schema AS tables, pragma_table_info(tables.name) AS columns
  WHERE tables.type = 'table' AND columns.type = 'TEXT' AND tables.name <> 'timeline' AND columns.name <> 'output'`;

/**
 * Returns false if a row has a dangling foreign key or a text value that ends in a zero byte. SQLite has no checksums,
 * so it does not notice when the last page of a long value is zeroed. Requires the current database format. Throws if a
 * run cannot be read.
 */
export function isContentComplete(connection: Connection): boolean {
  if (connection.select('PRAGMA foreign_key_check').get() !== undefined) return false;
  for (const { table, column } of connection.select<{ table: string; column: string }>(TEXT_COLUMNS).all()) {
    const zeroed = `SELECT 1 FROM ${quote(table)} WHERE substr(CAST(${quote(column)} AS BLOB), -1) = x'00'`;
    if (connection.select(zeroed).get() !== undefined) return false;
  }
  for (const { id } of connection.select<{ id: RunId }>('SELECT id FROM run').all()) requireRunRow(connection, id);
  return true;
}

function quote(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
