/** Checks of a whole database. The timeline's hash chain is checked by `audit.ts`. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Connection } from './connection.ts';
import { isSqliteError } from './driver.ts';
import { requireRunRow } from './run-rows.ts';

/** SQLite's first complaint about any page, row or index; null if it has none. */
export function checkIntegrity(connection: Connection): string | null {
  try {
    const verdict = connection.select<{ integrity_check: string }>('PRAGMA integrity_check(1)').get()?.integrity_check;
    return verdict === 'ok' ? null : String(verdict);
  } catch (error) {
    if (!isSqliteError(error)) throw error;
    return error.message;
  }
}

/** Without a step's output, in which any byte may occur, and without the timeline, which its hash chain protects. */
const TEXT_COLUMNS = `SELECT tables.name AS "table", columns.name AS "column"
  FROM sqlite_schema AS tables, pragma_table_info(tables.name) AS columns
  WHERE tables.type = 'table' AND columns.type = 'TEXT' AND tables.name <> 'timeline' AND columns.name <> 'output'`;

/**
 * For a database of the current format: false if a row has lost its parent or part of its content. SQLite has no checksums, so it does not
 * notice when the last page of a long value is zeroed. Throws if a run cannot be read.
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
