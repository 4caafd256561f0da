import fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import type { SuggestRequest } from '../../../src/app/inbound/chat-api.ts';
import { COMMANDS } from '../../../commands/index.ts';
import { registerCommands } from '../../../src/adapters/discord/index.ts';
import { buildRegistrationJson, NOTE_COMMAND_NAME } from '../../../src/adapters/discord/registration.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import type { Inbound } from '../../../src/app/inbound/inbound.ts';
import type { ChatAdapter } from '../../../src/app/inbound/chat-api.ts';
import { code, heading, message, table, text } from '../../../src/chat/build.ts';
import type { Action } from '../../../src/chat/message.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import { anyRendered, HOSTILE_STRINGS } from './support/message-arbitraries.ts';
import { ADA, APPROVERS, BEN, closeAll, OPS, startDiscordFixture } from './support/fixture.ts';

afterEach(closeAll);

const CARD: RenderedMessage = {
  message: message('prod is healthy', 'good', [heading('Status of prod'), text('Nothing to do.')]),
  data: null,
};
const cardWith = (action: Partial<Action>): RenderedMessage => ({
  ...CARD,
  message: { ...CARD.message, actions: [{ label: 'Stop', style: 'danger', token: 'TOKEN', confirm: null, ...action }] },
});
const PRIVATE = { platform: 'discord', channel: OPS, user: ADA, thread: null } as const;

async function replyWithCardAndThread({ address }: Inbound, chat: ChatAdapter): Promise<void> {
  const posted = await chat.post(address, CARD, 'm1');
  if (posted.kind !== 'delivered') throw new Error(posted.reason);
  await chat.post({ ...address, thread: address.thread ?? posted.externalId }, CARD, 'm2');
}

describe('the Discord adapter with the real discord.js', () => {
  test('defers a slash command ephemerally, then posts a card in the channel and a reply in its thread', async () => {
    const { server, inbound } = await startDiscordFixture({ handle: replyWithCardAndThread });
    const sent = server.slash(ADA, OPS, 'status', { cluster: 'prod; reboot' });
    expect(await sent.response).toMatchObject({ kind: 'deferred', data: { flags: 64 } });
    await server.until(() => server.messages(server.threads(OPS)[0]?.id ?? '').length === 1);
    await server.until(() => server.messages(OPS).length === 1);
    const [card] = server.messages(OPS);
    expect(card).toMatchObject({ content: '🟢 prod is healthy', ephemeralTo: null, author: server.botId });
    expect(server.messages(card?.id ?? '')).toHaveLength(1);
    expect(server.threads(OPS)[0]?.name).toBe('prod is healthy');
    expect(inbound).toMatchObject([
      {
        deliveryId: sent.id,
        person: { platform: 'discord', id: ADA, displayName: 'ada', groups: [`discord:role:${APPROVERS}`] },
        address: { platform: 'discord', channel: OPS, user: null, thread: null },
        body: { kind: 'fields', command: 'status', fields: { cluster: 'prod; reboot' } },
      },
    ]);
    expect(server.violations).toEqual([]);
  });

  test.each([{}, { guildId: null }])('looks up the roles that a user has now, with %o', async (discord) => {
    const { server, chat } = await startDiscordFixture({ discord, start: false });
    expect(await chat.groupsOf(ADA)).toEqual([`discord:role:${APPROVERS}`]);
    server.setRoles(ADA, []);
    expect(await chat.groupsOf(ADA)).toEqual([]);
  });

  test('replies in the thread in which a command was sent', async () => {
    const { server, inbound } = await startDiscordFixture({ handle: replyWithCardAndThread });
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    await server.until(() => server.threads(OPS).length === 1);
    const thread = server.threads(OPS)[0]?.id ?? '';
    await server.until(() => server.messages(thread).length === 1);
    server.slash(ADA, thread, 'status', { cluster: 'prod' });
    await server.until(() => server.messages(thread, { user: BEN }).length >= 2);
    expect(inbound[1]?.address).toEqual({ platform: 'discord', channel: OPS, user: null, thread });
    expect(server.violations).toEqual([]);
  });

  test('replaces the placeholder with an ephemeral reply that other users cannot see', async () => {
    const { server } = await startDiscordFixture({
      handle: async (_, chat) => void (await chat.post(PRIVATE, CARD, 'm1')),
    });
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    await server.until(() => server.messages(OPS).some(({ content }) => content.endsWith('prod is healthy')));
    expect(server.messages(OPS, { user: BEN })).toEqual([]);
    expect(server.messages(OPS)).toHaveLength(1);
    expect(server.violations).toEqual([]);
  });

  test('passes a button token to the app once, even if the click is delivered twice', async () => {
    const { server, chat, inbound, waitForInbound } = await startDiscordFixture();
    const posted = await chat.post({ ...PRIVATE, user: null }, cardWith({}), 'm1');
    server.deliverTimes(2);
    const id = posted.kind === 'delivered' ? posted.externalId : '';
    expect(await server.click(BEN, { channel: OPS, id }, 'Stop').response).toMatchObject({ kind: 'deferred-update' });
    await waitForInbound(1);
    expect(inbound).toMatchObject([{ person: { id: BEN }, body: { kind: 'press', token: 'TOKEN' } }]);
    expect(server.violations).toEqual([]);
  });

  test('asks only the clicking user to confirm a dangerous action before passing it to the app', async () => {
    const { server, chat, inbound, waitForInbound } = await startDiscordFixture();
    const confirm = { title: 'Stop @everyone?', text: '4 instances stop.' };
    const posted = await chat.post({ ...PRIVATE, user: null }, cardWith({ confirm }), 'm1');
    const id = posted.kind === 'delivered' ? posted.externalId : '';
    await server.click(BEN, { channel: OPS, id }, 'Stop').response;
    expect(inbound).toEqual([]);
    await server.until(() => server.messages(OPS, { user: BEN }).length === 2);
    const confirmation = server.messages(OPS, { user: BEN })[1];
    expect(confirmation).toMatchObject({ ephemeralTo: BEN, content: '**Stop \\@everyone?**\n4 instances stop.' });
    expect(() => server.click(ADA, { channel: OPS, id: confirmation?.id ?? '' }, 'Stop')).toThrow();
    await server.click(BEN, { channel: OPS, id: confirmation?.id ?? '' }, 'Stop').response;
    await waitForInbound(1);
    expect(inbound).toMatchObject([{ person: { id: BEN }, body: { kind: 'press', token: 'TOKEN' } }]);
    await server.until(() => server.messages(OPS).length === 1);
    expect(server.violations).toEqual([]);
  });

  test('opens a form for a button that prompts for text and passes the text to the app', async () => {
    const { server, chat, inbound, waitForInbound } = await startDiscordFixture();
    const ask = { title: 'Reject r4k2x9a', label: 'Why', required: true };
    const posted = await chat.post({ ...PRIVATE, user: null }, cardWith({ ask }), 'm1');
    const id = posted.kind === 'delivered' ? posted.externalId : '';
    expect(await server.click(BEN, { channel: OPS, id }, 'Stop').response).toMatchObject({ kind: 'modal' });
    await server.submitModal(BEN, { Why: 'not tonight' }).response;
    await waitForInbound(1);
    expect(inbound).toMatchObject([{ body: { kind: 'press', token: 'TOKEN', text: 'not tonight' } }]);
    expect(server.violations).toEqual([]);
  });

  test('passes the text of ask on as a typed line', async () => {
    const { server, inbound, waitForInbound } = await startDiscordFixture();
    await server.slash(ADA, OPS, 'ask', { text: 'is prod ok?' }).response;
    await waitForInbound(1);
    expect(inbound).toMatchObject([{ body: { kind: 'line', text: 'is prod ok?' } }]);
    expect(server.violations).toEqual([]);
  });

  test('opens the form of a command that is sent without arguments', async () => {
    const commands = COMMANDS.map((each) =>
      each.name === 'recover' ? { ...each, form: ['cluster', 'strategy', 'reason'] } : each,
    );
    const suggest = () => Promise.resolve([{ label: 'prod (Rack A)', value: 'prod' }]);
    const { server, inbound, waitForInbound } = await startDiscordFixture({ commands, suggest });
    expect(await server.slash(ADA, OPS, 'recover').response).toMatchObject({ kind: 'modal' });
    await server.submitModal(ADA, { cluster: 'prod', reason: 'after "the" refresh --dry-run' }).response;
    await waitForInbound(1);
    expect(inbound).toMatchObject([
      {
        body: {
          kind: 'fields',
          command: 'recover',
          fields: { cluster: 'prod', reason: 'after "the" refresh --dry-run' },
        },
      },
    ]);
    expect(server.violations).toEqual([]);
  });

  test('adds a message to the timeline without the message content intent', async () => {
    const { server, inbound } = await startDiscordFixture();
    const original = server.say(BEN, OPS, 'lxd on m1 is down since 3:10');
    server.contextMenu(ADA, original, NOTE_COMMAND_NAME);
    await server.until(() =>
      server.messages(OPS, { user: ADA }).some(({ content }) => content.endsWith('Added to the timeline.')),
    );
    expect(inbound[0]?.body).toMatchObject({
      kind: 'note',
      note: {
        text: 'lxd on m1 is down since 3:10',
        author: 'ben',
        permalink: expect.stringContaining(`/${OPS}/${original.id}`) as string,
      },
    });
    expect(server.violations).toEqual([]);
  });
  test('extracts text from embeds, components and forwarded messages', async () => {
    const { server, inbound, waitForInbound } = await startDiscordFixture();
    const original = server.say(BEN, OPS, '');
    const embed = {
      title: 'InstancesDown',
      url: 'https://grafana.example/a',
      author: { name: 'Grafana' },
      fields: [{ name: 'severity', value: 'critical', inline: true }],
    };
    const display = { type: 17, components: [{ type: 10, content: 'a text display' }] };
    const snapshot = {
      content: 'what was forwarded',
      embeds: [],
      attachments: [],
      timestamp: new Date(0).toISOString(),
    };
    Object.assign(server.message(original) ?? {}, {
      embeds: [embed],
      components: [display],
      snapshots: [
        { message: { ...snapshot, edited_timestamp: null, type: 0, flags: 0, mentions: [], mention_roles: [] } },
      ],
    });
    server.contextMenu(ADA, original, NOTE_COMMAND_NAME);
    await waitForInbound(1);
    const body = inbound[0]?.body;
    expect(body?.kind === 'note' ? body.note.text.split('\n') : []).toEqual([
      'Grafana',
      'InstancesDown (https://grafana.example/a)',
      'severity: critical',
      'a text display',
      'what was forwarded',
    ]);
  });

  test("returns the app's autocomplete suggestions, or an empty list on an error", async () => {
    let fails = false;
    const suggest = ({ typed }: { typed: string }) =>
      fails ? Promise.reject(new Error('no store')) : Promise.resolve([{ label: `${typed}d (Rack A)`, value: 'prod' }]);
    const { server } = await startDiscordFixture({ suggest });
    const first = await server.autocomplete(ADA, OPS, 'status', 'cluster', 'pro').response;
    expect(first).toMatchObject({ kind: 'choices', data: { choices: [{ name: 'prod (Rack A)', value: 'prod' }] } });
    fails = true;
    const second = await server.autocomplete(ADA, OPS, 'status', 'cluster', 'pro').response;
    expect(second).toMatchObject({ kind: 'choices', data: { choices: [] } });
  });

  test('tells the app in which channel autocomplete is used, because that decides what the user may view', async () => {
    const suggest = async ({ address }: SuggestRequest) => [{ label: 'channel', value: address?.channel ?? 'none' }];
    const { server } = await startDiscordFixture({ suggest });
    const response = await server.autocomplete(ADA, OPS, 'status', 'cluster', '').response;
    expect(response).toMatchObject({ data: { choices: [{ value: OPS }] } });
  });

  test('creates one editable message when the same card is posted twice', async () => {
    const { server, chat } = await startDiscordFixture();
    const channelAddress = { ...PRIVATE, user: null };
    const [first, second] = [await chat.post(channelAddress, CARD, 'm1'), await chat.post(channelAddress, CARD, 'm1')];
    expect(second).toEqual(first);
    expect(server.messages(OPS)).toHaveLength(1);
    const id = first.kind === 'delivered' ? first.externalId : '';
    await chat.edit(channelAddress, id, { ...CARD, message: { ...CARD.message, summary: 'prod needs attention' } });
    expect(server.messages(OPS)[0]?.content).toBe('🟢 prod needs attention');
  });

  test('unarchives an archived thread, and falls back to the channel for a locked thread', async () => {
    const { server, chat } = await startDiscordFixture();
    const channelAddress = { ...PRIVATE, user: null };
    const root = await chat.post(channelAddress, CARD, 'm1');
    const thread = root.kind === 'delivered' ? root.externalId : '';
    await chat.post({ ...channelAddress, thread }, CARD, 'm2');
    server.archiveThread(thread);
    expect(await chat.post({ ...channelAddress, thread }, CARD, 'm3')).toMatchObject({ kind: 'delivered' });
    expect(server.messages(thread)).toHaveLength(2);
    server.archiveThread(thread, { locked: true });
    expect(await chat.post({ ...channelAddress, thread }, CARD, 'm4')).toMatchObject({ kind: 'delivered' });
    expect(server.messages(OPS)).toHaveLength(2);
  });

  test('attaches files to their card', async () => {
    const { server, chat } = await startDiscordFixture();
    const files = [{ name: 'timeline.md', mime: 'text/markdown', bytes: new TextEncoder().encode('# all') }];
    await chat.post({ ...PRIVATE, user: null }, { ...CARD, files }, 'm1');
    expect(server.messages(OPS)[0]?.files.map(({ name }) => name)).toEqual(['timeline.md']);
    expect(server.violations).toEqual([]);
  });

  test('renders untrusted input as plain text', async () => {
    const { server, chat } = await startDiscordFixture();
    for (const [at, hostile] of HOSTILE_STRINGS.entries()) {
      const rendered = {
        message: message(hostile, 'info', [
          heading(hostile),
          text(hostile),
          code(hostile, hostile),
          table([hostile], [[hostile]]),
        ]),
        data: null,
      };
      expect(await chat.post({ ...PRIVATE, user: null }, rendered, `m${at}`)).toMatchObject({ kind: 'delivered' });
    }
    expect(server.violations).toEqual([]);
  });

  test('produces a request that Discord accepts for any generated message', async () => {
    const { server, chat } = await startDiscordFixture();
    for (const [at, rendered] of fc.sample(anyRendered, 40).entries()) {
      expect(await chat.post({ ...PRIVATE, user: null }, rendered, `m${at}`)).toMatchObject({ kind: 'delivered' });
    }
    expect(server.violations).toEqual([]);
  });

  test('keeps receiving commands after the gateway connection drops', async () => {
    const { server, chat, waitForInbound } = await startDiscordFixture();
    expect(chat.isUp()).toBe(true);
    server.gateway.drop();
    await expect.poll(() => chat.isUp(), { interval: 1 }).toBe(false);
    await server.until(() => server.gateway.resumes() > 0);
    await expect.poll(() => chat.isUp()).toBe(true);
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    await waitForInbound(1);
  });

  test('reports a rejected token both at startup and in the doctor checks', async () => {
    const { chat } = await startDiscordFixture({
      start: false,
      discord: { token: 'AAAAAAAAAAAAAAAAAAAA.bad.token-of-nobody', readyLimitMs: 1500 },
    });
    const started = await chat.start({} as never);
    expect(started).toMatchObject({ kind: 'not-yet', reason: expect.stringContaining('DISCORD_BOT_TOKEN') as string });
    expect(await chat.check()).toMatchObject([{ id: 'discord-token', state: 'fail' }]);
  });

  test('passes all doctor checks after startup', async () => {
    const { chat } = await startDiscordFixture();
    expect((await chat.check()).map(({ id, state, next }) => `${id} ${state} ${next ?? ''}`.trim())).toEqual([
      'discord-token ok',
      'discord-intents ok',
      'discord-server ok',
      'discord-channel ok',
      'discord-commands ok',
    ]);
  });

  test('registers the commands at startup, and registers them again only if they have changed', async () => {
    const { server } = await startDiscordFixture();
    const countRegistrations = () => server.world.calls.filter(({ route }) => /^POST .*\/commands$/.test(route)).length;
    const count = buildRegistrationJson(COMMANDS).length;
    expect(countRegistrations()).toBe(count);
    const options = { token: server.token, guildId: server.guildId, rest: { api: server.apiUrl } };
    expect(await registerCommands({ ...options, commands: COMMANDS })).toEqual({
      ok: true,
      value: { synced: { kind: 'unchanged', commands: count }, duplicatesHint: null },
    });
    expect(countRegistrations()).toBe(count);
    const changed = COMMANDS.map((each) => (each.name === 'status' ? { ...each, summary: 'Other words.' } : each));
    expect(await registerCommands({ ...options, commands: changed })).toMatchObject({
      ok: true,
      value: { synced: { kind: 'changed' } },
    });
    expect(countRegistrations()).toBe(count + 1);
  });
});

describe('other commands of the same Discord application', () => {
  test('are preserved, including an Activity entry point, which Discord does not allow to be omitted', async () => {
    const { server } = await startDiscordFixture({ start: false });
    const foreignCommands = [
      { type: 4, name: 'launch', id: '1' },
      { type: 1, name: 'deploy', description: 'Of another program', id: '2' },
    ];
    server.world.commands.set('global', foreignCommands);
    const options = { token: server.token, guildId: null, commands: COMMANDS, rest: { api: server.apiUrl } };
    expect(await registerCommands(options)).toMatchObject({ ok: true, value: { synced: { kind: 'changed' } } });
    const names = server.world.commands.get('global')?.map(({ name }) => name);
    expect(names).toEqual(['launch', 'deploy', ...buildRegistrationJson(COMMANDS).map(({ name }) => name)]);
    expect(await registerCommands(options)).toMatchObject({ ok: true, value: { synced: { kind: 'unchanged' } } });
  });
});

test('reconnects and keeps receiving commands after a malformed packet crashes discord.js', async () => {
  const originalListeners = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection');
  try {
    const timers = createTimers();
    const { server, chat, waitForInbound } = await startDiscordFixture({
      discord: {
        timers: { sleep: (ms, signal) => timers.sleep(ms === 15_000 ? 50 : ms, signal) },
      },
    });
    const thrown = new Promise((resolve) => {
      process.once('unhandledRejection', resolve);
    });
    server.world.dispatch('INTERACTION_CREATE', { type: 2, data: null });
    expect(chat.crashed?.(await thrown)).toBe(true);
    expect(chat.crashed?.(new Error('of our own'))).toBe(false);
    await server.until(() => server.gateway.identifies() === 2);
    await server.until(() => server.gateway.count() === 1);
    server.slash(ADA, OPS, 'status', { cluster: 'prod' });
    await waitForInbound(1);
  } finally {
    for (const listener of originalListeners) process.on('unhandledRejection', listener);
  }
});
