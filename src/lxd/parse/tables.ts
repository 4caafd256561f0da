/**
 * Parses SQL results in three formats: JSON from LXD's `/internal/sql`, the ASCII tables of `lxd sql`, and CSV from
 * sqlite3. The callers interpret the columns.
 */
import { parseJson, isRecord } from '../../domain/common/json.ts';

export type Cell = string | number | null;

export interface ResultTable {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
}

const MAX_ROWS = 2000;

function toCell(value: unknown): Cell {
  return typeof value === 'string' || typeof value === 'number' ? value : null;
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

function toTable(result: unknown, maxRows: number): ResultTable | null {
  if (!isRecord(result)) return null;
  const { columns, rows } = result;
  if (!Array.isArray(columns) || !columns.every((name) => typeof name === 'string')) return null;
  const list = isList(rows) ? rows : [];
  const validRows = list.filter(isList).filter((row) => row.length === columns.length);
  if (list.length > maxRows || validRows.length !== list.length) return null;
  return { columns, rows: validRows.map((row) => row.map(toCell)) };
}

function allTables(candidates: readonly (ResultTable | null)[]): readonly ResultTable[] | null {
  const tables = candidates.filter((table) => table !== null);
  return tables.length === candidates.length && tables.length > 0 ? tables : null;
}

/** Parses a response of the form `{"metadata":{"Results":[{"columns":[…],"rows":[[…]]}]}}`. */
export function parseSqlJson(text: string, maxRows: number = MAX_ROWS): readonly ResultTable[] | null {
  const response = parseJson(text);
  const metadata = isRecord(response) ? response['metadata'] : undefined;
  const results = isRecord(metadata) ? metadata['Results'] : undefined;
  return Array.isArray(results) ? allTables(results.map((result) => toTable(result, maxRows))) : null;
}

function splitCells(line: string): readonly string[] {
  return line
    .slice(1, -1)
    .split('|')
    .map((cell) => cell.trim());
}

const BORDER = /^\+[-+]+\+$/;

/**
 * Parses ASCII tables with `+----+` borders, one header row and one row per line. Incus and newer LXD also draw a border
 * between rows, and print `api_extensions` as `API EXTENSIONS`. Returns null rather than guessing if a cell contains a
 * `|` or a newline.
 */
export function parseAsciiTables(text: string, maxRows: number = MAX_ROWS): readonly ResultTable[] | null {
  const boxes: string[][] = [];
  let previous = '';
  for (const line of `${text}\n`.split('\n').map((one) => one.trim())) {
    const isRow = /^\|.*\|$/.test(line);
    const followsRow = previous.startsWith('|') && boxes.length > 0;
    if (followsRow && !isRow && !BORDER.test(line)) return null;
    if (BORDER.test(line) && !followsRow) boxes.push([]);
    if (isRow) boxes.at(-1)?.push(line);
    else if (line.startsWith('|')) return null;
    previous = line;
  }
  return allTables(
    boxes
      .filter((lines) => lines.length > 0)
      .map(([header = '', ...body]) => {
        const columns = splitCells(header).map((name) => name.toLowerCase().replaceAll(' ', '_'));
        const rows = body.map((line) => splitCells(line).map((cell) => (cell === '<nil>' ? null : cell)));
        return rows.length <= maxRows && rows.every((row) => row.length === columns.length) ? { columns, rows } : null;
      }),
  );
}

/**
 * Parses RFC 4180 CSV with a header row, as sqlite3 writes it. Returns null if the input is malformed or the rows
 * differ in length.
 */
export function parseCsv(text: string, maxRows: number = MAX_ROWS): ResultTable | null {
  const rows: string[][] = [];
  const pattern = /(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r?\n|$)/y;
  let row: string[] = [];
  while (pattern.lastIndex < text.length) {
    const match = pattern.exec(text);
    if (match === null) return null;
    row.push(match[1]?.replaceAll('""', '"') ?? match[2] ?? '');
    if (match[3] === ',' && pattern.lastIndex < text.length) continue;
    rows.push(row);
    row = [];
  }
  const [columns, ...body] = rows;
  if (columns === undefined || body.length > maxRows || !body.every((one) => one.length === columns.length))
    return null;
  return { columns, rows: body };
}
