/** Posting, editing and every other way to tell people, over the strict server. */
import { webApi } from '@slack/bolt';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { toDeliveryFailure } from '../../../src/adapters/slack/errors.ts';
import { ERROR_RULES } from '../../../src/adapters/slack/refusals.ts';
import type { Address, RenderedMessage } from '../../../src/ports/chat.ts';
import { SLACK_CODES } from '../../support/slack/codes.ts';
import { say, startTalk, type Talk, type TalkOptions } from './support.ts';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

const CHANNEL: Address = { platform: 'slack', channel: 'C1', user: null, thread: null };
const CARD: RenderedMessage = { message: say('prod: in step', { tone: 'good' }), data: null };

function start(options: TalkOptions = {}): Promise<Talk> {
  return startTalk(cleanup, options);
}

async function post(talk: Talk, address = CHANNEL, rendered = CARD, nonce = 'n1'): Promise<string> {
  const delivery = await talk.chat.post(address, rendered, nonce);
  if (delivery.kind !== 'delivered') throw new Error(`${delivery.kind}: ${delivery.reason}`);
  return delivery.externalId;
}

/** Types a command, so that there is a response_url to answer to. */
async function typed(talk: Talk, user: string): Promise<void> {
  const next = new Promise<void>((resolve) => {
    talk.onInbound = () => {
      resolve();
      return Promise.resolve();
    };
  });
  talk.server.command(user, 'C1', 'status prod');
  await next;
}

test('a card is posted, edited in place, and posted once for a nonce', async () => {
  const talk = await start();
  const ts = await post(talk);
  expect(await talk.chat.edit(CHANNEL, ts, { message: say('prod: recovering'), data: null })).toEqual({
    kind: 'delivered',
    externalId: ts,
  });
  expect(await post(talk)).toBe(ts);
  expect(talk.server.messages('C1')).toHaveLength(1);
  expect(talk.server.violations).toEqual([]);
});

test('a card whose answer was lost on the way is posted once, and says what it says by then', async () => {
  const talk = await start();
  talk.server.fail('chat.postMessage', { kind: 'lost-answer' });
  const waiting: RenderedMessage = { message: say('prod waits for approval'), data: null };
  expect(await talk.chat.post(CHANNEL, waiting, 'n1')).toMatchObject({ kind: 'retry' });
  const ts = await post(talk, CHANNEL, CARD, 'n1');
  expect(talk.server.messages('C1')).toMatchObject([{ ts, text: '🟢 prod: in step' }]);
  const edits = () => talk.server.world.calls.filter(({ method }) => method === 'chat.update').length;
  expect(edits()).toBe(1);
  await post(talk, CHANNEL, CARD, 'n2');
  expect([talk.server.messages('C1').length, edits()]).toEqual([2, 1]);
});

test('a card that somebody deleted before its post was tried again is posted anew', async () => {
  const talk = await start();
  talk.server.fail('chat.postMessage', { kind: 'lost-answer' });
  await talk.chat.post(CHANNEL, CARD, 'n1');
  talk.server.deleteMessage({ channel: 'C1', ts: talk.server.messages('C1')[0]?.ts ?? '' });
  const ts = await post(talk);
  expect(talk.server.messages('C1')).toMatchObject([{ ts }]);
});

test('a card calls exactly those that it is told to, and an edit calls nobody', async () => {
  const talk = await start();
  const rendered = { ...CARD, calls: ['slack:group:S1', 'slack:U2', 'discord:8'] };
  const ts = await post(talk, CHANNEL, rendered);
  const shown = () => JSON.stringify(talk.server.messages('C1')[0]?.blocks);
  expect(shown()).toContain('"<!subteam^S1> <@U2>"');
  await talk.chat.edit(CHANNEL, ts, rendered);
  expect(shown()).not.toContain('<!subteam');
});

test('an answer for one person is seen by that person alone', async () => {
  const talk = await start();
  await post(talk, { ...CHANNEL, user: 'U1' });
  expect(talk.server.messages('C1', { user: 'U2' })).toEqual([]);
  expect(talk.server.messages('C1', { user: 'U1' })).toHaveLength(1);
});

test('an answer for one person stands in a thread only where the person was seen in it, since Slack shows it nowhere else', async () => {
  const talk = await start();
  const root = await post(talk);
  const privately = { ...CHANNEL, user: 'U1', thread: root };
  const places = (): unknown => talk.server.messages('C1', { user: 'U1' }).map(({ thread }) => thread);
  await post(talk, privately, CARD, 'n2');
  talk.server.say('U2', 'C1', 'look here', root);
  const heard = new Promise<void>((resolve) => {
    talk.onInbound = () => Promise.resolve(resolve());
  });
  talk.server.mention('U1', 'C1', 'approve', root);
  await heard;
  await post(talk, privately, CARD, 'n3');
  expect(places()).toEqual([null, null, root, root, root]);
  expect(talk.server.violations).toEqual([]);
});

test('where the bot is not a member, the command itself is answered, and says how to invite the bot', async () => {
  const talk = await start();
  talk.server.removeBot('C1');
  await typed(talk, 'U1');
  await post(talk);
  const [message] = talk.server.messages('C1');
  expect(JSON.stringify(message)).toContain('/invite @lockstep');
  expect(talk.server.violations).toEqual([]);
});

test('a private answer reaches its person where the bot is not a member', async () => {
  const talk = await start();
  talk.server.removeBot('C1');
  await typed(talk, 'U1');
  await post(talk, { ...CHANNEL, user: 'U1' });
  expect(talk.server.messages('C1', { user: 'U1' })).toHaveLength(1);
  expect(talk.server.messages('C1', { user: 'U2' })).toHaveLength(0);
});

test('without another way, a channel where the bot may not write waits for an invitation, and says so', async () => {
  const talk = await start();
  talk.server.removeBot('C1');
  const delivery = await talk.chat.post(CHANNEL, CARD, 'n1');
  expect(delivery).toMatchObject({ kind: 'blocked', reason: expect.stringContaining('/invite') });
  talk.server.invite('C1');
  expect(await talk.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({ kind: 'delivered' });
});

test('where the bot is not a member no use of the command’s own answer goes to progress, and the last words come directly', async () => {
  const talk = await start();
  talk.server.allowMentions('<#C1>');
  talk.server.removeBot('C1');
  await typed(talk, 'U1');
  const progress: RenderedMessage = { message: say('prod: asking 8 members…'), data: null, interim: true };
  for (const nonce of ['p1', 'p2'])
    expect(await talk.chat.post(CHANNEL, progress, nonce)).toMatchObject({ kind: 'blocked' });
  for (let at = 1; at <= 6; at += 1) await post(talk, CHANNEL, { message: say(`answer ${at}`), data: null }, `a${at}`);
  expect(talk.server.messages('C1').map(({ text }) => text)).toEqual([1, 2, 3, 4, 5].map((at) => `🔵 answer ${at}`));
  const [direct] = [...talk.server.world.channels.values()].filter(({ im }) => im);
  expect(JSON.stringify(talk.server.messages(direct?.id ?? ''))).toMatch(/answer 6.*can’t write in <#C1>/);
  expect(talk.server.violations).toEqual([]);
});

test('an answer that came through the command becomes a card of the channel once the bot is invited', async () => {
  const talk = await start();
  talk.server.removeBot('C1');
  await typed(talk, 'U1');
  const once = await post(talk);
  const running: RenderedMessage = { ...CARD, interim: true };
  expect(await talk.chat.edit(CHANNEL, once, running)).toMatchObject({ kind: 'blocked' });
  talk.server.invite('C1');
  const edited = await talk.chat.edit(CHANNEL, once, running);
  const ts = edited.kind === 'delivered' ? edited.externalId : '';
  expect(await talk.chat.edit(CHANNEL, ts, CARD)).toEqual(edited);
  expect(talk.server.messages('C1')).toHaveLength(2);
});

test('an answer through the command stands in the thread that it was asked in', async () => {
  const talk = await start();
  const root = await post(talk);
  talk.server.removeBot('C1');
  await typed(talk, 'U1');
  await post(talk, { ...CHANNEL, thread: root }, CARD, 'n2');
  expect(talk.server.messages('C1', { thread: root })).toHaveLength(1);
});

test.each(['thread_not_found', 'restricted_action_non_threadable_channel', 'restricted_action_thread_locked'])(
  'a card whose thread takes nothing (%s) goes to the channel',
  async (error) => {
    const talk = await start();
    talk.server.fail('chat.postMessage', { kind: 'error', error });
    const ts = await post(talk, { ...CHANNEL, thread: '1.1' });
    expect(talk.server.message({ channel: 'C1', ts })?.thread ?? null).toBeNull();
  },
);

test('a reply to a deleted message stands in the channel, and its files below it', async () => {
  const talk = await start();
  const root = await post(talk);
  talk.server.deleteMessage({ channel: 'C1', ts: root });
  const files = [{ name: 'timeline.md', mime: 'text/markdown', bytes: new Uint8Array(3) }];
  const ts = await post(talk, { ...CHANNEL, thread: root }, { ...CARD, files }, 'n2');
  expect([...talk.server.world.files.values()]).toMatchObject([{ shared: { channel: 'C1', thread: ts } }]);
  expect(talk.lines.map(({ message }) => message)).toContain('a thread is gone; its message stands in the channel');
});

test('a card has an address for browsers', async () => {
  const talk = await start();
  expect(await talk.chat.linkTo?.(CHANNEL, await post(talk))).toMatch(/^https:.*\/archives\/C1\/p\d+$/);
});

test('an edit of a deleted message is gone', async () => {
  const talk = await start();
  const ts = await post(talk);
  talk.server.deleteMessage({ channel: 'C1', ts });
  expect(await talk.chat.edit(CHANNEL, ts, CARD)).toMatchObject({ kind: 'gone', reason: 'The message was deleted.' });
});

test('whatever Slack refuses in a channel, whoever asked there is told, with the reason', async () => {
  const talk = await start();
  const codes = [...new Set([...(SLACK_CODES['chat.postMessage'] ?? []), 'a_new_word'])];
  for (const [at, error] of codes.entries()) {
    const { reason } = toDeliveryFailure(new webApi.WebAPIPlatformError({ ok: false, error }));
    await typed(talk, 'U1');
    talk.server.fail('chat.postMessage', { kind: 'error', error }, 3);
    const before = talk.server.messages('C1').length;
    const delivery = await talk.chat.post(CHANNEL, CARD, `n${at}`);
    talk.server.fail('chat.postMessage', { kind: 'error', error }, 0);
    if (ERROR_RULES.get(error)?.kind === 'retry') {
      expect(delivery, error).toMatchObject({ kind: 'retry' });
    } else {
      expect(delivery, error).toMatchObject({ kind: 'delivered' });
      const [told] = talk.server.messages('C1').slice(before);
      const words = JSON.stringify(told?.blocks);
      const isAbsent = error === 'not_in_channel' || error === 'channel_not_found';
      expect(words, error).toContain(isAbsent ? '/invite @lockstep' : reason.slice(0, 15));
    }
  }
});

describe('what Slack answers', () => {
  test('a refused form is sent smaller', async () => {
    const talk = await start();
    talk.server.fail('chat.postMessage', { kind: 'error', error: 'invalid_blocks' }, 2);
    await post(talk);
    expect(JSON.stringify(talk.server.messages('C1'))).toContain('everything but this line');
  });

  test('a rate limit is tried again when Slack says', async () => {
    const talk = await start();
    talk.server.fail('chat.postMessage', { kind: 'rate-limited', retryAfterSeconds: 7 });
    expect(await talk.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({ kind: 'retry', afterMs: 7000 });
  });

  test('a method that Slack wants left alone is not called meanwhile, for whatever card', async () => {
    const talk = await start();
    const ts = await post(talk);
    talk.server.fail('chat.postMessage', { kind: 'rate-limited', retryAfterSeconds: 30 });
    const calls = talk.server.world.calls.length;
    for (let card = 0; card < 8; card += 1) {
      expect(await talk.chat.post(CHANNEL, CARD, `c${card}`)).toMatchObject({ kind: 'retry', afterMs: 30_000 });
    }
    expect(talk.server.world.calls).toHaveLength(calls);
    expect(await talk.chat.edit(CHANNEL, ts, CARD)).toMatchObject({ kind: 'delivered' });
  });

  test('a server error is tried again', async () => {
    const talk = await start();
    talk.server.fail('chat.postMessage', { kind: 'status', status: 503 });
    expect(await talk.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({ kind: 'retry' });
  });

  test('a refused token waits for another one, and names where to get it', async () => {
    const talk = await start();
    talk.server.revokeToken();
    expect(await talk.chat.post(CHANNEL, CARD, 'n1')).toMatchObject({
      kind: 'blocked',
      reason: expect.stringContaining('SLACK_BOT_TOKEN'),
    });
  });
});

describe('files', () => {
  const file = { name: 'timeline.md', mime: 'text/markdown', bytes: new TextEncoder().encode('# prod') };

  test('go into the thread of their card', async () => {
    const talk = await start();
    await post(talk, CHANNEL, { ...CARD, files: [file] });
    expect(JSON.stringify([...talk.server.world.files.values()])).toContain('timeline.md');
    expect(talk.server.violations).toEqual([]);
  });

  test('have time by their size: one request brings all of it', async () => {
    const limits = vi.spyOn(AbortSignal, 'timeout');
    try {
      const talk = await start();
      limits.mockClear();
      await post(talk, CHANNEL, { ...CARD, files: [{ ...file, bytes: new Uint8Array(4_000_000) }] });
      expect(Math.max(...limits.mock.calls.map(([ms]) => ms))).toBeGreaterThan(60_000);
    } finally {
      limits.mockRestore();
    }
  });

  test('that can’t be sent are named in the thread, with the scope', async () => {
    const talk = await start({ server: { scopes: ['commands', 'chat:write', 'app_mentions:read'] } });
    const ts = await post(talk, CHANNEL, { ...CARD, files: [file] });
    const said = talk.server.messages('C1', { thread: ts });
    expect(JSON.stringify(said)).toContain('files:write');
  });

  const said = (talk: Talk, user: string, channel = 'C1'): string =>
    JSON.stringify(talk.server.messages(channel, { user }));
  const given = (talk: Talk) => [...talk.server.world.files.values()].map(({ name, shared }) => ({ name, shared }));
  const direct = (talk: Talk): string => [...talk.server.world.channels.values()].find(({ im }) => im)?.id ?? 'none';

  test('of an answer for one person come as a direct message, and the answer says so', async () => {
    const talk = await start();
    await post(talk, { ...CHANNEL, user: 'U1' }, { ...CARD, files: [file] });
    expect(given(talk)).toMatchObject([{ name: 'timeline.md', shared: { channel: direct(talk) } }]);
    expect(said(talk, 'U1')).toContain('`timeline.md` comes as a direct message, since only you see this answer.');
    expect(said(talk, 'U2')).not.toContain('timeline.md');
    expect(talk.server.violations).toEqual([]);
  });

  test('where the bot is not a member come to whoever asked, once, and the answer says to whom', async () => {
    const talk = await start();
    talk.server.allowMentions('<@U1>');
    talk.server.removeBot('C1');
    await typed(talk, 'U1');
    const picture = { kind: 'image', alt: 'The timeline', file: 'timeline.md' } as const;
    await post(talk, CHANNEL, { ...CARD, message: say('prod', { blocks: [picture] }), files: [file] });
    expect(given(talk)).toMatchObject([{ name: 'timeline.md', shared: { channel: direct(talk) } }]);
    expect(said(talk, 'U2')).toContain(
      '`timeline.md` comes as a direct message to <@U1>, since the bot is not in this channel.',
    );
    expect(said(talk, 'U2')).not.toContain('in the thread');
    expect(talk.server.violations).toEqual([]);
  });

  test('that can’t come as a direct message are said to be missing, with the reason and the next step', async () => {
    const talk = await start();
    talk.server.allowMentions('<@U1>');
    talk.server.removeBot('C1');
    await typed(talk, 'U1');
    talk.server.fail('chat.postMessage', { kind: 'error', error: 'not_in_channel' });
    talk.server.fail('chat.postMessage', { kind: 'error', error: 'messages_tab_disabled' });
    await post(talk, CHANNEL, { ...CARD, files: [file] });
    expect(given(talk)).toEqual([]);
    expect(said(talk, 'U1')).toContain('Could not send `timeline.md` directly: Direct messages to the app are off');
    expect(said(talk, 'U1')).toContain('/invite @lockstep');
    expect(said(talk, 'U1')).toContain('console on Lockstep’s own host');
    expect(said(talk, 'U2')).not.toContain('Could not send');
  });

  test('of an answer that reaches its person in no other way than directly stand below it', async () => {
    const talk = await start();
    talk.server.removeBot('C1');
    await post(talk, { ...CHANNEL, user: 'U1' }, { ...CARD, files: [file] });
    expect(given(talk)).toMatchObject([{ shared: { channel: direct(talk), thread: expect.any(String) } }]);
    expect(said(talk, 'U1', direct(talk))).toContain('prod: in step');
  });
});
