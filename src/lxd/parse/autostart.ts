/**
 * Parses the list of instances that LXD will start automatically, read from the live database or from the copy on disk.
 * The query always returns one row of empty cells, which distinguishes "no instances to start" from "nothing was read".
 */
import { memoizeLast } from '../../domain/common/memoize-last.ts';
import type { AutostartFacts } from '../../domain/observation/observation.ts';
import { clipText, decodeText } from './bytes.ts';
import type { ProbeParts } from './part.ts';
import { parseCsv, parseAsciiTables, parseSqlJson, type ResultTable } from './tables.ts';

/** The maximum number of instances to report. The query fetches one more to detect that the list is incomplete. */
export const MAX_AUTOSTART_INSTANCES = 300;

const COLUMNS = 'member,project,name';

const parseSharedTables = memoizeLast(parseSqlJson);
const toSharedFacts = memoizeLast(toAutostartFacts);

function findAutostartTable(parts: ProbeParts): ResultTable | null {
  const json = parts.get('autostart');
  if (json !== undefined) return parseSharedTables(decodeText(json.bytes))?.[0] ?? null;
  const boxes = parts.get('autostart-text');
  if (boxes !== undefined) return boxes.code === 0 ? (parseAsciiTables(decodeText(boxes.bytes))?.[0] ?? null) : null;
  const disk = parts.get('disk-autostart');
  return disk === undefined ? null : parseCsv(decodeText(disk.bytes));
}

export function parseAutostart(parts: ProbeParts): AutostartFacts | null {
  return toSharedFacts(findAutostartTable(parts));
}

function toAutostartFacts(table: ResultTable | null): AutostartFacts | null {
  if (table === null || table.columns.join() !== COLUMNS || table.rows.length === 0) return null;
  const rows = table.rows
    .map(([member, project, name]) => ({
      member: cellToText(member),
      project: cellToText(project),
      name: cellToText(name),
    }))
    .filter(({ name }) => name !== '');
  return { rows: rows.slice(0, MAX_AUTOSTART_INSTANCES), more: rows.length > MAX_AUTOSTART_INSTANCES };
}

function cellToText(cell: string | number | null | undefined): string {
  return cell === null || cell === undefined ? '' : clipText(String(cell));
}
