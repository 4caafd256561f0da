/** Sends SIGTERM to the built service amid a flood of commands from Slack, Discord, a console and a shell. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readVersion } from '../../../src/cli/shared/installation.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import {
  type Cleanup,
  closeAll,
  DISCORD,
  SLACK,
  loadChatClusters,
  openDiscord,
  openSlack,
} from '../../support/e2e/chat-world.ts';
import { launch, run } from '../../support/e2e/cli.ts';
import { discordVisible, slackVisible } from '../../support/e2e/visible-text.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const NOT_DONE = /Enter it again/;
const ROUNDS = 6;

/** Each command has a user and a channel of its own, so that its answer can be told from the others. */
interface Sent {
  readonly line: string;
  readonly received: Promise<unknown>;
  readonly readAnswers: () => readonly string[];
}

async function startWorld() {
  const cleanup: Cleanup = [];
  onTestFinished(() => closeAll(cleanup));
  const folder = makeTemporaryDirectory();
  const simulator = await runSimulator({ scenario: 'slow-member', dir: folder.path, idleMs: 0 });
  cleanup.push(
    async () => folder.remove(),
    () => simulator.close(),
  );
  const slack = await openSlack(cleanup);
  const discord = await openDiscord(cleanup);
  const dataDir = join(folder.path, 'data');
  const child = fork(new URL('../../support/e2e/built-service.js', import.meta.url), { execArgv: [], silent: true });
  cleanup.push(async () => child.kill('SIGKILL'));
  const errors: string[] = [];
  child.stderr.on('data', (chunk) => errors.push(String(chunk)));
  await once(child, 'message');
  child.send({
    config: {
      clusters: loadChatClusters(simulator.config, { slack: true, discord: true }).map((cluster) => ({
        ...cluster,
        roles: { ...cluster.roles, operators: ['*'] },
      })),
      slack: { botToken: slack.botToken, receive: { kind: 'socket', appToken: slack.appToken } },
      discord: { token: discord.token, guildId: discord.guildId },
      agentSocket: null,
    },
    dataDir,
    codeVersion: readVersion(),
    command: 'lockstep start',
    endpoints: { slackApiUrl: slack.apiUrl, discordRest: { api: discord.apiUrl, version: '10' } },
  });
  await once(child, 'message');

  let count = 0;
  function sendInSlack(line: string): Sent {
    count += 1;
    const [user, channel] = [`U0${count}`, `C0${count}`];
    slack.addUser(user, `user${count}`);
    slack.addChannel(channel, `channel${count}`, [user]);
    const { ack } = slack.command(user, channel, line);
    return { line, received: ack, readAnswers: () => slack.messages(channel, { user }).map(slackVisible) };
  }
  function sendInDiscord(line: string): Sent {
    count += 1;
    const [user, channel] = ['87', '88'].map((prefix) => prefix + String(count).padStart(16, '0'));
    discord.addUser(user, `user${count}`);
    discord.addChannel(channel, `channel${count}`);
    const { response } = discord.slash(user, channel, 'ask', { text: line });
    return { line, received: response, readAnswers: () => discord.messages(channel, { user }).map(discordVisible) };
  }
  const flood = (...lines: readonly string[]): readonly Sent[] =>
    Array.from({ length: ROUNDS }, () => [sendInSlack, sendInDiscord])
      .flat()
      .flatMap((send) => lines.map((line) => send(line.replace('#', String(count)))));
  const readOwnChannels = (): readonly string[] => [
    slack.messages(SLACK.channel).map(slackVisible).join('\n'),
    discord.messages(DISCORD.channel).map(discordVisible).join('\n'),
  ];
  return {
    slack,
    discord,
    child,
    errors,
    flood,
    readOwnChannels,
    paths: ['--config', simulator.config, '--data', dataDir],
  };
}

test.each(['is slow', 'hangs'])('each command gets a true answer while a probe %s', async (probe) => {
  const { slack, discord, child, errors, flood, readOwnChannels, paths } = await startWorld();
  expect((await run(['incident', 'open', 'rehearsal', 'power loss', ...paths])).code).toBe(0);
  if (probe === 'hangs') child.send('hang');
  const shell = launch(['restart', 'rehearsal', '--dry-run', ...paths], '');
  const attached = launch(['console', ...paths], 'explain rehearsal\n');
  await Promise.all([shell.printed(/rehearsal/), attached.printed(/m2/)]);
  slack.command(SLACK.ben, SLACK.channel, 'status rehearsal');
  discord.slash(DISCORD.ben, DISCORD.channel, 'ask', { text: 'status rehearsal' });
  const inBothChats = (text: RegExp): unknown[] => [expect.stringMatching(text), expect.stringMatching(text)];
  if (probe === 'hangs') await vi.waitFor(() => expect(readOwnChannels()).toEqual(inBothChats(/probing/)), 20_000);

  const early = flood('restart rehearsal --dry-run', 'status rehearsal', 'ok-to-stop rehearsal m1', 'doctor');
  await Promise.all(early.map(({ received }) => received));
  // The slow replies to the mistyped commands keep the service in its stop until it has received the late ones.
  let release = (): void => undefined;
  slack.fail('chat.postEphemeral', { kind: 'slow', until: new Promise((resolve) => (release = resolve)) }, 1_000);
  const mistyped = flood('frobnicate');
  await Promise.all(mistyped.map(({ received }) => received));
  const racing = flood('incident note racing-#-end', 'runs');
  child.kill('SIGTERM');
  const late = flood('incident note late-#-end', 'status rehearsal');
  const sent = [...early, ...mistyped, ...racing, ...late];
  await Promise.all(sent.map(({ received }) => received));
  release();
  const [code] = await once(child, 'close');

  expect([code, errors]).toEqual([0, []]);
  const isAnswer = (text: string): boolean => text.trim() !== '' && !/probing/.test(text);
  // A private progress message cannot be edited, so the answer must follow it. A public one is closed.
  expect(sent.filter(({ readAnswers }) => !isAnswer(readAnswers().at(-1) ?? '')).map(({ line }) => line)).toEqual([]);
  expect(readOwnChannels().join()).not.toMatch(/probing/);
  const { stdout: timeline } = await run(['timeline', 'rehearsal', '--format', 'csv', ...paths]);
  for (const { line, readAnswers } of sent.filter((each) => each.line.startsWith('incident note'))) {
    const isStored = timeline.includes(line.replace('incident note ', ''));
    expect(NOT_DONE.test(readAnswers().join()), line).toBe(!isStored);
  }
  if (probe === 'is slow') return;
  expect(readOwnChannels()).toEqual(inBothChats(/Interrupted by a shutdown/));
  expect(await shell.ended).toMatchObject({ code: 3, stderr: expect.stringMatching(NOT_DONE) });
  expect((await attached.ended).stdout).toMatch(NOT_DONE);
});

test.each([
  ['SIGTERM', NOT_DONE],
  ['SIGKILL', /may have taken effect/],
] as const)('a shell command says what is known after a %s that ends the service at once', async (signal, answer) => {
  const { child, paths } = await startWorld();
  child.send('hang');
  const waiting = launch(['restart', 'rehearsal', ...paths], '');
  const answered = launch(['incident', 'open', 'rehearsal', 'power loss', ...paths], '');
  await Promise.all([waiting.printed(/rehearsal/), answered.printed(/pened incident/)]);
  child.kill(signal);
  expect(await waiting.ended).toMatchObject({ code: 3, stderr: expect.stringMatching(answer) });
  expect(await answered.ended).toMatchObject({ code: 0, stderr: '' });
});
