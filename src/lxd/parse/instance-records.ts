/** Parses where the cluster database records its instances, and which members are changing that. */
import { isAtLeast } from '../../domain/observation/release.ts';
import { failedPart, getPartText, type ProbeParts } from './part.ts';
import type { FailedPart, InstanceRecords } from '../../domain/observation/observation.ts';
import { parseAsciiTables, parseSqlJson } from './tables.ts';

const MAX_INSTANCES = 20_000;

/** LXD's operation types for migrating an instance, and for creating, renaming and deleting one (`lxd/db/operationtype`). */
const MIGRATIONS = [11, 12];
const RECORD_CHANGES = [8, 10, 15];
/** The same for starting, stopping and restarting one. */
const POWER_CHANGES = [16, 17, 18];

/** An evacuation and a restore, which LXD has renumbered twice. Healing moves only records, so it explains no copy. */
function listMemberOperations(version: string | null): readonly number[] {
  if (isAtLeast(version, '6.7')) return [57, 58];
  return isAtLeast(version, '5.15') ? [55, 56] : [54, 55];
}

/** Returns the failure if the records were requested and did not arrive. An older member program does not request them. */
export function findRecordsFailure(parts: ProbeParts): FailedPart | null {
  const http = getPartText(parts, 'http', [parts.get('http')?.code ?? 0]);
  const status = http.ok ? /^records (\d+)$/m.exec(http.value)?.[1] : undefined;
  if (status !== undefined && status !== '200') return failedPart('records', 'failed', `HTTP status ${status}`);
  const text = parts.has('records-text') ? getPartText(parts, 'records-text') : null;
  return text?.ok === false ? text.error : null;
}

/** The table does not tell a task from a session or a token, which may last for days, so only known types count. */
function parseOperationIds(
  entries: readonly string[],
  types: readonly number[],
): Pick<InstanceRecords, 'operationIds'> {
  const operationIds = entries.flatMap((entry) => {
    const [, type, id] = /^(\d+):([\w-]{1,36})$/.exec(entry) ?? [];
    return id !== undefined && types.includes(Number(type)) ? [id] : [];
  });
  return operationIds.length === 0 ? {} : { operationIds };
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
  const stopped = readLists('stopped', '/');
  const hasOperation = (member: string, types: readonly number[]): boolean =>
    operations.get(member)?.some((type) => types.includes(Number(type))) === true;
  const oldest = readLists('oldest', ',');
  const tasks = [...MIGRATIONS, ...listMemberOperations(version), ...RECORD_CHANGES, ...POWER_CHANGES];
  const records = [...readLists('instances', '/')].map(([member, names]) => ({
    member,
    names,
    isMoving: hasOperation(member, [...MIGRATIONS, ...listMemberOperations(version)]),
    ...(hasOperation(member, RECORD_CHANGES) && { isChanging: true as const }),
    ...(hasOperation(member, POWER_CHANGES) && { isSwitchingPower: true as const }),
    ...parseOperationIds(oldest.get(member) ?? [], tasks),
    ...(stopped.has(member) && { stopped: stopped.get(member) ?? [] }),
  }));
  return records.reduce((sum, { names }) => sum + names.length, 0) > MAX_INSTANCES ? null : records;
}
