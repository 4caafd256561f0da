/**
 * Follows docs/setup.md from an empty home directory to a recovery in chat, with the built program and its `.env` file.
 * `HTTPS_PROXY` leads the requests for slack.com and discord.com to the test servers.
 *
 * @covers src/adapters/discord src/adapters/slack src/cli/service/start-command.ts src/config
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { requirePage, ROOT } from '../docs/pages.ts';
import { CLI } from '../../support/runner/build.ts';
import { createChatCertificate } from '../../support/chat/certificate.ts';
import { startDiscordServer } from '../../support/discord/server.ts';
import { startProxy } from '../../support/system/http-proxy.ts';
import { startSlackServer } from '../../support/slack/server.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { closeAll, DISCORD, RECOVERY_HEADLINE, SLACK, type Cleanup } from '../../support/e2e/chat-world.ts';

const [createEnvFile, startCluster, startBot, approve] = requirePage('setup.md')
  .blocks.filter(({ marks }) => marks.includes('for=trial'))
  .map(({ text }) => text);
const PATIENTLY = { timeout: 120_000 };
const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

const PLATFORMS = {
  async Slack(tls) {
    const server = await startSlackServer({ tls });
    server.addUser(SLACK.ada, 'ada');
    server.addChannel(SLACK.channel, 'ops', [SLACK.ada]);
    return {
      server,
      user: SLACK.ada,
      variables: { SLACK_BOT_TOKEN: server.botToken, SLACK_APP_TOKEN: server.appToken },
      enter: (command, cluster = '') => server.command(SLACK.ada, SLACK.channel, `${command} ${cluster}`),
    };
  },
  async Discord(tls) {
    const server = await startDiscordServer({ tls });
    server.addUser(DISCORD.ada, 'ada');
    server.addChannel(DISCORD.channel, 'ops');
    return {
      server,
      user: DISCORD.ada,
      variables: { DISCORD_BOT_TOKEN: server.token, DISCORD_GUILD_ID: server.guildId },
      enter: (command, cluster = '') =>
        server.slash(DISCORD.ada, DISCORD.channel, command, cluster === '' ? {} : { cluster }),
    };
  },
};

/** Runs a block in a terminal of its own until it prints `ready`. Returns its output, and a function that presses Ctrl-C. */
async function openTerminal(block, options, ready) {
  const child = spawn('bash', ['-ec', block], { ...options, detached: true });
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  const interrupt = () => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-Number(child.pid), 'SIGINT');
    return closed;
  };
  cleanup.push(interrupt);
  await expect.poll(() => output, PATIENTLY).toContain(ready);
  return { output, interrupt };
}

test.each(Object.keys(PLATFORMS))('the trial leads to a card and then to a recovery in %s', async (platform) => {
  const folder = makeTemporaryDirectory();
  cleanup.push(async () => folder.remove());
  const home = folder.path;
  const edit = (name, change) => writeFileSync(join(home, name), change(readFileSync(join(home, name), 'utf8')));
  copyFileSync(join(ROOT, '.env.example'), join(home, '.env.example'));
  writeFileSync(join(home, 'lockstep'), `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`, { mode: 0o755 });
  const certificate = createChatCertificate(home);
  const { server, user, variables, enter } = await PLATFORMS[platform](certificate.tls);
  cleanup.push(() => server.close());
  const port = Number(new URL(server.apiUrl).port);
  const proxy = await startProxy(cleanup, { ports: { 'slack.com': port, 'discord.com': port } });
  const env = { PATH: `${home}:${process.env['PATH']}`, HOME: home, HTTPS_PROXY: proxy.url };
  const options = { cwd: home, env: { ...env, NODE_EXTRA_CA_CERTS: certificate.path } };
  const readChannel = () => JSON.stringify([...server.world.messages.values()]);

  execFileSync('bash', ['-ec', createEnvFile], options);
  edit('.env', (text) => text.replaceAll(/^(\w+)=$/gm, (line, name) => line + (variables[name] ?? '')));
  await openTerminal(startCluster, options, 'is running');
  const bot = await openTerminal(startBot, options, 'connected as');
  expect(bot.output.match(/^.*(?:warning|error).*$/gim)).toEqual([expect.stringContaining('approvals.console')]);
  enter('status');
  await expect.poll(readChannel, PATIENTLY).toContain('rehearsal: LXD is down on all 3 members');

  enter('whoami');
  const findId = () => new RegExp(`(?:slack|discord):${user}`).exec(readChannel())?.[0];
  await expect.poll(findId, PATIENTLY).toBeDefined();
  edit('trial.yaml', (text) => text.replace('operators: [', `$&${findId()}, `));
  server.allowMentions(`<@${user}>`);
  await bot.interrupt();
  await openTerminal(startBot.split('\n').at(-1), options, 'connected as');
  enter('recover', 'rehearsal');
  await expect.poll(readChannel, PATIENTLY).toContain('approval needed');
  await openTerminal(approve, options, 'approved');
  await expect.poll(readChannel, PATIENTLY).toMatch(RECOVERY_HEADLINE);
  expect(server.violations).toEqual([]);
});
