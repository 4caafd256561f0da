/**
 * `check-chat.ts PROGRAM`, for `.ci/installs`: checks that an installed Lockstep connects to the Slack and Discord test
 * servers, posts an incident's card and answers a command on both. PROGRAM runs with its own dependencies, on the Node.js
 * on PATH. `HTTPS_PROXY` leads its requests for slack.com and discord.com to the test servers.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseDocument } from 'yaml';
import { closeAll, DISCORD, SLACK, type Cleanup } from '../../support/e2e/chat-world.ts';
import { startProxiedChats } from '../../support/e2e/proxied-chats.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const TIMEOUT_MS = 90_000;
const POLL_MS = 100;
const INCIDENT_HEADLINE = 'rehearsal: LXD is down on all 3 members';

const [program] = process.argv.slice(2);
assert.ok(program, 'Usage: check-chat.ts PROGRAM');
const home = makeTemporaryDirectory();
const cleanup: Cleanup = [async () => home.remove()];

/** Starts the installed program, and returns a function that reads its output so far. */
function launch(args: readonly string[], variables: NodeJS.ProcessEnv = {}): () => string {
  const child = spawn(program, args, {
    cwd: home.path,
    env: { PATH: process.env['PATH'], HOME: home.path, ...variables },
  });
  let output = '';
  const print = (chunk: unknown): void => {
    output += String(chunk);
    process.stdout.write(String(chunk));
  };
  child.on('error', print);
  for (const stream of [child.stdout, child.stderr]) stream.on('data', print);
  const closed = new Promise((resolve) => {
    child.once('close', resolve);
  });
  cleanup.push(() => {
    child.kill('SIGKILL');
    return closed;
  });
  return () => {
    assert.equal(child.exitCode ?? child.signalCode, null, `lockstep ${args[0]} has exited`);
    return output;
  };
}

async function waitForText(source: string, read: () => string, text: string): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MS;
  while (!read().includes(text)) {
    if (Date.now() > deadline) throw new Error(`${source} did not show "${text}" within ${TIMEOUT_MS / 1000} s`);
    await sleep(POLL_MS);
  }
}

/** Starts a simulated cluster that is down, and writes a clusters.yaml that reports its incident in both channels. */
async function startCluster(): Promise<void> {
  const readOutput = launch(['rehearsal', '--scenario', 'downgraded-all', '--dir', 'trial']);
  await waitForText('lockstep rehearsal', readOutput, 'is running');
  const config = parseDocument(readFileSync(join(home.path, 'trial/clusters.yaml'), 'utf8'));
  config.setIn(['clusters', 'rehearsal', 'channels'], { slack: SLACK.channel, discord: DISCORD.channel });
  config.setIn(['clusters', 'rehearsal', 'watch'], { every: '10s' });
  writeFileSync(join(home.path, 'clusters.yaml'), config.toString(), { mode: 0o600 });
}

async function checkChat(): Promise<void> {
  const { slack, discord, variables } = await startProxiedChats(home.path, cleanup);
  const readSlack = (): string => JSON.stringify(slack.messages(SLACK.channel));
  const readDiscord = (): string => JSON.stringify(discord.messages(DISCORD.channel));

  await startCluster();
  const readOutput = launch(['start', '--config', 'clusters.yaml', '--data', 'data'], variables);
  await waitForText('lockstep start', readOutput, 'Slack: connected as');
  await waitForText('lockstep start', readOutput, 'Discord: connected as');

  slack.command(SLACK.ada, SLACK.channel, 'whoami');
  discord.slash(DISCORD.ada, DISCORD.channel, 'whoami', {});
  await waitForText('Slack', readSlack, `slack:${SLACK.ada}`);
  await waitForText('Discord', readDiscord, `discord:${DISCORD.ada}`);

  await waitForText('Slack', readSlack, INCIDENT_HEADLINE);
  await waitForText('Discord', readDiscord, INCIDENT_HEADLINE);
  assert.deepEqual([...slack.violations, ...discord.violations], []);
}

try {
  await checkChat();
} finally {
  await closeAll(cleanup);
}
