/**
 * Lays out a table for a narrow screen: as a monospace grid if it fits, and otherwise as a list with one wrappable line
 * per row. Cells must already have their control characters escaped.
 */
import { padTo, displayWidth } from './columns.ts';
import type { Block } from './message.ts';

const GAP = 2;
const LETTER = /\p{L}/u;

type Row = readonly string[];
type Table = Pick<Extract<Block, { kind: 'table' }>, 'columns' | 'rows' | 'chatColumns'>;

/** Width in characters of a code block that fits on a desktop without wrapping. */
const DESKTOP_WIDTH = 56;
const LEADING_SYMBOL = /^\p{So} /u;
const TRAILING_REMARK = / (?=\([^()]*\)$)/;

/** Reduces a table to the columns that chat shows, and passes each cell through `formatCell`. */
export function toChatTable({ columns, rows, chatColumns }: Table, formatCell: (text: string) => string): Table {
  const select = (row: Row): Row => (chatColumns?.map((at) => row[at] ?? '') ?? row).map(formatCell);
  return { columns: select(columns), rows: rows.map(select) };
}

/**
 * Returns the lines of a grid for a table with chosen columns. If it is wider than `width`, the gaps shrink, status symbols are
 * dropped and each remark in parentheses moves below its row. Returns null if that is too wide even for a desktop.
 */
export function singleGridLines(columns: Row, rows: readonly Row[], width: number): readonly string[] | null {
  const whole = gridLines(columns, rows, width);
  if (whole !== null) return whole;
  const split = rows.map((row) => row.map((cell) => cell.split(TRAILING_REMARK)));
  const bare = split.map((row) => row.map(([value = '']) => value.replace(LEADING_SYMBOL, '')));
  const lines = gridLines(columns, bare, width) ?? gridLines(columns, bare, DESKTOP_WIDTH, 1);
  if (lines === null) return null;
  const headerLines = lines.length - rows.length;
  return lines.flatMap((line, at) => [
    line,
    ...(split[at - headerLines] ?? []).flatMap(([, remark]) => (remark === undefined ? [] : [`  ${remark}`])),
  ]);
}

/** Returns the lines of the grid, or null if it would be wider than `width`. */
export function gridLines(
  columns: Row,
  rows: readonly Row[],
  width: number,
  gap: number = GAP,
): readonly string[] | null {
  const grid = columns.some((column) => column.trim() !== '') ? [columns, ...rows] : rows;
  const count = Math.max(0, ...grid.map((row) => row.length));
  const widths = Array.from({ length: count }, (_, at) =>
    Math.max(0, ...grid.map((row) => displayWidth(row[at] ?? ''))),
  );
  let needed = gap * Math.max(0, count - 1);
  for (const columnWidth of widths) needed += columnWidth;
  if (needed > width) return null;
  return grid.map((row) =>
    widths
      .map((columnWidth, at) => padTo(row[at] ?? '', columnWidth))
      .join(' '.repeat(gap))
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
