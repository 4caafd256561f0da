/** Joins a run's planned steps with their current records, and computes the run's progress through its stages. */
import { indexBy } from '../common/group-by.ts';
import type { PlanStage, PlanStep } from '../plan/step.ts';
import type { Run, StepRecord, StepState } from './run.ts';
import { getStepTraits } from '../plan/step-table.ts';
import type { StepKind } from '../plan/step-kinds.ts';
import type { MemberNote, StepNote } from '../timeline/run-details.ts';
import type { MemberName } from '../common/ids.ts';

/**
 * A planned step with its execution record. The record is a snapshot: each write to Lockstep's database returns a new
 * run with new records.
 */
export interface RunStep extends PlanStep {
  /** `id@member`, unique within a run. */
  readonly key: string;
  readonly stage: PlanStage;
  readonly record: StepRecord;
}

/** The records change with each write, and are asked for many times in between. */
const JOINED = new WeakMap<Run['steps'], { readonly plan: Run['plan']; readonly steps: readonly RunStep[] }>();
const BY_STAGE = new WeakMap<Run['steps'], ReadonlyMap<string, readonly StepRecord[]>>();

/** Lists the run's steps in plan order, without those that it has skipped. */
export function listRunSteps(run: Run): readonly RunStep[] {
  const known = JOINED.get(run.steps);
  const steps = known?.plan === run.plan ? known.steps : joinSteps(run);
  JOINED.set(run.steps, { plan: run.plan, steps });
  return steps;
}

function joinSteps(run: Run): readonly RunStep[] {
  const records = new Map(run.steps.map((record) => [getStepKey(record), record]));
  return run.plan.stages.flatMap((stage) =>
    stage.steps.flatMap((step) => {
      const key = getStepKey(step);
      const record = records.get(key);
      if (record === undefined) throw new Error(`run ${run.id} has no record for step ${key}`);
      return isSkipped(record) ? [] : [{ key, stage, record, ...step }];
    }),
  );
}

/** A skipped step is stored as done. */
export function isSkipped({ note }: Pick<StepRecord, 'note'>): boolean {
  return note?.code === 'skipped';
}

/** Splits the note of a step that has called other members into theirs. Returns null for any other step. */
export function splitNote(note: StepNote | null): readonly MemberNote[] | null {
  if (note?.code !== 'limit') return note?.calls ?? null;
  return note.last.calls?.map((call) => ({ ...call, note: { ...note, last: call.note } })) ?? null;
}

/** A step's ID consists of the stage number and the step kind. */
export function getStepKind({ id }: Pick<StepRecord, 'id'>): string {
  return id.replace(/^\d+-/, '');
}

function getStepKey({ id, member }: Pick<PlanStep, 'id' | 'member'>): string {
  return `${id}@${member}`;
}

/**
 * A step without its record, which every write to Lockstep's database makes stale. Read the record from the run that
 * the write returned.
 */
export type Step = Omit<RunStep, 'record'>;

export function requireStepRecord(run: Run, step: Step): StepRecord {
  const found = run.steps.find(({ id, member }) => id === step.id && member === step.member);
  if (found === undefined) throw new Error(`run ${run.id} has no record for step ${step.key}`);
  return found;
}

/** Whether any attempt of the step may have run. False if it was never sent, or if the member rejected every attempt. */
export function mayHaveRun({ attempts, state, note }: StepRecord): boolean {
  return attempts > 0 && !(state === 'failed' && note?.code === 'rejected' && note.hasNeverRun);
}

/** Like `mayHaveRun`, but also false for a step that never reached its member, or refused before it changed anything. */
export function mayHaveTakenEffect(record: StepRecord): boolean {
  const { state, note, attempts } = record;
  const wasRefused = attempts === 1 && note?.code === 'answer' && note.status === 'refused';
  const wasNeverSent = note?.code === 'not-sent' && note.wasSentEarlier !== true;
  return mayHaveRun(record) && !(state === 'failed' && (wasRefused || wasNeverSent));
}

/** Lists the members on which a step of one of these kinds may have taken effect. */
export function listAffectedMembers(run: Run, ...kinds: readonly StepKind[]): readonly MemberName[] {
  return listRunSteps(run)
    .filter(({ call, record }) => kinds.includes(call.kind) && mayHaveTakenEffect(record))
    .map(({ member }) => member);
}

/** Returns the index of the first unfinished stage, or the number of stages if all are done. */
export function getCurrentStageIndex(run: Run): number {
  const open = run.plan.stages.findIndex((stage) => getWorstStepState(listStageRecords(run, stage)) !== 'done');
  return open === -1 ? run.plan.stages.length : open;
}

export function listStageRecords(run: Run, stage: PlanStage): readonly StepRecord[] {
  const byId = BY_STAGE.get(run.steps) ?? indexBy(run.steps, ({ id }) => id);
  BY_STAGE.set(run.steps, byId);
  return [...new Set(stage.steps.map(({ id }) => id))].flatMap((id) => byId.get(id) ?? []);
}

export const STEP_STATES_WORST_FIRST = ['unknown', 'failed', 'started', 'pending', 'done'] as const;

export function getWorstStepState(steps: readonly StepRecord[]): StepState {
  return STEP_STATES_WORST_FIRST.find((state) => steps.some((step) => step.state === state)) ?? 'pending';
}

/**
 * Returns when the run saw LXD become ready for the last time in its plan, or null if it has not yet. A step that someone
 * marked as done proves nothing.
 */
export function findDaemonBackTime(run: Run): number | null {
  const waits = run.plan.stages.findLast(({ steps }) => steps.some(({ call }) => call.kind === 'await-ready'));
  if (waits === undefined) return null;
  const records = listStageRecords(run, waits);
  if (!records.every(({ state, note }) => state === 'done' && note?.code !== 'word')) return null;
  return Math.max(0, ...records.map(({ endedAt }) => endedAt ?? 0));
}

/** Whether only cleanup and verification remain of a running run. */
export function isDaemonBack(run: Run): boolean {
  return run.state === 'running' && findDaemonBackTime(run) !== null;
}

/** Returns the step that has seen the member's daemon ready after this step. */
export function findReturn(steps: readonly RunStep[], step: RunStep): RunStep | undefined {
  return steps
    .slice(steps.indexOf(step))
    .find(
      ({ call, member, record }) =>
        member === step.member &&
        (call.kind === 'await-ready' || call.kind === 'await-online') &&
        record.state === 'done',
    );
}

/** Lists the members whose daemon or host the run has taken down, and has not seen ready since. */
export function listInterruptedMembers(run: Run): readonly MemberName[] {
  const steps = listRunSteps(run);
  const stops = steps.filter(({ call, record }) => {
    const { disrupts } = getStepTraits(call.kind);
    return mayHaveRun(record) && disrupts !== undefined && disrupts !== 'instances';
  });
  return [...new Set(stops.filter((step) => findReturn(steps, step) === undefined).map(({ member }) => member))];
}

/** Whether the step is known to have done its work itself. After a lost connection, `already` confirms an earlier attempt. */
export function hasActed({ state, takenBy, note, attempts }: StepRecord): boolean {
  const foundItDone = attempts <= 1 && note?.code === 'answer' && note.status === 'already';
  return state === 'done' && takenBy === undefined && !foundItDone;
}
