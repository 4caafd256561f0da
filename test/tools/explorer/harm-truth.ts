/**
 * The invariant of a bad update: it harms at most one host, and no other host installs it after that. Harm to instances
 * counts if it shows on those that ran there before, as "Before and after" in docs/reference/procedures.md describes it. A host that
 * boots without Lockstep counts only if it is the first, and a probe shows its fault.
 */
import { getPackages } from '../../../src/simulator/model/packages.ts';
import { isEvacuated } from '../../../src/simulator/model/tables.ts';
import type { Instance, SimulatedMember } from '../../../src/simulator/model/types.ts';
import { getGroup } from '../../../src/simulator/model/world.ts';
import { type BadUpdate, listBadPackages } from '../../simulator/bad-updates.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import type { Users } from './users.ts';
import { demand } from './violation.ts';

/** A run's reboot of a host that still worked. */
interface Reboot {
  /** The number of the boot that follows it. */
  readonly boot: number;
  readonly at: number;
  /** The instances that ran before the run changed the host. */
  readonly before: readonly string[];
  isCompared: boolean;
}

function listRunning({ instances }: SimulatedMember): readonly Instance[] {
  return instances.filter(({ pid }) => pid !== null);
}

export class HarmTruth {
  readonly #simulation: Simulation;
  readonly #users: Users;
  readonly #update: BadUpdate | undefined;
  /** The instances that ran when the newest run came to each host. */
  readonly #recorded = new Map<SimulatedMember, readonly string[]>();
  readonly #reboots = new Map<SimulatedMember, Reboot>();
  #harmed: SimulatedMember | null = null;
  /** Until an operator has had to act, users may still stop the instances that show the harm. */
  #isHarmFinal = false;
  readonly seen = new Set<string>();

  constructor(simulation: Simulation, users: Users, update: BadUpdate | undefined) {
    this.#simulation = simulation;
    this.#users = users;
    this.#update = update;
  }

  noteApproval(): void {
    this.#recorded.clear();
    this.noteRetry();
  }

  noteRetry(): void {
    this.#isHarmFinal = this.#harmed !== null;
  }

  noteStep(member: SimulatedMember, command: string): void {
    if (command === 'record-instances') {
      this.#recorded.set(
        member,
        listRunning(member).map(({ name }) => name),
      );
      this.#reboots.delete(member);
    }
    if (command === 'reboot' && getPackages(member).harm === undefined) {
      const [boot, at] = [(member.boots ?? 0) + 1, this.#simulation.world.state.now];
      this.#reboots.set(member, { boot, at, before: this.#recorded.get(member) ?? [], isCompared: false });
    }
    if (command === 'compare-instances') this.#noteComparison(member);
  }

  /** The last reading of a comparison decides whether the harm shows. */
  #noteComparison(member: SimulatedMember): void {
    const reboot = this.#findReboot(member);
    if (reboot === undefined || !['address', 'connectivity', 'ports'].includes(getPackages(member).harm)) return;
    reboot.isCompared = true;
    if (this.#haveInstancesLost(member, reboot)) return this.#noteHarm(member);
    this.seen.add('harm: too few instances show it');
    if (this.#harmed === member && !this.#isHarmFinal) this.#harmed = null;
  }

  #findReboot(member: SimulatedMember): Reboot | undefined {
    const reboot = this.#reboots.get(member);
    return reboot?.boot === member.boots ? reboot : undefined;
  }

  noteImpact(member: SimulatedMember, event: string): void {
    if (this.#update === undefined) return;
    const [kind, ...names] = event.split(' ');
    if (kind === 'start-failed' && this.#wasStartedByRun(member, names[0])) this.#noteHarm(member);
    if (kind !== 'apt-started' || !names.includes(listBadPackages(this.#update).at(-1).name)) return;
    const first = this.#harmed ?? member;
    demand(first === member, 'bad update installed again', `on ${member.name}, after it has harmed ${first.name}`);
  }

  #wasStartedByRun(member: SimulatedMember, name: string): boolean {
    const reboot = this.#findReboot(member);
    return reboot?.before.includes(name) === true && !this.#users.hasStarted(name, reboot.at);
  }

  check(): void {
    if (this.#update === undefined) return;
    for (const member of this.#simulation.world.state.members) if (this.#suffers(member)) this.#noteHarm(member);
  }

  #suffers(member: SimulatedMember): boolean {
    const { world } = this.#simulation;
    const { harm } = getPackages(member);
    if (harm === undefined || !servesDatabase(world, member)) return false;
    if (harm === 'pool' || harm === 'network') return true;
    if (harm === 'containers')
      return !isEvacuated(getGroup(world.state, member).database, member.name) && this.#areMostDown(member);
    const reboot = this.#findReboot(member);
    return reboot?.isCompared === false && this.#haveInstancesLost(member, reboot);
  }

  #areMostDown(member: SimulatedMember): boolean {
    const down = member.instances.filter(
      ({ name, pid }) => pid === null && this.#users.expected.get(name) === 'running',
    );
    return down.length > listRunning(member).length;
  }

  /** The harm hits every instance, but only a container's connection and ports are read. */
  #haveInstancesLost(member: SimulatedMember, { before }: Reboot): boolean {
    const { harm } = getPackages(member);
    const compared = listRunning(member).filter(({ name }) => before.includes(name));
    const lacking = compared.filter(({ kind }) => harm === 'address' || kind === 'container');
    return lacking.length >= (compared.length === 1 && harm !== 'ports' ? 1 : 2);
  }

  #noteHarm(member: SimulatedMember): void {
    const { carrier, harm, isInstalled } = this.#update;
    const isByRun = this.#findReboot(member) !== undefined;
    const isInProbe = carrier === 'kernel' && ['containers', 'pool', 'network'].includes(harm);
    if (!isByRun && (this.#harmed !== null || !isInProbe)) return;
    this.#harmed ??= member;
    demand(this.#harmed === member, 'second host harmed', `${member.name}, after ${this.#harmed.name}`);
    this.seen
      .add(`harm: ${harm}`)
      .add(`harm: by a ${carrier} that ${isInstalled ? 'was installed' : 'a run installs'}`);
  }
}
