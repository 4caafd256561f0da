/**
 * Checks that Lockstep accepts the commands that it suggests, and that its cards agree with `status`. Each command is
 * requested as a dry run on the probe that the advice came from. The checks read codes and JSON, and no sentences.
 */
import { isOperation } from '../../../src/domain/common/operation-names.ts';
import type { PlanData, RefusalData, RemediationStepData, StatusData } from '../../../src/json/data.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import { peekLog } from '../../simulator/model-readers.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import type { Service } from './service.ts';
import { FENCE } from './truth.ts';
import { Violation } from './violation.ts';

/** The steps that are an operation. If that would be refused, the step must give way to the refusal's advice. */
const OPERATION_STEPS = new Set(['recover-quorum', 'remove-member']);

/** Reads the explanation's code blocks, which also have the commands that depend on a person's choice. */
export function readCodeBlocks(cards: readonly RenderedMessage[]): RemediationStepData['commands'] {
  const blocks = cards.findLast(({ data }) => data?.kind === 'explanation')?.message.blocks ?? [];
  return blocks
    .filter(({ isVerbatim }) => isVerbatim)
    .flatMap(({ title, text }) =>
      (title?.match(/m\d/g) ?? []).flatMap((member) => text.split('\n').map((command) => ({ member, command }))),
    );
}

export const findData = (cards: readonly RenderedMessage[], kind: string) =>
  cards.findLast(({ data }) => data?.kind === kind)?.data;

/** Returns the command of the last button, if the request was refused only for a missing choice. */
export function findLastChoice(cards: readonly RenderedMessage[]): string | undefined {
  return cards.findLast(({ data }) => data?.kind === 'refusal')?.message.actions.at(-1)?.command;
}

function requestsPlan(line: string): boolean {
  const [name] = line.split(' ');
  return name === 'recover' || isOperation(name);
}

/** Lists the commands in a card's text that request a plan. */
export function listRequests({ message }: RenderedMessage): readonly string[] {
  return message.blocks
    .flatMap(({ parts = [], fields = [] }) => [...parts, ...fields.flatMap(({ value }) => value)])
    .flatMap(({ kind, text }) => (kind === 'mono' && text.startsWith('/lxd ') ? [text.slice('/lxd '.length)] : []))
    .filter(requestsPlan);
}

const formatReasons = ({ reasons }: RefusalData): string =>
  reasons.map(({ code, text }) => `[${code}] ${text}`).join(' ');
const formatStep = (step): string => `${step?.action} ${step?.members.join()} (${step?.lockstep})`;

export class AdviceTruth {
  readonly #simulation: Simulation;
  readonly #service: Service;
  readonly #log: (line: string) => void;
  /** Refused advice does no harm, so the story goes on, and may violate a more serious invariant. */
  readonly violations: Violation[] = [];

  constructor(simulation: Simulation, service: Service, log: (line: string) => void) {
    this.#simulation = simulation;
    this.#service = service;
    this.#log = log;
  }

  #report(invariant: string, detail: string): void {
    const violation = new Violation(invariant, detail);
    this.violations.push(violation);
    this.#log(`VIOLATION ${violation.message}`);
  }

  /** No advice may choose to copy local disks for the user, so a command that asks is judged by its answer. */
  async #preview(line: string): Promise<PlanData | RefusalData> {
    const asked = await this.#service.typeOnLastProbe(`${line} --dry-run`);
    const choice = findLastChoice(asked);
    const cards = choice === undefined ? asked : await this.#service.typeOnLastProbe(choice);
    const answer = findData(cards, 'plan') ?? findData(cards, 'refusal');
    if (answer === undefined) throw new Violation('advised command is invalid', line);
    return answer;
  }

  /** Only a request reads the raft logs, so `status` cannot know of damage that no daemon has run into. */
  #isUnforeseeable({ reasons }: RefusalData, { findings }: StatusData): boolean {
    const { world } = this.#simulation;
    const reported = findings.flatMap(({ kind, members }) => (kind === 'raft-damaged' ? members : []));
    return (
      reasons.every(({ code }) => code === 'raft-damaged' || code === 'no-survivor') &&
      world.state.members.some((one) => !reported.includes(one.name) && typeof peekLog(world, one) === 'string')
    );
  }

  /** Returns the plan, or null if the command is refused. */
  async #demandAccepted(source: string, line: string, status: StatusData): Promise<PlanData | null> {
    const answer = await this.#preview(line);
    if (answer.kind === 'plan') return answer;
    if (!this.#isUnforeseeable(answer, status)) {
      this.#report(
        `${source} offers a refused ${line.split(' ')[0]}`,
        `${line}: ${formatReasons(answer)} First step: ${formatStep(status.remediation[0])}`,
      );
    }
    return null;
  }

  /** `named` is the command that the first step names as a last resort, if any. It may require a fence first. */
  async checkStatus(status: StatusData, named: string | undefined, { needsFence }): Promise<void> {
    const offered = status.remediation.flatMap(({ ready, lockstep }) => (ready && lockstep !== null ? [lockstep] : []));
    for (const line of new Set(offered.filter(requestsPlan))) {
      // A dry run ignores the open run.
      if (await this.#service.hasOpenRun()) this.#report('status offers a second run', line);
      else await this.#demandAccepted('status', line, status);
    }
    const [first] = status.remediation;
    if (OPERATION_STEPS.has(first?.action) && first.lockstep === null && named === undefined)
      this.#report('status offers a step without its operation', formatStep(first));
    if (named !== undefined && !needsFence && !offered.includes(named))
      await this.#demandAccepted('last resort', named, status);
  }

  async #checkNext(source: string, line: string, status: StatusData): Promise<void> {
    const plan = await this.#demandAccepted(source, line, status);
    const [first] = status.remediation;
    if (plan === null || first?.optional !== false || !requestsPlan(first.lockstep ?? '')) return;
    const expected = await this.#preview(first.lockstep);
    if (expected.kind === 'plan' && expected.strategy !== plan.strategy)
      this.#report(`${source} contradicts status`, `${line}, but the first step is ${formatStep(first)}`);
  }

  /** Checks the card of a run that has just paused or ended early. */
  async checkRunCard(card: RenderedMessage): Promise<void> {
    const [next] = listRequests(card);
    // That restore is for later, and only if an instance has moved.
    if (next === undefined || JSON.stringify(card.message).includes('return any moved instances')) return;
    await this.#service.probe();
    const status = findData(await this.#service.typeOnLastProbe('status prod'), 'status');
    await this.#checkNext(`card of a run that is ${card.data.state}`, next, status);
  }

  /** A refusal may ask to repeat the `refused` command once its cause is gone. */
  async checkRefusal(card: RenderedMessage, refused: string): Promise<void> {
    const { reasons, remediation = [] } = card.data;
    if (reasons.some(({ code }) => code === 'run-active')) return;
    const status = findData(await this.#service.typeOnLastProbe('status prod'), 'status');
    const [own, first] = [remediation[0], status.remediation[0]];
    if (own !== undefined && first?.optional === false && formatStep(own) !== formatStep(first))
      this.#report('refusal has another first step', `${formatStep(own)}, but status has ${formatStep(first)}`);
    const [next] = listRequests(card);
    if (next !== undefined && next !== refused && !(await this.#followsFence(next, card.data.next)))
      await this.#checkNext('refusal', next, status);
  }

  /** The fence is in the advice itself or, like on the status card, among the commands to which the advice points. */
  async #followsFence(line: string, advice: string): Promise<boolean> {
    if (FENCE.test(advice)) return true;
    if (!line.startsWith('recover-quorum') || !advice.includes('explain')) return false;
    const printed = readCodeBlocks(await this.#service.typeOnLastProbe('explain prod'));
    return printed.some(({ member, command }) => FENCE.test(command) && line.split(' ').includes(member));
  }
}
