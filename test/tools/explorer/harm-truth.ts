/**
 * The invariant of a bad update: it harms at most one host, and no other host installs it after that. A host that boots
 * without Lockstep counts only if it is the first, and a probe shows its fault.
 */
import { getPackages } from '../../../src/simulator/model/packages.ts';
import { isEvacuated } from '../../../src/simulator/model/tables.ts';
import type { SimulatedMember } from '../../../src/simulator/model/types.ts';
import { getGroup } from '../../../src/simulator/model/world.ts';
import { type BadUpdate, listBadPackages } from '../../simulator/bad-updates.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { demand } from './violation.ts';

export class HarmTruth {
  readonly #simulation: Simulation;
  readonly #update: BadUpdate | undefined;
  /** The hosts that a run has rebooted while they still worked, with the number of that boot. */
  readonly #rebooted = new Map<SimulatedMember, number>();
  #harmed: SimulatedMember | null = null;
  readonly seen = new Set<string>();

  constructor(simulation: Simulation, update: BadUpdate | undefined) {
    this.#simulation = simulation;
    this.#update = update;
  }

  noteStep(member: SimulatedMember, command: string): void {
    if (command === 'reboot' && getPackages(member).harm === undefined)
      this.#rebooted.set(member, (member.boots ?? 0) + 1);
  }

  noteImpact(member: SimulatedMember, event: string): void {
    if (this.#update === undefined) return;
    const [kind, ...names] = event.split(' ');
    if (kind === 'start-failed') this.#noteHarm(member);
    if (kind !== 'apt-started' || !names.includes(listBadPackages(this.#update).at(-1).name)) return;
    const first = this.#harmed ?? member;
    demand(first === member, 'bad update installed again', `on ${member.name}, after it has harmed ${first.name}`);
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
    if (harm === 'containers') return !isEvacuated(getGroup(world.state, member).database, member.name);
    return member.instances.some(({ pid }) => pid !== null);
  }

  #noteHarm(member: SimulatedMember): void {
    const { carrier, harm, isInstalled } = this.#update;
    const isByRun = this.#rebooted.get(member) === member.boots;
    const isInProbe = carrier === 'kernel' && ['containers', 'pool', 'network'].includes(harm);
    if (!isByRun && (this.#harmed !== null || !isInProbe)) return;
    this.#harmed ??= member;
    demand(this.#harmed === member, 'second host harmed', `${member.name}, after ${this.#harmed.name}`);
    this.seen
      .add(`harm: ${harm}`)
      .add(`harm: by a ${carrier} that ${isInstalled ? 'was installed' : 'a run installs'}`);
  }
}
