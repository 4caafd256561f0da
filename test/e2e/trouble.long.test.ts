/** Whole recoveries while a chat refuses, loses and delays: whoever must know does, and every card ends as the run did. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ClusterConfig } from '../../src/domain/observation/cluster.ts';
import { requireClusterName } from '../../src/domain/common/ids.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import type { DiscordServer } from '../support/discord/server.ts';
import type { SlackServer } from '../support/slack/server.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import {
  closeAll,
  clustersFor,
  DISCORD,
  openDiscord,
  openService,
  openSlack,
  SLACK,
  type Cleanup,
  type Running,
} from './support/chat-world.ts';

const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

async function rehearse(platform: 'slack' | 'discord'): Promise<readonly ClusterConfig[]> {
  const folder = makeTemporaryDirectory();
  const rehearsal = await runSimulator({ scenario: 'downgraded-all', dir: folder.path, idleMs: 0 });
  cleanup.push(async () => {
    await rehearsal.close();
    folder.remove();
  });
  return clustersFor(rehearsal.config, { slack: platform === 'slack', discord: platform === 'discord' });
}

const onSlack = (slack: SlackServer, button: string) =>
  slack.messages(SLACK.channel).filter((one) => one.own && JSON.stringify(one.blocks).includes(`"text":"${button}"`));
const onDiscord = (discord: DiscordServer, button: string) =>
  discord.world.messages.filter(
    (one) => one.own && !one.deleted && JSON.stringify(one.components).includes(`"label":"${button}"`),
  );

/** Once all runs are over and every card is out: what stands where the cards of each run do. */
async function endsOf(
  { service }: Running,
  shown: (id: string) => { readonly text: string } | undefined,
): Promise<readonly string[]> {
  const { lockstep } = service;
  const { store } = lockstep;
  const statesNow = async () => (await store.listRuns({})).map(({ state }) => state);
  await vi.waitFor(async () => expect(await statesNow()).not.toContain('awaiting-approval'), { timeout: 120_000 });
  await lockstep.runsIdle();
  await lockstep.outboxIdle();
  // What somebody has mended is tried again slowly.
  await vi.waitFor(async () => expect(await store.pendingCards()).toBe(0), { timeout: 120_000, interval: 500 });
  const runs = await store.listRuns({});
  expect(runs.map(({ state }) => state)).toEqual(runs.map(() => 'succeeded'));
  const cards = await Promise.all(runs.map(({ id: run }) => store.listCards({ kind: 'run', run })));
  return cards.flat().map(({ externalId }) => shown(externalId ?? '')?.text ?? 'nothing');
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

describe.skipIf(process.platform !== 'linux')('a recovery ends well, and says so,', () => {
  test('where the bot is invited late, an edit fails and another comes too fast', async () => {
    const clusters = await rehearse('slack');
    const slack = await openSlack(cleanup, 'record');
    slack.removeBot(SLACK.channel);
    const running = await openService(cleanup, { clusters, slack });
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal');
    await slack.until(() => onSlack(slack, 'Approve').length > 0);
    slack.invite(SLACK.channel);
    slack.fail('chat.update', { kind: 'error', error: 'update_failed' });
    slack.fail('chat.update', { kind: 'rate-limited', retryAfterSeconds: 2 });
    const card = onSlack(slack, 'Approve').at(-1);
    await slack.click(SLACK.ben, { channel: SLACK.channel, ts: card?.ts ?? '' }, 'Approve').delivery?.ack;
    await slack.until(() => slack.messages(SLACK.channel).some(({ text }) => text.includes('in step again')));
    expect(await endsOf(running, slackText(slack))).toEqual([expect.stringContaining('in step again')]);
  });

  test('where the thread is locked, its root deleted, and the token refused once', async () => {
    const clusters = await rehearse('discord');
    const discord = await openDiscord(cleanup);
    const running = await openService(cleanup, { clusters, discord });
    discord.fail('POST /channels/:id/messages', { kind: 'error', status: 401, code: 0, message: '401: Unauthorized' });
    await discord.slash(DISCORD.ada, DISCORD.channel, 'recover', { cluster: 'rehearsal' }).response;
    await discord.until(() => onDiscord(discord, 'Approve').length > 0);
    const [card] = onDiscord(discord, 'Approve');
    for (const { id } of discord.threads(DISCORD.channel)) {
      discord.lockThread(id);
      discord.deleteMessage({ channel: DISCORD.channel, id });
    }
    await discord.click(DISCORD.ben, { channel: card?.channel ?? '', id: card?.id ?? '' }, 'Approve').response;
    const question = discord.world.messages.findLast(({ ephemeralTo }) => ephemeralTo === DISCORD.ben);
    const [row] = (question?.components ?? []) as readonly { readonly components: readonly { label: string }[] }[];
    const yes = row?.components[0]?.label ?? 'a question that was asked';
    await discord.click(DISCORD.ben, { channel: question?.channel ?? '', id: question?.id ?? '' }, yes).response;
    await discord.until(() =>
      discord.messages(DISCORD.channel).some(({ content }) => content.includes('in step again')),
    );
    expect(await endsOf(running, discordText(discord))).toEqual([expect.stringContaining('in step again')]);
  });

  test('twice at once, with edits refused for their rate', async () => {
    const [first, second] = await Promise.all([rehearse('slack'), rehearse('slack')]);
    const clusters = [...first, ...second.map((each) => ({ ...each, name: requireClusterName('second') }))];
    const slack = await openSlack(cleanup, 'record');
    const running = await openService(cleanup, { clusters, slack });
    for (const { name } of clusters) slack.command(SLACK.ada, SLACK.channel, `recover ${name}`);
    // The card of an incident and that of its run lead to the same decision.
    const cardsNow = () =>
      clusters.flatMap(({ name }) => onSlack(slack, 'Approve').find(({ text }) => text.includes(`${name}:`)) ?? []);
    await slack.until(() => cardsNow().length === 2);
    const cards = cardsNow();
    slack.fail('chat.update', { kind: 'rate-limited', retryAfterSeconds: 3 }, 2);
    const clicks = cards.map(({ channel, ts }) => slack.click(SLACK.ben, { channel, ts }, 'Approve'));
    for (const { delivery } of clicks) await delivery?.ack;
    expect(await endsOf(running, slackText(slack))).toEqual(
      clusters.map(() => expect.stringContaining('in step again')),
    );
    const edits = slack.world.calls.filter(({ method }) => method === 'chat.update');
    expect(edits.length).toBeLessThan(50);
  });
});
