/** Tests posting, editing and the delivery fallbacks against the strict fake Slack server. */
import { webApi } from '@slack/bolt';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { toDeliveryFailure } from '../../../src/adapters/slack/errors.ts';
import { ERROR_RULES } from '../../../src/adapters/slack/error-codes.ts';
import { heading, message as buildMessage, table, text as textBlock } from '../../../src/chat/build.ts';
import type { Address, RenderedMessage } from '../../../src/ports/chat.ts';
import { SLACK_CODES } from '../../support/slack/codes.ts';
import { headingMessage, startSlackFixture, type SlackFixture, type SlackFixtureOptions } from './support.ts';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

const CHANNEL: Address = { platform: 'slack', channel: 'C1', user: null, thread: null };
const CARD: RenderedMessage = { message: headingMessage('prod: healthy', { tone: 'good' }), data: null };

function start(options: SlackFixtureOptions = {}): Promise<SlackFixture> {
  return startSlackFixture(cleanup, options);
}

async function post(fixture: SlackFixture, address = CHANNEL, rendered = CARD, nonce = 'n1'): Promise<string> {
  const delivery = await fixture.chat.post(address, rendered, nonce);
  if (delivery.kind !== 'delivered') throw new Error(`${delivery.kind}: ${delivery.reason}`);
  return delivery.externalId;
}

/** Sends a slash command so that the adapter has a `response_url` to reply to. */
async function sendCommand(fixture: SlackFixture, user: string): Promise<void> {
  const next = new Promise<void>((resolve) => {
    fixture.onInbound = () => {
      resolve();
      return Promise.resolve();
    };
  });
  fixture.server.command(user, 'C1', 'status prod');
  await next;
}

test('posts a card, edits it in place and does not post it again for the same nonce', async () => {
  const fixture = await start();
  const ts = await post(fixture);
  expect(await fixture.chat.edit(CHANNEL, ts, { message: headingMessage('prod: recovering'), data: null })).toEqual({
    kind: 'delivered',
    externalId: ts,
  });
  expect(await post(fixture)).toBe(ts);
  expect(fixture.server.messages('C1')).toHaveLength(1);
  expect(fixture.server.violations).toEqual([]);
});

test('posts a card once and updates its content when the response to the first attempt is lost', async () => {
  const fixture = await start();
  fixture.server.fail('chat.postMessage', { kind: 'lost-answer' });
  const waiting: RenderedMessage = { message: headingMessage('prod is awaiting approval'), data: null };
  expect(await fixture.chat.post(CHANNEL, waiting, 'n1')).toMatchObject({ kind: 'retry' });
  const ts = await post(fixture, CHANNEL, CARD, 'n1');
  expect(fixture.server.messages('C1')).toMatchObject([{ ts, text: '🟢 prod: healthy' }]);
  const edits = () => fixture.server.world.calls.filter(({ method }) => method === 'chat.update').length;
  expect(edits()).toBe(1);
  await post(fixture, CHANNEL, CARD, 'n2');
  expect([fixture.server.messages('C1').length, edits()]).toEqual([2, 1]);
});

test('posts a card again if it was deleted before the retry', async () => {
  const fixture = await start();
  fixture.server.fail('chat.postMessage', { kind: 'lost-answer' });
  await fixture.chat.post(CHANNEL, CARD, 'n1');
  fixture.server.deleteMessage({ channel: 'C1', ts: fixture.server.messages('C1')[0]?.ts ?? '' });
  const ts = await post(fixture);
  expect(fixture.server.messages('C1')).toMatchObject([{ ts }]);
});

test('mentions exactly the requested groups and users, and drops the mentions on an edit', async () => {
  const fixture = await start();
  const rendered = { ...CARD, calls: ['slack:group:S1', 'slack:U2', 'discord:8'] };
  const ts = await post(fixture, CHANNEL, rendered);
  const shown = () => JSON.stringify(fixture.server.messages('C1')[0]?.blocks);
  expect(shown()).toContain('"<!subteam^S1> <@U2>"');
  await fixture.chat.edit(CHANNEL, ts, rendered);
  expect(shown()).not.toContain('<!subteam');
});

test('shows an ephemeral reply only to its recipient', async () => {
  const fixture = await start();
  await post(fixture, { ...CHANNEL, user: 'U1' });
  expect(fixture.server.messages('C1', { user: 'U2' })).toEqual([]);
  expect(fixture.server.messages('C1', { user: 'U1' })).toHaveLength(1);
});

test('puts an ephemeral reply in a thread only if the user was active there, because Slack shows it nowhere else', async () => {
  const fixture = await start();
  const root = await post(fixture);
  const ephemeralAddress = { ...CHANNEL, user: 'U1', thread: root };
  const listThreads = (): unknown => fixture.server.messages('C1', { user: 'U1' }).map(({ thread }) => thread);
  await post(fixture, ephemeralAddress, CARD, 'n2');
  fixture.server.say('U2', 'C1', 'look here', root);
  const received = new Promise<void>((resolve) => {
    fixture.onInbound = () => Promise.resolve(resolve());
  });
  fixture.server.mention('U1', 'C1', 'approve', root);
  await received;
  await post(fixture, ephemeralAddress, CARD, 'n3');
  expect(listThreads()).toEqual([null, null, root, root, root]);
  expect(fixture.server.violations).toEqual([]);
});

test('replies through the response URL and explains how to invite the bot when it is not in the channel', async () => {
  const fixture = await start();
  fixture.server.removeBot('C1');
  await sendCommand(fixture, 'U1');
  await post(fixture);
  const [message] = fixture.server.messages('C1');
  expect(JSON.stringify(message)).toContain('/invite @lockstep');
  expect(fixture.server.violations).toEqual([]);
});

test('delivers an ephemeral reply when the bot is not in the channel', async () => {
  const fixture = await start();
  fixture.server.removeBot('C1');
  await sendCommand(fixture, 'U1');
  await post(fixture, { ...CHANNEL, user: 'U1' });
  expect(fixture.server.messages('C1', { user: 'U1' })).toHaveLength(1);
  expect(fixture.server.messages('C1', { user: 'U2' })).toHaveLength(0);
});

test('reports a post as blocked until the bot is invited if no fallback is available', async () => {
  const fixture = await start();
  fixture.server.removeBot('C1');
  const delivery = await fixture.chat.post(CHANNEL, CARD, 'n1');
  expect(delivery).toMatchObject({ kind: 'blocked', reason: expect.stringContaining('/invite') });
  fixture.server.invite('C1');
  expect(await fixture.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({ kind: 'delivered' });
});

test('does not spend the response URL on progress updates, and sends a direct message once the URL is used up', async () => {
  const fixture = await start();
  fixture.server.allowMentions('<#C1>');
  fixture.server.removeBot('C1');
  await sendCommand(fixture, 'U1');
  const progress: RenderedMessage = { message: headingMessage('prod: asking 8 members…'), data: null, interim: true };
  for (const nonce of ['p1', 'p2'])
    expect(await fixture.chat.post(CHANNEL, progress, nonce)).toMatchObject({ kind: 'blocked' });
  for (let at = 1; at <= 6; at += 1)
    await post(fixture, CHANNEL, { message: headingMessage(`answer ${at}`), data: null }, `a${at}`);
  expect(fixture.server.messages('C1').map(({ text }) => text)).toEqual([1, 2, 3, 4, 5].map((at) => `🔵 answer ${at}`));
  const [direct] = [...fixture.server.world.channels.values()].filter(({ im }) => im);
  expect(JSON.stringify(fixture.server.messages(direct?.id ?? ''))).toMatch(/answer 6.*cannot post in <#C1>/);
  expect(fixture.server.violations).toEqual([]);
});

test('turns a reply sent through the response URL into an editable card once the bot is invited', async () => {
  const fixture = await start();
  fixture.server.removeBot('C1');
  await sendCommand(fixture, 'U1');
  const uneditableId = await post(fixture);
  const running: RenderedMessage = { ...CARD, interim: true };
  expect(await fixture.chat.edit(CHANNEL, uneditableId, running)).toMatchObject({ kind: 'blocked' });
  fixture.server.invite('C1');
  const edited = await fixture.chat.edit(CHANNEL, uneditableId, running);
  const ts = edited.kind === 'delivered' ? edited.externalId : '';
  expect(await fixture.chat.edit(CHANNEL, ts, CARD)).toEqual(edited);
  expect(fixture.server.messages('C1')).toHaveLength(2);
});

test('sends a reply through the response URL to the requested thread', async () => {
  const fixture = await start();
  const root = await post(fixture);
  fixture.server.removeBot('C1');
  await sendCommand(fixture, 'U1');
  await post(fixture, { ...CHANNEL, thread: root }, CARD, 'n2');
  expect(fixture.server.messages('C1', { thread: root })).toHaveLength(1);
});

test.each(['thread_not_found', 'restricted_action_non_threadable_channel', 'restricted_action_thread_locked'])(
  'posts in the channel when the thread rejects the card (%s)',
  async (error) => {
    const fixture = await start();
    fixture.server.fail('chat.postMessage', { kind: 'error', error });
    const ts = await post(fixture, { ...CHANNEL, thread: '1.1' });
    expect(fixture.server.message({ channel: 'C1', ts })?.thread ?? null).toBeNull();
  },
);

test('posts a reply to a deleted message in the channel and shares its files in the new thread', async () => {
  const fixture = await start();
  const root = await post(fixture);
  fixture.server.deleteMessage({ channel: 'C1', ts: root });
  const files = [{ name: 'timeline.md', mime: 'text/markdown', bytes: new Uint8Array(3) }];
  const ts = await post(fixture, { ...CHANNEL, thread: root }, { ...CARD, files }, 'n2');
  expect([...fixture.server.world.files.values()]).toMatchObject([{ shared: { channel: 'C1', thread: ts } }]);
  expect(fixture.lines.map(({ message }) => message)).toContainEqual(
    expect.stringContaining('thread no longer exists'),
  );
});

test('returns a permalink for a card', async () => {
  const fixture = await start();
  expect(await fixture.chat.linkTo?.(CHANNEL, await post(fixture))).toMatch(/^https:.*\/archives\/C1\/p\d+$/);
});

test('reports a deleted message as gone on an edit', async () => {
  const fixture = await start();
  const ts = await post(fixture);
  fixture.server.deleteMessage({ channel: 'C1', ts });
  expect(await fixture.chat.edit(CHANNEL, ts, CARD)).toMatchObject({
    kind: 'gone',
    reason: 'The message was deleted.',
  });
});

test('gives the requester the reply and the reason for any Slack error that is not transient', async () => {
  const fixture = await start();
  const codes = [...new Set([...(SLACK_CODES['chat.postMessage'] ?? []), 'a_new_word'])];
  for (const [at, error] of codes.entries()) {
    const { reason } = toDeliveryFailure(new webApi.WebAPIPlatformError({ ok: false, error }));
    await sendCommand(fixture, 'U1');
    fixture.server.fail('chat.postMessage', { kind: 'error', error }, 3);
    const before = fixture.server.messages('C1').length;
    const delivery = await fixture.chat.post(CHANNEL, CARD, `n${at}`);
    fixture.server.fail('chat.postMessage', { kind: 'error', error }, 0);
    if (ERROR_RULES.get(error)?.kind === 'retry') {
      expect(delivery, error).toMatchObject({ kind: 'retry' });
    } else {
      expect(delivery, error).toMatchObject({ kind: 'delivered' });
      const [reply] = fixture.server.messages('C1').slice(before);
      const replyText = JSON.stringify(reply?.blocks);
      const isAbsent = error === 'not_in_channel' || error === 'channel_not_found';
      expect(replyText, error).toContain(isAbsent ? '/invite @lockstep' : reason.slice(0, 15));
    }
  }
});

describe('error responses from Slack', () => {
  test('resends a smaller message when Slack rejects the blocks', async () => {
    const fixture = await start();
    fixture.server.fail('chat.postMessage', { kind: 'error', error: 'invalid_blocks' }, 2);
    await post(fixture);
    expect(JSON.stringify(fixture.server.messages('C1'))).toContain('everything except this line');
  });

  test('retries after the delay that a rate limit specifies', async () => {
    const fixture = await start();
    fixture.server.fail('chat.postMessage', { kind: 'rate-limited', retryAfterSeconds: 7 });
    expect(await fixture.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({ kind: 'retry', afterMs: 7000 });
  });

  test('does not call a rate-limited method for any card until the delay has passed', async () => {
    const fixture = await start();
    const ts = await post(fixture);
    fixture.server.fail('chat.postMessage', { kind: 'rate-limited', retryAfterSeconds: 30 });
    const calls = fixture.server.world.calls.length;
    for (let card = 0; card < 8; card += 1) {
      expect(await fixture.chat.post(CHANNEL, CARD, `c${card}`)).toMatchObject({ kind: 'retry', afterMs: 30_000 });
    }
    expect(fixture.server.world.calls).toHaveLength(calls);
    expect(await fixture.chat.edit(CHANNEL, ts, CARD)).toMatchObject({ kind: 'delivered' });
  });

  test('retries after a server error', async () => {
    const fixture = await start();
    fixture.server.fail('chat.postMessage', { kind: 'status', status: 503 });
    expect(await fixture.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({ kind: 'retry' });
  });

  test('reports a post as blocked and names the variable to update when the token is rejected', async () => {
    const fixture = await start();
    fixture.server.revokeToken();
    expect(await fixture.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({
      kind: 'blocked',
      reason: expect.stringContaining('SLACK_BOT_TOKEN'),
    });
  });
});

describe('files', () => {
  const file = { name: 'timeline.md', mime: 'text/markdown', bytes: new TextEncoder().encode('# prod') };

  test('are uploaded to the thread of their card', async () => {
    const fixture = await start();
    await post(fixture, CHANNEL, { ...CARD, files: [file] });
    expect(JSON.stringify([...fixture.server.world.files.values()])).toContain('timeline.md');
    expect(fixture.server.violations).toEqual([]);
  });

  test('get an upload timeout that scales with their size, because each is sent in a single request', async () => {
    const timeoutSpy = vi.spyOn(AbortSignal, 'timeout');
    try {
      const fixture = await start();
      timeoutSpy.mockClear();
      await post(fixture, CHANNEL, { ...CARD, files: [{ ...file, bytes: new Uint8Array(4_000_000) }] });
      expect(Math.max(...timeoutSpy.mock.calls.map(([ms]) => ms))).toBeGreaterThan(60_000);
    } finally {
      timeoutSpy.mockRestore();
    }
  });

  test('are reported in the thread, with the missing scope, if they cannot be uploaded', async () => {
    const fixture = await start({ server: { scopes: ['commands', 'chat:write', 'app_mentions:read'] } });
    const ts = await post(fixture, CHANNEL, { ...CARD, files: [file] });
    const visibleText = fixture.server.messages('C1', { thread: ts });
    expect(JSON.stringify(visibleText)).toContain('files:write');
  });

  const visibleText = (fixture: SlackFixture, user: string, channel = 'C1'): string =>
    JSON.stringify(fixture.server.messages(channel, { user }));
  const listUploads = (fixture: SlackFixture) =>
    [...fixture.server.world.files.values()].map(({ name, shared }) => ({ name, shared }));
  const direct = (fixture: SlackFixture): string =>
    [...fixture.server.world.channels.values()].find(({ im }) => im)?.id ?? 'none';

  test('are sent as a direct message, with a note in the reply, if the reply is ephemeral', async () => {
    const fixture = await start();
    await post(fixture, { ...CHANNEL, user: 'U1' }, { ...CARD, files: [file] });
    expect(listUploads(fixture)).toMatchObject([{ name: 'timeline.md', shared: { channel: direct(fixture) } }]);
    expect(visibleText(fixture, 'U1')).toMatch(/`timeline\.md` is sent as a direct message .*only to you/);
    expect(visibleText(fixture, 'U2')).not.toContain('timeline.md');
    expect(fixture.server.violations).toEqual([]);
  });

  test('are sent once to the requester, who is named in the reply, if the bot is not in the channel', async () => {
    const fixture = await start();
    fixture.server.allowMentions('<@U1>');
    fixture.server.removeBot('C1');
    await sendCommand(fixture, 'U1');
    const image = { kind: 'image', alt: 'The timeline', file: 'timeline.md' } as const;
    await post(fixture, CHANNEL, { ...CARD, message: headingMessage('prod', { blocks: [image] }), files: [file] });
    expect(listUploads(fixture)).toMatchObject([{ name: 'timeline.md', shared: { channel: direct(fixture) } }]);
    expect(visibleText(fixture, 'U2')).toMatch(
      /`timeline\.md` is sent as a direct message to <@U1> .*not in this channel/,
    );
    expect(visibleText(fixture, 'U2')).not.toContain('in the thread');
    expect(fixture.server.violations).toEqual([]);
  });

  test('are reported as undelivered, with the reason and the next step, if the direct message fails', async () => {
    const fixture = await start();
    fixture.server.allowMentions('<@U1>');
    fixture.server.removeBot('C1');
    await sendCommand(fixture, 'U1');
    fixture.server.fail('chat.postMessage', { kind: 'error', error: 'not_in_channel' });
    fixture.server.fail('chat.postMessage', { kind: 'error', error: 'messages_tab_disabled' });
    await post(fixture, CHANNEL, { ...CARD, files: [file] });
    expect(listUploads(fixture)).toEqual([]);
    expect(visibleText(fixture, 'U1')).toMatch(/Could not send `timeline\.md` .*Direct messages are disabled/);
    expect(visibleText(fixture, 'U1')).toContain('/invite @lockstep');
    expect(visibleText(fixture, 'U1')).toContain('console on the Lockstep host');
    expect(visibleText(fixture, 'U2')).not.toContain('Could not send');
  });

  test('are shared in the thread of a reply that fell back to a direct message', async () => {
    const fixture = await start();
    fixture.server.removeBot('C1');
    await post(fixture, { ...CHANNEL, user: 'U1' }, { ...CARD, files: [file] });
    expect(listUploads(fixture)).toMatchObject([{ shared: { channel: direct(fixture), thread: expect.any(String) } }]);
    expect(visibleText(fixture, 'U1', direct(fixture))).toContain('prod: healthy');
  });
});

test('sends a listing as a table block, and as one text table if Slack rejects that', async () => {
  const fixture = await start();
  const blocks = [heading('Members'), table(['Name', 'Address', 'State'], [['m1', '10.0.0.1', 'online']], [0, 2])];
  const listing = { message: buildMessage('Members', 'good', blocks), data: null };
  await post(fixture, CHANNEL, listing, 'n1');
  fixture.server.fail('chat.postMessage', { kind: 'error', error: 'invalid_blocks' });
  await post(fixture, CHANNEL, listing, 'n2');
  expect(fixture.server.messages('C1').map((each) => each.blocks[1])).toMatchObject([
    {
      type: 'table',
      rows: [
        [{ text: 'Name' }, { text: 'State' }],
        [{ text: 'm1' }, { text: 'online' }],
      ],
    },
    { type: 'section', text: { text: '```\nName  State\nm1    online\n```' } },
  ]);
  expect(fixture.server.violations).toEqual([]);
});

describe('a line with a file in a thread', () => {
  const files = [{ name: 'report.html', mime: 'text/html', bytes: new TextEncoder().encode('<html></html>') }];
  const line = { message: buildMessage('Resolved', 'good', [textBlock('Resolved')]), data: null, files };
  const listTexts = ({ server }: SlackFixture, thread: string): readonly string[] =>
    server.messages('C1', { thread }).map((each) => each.text);

  test('is posted and uploaded once, even if the first response is lost', async () => {
    const fixture = await start();
    const thread = await post(fixture);
    fixture.server.fail('chat.postMessage', { kind: 'lost-answer' });
    expect(await fixture.chat.post({ ...CHANNEL, thread }, line, 'n2')).toMatchObject({ kind: 'retry' });
    await post(fixture, { ...CHANNEL, thread }, line, 'n2');
    await post(fixture, { ...CHANNEL, thread }, line, 'n2');
    expect(listTexts(fixture, thread).filter((each) => each.includes('Resolved'))).toHaveLength(1);
    expect([...fixture.server.world.files.values()]).toMatchObject([
      { name: 'report.html', shared: { channel: 'C1', thread } },
    ]);
    expect(fixture.server.violations).toEqual([]);
  });

  test("shows the file's caption as plain text with the upload", async () => {
    const fixture = await start();
    const thread = await post(fixture);
    const captioned = files.map((file) => ({ ...file, caption: 'Report for <!channel>' }));
    await post(fixture, { ...CHANNEL, thread }, { ...line, files: captioned }, 'n2');
    expect(listTexts(fixture, thread).at(-1)).toBe('Report for &lt;!channel&gt;');
    expect(fixture.server.violations).toEqual([]);
  });

  test('is not posted again after a failed upload, which the thread reports', async () => {
    const fixture = await start();
    const thread = await post(fixture);
    fixture.server.fail('upload', { kind: 'status', status: 503 });
    await post(fixture, { ...CHANNEL, thread }, line, 'n2');
    await post(fixture, { ...CHANNEL, thread }, line, 'n2');
    expect(listTexts(fixture, thread)).toEqual([
      '🟢 Resolved',
      expect.stringContaining('Could not send `report.html`'),
    ]);
  });
});
