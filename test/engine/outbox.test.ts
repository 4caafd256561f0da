import { anOpenRequest } from '../support/contract/store-incidents.ts';
import { describe, expect, test, vi } from 'vitest';
import { formatRunHeadline } from '../../src/messages/cards/run.ts';
import { createOutbox } from '../../src/outbox/outbox.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../src/ports/chat.ts';
import { type CardSubject, type Store, StoreError } from '../../src/ports/store.ts';
import { aCard, aDraft, anEntry, aRun, RUN_A } from '../support/contract/store-fixtures.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import { createFakeTime, type FakeTime } from '../support/system/fake-clock.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { textExplanation } from '../support/engine/explanation.ts';

interface ChatCall {
  readonly verb: 'post' | 'edit';
  readonly at: number;
  readonly thread: string | null;
  readonly text: string;
}

interface OutboxFixture {
  readonly store: Store;
  readonly time: FakeTime;
  readonly calls: ChatCall[];
  /** Queued responses of the chat platform. When the queue is empty, deliveries succeed. */
  readonly answers: DeliveryResult[];
  /** Hook that runs once, before the chat platform responds to the next call. */
  during: (() => Promise<void>) | null;
  readonly outbox: ReturnType<typeof createOutbox>;
}

async function createOutboxFixture(
  render?: (subject: CardSubject) => Promise<RenderedMessage | null>,
  draft = aDraft(),
): Promise<OutboxFixture> {
  const store = createMemoryStore();
  const time = createFakeTime(0);
  const calls: ChatCall[] = [];
  const answers: DeliveryResult[] = [];
  const answer = async (
    verb: ChatCall['verb'],
    thread: string | null,
    { message }: RenderedMessage,
    id: string,
  ): Promise<DeliveryResult> => {
    calls.push({ verb, at: time.clock.nowMs(), thread, text: message.summary });
    const before = fixture.during;
    fixture.during = null;
    await before?.();
    return answers.shift() ?? { kind: 'delivered', externalId: `x-${id}` };
  };
  const chat: ChatPort = {
    platform: 'console',
    post: (address: Address, rendered, nonce) => answer('post', address.thread, rendered, nonce),
    edit: (address, id, rendered) => answer('edit', address.thread, rendered, id.slice(2)),
  };
  const plain = async (subject: CardSubject): Promise<RenderedMessage> => {
    const run = subject.kind === 'run' ? store.findRun(subject.run) : null;
    const done = run?.steps.map(({ state }) => state).join(' ') ?? 'line';
    return {
      message: { summary: `${run?.state ?? 'entry'}: ${done}`, tone: 'info', blocks: [], actions: [] },
      data: null,
    };
  };
  const present = { render: render ?? plain };
  const { clock, timers } = time;
  const outbox = createOutbox({
    store,
    chats: new Map([['console', chat]]),
    present,
    clock,
    timers,
    log: SILENT_LOG,
    minEditMs: 2_000,
  });
  const fixture: OutboxFixture = { store, time, calls, answers, during: null, outbox };
  await store.draftRun(draft);
  return fixture;
}

async function startRun({ store }: OutboxFixture): Promise<void> {
  const record = { by: 'b', describedAs: 'b', at: 0, decision: 'approve', reason: null } as const;
  await store.decide({ run: RUN_A, record, required: 1, entries: [], tokenHash: null });
  await store.changeState({ run: RUN_A, from: ['approved'], to: 'running', at: 0, explanation: null, entries: [] });
}

const [M1, M2] = aRun().steps.map(({ member }) => member);
const intent = (member = M1!) => ({ run: RUN_A, step: aRun().steps[0]!.id, member, at: 0, entries: [] });

describe('the outbox', () => {
  test('posts a card once, edits it afterward, and is idle when nothing is pending', async () => {
    const fixture = await createOutboxFixture();
    await fixture.outbox.idle();
    await startRun(fixture);
    await fixture.outbox.idle();
    expect(fixture.calls.map(({ verb, text }) => [verb, text])).toEqual([
      ['post', 'awaiting-approval: pending pending'],
      ['edit', 'running: pending pending'],
    ]);
    expect(fixture.store.pendingCards()).toBe(0);
  });

  test('coalesces several changes into one edit and respects the minimum edit interval', async () => {
    const fixture = await createOutboxFixture();
    await startRun(fixture);
    await fixture.outbox.idle();
    const shown = fixture.calls.length;
    await fixture.store.recordIntent(intent());
    await fixture.store.recordIntent(intent(M2));
    await fixture.outbox.idle();
    expect(fixture.calls.slice(shown).map(({ text }) => text)).toEqual(['running: started started']);
    const [last, before] = [fixture.calls.at(-1)!, fixture.calls.at(-2)!];
    expect(last.at - before.at).toBeGreaterThanOrEqual(2_000);
  });

  test.each([
    ['immediately', { code: 'answer', status: 'done', values: {} }, 0],
    ['not early if someone only marked the step as done', { code: 'word', by: 'b' }, 2_000],
  ] as const)('says that LXD is back %s', async (_when, note, delayMs) => {
    const fixture = await createOutboxFixture();
    await startRun(fixture);
    for (const member of [M1, M2]) await fixture.store.recordIntent(intent(member));
    await fixture.outbox.idle();
    const at = fixture.time.clock.nowMs();
    for (const member of [M1, M2])
      await fixture.store.recordOutcome({ ...intent(member), state: 'done', note, output: null, exitCode: 0 });
    await fixture.outbox.idle();
    expect(fixture.calls.at(-1)).toMatchObject({ at: at + delayMs, text: 'running: done done' });
    expect(formatRunHeadline(fixture.store.findRun(RUN_A)).includes('LXD is back')).toBe(delayMs === 0);
  });

  test('delivers the outcome of a run immediately', async () => {
    const fixture = await createOutboxFixture();
    await startRun(fixture);
    await fixture.outbox.idle();
    const at = fixture.time.clock.nowMs();
    await fixture.store.changeState({
      run: RUN_A,
      from: ['running'],
      to: 'failed',
      at: 0,
      explanation: textExplanation('x'),
      entries: [],
    });
    await fixture.outbox.idle();
    expect(fixture.calls.at(-1)).toMatchObject({ at, text: 'failed: pending pending' });
  });

  test('sends another edit for changes made during a delivery', async () => {
    const fixture = await createOutboxFixture();
    fixture.during = () => startRun(fixture);
    await fixture.outbox.idle();
    expect(fixture.calls.map(({ text }) => text)).toEqual([
      'awaiting-approval: pending pending',
      'running: pending pending',
    ]);
  });

  test('posts thread replies only after their parent card is delivered', async () => {
    const fixture = await createOutboxFixture();
    const [entry] = await fixture.store.appendTimeline([anEntry('line', { run: RUN_A })], 0);
    const subject = { kind: 'timeline-entry', sequence: entry!.sequence } as const;
    const address = { platform: 'console', channel: 'here', user: null, thread: null } as const;
    await fixture.store.addCard({ id: 'line', subject, address, parent: `card-of-${RUN_A}` });
    fixture.answers.push({ kind: 'retry', afterMs: 5_000, reason: '429' });
    await fixture.outbox.idle();
    expect(fixture.calls.map(({ verb, thread }) => [verb, thread])).toEqual([
      ['post', null],
      ['post', null],
      ['post', `x-card-of-${RUN_A}`],
    ]);
  });

  test('posts replies in the thread that contains their parent card', async () => {
    const fixture = await createOutboxFixture();
    const [entry] = await fixture.store.appendTimeline([anEntry('line', { run: RUN_A })], 0);
    const address = { platform: 'console', channel: 'here', user: null, thread: 'incident' } as const;
    await fixture.store.addCard({ id: 'root', subject: { kind: 'run', run: RUN_A }, address, parent: null });
    const subject = { kind: 'timeline-entry', sequence: entry!.sequence } as const;
    await fixture.store.addCard({ id: 'line', subject, address, parent: 'root' });
    await fixture.outbox.idle();
    expect(fixture.calls.at(-1)).toMatchObject({ verb: 'post', thread: 'incident' });
  });

  test('honors the retry delay of the chat platform and backs off exponentially', async () => {
    const fixture = await createOutboxFixture();
    const retry = (afterMs: number) => ({ kind: 'retry', afterMs, reason: 'down' }) as const;
    fixture.answers.push(retry(0), retry(0), retry(0), retry(30_000));
    await fixture.outbox.idle();
    const gaps = fixture.calls.slice(1).map(({ at }, index) => at - fixture.calls[index]!.at);
    expect(gaps).toEqual([1_000, 2_000, 4_000, 30_000]);
  });

  test('retries on time after the clock was set back', async () => {
    const fixture = await createOutboxFixture();
    const { clock, timers } = fixture.time;
    const sleep = timers.sleep.bind(timers);
    timers.sleep = (ms, signal) => {
      clock.nowMs = () => clock.monotonicMs() - 3 * 3_600_000;
      return sleep(ms, signal);
    };
    fixture.answers.push({ kind: 'retry', afterMs: 5_000, reason: 'down' });
    await fixture.outbox.idle();
    expect([fixture.calls.length, clock.monotonicMs()]).toEqual([2, 5_000]);
  });

  const BLOCKED: DeliveryResult = { kind: 'blocked', reason: 'not_in_channel' };

  test('retries a blocked delivery slowly in the background', async () => {
    const fixture = await createOutboxFixture();
    fixture.answers.push(BLOCKED, BLOCKED, BLOCKED);
    await fixture.outbox.idle();
    expect(fixture.calls).toHaveLength(1);
    await vi.waitFor(async () => expect(fixture.store.pendingCards()).toBe(0));
    const gaps = fixture.calls.slice(1).map(({ at }, index) => at - fixture.calls[index]!.at);
    expect(gaps).toEqual([5_000, 10_000, 20_000]);
  });

  test('retries a blocked delivery immediately when the card changes', async () => {
    const fixture = await createOutboxFixture();
    fixture.answers.push(BLOCKED);
    await fixture.outbox.idle();
    await startRun(fixture);
    await fixture.outbox.idle();
    expect(fixture.calls.map(({ at, text }) => [at, text])).toEqual([
      [0, 'awaiting-approval: pending pending'],
      [0, 'running: pending pending'],
    ]);
  });

  test('retries all blocked cards of a channel once one of them is delivered', async () => {
    const fixture = await createOutboxFixture();
    const [entry] = await fixture.store.appendTimeline([anEntry('refused')], 0);
    const subject = { kind: 'timeline-entry', sequence: entry!.sequence } as const;
    await fixture.store.addCard({ ...aCard('other'), subject });
    fixture.answers.push(BLOCKED, BLOCKED);
    await fixture.outbox.idle();
    await fixture.store.touchCard(`card-of-${RUN_A}`);
    await fixture.outbox.idle();
    await vi.waitFor(async () => expect(fixture.store.pendingCards()).toBe(0));
    expect(fixture.calls.map(({ at }) => at)).toEqual([0, 0, 0, 0]);
  });

  test('reposts an active card that was deleted and tracks the new message', async () => {
    const fixture = await createOutboxFixture();
    await fixture.outbox.idle();
    fixture.answers.push({ kind: 'gone', reason: 'deleted' }, { kind: 'delivered', externalId: 'x-new' });
    await startRun(fixture);
    await fixture.outbox.idle();
    expect(fixture.calls.map(({ verb }) => verb)).toEqual(['post', 'edit', 'post']);
    expect(fixture.store.findCard(`card-of-${RUN_A}`)).toMatchObject({
      externalId: 'x-new',
      deliveredRevision: 3,
    });
  });

  test('shares the edit rate limit between cards', async () => {
    const fixture = await createOutboxFixture();
    await startRun(fixture);
    const address = { platform: 'console', channel: 'here', user: null, thread: null } as const;
    await fixture.store.addCard({ id: 'twin', subject: { kind: 'run', run: RUN_A }, address, parent: null });
    await fixture.outbox.idle();
    for (let at = 0; at < 20; at += 1) {
      await fixture.store.touchCard('twin');
      await fixture.store.touchCard(`card-of-${RUN_A}`);
      await fixture.outbox.idle();
    }
    const edits = fixture.calls.filter(({ verb }) => verb === 'edit').map(({ at }) => at);
    const busiest = Math.max(...edits.map((from) => edits.filter((at) => at >= from && at < from + 60_000).length));
    expect(busiest).toBeLessThanOrEqual(34);
  });

  test("counts the card of the run's incident toward that limit", async () => {
    const fixture = await createOutboxFixture(
      undefined,
      aDraft(aRun(), { incident: anOpenRequest({ id: 'iaaaaaa' }) }),
    );
    await startRun(fixture);
    await fixture.outbox.idle();
    for (let at = 0; at < 40; at += 1) {
      for (const id of ['iaaaaaa', RUN_A]) await fixture.store.touchCard(`card-of-${id}`);
      await fixture.outbox.idle();
    }
    const edits = fixture.calls.filter(({ verb }) => verb === 'edit').map(({ at }) => at);
    expect(edits).toHaveLength(80);
    expect(edits.filter((at) => at < edits[0] + 60_000).length).toBeLessThanOrEqual(34);
  });

  test('drops a card and its replies when the channel no longer exists', async () => {
    const fixture = await createOutboxFixture();
    const [entry] = await fixture.store.appendTimeline([anEntry('line', { run: RUN_A })], 0);
    const subject = { kind: 'timeline-entry', sequence: entry!.sequence } as const;
    const address = { platform: 'console', channel: 'here', user: null, thread: null } as const;
    await fixture.store.addCard({ id: 'line', subject, address, parent: `card-of-${RUN_A}` });
    fixture.answers.push({ kind: 'gone', reason: 'channel_not_found' });
    await fixture.outbox.idle();
    expect(fixture.calls).toHaveLength(1);
    expect(fixture.store.pendingCards()).toBe(0);
  });

  test('retries a card when its renderer throws', async () => {
    let failures = 2;
    const fixture = await createOutboxFixture(async () => {
      failures -= 1;
      if (failures >= 0) throw new Error('no such view');
      return { message: { summary: 'at last', tone: 'info', blocks: [], actions: [] }, data: null };
    });
    await fixture.outbox.idle();
    expect(fixture.calls.map(({ text }) => text)).toEqual(['at last']);
  });

  test('on a full disk, sends each card once, and records the deliveries when there is space', async () => {
    const { store, outbox, calls, answers } = await createOutboxFixture(undefined, aDraft(aRun(), { cards: [] }));
    for (const card of [aCard('refused'), aCard('alert'), aCard('reply', RUN_A, 'alert')]) await store.addCard(card);
    const full = new StoreError({ code: 'data-full', text: 'The disk is full.', next: 'Free some space.' });
    const writes = (['recordDelivery', 'recordDeliveryFailure'] as const).map((method) =>
      vi.spyOn(store, method).mockRejectedValue(full),
    );
    answers.push({ kind: 'gone', reason: 'The channel was deleted.' });
    await outbox.idle();
    await outbox.idle();
    expect(calls.map(({ verb, thread }) => [verb, thread])).toEqual([
      ['post', null],
      ['post', null],
      ['post', 'x-alert'],
    ]);

    for (const write of writes) write.mockRestore();
    await outbox.idle();
    expect([calls.length, store.pendingCards()]).toEqual([3, 0]);
    expect(store.findCard('reply')?.externalId).toBe('x-reply');
  });

  test('leaves cards pending for a platform that this process is not connected to', async () => {
    const fixture = await createOutboxFixture();
    const address = { platform: 'slack', channel: 'C1', user: null, thread: null } as const;
    await fixture.store.addCard({ id: 'other', subject: { kind: 'run', run: RUN_A }, address, parent: null });
    await fixture.outbox.idle();
    expect(fixture.calls).toHaveLength(1);
    expect(fixture.store.findCard('other')?.deliveredRevision).toBe(0);
  });

  test('leaves cards pending for the next process after it is stopped', async () => {
    const fixture = await createOutboxFixture();
    fixture.during = async () => void fixture.outbox.stop();
    await fixture.outbox.idle();
    await startRun(fixture);
    fixture.outbox.kick();
    await fixture.outbox.idle();
    expect(fixture.calls).toHaveLength(1);
    expect(fixture.store.pendingCards()).toBe(1);
  });
});
