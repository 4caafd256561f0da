/**
 * Drivers that enter a command or click a button as a user would on Slack, Discord or the console. An action resolves
 * once the event has been handled, no run is in progress and every card has been delivered.
 */
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { createConsoleChat } from '../../../src/adapters/console/chat.ts';
import { createSession } from '../../../src/adapters/console/session.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { createLockstep, type Lockstep } from '../../../src/bootstrap.ts';
import type { DiscordServer } from '../discord/server.ts';
import type { SlackServer } from '../slack/server.ts';
import { createMemoryLog, realClock } from '../ssh/system.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';
import {
  loadChatClusters,
  DISCORD,
  openDiscord,
  openService,
  openSlack,
  SLACK,
  type Cleanup,
  type Person,
} from './chat-world.ts';
import {
  createRecorder,
  getLatestRevision,
  requireMessageWithButton,
  type RecordedMessage,
  type Recorder,
} from './recorder.ts';
import { consoleVisible, discordVisible, slackVisible } from './visible-text.ts';

interface CommandInput {
  readonly command: string;
  readonly options: Readonly<Record<string, string>>;
}

export interface PlatformDriver {
  readonly name: string;
  readonly messages: readonly RecordedMessage[];
  type(person: Person, input: CommandInput): Promise<void>;
  click(person: Person, label: string): Promise<void>;
  /** Returns the text that a user currently sees for the message. */
  visible(message: RecordedMessage): string;
  /** Returns the labels of the buttons that the message currently has. */
  buttons(message: RecordedMessage): readonly string[];
  violations(): readonly unknown[];
}

async function settle({ runsIdle, outboxIdle }: Pick<Lockstep, 'runsIdle' | 'outboxIdle'>): Promise<void> {
  await runsIdle();
  await outboxIdle();
}

/** Keeps `recover` from adding log lines to its incident, which it does only in a chat (see `parity.ts`). */
function withoutMemberReader(lockstep: Lockstep): Lockstep {
  Object.assign(lockstep.interruptibleDeps, { reader: undefined });
  return lockstep;
}

export async function startSlackDriver(
  cleanup: Cleanup,
  configPath: string,
  mode: 'socket' | 'http',
): Promise<PlatformDriver> {
  const slack = await openSlack(cleanup, 'record');
  const slackPort = mode === 'http' ? await freePort() : undefined;
  const clusters = loadChatClusters(configPath, { slack: true, discord: false });
  const setup = slackPort === undefined ? { clusters, slack } : { clusters, slack, slackPort };
  if (slackPort !== undefined) slack.use({ kind: 'http', url: `http://127.0.0.1:${slackPort}/slack/events` });
  const { service, recorder } = await openService(cleanup, setup);
  return createSlackDriver(slack, recorder, withoutMemberReader(service.lockstep), mode);
}

export function createSlackDriver(
  slack: SlackServer,
  recorder: Recorder,
  lockstep: Lockstep,
  mode: string,
): PlatformDriver {
  const findMessage = ({ address, id }: RecordedMessage) =>
    slack.message({ channel: address.channel, ts: id.replace(/^once:/, '') });
  const performAndSettle = async (action: () => { readonly ack?: Promise<unknown> } | null): Promise<void> => {
    const before = recorder.handled();
    await action()?.ack;
    await recorder.untilHandled(before + 1);
    await settle(lockstep);
  };
  return {
    name: `slack ${mode}`,
    messages: recorder.messages,
    type: (person, input) =>
      performAndSettle(() => slack.command(SLACK[person], SLACK.channel, formatCommandLine(input))),
    click: (person, label) => {
      const card = requireMessageWithButton(recorder.messages, label);
      return performAndSettle(
        () => slack.click(SLACK[person], { channel: card.address.channel, ts: card.id }, label).delivery,
      );
    },
    visible(message) {
      const found = findMessage(message);
      return found === undefined ? '' : slackVisible(found);
    },
    buttons: (message) => buttonLabels(findMessage(message)?.blocks ?? []),
    violations: () => slack.violations,
  };
}

export async function startDiscordDriver(cleanup: Cleanup, configPath: string): Promise<PlatformDriver> {
  const discord = await openDiscord(cleanup);
  const clusters = loadChatClusters(configPath, { slack: false, discord: true });
  const { service, recorder } = await openService(cleanup, { clusters, discord });
  return createDiscordDriver(discord, recorder, withoutMemberReader(service.lockstep));
}

export function createDiscordDriver(discord: DiscordServer, recorder: Recorder, lockstep: Lockstep): PlatformDriver {
  const findMessage = ({ id }: RecordedMessage) => discord.world.messages.find((one) => one.id === id && !one.deleted);
  const performAndSettle = async (action: () => { readonly response: Promise<unknown> }): Promise<void> => {
    const before = recorder.handled();
    await action().response;
    await recorder.untilHandled(before + 1);
    await settle(lockstep);
  };
  return {
    name: 'discord',
    messages: recorder.messages,
    type: (person, { command, options }) =>
      performAndSettle(() => discord.slash(DISCORD[person], DISCORD.channel, command, options)),
    async click(person, label) {
      const card = findMessage(requireMessageWithButton(recorder.messages, label));
      if (card === undefined) throw new Error(`the card with ${label} was deleted`);
      const ref = { channel: card.channel, id: card.id };
      // A destructive button first opens a confirmation that only the clicking user can see.
      const before = discord.world.messages.length;
      const needsConfirmation = getLatestRevision(
        requireMessageWithButton(recorder.messages, label),
      ).message.actions.some((action) => action.label === label && action.confirm !== null);
      if (!needsConfirmation) return performAndSettle(() => discord.click(DISCORD[person], ref, label));
      await discord.click(DISCORD[person], ref, label).response;
      const confirmation = discord.world.messages
        .slice(before)
        .findLast(({ ephemeralTo }) => ephemeralTo === DISCORD[person]);
      if (confirmation === undefined) throw new Error(`${label} opened no confirmation`);
      const [yes] = buttonLabels(confirmation.components);
      await performAndSettle(() =>
        discord.click(DISCORD[person], { channel: confirmation.channel, id: confirmation.id }, yes ?? label),
      );
    },
    visible(message) {
      const found = findMessage(message);
      return found === undefined ? '' : discordVisible(found);
    },
    buttons: (message) => buttonLabels(findMessage(message)?.components ?? []),
    violations: () => discord.violations,
  };
}

export async function startConsoleDriver(cleanup: Cleanup, configPath: string): Promise<PlatformDriver> {
  const folder = makeTemporaryDirectory();
  cleanup.push(async () => folder.remove());
  const recorder = createRecorder();
  const output = { print: () => undefined, progress: () => undefined };
  const layout = { width: 100, style: PLAIN };
  const chat = recorder.port(createConsoleChat({ output, clock: realClock, json: false, layout: () => layout }));
  const opened = await createLockstep({
    clusters: loadChatClusters(configPath, { slack: false, discord: false }),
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
  const { signal } = new AbortController();
  const runAs = async (person: Person, line: string): Promise<void> => {
    await session.line(`/as ${person}`, signal);
    await session.line(line, signal);
  };
  return {
    name: 'console',
    messages: recorder.messages,
    type: (person, input) => runAs(person, formatCommandLine(input)),
    click(person, label) {
      const { actions } = getLatestRevision(requireMessageWithButton(recorder.messages, label)).message;
      return runAs(person, String(actions.findIndex((action) => action.label === label) + 1));
    },
    visible: (message) => consoleVisible(getLatestRevision(message).message),
    buttons: (message) => getLatestRevision(message).message.actions.map(({ label }) => label),
    violations: () => [],
  };
}

function formatCommandLine({ command, options }: CommandInput): string {
  return [command, ...Object.values(options)].join(' ');
}

type UiContainer = Readonly<Record<string, unknown>>;

/** Returns the button labels in Slack `actions` blocks or Discord action rows. */
export function buttonLabels(containers: readonly UiContainer[]): readonly string[] {
  return containers.flatMap((container) => {
    const elements = (container['elements'] ?? container['components'] ?? []) as readonly UiContainer[];
    return elements
      .filter(({ type }) => type === 'button' || type === 2)
      .map(({ text, label }) => String((text as UiContainer | undefined)?.['text'] ?? label));
  });
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => {
    server.close(resolve);
  });
  return port;
}
