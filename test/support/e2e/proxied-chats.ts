/** Slack and Discord test servers for an unmodified `lockstep start`, whose requests reach them through `HTTPS_PROXY`. */
import { createChatCertificate } from '../chat/certificate.ts';
import { startDiscordServer } from '../discord/server.ts';
import { startSlackServer } from '../slack/server.ts';
import { startProxy } from '../system/http-proxy.ts';
import { type Cleanup, DISCORD, SLACK } from './chat-world.ts';

/** Each server has the user Ada and one channel. `variables` is the environment that connects Lockstep to both. */
export async function startProxiedChats(directory: string, cleanup: Cleanup) {
  const certificate = createChatCertificate(directory);
  const slack = await startSlackServer({ tls: certificate.tls });
  cleanup.push(() => slack.close());
  slack.addUser(SLACK.ada, 'ada');
  slack.addChannel(SLACK.channel, 'ops', [SLACK.ada]);
  const discord = await startDiscordServer({ tls: certificate.tls });
  cleanup.push(() => discord.close());
  discord.addUser(DISCORD.ada, 'ada');
  discord.addChannel(DISCORD.channel, 'ops');
  const proxy = await startProxy(cleanup, {
    ports: { 'slack.com': Number(new URL(slack.apiUrl).port), 'discord.com': Number(new URL(discord.apiUrl).port) },
  });
  const variables = {
    SLACK_BOT_TOKEN: slack.botToken,
    SLACK_APP_TOKEN: slack.appToken,
    DISCORD_BOT_TOKEN: discord.token,
    DISCORD_GUILD_ID: discord.guildId,
    HTTPS_PROXY: proxy.url,
    NODE_EXTRA_CA_CERTS: certificate.path,
  };
  return { slack, discord, variables };
}
