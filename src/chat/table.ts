/**
 * Lays out a table for a narrow screen: as a monospace grid if it fits, otherwise as a list with one wrappable line per
 * row. Cells must already have their control characters escaped.
 */
import { padTo, displayWidth } from './columns.ts';

const GAP = 2;
const LETTER = /\p{L}/u;

type Row = readonly string[];

/** Returns the lines of the grid, or null if the grid would be wider than `width`. */
export function gridLines(columns: Row, rows: readonly Row[], width: number): readonly string[] | null {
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
