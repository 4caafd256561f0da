/**
 * The console, Slack and Discord as a user has them. Cards are read from what was printed or from the platform's
 * server, never from Lockstep's message model. An action resolves when no run is executing and all cards are delivered.
 */
import { expect } from 'vitest';
import { createConsoleChat } from '../../../src/adapters/console/chat.ts';
import { createSession } from '../../../src/adapters/console/session.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { createLockstep, type Lockstep } from '../../../src/bootstrap.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import {
  type Cleanup,
  DISCORD,
  openDiscord,
  openService,
  openSlack,
  type Person,
  type RunningService,
  SLACK,
} from '../../support/e2e/chat-world.ts';
import { buttonLabels } from '../../support/e2e/platform-drivers.ts';
import { discordVisible, listDiscordMarkdown, slackVisible } from '../../support/e2e/visible-text.ts';
import { asJson, asList, asText, type Json } from '../../support/chat/chat-http.ts';
import { findCommand } from '../../support/discord/options.ts';
import { readMrkdwn } from '../../support/slack/mrkdwn.ts';
import { createMemoryLog, realClock } from '../../support/ssh/system.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

export interface Card {
  readonly id: string;
  readonly text: string;
  /** The Lockstep commands that are set off from the text, with their prefix. */
  readonly commands: readonly string[];
  readonly buttons: readonly string[];
  /** `fillIn` is called if the button asks for text. */
  press(label: string, fillIn: () => string): Promise<void>;
  /** Types a line where the card is, which may be a thread. */
  reply(line: string): Promise<void>;
}

export interface FrontEnd {
  readonly lockstep: Lockstep;
  /** Returns the cards that the person can see, oldest first. */
  read(person: Person): readonly Card[];
  type(person: Person, line: string): Promise<void>;
  /** Returns what the platform has rejected, and every command on a card that it does not have. */
  violations(): readonly unknown[];
}

function findCommands(markup: string): readonly string[] {
  return [...markup.matchAll(/(?<=`|^)(?:\/lxd(?:-ops)?|@lockstep) [^`\n]+/gm)].map(([command]) => command);
}

async function openConsole(cleanup: Cleanup, cluster: ClusterConfig): Promise<FrontEnd> {
  const folder = makeTemporaryDirectory();
  cleanup.push(async () => folder.remove());
  const printed: string[] = [];
  const output = { print: (text: string) => printed.push(text), progress: () => undefined };
  // Backticks stand for the color of a command.
  const layout = { width: 80, style: { ...PLAIN, mono: (text: string) => `\`${text}\`` } };
  const chat = createConsoleChat({ output, clock: realClock, json: false, layout: () => layout });
  const opened = await createLockstep({
    clusters: [cluster],
    dataDir: folder.path,
    agentSocket: null,
    log: createMemoryLog(),
    codeVersion: '0.0.0',
    command: 'test',
    chats: [chat],
    minEditMs: 0,
    helpNotes: [],
    localChecks: () => Promise.resolve([]),
  });
  if (!opened.ok) throw new Error(opened.error.text);
  const lockstep = opened.value;
  cleanup.push(() => lockstep.stop());
  const { ids } = lockstep.deps;
  const session = createSession({
    backend: lockstep,
    chat,
    ids,
    login: 'ada',
    osUser: 'ada',
    isSimulated: true,
    waitsForRuns: true,
  });
  const type = async (person: Person, line: string): Promise<void> => {
    for (const input of [`/as ${person}`, line]) await session.line(input, new AbortController().signal);
  };
  const listButtons = (text: string) => [...text.matchAll(/\[(\d+)( "text")?\] (.+?)(?= {3}|$)/gm)];
  const read = (person: Person): readonly Card[] => {
    // A number refers to the buttons that were printed last.
    const last = printed.findLastIndex((text) => listButtons(text).length > 0);
    return printed.map((text, index) => {
      const buttons = index === last ? listButtons(text) : [];
      return {
        id: String(index),
        text: text.replaceAll(/`|^┊/gm, ''),
        commands: findCommands(text),
        buttons: buttons.map((button) => button[3]),
        press(label, fillIn) {
          const [, number, asks] = buttons.find((button) => button[3] === label);
          return type(person, asks === undefined ? number : `${number} "${fillIn()}"`);
        },
        reply: (line) => type(person, line),
      };
    });
  };
  return { lockstep, read, type, violations: () => [] };
}

async function perform({ recorder, service }: RunningService, action: () => unknown): Promise<void> {
  const before = recorder.handled();
  await action();
  await recorder.untilHandled(before + 1);
  await service.lockstep.runsIdle();
  await service.lockstep.outboxIdle();
}

async function openSlackWorkspace(cleanup: Cleanup, cluster: ClusterConfig): Promise<FrontEnd> {
  const slack = await openSlack(cleanup, 'record');
  const clusters = [{ ...cluster, channels: { slack: SLACK.channel, discord: null } }];
  const running = await openService(cleanup, { clusters, slack });
  const type = (person: Person, line: string, thread?: string): Promise<void> => {
    const [prefix, ...words] = line.split(' ');
    // Slack has no slash commands in threads.
    expect(thread === undefined ? ['/lxd', '@lockstep'] : ['@lockstep'], line).toContain(prefix);
    const args = [SLACK[person], SLACK.channel, words.join(' ')] as const;
    return perform(running, () => (prefix === '/lxd' ? slack.command(...args) : slack.mention(...args, thread)));
  };
  const read = (person: Person): readonly Card[] =>
    slack.world.messages
      .filter(({ own, deleted, ephemeralTo }) => own && !deleted && [null, SLACK[person]].includes(ephemeralTo))
      .map((message) => ({
        id: message.ts,
        text: slackVisible(message),
        commands: message.blocks
          .flatMap((block) => [block['text'], ...asList(block['elements'])])
          .flatMap((part) => findCommands(readMrkdwn(asText(asJson(part)['text'])))),
        buttons: buttonLabels(message.blocks),
        press: (label, fillIn) =>
          perform(running, async () => {
            const [views, handled] = [slack.world.views.length, running.recorder.handled()];
            const hasForm = (): boolean => slack.world.views.length > views;
            slack.click(SLACK[person], message, label);
            await expect.poll(() => hasForm() || running.recorder.handled() > handled, { timeout: 600_000 }).toBe(true);
            if (hasForm()) slack.submitView(SLACK[person], { words: fillIn() });
          }),
        reply: (line) => type(person, line, message.thread ?? undefined),
      }));
  return { lockstep: running.service.lockstep, read, type, violations: () => slack.violations };
}

const OPTION_TYPES = { integer: 4, boolean: 5 };

/** Fills in the registered options: `--NAME` by its name, the cluster and a listed choice by value, and the rest in order. */
function fillOptions(subcommand: Json, text: string, cluster: string): Record<string, string | number | boolean> {
  const options = asList(subcommand['options']).map(asJson);
  const words = [...text.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
  const listChoices = ({ name, choices }: Json) =>
    name === 'cluster' ? [cluster] : asList(choices).map((choice) => asJson(choice)['value']);
  const values = {};
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const isNamed = word.startsWith('--');
    const free = options.filter(({ name }) => !(asText(name) in values));
    const option = isNamed
      ? free.find(({ name }) => `--${asText(name)}` === word)
      : (free.find((one) => listChoices(one).includes(word)) ?? free.find((one) => listChoices(one).length === 0));
    if (option === undefined) throw new Error(`Discord has no option for ${word} in ${text}`);
    const value = option['type'] === OPTION_TYPES.boolean || (isNamed ? words.shift() : word);
    if (option['name'] === 'members') {
      // A list of members is one option.
      const end = words.findIndex((next) => next.startsWith('--'));
      values['members'] = [value, ...words.splice(0, end === -1 ? words.length : end)].join(' ');
      continue;
    }
    values[asText(option['name'])] = option['type'] === OPTION_TYPES.integer ? Number(value) : value;
  }
  return values;
}

async function openDiscordServer(cleanup: Cleanup, cluster: ClusterConfig): Promise<FrontEnd> {
  const discord = await openDiscord(cleanup);
  const clusters = [{ ...cluster, channels: { slack: null, discord: DISCORD.channel } }];
  const running = await openService(cleanup, { clusters, discord });
  const findSubcommand = (line: string): Json | undefined => {
    const [slash, name] = line.slice(1).split(' ');
    return asList(findCommand(discord.world, 1, slash)['options'])
      .map(asJson)
      .find((option) => option['name'] === name);
  };
  const type = (person: Person, line: string, channel: string = DISCORD.channel): Promise<void> => {
    const subcommand = findSubcommand(line);
    if (subcommand === undefined) throw new Error(`Discord has no command ${line}`);
    const values = fillOptions(subcommand, line.split(' ').slice(2).join(' '), cluster.name);
    return perform(running, () => discord.slash(DISCORD[person], channel, asText(subcommand['name']), values).response);
  };
  const read = (person: Person): readonly Card[] =>
    discord.world.messages
      .filter(({ own, deleted, ephemeralTo }) => own && !deleted && [null, DISCORD[person]].includes(ephemeralTo))
      .map((message) => ({
        id: message.id,
        text: discordVisible(message),
        commands: listDiscordMarkdown(message).flatMap((text) => findCommands(text)),
        buttons: buttonLabels(message.components),
        press: (label, fillIn) =>
          perform(running, async () => {
            let { kind } = await discord.click(DISCORD[person], message, label).response;
            if (kind === 'message') {
              const dialog = discord.world.messages.findLast(({ ephemeralTo }) => ephemeralTo === DISCORD[person]);
              ({ kind } = await discord.click(DISCORD[person], dialog, buttonLabels(dialog.components)[0]).response);
            }
            if (kind === 'modal') discord.submitModal(DISCORD[person], { words: fillIn() });
          }),
        reply: (line) => type(person, line, message.channel),
      }));
  const listUnregistered = (): readonly string[] =>
    discord.world.messages
      .flatMap(({ versions }) => versions.map(discordVisible))
      .flatMap((text) => text.match(/(?<![\w/])\/lxd(?:-ops)? [a-z][a-z-]*/g) ?? [])
      .filter((command) => findSubcommand(command) === undefined);
  const violations = () => [...discord.violations, ...listUnregistered()];
  return { lockstep: running.service.lockstep, read, type, violations };
}

export const FRONT_ENDS = { console: openConsole, Slack: openSlackWorkspace, Discord: openDiscordServer };
