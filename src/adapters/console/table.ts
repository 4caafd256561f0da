/**
 * Renders a table with aligned columns for a terminal. If the table is too wide, cells are wrapped and the widest
 * column shrinks first.
 */
import { padTo, displayWidth } from '../../chat/columns.ts';
import { wrap } from './word-wrap.ts';

const GAP = 2;
const MIN_COLUMN_WIDTH = 8;

/** Returns the table's lines, header first. The cells must already be escaped. */
export function renderTable(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
  width: number,
): readonly string[] {
  const all = columns.some((column) => column !== '') ? [columns, ...rows] : rows;
  const widths = fitColumns(
    columns.map((_, index) => Math.max(0, ...all.map((row) => displayWidth(row[index] ?? '')))),
    width,
  );
  return all.flatMap((row) => renderRow(row, widths));
}

function fitColumns(natural: readonly number[], width: number): readonly number[] {
  const widths = [...natural];
  const total = (): number => widths.reduce((sum, each) => sum + each, 0) + GAP * Math.max(0, widths.length - 1);
  while (total() > width) {
    const widest = widths.indexOf(Math.max(...widths));
    const current = widths[widest] ?? 0;
    if (current <= MIN_COLUMN_WIDTH) break;
    widths[widest] = Math.max(MIN_COLUMN_WIDTH, current - (total() - width), secondWidest(widths, widest));
    if (widths[widest] === current) widths[widest] = current - 1;
  }
  return widths;
}

function secondWidest(widths: readonly number[], widest: number): number {
  return Math.max(0, ...widths.filter((_, index) => index !== widest));
}

function renderRow(row: readonly string[], widths: readonly number[]): readonly string[] {
  const cells = widths.map((width, index) => wrap(row[index] ?? '', width));
  const height = Math.max(1, ...cells.map((lines) => lines.length));
  return Array.from({ length: height }, (_, at) =>
    widths
      .map((width, index) => padTo(cells[index]?.[at] ?? '', width))
      .join(' '.repeat(GAP))
      .trimEnd(),
  );
}
