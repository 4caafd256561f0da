/**
 * Records the progress of a run's steps: the intent to run a step before it is sent to a member, and the outcome
 * afterward. Each function runs inside the caller's transaction. A step can start only while its run is running, and
 * every step transition is validated.
 */
import { isSkipped } from '../../domain/run/steps.ts';
import type { MemberName, RunId } from '../../domain/common/ids.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { transitionStep } from '../../domain/run/run-machine.ts';
import type { Run, RunState, StepState } from '../../domain/run/run.ts';
import type { StepChange, Store } from '../../ports/store.ts';
import { bumpRunCards } from './cards.ts';
import type { Connection } from './connection.ts';
import { reloadStep, requireRunRow, toNullableJson } from './run-rows.ts';
import { insertEntries } from './timeline.ts';

export function writeStepIntent(
  connection: Connection,
  change: Parameters<Store['recordIntent']>[0],
): Result<Run, Run> {
  const sql = 'SELECT state, abort_requested_by AS by FROM run WHERE id = ?';
  const run = connection.select<{ readonly state: RunState; readonly by: string | null }>(sql).get(change.run);
  if (run?.state !== 'running')
    throw new Error(`run ${change.run} is ${run?.state ?? 'unknown'}, so no step can start`);
  checkTransition(connection, change, 'started');
  if (run.by !== null) return err(requireRunRow(connection, change.run));
  connection.run(
    `UPDATE step SET state = 'started', attempts = attempts + 1, started_at = ?, ended_at = NULL, exit_code = NULL,
      note = NULL, says = NULL, output = NULL, taken_by = NULL WHERE run = ? AND id = ? AND member = ?`,
    change.at,
    change.run,
    change.step,
    change.member,
  );
  return ok(finishStepChange(connection, change));
}

export function writeStepOutcome(connection: Connection, change: StepChange): Run {
  // A step can be skipped wherever it could start.
  checkTransition(connection, change, isSkipped(change) ? 'started' : change.state);
  connection.run(
    `UPDATE step SET state = ?, ended_at = ?, exit_code = ?, note = NULL, says = ?, output = ?, taken_by = ?
      WHERE run = ? AND id = ? AND member = ?`,
    change.state,
    change.at,
    change.exitCode,
    toNullableJson(change.note),
    change.output,
    change.takenBy ?? null,
    change.run,
    change.step,
    change.member,
  );
  return finishStepChange(connection, change);
}

function finishStepChange(connection: Connection, change: StepKey & Pick<StepChange, 'at' | 'entries'>): Run {
  reloadStep(connection, change.run, change.step, change.member);
  bumpRunCards(connection, change.run);
  insertEntries(connection, change.entries, change.at);
  return requireRunRow(connection, change.run);
}

interface StepKey {
  readonly run: RunId;
  readonly step: string;
  readonly member: MemberName;
}

function checkTransition(connection: Connection, { run, step, member }: StepKey, to: StepState): void {
  const sql = 'SELECT state FROM step WHERE run = ? AND id = ? AND member = ?';
  const found = connection.select<{ readonly state: StepState }>(sql).get(run, step, member);
  if (found === undefined) throw new Error(`run ${run} has no step ${step} on ${member}`);
  if (transitionStep(found.state, to).ok) return;
  throw new Error(`step ${step} on ${member} of run ${run} cannot transition from ${found.state} to ${to}`);
}
