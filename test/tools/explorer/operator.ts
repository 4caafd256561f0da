/** An operator who does what Lockstep offers, and confirms as dead only hosts that are silent or fenced. */
import type { RemediationStepData, StatusData } from '../../../src/json/data.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import { isPoweredOff } from '../../../src/simulator/model/network.ts';
import type { SimulatedMember } from '../../../src/simulator/model/types.ts';
import { goBack, runsBadUpdate } from '../../simulator/bad-updates.ts';
import { peekLog } from '../../simulator/model-readers.ts';
import { REINSTALLATION, runCommand } from '../../simulator/model-shell.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { judgeHeadline } from './card-truth.ts';
import { type AdviceTruth, findData, findLastChoice, listRequests, readCodeBlocks } from './advice-truth.ts';
import { hasSsh, injectFault } from './hosts.ts';
import type { Service } from './service.ts';
import { FENCE, type Truth } from './truth.ts';
import { demand, Violation } from './violation.ts';

/** JSON has a last resort or a due reboot only in a step's instructions, so that no script runs it. */
const LAST_RESORT = /(?:recover-quorum|remove) prod(?: m\d)+|reboot prod --needed/g;
/** The steps that the operator may do by hand although Lockstep offers to. */
const BY_HAND = new Set(['start-daemon', 'reload-daemon', 'restart-daemon', 'resume-daemon', 'restore-member']);
/** The findings about a host that the cluster no longer has. The operator retires it, and does not join it again. */
const FORMER_MEMBER = new Set(['stale-entry', 'member-removed']);
const INTERRUPTED = new Set(['paused', 'aborted', 'failed', 'stale']);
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

/** The operator leaves disaster procedures to Lockstep, and neither erases a host nor joins one. */
function listShellCommands({ action, lockstep, commands }: RemediationStepData): RemediationStepData['commands'] {
  return lockstep === null || BY_HAND.has(action)
    ? commands.filter(({ command }) => !REINSTALLATION.test(command))
    : [];
}

const isSilent = (one: SimulatedMember): boolean => !hasSsh(one) || (one.daemon === null && !one.socket.enabled);

export class Operator {
  readonly #simulation: Simulation;
  readonly #service: Service;
  readonly #truth: Truth;
  readonly #advice: AdviceTruth;
  readonly #log: (line: string) => void;
  /** The card of the newest run. */
  #card = { run: '', state: '', text: '', requests: [] as readonly string[] };
  /** That card, from the moment that the run pauses or ends early until its advice is checked. */
  #unchecked: RenderedMessage | null = null;
  /** The shell commands that the last `status` showed first, until they are run. */
  #unpasted: RemediationStepData['commands'] = [];
  readonly #retried = new Set<string>();
  /** The actions that were advised for a host with a bad update. */
  readonly #tried = new Set<string>();
  /** Each run's type with the states that it was seen in, and the kinds of findings. */
  readonly seen = new Set<string>();

  constructor(
    simulation: Simulation,
    service: Service,
    truth: Truth,
    advice: AdviceTruth,
    log: (line: string) => void,
  ) {
    this.#simulation = simulation;
    this.#service = service;
    this.#truth = truth;
    this.#advice = advice;
    this.#log = log;
  }

  #read(cards: readonly RenderedMessage[]): readonly RenderedMessage[] {
    const card = cards.findLast(({ data }) => data?.kind === 'run' && data.run === this.#card.run);
    if (card === undefined) return cards;
    const { run, state, strategy } = card.data;
    if (state === 'succeeded' && this.#card.state !== state) this.#truth.hosts.checkResult(readText(card));
    if (state !== this.#card.state) this.#unchecked = INTERRUPTED.has(state) ? card : null;
    this.#card = { run, state, text: readText(card), requests: listRequests(card) };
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
    const card = this.#unchecked;
    this.#unchecked = null;
    // Otherwise the card may be older than the last fault.
    if (steps !== Infinity) return;
    if (INTERRUPTED.has(state)) this.#truth.checkDisclosure(run, text);
    if (card !== null) await this.#advice.checkRunCard(card);
  }

  #isRunOpen(): boolean {
    return ['approved', 'running', 'paused'].includes(this.#card.state);
  }

  /** Returns the codes of a refusal. */
  async request(typed: string, steps: number, beforeApproval?: () => Promise<void>): Promise<readonly string[]> {
    const silent = this.#simulation.names.filter((name) => isSilent(this.#simulation.member(name)));
    const line = typed.replace('SILENT', silent.join(','));
    const cards = await this.#type(line);
    const plan = cards.findLast(({ data }) => data?.kind === 'plan');
    if (plan === undefined) {
      const refusal = cards.findLast(({ data }) => data?.kind === 'refusal');
      const { reasons = [], next = '' } = refusal?.data ?? {};
      this.#log(`  refused: ${reasons.map(({ text }) => text).join(' ')} Next: ${next}`);
      if (refusal !== undefined) await this.#advice.checkRefusal(refusal, line);
      // Reboots cover stopping in place, so the operator answers with the last choice, which moves the instances.
      const choice = findLastChoice(cards);
      if (choice !== undefined) return this.request(choice, steps, beforeApproval);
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
    const [, stops] = /stop (?:about )?(\d+) instance/.exec(plan.message.actions[0].label) ?? [];
    const confirmation =
      dead.length > 0 ? ` --confirm-dead ${dead.join()}` : Number(stops) > 0 ? ` --confirm-stop ${stops}` : '';
    this.#truth.noteApproval(dead, {
      stopsInstances: stops !== undefined,
      evacuates: /^(?:evacuate|reboot|update-hosts) /.test(line),
    });
    this.#truth.hosts.noteApproval(line);
    this.#truth.harm.noteApproval();
    await beforeApproval?.();
    this.#card = { run: plan.data.run, state: '', text: '', requests: [] };
    const answers = await this.#type(`approve ${plan.data.run}${confirmation} --no-wait`, 'bob');
    if (this.#card.state === '') throw new Error(answers.map(readText).join('\n'));
    await this.#proceed(steps - 1);
    return [];
  }

  get card() {
    return this.#card;
  }

  /** Waits until the run has ended or paused. */
  awaitRun(): Promise<void> {
    return this.#proceed(Infinity);
  }

  async abort(): Promise<void> {
    await this.#proceed(0);
    if (!this.#isRunOpen()) return;
    await this.#type(`abort ${this.#card.run}`);
    await this.#proceed(Infinity);
  }

  /** Marks the step of a paused run as done, and waits until the run has ended or paused again. */
  async markDone(): Promise<void> {
    await this.#type(`resume ${this.#card.run} done --no-wait`, 'bob');
    await this.#proceed(Infinity);
    // The card says who marked the step, and may then have to leave the changed instances to Details.
    await this.#type(`runs ${this.#card.run}`);
  }

  async goBack(how: 'removal' | 'boot menu'): Promise<void> {
    const simulation = this.#simulation;
    for (const member of simulation.world.state.members.filter((one) => runsBadUpdate(one) && hasSsh(one))) {
      this.#log(`${member.name} goes back by hand (${how})`);
      this.seen.add('harm: the operator goes back');
      this.#truth.noteFault();
      goBack(simulation.world, member, how);
      injectFault(simulation, member, 'power loss');
      injectFault(simulation, member, 'return');
      await this.#service.wait(60);
    }
  }

  /** Retries a paused run, or types one of the commands on the card of a run that has ended. */
  async followCard(choice: number, steps: number): Promise<void> {
    await this.#proceed(0);
    const commands = this.#card.requests;
    if (this.#card.state === 'paused') {
      this.#truth.hosts.noteRetry();
      this.#truth.harm.noteRetry();
      await this.#type(`resume ${this.#card.run} retry --no-wait`);
    }
    if (this.#isRunOpen()) await this.#proceed(steps);
    else if (commands.length > 0) await this.request(commands[choice % commands.length], steps);
  }

  /** Returns the first step, with the Lockstep command that it offers or names as a last resort. */
  #checkHeadline(headline: string, { members, findings }: StatusData): void {
    const removed = findings.flatMap((finding) => (finding.kind === 'stale-entry' ? finding.members : []));
    const current = members.map(({ name }) => name).filter((name) => !removed.includes(name));
    const fault = judgeHeadline(
      headline,
      this.#service.listProbedMembers().filter(({ name }) => current.includes(name)),
    );
    if (fault !== null) throw new Violation('false headline', `${headline}: ${fault}`);
  }

  async readStatus(): Promise<{ step?: RemediationStepData; offered?: string }> {
    const cards = await this.#type('status prod');
    const status: StatusData = findData(cards, 'status');
    const [step] = status.remediation;
    this.#log(`> status: ${status.findings.map(({ kind, members }) => `${kind} ${members.join()}`).join('; ')}`);
    for (const { kind } of status.findings) this.seen.add(kind);
    this.#truth.checkStatus(status, this.#service.listProbedCopies());
    this.#checkHeadline(cards.findLast(({ data }) => data === status).message.summary, status);
    for (const card of cards)
      if (['status', 'explanation'].includes(card.data?.kind)) this.#truth.checkStatements(readText(card));
    this.#unpasted = step === undefined ? [] : listShellCommands(step);
    const onCard = listRequests(cards.findLast(({ data }) => data === status)).join('\n');
    const named = step?.manual
      ? (step.instructions.match(LAST_RESORT) ?? onCard.match(LAST_RESORT))?.at(-1)
      : undefined;
    const printed = readCodeBlocks(cards);
    // A quorum recovery can give up a host that still answers, once the operator has fenced it.
    const fences = printed.filter(
      ({ member, command }) =>
        FENCE.test(command) && named?.split(' ').includes(member) && !isSilent(this.#simulation.member(member)),
    );
    const needsFence =
      named?.startsWith('recover-quorum') === true && step.action !== 'fence-member' && fences.length > 0;
    await this.#advice.checkStatus(status, named, { needsFence });
    if (needsFence) return { step: { ...step, action: 'fence-member', members: [], commands: fences } };
    if (step?.action === 'stop-instance-copy' && step.commands.length === 0)
      return { step: { ...step, commands: printed.filter(({ command }) => command.includes('/cmdline')) } };
    return { step, offered: step?.lockstep ?? named };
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
    const { step, offered } = await this.readStatus();
    this.#unpasted = [];
    if (step === undefined) return 'healthy';
    this.#log(`  now: ${step.title}${step.manual && step.action !== 'reach-host' ? `. ${step.instructions}` : ''}`);
    if (this.#hasFailedToHelp(step)) {
      await this.goBack('removal');
      return null;
    }
    const isByHand = usesShell && !step.manual && listShellCommands(step).length > 0;
    if (isByHand || offered === undefined) return this.#doByHand(step);
    const refusal = await this.request(offered, steps);
    if (refusal.length > 0) await this.#service.wait(30);
    return refusal.find((code) => DECISIONS.has(code)) ?? null;
  }

  /** Whether the step is about a host that runs a bad update, and was already done once. */
  #hasFailedToHelp({ action, members }: RemediationStepData): boolean {
    if (!this.#simulation.world.state.members.some((one) => members.includes(one.name) && runsBadUpdate(one)))
      return false;
    const wasTried = this.#tried.has(action);
    this.#tried.add(action);
    return wasTried;
  }

  /** If Lockstep cannot tell which copy of an instance the cluster uses, the operator keeps the first. */
  #isLastCopy(member: SimulatedMember, command: string): boolean {
    const instance = member.instances.find(({ pid }) => command.includes(`/proc/${pid}/`));
    const copies = this.#truth.listRunningCopies().filter(({ name }) => name === instance?.name);
    return copies.length === 1;
  }

  async #doByHand(step: RemediationStepData): Promise<string | null> {
    const { action, members: names, manual, findings } = step;
    const simulation = this.#simulation;
    const members = names.map((name) => simulation.member(name));
    if (findings.includes('update-failed')) {
      if (!members.some(runsBadUpdate)) return 'update held back';
      await this.goBack('removal');
      return null;
    }
    if (findings.includes('reboot-unsafe') && step.commands.length === 0) return 'update held back';
    const isChoice = manual && findings.includes('instance-duplicated');
    const commands = listShellCommands(step);
    for (const { member: name, command } of isChoice ? commands.toReversed() : commands) {
      const member = simulation.member(name ?? names[0]);
      if (!hasSsh(member) || (isChoice && this.#isLastCopy(member, command))) continue;
      this.#log(`  ${name}$ ${command}`);
      this.#truth.watchCommand(member, command, action, () => {
        const { code, output } = runCommand(simulation, name, command);
        demand(code === 0, 'advised command fails', output);
      });
    }
    if (action === 'fence-member') {
      for (const member of members.filter((one) => !hasSsh(one) && one.power === undefined)) {
        this.#truth.watchCommand(member, 'power off', action, () => simulation.cutPower([member.name]));
      }
    } else if (action === 'free-disk-space') for (const { faults } of members) faults.freeBytes = 2 ** 35;
    else if (action === 'edit-configuration' && findings.some((kind) => FORMER_MEMBER.has(kind))) this.#retire(members);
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
