/** Ada in Slack and Ben in Discord, through the real adapters and both test servers, with clusters in simulated time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Cleanup, DISCORD, openDiscord, openSlack, SLACK } from '../../support/e2e/chat-world.ts';
import { PLATFORMS, type Screens } from './conversation-team.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { COMMANDS } from '../../../commands/index.ts';
import { startFleet, buildFleetClusters } from '../../simulator/fleet.ts';
import { readDiscord, formatTranscript, readSlack } from './conversation-screens.ts';
import { stopChats, loadChats } from '../../../src/cli/service/chats.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { getPeople } from './people.ts';
import { createChatApi } from '../../../src/app/inbound/create-chat-api.ts';

const DELIVERY_EVERY_MS = 20_000;
const MAX_REPLY_POLLS = 6_000;

/** Ada is the operator, Ben the approver, and Cleo is on call. */
export async function openMonthTeam(cleanup: Cleanup, specs) {
  const [slack, discord] = [await openSlack(cleanup, 'record'), await openDiscord(cleanup)];
  for (const [platform, server] of Object.entries({ slack, discord })) {
    for (const { id, displayName } of Object.values(getPeople(platform))) {
      server.addUser(id, displayName);
      server.allowMentions(`<@${id}>`);
    }
  }
  const [ada, ben] = [getPeople('slack').ada.id, getPeople('discord').ben.id];
  slack.world.channels.get(SLACK.channel).members.add(ada);
  const accounts = (person) => PLATFORMS.map((platform) => `${platform}:${getPeople(platform)[person].id}`);
  const settings = {
    channels: { slack: SLACK.channel, discord: DISCORD.channel },
    people: [accounts('ada'), accounts('ben')],
    roles: { viewers: ['*'], operators: accounts('ada'), approvers: accounts('ben') },
    notify: accounts('cleo'),
  };
  const clusters = buildFleetClusters(specs.map((spec) => ({ ...settings, ...spec })));
  const real = { clock: createClock(), timers: createTimers() };
  const chats = await loadChats({
    ...real,
    clusters,
    log: SILENT_LOG,
    access: {
      slack: { botToken: slack.botToken, receive: { kind: 'socket', appToken: slack.appToken } },
      discord: { token: discord.token, guildId: discord.guildId },
    },
    endpoints: { slackApiUrl: slack.apiUrl, discordRest: { api: discord.apiUrl, version: '10' } },
  });

  /** Each message as it was first seen, with the simulated time. A later edit can remove its mentions. */
  const originals = new Map();
  const progress = { deliveredAt: 0, messages: 0, handled: 0 };
  function read(): Screens {
    const date = (message) => {
      if (!originals.has(message.id)) originals.set(message.id, { ...message, at: fleet.clock.nowMs() });
      return { ...message, at: originals.get(message.id).at };
    };
    return { slack: readSlack(slack).map(date), discord: readDiscord(discord).map(date) };
  }
  async function deliver(): Promise<void> {
    progress.deliveredAt = fleet.clock.nowMs();
    await fleet.process.outbox.idle();
    const count = slack.world.messages.length + discord.world.messages.length;
    if (count > progress.messages) read();
    progress.messages = count;
  }
  const fleet = startFleet(clusters, {
    slack: chats[0],
    discord: chats[1],
    // The platforms' rate limits run in real time.
    outbox: { timers: real.timers, clock: { ...real.clock, nowMs: () => fleet.clock.nowMs() }, minEditMs: 0 },
    onTurn: () => (fleet.clock.nowMs() - progress.deliveredAt < DELIVERY_EVERY_MS ? undefined : deliver()),
  });
  const { deps, handle, outbox } = fleet.process;
  cleanup.push(
    () => fleet.close(),
    () => outbox.stop(),
    () => stopChats(chats, real.timers),
  );
  const api = createChatApi(deps, COMMANDS, (inbound) => handle(inbound).finally(() => (progress.handled += 1)));
  await Promise.all(chats.map((chat) => chat.start(api)));

  async function perform(action: () => unknown): Promise<void> {
    const before = progress.handled;
    await action();
    for (let polls = 0; progress.handled === before; polls += 1) {
      if (polls > MAX_REPLY_POLLS) throw new Error(`no reply:\n${formatTranscript(read().slack)}`);
      await sleep(20);
      await fleet.wait(0.1);
    }
    await deliver();
  }

  return {
    fleet,
    read,
    readOriginals: (platform) => read()[platform].map(({ id }) => originals.get(id)),
    /** A month of messages is sent within minutes, so the rates say nothing. */
    violations: () => [...slack.violations, ...discord.violations].filter(({ kind }) => kind !== 'rate'),
    async watch(minutes: number): Promise<void> {
      await fleet.wait(minutes * 60);
      await deliver();
    },
    adaTypes: (line: string) => perform(() => slack.command(ada, SLACK.channel, line)),
    /** `words` go into the button's form. */
    adaPresses: (label: string, words?: string) =>
      perform(async () => {
        const card = read().slack.findLast(({ buttons }) => buttons.includes(label));
        if (card === undefined) throw new Error(`no button ${label}:\n${formatTranscript(read().slack)}`);
        const views = slack.world.views.length;
        slack.click(ada, { channel: SLACK.channel, ts: card.id }, label);
        if (words === undefined) return;
        for (let polls = 0; slack.world.views.length === views && polls < MAX_REPLY_POLLS; polls += 1) await sleep(20);
        slack.submitView(ada, { words });
      }),
    benTypes: (command: string, options = {}) =>
      perform(() => discord.slash(ben, DISCORD.channel, command, options).response),
  };
}
