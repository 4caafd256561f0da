/**
 * Creates runs and changes their state. Each write function runs inside the caller's transaction. This module enforces
 * which runs may be open together, validates state transitions, and increments the revision of the run's cards on every
 * change.
 */
import type { ClusterName, MemberName, RunId } from '../../domain/common/ids.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { buildExpiryEntry } from '../../domain/run/expiry.ts';
import { transitionRun } from '../../domain/run/run-machine.ts';
import {
  findBlockingRun,
  isDeferred,
  isEnded,
  OPEN_STATES,
  type Run,
  type RunState,
  type RunSummary,
} from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { ActionRecord, DraftRun, StateChange, Store } from '../../ports/store.ts';
import { addEntryText } from '../../messages/entries.ts';
import { bumpIncidentCards, bumpRunCards, insertCard } from './cards.ts';
import type { Connection } from './connection.ts';
import { buildFilter, LIST } from './filter.ts';
import { openOrJoinIncident, threadUnderIncident } from './incidents.ts';
import { writeMeta } from './meta.ts';
import { insertRun, toNullableJson, requireRunRow, selectRuns } from './run-rows.ts';
import { insertEntries } from './timeline.ts';

/** SQL condition for an active run. It must match the condition of the partial index `run_active`. */
export const ACTIVE_RUN_CONDITION = `state IN (${OPEN_STATES.map((state) => `'${state}'`).join(',')})`;

function listOpenRuns(connection: Connection, cluster: ClusterName): readonly Run[] {
  return selectRuns(connection, `WHERE cluster = ? AND ${ACTIVE_RUN_CONDITION}`, cluster);
}

export function findActiveRunRow(connection: Connection, cluster: ClusterName): Run | null {
  const open = listOpenRuns(connection, cluster);
  return open.find((run) => !isDeferred(run)) ?? open.find(({ plan }) => plan.follows === undefined) ?? open[0] ?? null;
}

export function listRuns(connection: Connection, query: Parameters<Store['listRuns']>[0]): readonly Run[] {
  const { where, values } = buildFilter([
    ['cluster = ?', query.cluster],
    [`state IN ${LIST}`, query.states],
    ['started_at IS NOT NULL', query.order],
  ]);
  const order = `${query.order === 'start' ? 'started_at' : 'created_at'} DESC, ordinal DESC`;
  // Few runs are in most states. The plus sign keeps SQLite from searching all runs for them in the wanted order.
  const newest = `SELECT ordinal FROM run ${where} ORDER BY ${query.states === undefined ? '' : '+'}${order} LIMIT ?`;
  const tail = `WHERE ordinal IN (${newest}) ORDER BY ${order}`;
  return selectRuns(connection, tail, ...values, query.limit ?? -1);
}

export function listRunSummaries(
  connection: Connection,
  { clusters, limit }: Parameters<Store['listRunSummaries']>[0],
): readonly RunSummary[] {
  const sql = `SELECT id, cluster, strategy, state, incident, created_at AS createdAt,
      expires_at AS expiresAt, ended_at AS endedAt
    FROM run WHERE cluster IN ${LIST} ORDER BY created_at DESC, ordinal DESC LIMIT ?`;
  return connection.select<RunSummary>(sql).all(JSON.stringify(clusters), limit ?? -1);
}

export interface RunCount {
  readonly strategy: Run['strategy'];
  readonly state: RunState;
  readonly count: number;
}

/**
 * Counts runs by strategy and state. Archived runs are included, because monitoring systems treat a decreasing counter
 * as a reset.
 */
export function countRuns(connection: Connection): readonly RunCount[] {
  const sql = `SELECT strategy, state, sum(count) AS count FROM (
    SELECT strategy, state, 1 AS count FROM run
    UNION ALL SELECT value ->> 'strategy', value ->> 'state', value ->> 'count'
      FROM json_each((SELECT value FROM meta WHERE key = '${META_KEYS.archivedRunCounts}'))) GROUP BY strategy, state`;
  return connection.select<RunCount>(sql).all();
}

/**
 * Saves the counts of archived runs: the totals from before archiving (`before`) minus the runs that remain in the
 * database.
 */
export function saveArchivedCounts(connection: Connection, before: readonly RunCount[]): void {
  const remaining = connection
    .select<RunCount>('SELECT strategy, state, count(*) AS count FROM run GROUP BY strategy, state')
    .all();
  const countRemaining = ({ strategy, state }: RunCount): number =>
    remaining.find((one) => one.strategy === strategy && one.state === state)?.count ?? 0;
  const archived = before
    .map((one) => ({ ...one, count: one.count - countRemaining(one) }))
    .filter(({ count }) => count > 0);
  writeMeta(connection, META_KEYS.archivedRunCounts, JSON.stringify(archived));
}

export function insertDraftRun(
  connection: Connection,
  { run, incident, actions, cards, entries }: DraftRun,
): Result<Run, Run> {
  const request = {
    type: run.strategy,
    isScheduled: run.plan.startsAt !== undefined,
    at: run.createdAt,
    follows: run.plan.follows,
  };
  const blocking = findBlockingRun(listOpenRuns(connection, run.cluster), request);
  if (blocking !== null && !isEnded(run.state)) return err(blocking);
  const opened = incident === undefined ? null : openOrJoinIncident(connection, incident).incident;
  insertRun(connection, opened === null ? run : { ...run, incident: opened.id });
  insertActions(connection, actions);
  insertEntries(connection, entries, run.createdAt);
  for (const card of cards)
    insertCard(connection, opened === null ? card : threadUnderIncident(connection, opened.id, card));
  if (opened !== null) bumpIncidentCards(connection, opened.id);
  return ok(requireRunRow(connection, run.id));
}

export function changeRunState(connection: Connection, change: StateChange): Result<Run, Run> {
  const before = requireRunRow(connection, change.run);
  if (!change.from.includes(before.state)) return err(before);
  setRunState(connection, before, { to: change.to, at: change.at, explanation: change.explanation });
  if (change.countResume === true) connection.run('UPDATE run SET resumes = resumes + 1 WHERE id = ?', change.run);
  insertActions(connection, change.actions ?? []);
  insertEntries(connection, change.entries, change.at);
  return ok(requireRunRow(connection, change.run));
}

export interface NewRunState {
  readonly to: RunState;
  readonly at: number;
  readonly explanation: readonly RunEvent[] | null;
}

/**
 * Changes the run's state. An illegal transition is a bug and throws. `startedAt` and `endedAt` are never overwritten
 * once set.
 */
export function setRunState(connection: Connection, run: Run, { to, at, explanation }: NewRunState): void {
  const allowed = transitionRun(run.state, to);
  if (!allowed.ok) throw new Error(`run ${run.id} cannot transition from ${allowed.error.from} to ${allowed.error.to}`);
  const startedAt = run.startedAt ?? (to === 'running' ? at : null);
  const endedAt = run.endedAt ?? (isEnded(to) ? at : null);
  connection.run(
    'UPDATE run SET state = ?, explanation = NULL, says = ?, started_at = ?, ended_at = ? WHERE id = ?',
    to,
    toNullableJson(explanation),
    startedAt,
    endedAt,
    run.id,
  );
  bumpRunCards(connection, run.id);
}

export function expireDueRuns(connection: Connection, now: number): readonly Run[] {
  const due = selectRuns(connection, `WHERE state = 'awaiting-approval' AND expires_at <= ? ORDER BY ordinal`, now);
  return due.map((run) => {
    markExpired(connection, run, now);
    return requireRunRow(connection, run.id);
  });
}

export function markExpired(connection: Connection, run: Run, at: number): void {
  setRunState(connection, run, { to: 'expired', at, explanation: run.explanation });
  insertEntries(connection, [addEntryText(buildExpiryEntry(run))], at);
}

export function markAbortRequested(connection: Connection, input: Parameters<Store['requestAbort']>[0]): Run {
  const before = requireRunRow(connection, input.run);
  if (isEnded(before.state) || before.abortRequestedBy !== null) return before;
  connection.run('UPDATE run SET abort_requested_by = ? WHERE id = ?', input.by, input.run);
  bumpRunCards(connection, input.run);
  insertEntries(connection, input.entries, input.at);
  return requireRunRow(connection, input.run);
}

function insertActions(connection: Connection, actions: readonly Omit<ActionRecord, 'consumedAt'>[]): void {
  for (const action of actions) {
    connection.run(
      'INSERT INTO action (token_hash, kind, run, step, member, consumed_at) VALUES (?,?,?,?,?,NULL)',
      action.tokenHash,
      action.kind,
      action.run,
      action.step,
      action.member,
    );
  }
}

interface ActionRow {
  readonly token_hash: string;
  readonly kind: ActionRecord['kind'];
  readonly run: RunId;
  readonly step: string | null;
  readonly member: MemberName | null;
  readonly consumed_at: number | null;
}

export function findActionRow(connection: Connection, tokenHash: string): ActionRecord | null {
  const row = connection.select<ActionRow>('SELECT * FROM action WHERE token_hash = ?').get(tokenHash);
  if (row === undefined) return null;
  return {
    tokenHash: row.token_hash,
    kind: row.kind,
    run: row.run,
    step: row.step,
    member: row.member,
    consumedAt: row.consumed_at,
  };
}
