/**
 * `logs` and `members` through the real Slack and Discord adapters, on a simulated cluster that is down.
 *
 * @covers src/app/status/listing-commands.ts src/app/status/logs-command.ts src/chat
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { runSimulator, type Simulator } from '../../../src/simulator/run.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import {
  closeAll,
  DISCORD,
  loadChatClusters,
  openDiscord,
  openService,
  openSlack,
  SLACK,
  type Cleanup,
} from '../../support/e2e/chat-world.ts';
import { createDiscordDriver, createSlackDriver, type PlatformDriver } from '../../support/e2e/platform-drivers.ts';

const LOG_LINE = 'version is behind';
const folder = makeTemporaryDirectory();
const cleanup: Cleanup = [];
let simulator: Simulator;

beforeAll(async () => {
  simulator = await runSimulator({ scenario: 'downgraded-all', access: 'read-only', dir: folder.path, idleMs: 0 });
});

afterEach(() => closeAll(cleanup));

afterAll(async () => {
  await simulator.close();
  folder.remove();
});

/** Ada is an operator, and Ben is not. */
async function askForLogs(driver: PlatformDriver): Promise<void> {
  await driver.type('ada', { command: 'logs', options: { member: 'm2' } });
  await driver.type('ben', { command: 'logs', options: { member: 'm2' } });
  await driver.type('ben', { command: 'members', options: {} });
  expect(driver.violations()).toEqual([]);
}

test('in Slack, the log is a file in a direct message to the operator', async () => {
  const slack = await openSlack(cleanup, 'record');
  const clusters = loadChatClusters(simulator.config, { slack: true, discord: false });
  const { service, recorder } = await openService(cleanup, { clusters, slack });
  await askForLogs(createSlackDriver(slack, recorder, service.lockstep, 'socket'));
  const files = [...slack.world.files.values()];
  expect(files).toMatchObject([{ name: 'rehearsal-m2.log', shared: { channel: expect.stringMatching(/^D/) } }]);
  expect(new TextDecoder().decode(files[0]?.bytes ?? undefined)).toContain(LOG_LINE);
  const seenByBen = JSON.stringify(slack.messages(SLACK.channel, { user: SLACK.ben }));
  expect(seenByBen).toMatch(/operator.*0 of 3 members online/);
  expect(seenByBen).not.toContain('log lines');
});

test('in Discord, the log is a file in an ephemeral reply to the operator', async () => {
  const discord = await openDiscord(cleanup);
  const clusters = loadChatClusters(simulator.config, { slack: false, discord: true });
  const { service, recorder } = await openService(cleanup, { clusters, discord });
  await askForLogs(createDiscordDriver(discord, recorder, service.lockstep));
  const withFiles = discord.world.messages.filter(({ files }) => files.length > 0);
  expect(withFiles).toMatchObject([{ ephemeralTo: DISCORD.ada, files: [{ name: 'rehearsal-m2.log' }] }]);
  expect(new TextDecoder().decode(withFiles[0]?.files[0]?.bytes)).toContain(LOG_LINE);
  expect(JSON.stringify(discord.messages(DISCORD.channel, { user: DISCORD.ben }))).toContain('0 of 3 members online');
});
