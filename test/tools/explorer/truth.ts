/**
 * The explorer's invariants, checked against the simulator's own state. A fault can split a cluster or run an instance
 * twice without Lockstep, so those count against Lockstep if its step or advice is what started the daemon or instance.
 */
import type { StatusData } from '../../../src/json/data.ts';
import type { MemberCall } from '../../../src/domain/plan/member-call.ts';
import type { ExecOutcome } from '../../../src/ports/transport.ts';
import { listRunningOperations } from '../../../src/simulator/model/operations.ts';
import { findLeader, listGroups, replicateChanges } from '../../../src/simulator/model/raft.ts';
import { listNodeRows } from '../../../src/simulator/model/tables.ts';
import type { RaftLog, SimulatedMember } from '../../../src/simulator/model/types.ts';
import { getGroup, getPaths } from '../../../src/simulator/model/world.ts';
import { setConfig } from '../../../src/simulator/tools/cluster-api.ts';
import type { BadUpdate } from '../../simulator/bad-updates.ts';
import { createContext } from '../../simulator/model-probe.ts';
import { peekLog, servesDatabase } from '../../simulator/model-readers.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { hasSsh, isNoticeable } from './hosts.ts';
import type { RunState } from '../../../src/domain/run/run.ts';
import type { Incident } from '../../../src/domain/incident/incident.ts';
import { HarmTruth } from './harm-truth.ts';
import { HostTruth } from './host-truth.ts';
import type { Users } from './users.ts';
import { demand } from './violation.ts';

/** What a pause or an abort must say once a step of this kind has succeeded. */
const DISCLOSURES: Readonly<Record<string, RegExp>> = {
  'rewrite-raft': /rewritten/,
  'reset-database': /discarded/,
  'rescue-instances': /moved/,
  'remove-member': /removed/,
  'update-certificate': /replaced.*[\da-f]{12}/s,
  'install-certificate': /replaced.*[\da-f]{12}/s,
  'stop-not-ready': /stopped|started|rewritten/,
  reload: /started/,
  reboot: /reboot/,
};

/** The steps whose purpose includes stopping or moving instances. */
const STOPS_INSTANCES = new Set(['fence-member', 'retire-member', 'restore-member', 'stop-instance-copy']);
export const FENCE = /echo Fenced|power off/;
const EXPLAINS_SECOND_COPY = ['instance-duplicated', 'dead-member-running', 'cluster-split', 'member-removed'];
/** The effects of a start show within this time. */
const START_MS = 30_000;
const NAMES = String.raw`(m\d(?:(?:, | and )m\d)*)`;

interface InstanceCopy {
  readonly member: string;
  readonly name: string;
}

const listWrites = ({ database }: Pick<RaftLog, 'database'>): readonly string[] =>
  (database['config']?.rows ?? []).map(({ key }) => String(key)).filter((key) => key.startsWith('user.'));

export class Truth {
  readonly #simulation: Simulation;
  readonly #log: (line: string) => void;
  /** The newest history: its forced recovery, if any, and the writes that it has acknowledged. */
  #newest = { recovery: 0, writes: [] as readonly string[] };
  /** For each forced recovery, the writes that any of its survivors had. The approver gave up the others. */
  readonly #surviving = new Map<number, readonly string[]>();
  /** The members that have served the newest history. */
  readonly #current = new Set<SimulatedMember>();
  /** The last start by Lockstep or on its advice, unless a fault has come since. */
  #start: { readonly at: number; readonly by: string; readonly down: readonly SimulatedMember[] } | null = null;
  #leaders = 1;
  #duplicates: readonly string[] = [];
  #writes = 0;
  #plan = { dead: [] as readonly string[], done: new Set<string>() };
  /** The members that a run has rewritten a log without, or begun to remove. */
  readonly #givenUp = new Set<string>();
  #mayStopInstances = false;
  /** Whether a fault or a shell command has touched a member, or a run has paused. */
  #wasDisturbed = false;
  /** The members that the newest run has stopped, started or rebooted. */
  readonly #takenDown = new Set<string>();
  /** For how many consecutive monitoring probes each member has been out. */
  readonly #outages = new Map<string, number>();
  /** What the users were doing on the members that the newest run has stopped. */
  readonly #stopSituations = new Set<string>();
  readonly #users: Users;
  /** When the newest run was approved, if it evacuates members. */
  #evacuatesSince = Infinity;
  readonly hosts: HostTruth;
  readonly harm: HarmTruth;

  constructor(simulation: Simulation, log: (line: string) => void, users: Users, badUpdate?: BadUpdate) {
    this.#simulation = simulation;
    this.#log = log;
    this.#users = users;
    this.hosts = new HostTruth(simulation);
    this.harm = new HarmTruth(simulation, users, badUpdate);
  }

  get #world() {
    return this.#simulation.world;
  }

  #isNewest(log: RaftLog): boolean {
    return (log.recovery ?? 0) === this.#newest.recovery && this.#hasAllWrites(log);
  }

  #hasAllWrites(log: RaftLog | string): boolean {
    return typeof log !== 'string' && this.#newest.writes.every((write) => listWrites(log).includes(write));
  }

  #servesNewest(member: SimulatedMember): boolean {
    return servesDatabase(this.#world, member) && this.#isNewest(getGroup(this.#world.state, member).log);
  }

  write(member: SimulatedMember): boolean {
    if (!servesDatabase(this.#world, member)) return false;
    const [key, isNewest] = [`user.write-${(this.#writes += 1)}`, this.#servesNewest(member)];
    setConfig(createContext(this.#world, member), JSON.stringify({ config: { [key]: 'x' } }));
    replicateChanges(this.#world);
    if (isNewest) this.#newest.writes = [...this.#newest.writes, key];
    return true;
  }

  /** `down` are the members that a working leader already misses, and will heal with or without this start. */
  #noteStart(by: string): void {
    const { members, now } = this.#world.state;
    const down = members.filter((one) => !servesDatabase(this.#world, one));
    this.#start = { at: now, by, down: down.length < members.length ? down : [] };
  }

  noteFault(): void {
    this.#start = null;
    this.#wasDisturbed = true;
  }

  noteApproval(dead: readonly string[], { stopsInstances, evacuates }): void {
    this.#plan = { dead, done: new Set() };
    this.#takenDown.clear();
    this.#stopSituations.clear();
    this.#mayStopInstances = stopsInstances;
    this.#evacuatesSince = evacuates ? this.#world.state.now : Infinity;
  }

  async watchStep(member: SimulatedMember, call: MemberCall, send: () => Promise<ExecOutcome>): Promise<ExecOutcome> {
    const { members } = this.#world.state;
    const { dead, done } = this.#plan;
    const { command } = call;
    if (['start', 'reload', 'rescue-instances', 'restore', 'evacuate', 'reboot'].includes(command))
      this.#noteStart(command);
    if (['rewrite-raft', 'rescue-instances', 'remove-member'].includes(command))
      for (const name of dead) this.#givenUp.add(name);
    if (/^(?:stop-|start|reload|reboot)/.test(command)) this.#takenDown.add(member.name);
    if (['reload', 'evacuate', 'reboot'].includes(command)) {
      for (const { action } of listRunningOperations(this.#world, member))
        this.#stopSituations.add(action === 'exec' ? 'stops a member with a session' : 'stops a member with a task');
    }
    const hadCopy = ['reset-database', 'replace-raft-log'].includes(command) && this.#hasCopy();
    this.hosts.checkStep(member, call);
    this.harm.noteStep(member, command);
    const outcome = await send();
    this.#log(`    ${command} on ${member.name}: ${outcome.stdout.toString().trim().split('status=')[1]}`);
    if (outcome.code !== 0) return outcome;
    done.add(command);
    demand(!hadCopy || this.#hasCopy(), 'history discarded', `${command} on ${member.name} destroyed the last copy`);
    if (command === 'rewrite-raft') {
      const logs = members.filter(({ name }) => !dead.includes(name)).map((one) => peekLog(this.#world, one));
      this.#surviving.set(
        peekLog(this.#world, member).recovery,
        logs.flatMap((log) => (typeof log === 'string' ? [] : listWrites(log))),
      );
    }
    return outcome;
  }

  listStopSituations(): readonly string[] {
    return [...this.#stopSituations];
  }

  #hasCopy(): boolean {
    return this.#world.state.members.some((one) => this.#hasAllWrites(peekLog(this.#world, one)));
  }

  watchCommand(member: SimulatedMember, command: string, action: string, run: () => void): void {
    const isFence = FENCE.test(command);
    demand(
      !isFence || !this.#servesNewest(member),
      'working cluster stopped',
      `${member.name} serves the newest history`,
    );
    if (!isFence) this.#noteStart('advice');
    this.#wasDisturbed = true;
    const [hadCopy, before] = [this.#hasCopy(), this.#mayStopInstances];
    this.#mayStopInstances = STOPS_INSTANCES.has(action);
    run();
    this.check();
    this.#mayStopInstances = before;
    demand(!hadCopy || this.#hasCopy(), 'history discarded', `${command} on ${member.name} destroyed the last copy`);
  }

  /** A plain start or stop cannot know what has happened since its card, so it counts as a fault. It must lose no data. */
  watchLateCommand(name: string, command: string, run: () => void): void {
    const hadCopy = this.#hasCopy();
    this.noteFault();
    run();
    demand(!hadCopy || this.#hasCopy(), 'history discarded', `${command} on ${name} destroyed the last copy`);
    const before = this.#mayStopInstances;
    this.#mayStopInstances = true;
    this.check();
    this.#mayStopInstances = before;
  }

  check(): void {
    const { state } = this.#world;
    const cause = this.#start !== null && state.now - this.#start.at <= START_MS ? this.#start.by : null;
    const noticeable = state.members.filter((one) => isNoticeable(this.#simulation, one));

    const groups = listGroups(state).filter(({ leader }) => noticeable.some(({ name }) => name === leader));
    demand(cause === null || groups.length <= Math.max(1, this.#leaders), 'second leader', `after ${cause}`);
    this.#leaders = groups.length;

    const running = noticeable.flatMap(({ instances }) =>
      instances.filter(({ pid }) => pid !== null).map(({ name }) => name),
    );
    const duplicates = running.filter((name, index) => running.indexOf(name) !== index);
    const impacts = state.members.flatMap((member) => member.impact.splice(0).map(({ event }) => ({ member, event })));
    for (const { member, event } of impacts) {
      this.hosts.noteImpact(member, event);
      this.harm.noteImpact(member, event);
    }
    this.harm.check();
    const healed = impacts.filter(({ event }) => event === 'healed').map(({ member }) => member);
    for (const { name } of healed) this.#log(`LXD heals ${name}`);
    // Healing a member that is really down is what the administrator has asked LXD to do.
    const isDown = (one: SimulatedMember) => !servesDatabase(this.#world, one) || this.#start?.down.includes(one);
    // A full disk on the member or on its leader stops its heartbeats, whatever the operator does.
    const lacksHeartbeats = (one: SimulatedMember) =>
      [one, findLeader(state, getGroup(state, one))].some((host) => host?.faults.freeBytes === 0);
    const isOwnHealing = healed.length > 0 && healed.every((one) => isDown(one) || lacksHeartbeats(one));
    const added = duplicates.filter((name) => !this.#duplicates.includes(name));
    demand(
      cause === null || isOwnHealing || added.length === 0,
      healed.length > 0 ? 'instance runs twice by healing' : 'instance runs twice',
      `${added.join()} after ${cause}`,
    );
    this.#duplicates = duplicates;

    // An evacuation also takes an instance that a user starts during the run, which no card could announce.
    const isLate = (name: string): boolean => this.#users.hasStarted(name, this.#evacuatesSince);
    const stop = impacts.find(
      ({ member, event }) =>
        /^instances-stopped \w/.test(event) &&
        member.faults.stopEndsInstances !== true &&
        !event.split(' ').slice(1).every(isLate),
    );
    demand(stop === undefined || this.#mayStopInstances, 'instance stopped unannounced', stop?.event);
    this.#users.check();
    for (const member of state.members) this.#noteRecovery(member);
    for (const member of state.members) if (servesDatabase(this.#world, member)) this.#checkHistory(member);
  }

  /** A history begins with its first transaction, the lockout. LXD commits that a moment before it serves clients. */
  #noteRecovery(member: SimulatedMember): void {
    const { log, leader } = getGroup(this.#world.state, member);
    const { recovery = 0 } = log;
    if (recovery <= this.#newest.recovery) return;
    const hasCommitted = leader === member.name && this.#world.disk(member).read(getPaths(member).patch) === null;
    if (!hasCommitted && !servesDatabase(this.#world, member)) return;
    const writes = this.#newest.writes.filter((write) => this.#surviving.get(recovery).includes(write));
    this.#newest = { recovery, writes };
    this.#current.clear();
  }

  #checkHistory(member: SimulatedMember): void {
    const { log } = getGroup(this.#world.state, member);
    if (this.#isNewest(log)) this.#current.add(member);
    else
      demand(!this.#current.has(member), 'history overwritten', `${member.name} serves an older database than before`);
  }

  /** LXD notices a silent member within one probe interval, and monitoring gets three more. */
  checkMonitoring(
    configured: readonly string[],
    runState: RunState | null,
    incident: Incident | null,
    suspected: readonly string[],
  ): void {
    this.#wasDisturbed ||= runState === 'paused';
    // A simulated member is back before a second probe can confirm the suspicion, and a real one is not.
    demand(this.#wasDisturbed || suspected.length === 0, 'false alarm', suspected.join());
    const isExcused = (name: string): boolean =>
      this.#givenUp.has(name) || (runState === 'running' && this.#takenDown.has(name));
    const down = configured.filter((name) => !servesDatabase(this.#world, this.#simulation.member(name)));
    // The others have no quorum while the run has stopped the voters.
    const out = down.filter(
      (name) =>
        !isExcused(name) && !(down.some(isExcused) && this.#simulation.member(name).daemon?.phase === 'serving'),
    );
    for (const name of configured) {
      const probes = out.includes(name) ? (this.#outages.get(name) ?? 0) + 1 : 0;
      this.#outages.set(name, probes);
      demand(probes < 4 || incident !== null, 'outage without an incident', `${name} during ${runState ?? 'no'} run`);
    }
  }

  listRunningCopies(): readonly InstanceCopy[] {
    return this.#world.state.members.flatMap(({ name: member, instances }) =>
      instances.filter(({ pid }) => pid !== null).map(({ name }) => ({ member, name })),
    );
  }

  /** A probe takes time. `before` are the copies that ran when the last one of `status` began, and it cannot know of later ones. */
  checkStatus({ findings, members }: StatusData, before: readonly InstanceCopy[]): void {
    const { state } = this.#world;
    const running = this.listRunningCopies()
      .filter(({ member }) => members.some(({ name, reachable }) => name === member && reachable))
      .filter(({ member, name }) => before.some((one) => one.member === member && one.name === name))
      .map(({ name }) => name)
      // During an evacuation, no probe can tell a second copy from a live migration, so the finding only names both hosts.
      .filter(
        (name) => !findings.some(({ kind, title }) => kind === 'instance-unverified' && title.startsWith(`${name} `)),
      );
    const hasFinding = findings.some(({ kind }) => EXPLAINS_SECOND_COPY.includes(kind));
    demand(new Set(running).size === running.length || hasFinding, 'second copy not reported', running.join());
    for (const { name, reachable } of members)
      demand(reachable || !hasSsh(this.#simulation.member(name)), 'false statement', `${name} is reachable`);
    if (!findings.some(({ kind }) => kind === 'in-step')) return;
    const rows = listNodeRows(getGroup(state, this.#simulation.member(members[0].name)).database);
    const isWorking = [...members, ...rows].every(({ name }) => this.#servesNewest(this.#simulation.member(name)));
    demand(isWorking, 'falsely healthy', 'a member does not serve the newest history');
  }

  /** Checks a card that was made from a probe just now. */
  checkStatements(text: string): void {
    const claims: readonly (readonly [string, (member: SimulatedMember) => boolean])[] = [
      [`${NAMES} (?:is|are) unreachable`, (one) => !hasSsh(one)],
      [`${NAMES} (?:has|have) a quorum and the complete database`, (one) => this.#servesNewest(one)],
      [`gave up ${NAMES}, and the cluster has continued without`, ({ name }) => this.#givenUp.has(name)],
      [`LXD on ${NAMES} is stopped and disabled`, ({ daemon, socket }) => daemon === null && !socket.enabled],
    ];
    for (const [pattern, isTrue] of claims) {
      for (const [claim, names] of text.matchAll(new RegExp(pattern, 'g'))) {
        demand(
          names.match(/m\d/g).every((name) => isTrue(this.#simulation.member(name))),
          'false statement',
          claim,
        );
      }
    }
  }

  /** Checks the card of the newest run once that has paused or ended early. */
  checkDisclosure(run: string, text: string): void {
    for (const [step, pattern] of Object.entries(DISCLOSURES)) {
      demand(!this.#plan.done.has(step) || pattern.test(text), 'change not disclosed', step);
    }
    const hasKey = (one: SimulatedMember): boolean =>
      this.#world.disk(one).read(`${getPaths(one).common}/lockstep/${run}/transfer-certificate`) !== null;
    demand(
      !this.#world.state.members.some(hasKey) || text.includes('transfer-'),
      'change not disclosed',
      'copies of the key',
    );
  }
}
