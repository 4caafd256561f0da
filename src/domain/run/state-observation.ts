/**
 * What the steps of a run prove of members: a step that waited until LXD was ready has seen that member serve, as well as a look would.
 * Pure. A step that somebody called done proves nothing.
 */
import type { MemberName } from '../common/ids.ts';
import type { PlanStep } from '../plan/step.ts';
import type { Run, StepRecord } from './run.ts';
import type { MemberState } from '../timeline/timeline.ts';
import { changesMember, verbOf, type Verbs } from '../plan/step-type.ts';

export interface Sighting {
  readonly member: MemberName;
  readonly state: MemberState;
  /** When it was seen, ms UTC. */
  readonly at: number;
  /** It was not so yet at this moment, ms UTC. */
  readonly since: number;
}

type Known = Pick<Run, 'plan' | 'steps' | 'startedAt' | 'createdAt'>;

/** Null where the step says nothing of what its member does. `at`: when it was done. */
export function sightingOf(verbs: Verbs, run: Known, step: PlanStep, at: number): Sighting | null {
  const { member } = step;
  const state = verbOf(verbs, step)?.proves;
  return state === undefined ? null : { member, state, at, since: Math.min(at, notYetAt(verbs, run, step)) };
}

/** Those of all its steps, oldest first. */
export function sightingsOf(verbs: Verbs, run: Known): readonly Sighting[] {
  return run.plan.stages
    .flatMap(({ steps }) => steps)
    .flatMap((step) => {
      const record = recordOf(run, step);
      if (record?.state !== 'done' || record.endedAt === null || record.takenBy !== undefined) return [];
      return sightingOf(verbs, run, step, record.endedAt) ?? [];
    })
    .toSorted((a, b) => a.at - b.at);
}

/**
 * A member goes on as it was until something is done to it, or, where nothing is, as it was when the run began. Of a step that was sent
 * more than once nobody knows which sending did it.
 */
function notYetAt(verbs: Verbs, run: Known, until: PlanStep): number {
  const began = run.startedAt ?? run.createdAt;
  const own = run.plan.stages.flatMap(({ steps }) => steps).filter(({ member }) => member === until.member);
  const upToIt = own.slice(0, own.findIndex(({ id }) => id === until.id) + 1);
  const last = upToIt.findLast((step) => changesMember(verbs, step));
  const record = last === undefined ? undefined : recordOf(run, last);
  return record?.attempts === 1 ? (record.startedAt ?? began) : began;
}

function recordOf({ steps }: Known, { id, member }: Pick<PlanStep, 'id' | 'member'>): StepRecord | undefined {
  return steps.find((one) => one.id === id && one.member === member);
}
