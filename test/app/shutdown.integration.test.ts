/** The answers to commands, buttons and forms when Lockstep shuts down while the members do not respond. */
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { withInterruptibleWaits } from '../../src/app/context/interruption.ts';
import { createInbound, type Inbound } from '../../src/app/inbound/inbound.ts';
import { createShutdown } from '../../src/app/inbound/shutdown.ts';
import { requireClusterName } from '../../src/domain/common/ids.ts';
import { SHUTDOWN_TEXT } from '../../src/messages/answers/inbound.ts';
import type { Address, DeliveryResult, RenderedMessage } from '../../src/ports/chat.ts';
import { anOpenRequest } from '../support/contract/store-incidents.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createWorld } from './world.ts';

const NOT_DONE = SHUTDOWN_TEXT.notDone.text;
const UNFINISHED = SHUTDOWN_TEXT.unfinished.text;
const CARD_POLL_MS = 250;
const hang = (): Promise<never> => new Promise(() => undefined);

function setUp() {
  const roles = { viewers: ['*'], operators: ['*'], approvers: ['slack:U1'] };
  const people = [['console:alice', 'slack:U2']];
  const channels = { slack: 'C1', discord: null };
  const clusters = [
    { ...aCluster({ roles }), channels, people },
    { ...aCluster({ roles }), channels, name: requireClusterName('edge') },
  ];
  const world = createWorld({ observation: downgradedAll(), clusters });
  onTestFinished(() => world.close());
  const shown = new Map<string, string>();
  const deliver = vi.fn(
    async (_address: Address, { message }: RenderedMessage, id: string): Promise<DeliveryResult> => {
      shown.set(id, message.summary);
      return { kind: 'delivered', externalId: id };
    },
  );
  const chat = { platform: 'slack', post: deliver, edit: (address, id, rendered) => deliver(address, rendered, id) };
  const reader = { instances: hang, warnings: hang, operations: hang, log: hang };
  const runs = { ...world.deps.runs, settled: hang };
  // Without an outbox, a command polls for its card in vain.
  const timers = {
    sleep: (ms, signal) => (ms === CARD_POLL_MS ? Promise.resolve('elapsed') : world.deps.timers.sleep(ms, signal)),
  };
  const deps = { ...world.deps, reader, runs, timers, chats: new Map([['slack', chat]]) };
  const shutdown = createShutdown(deps.timers);
  const handle = createInbound(withInterruptibleWaits(deps, shutdown.begun), COMMANDS, shutdown);
  const send = (body: Inbound['body'] | string, deliveryId = deps.ids.messageId()) =>
    handle({
      deliveryId,
      person: { platform: 'slack', id: 'U1', displayName: 'ada', groups: [], osUser: null },
      address: { platform: 'slack', channel: 'C1', user: null, thread: null },
      body: typeof body === 'string' ? { kind: 'line', text: body } : body,
      detached: new AbortController().signal,
    });
  /** Sends the line, and shuts down once it waits. No timer fires, so a command that is not interrupted hangs. */
  async function interrupt(line: string): Promise<void> {
    const handled = send(line);
    await setImmediate();
    await Promise.all([shutdown.begin(), handled]);
  }
  return { world, shutdown, deliver, send, interrupt, listAnswers: () => [...shown.values()] };
}

const EXAMPLES = [...COMMANDS.flatMap(({ examples }) => examples), 'incident resolve'];

test.each(EXAMPLES)('"%s" is answered, and is to be entered again only if it has changed nothing', async (line) => {
  const { world, interrupt, listAnswers } = setUp();
  if (!line.startsWith('incident open')) await world.deps.store.openIncident(anOpenRequest());
  world.beforeProbe = hang;
  const head = world.store.timelineHead();
  await interrupt(line);
  const hasChanged = world.store.timelineHead()?.hash !== head?.hash;
  expect(listAnswers().length).toBeGreaterThan(0);
  expect(listAnswers()).not.toContain(UNFINISHED);
  expect(hasChanged && listAnswers().includes(NOT_DONE)).toBe(false);
  expect(world.errors).toEqual([]);
});

test('a request whose plan is stored is not to be entered again, although it still reads a log', async () => {
  const { world, interrupt, listAnswers } = setUp();
  await interrupt('recover prod');
  expect(world.store.listRuns({})).toMatchObject([{ state: 'awaiting-approval' }]);
  expect(listAnswers()).toEqual([expect.stringContaining('awaiting approval')]);
});

test('an approval that waits for its run is confirmed, and does not hold up the shutdown', async () => {
  const { world, interrupt, listAnswers } = setUp();
  await world.type('alice', 'recover prod');
  await interrupt('approve');
  expect(world.store.listRuns({})).toMatchObject([{ state: 'approved' }]);
  expect(listAnswers()).toEqual([expect.stringContaining('Approved')]);
});

test('a progress card says that its command was interrupted', async () => {
  const { world, send, shutdown, listAnswers } = setUp();
  world.beforeProbe = hang;
  const handled = send('status prod');
  await setImmediate();
  world.wakeAll();
  await setImmediate();
  expect(listAnswers()).toEqual([expect.stringContaining('probing')]);
  await Promise.all([shutdown.begin(), handled]);
  expect(listAnswers()).toEqual([SHUTDOWN_TEXT.progress, NOT_DONE]);
});

test.each<Inbound['body']>([
  { kind: 'line', text: 'incident open prod "power loss"' },
  { kind: 'fields', command: 'recover', fields: { cluster: 'prod' } },
  { kind: 'press', token: 'approve' },
  { kind: 'note', note: { text: 'The rack was moved.', author: 'ben', permalink: null, writtenAt: 0 } },
  { kind: 'form', token: 'report', values: { summary: 'A strip tripped.' } },
])('a $kind that arrives during the shutdown is refused', async (body) => {
  const { world, send, shutdown, listAnswers } = setUp();
  await shutdown.begin();
  await send(body);
  // The text of a form is returned to its author.
  expect(listAnswers()).toEqual(body.kind === 'form' ? [NOT_DONE, expect.stringContaining('not saved')] : [NOT_DONE]);
  expect(world.store.timelineHead()).toBeNull();
});

test('an event that was handled before the shutdown is not refused when it is delivered again', async () => {
  const { send, shutdown, listAnswers } = setUp();
  await send('watch off prod', 'twice');
  await shutdown.begin();
  expect(await send('watch off prod', 'twice')).toMatchObject({ kind: 'duplicate' });
  expect(listAnswers()).not.toContain(NOT_DONE);
});

test('a reply that waits out the rate limit of its channel is sent privately', async () => {
  const { deliver, interrupt, listAnswers } = setUp();
  deliver.mockResolvedValueOnce({ kind: 'retry', afterMs: 30_000, reason: 'rate limit', isRateLimit: true });
  await interrupt('watch off prod');
  expect(listAnswers()).toEqual([expect.stringContaining('turned monitoring off')]);
  expect(deliver.mock.lastCall[0].user).toBe('U1');
});

test('the shutdown gives up on a command that hangs elsewhere, and says that it may have taken effect', async () => {
  const { world, deliver, send, shutdown, listAnswers } = setUp();
  deliver.mockImplementationOnce(hang);
  const handled = send('watch off prod');
  await setImmediate();
  const begun = shutdown.begin();
  world.wakeAll();
  await Promise.all([begun, handled]);
  expect(listAnswers()).toEqual([UNFINISHED]);
});
