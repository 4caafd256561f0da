/** Decides who has caused a change of an instance, from one probe and the run's steps. */
import { createStateReader, type StateReader } from '../cluster/instance-state.ts';
import {
  fromProcessName,
  groupCopies,
  type InstanceCopy,
  type Placement,
  readPlacement,
  toProcessName,
} from '../cluster/instances.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import type { ClusterObservation, MemberFacts } from '../observation/observation.ts';
import type { Plan } from '../plan/plan.ts';
import { listPlannedInstances } from '../plan/planned-instances.ts';
import {
  type ChangeCause,
  type InstanceHistory,
  type InstanceProcess,
  type RunInstanceRecord,
  isStoppedByStep,
  type RecordedChange,
} from './instance-record.ts';
import type { Run, StepRecord } from './run.ts';
import { listAffectedMembers, listRunSteps, type RunStep } from './steps.ts';

export interface Survey {
  readonly before: RunInstanceRecord;
  readonly run: Run;
  /** The PID of each member's daemon when the run started. */
  readonly daemonPids: Readonly<Record<string, number | null>>;
  readonly observation: ClusterObservation;
  readonly copies: ReturnType<typeof groupCopies>;
  readonly placement: Placement;
  readonly getState: StateReader;
  /** The hosts whose processes were read. */
  readonly read: ReadonlyMap<string, MemberFacts>;
  /** Whether the plan moves the instance live, for the instances that it knows. */
  readonly isLive: ReadonlyMap<string, boolean>;
  /** The member of each instance that did not run, and that a restore is to start. */
  readonly starting: ReadonlyMap<string, string>;
  /** The evacuations and restores that have been sent. */
  readonly sent: readonly RunStep[];
  /** Those of them that have worked since the previous probe. */
  readonly steps: readonly RunStep[];
  /** The instances of a rescue that has worked since the previous probe. */
  readonly rescued: ReadonlySet<string>;
  readonly evacuated: readonly string[];
}

export function movesInstances({ stages }: Plan): boolean {
  return stages.some(({ steps }) => steps.some(({ call }) => call.kind === 'evacuate' || call.kind === 'restore'));
}

export function buildSurvey(
  before: RunInstanceRecord,
  run: Run,
  daemonPids: Survey['daemonPids'],
  observation: ClusterObservation,
): Survey {
  const { members } = observation;
  const [copies, placement] = [groupCopies(members), readPlacement(members)];
  const planned = listPlannedInstances(run.plan) ?? [];
  const sent = listRunSteps(run).filter(
    ({ call, record }) => (call.kind === 'evacuate' || call.kind === 'restore') && record.startedAt !== null,
  );
  const starting = sent.length === 0 ? [] : planned.filter(({ fate }) => fate === 'started');
  return {
    before,
    run,
    daemonPids,
    observation,
    copies,
    placement,
    getState: createStateReader(observation, placement, copies),
    read: new Map(members.flatMap(({ member, facts }) => (facts?.instances ? [[member, facts]] : []))),
    isLive: new Map(planned.map((instance) => [toProcessName(instance), instance.fate === 'live-migrated'])),
    starting: new Map(starting.map((instance) => [toProcessName(instance), instance.member])),
    sent,
    steps: sent.filter((step) => hasWorkedSince(step, before.probedAt)),
    rescued: new Set(listRescued(run, before.probedAt)),
    evacuated: listStillEvacuated(run),
  };
}

function listRescued(run: Run, since: number): readonly string[] {
  const details = run.plan.operation?.details;
  const isSent = listRunSteps(run).some((step) => step.call.kind === 'rescue-instances' && hasWorkedSince(step, since));
  return isSent && details !== undefined && 'rescued' in details ? details.rescued.map(toProcessName) : [];
}

function hasWorkedSince({ record }: RunStep, at: number): boolean {
  return record.startedAt !== null && (record.endedAt ?? Infinity) >= at;
}

/** Lists the members that the run has evacuated to the end, and has not begun to restore. */
export function listStillEvacuated(run: Run): readonly string[] {
  const evacuations = listRunSteps(run).filter(
    ({ call, record }) => call.kind === 'evacuate' && record.state === 'done',
  );
  const restored = listAffectedMembers(run, 'restore');
  return memberNames(evacuations).filter((member) => !restored.includes(member));
}

/** Returns the process names of the instances that a step's answer lists as `PROJECT/NAME`. A long list is cut off. */
export function listNamedInstances({ note }: Pick<StepRecord, 'note'>, key: string): readonly string[] {
  const labels = note?.code === 'answer' ? note.values[key]?.split(',') : undefined;
  return labels?.filter((label) => !label.endsWith('...')).map((label) => label.replace('/', '_')) ?? [];
}

export function hasRebooted(member: string, { before, read }: Survey): boolean {
  const [earlier, bootId] = [before.bootIds[member] ?? null, read.get(member)?.bootId];
  return earlier !== null && bootId !== undefined && bootId !== earlier;
}

/** A step names the instances that users have changed meanwhile, and after a failure those that it has left stopped. */
export function findStoppingStep({ name, member }: InstanceProcess, survey: Survey): RunStep | undefined {
  const [copy] = survey.copies.get(name) ?? [];
  return survey.steps.find(({ call, record, member: target }) => {
    const isNamed = listNamedInstances(record, 'stopped').includes(name);
    if (listNamedInstances(record, 'changed').includes(name)) return false;
    if (call.kind === 'restore') return copy === undefined ? isNamed : copy.member === target && member !== target;
    if (target !== member) return false;
    if (copy !== undefined || isNamed) return true;
    // What an evacuation stops stays recorded as running.
    if (survey.getState(name) === 'deleted' || survey.placement.stopped?.has(name) === true) return false;
    return record.state === 'done' || survey.read.has(member);
  });
}

/**
 * Says what the cluster's records show about an instance that has had no process since `since`, or null if they were not
 * read. A step that has failed, or was only marked as done, can leave an instance recorded as stopped, like a user.
 */
export function explainAbsence(
  name: string,
  since: number,
  { getState, sent }: Survey,
): Pick<RecordedChange, 'kind' | 'cause'> | null {
  const state = getState(name);
  if (state === 'unknown') return null;
  if (state === 'deleted') return { kind: 'deleted', cause: 'user' };
  const steps = sent.filter((step) => hasWorkedSince(step, since));
  const areStepsDone = steps.every(({ record }) => record.state === 'done' && record.takenBy === undefined);
  return { kind: 'stopped', cause: state === 'stopped' && areStepsDone ? 'user' : 'unknown' };
}

export function explainStart(copy: InstanceCopy, history: InstanceHistory, survey: Survey): ChangeCause {
  const { steps, starting, rescued } = survey;
  if (rescued.has(copy.name)) return 'step';
  if (steps.length > 0 && (isStoppedByStep(history) || starting.has(copy.name))) return 'step';
  return hasRebooted(copy.member, survey) ? 'host' : explainDaemonStart(copy, survey);
}

/**
 * A daemon starts instances by itself only before it reports that it is ready. Requests that waited for it run at the
 * same time, but each of them has an operation.
 */
function explainDaemonStart({ name, member, ageMs, afterBootMs }: InstanceCopy, survey: Survey): ChangeCause {
  const daemon = survey.read.get(member)?.process ?? null;
  // The daemon that the run has found was ready, and so was one that has since ended or been replaced.
  if (daemon === null || daemon.pid === survey.daemonPids[member]) return 'user';
  if (daemon.ageMs === undefined || ageMs === undefined || afterBootMs === undefined) return 'unknown';
  if (ageMs > daemon.ageMs) return 'user';
  const ready = findReadiness(survey.run, member, afterBootMs + ageMs - daemon.ageMs);
  if (ready === undefined) return 'unknown';
  return afterBootMs > ready.afterBootMs || ready.requested.includes(fromProcessName(name).name) ? 'user' : 'host';
}

interface DaemonReadiness {
  /** The host's uptime at that moment. */
  readonly afterBootMs: number;
  /** The instances that users had just asked to start or restart, without their projects. */
  readonly requested: readonly string[];
}

/** Returns when a step first saw the daemon ready that had started at this uptime. */
function findReadiness({ steps }: Run, member: MemberName, daemonStartMs: number): DaemonReadiness | undefined {
  const readings = steps.flatMap(({ member: target, note }) => {
    const values = target === member && note?.code === 'answer' ? note.values : {};
    const uptimeS = /^\d{1,12}(?:\.\d+)?$/.exec(values['ready-at'] ?? '')?.[0];
    const requested = values['requested']?.split(',') ?? [];
    return uptimeS === undefined ? [] : [{ afterBootMs: Math.round(Number(uptimeS) * 1000), requested }];
  });
  return readings.find(({ afterBootMs }) => afterBootMs >= daemonStartMs);
}
