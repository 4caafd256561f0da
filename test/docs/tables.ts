/** The tables of a page. */
import type { Page } from './pages.ts';

/** Cells of every row of the tables whose first column has that name; with `heading` only of the one under it. */
export function rowsUnder({ text }: Page, first: string, heading?: string): readonly (readonly string[])[] {
  const lines = text.split('\n');
  const from = heading === undefined ? 0 : lines.findIndex((line) => /^#+ /.test(line) && line.endsWith(` ${heading}`));
  if (from === -1) throw new Error(`there is no heading ${heading ?? ''}`);
  const rows: (readonly string[])[] = [];
  let isInside = false;
  for (const line of lines.slice(from + 1)) {
    if (heading !== undefined && /^#/.test(line)) break;
    const cells = line.startsWith('|') ? cellsOf(line) : null;
    if (cells === null) isInside = false;
    else if (isInside && !/^-+$/.test(cells[0] ?? '')) rows.push(cells);
    else if (cells[0] === first) isInside = true;
  }
  return rows;
}

function cellsOf(line: string): readonly string[] {
  return line
    .slice(1, -1)
    .split(/(?<!\\)\|/)
    .map((cell) => cell.trim());
}

/** The codes in the first cell of each row. */
export function codesIn(rows: readonly (readonly string[])[]): readonly string[] {
  return rows.flatMap(([first = '']) => [...first.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code));
}
