/**
 * Converts LXD's `nodes`, `schema`, `config` and `raft_nodes` tables into facts, whether they were read live or from
 * disk. A table with an unparsable row is rejected as a whole, because the omitted row could be the one that matters.
 */
import type { ClusterSettings, NodeRow, RaftNode, RowState } from '../../domain/observation/observation.ts';
import { clipText, parseCount } from './bytes.ts';
import type { Cell, ResultTable } from './tables.ts';
import { parseTime } from './times.ts';
import { normalizeAddress } from '../../domain/observation/cluster-address.ts';
import { SNAP_LXD, type Packaging } from '../../domain/observation/packaging.ts';

type Row = ReadonlyMap<string, Cell>;

function toRows(table: ResultTable): readonly Row[] {
  return table.rows.map((row) => new Map(table.columns.map((name, at) => [name, row[at] ?? null])));
}

function getCount(row: Row, column: string): number | null {
  const cell = row.get(column);
  return parseCount(cell === null || cell === undefined ? undefined : String(cell));
}

function getText(row: Row, column: string): string | null {
  const cell = row.get(column);
  return cell === null || cell === undefined ? null : clipText(String(cell));
}

/** LXD 5.0 and later have a `state` column (0 created, 1 pending, 2 evacuated). LXD 4.0 has `pending` (0 or 1). */
/** Incus 7 has two more states, during an evacuation and during a restore. */
const ROW_STATES: Readonly<Record<Packaging['product'], readonly RowState[]>> = {
  LXD: ['created', 'pending', 'evacuated'],
  Incus: ['created', 'pending', 'evacuated', 'evacuated', 'evacuated'],
};

function parseRowState(row: Row, product: Packaging['product']): RowState {
  if (row.has('state')) return ROW_STATES[product][getCount(row, 'state') ?? -1] ?? 'unknown';
  return (['created', 'pending'] as const)[getCount(row, 'pending') ?? -1] ?? 'unknown';
}

function toNodeRow(row: Row, product: Packaging['product']): NodeRow | null {
  const id = getCount(row, 'id');
  const schema = getCount(row, 'schema');
  const apiExtensions = getCount(row, 'api_extensions');
  const name = getText(row, 'name');
  const address = getText(row, 'address');
  if (id === null || schema === null || apiExtensions === null || name === null || address === null) return null;
  const heartbeatMs = parseTime(getText(row, 'heartbeat') ?? '');
  return {
    id,
    name,
    address: normalizeAddress(address),
    schema,
    apiExtensions,
    heartbeatMs,
    state: parseRowState(row, product),
  };
}

export function parseNodesTable(table: ResultTable, { product }: Packaging = SNAP_LXD): readonly NodeRow[] | null {
  const rows = toRows(table).map((row) => toNodeRow(row, product));
  const valid = rows.filter((row) => row !== null);
  return valid.length === rows.length ? valid : null;
}

/** Reads the result of `SELECT MAX(version)`. */
export function parseSchemaVersion(table: ResultTable | undefined): number | null {
  const row = table === undefined ? undefined : toRows(table)[0];
  return row === undefined ? null : getCount(row, 'version');
}

export function parseRaftTable(table: ResultTable): readonly RaftNode[] | null {
  const nodes = toRows(table).map((row): RaftNode | null => {
    const id = getCount(row, 'id');
    const address = getText(row, 'address');
    if (id === null || address === null) return null;
    const name = getText(row, 'name');
    const role = (['voter', 'stand-by', 'spare'] as const)[getCount(row, 'role') ?? -1] ?? 'unknown';
    return { id, address: normalizeAddress(address), name: name === '' ? null : name, role };
  });
  const valid = nodes.filter((node) => node !== null);
  return valid.length === nodes.length ? valid.toSorted((a, b) => a.id - b.id) : null;
}

export function parseConfigTable(table: ResultTable | undefined): ReadonlyMap<string, string> {
  const rows = table === undefined ? [] : toRows(table);
  return new Map(rows.map((row) => [getText(row, 'key') ?? '', getText(row, 'value') ?? '']));
}

export function toClusterSettings(config: ReadonlyMap<string, string>): ClusterSettings {
  return {
    offlineThresholdS: parseCount(config.get('cluster.offline_threshold')),
    healingThresholdS: parseCount(config.get('cluster.healing_threshold')),
    shutdownTimeoutMin: parseCount(config.get('core.shutdown_timeout')),
  };
}
