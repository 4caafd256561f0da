/**
 * Two users who know only `/lxd status` and `/lxd help`, and otherwise do what the cards say. Ada requests, and Ben
 * approves. Lockstep's store and the simulator's state are read only to judge the end.
 */
import { execFile } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { COMMANDS } from '../../../commands/index.ts';
import { getPackaging } from '../../../src/domain/observation/packaging.ts';
import { runSimulator, type SimulatorOptions } from '../../../src/simulator/run.ts';
import { type Cleanup, closeAll, loadChatClusters, type Person } from '../../support/e2e/chat-world.ts';
import { restoreDefaultSshTimeout } from '../../support/e2e/ssh-timeout.ts';
import { listForeignWords } from '../../support/text/foreign-words.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { type Card, FRONT_ENDS, type FrontEnd } from './front-ends.ts';
import { isPoweredOff } from '../../../src/simulator/model/network.ts';

/** Every command that plans a run can also preview it. */
export const PLANNING_COMMANDS = COMMANDS.filter(({ params }) => 'dry-run' in params).map(({ name }) => name);
/** Pending updates are a notice, and need no repair. */
const REPAIR_COMMANDS = PLANNING_COMMANDS.filter((name) => name !== 'update-hosts');

const APPROVE_BUTTON = /^(?:Approve|Confirm dead members|Break glass)/;
const ADVICE_TO_WAIT = /Now:\s+(?:Wait|Check again)/;
const MAX_STEPS = 6;
const MAX_MEMBERS_WITH_SHORT_TIMEOUT = 5;

export interface Journey {
  readonly name: string;
  readonly scenario: string;
  /** The runs that it must leave, oldest first, each with its state unless that is `succeeded`. */
  readonly runs: readonly string[];
  /** Set if Ada has to run a command on a member, which the key of the other access modes cannot. */
  readonly needsShell?: true;
  /** Returns further keys of the cluster, as a line of clusters.yaml. */
  configure?(): string;
  play(team: Team): Promise<unknown>;
}

const getCommandName = (command: string): string => command.split(' ')[1];

/** Returns what a form or a placeholder asks for: the members that the card calls dead, or else a reason. */
function answerFor({ text }: Card): string {
  const dead = /Make\s+sure\s+that\s+(.+?)\s+(?:is|are)\s+off/s.exec(text)?.[1];
  return dead?.split(/,\s+|\s+and\s+/).join(',') ?? 'the host is powered off';
}

class Team {
  readonly #seen: Card[] = [];
  readonly #help = new Set<string>();
  readonly #chat: FrontEnd;
  readonly #runOn: (member: string, command: string) => Promise<unknown>;

  constructor(chat: FrontEnd, runOn: (member: string, command: string) => Promise<unknown>) {
    this.#chat = chat;
    this.#runOn = runOn;
  }

  /** Returns the cards that the action has posted or changed. */
  async #observe(person: Person, action: () => Promise<void>): Promise<readonly Card[]> {
    const before = new Map(this.#chat.read(person).map(({ id, text }) => [id, text]));
    await action();
    expect(this.#chat.violations()).toEqual([]);
    const changed = this.#chat.read(person).filter(({ id, text }) => before.get(id) !== text);
    this.#seen.push(...changed);
    return changed;
  }

  /** Lists each version of a card that anyone has seen, except for the help, which is the same for every packaging. */
  listClusterCards(): readonly Card[] {
    const all = [...this.#seen, ...this.#chat.read('ada'), ...this.#chat.read('ben')];
    return all.filter(({ text }) => !this.#help.has(text));
  }

  status(person: Person = 'ada'): Promise<readonly Card[]> {
    return this.#type(person, '/lxd status');
  }

  #type(person: Person, line: string): Promise<readonly Card[]> {
    return this.#observe(person, () => this.#chat.type(person, line));
  }

  async readHelp(name: string): Promise<readonly Card[]> {
    const help = await this.#type('ada', `/lxd help ${name}`);
    for (const { text } of help) this.#help.add(text);
    return help;
  }

  /** Types the command as its help spells it, with other arguments. */
  async typeFromHelp(name: string, words: string): Promise<readonly Card[]> {
    const commands = (await this.readHelp(name)).flatMap((card) => card.commands);
    const [prefix] = commands.find((command) => getCommandName(command) === name).split(' ');
    return this.#type('ada', `${prefix} ${name} ${words}`);
  }

  /** Waits until Lockstep has posted such a card by itself. */
  async awaitCard(person: Person, pattern: RegExp): Promise<void> {
    const read = () => this.#chat.read(person).map(({ text }) => text);
    await expect.poll(read, { interval: 1000, timeout: 300_000 }).toContainEqual(expect.stringMatching(pattern));
  }

  /** Presses the newest button with this label. */
  press(person: Person, label: RegExp): Promise<readonly Card[]> {
    const matches = (button: string): boolean => label.test(button);
    const card = this.#chat.read(person).findLast(({ buttons }) => buttons.some(matches));
    if (card === undefined) throw new Error(`${person} sees no button ${label}`);
    return this.#observe(person, () => card.press(card.buttons.find(matches), () => answerFor(card)));
  }

  /** Types the first command with this name that the cards show, leaving out a usage line. */
  copy(person: Person, cards: readonly Card[], name: string, pattern = /./): Promise<readonly Card[]> {
    const matches = (command: string): boolean =>
      getCommandName(command) === name && pattern.test(command) && !/[<[]/.test(command);
    const shown = cards.find(({ commands }) => commands.some(matches));
    const card = this.#chat.read(person).find(({ id }) => id === shown?.id);
    if (card === undefined) throw new Error(`${person} sees no command ${name}`);
    return this.#observe(person, () => card.reply(shown.commands.find(matches).replace('NAMES', answerFor(shown))));
  }

  /** Types the first example in the command's help and, if that is a dry run, the request that it ends with. */
  async tryExample(name: string): Promise<readonly Card[]> {
    const cards = await this.copy('ada', await this.readHelp(name), name);
    return cards.some(({ text }) => text.includes('dry run')) ? this.copy('ada', cards, name) : cards;
  }

  approve(): Promise<readonly Card[]> {
    for (const { text, buttons } of this.#chat.read('ben')) {
      if (buttons.some((label) => APPROVE_BUTTON.test(label))) expect(text).toMatch(/Action\s+\S.*Instances\s+\S/s);
    }
    return this.press('ben', APPROVE_BUTTON);
  }

  /** Does what `status` offers until it offers no more repair. */
  async followStatus(): Promise<void> {
    for (let step = 0; step < MAX_STEPS; step += 1) {
      const cards = await this.status();
      // On a busy machine, a probe of many members can time out.
      const shown = cards.map(({ text }) => text).join('\n');
      if (shown.includes('Incomplete probe') && ADVICE_TO_WAIT.test(shown)) continue;
      const offered = cards.flatMap(({ commands }) => commands.map(getCommandName));
      const name = offered.find((one) => REPAIR_COMMANDS.includes(one));
      if (name === undefined) return;
      const hasButton = cards.some(({ buttons }) => buttons.includes('Plan recovery'));
      await (hasButton ? this.press('ada', /^Plan recovery$/) : this.copy('ada', cards, name));
      await this.approve();
    }
    throw new Error(`status still offers a repair after ${MAX_STEPS} runs`);
  }

  /** Checks again for as long as `status` says to wait. */
  async waitAsTold(): Promise<void> {
    const readStatus = async () => (await this.status()).map(({ text }) => text).join('\n');
    await expect.poll(readStatus, { interval: 2000, timeout: 180_000 }).not.toMatch(ADVICE_TO_WAIT);
  }

  /** Pastes the whole line below "On MEMBER" into a shell there. */
  async pasteShellCommand(cards: readonly Card[]): Promise<void> {
    const [, member, command] = /^\s*On (\w+)\n+(.+)$/m.exec(cards.map(({ text }) => text).join('\n'));
    await this.#runOn(member, command);
  }
}

/** Plays the journey on any members, checks the runs that it leaves, and returns the cards about the cluster. */
export async function playJourney(
  frontEnd: keyof typeof FRONT_ENDS,
  journey: Journey,
  config: string,
): Promise<readonly Card[]> {
  const cleanup: Cleanup = [];
  let chat: FrontEnd | undefined;
  try {
    const [cluster] = loadChatClusters(config, { slack: false, discord: false });
    const { ssh, members, approvals, roles } = cluster;
    // The examples in the help call the cluster `prod`.
    const prod = { ...cluster, name: 'prod', approvals: { ...approvals, breakGlass: roles.approvers } };
    chat = await FRONT_ENDS[frontEnd](cleanup, prod);
    const runOn = (member: string, command: string) => {
      const { host, port } = members.find(({ name }) => name === member);
      const options = ['-F', 'none', '-i', ssh.keyPath, '-o', `UserKnownHostsFile=${ssh.knownHostsPath}`];
      return promisify(execFile)('ssh', ['-n', ...options, '-p', String(port), `${ssh.user}@${host}`, command]);
    };
    const team = new Team(chat, runOn);
    await journey.play(team);

    const runs = chat.lockstep.deps.store.listRuns({ limit: 20 }).toReversed();
    expect(runs.map(({ strategy, state }) => (state === 'succeeded' ? strategy : `${strategy} ${state}`))).toEqual(
      journey.runs,
    );
    return team.listClusterCards();
  } catch (error) {
    const cards = chat?.read('ada').slice(-5) ?? [];
    error.message += cards.map(({ text, buttons }) => `\n---\n${text}\n[${buttons.join('] [')}]`).join('');
    throw error;
  } finally {
    await closeAll(cleanup);
  }
}

function configureJourney(config: string, memberCount: number): void {
  if (memberCount > MAX_MEMBERS_WITH_SHORT_TIMEOUT) restoreDefaultSshTimeout(config);
  appendFileSync(config, '    reboot: {settleTime: 0s}\n');
}

export async function runJourney(
  frontEnd: keyof typeof FRONT_ENDS,
  journey: Journey,
  packaging: SimulatorOptions['packaging'] = 'snap-lxd',
): Promise<void> {
  const folder = makeTemporaryDirectory();
  const cleanup: Cleanup = [async () => folder.remove()];
  try {
    const access = journey.needsShell ? 'shell' : 'restricted';
    const simulator = await runSimulator({
      scenario: journey.scenario,
      packaging,
      access,
      dir: folder.path,
      idleMs: 0,
      heartbeatMs: 1000,
    });
    cleanup.push(() => simulator.close());
    configureJourney(simulator.config, simulator.world.state.members.length);
    appendFileSync(simulator.config, journey.configure?.() ?? '');
    const cards = await playJourney(frontEnd, journey, simulator.config);
    const pkg = getPackaging({ packaging });
    if (!pkg.hasSnapd) expect(listForeignWords(pkg, cards)).toEqual([]);
    if (journey.runs.length === 0) return;
    const alive = simulator.world.state.members.filter((one) => !isPoweredOff(one) && !one.faults.partitioned);
    expect(new Set(alive.map(({ daemon }) => daemon?.phase))).toEqual(new Set(['serving']));
  } finally {
    await closeAll(cleanup);
  }
}
