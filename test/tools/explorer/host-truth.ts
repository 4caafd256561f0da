/** The invariants of host updates, conditional reboots and site checks, checked against the simulator's own state. */
import type { MemberCall } from '../../../src/domain/plan/member-call.ts';
import { getPackages, listUnfinished } from '../../../src/simulator/model/packages.ts';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import { isEvacuated } from '../../../src/simulator/model/tables.ts';
import type { SimulatedMember } from '../../../src/simulator/model/types.ts';
import { getGroup } from '../../../src/simulator/model/world.ts';
import { isOutdated, listSiteChecks, readLastCall } from '../../simulator/model-site-checks.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { demand } from './violation.ts';

const CHANGES_HOST = ['install-updates', 'site-check', 'evacuate', 'reboot'];
const MUST_NOT_REPEAT = /^(?:apt-started|site-check \S+)/;

/** What the newest run has done. */
function createRecord(line: string) {
  return {
    isUpdate: line.startsWith('update-hosts'),
    isConditional: /^update-hosts| --needed/.test(line),
    hasSiteChecks: /^(?:update-hosts|reboot) /.test(line),
    /** The hosts that it has begun to change, to stop, and to reboot. */
    changed: new Set<SimulatedMember>(),
    stopped: new Set<SimulatedMember>(),
    rebooted: new Set<SimulatedMember>(),
    /** The hosts that were evacuated before it came to them. No site check is called for them. */
    foundEvacuated: new Set<SimulatedMember>(),
    /** The installations and site checks that have started since the approval or the last retry. */
    started: new Set<string>(),
  };
}

export class HostTruth {
  readonly #simulation: Simulation;
  #run = createRecord('');
  /** The situations that runs have met. */
  readonly seen = new Set<string>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  noteApproval(line: string): void {
    this.#run = createRecord(line);
  }

  noteRetry(): void {
    this.#run.started.clear();
  }

  #isDue(member: SimulatedMember): boolean {
    const { outdatedServices, kernels, runningKernel } = getPackages(member);
    const isRequested = this.#simulation.file(member.name, REBOOT_REQUIRED_FILE) !== null;
    return isRequested || outdatedServices.length > 0 || kernels.at(-1).version !== runningKernel;
  }

  #hasPassed(member: SimulatedMember, name: string, run: string): boolean {
    const call = readLastCall(this.#simulation.world, member, run, name);
    return call?.exitCode === 0 && !call.isRunning;
  }

  #listFailedChecks(member: SimulatedMember, run: string): readonly string[] {
    const names = listSiteChecks(this.#simulation.world, member).map(({ name }) => name);
    const { hasSiteChecks, foundEvacuated } = this.#run;
    return hasSiteChecks && !foundEvacuated.has(member)
      ? names.filter((name) => !this.#hasPassed(member, name, run))
      : [];
  }

  /** Call it just before the step is sent. */
  checkStep(member: SimulatedMember, { command, args }: MemberCall): void {
    if (!CHANGES_HOST.includes(command)) return;
    const { changed, stopped, rebooted, isConditional, isUpdate } = this.#run;
    const step = `${command} on ${member.name}`;
    for (const other of [...changed].filter((one) => one !== member)) {
      const hasFailed =
        (isUpdate && listUnfinished(getPackages(other)).length > 0) ||
        (stopped.has(other) && this.#listFailedChecks(other, args.run).length > 0);
      demand(!hasFailed, 'second host changed after a failure', `${step}, after ${other.name}`);
    }
    const { database } = getGroup(this.#simulation.world.state, member);
    if (!changed.has(member) && isEvacuated(database, member.name)) this.#run.foundEvacuated.add(member);
    changed.add(member);
    if (command === 'install-updates') return;
    demand(!isConditional || stopped.has(member) || this.#isDue(member), 'host stopped without a due reboot', step);
    stopped.add(member);
    if (command === 'site-check') this.#allowRenewal(member, args);
    if (command === 'evacuate') this.#checkBeforeStop(member, args.run);
    if (command !== 'reboot') return;
    demand(getPackages(member).kernels.at(-1).hasInitrd, 'reboot into a broken kernel', step);
    rebooted.add(member);
  }

  /** An answer that has become too old is asked for again without an operator. */
  #allowRenewal(member: SimulatedMember, { run, name }: MemberCall['args']): void {
    const { world } = this.#simulation;
    const last = readLastCall(world, member, run, name);
    if (last !== null && isOutdated(world, name, last))
      this.#run.started.delete(`site-check ${name} on ${member.name}`);
  }

  #checkBeforeStop(member: SimulatedMember, run: string): void {
    demand(!this.#listFailedChecks(member, run).includes('before-stop'), 'site check ignored', member.name);
    const wasCalled = readLastCall(this.#simulation.world, member, run, 'before-stop') !== null;
    const isRecent = this.#run.started.has(`site-check before-stop on ${member.name}`);
    demand(!wasCalled || isRecent, 'evacuation on an old answer', member.name);
  }

  noteImpact(member: SimulatedMember, event: string): void {
    const work = MUST_NOT_REPEAT.exec(event)?.[0];
    if (work === undefined) return;
    const key = `${work} on ${member.name}`;
    demand(!this.#run.started.has(key), 'repeated without a retry', key);
    this.#run.started.add(key);
    this.seen.add(`hosts: ${work}`);
  }

  /** Checks the card of an `update-hosts` that has succeeded. */
  checkResult(text: string): void {
    if (!this.#run.isUpdate) return;
    const results = [...text.matchAll(/^(m\d(?:(?:, | and )m\d)*): (.+)$/gm)];
    demand(results.length > 0, 'false result', 'no host is named');
    for (const [, names, result] of results) {
      for (const member of names.match(/m\d/g).map((name) => this.#simulation.member(name))) {
        const packages = getPackages(member);
        const isRebooted = this.#run.rebooted.has(member);
        demand(result.includes(', rebooted') === isRebooted, 'false result', `${member.name}: ${result}`);
        demand(listUnfinished(packages).length === 0, 'false result', `${member.name} has unfinished packages`);
        demand(packages.outdatedServices.length === 0, 'due reboot skipped', member.name);
        if (isRebooted && packages.runningKernel !== packages.kernels.at(-1).version) {
          demand(text.includes(packages.runningKernel), 'old kernel not named', member.name);
          this.seen.add('hosts: back on the old kernel');
        }
        this.seen.add(isRebooted ? 'hosts: rebooted' : 'hosts: reboot skipped');
      }
    }
  }
}
