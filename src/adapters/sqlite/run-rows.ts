/**
 * Maps runs to and from database rows. Queried fields are columns, the plan and compiled scripts are JSON, and steps
 * and approvals have their own tables. Callers are responsible for validating state transitions.
 */
import type { RunType } from '../../domain/common/operation-names.ts';
import type { ClusterName, IncidentId, MemberName, RunId } from '../../domain/common/ids.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { StepNote } from '../../domain/timeline/run-details.ts';
import type { CompiledStep } from '../../domain/plan/step.ts';
import {
  type ApprovalRecord,
  isEnded,
  type Run,
  type RunState,
  type StepRecord,
  type StepState,
} from '../../domain/run/run.ts';
import type { Connection, RunBody } from './connection.ts';
import { parsePlan, serializePlan } from './plan-text.ts';

interface RunRow {
  readonly id: RunId;
  readonly cluster: ClusterName;
  readonly strategy: RunType;
  readonly state: RunState;
  readonly digest: string;
  readonly requested_by: string;
  readonly requester_described_as: string;
  readonly reason: string | null;
  readonly created_at: number;
  readonly expires_at: number;
  readonly started_at: number | null;
  readonly ended_at: number | null;
  readonly says: string | null;
  readonly resumes: number;
  readonly code_version: string;
  readonly incident: IncidentId | null;
  readonly abort_requested_by: string | null;
}

interface StepRow {
  readonly ordinal: number;
  readonly id: string;
  readonly member: MemberName;
  readonly state: StepState;
  readonly attempts: number;
  readonly started_at: number | null;
  readonly ended_at: number | null;
  readonly exit_code: number | null;
  readonly says: string | null;
  readonly output: string | null;
  readonly taken_by: string | null;
}

interface ApprovalRow {
  readonly by: string;
  readonly described_as: string;
  readonly at: number;
  readonly decision: ApprovalRecord['decision'];
  readonly reason: string | null;
}

const SELECT_RUN = `SELECT id, cluster, strategy, state, digest, requested_by, requester_described_as, reason, created_at,
  expires_at, started_at, ended_at, says, resumes, code_version, incident, abort_requested_by FROM run`;

export function findRunRow(connection: Connection, id: RunId): Run | null {
  const row = connection.select<RunRow>(`${SELECT_RUN} WHERE id = ?`).get(id);
  return row === undefined ? null : toRun(connection, row);
}

/** Loads a run that the caller knows to exist. A missing run is a bug and throws. */
export function requireRunRow(connection: Connection, id: RunId): Run {
  const run = findRunRow(connection, id);
  if (run === null) throw new Error(`no run ${id} in the database`);
  return run;
}

/** `tail` (WHERE, ORDER BY, LIMIT) must be static SQL from this folder, never user input. */
export function selectRuns(
  connection: Connection,
  tail: string,
  ...values: readonly (string | number | null)[]
): readonly Run[] {
  return connection
    .select<RunRow>(`${SELECT_RUN} ${tail}`)
    .all(...values)
    .map((row) => toRun(connection, row));
}

export function insertRun(connection: Connection, run: Run): void {
  connection.run(
    `INSERT INTO run (id, cluster, strategy, state, plan, compiled, digest, requested_by, requester_described_as, reason,
      created_at, expires_at, started_at, ended_at, says, resumes, code_version, incident, abort_requested_by)
      VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)`,
    run.id,
    run.cluster,
    run.strategy,
    run.state,
    serializePlan(run.plan),
    JSON.stringify(run.compiled),
    run.digest,
    run.requestedBy,
    run.requesterDescribedAs,
    run.reason,
    run.createdAt,
    run.expiresAt,
    run.startedAt,
    run.endedAt,
    toNullableJson(run.explanation),
    run.resumes,
    run.codeVersion,
    run.incident,
    run.abortRequestedBy,
  );
  for (const [ordinal, step] of run.steps.entries()) insertStep(connection, run.id, ordinal, step);
  for (const approval of run.approvals) insertApproval(connection, run.id, approval);
}

function insertStep(connection: Connection, run: RunId, ordinal: number, step: StepRecord): void {
  connection.run(
    `INSERT INTO step (run, ordinal, id, member, state, attempts, started_at, ended_at, exit_code, says, output, taken_by)
      VALUES (?,?,?,?,?,?,?,?,?,?,?,?)`,
    run,
    ordinal,
    step.id,
    step.member,
    step.state,
    step.attempts,
    step.startedAt,
    step.endedAt,
    step.exitCode,
    toNullableJson(step.note),
    step.output,
    step.takenBy ?? null,
  );
}

export function insertApproval(connection: Connection, run: RunId, record: ApprovalRecord): void {
  connection.run(
    `INSERT INTO approval (run, ordinal, by, described_as, at, decision, reason)
      VALUES (?, (SELECT count(*) FROM approval WHERE run = ?), ?, ?, ?, ?, ?)`,
    run,
    run,
    record.by,
    record.describedAs,
    record.at,
    record.decision,
    record.reason,
  );
}

/** Every write to a step must call this, or later reads of an open run would miss it. */
export function reloadStep(connection: Connection, run: RunId, id: string, member: MemberName): void {
  const cache = connection.getRunCache();
  const body = cache.get(run);
  const sql = 'SELECT * FROM step WHERE run = ? AND id = ? AND member = ?';
  const row = connection.select<StepRow>(sql).get(run, id, member);
  if (body === undefined || row === undefined) return;
  cache.set(run, { ...body, steps: body.steps.with(row.ordinal, toStep(row)) });
}

function readRunBody(connection: Connection, id: RunId): RunBody {
  const texts = connection.select<Record<'plan' | 'compiled', string>>('SELECT plan, compiled FROM run WHERE id = ?');
  const row = texts.get(id);
  if (row === undefined) throw new Error(`no run ${id} in the database`);
  return {
    plan: parsePlan(row.plan),
    compiled: fromJson<readonly CompiledStep[]>(row.compiled),
    steps: connection.select<StepRow>('SELECT * FROM step WHERE run = ? ORDER BY ordinal').all(id).map(toStep),
  };
}

function toRun(connection: Connection, row: RunRow): Run {
  const cache = connection.getRunCache();
  const body = cache.get(row.id) ?? readRunBody(connection, row.id);
  if (isEnded(row.state)) cache.delete(row.id);
  else cache.set(row.id, body);
  const approvals = connection.select<ApprovalRow>('SELECT * FROM approval WHERE run = ? ORDER BY ordinal').all(row.id);
  return {
    id: row.id,
    cluster: row.cluster,
    strategy: row.strategy,
    state: row.state,
    plan: body.plan,
    compiled: body.compiled,
    digest: row.digest,
    requestedBy: row.requested_by,
    requesterDescribedAs: row.requester_described_as,
    reason: row.reason,
    createdAt: row.created_at,
    expiresAt: row.expires_at,
    startedAt: row.started_at,
    endedAt: row.ended_at,
    approvals: approvals.map(toApproval),
    steps: body.steps,
    explanation: row.says === null ? null : fromJson<readonly RunEvent[]>(row.says),
    resumes: row.resumes,
    codeVersion: row.code_version,
    incident: row.incident,
    abortRequestedBy: row.abort_requested_by,
  };
}

/**
 * Parses JSON that Lockstep stored itself. The value is not validated, so manual edits to the database go undetected
 * here.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type that it stored
function fromJson<Stored>(text: string): Stored {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see above
  return JSON.parse(text) as Stored;
}

function toStep(row: StepRow): StepRecord {
  return {
    id: row.id,
    member: row.member,
    state: row.state,
    attempts: row.attempts,
    startedAt: row.started_at,
    endedAt: row.ended_at,
    exitCode: row.exit_code,
    note: row.says === null ? null : fromJson<StepNote>(row.says),
    output: row.output,
    ...(row.taken_by === null ? {} : { takenBy: row.taken_by }),
  };
}

export function toNullableJson(payload: StepNote | readonly RunEvent[] | null): string | null {
  return payload === null ? null : JSON.stringify(payload);
}

function toApproval(row: ApprovalRow): ApprovalRecord {
  return {
    by: row.by,
    describedAs: row.described_as,
    at: row.at,
    decision: row.decision,
    reason: row.reason,
  };
}
