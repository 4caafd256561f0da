/**
 * Tests the adapter with the real Slack SDK against the strict fake server: user actions reach the app, and replies
 * reach the users.
 */
import { afterEach, describe, expect, test } from 'vitest';
import type { Inbound } from '../../../src/app/inbound/inbound.ts';
import { SHORTCUT_CALLBACK_ID } from '../../../src/adapters/slack/registration.ts';
import { homeMessage } from '../../../src/chat/views/home.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { freePort, HOME, headingMessage, startSlackFixture, type SlackFixture } from './support.ts';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

/** Runs the trigger function and returns the next event that the app receives. */
async function captureInbound(fixture: SlackFixture, trigger: () => unknown): Promise<Inbound> {
  const next = new Promise<Inbound>((resolve) => {
    fixture.onInbound = (inbound) => {
      resolve(inbound);
      return Promise.resolve();
    };
  });
  trigger();
  return next;
}

async function postCard(fixture: SlackFixture, overrides: Parameters<typeof headingMessage>[1] = {}): Promise<string> {
  const address = { platform: 'slack', channel: 'C1', user: null, thread: null } as const;
  const delivery = await fixture.chat.post(
    address,
    { message: headingMessage('a card', overrides), data: null },
    `n${Math.random()}`,
  );
  if (delivery.kind !== 'delivered') throw new Error(delivery.reason);
  return delivery.externalId;
}

const BUTTON = { style: 'plain', token: 't-1', confirm: null } as const;

describe.each(['socket', 'http'] as const)('in %s mode', (mode) => {
  const start = async (): Promise<SlackFixture> => startSlackFixture(cleanup, { mode, port: await freePort() });

  test('passes a command to the app with its user and channel', async () => {
    const fixture = await start();
    const inbound = await captureInbound(fixture, () => fixture.server.command('U1', 'C1', 'status prod'));
    expect(inbound.person).toMatchObject({ platform: 'slack', id: 'U1', displayName: 'ada', groups: [] });
    expect(inbound.address).toEqual({ platform: 'slack', channel: 'C1', user: null, thread: null });
    expect(inbound.body).toEqual({ kind: 'line', text: 'status prod' });
    expect(fixture.server.violations).toEqual([]);
  });

  test("passes a button token to the app after Slack's native confirmation dialog", async () => {
    const fixture = await start();
    const ts = await postCard(fixture, {
      actions: [{ ...BUTTON, label: 'Approve', style: 'danger', confirm: { title: 'Really?', text: 'Stops m1.' } }],
    });
    const inbound = await captureInbound(fixture, () => {
      const click = fixture.server.click('U2', { channel: 'C1', ts }, 'Approve', 'confirm');
      expect(JSON.stringify(click)).toContain('Really?');
    });
    expect(inbound.body).toMatchObject({ kind: 'press', token: 't-1' });
    expect(inbound.address.thread).toBeNull();
    expect(fixture.server.violations).toEqual([]);
  });

  test('addresses the reply to a mention to the thread that the mention is in', async () => {
    const fixture = await start();
    const root = await postCard(fixture);
    const inbound = await captureInbound(fixture, () => fixture.server.mention('U1', 'C1', 'status prod', root));
    expect(inbound.body).toEqual({ kind: 'line', text: 'status prod' });
    expect(inbound.address.thread).toBe(root);
  });
});

test.each([
  ['a wrong secret', { secret: 'another-secret' }],
  ['an old timestamp', { skewSeconds: -600 }],
])('rejects an HTTP request with %s before it reaches the app', async (_, change) => {
  const fixture = await startSlackFixture(cleanup, { mode: 'http', port: await freePort() });
  fixture.server.sign(change);
  const delivery = fixture.server.command('U1', 'C1', 'status prod');
  expect(await delivery.ack).toMatchObject({ kind: 'failed', reason: expect.stringContaining('401') });
  expect(fixture.inbounds).toEqual([]);
});

test('gives a redelivered event the same delivery ID', async () => {
  const fixture = await startSlackFixture(cleanup);
  fixture.server.deliverTimes(2);
  await new Promise<void>((resolve) => {
    fixture.onInbound = () => {
      if (fixture.inbounds.length === 2) resolve();
      return Promise.resolve();
    };
    fixture.server.command('U1', 'C1', 'status prod');
  });
  expect(new Set(fixture.inbounds.map(({ deliveryId }) => deliveryId)).size).toBe(1);
});

test('opens the form of a command once and passes the submitted fields to the app', async () => {
  const fixture = await startSlackFixture(cleanup);
  fixture.server.deliverTimes(2);
  fixture.server.command('U1', 'C1', 'recover');
  await fixture.server.until(() => fixture.server.world.views.length > 0);
  const inbound = await captureInbound(fixture, () =>
    fixture.server.submitView('U1', { Cluster: 'prod', Strategy: 'two', Reason: 'the "big" one --now' }),
  );
  expect(inbound.body).toEqual({
    kind: 'fields',
    command: 'recover',
    fields: { cluster: 'prod', strategy: 'two', reason: 'the "big" one --now' },
  });
  expect(fixture.server.world.views).toHaveLength(1);
  expect(inbound.address.channel).toBe('C1');
  expect(fixture.server.violations).toEqual([]);
});

test('opens a form for a button that prompts for text and passes the text with the token', async () => {
  const fixture = await startSlackFixture(cleanup);
  const ask = { title: 'Reject the plan', label: 'Why?', required: false };
  const ts = await postCard(fixture, { actions: [{ ...BUTTON, label: 'Reject', ask }] });
  fixture.server.click('U2', { channel: 'C1', ts }, 'Reject');
  await fixture.server.until(() => fixture.server.world.views.length > 0);
  const inbound = await captureInbound(fixture, () => fixture.server.submitView('U2', { 'Why?': 'not at night' }));
  expect(inbound.body).toEqual({ kind: 'press', token: 't-1', text: 'not at night' });
});

test('passes the target of the message shortcut to the app with its author and permalink', async () => {
  const fixture = await startSlackFixture(cleanup);
  const said = fixture.server.say('U2', 'C1', 'm1 is &lt;slow&gt;');
  const inbound = await captureInbound(fixture, () => fixture.server.shortcut('U1', said, SHORTCUT_CALLBACK_ID));
  expect(inbound.body).toMatchObject({ kind: 'note', note: { text: 'm1 is <slow>', author: 'ben' } });
  expect(inbound.address.thread).toBe(said.ts);
  expect(JSON.stringify(inbound.body)).toContain('https://');
});

test('publishes the Home tab when a user opens it', async () => {
  const fixture = await startSlackFixture(cleanup);
  fixture.server.openHome('U1');
  await fixture.server.until(() => fixture.server.world.views.length > 0);
  expect(JSON.stringify(fixture.server.world.views)).toContain('prod: healthy');
  expect(fixture.server.violations).toEqual([]);
});

test('addresses the reply to a Home tab button to the user directly and refreshes the tab', async () => {
  const button = { ...BUTTON, label: 'Approve' };
  const fixture = await startSlackFixture(cleanup, { home: { ...HOME, actions: [button] } });
  fixture.server.addChannel('D1', 'directmessage', ['U1']);
  fixture.server.openHome('U1');
  await fixture.server.until(() => fixture.server.world.calls.some(({ method }) => method === 'views.publish'));
  const inbound = await captureInbound(fixture, () => fixture.server.clickHome('U1', 'Approve'));
  expect(inbound.body).toMatchObject({ kind: 'press', token: 't-1' });
  expect(inbound.address).toMatchObject({ channel: 'U1', thread: null });
  const published = (): number => fixture.server.world.calls.filter(({ method }) => method === 'views.publish').length;
  await fixture.server.until(() => published() === 2);
});

test('aborts the detached signal of a received command when the adapter stops', async () => {
  const fixture = await startSlackFixture(cleanup);
  const inbound = await captureInbound(fixture, () => fixture.server.command('U1', 'C1', 'status prod'));
  expect(inbound.detached.aborted).toBe(false);
  await fixture.chat.stop();
  expect(inbound.detached.aborted).toBe(true);
});

test('reconnects after a dropped socket and receives the next command', async () => {
  const fixture = await startSlackFixture(cleanup);
  for (let round = 0; round < 3; round += 1) {
    fixture.server.sockets.drop();
    await fixture.server.until(() => fixture.server.sockets.count() === 1);
    const inbound = await captureInbound(fixture, () => fixture.server.command('U1', 'C1', `status ${round}`));
    expect(inbound.body).toEqual({ kind: 'line', text: `status ${round}` });
  }
});

test('opens a form without waiting for a slow user group lookup, because Slack allows only 3 s', async () => {
  const clusters = [aCluster({ roles: { viewers: ['slack:group:S1'] } })];
  const fixture = await startSlackFixture(cleanup, { clusters });
  let releaseLookup: () => void = () => undefined;
  const until = new Promise<void>((resolve) => {
    releaseLookup = resolve;
  });
  fixture.server.fail('usergroups.users.list', { kind: 'slow', until }, 100);
  fixture.server.command('U1', 'C1', 'recover');
  await fixture.server.until(() => fixture.server.world.views.length === 1);
  releaseLookup();
});

test('marks users from another workspace as guests for every type of event', async () => {
  const fixture = await startSlackFixture(cleanup);
  fixture.server.addUser('U9', 'mallory', 'T9OTHER');
  const ts = await postCard(fixture, { actions: [{ ...BUTTON, label: 'Approve' }] });
  const said = fixture.server.say('U9', 'C1', 'it is slow');
  for (const trigger of [
    (userId: string) => fixture.server.command(userId, 'C1', 'status prod'),
    (userId: string) => fixture.server.mention(userId, 'C1', 'status prod'),
    (userId: string) => fixture.server.click(userId, { channel: 'C1', ts }, 'Approve'),
    (userId: string) => fixture.server.shortcut(userId, said, SHORTCUT_CALLBACK_ID),
  ]) {
    expect((await captureInbound(fixture, () => trigger('U9'))).person.isGuest).toBe(true);
    expect((await captureInbound(fixture, () => trigger('U1'))).person.isGuest).toBeUndefined();
  }
});

test('logs an error with the next step when the app is uninstalled from the workspace', async () => {
  const fixture = await startSlackFixture(cleanup);
  await fixture.server.uninstall().ack;
  expect(fixture.lines.at(-1)).toMatchObject({
    level: 'error',
    fields: { next: expect.stringContaining('Reinstall the app') },
  });
});

test('shows a Home tab with 30 clusters and their findings without truncation', async () => {
  const clusters = Array.from({ length: 30 }, (_, at) => ({
    name: `cluster-${at}`,
    description: null,
    memory: { at: 0, states: { m1: 'serving', m2: at % 2 === 0 ? 'serving' : 'crash-looping' } },
    titles: [`finding one of ${at}, ${'which takes a few words more '.repeat(3)}`, `finding two of ${at}`],
  }));
  const fixture = await startSlackFixture(cleanup, {
    home: homeMessage({ now: 60_000, clusters, incidents: [], runs: [] }),
  });
  fixture.server.openHome('U1');
  await fixture.server.until(() => fixture.server.world.views.length > 0);
  const shown = JSON.stringify(fixture.server.world.views[0]?.view);
  for (const { name, titles } of clusters) {
    for (const expectedText of [name, ...titles]) expect(shown).toContain(expectedText.trim());
  }
  expect(shown).not.toContain('Not shown here');
  expect(shown.indexOf('cluster-29')).toBeLessThan(shown.indexOf('cluster-0*'));
  expect(fixture.server.violations).toEqual([]);
});

test('shows the reason for a denied click in the channel and repeats it in a direct message', async () => {
  const fixture = await startSlackFixture(cleanup);
  const ts = await postCard(fixture, { actions: [{ ...BUTTON, label: 'Approve' }] });
  const refusal = { kind: 'refusal', cluster: 'prod', reasons: [], next: 'ask Ben' } as const;
  const said: string[] = [];
  fixture.onInbound = async ({ address, person, body }) => {
    const rendered = { message: headingMessage(`refused after a ${body.kind}`), data: refusal as never };
    said.push((await fixture.chat.post({ ...address, user: person.id }, rendered, body.kind)).kind);
    fixture.server.world.signal.changed();
  };
  fixture.server.click('U1', { channel: 'C1', ts }, 'Approve');
  await fixture.server.until(() => said.length === 1);
  fixture.server.command('U1', 'C1', 'approve');
  await fixture.server.until(() => said.length === 2);
  const texts = (channel: string): readonly string[] => fixture.server.messages(channel).map(({ text }) => text);
  expect(texts('C1').slice(1)).toEqual(['🔵 refused after a press', '🔵 refused after a line']);
  const direct = [...fixture.server.world.channels.values()].find(({ im }) => im);
  expect(texts(direct?.id ?? '')).toEqual(['🔵 refused after a press']);
});
