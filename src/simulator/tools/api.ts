/**
 * The simulated LXD API on the Unix socket, shared by the fake curl, lxc and lxd. The daemon's phase determines whether
 * a request is answered, hangs, or ends with EOF. Connecting to the socket of a stopped service starts the service.
 */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { saveLocalDatabase } from '../model/local-database.ts';
import { formatNoLeaderError, getWording } from '../model/log-messages.ts';
import { canWrite } from '../model/raft.ts';
import { executeSql, SqlError, type SqlDatabase, type SqlResult } from '../model/sql.ts';
import type { Daemon } from '../model/types.ts';
import { startUnit } from '../model/unit.ts';
import { isUnavailable } from '../model/warnings.ts';
import { getGroup, logFromDaemon, requireBuild } from '../model/world.ts';
import { serveDisasterRecovery } from './disaster-api.ts';
import { serveEvacuation } from './evacuation-api.ts';
import { findListing } from './listings-api.ts';
import type { ToolContext } from './tool.ts';
import { listClusterMembers, buildServerInfo, setConfig } from './cluster-api.ts';
import { addWorkloadTables, isWorkloadQuery } from './workload.ts';

export interface ApiRequest {
  readonly method: string;
  readonly path: string;
  readonly body: string;
  readonly root: boolean;
}

export type ApiResult =
  | { readonly kind: 'response'; readonly status: number; readonly body: string }
  | { readonly kind: 'no-socket' }
  | { readonly kind: 'refused' }
  | { readonly kind: 'permission' }
  | { readonly kind: 'eof' };

export type PendingApiResult = () => ApiResult | null;

/** How long an online member tries to reach a leader before a request fails. */
const NO_LEADER_TIMEOUT_MS = 10_000;
/** The message that LXD logs, followed by a stack trace, if the global database is queried before LXD has opened it. */
const PANIC = 'http: panic serving @: runtime error: invalid memory address or nil pointer dereference';

function success(metadata: unknown): ApiResult {
  const body = { type: 'sync', status: 'Success', status_code: 200, operation: '', error_code: 0, error: '', metadata };
  return { kind: 'response', status: 200, body: `${JSON.stringify(body)}\n` };
}

function failure(status: number, error: string): ApiResult {
  return {
    kind: 'response',
    status,
    body: `${JSON.stringify({ type: 'error', status: '', status_code: 0, operation: '', error_code: status, error, metadata: null })}\n`,
  };
}

/** Opens a connection immediately and returns a function to poll for the result. */
export function sendApiRequest(context: ToolContext, apiRequest: ApiRequest): PendingApiResult {
  const { world, member } = context;
  const startedAt = world.state.now;
  let pid: number | null = null;
  let refusal: ApiResult | null = null;
  if (!member.socket.file) refusal = { kind: 'no-socket' };
  else if (!apiRequest.root) refusal = { kind: 'permission' };
  else if (!member.socket.active && member.daemon === null) refusal = { kind: 'refused' };
  // A stopped socket unit starts nothing, even if the daemon still answers on its file.
  else if (member.socket.active) startUnit(world, member);
  return () => {
    if (refusal !== null) return refusal;
    const { daemon } = member;
    if (pid === null) pid = daemon?.pid ?? null;
    if (pid === null) return null;
    if (daemon?.pid !== pid || (daemon.phase === 'stopping' && daemon.drain === undefined)) return { kind: 'eof' };
    if (!daemon.listening || daemon.frozen === true) return null;
    return serve(context, apiRequest, daemon, startedAt);
  };
}

function serve(context: ToolContext, apiRequest: ApiRequest, daemon: Daemon, startedAt: number): ApiResult | null {
  const [path = ''] = apiRequest.path.split('?');
  if (daemon.drain !== undefined && path !== '/internal/sql') {
    const { daemon: name } = getWording(context.member);
    const isRead = apiRequest.method === 'GET' && path !== '/internal/ready';
    return isRead ? servePublic(context, apiRequest, path, startedAt) : failure(503, `${name} is shutting down`);
  }
  if (path === '/internal/ready') {
    return daemon.phase === 'serving'
      ? success({})
      : failure(503, `${getWording(context.member).daemon} not ready yet`);
  }
  if (path === '/internal/sql') return serveSql(context, apiRequest.body, daemon, startedAt);
  if (daemon.phase !== 'serving')
    return path.startsWith('/internal') ? failure(503, `${getWording(context.member).daemon} setup in progress`) : null;
  return servePublic(context, apiRequest, path, startedAt);
}

function servePublic(context: ToolContext, apiRequest: ApiRequest, path: string, startedAt: number): ApiResult | null {
  const { world, member } = context;
  if (apiRequest.path === '/1.0' && apiRequest.method === 'GET') return success(buildServerInfo(context));
  if (!canWrite(world.state, member)) {
    if (world.state.now - startedAt < NO_LEADER_TIMEOUT_MS) return null;
    return failure(500, `Failed to begin transaction: context deadline exceeded`);
  }
  const answer = serveDisasterRecovery(context, apiRequest) ?? serveEvacuation(world, apiRequest);
  if (answer?.kind === 'pending') return null;
  if (answer !== null) return answer.kind === 'error' ? failure(answer.status, answer.error) : success(answer.metadata);
  if (path === '/1.0' && apiRequest.method === 'GET') return success(buildServerInfo(context));
  if (path === '/1.0' && (apiRequest.method === 'PATCH' || apiRequest.method === 'PUT')) {
    const configError = setConfig(context, apiRequest.body);
    return configError === null ? success({}) : failure(400, configError);
  }
  if (path === '/1.0/cluster/members' && apiRequest.method === 'GET') {
    return success(listClusterMembers(context));
  }
  const listed = listClusterMembers(context).find(
    (one) => decodeURI(path) === `/1.0/cluster/members/${one.server_name}`,
  );
  if (listed !== undefined) return success(listed);
  const listing = findListing(context, apiRequest.path);
  if (listing !== null) return success(listing);
  return serveResource(context, apiRequest.path) ?? failure(404, 'Not Found');
}

const POOL = 'storage-pools/local';
const RESOURCES = [POOL, 'networks/lxdbr0'];

/** As in a real cluster, only a request with a target returns a member's own status. */
function serveResource({ world: { state } }: ToolContext, url: string): ApiResult | null {
  const [path = '', query] = url.replace('/1.0/', '').split('?');
  const listed = RESOURCES.filter((one) => one.startsWith(`${path}/`));
  if (listed.length > 0) return success(listed.map((one) => `/1.0/${one}`));
  if (!RESOURCES.includes(path)) return null;
  const target = state.members.find(({ name }) => name === new URLSearchParams(query).get('target'));
  const isDown = target !== undefined && isUnavailable(state, target, path === POOL ? 'pool' : 'network');
  return success({ name: path.split('/')[1], status: isDown ? 'Unavailable' : 'Created' });
}

function serveSql(context: ToolContext, body: string, daemon: Daemon, startedAt: number): ApiResult | null {
  const { world, member } = context;
  const sqlRequest = parseSqlBody(body);
  if (sqlRequest === null) return failure(400, 'unexpected end of JSON input');
  if (sqlRequest.database === 'local') {
    return execute(member.local, sqlRequest.query, world.state.now, (changed) => {
      if (changed !== member.local) saveLocalDatabase(world, member, changed);
    });
  }
  const build = requireBuild(world.state, daemon.revision);
  const hasHandle =
    daemon.drain !== undefined ||
    daemon.phase === 'serving' ||
    daemon.phase === 'aligned' ||
    (daemon.phase === 'waiting' && !build.hasFix);
  if (!hasHandle) {
    logFromDaemon(world, member, PANIC);
    return { kind: 'eof' };
  }
  if (!canWrite(world.state, member)) {
    return world.state.now - startedAt < NO_LEADER_TIMEOUT_MS ? null : failure(500, formatNoLeaderError(member));
  }
  const group = getGroup(world.state, member);
  if (isWorkloadQuery(sqlRequest.query)) {
    return execute(addWorkloadTables(world.state, group.database), sqlRequest.query, world.state.now, () => undefined);
  }
  if (world.state.transaction !== null) return null;
  return execute(group.database, sqlRequest.query, world.state.now, (changed) => {
    group.database = changed;
  });
}

function parseSqlBody(body: string): { database: string; query: string } | null {
  const value = parseJson(body);
  if (!isRecord(value)) return null;
  const { database, query } = value;
  return typeof database === 'string' && typeof query === 'string' ? { database, query } : null;
}

/** Runs each statement in its own transaction, as LXD does, so the statements before an error stay committed. */
function execute(
  database: SqlDatabase,
  query: string,
  nowMs: number,
  commit: (changed: SqlDatabase) => void,
): ApiResult {
  let current = database;
  const results: SqlResult[] = [];
  for (const statement of query.split(';').filter((text) => text.trim() !== '')) {
    try {
      const run = executeSql(current, statement, nowMs);
      current = run.database;
      commit(current);
      results.push(...run.results);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return failure(500, `Failed to execute query: ${error.message}`);
    }
  }
  return toSqlResponse(results);
}

function toSqlResponse(results: readonly SqlResult[]): ApiResult {
  return success({
    Results: results.map(({ kind, columns, rows, rowsAffected }) => ({
      type: kind,
      columns: kind === 'select' ? columns : null,
      rows: kind === 'select' ? rows : null,
      rows_affected: rowsAffected,
    })),
  });
}
