/** A corrected text leaves both chats' test servers, the webhook's later events and every export. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { ASK } from '../../src/adapters/discord/slash-commands.ts';
import { createChatApi } from '../../src/app/inbound/create-chat-api.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { loadChats } from '../../src/cli/service/chats.ts';
import { createOutbox } from '../../src/outbox/outbox.ts';
import { TEXT_FORMATS } from '../../src/report/formats.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { closeAll, DISCORD, openDiscord, openSlack, SLACK, type Cleanup } from '../support/e2e/chat-world.ts';
import { createRecorder } from '../support/e2e/recorder.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { realClock, realTimers } from '../support/ssh/system.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import { createWorld, only } from './world.ts';

/** No pattern can tell this password from a word. */
const SECRET = 'marmalade';
const NOTE = `the BMC takes ${SECRET}`;

const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

const decode = (files) => files.map(({ bytes }) => Buffer.from(bytes).toString());

/** Each call of `start` is a restart of the adapters and the outbox, which then remember nothing. */
async function openChats() {
  const [slack, discord] = [await openSlack(cleanup, 'record'), await openDiscord(cleanup)];
  const roles = { operators: [`slack:${SLACK.ada}`, `discord:${DISCORD.ada}`], approvers: [] };
  const clusters = [{ ...aCluster({ roles }), channels: { slack: SLACK.channel, discord: DISCORD.channel } }];
  const base = createWorld({ clusters, observation: downgradedAll() });
  const store = createMemoryStore();
  const events = [];
  const webhook = { extraEvents: [], send: async (event) => events.push(event) && { kind: 'delivered' } };
  const running: Cleanup = [];
  let recorder: ReturnType<typeof createRecorder>;
  let outbox: ReturnType<typeof createOutbox>;
  cleanup.push(
    () => base.close(),
    () => store.close(),
    () => closeAll(running),
  );

  async function start(): Promise<void> {
    await closeAll(running);
    recorder = createRecorder();
    const adapters = await loadChats({
      access: {
        slack: { botToken: slack.botToken, receive: { kind: 'socket', appToken: slack.appToken } },
        discord: { token: discord.token, guildId: discord.guildId },
      },
      endpoints: { slackApiUrl: slack.apiUrl, discordRest: { api: discord.apiUrl, version: '10' } },
      clusters,
      clock: realClock,
      timers: realTimers,
      log: SILENT_LOG,
    });
    const chats = new Map(adapters.map((adapter) => [adapter.platform, recorder.adapter(adapter)]));
    const deps = { ...base.deps, store, chats, timers: { sleep: async () => 'aborted' } };
    const present = createCardRenderer(deps);
    outbox = createOutbox({ store, chats, webhook, present, clock: deps.clock, timers: realTimers, log: SILENT_LOG });
    const api = createChatApi(deps, COMMANDS, createInbound({ ...deps, outbox }, COMMANDS));
    for (const chat of chats.values()) {
      await chat.start(api);
      running.push(() => chat.stop());
    }
    running.push(() => outbox.stop());
    outbox.kick();
    await outbox.idle();
  }

  async function type(platform: 'slack' | 'discord', line: string): Promise<void> {
    base.clock.now += 60_000;
    const handled = recorder.untilHandled(recorder.handled() + 1);
    if (platform === 'slack') slack.command(SLACK.ada, SLACK.channel, line);
    else discord.slash(DISCORD.ada, DISCORD.channel, ASK.subcommand, { [ASK.option]: line });
    await handled;
    await outbox.idle();
  }

  /** Returns the messages and files that each server has now. */
  function listContents(): Record<'slack' | 'discord', string[]> {
    const list = (messages) =>
      messages
        .filter(({ deleted }) => !deleted)
        .flatMap(({ text, blocks, content, embeds, files }) => [
          JSON.stringify([text, blocks, content, embeds]),
          ...decode(files),
        ]);
    return {
      slack: [...list(slack.world.messages), ...decode([...slack.world.files.values()])],
      discord: list(discord.world.messages),
    };
  }

  await start();
  const search = (platform) => listContents()[platform].filter((content) => content.includes(SECRET));
  return { store, events, start, type, search, listContents, servers: [slack, discord] };
}

test.each([
  ['a note', `incident note "${NOTE}"`, 'slack', ' "the password is in the vault"'],
  ['an acknowledgment', `incident ack "${NOTE}"`, 'discord', ''],
] as const)('%s that is taken back is in neither chat, also after a restart', async (_, line, platform, newText) => {
  const chats = await openChats();
  const exportAll = async (id: string): Promise<void> => {
    for (const each of ['slack', 'discord'] as const) {
      await chats.type(each, `timeline ${id}`);
      for (const format of TEXT_FORMATS) await chats.type(each, `timeline ${id} --format ${format}`);
    }
  };
  await chats.type(platform, 'incident open prod "no member answers"');
  await chats.type(platform, line);
  const [{ sequence, incident }] = chats.store.listTimeline({}).filter(({ text }) => text.includes(SECRET));
  await chats.type(platform, 'incident resolve "cable replaced"');
  await exportAll(incident);
  expect(chats.search('slack').length).toBeGreaterThan(5);
  expect(chats.search('discord').length).toBeGreaterThan(5);

  await chats.start();
  await chats.type(platform, `incident note --corrects ${sequence}${newText}`);
  expect([...chats.search('slack'), ...chats.search('discord')]).toEqual([]);
  for (const contents of Object.values(chats.listContents())) {
    expect(contents.join()).toContain('taken back');
    expect(contents.join()).toContain('cable replaced');
  }

  await chats.type(platform, `incident reopen ${incident}`);
  await chats.type(platform, 'incident show');
  await chats.type(platform, 'incident resolve');
  await exportAll(incident);
  await exportAll('prod');
  expect([...chats.search('slack'), ...chats.search('discord')]).toEqual([]);
  expect(chats.events.map(({ event }) => event)).toContain('incident.reopened');
  expect(JSON.stringify(chats.events)).not.toContain(SECRET);
  expect(chats.store.pendingCards()).toBe(0);
  expect(chats.servers.flatMap(({ world }) => world.violations.filter(({ kind }) => kind !== 'rate'))).toEqual([]);
});

describe('in a console', () => {
  async function addNote() {
    const world = createWorld({ observation: downgradedAll() });
    cleanup.push(() => world.close());
    const { incident } = only(await world.type('alice', 'incident open prod "no member answers"'), 'incident');
    await world.type('alice', `incident note ${NOTE}`);
    return { world, incident, sequence: world.store.timelineHead().sequence };
  }

  function readExport({ exports }, format: string): string {
    return readFileSync(
      join(
        exports,
        readdirSync(exports).find((name) => name.endsWith(`.${format}`)),
      ),
      'utf8',
    );
  }

  test('only the JSON export keeps the text, and the hashes still match', async () => {
    const { world, incident, sequence } = await addNote();
    await world.type('alice', `incident note --corrects ${sequence}`);
    const keeping = [];
    for (const format of TEXT_FORMATS) {
      const lines = await world.type('alice', `timeline ${incident} --format ${format}`);
      expect(JSON.stringify(lines.map(({ message, data }) => [message, data]))).not.toContain(SECRET);
      if (readExport(world, format).includes(SECRET)) keeping.push(format);
    }
    expect(keeping).toEqual(['json']);
    expect(world.store.auditVerify()).toMatchObject({ ok: true });
  });

  test('the entry selects its incident, although that is resolved and another is open', async () => {
    const { world, incident, sequence } = await addNote();
    await world.type('alice', 'incident resolve', 'incident open prod "something else"');
    expect(only(await world.type('alice', `incident note --corrects ${sequence}`), 'incident')).toMatchObject({
      incident,
    });
    expect(world.store.findTimelineEntry(sequence)).toMatchObject({ text: '[taken back]' });
    expect(only(await world.type('alice', `incident note --corrects ${sequence}`), 'problem').text).toContain(
      'already been taken back',
    );
  });

  test('a viewer takes back nothing', async () => {
    const { world, sequence } = await addNote();
    only(await world.type('eve', `incident note --corrects ${sequence}`), 'refusal');
    expect(world.store.findTimelineEntry(sequence)).toMatchObject({ text: NOTE });
  });

  test('a quoted chat message outside any incident loses its text and its link', async () => {
    const { world, sequence: first } = await addNote();
    await world.type('alice', 'incident resolve');
    const quote = { incident: null, evidence: NOTE, author: 'ben', link: 'https://chat.example/1', text: 'Added.' };
    const [{ sequence }] = await world.store.appendTimeline(
      [{ ...world.store.findTimelineEntry(first), ...quote }],
      world.clock.now,
    );
    await world.type('alice', `incident note --corrects ${sequence}`);
    expect(JSON.stringify(world.store.findTimelineEntry(sequence))).not.toMatch(/marmalade|chat\.example/);
  });

  test('a text of the report is taken back once it is replaced, and no other save has a copy', async () => {
    const { world, incident, sequence } = await addNote();
    const listExposed = async () => world.store.listTimeline({}).filter(({ text }) => text.includes(SECRET));
    await world.type('alice', `incident note --corrects ${sequence}`, `incident title ${NOTE}`);
    await world.type('alice', `incident report --follow-up "${NOTE}"`, 'incident report --follow-up other --cause x');
    const exposed = await listExposed();
    expect(exposed).toHaveLength(2);
    const takeBack = exposed.map((entry) => `incident note --corrects ${entry.sequence}`);
    for (const line of takeBack) expect(only(await world.type('alice', line), 'problem').text).toContain('still has');
    await world.type('alice', `incident report ${incident} --title new --follow-up none`, ...takeBack);
    expect(await listExposed()).toEqual([]);
  });

  test('a report does not repeat the text that an edit has replaced', async () => {
    const { world, incident, sequence } = await addNote();
    await world.type('alice', `incident note --corrects ${sequence}`, `incident report --cause "${NOTE}"`);
    await world.type('alice', 'incident report --cause "a weak password"');
    for (const format of ['html', 'md', 'svg']) {
      await world.type('alice', `timeline ${incident} --format ${format}`);
      const report = readExport(world, format);
      expect(report).toContain(format === 'svg' ? 'Saved the report' : 'a weak password');
      expect(report).not.toContain(SECRET);
    }
  });
});
