/** Adds a probe to a run's record of instances. `instance-causes.ts` says who has caused each change. */
import type { InstanceCopy } from '../cluster/instances.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import {
  buildSurvey,
  explainAbsence,
  explainStart,
  findStoppingStep,
  hasRebooted,
  listNamedInstances,
  type Survey,
} from './instance-causes.ts';
import {
  beginsProcess,
  groupHistories,
  type InstanceHistory,
  type InstanceProcess,
  type RunInstanceRecord,
  isStoppedByStep,
  isStoppedByUser,
  listOpenStops,
  type RecordedChange,
} from './instance-record.ts';
import type { Run } from './run.ts';
import type { RunStep } from './steps.ts';

/** `daemonPids` are those of the run's start. */
export function advanceInstanceRecord(
  before: RunInstanceRecord,
  run: Run,
  daemonPids: Survey['daemonPids'],
  observation: ClusterObservation,
): RunInstanceRecord {
  const survey = buildSurvey(before, run, daemonPids, observation);
  const changes = [...before.changes];
  const histories = new Map(groupHistories(before));
  const append = (change: RecordedChange | null): void => {
    if (change === null) return;
    changes.push(change);
    histories.set(change.name, [...(histories.get(change.name) ?? []), change]);
  };

  const copies = [...survey.copies.values()].flat();
  const [earlier, current] = [new Set(before.running.map(toKey)), new Set(copies.map(toKey))];
  const unread: InstanceProcess[] = [];
  for (const process of before.running.filter((one) => !current.has(toKey(one)))) {
    const end = findEnd(process, survey);
    if (end === null) unread.push(process);
    append(end);
  }
  const ended = new Set(changes.slice(before.changes.length).map(({ name }) => name));
  const hadProcess = new Set(before.running.map(({ name }) => name));
  for (const stop of listNamedStops(survey))
    if (!hadProcess.has(stop.name) && !hasSeenStep(histories.get(stop.name), stop)) append(stop);
  for (const copy of copies) {
    const history = histories.get(copy.name) ?? [];
    const hasMoved = history.at(-1)?.kind === 'moved' && ended.has(copy.name);
    const isNew = !earlier.has(toKey(copy)) || listOpenStops(history).length > 0;
    if (isNew && !hasMoved) append(describeStart(copy, history, survey));
  }
  for (const name of new Set([...histories.keys(), ...survey.starting.keys()]))
    if (!survey.copies.has(name)) append(reviewAbsence(name, histories.get(name) ?? [], survey));

  const bootIds = observation.members.flatMap(({ member, facts }) =>
    facts?.instances && facts.bootId !== undefined ? [[member, facts.bootId] as const] : [],
  );
  return {
    // The wall clock can be set back.
    probedAt: Math.max(before.probedAt, observation.startedAt),
    bootIds: { ...before.bootIds, ...Object.fromEntries(bootIds) },
    running: [...unread, ...copies.map(({ name, member, pid }) => ({ name, member, pid }))],
    changes,
  };
}

function toKey({ name, member, pid }: InstanceProcess): string {
  return `${member} ${pid} ${name}`;
}

type Times = Pick<RecordedChange, 'after' | 'by'>;

function sinceLastProbe({ before, observation }: Survey): Times {
  return { after: before.probedAt, by: Math.max(before.probedAt, observation.endedAt) };
}

/** The step's times bound its stop, and so does the start of the instance's next process. */
function duringStep({ record }: RunStep, name: string, { before, observation, copies }: Survey): Times {
  const after = Math.max(record.startedAt ?? 0, before.probedAt);
  const restartedAt = observation.endedAt - (copies.get(name)?.[0]?.ageMs ?? 0);
  return { after, by: Math.max(after, Math.min(record.endedAt ?? Infinity, restartedAt)) };
}

/** Returns null if the process may still run, because its host was not read. */
function findEnd(process: InstanceProcess, survey: Survey): RecordedChange | null {
  const { name, member } = process;
  const [copy] = survey.copies.get(name) ?? [];
  const step = findStoppingStep(process, survey);
  if (step !== undefined) {
    const change = { name, member, cause: 'step', ...duringStep(step, name, survey) } as const;
    if (copy === undefined || copy.member === member) return { ...change, kind: 'stopped' };
    const isLive = survey.isLive.get(name);
    if (isLive === true) return { ...change, kind: 'moved', member: copy.member };
    // A virtual machine that the plan does not know may have been moved live.
    return { ...change, kind: 'stopped', ...(copy.isVm === true && isLive === undefined && { mayBeLive: true }) };
  }
  if (!survey.read.has(member)) return null;
  const stop = { name, member, kind: 'stopped', cause: 'unknown', ...sinceLastProbe(survey) } as const;
  if (hasRebooted(member, survey)) return { ...stop, cause: 'host' };
  if (copy === undefined) return { ...stop, ...explainAbsence(name, stop.after, survey) };
  return explainStart(copy, [], survey) === 'user' ? { ...stop, cause: 'user' } : stop;
}

/** An evacuation also names what it has stopped of the instances that no probe has seen running. */
function listNamedStops(survey: Survey): readonly RecordedChange[] {
  const evacuations = survey.steps.filter(({ call }) => call.kind === 'evacuate');
  return evacuations.flatMap((step) =>
    listNamedInstances(step.record, 'stopped')
      .filter((name) => survey.getState(name) !== 'deleted')
      .map((name) => ({
        name,
        member: step.member,
        kind: 'stopped',
        cause: 'step',
        ...duringStep(step, name, survey),
      })),
  );
}

function hasSeenStep(history: InstanceHistory | undefined, stop: RecordedChange): boolean {
  return history?.some((change) => change.cause === 'step' && change.by >= stop.after) === true;
}

function describeStart(copy: InstanceCopy, history: InstanceHistory, survey: Survey): RecordedChange {
  const { name, member, ageMs } = copy;
  const { startedAt, endedAt } = survey.observation;
  // The last probe may not have read the host, so it does not show that the instance was still down.
  const sinceStop = { ...sinceLastProbe(survey), after: listOpenStops(history)[0]?.by ?? survey.before.probedAt };
  const times = ageMs === undefined ? sinceStop : { after: startedAt - ageMs, by: endedAt - ageMs };
  return { name, member, kind: 'started', cause: explainStart(copy, history, survey), ...times };
}

/** Returns what this probe adds about an instance that already had no process. */
function reviewAbsence(name: string, history: InstanceHistory, survey: Survey): RecordedChange | null {
  const last = history.at(-1);
  const member = last?.member ?? survey.starting.get(name);
  if (member === undefined || (last !== undefined && beginsProcess(last))) return null;
  // No user can start or stop an instance on an evacuated member.
  if (isStoppedByStep(history) && survey.evacuated.includes(survey.placement.locations.get(name) ?? '')) return null;
  // A step that fails later does not change who has stopped it.
  if (isStoppedByUser(history) && survey.getState(name) === 'stopped') return null;
  const shown = explainAbsence(name, listOpenStops(history)[0]?.after ?? 0, survey);
  if (shown === null || (shown.kind === last?.kind && shown.cause === last.cause)) return null;
  // A probe that finds no explanation can withdraw only an earlier reading of the cluster's records.
  if (shown.cause === 'unknown' && last?.cause !== 'user') return null;
  return { name, member, ...shown, ...sinceLastProbe(survey) };
}
