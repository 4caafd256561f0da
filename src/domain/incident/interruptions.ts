/**
 * Measures which instances a run's evacuations and restores have interrupted, from the run's own probes. The step's times
 * bound the stop, and the age of the next process gives the start. Times are epoch ms.
 *
 * Invariant: a process that has ended counts only if such a step was working on its member since the previous probe.
 */
import {
  groupCopies,
  type InstanceCopy,
  type Placement,
  readPlacement,
  toInstanceLabel,
  toProcessName,
} from '../cluster/instances.ts';
import { endStretch, type OwnedInstance, type Span, takeInstances } from './instance-downtime.ts';
import { type AffectedInstance, mayBeStopped } from '../observation/known-problems.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { Plan } from '../plan/plan.ts';
import { listPlannedInstances } from '../plan/planned-instances.ts';
import { isEnded, type Run } from '../run/run.ts';
import { listRunSteps, type RunStep } from '../run/steps.ts';

interface Process {
  readonly name: string;
  readonly member: string;
  readonly pid: number;
}

export interface Interruptions {
  /** When the previous probe began. */
  readonly probedAt: number;
  /** As of the last probe that read their host. */
  readonly running: readonly Process[];
  readonly instances: readonly OwnedInstance[];
  /** The instances that users have stopped during the run, and that have not run since. */
  readonly stoppedByUsers: readonly string[];
}

export function movesInstances({ stages }: Plan): boolean {
  return stages.some(({ steps }) => steps.some(({ call }) => call.kind === 'evacuate' || call.kind === 'restore'));
}

interface Survey {
  readonly observation: ClusterObservation;
  readonly copies: ReturnType<typeof groupCopies>;
  readonly placement: Placement;
  /** The hosts whose processes were read. */
  readonly read: ReadonlySet<string>;
  /** Whether the plan moves the instance live, for the instances that it knows. */
  readonly isLive: ReadonlyMap<string, boolean>;
  /** The steps that have worked since the previous probe. */
  readonly steps: readonly RunStep[];
}

export function advanceInterruptions(before: Interruptions, run: Run, observation: ClusterObservation): Interruptions {
  const steps = listRunSteps(run).filter(
    ({ call, record }) =>
      (call.kind === 'evacuate' || call.kind === 'restore') &&
      record.startedAt !== null &&
      (record.endedAt ?? Infinity) >= before.probedAt,
  );
  const { members } = observation;
  const survey: Survey = {
    observation,
    copies: groupCopies(members),
    placement: readPlacement(members),
    read: new Set(members.flatMap(({ member, facts }) => (facts?.instances ? member : []))),
    isLive: mapLiveMoves(run.plan),
    steps,
  };
  const stopped = before.running.flatMap((process) => findStop(process, survey) ?? []);
  const stoppedNames = new Set(stopped.map(({ name }) => name));
  const unread = before.running.filter(({ name, member }) => !survey.read.has(member) && !stoppedNames.has(name));
  const instances = takeInstances(before.instances, stopped).map((each) =>
    endInterruption(each, survey, before.probedAt),
  );
  const running = [...survey.copies.values()].flat().map(({ name, member, pid }) => ({ name, member, pid }));
  const uninterrupted = before.running.filter(({ name }) => !stoppedNames.has(name));
  const stoppedByUsers = [...before.stoppedByUsers, ...listUserStops(uninterrupted, survey)].filter(
    (name) => !survey.copies.has(name),
  );
  return { probedAt: observation.startedAt, running: [...unread, ...running], instances, stoppedByUsers };
}

/** A step that has failed may have stopped an instance without naming it. */
function listUserStops(processes: readonly Process[], { steps, read, placement }: Survey): readonly string[] {
  if (steps.some(({ record }) => record.state !== 'done' || record.takenBy !== undefined)) return [];
  return processes.flatMap(({ name, member }) => (read.has(member) && placement.stopped?.has(name) ? name : []));
}

function findStop(process: Process, survey: Survey): AffectedInstance | null {
  const { observation, copies, isLive, steps } = survey;
  const { name, member } = process;
  const now = copies.get(name) ?? [];
  if (now.some((copy) => copy.member === member && copy.pid === process.pid)) return null;
  const [copy] = now;
  const step = steps.find((each) => hasStopped(each, process, copy, survey));
  const hasMoved = copy !== undefined && copy.member !== member;
  if (step === undefined || (hasMoved && isLive.get(name) === true)) return null;
  const { startedAt, endedAt } = step.record;
  return {
    name,
    member,
    // A virtual machine that the plan does not know may have been moved live.
    condition: hasMoved && copy.isVm === true && !isLive.has(name) ? 'unknown' : 'down',
    after: startedAt ?? undefined,
    since: Math.min(endedAt ?? observation.endedAt, observation.endedAt - (copy?.ageMs ?? 0)),
  };
}

/** A step names the instances that users have changed meanwhile, and after a failure those that it has left stopped. */
function hasStopped(step: RunStep, { name, member }: Process, copy: InstanceCopy | undefined, survey: Survey): boolean {
  const { note, state } = step.record;
  const isNamedAs = (key: string): boolean =>
    note?.code === 'answer' && note.values[key]?.split(',').includes(toInstanceLabel(name)) === true;
  if (isNamedAs('changed')) return false;
  if (step.call.kind === 'restore')
    return copy === undefined ? isNamedAs('stopped') : copy.member === step.member && member !== step.member;
  if (step.member !== member) return false;
  if (copy !== undefined || isNamedAs('stopped')) return true;
  // What an evacuation stops stays recorded as running.
  const isUsers = isDeleted(name, survey.placement) || survey.placement.stopped?.has(name) === true;
  return !isUsers && (state === 'done' || survey.read.has(member));
}

function isDeleted(name: string, { isComplete, locations }: Placement): boolean {
  return isComplete && !locations.has(name);
}

function endInterruption(instance: OwnedInstance, survey: Survey, probedAt: number): OwnedInstance {
  const { observation, copies, placement, steps } = survey;
  const { name, current } = instance;
  if (current === null) return instance;
  const { condition, member } = current;
  const [copy] = copies.get(name) ?? [];
  if (copy?.ageMs !== undefined)
    return endStretch(instance, {
      condition,
      until: observation.startedAt - copy.ageMs,
      to: observation.endedAt - copy.ageMs,
    });
  // A restore that is done has started every instance, except those that a user wants stopped.
  const isRestored = steps.some(
    (step) => step.call.kind === 'restore' && step.member === member && step.record.state === 'done',
  );
  const isOver = copy !== undefined || isDeleted(name, placement) || isRestored;
  return isOver ? endStretch(instance, { condition, until: probedAt, to: observation.endedAt }) : instance;
}

function mapLiveMoves(plan: Plan): ReadonlyMap<string, boolean> {
  const planned = listPlannedInstances(plan) ?? [];
  return new Map(planned.map((instance) => [toProcessName(instance), instance.fate === 'live-migrated']));
}

/**
 * Adds to an incident's instances those that a run has kept down since `from`. Monitoring does not count what a run has
 * stopped, or counts it only once the run has ended. Of a run that began before the incident, a later interruption that
 * has ended was planned.
 */
export function addInterruptions(
  owned: readonly OwnedInstance[],
  { instances, probedAt }: Interruptions,
  from: number,
  run: Pick<Run, 'startedAt' | 'state'>,
): readonly OwnedInstance[] {
  const all = new Map(owned.map((instance) => [instance.name, instance]));
  const isEarlier = (run.startedAt ?? Infinity) < from;
  const counts = (span: Span): boolean => span.to >= from && (!isEarlier || (span.after ?? span.from) <= from);
  const overlapping = instances.filter(
    ({ current, totals }) => current !== null || totals.some(({ spans }) => spans.some(counts)),
  );
  for (const instance of overlapping)
    all.set(instance.name, mergeInstance(instance, all.get(instance.name), isEnded(run.state) ? probedAt : null));
  return [...all.values()];
}

/** `lastSeenAt` is the run's last probe if the run has ended, after which only the incident can see the instance start. */
function mergeInstance(
  measured: OwnedInstance,
  owned: OwnedInstance | undefined,
  lastSeenAt: number | null,
): OwnedInstance {
  const { current } = measured;
  const down = owned?.totals.find(({ condition }) => condition === 'down');
  const isStillDown = owned?.current != null && mayBeStopped(owned.current);
  if (current === null) return owned !== undefined && (down !== undefined || isStillDown) ? owned : measured;
  if (isStillDown) return measured;
  const { condition } = current;
  const end = down?.spans.at(-1);
  if (end !== undefined) return endStretch(measured, { condition, until: end.until, to: end.to });
  if (lastSeenAt === null) return measured;
  // Without a known start, the total has no upper bound.
  return endStretch(
    { ...measured, current: { ...current, after: null } },
    { condition, until: lastSeenAt, to: lastSeenAt },
  );
}
