/** Reads the Markdown tables of a documentation page. */
import type { Page } from './pages.ts';

/**
 * Returns the rows of all tables whose first column is titled `first`, ignoring case. If `heading` is given, only that
 * section is searched.
 */
export function findTableRows({ text }: Page, first: string, heading?: string): readonly (readonly string[])[] {
  const lines = text.split('\n');
  const from = heading === undefined ? 0 : lines.findIndex((line) => /^#+ /.test(line) && line.endsWith(` ${heading}`));
  if (from === -1) throw new Error(`heading not found: ${heading ?? ''}`);
  const rows: (readonly string[])[] = [];
  let isInside = false;
  for (const line of lines.slice(from + 1)) {
    if (heading !== undefined && /^#/.test(line)) break;
    const cells = line.startsWith('|') ? splitCells(line) : null;
    if (cells === null) isInside = false;
    else if (isInside && !/^-+$/.test(cells[0] ?? '')) rows.push(cells);
    else if (cells[0]?.toLowerCase() === first.toLowerCase()) isInside = true;
  }
  return rows;
}

function splitCells(line: string): readonly string[] {
  return line
    .slice(1, -1)
    .split(/(?<!\\)\|/)
    .map((cell) => cell.trim());
}

/** Returns the inline code spans in the first cell of each row. */
export function listFirstColumnCodes(rows: readonly (readonly string[])[]): readonly string[] {
  return rows.flatMap(([first = '']) => [...first.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code));
}
