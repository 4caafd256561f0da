/** Store contract tests for cards, which form the outbox. */
import { expect, test } from 'vitest';
import type { Store } from '../../../src/ports/store.ts';
import { aCard, ADDRESS, aDraft, anEntry, aRun, RUN_A, T0 } from './store-fixtures.ts';

export function cardContract(get: () => Store): void {
  const draftOnly = () => get().draftRun(aDraft(aRun(), { cards: [] }));

  test('stores a new card unchanged and makes it due immediately', async () => {
    await draftOnly();
    const added = await get().addCard({ ...aCard('c1'), address: { ...ADDRESS, user: 'u', thread: 't' } });
    expect(added).toEqual({
      id: 'c1',
      subject: { kind: 'run', run: RUN_A },
      address: { ...ADDRESS, user: 'u', thread: 't' },
      parent: null,
      externalId: null,
      revision: 1,
      deliveredRevision: 0,
      attempts: 0,
      notBefore: 0,
      lastFailure: null,
    });
    expect(get().findCard('c1')).toEqual(added);
    expect(get().dueCards(T0)).toEqual([added]);
    expect(get().findCard('c2')).toBeNull();
  });

  test('requeues a dropped card with its nested thread, and leaves a posted card where it is', async () => {
    await draftOnly();
    for (const card of [aCard('c1'), aCard('c2', RUN_A, 'c1'), aCard('c3', RUN_A, 'c2')]) {
      await get().addCard(card);
      await get().recordDeliveryFailure({ card: card.id, notBefore: 0, gone: true, reason: 'no such channel' });
    }
    await get().addCard(aCard('posted'));
    await get().recordDelivery({ card: 'posted', revision: 1, externalId: 'x1' });
    await get().requeueCard('c1');
    expect(get().findCard('c1')).toMatchObject({ attempts: 1 });
    const address = { ...ADDRESS, channel: 'there' };
    for (const id of ['c1', 'posted']) await get().requeueCard(id, address);
    const moved = ['c1', 'c2', 'c3'].map((id) => ({ id, address, attempts: 0, lastFailure: null }));
    expect(get().dueCards(T0)).toMatchObject(moved);
    expect(get().findCard('posted')).toMatchObject({ address: ADDRESS, revision: 1 });
  });

  test('ignores a card that is added a second time', async () => {
    await draftOnly();
    await get().addCard(aCard('c1'));
    await get().touchCard('c1');
    expect((await get().addCard(aCard('c1'))).revision).toBe(2);
    expect(get().pendingCards()).toBe(1);
  });

  test('marks only the delivered revision as delivered, so that a newer revision stays pending', async () => {
    await draftOnly();
    await get().addCard(aCard('c1'));
    await get().touchCard('c1');
    await get().recordDelivery({ card: 'c1', revision: 1, externalId: 'x1' });
    expect(get().findCard('c1')).toMatchObject({ revision: 2, deliveredRevision: 1, externalId: 'x1' });
    expect(get().pendingCards()).toBe(1);
    await get().recordDelivery({ card: 'c1', revision: 2, externalId: 'x1' });
    expect(get().dueCards(T0)).toEqual([]);
    expect(get().pendingCards()).toBe(0);
  });

  test('does not lower the delivered revision when an older delivery is recorded late', async () => {
    await draftOnly();
    await get().addCard(aCard('c1'));
    await get().touchCard('c1');
    await get().recordDelivery({ card: 'c1', revision: 2, externalId: 'x1' });
    await get().recordDelivery({ card: 'c1', revision: 1, externalId: 'x1' });
    expect(get().findCard('c1')?.deliveredRevision).toBe(2);
  });

  test('delays a failed delivery until its retry time and resets the attempt count on success', async () => {
    await draftOnly();
    await get().addCard(aCard('c1'));
    await get().recordDeliveryFailure({ card: 'c1', notBefore: T0 + 500, gone: false, reason: '429' });
    await get().recordDeliveryFailure({ card: 'c1', notBefore: T0 + 900, gone: false, reason: '429' });
    expect(get().findCard('c1')).toMatchObject({ attempts: 2, notBefore: T0 + 900, lastFailure: '429' });
    expect(get().dueCards(T0 + 899)).toEqual([]);
    expect(get().pendingCards()).toBe(1);
    expect(get().dueCards(T0 + 900)).toHaveLength(1);
    await get().recordDelivery({ card: 'c1', revision: 1, externalId: 'x1' });
    expect(get().findCard('c1')).toMatchObject({ attempts: 0, notBefore: 0, lastFailure: null });
  });

  test('never makes a card due again once its destination is gone', async () => {
    await draftOnly();
    await get().addCard(aCard('c1'));
    await get().recordDeliveryFailure({ card: 'c1', notBefore: 0, gone: true, reason: 'channel_not_found' });
    await get().touchCard('c1');
    expect(get().dueCards(T0)).toEqual([]);
    expect(get().pendingCards()).toBe(0);
  });

  test('lists due cards oldest first, with a parent before its children', async () => {
    await draftOnly();
    const [entry] = await get().appendTimeline([anEntry('milestone', { run: RUN_A })], T0);
    await get().addCard(aCard('root'));
    const subject = { kind: 'timeline-entry', sequence: entry!.sequence } as const;
    await get().addCard({ id: 'child', subject, address: ADDRESS, parent: 'root' });
    await get().touchCard('root');
    expect(
      get()
        .dueCards(T0)
        .map((card) => card.id),
    ).toEqual(['root', 'child']);
    expect(
      get()
        .listCards(subject)
        .map((card) => [card.id, card.parent]),
    ).toEqual([['child', 'root']]);
    expect(
      get()
        .listCards({ kind: 'run', run: RUN_A })
        .map((card) => card.id),
    ).toEqual(['root']);
  });

  test('throws for an unknown card', async () => {
    await expect(get().touchCard('none')).rejects.toThrow('none');
    await expect(get().recordDelivery({ card: 'none', revision: 1, externalId: 'x' })).rejects.toThrow('none');
    const failure = { card: 'none', notBefore: 0, gone: false, reason: 'x' };
    await expect(get().recordDeliveryFailure(failure)).rejects.toThrow('none');
  });
}
