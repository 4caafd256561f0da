/**
 * Tests complete recoveries while the chat platform rejects, loses or delays messages. Users must still be notified,
 * and every card must show the run's outcome.
 *
 * @covers src/adapters/chat-common src/adapters/discord src/adapters/slack src/outbox
 */
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { requireClusterName } from '../../../src/domain/common/ids.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import type { DiscordServer } from '../../support/discord/server.ts';
import type { SlackServer } from '../../support/slack/server.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import {
  closeAll,
  loadChatClusters,
  DISCORD,
  openDiscord,
  openService,
  openSlack,
  RECOVERY_HEADLINE,
  SLACK,
  type Cleanup,
  type RunningService,
} from '../../support/e2e/chat-world.ts';

const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

async function startSimulatedCluster(platform: 'slack' | 'discord'): Promise<readonly ClusterConfig[]> {
  const folder = makeTemporaryDirectory();
  const simulator = await runSimulator({ scenario: 'downgraded-all', dir: folder.path, idleMs: 0 });
  cleanup.push(async () => {
    await simulator.close();
    folder.remove();
  });
  return loadChatClusters(simulator.config, { slack: platform === 'slack', discord: platform === 'discord' });
}

const findSlackCards = (slack: SlackServer, button: string) =>
  slack.messages(SLACK.channel).filter((one) => one.own && JSON.stringify(one.blocks).includes(`"text":"${button}"`));
const findDiscordCards = (discord: DiscordServer, button: string) =>
  discord.world.messages.filter(
    (one) => one.own && !one.deleted && JSON.stringify(one.components).includes(`"label":"${button}"`),
  );

/**
 * Waits until all runs have succeeded and all cards are delivered, then returns the text that the platform shows for
 * each run card.
 */
async function waitForFinalCards(
  { service }: RunningService,
  findMessage: (id: string) => { readonly text: string } | undefined,
): Promise<readonly string[]> {
  const { lockstep } = service;
  const { store } = lockstep;
  const listStates = async () => store.listRuns({}).map(({ state }) => state);
  await vi.waitFor(async () => expect(await listStates()).not.toContain('awaiting-approval'), { timeout: 120_000 });
  await lockstep.runsIdle();
  await lockstep.outboxIdle();
  // Deliveries that were blocked are retried with a long backoff.
  await vi.waitFor(async () => expect(store.pendingCards()).toBe(0), { timeout: 120_000, interval: 500 });
  const runs = store.listRuns({});
  expect(runs.map(({ state }) => state)).toEqual(runs.map(() => 'succeeded'));
  const cards = runs.map(({ id: run }) => store.listCards({ kind: 'run', run }));
  return cards.flat().map(({ externalId }) => findMessage(externalId ?? '')?.text ?? 'nothing');
}

const slackText = (slack: SlackServer) => (id: string) => {
  const message = slack.message({ channel: SLACK.channel, ts: id });
  return message === undefined || message.deleted
    ? undefined
    : { text: JSON.stringify([message.text, message.blocks]) };
};
const discordText = (discord: DiscordServer) => (id: string) => {
  const message = discord.world.messages.find((one) => one.id === id && !one.deleted);
  return message === undefined ? undefined : { text: JSON.stringify([message.content, message.embeds]) };
};

describe.skipIf(process.platform !== 'linux')('a recovery succeeds and reports its outcome', () => {
  test('when the bot is invited late, one edit fails and another is rate-limited', async () => {
    const clusters = await startSimulatedCluster('slack');
    const slack = await openSlack(cleanup, 'record');
    slack.removeBot(SLACK.channel);
    const running = await openService(cleanup, { clusters, slack });
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal');
    await slack.until(() => findSlackCards(slack, 'Approve').length > 0);
    slack.invite(SLACK.channel);
    slack.fail('chat.update', { kind: 'error', error: 'update_failed' });
    slack.fail('chat.update', { kind: 'rate-limited', retryAfterSeconds: 2 });
    const card = findSlackCards(slack, 'Approve').at(-1);
    await slack.click(SLACK.ben, { channel: SLACK.channel, ts: card?.ts ?? '' }, 'Approve').delivery?.ack;
    await slack.until(() => slack.messages(SLACK.channel).some(({ text }) => RECOVERY_HEADLINE.test(text)));
    expect(await waitForFinalCards(running, slackText(slack))).toEqual([expect.stringContaining('recovered')]);
  });

  test('when the thread is locked, its root message is deleted and the token is rejected once', async () => {
    const clusters = await startSimulatedCluster('discord');
    const discord = await openDiscord(cleanup);
    const running = await openService(cleanup, { clusters, discord });
    discord.fail('POST /channels/:id/messages', { kind: 'error', status: 401, code: 0, message: '401: Unauthorized' });
    await discord.slash(DISCORD.ada, DISCORD.channel, 'recover', { cluster: 'rehearsal' }).response;
    await discord.until(() => findDiscordCards(discord, 'Approve').length > 0);
    const [card] = findDiscordCards(discord, 'Approve');
    for (const { id } of discord.threads(DISCORD.channel)) {
      discord.lockThread(id);
      discord.deleteMessage({ channel: DISCORD.channel, id });
    }
    await discord.click(DISCORD.ben, { channel: card?.channel ?? '', id: card?.id ?? '' }, 'Approve').response;
    const confirmation = discord.world.messages.findLast(({ ephemeralTo }) => ephemeralTo === DISCORD.ben);
    const [row] = (confirmation?.components ?? []) as readonly { readonly components: readonly { label: string }[] }[];
    const yes = row?.components[0]?.label ?? 'missing confirmation button';
    await discord.click(DISCORD.ben, { channel: confirmation?.channel ?? '', id: confirmation?.id ?? '' }, yes)
      .response;
    await discord.until(() => discord.messages(DISCORD.channel).some(({ content }) => RECOVERY_HEADLINE.test(content)));
    expect(await waitForFinalCards(running, discordText(discord))).toEqual([expect.stringContaining('recovered')]);
  });

  test('when two runs are concurrent and edits are rate-limited', async () => {
    const [first, second] = await Promise.all([startSimulatedCluster('slack'), startSimulatedCluster('slack')]);
    const clusters = [...first, ...second.map((each) => ({ ...each, name: requireClusterName('second') }))];
    const slack = await openSlack(cleanup, 'record');
    const running = await openService(cleanup, { clusters, slack });
    for (const { name } of clusters) slack.command(SLACK.ada, SLACK.channel, `recover ${name}`);
    // The incident card and the run card approve the same run, so one card per cluster is enough.
    const findCards = () =>
      clusters.flatMap(
        ({ name }) => findSlackCards(slack, 'Approve').find(({ text }) => text.includes(`${name}:`)) ?? [],
      );
    await slack.until(() => findCards().length === 2);
    const cards = findCards();
    slack.fail('chat.update', { kind: 'rate-limited', retryAfterSeconds: 3 }, 2);
    const clicks = cards.map(({ channel, ts }) => slack.click(SLACK.ben, { channel, ts }, 'Approve'));
    for (const { delivery } of clicks) await delivery?.ack;
    expect(await waitForFinalCards(running, slackText(slack))).toEqual(
      clusters.map(() => expect.stringContaining('recovered')),
    );
    const edits = slack.world.calls.filter(({ method }) => method === 'chat.update');
    expect(edits.length).toBeLessThan(50);
  });
});
