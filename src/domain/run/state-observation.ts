/**
 * Derives member states from a run's steps. For example, a step that waited until LXD was ready proves that the member
 * was online, as reliably as a probe. A step that was marked as done manually proves nothing. All functions are pure.
 */
import type { MemberName } from '../common/ids.ts';
import type { PlanStep } from '../plan/step.ts';
import type { Run, StepRecord } from './run.ts';
import type { MemberState } from '../cluster/member-state.ts';
import { changesMember, getStepTraits } from '../plan/step-table.ts';

export interface StateObservation {
  readonly member: MemberName;
  readonly state: MemberState;
  /** When the state was observed (ms UTC). */
  readonly at: number;
  /** The latest time at which the member was not yet in this state (ms UTC). */
  readonly since: number;
}

type ObservableRun = Pick<Run, 'plan' | 'steps' | 'startedAt' | 'createdAt'>;

/** Returns null if the step proves nothing about its member's state. `at` is when the step completed. */
export function getStateObservation(run: ObservableRun, step: PlanStep, at: number): StateObservation | null {
  const { member } = step;
  const state = getStepTraits(step.call.kind).proves;
  return state === undefined ? null : { member, state, at, since: Math.min(at, getLastUnchangedTime(run, step)) };
}

/** Lists the observations from all of the run's steps, oldest first. */
export function listStateObservations(run: ObservableRun): readonly StateObservation[] {
  return run.plan.stages
    .flatMap(({ steps }) => steps)
    .flatMap((step) => {
      const record = findStepRecord(run, step);
      if (record?.state !== 'done' || record.endedAt === null || record.takenBy !== undefined) return [];
      return getStateObservation(run, step, record.endedAt) ?? [];
    })
    .toSorted((a, b) => a.at - b.at);
}

/**
 * Returns the latest time at which the member still had its previous state: the start of the last step that changed it,
 * or else the start of the run. If that step was sent more than once, the effective attempt is unknown, so the start of
 * the run is used.
 */
function getLastUnchangedTime(run: ObservableRun, until: PlanStep): number {
  const began = run.startedAt ?? run.createdAt;
  const own = run.plan.stages.flatMap(({ steps }) => steps).filter(({ member }) => member === until.member);
  const stepsSoFar = own.slice(0, own.findIndex(({ id }) => id === until.id) + 1);
  const last = stepsSoFar.findLast((step) => changesMember(step));
  const record = last === undefined ? undefined : findStepRecord(run, last);
  return record?.attempts === 1 ? (record.startedAt ?? began) : began;
}

function findStepRecord(
  { steps }: ObservableRun,
  { id, member }: Pick<PlanStep, 'id' | 'member'>,
): StepRecord | undefined {
  return steps.find((one) => one.id === id && one.member === member);
}
