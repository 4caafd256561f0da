/**
 * Lays out a table for a narrow screen: as a monospace grid if it fits, as several narrower grids if it is short, and
 * otherwise as a list with one wrappable line per row. Cells must already have their control characters escaped.
 */
import { padTo, displayWidth } from './columns.ts';

const GAP = 2;
const LETTER = /\p{L}/u;

type Row = readonly string[];

/** The most lines that a table may take when it is split into several grids. */
const MAX_SPLIT_LINES = 32;

/**
 * Returns the lines of the grid, or null if it would be wider than `width`. A table whose first column has a name is
 * split if necessary, and each part repeats that column.
 */
export function gridLines(columns: Row, rows: readonly Row[], width: number): readonly string[] | null {
  const whole = layOutGrid(columns, rows, width);
  if (whole !== null || (columns[0] ?? '') === '') return whole;
  const layOut = (indexes: readonly number[]): readonly string[] | null => {
    const select = (row: Row): Row => indexes.map((at) => row[at] ?? '');
    return layOutGrid(select(columns), rows.map(select), width);
  };
  const parts: number[][] = [];
  for (let at = 1; at < columns.length; at += 1) {
    const part = parts.find((indexes) => layOut([...indexes, at]) !== null);
    if (part !== undefined) part.push(at);
    else if (layOut([0, at]) === null) return null;
    else parts.push([0, at]);
  }
  const lines = parts.flatMap((indexes) => ['', ...(layOut(indexes) ?? [])]).slice(1);
  return lines.length > 0 && lines.length <= MAX_SPLIT_LINES ? lines : null;
}

function layOutGrid(columns: Row, rows: readonly Row[], width: number): readonly string[] | null {
  const grid = columns.some((column) => column.trim() !== '') ? [columns, ...rows] : rows;
  const count = Math.max(0, ...grid.map((row) => row.length));
  const widths = Array.from({ length: count }, (_, at) =>
    Math.max(0, ...grid.map((row) => displayWidth(row[at] ?? ''))),
  );
  let needed = GAP * Math.max(0, count - 1);
  for (const columnWidth of widths) needed += columnWidth;
  if (needed > width) return null;
  return grid.map((row) =>
    widths
      .map((columnWidth, at) => padTo(row[at] ?? '', columnWidth))
      .join(' '.repeat(GAP))
      .trimEnd(),
  );
}

/**
 * Converts a row to a list item: its first non-empty cell and the rest. A cell without letters is prefixed with its
 * column name.
 */
export function listItem(columns: Row, row: Row): { readonly head: string; readonly rest: string } {
  const first = row.findIndex((cell) => cell.trim() !== '');
  const rest = row.flatMap((cell, at) => {
    if (at <= first || cell.trim() === '') return [];
    return [LETTER.test(cell) ? cell : `${columns[at] ?? ''} ${cell}`.trim()];
  });
  return { head: row[first] ?? '', rest: rest.join(' · ') };
}
