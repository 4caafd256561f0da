/** An operator who does what Lockstep offers, and confirms as dead only hosts that are silent or fenced. */
import type { RemediationStepData, StatusData } from '../../../../src/domain/json-output.ts';
import type { RenderedMessage } from '../../../../src/ports/chat.ts';
import { isPoweredOff } from '../../../../src/simulator/model/network.ts';
import type { SimulatedMember } from '../../../../src/simulator/model/types.ts';
import { peekLog } from '../../../simulator/model-readers.ts';
import { runCommand } from '../../../simulator/model-shell.ts';
import type { Simulation } from '../../../simulator/simulation.ts';
import { hasSsh } from './hosts.ts';
import type { Service } from './service.ts';
import { demand, type Truth, Violation } from './truth.ts';

const OPERATION = /(?:recover|recover-quorum|restart|resync|remove|restore|renew-certificate) prod(?: m\d)*/g;
const MAX_ROUNDS = 20;
/** Refusals that leave a person the choice between losing data and repairing a host. */
const DECISIONS = new Set(['no-survivor', 'raft-damaged']);

const joinParts = (parts): string => parts.map(({ text = '' }) => text).join('');

function readText({ message }: RenderedMessage): string {
  return message.blocks
    .map(
      ({ text, parts = [], fields }) =>
        text ?? fields?.map(({ value }) => joinParts(value)).join(' ') ?? joinParts(parts),
    )
    .join('\n');
}

/** Reads the commands from the instructions. If asked to choose a copy of an instance, the operator keeps the first. */
function chooseCopiesToKill(instructions: string): RemediationStepData['commands'] {
  const copies = [...instructions.matchAll(/On (m\d): (sudo grep -qaF '([^']+)'.*?\/children\))/g)];
  return copies
    .filter((copy) => !instructions.includes('Choose one') || copy !== copies.find((one) => one[3] === copy[3]))
    .map(([, member, command]) => ({ member, command }));
}

export class Operator {
  readonly #simulation: Simulation;
  readonly #service: Service;
  readonly #truth: Truth;
  readonly #log: (line: string) => void;
  /** The card of the newest run. */
  #card = { run: '', state: '', text: '' };
  /** The shell commands that the last `status` showed first, until they are run. */
  #unpasted: RemediationStepData['commands'] = [];
  readonly #retried = new Set<string>();
  /** Each run's type with the states that it was seen in, and the kinds of findings. */
  readonly seen = new Set<string>();

  constructor(simulation: Simulation, service: Service, truth: Truth, log: (line: string) => void) {
    this.#simulation = simulation;
    this.#service = service;
    this.#truth = truth;
    this.#log = log;
  }

  #read(cards: readonly RenderedMessage[]): readonly RenderedMessage[] {
    const card = cards.findLast(({ data }) => data?.kind === 'run' && data.run === this.#card.run);
    if (card === undefined) return cards;
    const { run, state, strategy } = card.data;
    this.#card = { run, state, text: readText(card) };
    this.seen.add(`${strategy} ${state}`);
    if (!['approved', 'running'].includes(state))
      this.#log(`  ${(state === 'succeeded' ? card.message.summary : this.#card.text).replaceAll('\n', ' | ')}`);
    return cards;
  }

  async #type(line: string, person = 'alice'): Promise<readonly RenderedMessage[]> {
    if (person === 'alice' && !line.startsWith('status')) this.#log(`> ${line}`);
    return this.#read(await this.#service.type(person, line));
  }

  async #proceed(steps: number): Promise<void> {
    await this.#service.proceed(steps);
    this.#read(await this.#service.readCards());
    const { run, state, text } = this.#card;
    if (steps === Infinity && ['paused', 'aborted', 'failed', 'stale'].includes(state))
      this.#truth.checkDisclosure(run, text);
  }

  #isRunOpen(): boolean {
    return ['approved', 'running', 'paused'].includes(this.#card.state);
  }

  /** Returns the codes of a refusal. */
  async request(typed: string, steps: number): Promise<readonly string[]> {
    const isSilent = (one: SimulatedMember): boolean => !hasSsh(one) || (one.daemon === null && !one.socket.enabled);
    const silent = this.#simulation.names.filter((name) => isSilent(this.#simulation.member(name)));
    const cards = await this.#type(typed.replace('SILENT', silent.join(',')));
    const plan = cards.findLast(({ data }) => data?.kind === 'plan');
    if (plan === undefined) {
      const { reasons = [] } = cards.findLast(({ data }) => data?.kind === 'refusal')?.data ?? {};
      this.#log(`  refused: ${reasons.map(({ text }) => text).join(' ')}`);
      return reasons.map(({ code }) => code);
    }
    const text = readText(plan);
    this.#truth.checkStatements(text);
    const dead = /Make sure that .+? (?:is|are) off|m\d is fenced\. Keep/.exec(text)?.[0].match(/m\d/g) ?? [];
    demand(
      dead.every((name) => silent.includes(name)),
      'false statement',
      `a plan declares ${dead.join()} dead`,
    );
    const stops = /stop (\d+) instance/.exec(plan.message.actions[0].label)?.[1];
    const confirmation =
      dead.length > 0 ? ` --confirm-dead ${dead.join()}` : stops === undefined ? '' : ` --confirm-stop ${stops}`;
    this.#truth.noteApproval(dead, { stopsInstances: stops !== undefined });
    this.#card = { run: plan.data.run, state: '', text: '' };
    const answers = await this.#type(`approve ${plan.data.run}${confirmation} --no-wait`, 'bob');
    if (this.#card.state === '') throw new Error(answers.map(readText).join('\n'));
    await this.#proceed(steps - 1);
    return [];
  }

  async abort(): Promise<void> {
    await this.#proceed(0);
    if (!this.#isRunOpen()) return;
    await this.#type(`abort ${this.#card.run}`);
    await this.#proceed(Infinity);
  }

  /** Retries a paused run, or types one of the commands on the card of a run that has ended. */
  async followCard(choice: number, steps: number): Promise<void> {
    await this.#proceed(0);
    const commands = this.#card.text.match(OPERATION) ?? [];
    if (this.#card.state === 'paused') await this.#type(`resume ${this.#card.run} retry --no-wait`);
    if (this.#isRunOpen()) await this.#proceed(steps);
    else if (commands.length > 0) await this.request(commands[choice % commands.length], steps);
  }

  /** Returns the first step. */
  async readStatus(): Promise<RemediationStepData | undefined> {
    const running = this.#truth.listRunningCopies();
    const cards = await this.#type('status prod');
    const status: StatusData = cards.findLast(({ data }) => data?.kind === 'status').data;
    const [step] = status.remediation;
    this.#log(`> status: ${status.findings.map(({ kind, members }) => `${kind} ${members.join()}`).join('; ')}`);
    for (const { kind } of status.findings) this.seen.add(kind);
    this.#truth.checkStatus(status, running);
    for (const card of cards)
      if (['status', 'explanation'].includes(card.data?.kind)) this.#truth.checkStatements(readText(card));
    this.#unpasted = step?.commands ?? [];
    return step;
  }

  /** Runs the commands of a card that may be outdated by now. They may fail, and the operator does not notice. */
  pasteLate(): void {
    for (const { member: name, command } of this.#unpasted) {
      if (name === null || !hasSsh(this.#simulation.member(name))) continue;
      this.#truth.watchLateCommand(name, command, () => {
        const { code } = runCommand(this.#simulation, name, command);
        this.#log(`  later, with exit code ${code}: ${name}$ ${command}`);
        this.seen.add(code === 0 ? 'late command succeeded' : 'late command failed');
      });
    }
    this.#unpasted = [];
  }

  /** Does the first step that `status` shows. Returns `healthy`, the decision that is left to a person, or null. */
  async followStatus({ usesShell, steps }): Promise<string | null> {
    await this.#proceed(0);
    if (this.#card.state === 'paused' && this.#retried.has(this.#card.run)) await this.abort();
    if (this.#isRunOpen()) {
      if (this.#card.state === 'paused') this.#retried.add(this.#card.run);
      await this.followCard(0, steps);
      return null;
    }
    const step = await this.readStatus();
    this.#unpasted = [];
    if (step === undefined) return 'healthy';
    this.#log(`  now: ${step.title}${step.manual && step.action !== 'reach-host' ? `. ${step.instructions}` : ''}`);
    const isByHand = usesShell && !step.manual && step.commands.length > 0;
    const offered = isByHand
      ? undefined
      : (step.lockstep ?? (step.manual ? step.instructions.match(OPERATION)?.at(-1) : undefined));
    if (offered === undefined) return this.#doByHand(step);
    const refusal = await this.request(offered, steps);
    if (refusal.length > 0) await this.#service.wait(30);
    return refusal.find((code) => DECISIONS.has(code)) ?? null;
  }

  async #doByHand({
    action,
    members: names,
    commands,
    manual,
    title,
    instructions,
  }: RemediationStepData): Promise<string | null> {
    const simulation = this.#simulation;
    const members = names.map((name) => simulation.member(name));
    const chosen = action === 'stop-instance-copy' && manual ? chooseCopiesToKill(instructions) : commands;
    for (const { member: name, command } of chosen) {
      const member = simulation.member(name ?? names[0]);
      if (!hasSsh(member)) continue;
      this.#log(`  ${name}$ ${command}`);
      this.#truth.watchCommand(member, command, title, () => {
        const { code, output } = runCommand(simulation, name, command);
        demand(code === 0, 'advised command fails', output);
      });
    }
    if (action === 'fence-member') {
      for (const member of members.filter((one) => !hasSsh(one) && one.power === undefined)) {
        this.#truth.watchCommand(member, 'power off', instructions, () => simulation.cutPower([member.name]));
      }
    } else if (action === 'free-disk-space') for (const { faults } of members) faults.freeBytes = 2 ** 35;
    else if (action === 'edit-configuration' && /delete .* from clusters.yaml/i.test(instructions))
      this.#retire(members);
    else if (manual && this.#isDecision(action, members)) return action;
    await this.#service.wait(action === 'wait' || manual ? 60 : 30);
    return null;
  }

  #retire(members: readonly SimulatedMember[]): void {
    this.#simulation.cutPower(members.map(({ name }) => name));
    for (const member of members) {
      member.socket.enabled = false;
      member.isActivationDisabled = true;
    }
    this.#service.unconfigure(members.map(({ name }) => name));
  }

  /** A step without a command counts as a decision only if it names a fault that the member really has. */
  #isDecision(action: string, members: readonly SimulatedMember[]): boolean {
    if (action === 'reach-host') return members.some(isPoweredOff);
    const isAboutLog = action === 'fix-startup-failure' || action === 'reset-database-copy';
    return isAboutLog && members.some((one) => typeof peekLog(this.#simulation.world, one) === 'string');
  }

  async followToTheEnd(): Promise<string> {
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const end = await this.followStatus({ usesShell: false, steps: Infinity });
      if (end !== null) return end;
    }
    throw new Violation('advice goes in a circle', `no end after ${MAX_ROUNDS} rounds`);
  }
}
