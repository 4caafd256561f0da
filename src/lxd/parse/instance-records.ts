/** Parses where the cluster database records its instances, and which members are changing that. */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { memoizeLast } from '../../domain/common/memoize-last.ts';
import { isAtLeast } from '../../domain/observation/release.ts';
import { splitLines } from './bytes.ts';
import { failedPart, getPartText, type ProbeParts } from './part.ts';
import type { ApiFacts, FailedPart, InstanceRecords, InstanceVolume } from '../../domain/observation/observation.ts';
import { parseAsciiTables, parseSqlJson, type ResultTable } from './tables.ts';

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

/** One member's rows of the query, by their kind. */
type MemberLists = ReadonlyMap<string, string>;

function readList(lists: MemberLists | undefined, kind: string, separator: string): readonly string[] {
  return (lists?.get(kind) ?? '').split(separator).filter((item) => item !== '');
}

/** Only the member itself knows its leftover operations and the contents of its volumes. */
interface OwnReadings {
  readonly rows: OperationRows | null;
  readonly volumes: readonly string[];
}

function toRecords(member: string, lists: MemberLists, version: string | null, own?: OwnReadings): InstanceRecords {
  const rows = own?.rows ?? {
    types: readList(lists, 'operations', ',').map(Number),
    oldest: parseOldest(readList(lists, 'oldest', ',')),
  };
  const overridden = readList(lists, 'overridden', '/');
  return {
    member,
    names: readList(lists, 'instances', '/'),
    ...describeOperations(rows, [...MIGRATIONS, ...listMemberOperations(version)]),
    ...(lists.has('stopped') && { stopped: readList(lists, 'stopped', '/') }),
    ...(overridden.length > 0 && { overridden }),
    ...(lists.has('volumes') && { splitVolumes: parseVolumes(readList(lists, 'volumes', ' '), new Set(own?.volumes)) }),
  };
}

function groupLists({ rows }: ResultTable): ReadonlyMap<string, MemberLists> {
  const members = rows.filter(([kind]) => kind === 'instances').map(([, member]) => String(member));
  const lists = new Map(members.map((member) => [member, new Map<string, string>()]));
  for (const [kind, member, list] of rows) lists.get(String(member))?.set(String(kind), String(list ?? ''));
  return lists;
}

const parseSharedRecords = memoizeLast((text: string, parseTables: typeof parseSqlJson, version: string | null) => {
  const [table] = parseTables(text) ?? [];
  if (table?.columns.join() !== 'kind,member,list') return null;
  const lists = groupLists(table);
  const records = [...lists].map(([member, own]) => toRecords(member, own, version));
  return records.reduce((sum, { names }) => sum + names.length, 0) > MAX_INSTANCES ? null : { lists, records };
});

/** Returns null if the records were not read in full. `api` is the answer of the daemon that read them. */
export function parseInstanceRecords(
  parts: ProbeParts,
  version: string | null,
  api: ApiFacts | null,
): readonly InstanceRecords[] | null {
  const text = getPartText(parts, parts.has('records') ? 'records' : 'records-text');
  const parseTables = parts.has('records') ? parseSqlJson : parseAsciiTables;
  const shared = text.ok ? parseSharedRecords(text.value, parseTables, version) : null;
  if (shared === null) return null;
  const lists = shared.lists.get(api?.serverName ?? '');
  if (api === null || lists === undefined) return shared.records;
  const [known, contents] = [parseKnownIds(parts, version), getPartText(parts, 'volumes')];
  const own = {
    rows: known === null ? null : dropLeftovers(readList(lists, 'unfinished', ','), known, api),
    volumes: contents.ok ? splitLines(contents.value) : [],
  };
  return shared.records.map((records) =>
    records.member === api.serverName ? toRecords(records.member, lists, version, own) : records,
  );
}
