/** Formats the results of `lxd sql` and of list commands as LXD does: as a table or CSV. */
import { hasKeys } from '../json.ts';

/** The `metadata` of a response from `/internal/sql`. */
export interface SqlResponse {
  readonly Results: readonly {
    readonly type: string;
    readonly columns: readonly string[] | null;
    readonly rows: readonly (readonly (string | number | null)[])[] | null;
    readonly rows_affected?: number;
  }[];
}

function cellToText(value: string | number | null): string {
  return value === null ? '' : String(value);
}

export function formatTable(columns: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = columns.map((name, index) => Math.max(name.length, ...rows.map((row) => (row[index] ?? '').length)));
  const rule = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+\n`;
  const line = (cells: readonly string[]): string =>
    `|${cells.map((cell, index) => ` ${cell.padEnd(widths[index] ?? 0)} `).join('|')}|\n`;
  return `${rule}${line(columns)}${rule}${rows.map((row) => line(row)).join('')}${rows.length > 0 ? rule : ''}`;
}

export function formatCsv(rows: readonly (readonly string[])[]): string {
  return rows
    .map((row) => `${row.map((cell) => (/[",\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join(',')}\n`)
    .join('');
}

export function isSqlResponse(value: unknown): value is SqlResponse {
  return hasKeys(value, ['Results']) && Array.isArray(value['Results']);
}

export function formatSqlRows({ Results: results }: SqlResponse): string {
  return results
    .map((result) => {
      if (result.type !== 'select') return `Rows affected: ${String(result.rows_affected ?? 0)}\n`;
      const rows = (result.rows ?? []).map((row) => row.map(cellToText));
      return formatTable(result.columns ?? [], rows);
    })
    .join('');
}
