/** Parses where the cluster database records its instances, and which members are changing that. */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { isAtLeast } from '../../domain/observation/release.ts';
import { splitLines } from './bytes.ts';
import { failedPart, getPartText, type ProbeParts } from './part.ts';
import type { ApiFacts, FailedPart, InstanceRecords, InstanceVolume } from '../../domain/observation/observation.ts';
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
  const code = parts.get('http')?.code ?? 0;
  const http = getPartText(parts, 'http', [code]);
  const statuses = http.ok ? http.value : '';
  const status = /^records (\d+)$/m.exec(statuses)?.[1];
  if (status !== undefined && status !== '200') return failedPart('records', 'failed', `HTTP status ${status}`);
  // curl stops at the first request that fails. A daemon that is not ready is asked for its tables alone.
  if (status === undefined && code !== 0 && /^ready 200$.*^global 200$/ms.test(statuses))
    return failedPart('records', 'failed', 'an earlier request failed');
  const name = parts.has('records') ? 'records' : 'records-text';
  const text = parts.has(name) ? getPartText(parts, name) : null;
  return text?.ok === false ? text.error : null;
}

/** What the table `operations` says about one member. */
interface OperationRows {
  readonly types: readonly number[];
  readonly oldest: readonly { readonly type: number; readonly id: string }[];
  readonly hasLeftovers?: true;
}

function parseOldest(entries: readonly string[]): OperationRows['oldest'] {
  return entries.flatMap((entry) => {
    const [, type, id] = /^(\d+):([\w-]{1,36})$/.exec(entry) ?? [];
    return id === undefined ? [] : [{ type: Number(type), id }];
  });
}

/**
 * Returns the IDs of the operations that the daemon has in its memory, or null if that is unknown. From 6.8 on, LXD
 * answers from the table itself, and leaves out the operations that are part of another.
 */
function parseKnownIds(parts: ProbeParts, version: string | null): ReadonlySet<string> | null {
  const text = getPartText(parts, 'own-operations');
  if (!text.ok || version === null || isAtLeast(version, '6.8')) return null;
  const response = parseJson(text.value);
  const byStatus = isRecord(response) ? response['metadata'] : undefined;
  if (!isRecord(byStatus)) return null;
  const urls: readonly unknown[] = Object.values(byStatus).flat();
  const ids = urls.map((url) => (typeof url === 'string' ? /\/operations\/([\w-]+)/.exec(url)?.[1] : undefined));
  return ids.every((id) => id !== undefined) ? new Set(ids) : null;
}

/**
 * The daemon tries only once to delete the row of a finished operation, so a row can stay until it restarts. Returns the
 * rows without such leftovers, or null if there are none or that is unknown. LXD before 5.0.3 lists only the default project.
 */
function dropLeftovers(entries: readonly string[], known: ReadonlySet<string>, api: ApiFacts): OperationRows | null {
  const listsAllProjects = api.extensions.includes('operations_get_query_all_projects');
  const matches = entries.map((entry) => /^(\d+):(\d+):([\w-]{1,36}):([01])$/.exec(entry));
  if (!matches.every((match) => match !== null)) return null;
  const rows = matches
    .filter(([, , , id = '', isInOtherProject]) => known.has(id) || (isInOtherProject === '1' && !listsAllProjects))
    .map(([, order, type, id = '']) => ({ order: Number(order), type: Number(type), id }))
    .toSorted((a, b) => a.order - b.order);
  if (rows.length === entries.length) return null;
  const types = [...new Set(rows.map(({ type }) => type))];
  return { types, oldest: types.flatMap((type) => rows.find((row) => row.type === type) ?? []), hasLeftovers: true };
}

/** The table does not tell a task from a session or a token, which may last for days, so only known types count. */
function describeOperations(
  { types, oldest, hasLeftovers }: OperationRows,
  moves: readonly number[],
): Omit<InstanceRecords, 'member' | 'names' | 'stopped'> {
  const hasAny = (wanted: readonly number[]): boolean => types.some((type) => wanted.includes(type));
  const tasks = [...moves, ...RECORD_CHANGES, ...POWER_CHANGES];
  const operationIds = oldest.filter(({ type }) => tasks.includes(type)).map(({ id }) => id);
  return {
    isMoving: hasAny(moves),
    ...(hasAny(RECORD_CHANGES) && { isChanging: true }),
    ...(hasAny(POWER_CHANGES) && { isSwitchingPower: true }),
    ...(operationIds.length > 0 && { operationIds }),
    ...(hasLeftovers === true && { hasLeftoverOperations: true }),
  };
}

/** `contents` has the lines of the part `volumes`, if they are about this member. */
function parseVolumes(entries: readonly string[], contents: ReadonlySet<string>): readonly InstanceVolume[] {
  return entries.flatMap((entry) => {
    const match = /^(\d{1,15})\/((\w+)\/([^/]+)\/(containers|virtual-machines)\/([^/]+))$/.exec(entry);
    if (match === null) return [];
    const [, id, path, driver = '', pool = '', folder, name = ''] = match;
    const hasData = contents.has(`${path} data`);
    const isRead = hasData || contents.has(`${path} empty`);
    return [{ id: Number(id), name, isVm: folder !== 'containers', pool, driver, ...(isRead && { hasData }) }];
  });
}

/** Returns null if the records were not read in full. `api` is the answer of the daemon that read them. */
export function parseInstanceRecords(
  parts: ProbeParts,
  version: string | null,
  api: ApiFacts | null,
): readonly InstanceRecords[] | null {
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
  const overridden = readLists('overridden', '/');
  const oldest = readLists('oldest', ',');
  const known = parseKnownIds(parts, version);
  const ownEntries = readLists('unfinished', ',').get(api?.serverName ?? '') ?? [];
  const ownRows = known === null || api === null ? null : dropLeftovers(ownEntries, known, api);
  const readRows = (member: string): OperationRows => {
    if (member === api?.serverName && ownRows !== null) return ownRows;
    return { types: operations.get(member)?.map(Number) ?? [], oldest: parseOldest(oldest.get(member) ?? []) };
  };
  const volumes = readLists('volumes', ' ');
  const contents = getPartText(parts, 'volumes');
  const readVolumes = (member: string): readonly InstanceVolume[] => {
    const lines = contents.ok && member === api?.serverName ? splitLines(contents.value) : [];
    return parseVolumes(volumes.get(member) ?? [], new Set(lines));
  };
  const moves = [...MIGRATIONS, ...listMemberOperations(version)];
  const records = [...readLists('instances', '/')].map(([member, names]) => ({
    member,
    names,
    ...describeOperations(readRows(member), moves),
    ...(stopped.has(member) && { stopped: stopped.get(member) ?? [] }),
    ...(overridden.get(member)?.[0] !== undefined && { overridden: overridden.get(member) ?? [] }),
    ...(volumes.has(member) && { splitVolumes: readVolumes(member) }),
  }));
  return records.reduce((sum, { names }) => sum + names.length, 0) > MAX_INSTANCES ? null : records;
}
