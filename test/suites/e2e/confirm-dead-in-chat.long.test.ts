/**
 * The confirmation of dead members through the real Slack and Discord adapters, on simulated clusters.
 *
 * @covers src/app/run/decide.ts src/app/run/decision-checks.ts src/procedures/recover-quorum src/procedures/remove
 */
import { afterEach, describe, expect, test } from 'vitest';
import type { Lockstep } from '../../../src/bootstrap.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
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
import { listRecordedData, type Recorder, requireMessageWithButton } from '../../support/e2e/recorder.ts';

type Options = Readonly<Record<string, string | number>>;

interface Chat {
  readonly driver: PlatformDriver;
  readonly lockstep: Lockstep;
  /** Enters a command: as a line in Slack, and with named options in Discord. */
  enter(person: 'ada' | 'ben', command: string, args: Options, options?: Options): Promise<void>;
  /** Has Ben click the button that asks for the dead members, and submit the form. Returns the form as it was shown. */
  fillForm(text: string): Promise<string>;
}

const CLUSTER = { cluster: 'rehearsal' };
const CONFIRM_DEAD = 'Confirm dead members';
const cleanup: Cleanup = [];

afterEach(() => closeAll(cleanup));

async function startCluster(scenario: string): Promise<string> {
  const folder = makeTemporaryDirectory();
  const simulator = await runSimulator({
    scenario,
    access: 'restricted',
    dir: folder.path,
    idleMs: 0,
    heartbeatMs: 1000,
  });
  cleanup.push(async () => {
    await simulator.close();
    folder.remove();
  });
  return simulator.config;
}

async function submitAndSettle(recorder: Recorder, lockstep: Lockstep, submit: () => unknown): Promise<void> {
  const before = recorder.handled();
  submit();
  await recorder.untilHandled(before + 1);
  await lockstep.runsIdle();
  await lockstep.outboxIdle();
}

async function openSlackChat(scenario: string): Promise<Chat> {
  const clusters = loadChatClusters(await startCluster(scenario), { slack: true, discord: false });
  const slack = await openSlack(cleanup, 'record');
  const { service, recorder } = await openService(cleanup, { clusters, slack });
  const { lockstep } = service;
  const driver = createSlackDriver(slack, recorder, lockstep, 'socket');
  return {
    driver,
    lockstep,
    enter(person, command, args, options = {}) {
      const flags = Object.entries(options).map(([name, value]) => [name, `--${name} ${value}`] as const);
      return driver.type(person, { command, options: { ...args, ...Object.fromEntries(flags) } });
    },
    async fillForm(text) {
      const { address, id } = requireMessageWithButton(recorder.messages, CONFIRM_DEAD);
      const before = slack.world.views.length;
      slack.click(SLACK.ben, { channel: address.channel, ts: id }, CONFIRM_DEAD);
      await expect.poll(() => slack.world.views.length, { timeout: 60_000 }).toBeGreaterThan(before);
      const form = JSON.stringify(slack.world.views.at(-1));
      await submitAndSettle(recorder, lockstep, () => slack.submitView(SLACK.ben, { words: text }));
      return form;
    },
  };
}

async function openDiscordChat(scenario: string): Promise<Chat> {
  const clusters = loadChatClusters(await startCluster(scenario), { slack: false, discord: true });
  const discord = await openDiscord(cleanup);
  const { service, recorder } = await openService(cleanup, { clusters, discord });
  const { lockstep } = service;
  const driver = createDiscordDriver(discord, recorder, lockstep);
  return {
    driver,
    lockstep,
    enter: (person, command, args, options = {}) => driver.type(person, { command, options: { ...args, ...options } }),
    async fillForm(text) {
      const { id } = requireMessageWithButton(recorder.messages, CONFIRM_DEAD);
      const channel = discord.world.messages.find((message) => message.id === id)?.channel ?? DISCORD.channel;
      await discord.click(DISCORD.ben, { channel, id }, CONFIRM_DEAD).response;
      const form = JSON.stringify([...discord.world.interactions.values()].at(-1)?.modal);
      await submitAndSettle(recorder, lockstep, () => discord.submitModal(DISCORD.ben, { words: text }));
      return form;
    },
  };
}

function showTranscript({ driver }: Chat): string {
  return driver.messages.map((message) => driver.visible(message)).join('\n---\n');
}

async function expectRun(chat: Chat, strategy: string, state: string): Promise<void> {
  const [run] = chat.lockstep.deps.store.listRuns({ limit: 1 });
  expect(run, showTranscript(chat)).toMatchObject({ strategy, state });
  expect(chat.driver.violations()).toEqual([]);
}

function findLastRefusal({ driver }: Chat): readonly string[] {
  const refusal = driver.messages.flatMap(listRecordedData).findLast((data) => data.kind === 'refusal');
  return refusal?.reasons.map(({ code }) => code) ?? [];
}

describe.skipIf(process.platform !== 'linux').for([
  { platform: 'Slack', open: openSlackChat },
  { platform: 'Discord', open: openDiscordChat },
])('in $platform', { timeout: 600_000 }, ({ open }) => {
  test('a quorum recovery and a removal are approved only with the names of the dead members', async () => {
    const chat = await open('majority-dead');
    await chat.enter('ada', 'recover', CLUSTER, { dead: 'm2,m3' });
    await expectRun(chat, 'recover-quorum', 'awaiting-approval');
    expect(showTranscript(chat)).toContain('Changes that only m2 and m3 recorded. Cannot be undone.');
    await chat.enter('ben', 'approve', {});
    expect(findLastRefusal(chat)).toEqual(['confirm-dead']);
    expect(await chat.fillForm('m2')).not.toMatch(/\bm[23]\b/);
    await expectRun(chat, 'recover-quorum', 'awaiting-approval');
    await chat.fillForm('m3, m2');
    await expectRun(chat, 'recover-quorum', 'succeeded');

    await chat.enter('ada', 'remove', { ...CLUSTER, member: 'm3' });
    await chat.enter('ada', 'approve', {}, { 'confirm-dead': 'm3' });
    expect(findLastRefusal(chat)).toEqual(['own-approval']);
    await chat.enter('ben', 'approve', {}, { 'confirm-dead': 'm3' });
    await expectRun(chat, 'remove', 'succeeded');

    await chat.enter('ben', 'status', CLUSTER);
    const status = chat.driver.messages.flatMap(listRecordedData).findLast((data) => data.kind === 'status');
    expect(status?.findings.filter(({ severity }) => severity !== 'info')).toMatchObject([
      { kind: 'declared-dead', members: ['m2'] },
      { kind: 'stale-entry', members: ['m3'] },
    ]);
    expect(chat.driver.violations()).toEqual([]);
  });
});
