/** The Slack and Discord test servers, which the measured program reaches through a proxy. */
import { setTimeout as sleep } from 'node:timers/promises';
import { createChatCertificate } from '../../../support/chat/certificate.ts';
import { startDiscordServer } from '../../../support/discord/server.ts';
import { type Cleanup, DISCORD, SLACK } from '../../../support/e2e/chat-world.ts';
import { buttonLabels } from '../../../support/e2e/platform-drivers.ts';
import { startSlackServer } from '../../../support/slack/server.ts';
import { startProxy } from '../../../support/system/http-proxy.ts';

export type Platform = 'slack' | 'discord';
export type Chats = Awaited<ReturnType<typeof startChats>>;

/** The commands rotate through this many users, because each may send only ten per minute. */
const USERS = 500;
const [GROUP, ROLE] = ['S01ONCALL', '840000000000000001'];
const PRESS_EVERY_MS = 250;
/** Both platforms give up after 3 s. */
const ACK_TIMEOUT_MS = 3_000;
export const BUTTON = { label: 'Explain', after: 'status down' };

export async function startChats(cleanup: Cleanup, directory: string) {
  const { tls, path } = createChatCertificate(directory);
  const [slack, discord] = [await startSlackServer({ tls }), await startDiscordServer({ tls })];
  cleanup.push(() => Promise.all([slack.close(), discord.close()]));
  discord.addRole(ROLE, 'on-call');
  const users = Array.from({ length: USERS }, (_, n) => ({
    slack: slack.addUser(`U02N${n}`, `user${n}`),
    discord: discord.addUser(`851000000000001${String(n).padStart(3, '0')}`, `user${n}`, [ROLE]),
  }));
  const slackIds = users.map((user) => user.slack);
  slack.addGroup(GROUP, 'on-call', slackIds);
  slack.addChannel(SLACK.channel, 'ops', slackIds);
  discord.addChannel(DISCORD.channel, 'ops');
  const ports = { 'slack.com': new URL(slack.apiUrl).port, 'discord.com': new URL(discord.apiUrl).port };
  const proxy = await startProxy(cleanup, { ports });
  const [presser, ...typists] = users;
  let sent = 0;

  async function pressSlack(): Promise<unknown> {
    const card = slack.messages(SLACK.channel).findLast(({ blocks }) => buttonLabels(blocks).includes(BUTTON.label));
    return slack.click(presser.slack, card, BUTTON.label).delivery.ack;
  }

  async function pressDiscord(): Promise<unknown> {
    const cards = discord.messages(DISCORD.channel);
    const card = cards.findLast(({ components }) => buttonLabels(components).includes(BUTTON.label));
    return discord.click(presser.discord, card, BUTTON.label).response;
  }

  /** Presses the button until `work` ends, and returns the longest time until an acknowledgment. */
  async function pressDuring(work: Promise<unknown>, press: () => Promise<unknown>): Promise<number> {
    const ended = work.then(() => true);
    let longestMs = 0;
    do {
      const ack = await Promise.race([press(), sleep(ACK_TIMEOUT_MS)]);
      longestMs = Math.max(longestMs, ack?.afterMs ?? Infinity);
    } while (!(await Promise.race([ended, sleep(PRESS_EVERY_MS, false)])));
    return longestMs;
  }

  return {
    variables: {
      SLACK_BOT_TOKEN: slack.botToken,
      SLACK_APP_TOKEN: slack.appToken,
      DISCORD_BOT_TOKEN: discord.token,
      DISCORD_GUILD_ID: discord.guildId,
      HTTPS_PROXY: proxy.url,
      NODE_EXTRA_CA_CERTS: path,
    },
    channels: { slack: SLACK.channel, discord: DISCORD.channel },
    principals: [`slack:group:${GROUP}`, `discord:role:${ROLE}`],
    /** Rejects if Slack cannot deliver the command, as after a stall that has cost the service its socket. */
    async type(platform: Platform, text: string): Promise<void> {
      const user = typists[(sent += 1) % typists.length];
      if (platform === 'discord') return void discord.slash(user.discord, DISCORD.channel, 'ask', { text });
      await slack.sockets.connected(1);
      const ack = await slack.command(user.slack, SLACK.channel, text).ack;
      if (ack.kind === 'failed') throw new Error(ack.reason);
    },
    pressDuring: (work: Promise<unknown>): Promise<number[]> =>
      Promise.all([pressDuring(work, pressSlack), pressDuring(work, pressDiscord)]),
  };
}
