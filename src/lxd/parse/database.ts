/**
 * Parses one member's LXD databases from a probe's output. The tables come from the running daemon, as JSON (curl) or
 * as ASCII tables (`lxd sql`), or otherwise from a copy of the files on disk. The result records the source and what
 * could not be read.
 */
import type { ClusterSettings, FailedPart, NodesTable, RaftNode } from '../../domain/observation/observation.ts';
import { decodeText, parseCount } from './bytes.ts';
import { parseConfigTable, parseNodesTable, parseRaftTable, toClusterSettings, parseSchemaVersion } from './nodes.ts';
import { failedPart, getPartText, type ProbeParts } from './part.ts';
import { parseCsv, parseAsciiTables, parseSqlJson, type ResultTable } from './tables.ts';
import { PROBE_READ_ERRORS } from '../../messages/probe-errors.ts';
import { memoizeLast } from '../../domain/common/memoize-last.ts';
import { normalizeAddress } from '../../domain/observation/cluster-address.ts';
import { parsePackaging } from './packaging.ts';

export interface DatabaseFacts {
  readonly nodes: NodesTable | null;
  readonly settings: ClusterSettings | null;
  readonly raft: readonly RaftNode[] | null;
  /** `cluster.https_address` from the local database. Null if it is not set, undefined if the database was not read. */
  readonly clusterAddress: string | null | undefined;
  readonly localSchema: number | null;
  readonly failed: readonly FailedPart[];
}

const parseSharedTables = memoizeLast(parseSqlJson);
const parseSharedNodes = memoizeLast(parseNodesTable);

function parseLiveTables(parts: ProbeParts, name: 'global' | 'local'): readonly ResultTable[] | null {
  const json = parts.get(name);
  if (json !== undefined) return (name === 'global' ? parseSharedTables : parseSqlJson)(decodeText(json.bytes));
  const boxes = parts.get(`${name}-text`);
  return boxes === undefined || boxes.code !== 0 ? null : parseAsciiTables(decodeText(boxes.bytes));
}

/**
 * Parses a table that was read from disk. An empty result has no CSV header and yields undefined; for `config` this
 * means that nothing is set.
 */
function parseDiskTable(parts: ProbeParts, name: string): ResultTable | undefined {
  const part = parts.get(name);
  return part === undefined ? undefined : (parseCsv(decodeText(part.bytes)) ?? undefined);
}

/**
 * Returns the modification time in ms of the newest database dump file, or null if the files changed while the probe
 * copied them.
 */
function parseDumpTime(parts: ProbeParts, name: string): number | null {
  const text = getPartText(parts, name);
  if (!text.ok) return null;
  const lines = text.value.trim().split('\n');
  const half = lines.length / 2;
  if (lines.slice(0, half).join('\n') !== lines.slice(half).join('\n')) return null;
  const times = lines.slice(0, half).map((line) => parseCount(/ (\d{1,12})(?:[.,]\d+)?$/.exec(line)?.[1]));
  return times.includes(null) || times.length === 0 ? null : Math.max(...times.map((time) => (time ?? 0) * 1000));
}

function parseDiskNodes(parts: ProbeParts): Pick<DatabaseFacts, 'nodes' | 'settings' | 'failed'> {
  const withoutNodes = (failed: FailedPart): Pick<DatabaseFacts, 'nodes' | 'settings' | 'failed'> => ({
    nodes: null,
    settings: null,
    failed: [failed],
  });
  const missing = parts.get('disk');
  if (missing !== undefined) return withoutNodes(failedPart('nodes', 'command-missing', PROBE_READ_ERRORS.noSqlite()));
  const stat = getPartText(parts, 'stat-db.bin');
  if (!stat.ok) return withoutNodes(failedPart('nodes', stat.error.reason, PROBE_READ_ERRORS.noDump(stat.error.text)));
  const at = parseDumpTime(parts, 'stat-db.bin');
  if (at === null) return withoutNodes(failedPart('nodes', 'failed', PROBE_READ_ERRORS.dumpChanged()));
  const table = parseDiskTable(parts, 'disk-nodes');
  const rows = table === undefined ? null : parseNodesTable(table, parsePackaging(parts));
  if (rows === null || rows.length === 0) {
    const sqlite = getPartText(parts, 'sqlite-db.bin');
    return withoutNodes(
      sqlite.ok ? failedPart('nodes', 'unparsable', PROBE_READ_ERRORS.dumpEmpty()) : { ...sqlite.error, part: 'nodes' },
    );
  }
  const databaseSchema = parseSchemaVersion(parseDiskTable(parts, 'disk-schema'));
  const settings = toClusterSettings(parseConfigTable(parseDiskTable(parts, 'disk-settings')));
  return { nodes: { source: 'disk', at, rows, databaseSchema }, settings, failed: [] };
}

function parseGlobalDatabase(parts: ProbeParts, at: number): Pick<DatabaseFacts, 'nodes' | 'settings' | 'failed'> {
  const [nodes, schema, settings] = parseLiveTables(parts, 'global') ?? [];
  const rows = nodes === undefined ? null : parseSharedNodes(nodes, parsePackaging(parts));
  if (rows === null) return parseDiskNodes(parts);
  return {
    nodes: { source: 'live', at, rows, databaseSchema: parseSchemaVersion(schema) },
    settings: settings === undefined ? null : toClusterSettings(parseConfigTable(settings)),
    failed: [],
  };
}

function parseLocalDatabase(parts: ProbeParts): Pick<DatabaseFacts, 'raft' | 'clusterAddress' | 'localSchema'> {
  const live = parseLiveTables(parts, 'local');
  const disk = ['sqlite-local.db', 'disk-raft', 'disk-address'].every((name) => parts.get(name)?.code === 0);
  const raft = live?.[0] ?? parseDiskTable(parts, 'disk-raft');
  const wasRead = live !== null || disk;
  const address = parseConfigTable(live === null ? parseDiskTable(parts, 'disk-address') : live[2]).get(
    'cluster.https_address',
  );
  return {
    raft: raft === undefined ? (wasRead ? [] : null) : parseRaftTable(raft),
    clusterAddress: wasRead ? normalizeAddress(address ?? '') || null : undefined,
    localSchema: parseSchemaVersion(live === null ? parseDiskTable(parts, 'disk-local-schema') : live[1]),
  };
}

/**
 * Reports that a ready daemon did not answer the global database query. Such a daemon has lost quorum, even if it has
 * not logged that yet.
 */
function globalQueryFailure(parts: ProbeParts): FailedPart {
  const timedOut = parts.get('http')?.code === 28;
  return failedPart('global', timedOut ? 'timed-out' : 'failed', PROBE_READ_ERRORS.databaseUnresponsive());
}

/** `at` is the start of the probe on Lockstep's clock. `ready` is whether the daemon reported that it is ready. */
export function parseDatabases(parts: ProbeParts, at: number, ready: boolean): DatabaseFacts {
  const facts = parseGlobalDatabase(parts, at);
  const failed = ready && facts.nodes?.source !== 'live' ? [globalQueryFailure(parts), ...facts.failed] : facts.failed;
  return { ...facts, failed, ...parseLocalDatabase(parts) };
}
