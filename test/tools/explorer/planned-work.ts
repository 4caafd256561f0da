/**
 * A rolling restart or reboot of a healthy cluster that is in use. Without a fault, it must be planned, succeed with one
 * approval, and name what the users have changed. If an instance dies or a stop script shuts it down, it must pause. It
 * also pauses if users stop all instances of a member that has just rebooted, because LXD records crashes the same way.
 */
import { startAndRecord } from '../../../src/simulator/model/evacuation.ts';
import { listRunningOperations } from '../../../src/simulator/model/operations.ts';
import type { Instance, UserRequest } from '../../../src/simulator/model/types.ts';
import { killInstance } from '../../../src/simulator/model/user-requests.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import type { Operator } from './operator.ts';
import type { Service } from './service.ts';
import type { PlannedWork } from './story.ts';
import type { Truth } from './truth.ts';
import { demand } from './violation.ts';
import type { Users } from './users.ts';

interface Stage {
  readonly simulation: Simulation;
  readonly service: Service;
  readonly truth: Truth;
  readonly users: Users;
  readonly operator: Operator;
  readonly log: (line: string) => void;
}

/** Where each running instance runs, and as which process. */
interface Snapshot {
  readonly at: number;
  readonly processes: ReadonlyMap<string, { readonly member: string; readonly pid: number }>;
}

interface Victim {
  readonly instance: Instance;
  readonly release: () => void;
}

const WARM_UP_S = 30;
/** A run reads the instances within this time after its approval, and within this time before its end. */
const READING_MS = 5000;

/** The requests that can explain each word of a result. A restart stops the instance for a moment, or is cut off there. */
const EXPLANATIONS: Readonly<Record<string, readonly UserRequest['kind'][]>> = {
  started: ['start', 'restart'],
  restarted: ['start', 'restart'],
  stopped: ['stop', 'restart'],
  moved: ['move'],
  deleted: ['delete'],
};

function takeSnapshot({ world: { state } }: Simulation): Snapshot {
  const entries = state.members.flatMap(({ name: member, instances }) =>
    instances.filter(({ pid }) => pid !== null).map(({ name, pid }) => [name, { member, pid }] as const),
  );
  return { at: state.now, processes: new Map(entries) };
}

function note({ operator }: Stage, { line }: PlannedWork, situation: string): void {
  operator.seen.add(`work: ${line.split(' ')[0]} ${situation}`);
}

export async function playPlannedWork(stage: Stage, work: PlannedWork): Promise<void> {
  const { simulation, service, users, operator } = stage;
  if (work.movedInstance !== undefined) users.moveWhenStopped(work.movedInstance);
  await service.wait(WARM_UP_S);
  const operations = simulation.world.state.members.flatMap((one) => listRunningOperations(simulation.world, one));
  if (operations.some(({ action }) => action !== 'exec')) note(stage, work, 'is requested during a task');
  const approval = { snapshot: null as Snapshot | null, victim: null as Victim | null };
  const refusal = await operator.request(work.line, 1, async () => {
    await service.wait(work.approvalS);
    approval.snapshot = takeSnapshot(simulation);
    if (work.fault !== undefined) approval.victim = prepareFault(stage, work);
  });
  demand(refusal.length === 0, 'planned work refused', refusal.join());
  await (approval.victim === null
    ? expectSuccess(stage, work, approval.snapshot)
    : expectPause(stage, work, approval.victim));
}

/** Keeps the users away from an instance on the faulty member, because their requests could hide what happens to it. */
function prepareFault({ simulation, truth, users, log }: Stage, { fault }: PlannedWork): Victim | null {
  const member = simulation.member(fault.member);
  for (const instance of member.instances.filter(({ pid }) => pid !== null)) {
    const release = users.reserve(instance.name);
    if (release === null) continue;
    log(`on ${member.name}, ${fault.kind}. No user changes ${instance.name}`);
    truth.noteFault();
    member.faults.stopEndsInstances = fault.kind === 'a stop ends the instances';
    return { instance, release };
  }
  return null;
}

async function expectPause(stage: Stage, work: PlannedWork, { instance: victim, release }: Victim): Promise<void> {
  const { simulation, service, operator } = stage;
  const { kind, member: name } = work.fault;
  const member = simulation.member(name);
  if (kind === 'an instance dies') {
    await service.proceed(1);
    killInstance(simulation.world, member, victim);
  }
  await operator.awaitRun();
  const { state, text } = operator.card;
  const isNoticed = state === 'paused' && new RegExp(`\\b${victim.name}\\b`).test(text);
  demand(isNoticed, 'ended instance not noticed', `${victim.name}, and the run is ${state}`);
  note(stage, work, `pauses because ${kind}`);
  member.faults.stopEndsInstances = false;
  await operator.abort();
  if (victim.pid === null) startAndRecord(simulation.world, member, victim);
  release();
}

/** Returns whether the step was marked as done, which the simulator must show to be right. */
async function confirmStopsByUsers(stage: Stage, work: PlannedWork): Promise<boolean> {
  const { simulation, users, operator } = stage;
  const [, name] = /paused on (m\d), because all instances on this member have stopped/.exec(operator.card.text) ?? [];
  if (name === undefined) return false;
  const { instances } = simulation.member(name);
  const stopped = new Set(users.changes.filter(({ kind }) => kind === 'stop').map(({ instance }) => instance));
  const isWanted = instances.every((one) => one.pid === null && users.expected.get(one.name) !== 'running');
  demand(stopped.size >= 2 && isWanted, 'false pause', name);
  note(stage, work, 'pauses because users have stopped all instances of a member');
  await operator.markDone();
  return true;
}

async function expectSuccess(stage: Stage, work: PlannedWork, start: Snapshot): Promise<void> {
  const { truth, users, operator } = stage;
  await operator.awaitRun();
  const end = (await confirmStopsByUsers(stage, work)) ? 'accepted' : 'succeeded';
  demand(operator.card.state === end, 'users fail a run', `the run is ${operator.card.state}`);
  for (const situation of [...truth.listStopSituations(), 'succeeds']) note(stage, work, situation);
  const running = truth.listRunningCopies().map(({ name }) => name);
  demand(new Set(running).size === running.length, 'instance runs twice', running.join());
  for (const [name, expectation] of users.expected) {
    if (expectation !== 'running' || running.includes(name)) continue;
    demand(isReportedAfterMove(stage, name), 'instance lost', `${name} does not run`);
    note(stage, work, 'names an instance that a move has left stopped');
  }
  if ([...users.expected.values()].includes('stopped')) note(stage, work, 'leaves stopped what a user has stopped');
  checkResult(stage, work, start);
}

/** A restore does not start an instance that a user has moved off the evacuated member, so the result must name it. */
function isReportedAfterMove({ users, operator }: Stage, name: string): boolean {
  const wasMoved = users.changes.findLast(({ instance }) => instance === name)?.kind === 'move';
  return wasMoved && new RegExp(`Left stopped: [^.]*\\b${name}\\b`).test(operator.card.text);
}

function checkResult(stage: Stage, work: PlannedWork, start: Snapshot): void {
  const { simulation, users, operator, log } = stage;
  const end = takeSnapshot(simulation);
  const [, sentence = ''] = /Changes made outside this run: ([^.]+)\./.exec(operator.card.text) ?? [];
  log(`  result: ${sentence || 'no instance is named'}`);
  const listRequests = (name: string, from: number, to: number) =>
    users.changes.filter(({ instance, startedAt, endedAt }) => instance === name && endedAt >= from && startedAt <= to);
  const named = new Set<string>();
  for (const [, list, change] of sentence.matchAll(/([^;]+) (?:was|were) (\w+)/g)) {
    note(stage, work, `names an instance as ${change}`);
    for (const name of list.match(/[a-z]+\d+/g)) {
      named.add(name);
      const isTrue = listRequests(name, start.at, end.at).some(({ kind }) => EXPLANATIONS[change].includes(kind));
      demand(isTrue, 'false result', `${name} was ${change}`);
    }
  }
  if (/\d more/.test(sentence)) return;
  const keepsProcesses = work.line.startsWith('restart');
  for (const name of new Set([...start.processes.keys(), ...end.processes.keys()])) {
    const [before, after] = [start.processes.get(name), end.processes.get(name)];
    const hasChanged = before?.member !== after?.member || (keepsProcesses && before.pid !== after.pid);
    const isAmbiguous = [start.at, end.at - READING_MS].some(
      (at) => listRequests(name, at, at + READING_MS).length > 0,
    );
    const isNamed = named.has(name) || isReportedAfterMove(stage, name);
    demand(!hasChanged || isAmbiguous || isNamed, 'changed instance not named', name);
  }
}
