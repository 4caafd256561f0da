/** Parses where the cluster database records its instances, and which members are changing that. */
import { isAtLeast } from '../../domain/observation/release.ts';
import { getPartText, type ProbeParts } from './part.ts';
import type { InstanceRecords } from '../../domain/observation/observation.ts';
import { parseAsciiTables, parseSqlJson } from './tables.ts';

const MAX_INSTANCES = 20_000;

/** LXD's operation types for creating, renaming, migrating and deleting an instance (`lxd/db/operationtype`). */
const INSTANCE_OPERATIONS = [8, 10, 11, 12, 15];

/** The types of an evacuation and a restore, which LXD has renumbered twice. */
function listMemberOperations(version: string | null): readonly number[] {
  if (isAtLeast(version, '6.7')) return [57, 58];
  return isAtLeast(version, '5.15') ? [55, 56] : [54, 55];
}

/** Returns null if the records were not read in full. */
export function parseInstanceRecords(parts: ProbeParts, version: string | null): readonly InstanceRecords[] | null {
  const text = getPartText(parts, parts.has('records') ? 'records' : 'records-text');
  const [table] = (text.ok && (parts.has('records') ? parseSqlJson : parseAsciiTables)(text.value)) || [];
  if (table?.columns.join() !== 'kind,member,list') return null;
  const readLists = (kind: string, separator: string): ReadonlyMap<string, readonly string[]> =>
    new Map(
      table.rows
        .filter((row) => row[0] === kind)
        .map(([, member, list]) => [
          String(member),
          String(list ?? '')
            .split(separator)
            .filter((item) => item !== ''),
        ]),
    );
  const operations = readLists('operations', ',');
  const moves = [...INSTANCE_OPERATIONS, ...listMemberOperations(version)].map(String);
  const records = [...readLists('instances', '/')].map(([member, names]) => ({
    member,
    names,
    isMoving: operations.get(member)?.some((type) => moves.includes(type)) === true,
  }));
  return records.reduce((sum, { names }) => sum + names.length, 0) > MAX_INSTANCES ? null : records;
}
