/**
 * Parses LXD's warnings, storage pools and networks. The probe's query covers the whole cluster, and only the rows that
 * concern the probed member are kept. The database never marks a pool or network as unavailable: LXD raises a warning
 * instead, and resolves it once the pool or network works.
 */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { memoizeLast } from '../../domain/common/memoize-last.ts';
import { ok } from '../../domain/common/result.ts';
import type { LxdWarning, ResourceFacts } from '../../domain/observation/observation.ts';
import { clipText, parseCount } from './bytes.ts';
import { getPartText, unparsable, type Parsed, type ProbeParts } from './part.ts';
import { parseAsciiTables, parseSqlJson, type Cell } from './tables.ts';

const parseSharedTables = memoizeLast(parseSqlJson);

export interface MemberResources {
  readonly warnings: readonly LxdWarning[];
  readonly pools: readonly ResourceFacts[];
  readonly networks: readonly ResourceFacts[];
}

const COLUMNS = ['kind', 'member', 'project', 'name', 'state', 'type', 'count', 'seen', 'message', 'source'] as const;
type Row = Readonly<Record<(typeof COLUMNS)[number], string>>;

/** The numbers are those of canonical/lxd, lxd/db/warningtype. */
const WARNING_TYPES: ReadonlyMap<string, LxdWarning['type']> = new Map([
  ['13', 'time-skew'],
  ['20', 'network-unavailable'],
  ['21', 'offline-member'],
  ['22', 'autostart-failed'],
  ['23', 'vms-unsupported'],
  ['24', 'pool-unavailable'],
  ['25', 'certificate-update-failed'],
  ['26', 'oidc-unavailable'],
]);
const ACKNOWLEDGED = '2';
const OVN_NETWORK_TYPE = '3';
const RESOURCE_STATES = ['pending', 'created', 'errored'] as const;

function toRow(cells: readonly Cell[]): Row {
  const [kind, member, project, name, state, type, count, seen, message, source] = cells;
  const text = (cell: Cell | undefined): string => clipText(String(cell ?? ''));
  return {
    kind: text(kind),
    member: text(member),
    project: text(project),
    name: text(name),
    state: text(state),
    type: text(type),
    count: text(count),
    seen: text(seen),
    message: text(message),
    source: text(source),
  };
}

function toWarning(row: Row): LxdWarning {
  const seenS = parseCount(row.seen);
  return {
    type: WARNING_TYPES.get(row.type) ?? 'other',
    entity: row.name === '' ? null : row.name,
    project: row.project === '' ? null : row.project,
    isAcknowledged: row.state === ACKNOWLEDGED,
    count: parseCount(row.count) ?? 0,
    lastSeenAt: seenS === null ? null : seenS * 1000,
    message: row.message,
  };
}

function getResourceKey({ project, name }: Row): string {
  return `${project}/${name}`;
}

function listResources(rows: readonly Row[], kind: 'pool' | 'network'): readonly ResourceFacts[] {
  const failures = new Map(
    rows
      .filter((row) => row.kind === 'warning' && WARNING_TYPES.get(row.type) === `${kind}-unavailable`)
      .map((row) => [getResourceKey(row), row]),
  );
  const errored = new Set(
    rows.filter((row) => row.kind === kind && row.member === '' && row.state === '2').map(getResourceKey),
  );
  // The member's own row replaces the cluster-wide one.
  const ordered = rows.filter((row) => row.kind === kind).toSorted((a, b) => a.member.length - b.member.length);
  return [...new Map(ordered.map((row) => [getResourceKey(row), row]))].map(([key, row]) => {
    const failure = failures.get(key);
    const source = failure?.source ?? '';
    return {
      name: row.name,
      project: kind === 'pool' ? null : row.project,
      state: failure === undefined ? (RESOURCE_STATES[parseCount(row.state) ?? -1] ?? 'unknown') : 'unavailable',
      error: failure?.message ?? null,
      ...(row.member !== '' && errored.has(key) ? { hasFailed: true } : {}),
      ...(kind === 'pool' ? { driver: row.type } : {}),
      ...(kind === 'network' && row.type === OVN_NETWORK_TYPE ? { isOvn: true } : {}),
      ...(source === '' ? {} : { source }),
    };
  });
}

function findErrorText(text: string): string {
  const response = parseJson(text);
  return isRecord(response) && typeof response['error'] === 'string' ? response['error'] : text;
}

/**
 * The parsed value is undefined if the probe did not send the query, or if LXD is too old to have warnings (4.0).
 * `member` is the member's name in the cluster, or null if it is not known.
 */
export function parseResources(parts: ProbeParts, member: string | null): Parsed<MemberResources | undefined> {
  const name = parts.has('resources-text') ? 'resources-text' : 'resources';
  if (!parts.has(name)) return ok(undefined);
  const text = getPartText(parts, name, [0, 1]);
  if (!text.ok) return text;
  const [table] = (name === 'resources' ? parseSharedTables(text.value) : parseAsciiTables(text.value)) ?? [];
  if (table === undefined && /no such table: warnings/.test(text.value)) return ok(undefined);
  if (table?.columns.join() !== COLUMNS.join() || member === null) return unparsable(name, findErrorText(text.value));
  const rows = table.rows.map(toRow).filter((row) => row.member === '' || row.member === member);
  return ok({
    warnings: rows.filter((row) => row.kind === 'warning').map(toWarning),
    pools: listResources(rows, 'pool'),
    networks: listResources(rows, 'network'),
  });
}
