/**
 * Follows docs/setup.md from an empty home directory to an alert, a repair and a report in chat, with the built program
 * and its `.env` file. `HTTPS_PROXY` leads the requests for slack.com and discord.com to the test servers.
 *
 * @covers src/adapters/discord src/adapters/slack src/cli/service/start-command.ts src/config
 * @covers src/app/routing/follow-channels.ts src/outbox
 * @covers src/cli/console/rehearsal-command.ts src/cli/console/chat-config.ts
 */
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect, test } from 'vitest';
import { requirePage } from '../docs/pages.ts';
import { CLI } from '../../support/runner/build.ts';
import { createChatCertificate } from '../../support/chat/certificate.ts';
import { startDiscordServer } from '../../support/discord/server.ts';
import { startProxy } from '../../support/system/http-proxy.ts';
import { startSlackServer } from '../../support/slack/server.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { closeAll, DISCORD, SLACK, type Cleanup } from '../../support/e2e/chat-world.ts';

const SETUP = requirePage('setup.md');
const findBlocks = (mark: string): readonly string[] =>
  SETUP.blocks.filter(({ marks }) => marks.includes(`for=${mark}`)).map(({ text }) => text.trim());
const [createEnvFile, startCluster, startBot] = findBlocks('trial');
const TRIAL = SETUP.text.slice(SETUP.text.indexOf('## Try it'));
const [ALERT, RESOLVED] = [...TRIAL.matchAll(/\*\*(rehearsal: .+?)\*\*/g)].map(([, headline]) => headline);
const BUTTONS = [...TRIAL.matchAll(/Press \*\*(.+?)\*\*/g)].map(([, label]) => label);
const CONFIG = /Open `(.+?)`/.exec(TRIAL)[1];
const RELOAD = /`(lockstep config reload.*?)`/.exec(TRIAL)[1];
const PATIENTLY = { timeout: 120_000 };
const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

const PLATFORMS = {
  async slack(tls) {
    const server = await startSlackServer({ tls });
    server.addUser(SLACK.ada, 'ada');
    server.addChannel(SLACK.channel, 'ops', [SLACK.ada]);
    const variables = { SLACK_BOT_TOKEN: server.botToken, SLACK_APP_TOKEN: server.appToken };
    return { server, user: SLACK.ada, channel: SLACK.channel, wrongChannel: 'C09WRONG', variables };
  },
  async discord(tls) {
    const server = await startDiscordServer({ tls });
    server.addUser(DISCORD.ada, 'ada');
    server.addChannel(DISCORD.channel, 'ops');
    const variables = { DISCORD_BOT_TOKEN: server.token, DISCORD_GUILD_ID: server.guildId };
    return { server, user: DISCORD.ada, channel: DISCORD.channel, wrongChannel: '860000000000000009', variables };
  },
};

/** Runs a block in a terminal of its own until it prints `ready`. `read` returns its output so far. */
async function openTerminal(block, options, ready) {
  const child = spawn('bash', ['-ec', block], { ...options, detached: true });
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  const stop = (): Promise<unknown> => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-Number(child.pid), 'SIGINT');
    return closed;
  };
  cleanup.push(stop);
  await expect.poll(() => output, PATIENTLY).toContain(ready);
  return { read: (): string => output, stop };
}

/** Returns what a message shows now, without its earlier versions. */
const readCurrent = (message): string => JSON.stringify(message.versions.at(-1));

const CASES = Object.keys(PLATFORMS).flatMap((platform) =>
  ['no mistake', 'a wrong channel and a reload', 'a wrong channel and a restart'].map((course) => [platform, course]),
);

test.each(CASES)('the trial leads from an alert to its report in %s, with %s', async (platform, course) => {
  const folder = makeTemporaryDirectory();
  cleanup.push(async () => folder.remove());
  const home = folder.path;
  const [work, bin] = [join(home, 'lockstep'), join(home, 'bin')];
  const edit = (name, change) => writeFileSync(join(work, name), change(readFileSync(join(work, name), 'utf8')));
  mkdirSync(bin);
  writeFileSync(join(bin, 'lockstep'), `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`, { mode: 0o755 });
  const certificate = createChatCertificate(home);
  const { server, user, channel, wrongChannel, variables } = await PLATFORMS[platform](certificate.tls);
  cleanup.push(() => server.close());
  server.allowMentions(`<@${user}>`);
  const port = Number(new URL(server.apiUrl).port);
  const proxy = await startProxy(cleanup, { ports: { 'slack.com': port, 'discord.com': port } });
  const env = { PATH: `${bin}:${process.env['PATH']}`, HOME: home, HTTPS_PROXY: proxy.url };
  const options = { cwd: work, env: { ...env, NODE_EXTRA_CA_CERTS: certificate.path } };
  const listMessages = () => [...server.world.messages.values()].filter(({ deleted }) => !deleted);

  execFileSync('bash', ['-ec', createEnvFile], { ...options, cwd: home });
  const [tokens] = findBlocks(`tokens-${platform}`);
  edit('.env', () => tokens.replaceAll(/(\w+)=.*/g, (_line, name) => `${name}=${variables[name]}`));
  const cluster = await openTerminal(startCluster, options, 'Ctrl-C');
  expect(cluster.read()).toContain(startBot);

  const withoutChannel = spawnSync('bash', ['-ec', startBot], { ...options, ...PATIENTLY, encoding: 'utf8' });
  expect(withoutChannel).toMatchObject({ status: 2, stderr: expect.stringContaining('rehearsal.channels') });

  const [channels] = findBlocks(`trial-${platform}`);
  const firstChannel = course === 'no mistake' ? channel : wrongChannel;
  edit(CONFIG, (text) => text.replace(/channels:$/m, channels.replace(/C?\d{10,}/, firstChannel)));
  let bot = await openTerminal(startBot, options, 'connected as');
  if (firstChannel !== channel) {
    await expect.poll(bot.read, PATIENTLY).toMatch(/card delivery failed|card cannot be delivered/);
    if (course.endsWith('restart')) await bot.stop();
    edit(CONFIG, (text) => text.replace(wrongChannel, channel));
    if (course.endsWith('restart')) bot = await openTerminal(startBot, options, 'connected as');
    else await promisify(execFile)('bash', ['-ec', RELOAD], options);
  }
  await expect.poll(listMessages, PATIENTLY).not.toEqual([]);
  const [alert] = listMessages();
  expect(alert).toMatchObject({ channel, ephemeralTo: null });
  expect(readCurrent(alert)).toContain(ALERT);

  const press = async (label: string, isTarget: (card) => boolean): Promise<void> => {
    const findCard = () => listMessages().find((card) => isTarget(card) && readCurrent(card).includes(`"${label}"`));
    await expect.poll(findCard, PATIENTLY).toBeDefined();
    server.click(user, findCard(), label);
  };
  expect(RESOLVED).toContain('incident resolved');
  expect(BUTTONS).toEqual(['Plan recovery', 'Approve']);
  for (const label of BUTTONS) await press(label, (card) => card === alert);
  // Slack's test server confirms its dialog as part of the click. Discord asks in a message that only the user sees.
  if (platform === 'discord') await press('Approve', ({ ephemeralTo }) => ephemeralTo === user);

  await expect.poll(() => readCurrent(alert), PATIENTLY).toContain(RESOLVED);
  const findReport = () => listMessages().find(({ files }) => files.length > 0);
  await expect.poll(findReport, PATIENTLY).toBeDefined();
  const report = findReport();
  expect(report).toMatchObject(platform === 'slack' ? { thread: alert.ts } : { channel: alert.thread });
  expect(report.files).toMatchObject([{ name: expect.stringMatching(/\.html$/) }]);
  expect(Buffer.from(report.files[0].bytes).toString()).toMatch(/Summary.*Cause.*Impact.*Events/s);
  // Discord attaches the file to the message about the resolution. In Slack, it is a message of its own.
  expect(readCurrent(report)).toMatch(platform === 'slack' ? /Report for incident i\w{6}/ : /resolved/i);
  expect(listMessages().filter((one) => one.channel === channel && readCurrent(one).includes(RESOLVED))).toEqual([
    alert,
  ]);
  const warnings = bot.read().match(/^.*(?:warn|error).*$/gim);
  const expected = course === 'no mistake' ? /roles\.(?:operators|approvers)/ : /roles\.(?:operators|approvers)|card /;
  expect(warnings.slice(0, 2)).toEqual([
    expect.stringContaining('roles.operators'),
    expect.stringContaining('roles.approvers'),
  ]);
  expect(warnings.filter((line) => !expected.test(line))).toEqual([]);
  expect(server.violations).toEqual([]);
});
