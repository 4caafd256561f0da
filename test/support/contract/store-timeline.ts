/** Store contract tests for the hash-chained timeline, delivery IDs and key-value metadata. */
import { expect, test } from 'vitest';
import { GENESIS_HASH, verifyChain } from '../../../src/domain/timeline/timeline-chain.ts';
import type { Store } from '../../../src/ports/store.ts';
import { aDraft, anEntry, M1, OTHER, PROD, RUN_A, T0 } from './store-fixtures.ts';

const DAY_MS = 86_400_000;

export function timelineContract(get: () => Store): void {
  test('numbers entries from 1 without gaps and chains them by hash', async () => {
    expect(get().timelineHead()).toBeNull();
    const first = await get().appendTimeline([anEntry('one'), anEntry('two')], T0 + 5);
    const second = await get().appendTimeline([anEntry('three', { evidence: 'x\u0000y\n', member: M1 })], T0 + 6);
    const all = [...first, ...second];
    expect(all.map((entry) => entry.sequence)).toEqual([1, 2, 3]);
    expect(all[0]).toMatchObject({ previousHash: GENESIS_HASH, happenedAt: T0, recordedAt: T0 + 5, text: 'one' });
    expect(verifyChain(all)).toEqual({ kind: 'intact', entries: 3, head: all[2]!.hash });
    expect(get().listTimeline({})).toEqual(all);
    expect(get().timelineHead()).toEqual({ sequence: 3, hash: all[2]!.hash });
    expect(get().findTimelineEntry(2)).toEqual(all[1]);
    expect(get().findTimelineEntry(4)).toBeNull();
  });

  test('commits the writes of a transaction together, and shows them to its own reads', async () => {
    const seen = await get().transaction((tx) => {
      tx.setMeta('key', 'value');
      tx.appendTimeline([anEntry('one')], T0);
      return [get().getMeta('key'), get().timelineHead()?.sequence];
    });
    expect(seen).toEqual(['value', 1]);
    expect([get().getMeta('key'), get().timelineHead()?.sequence]).toEqual(seen);
  });

  test('rolls back all writes of a transaction that fails, and its changes in memory', async () => {
    const reverted: string[] = [];
    const failing = get().transaction((tx) => {
      tx.setMeta('key', 'value');
      tx.appendTimeline([anEntry('one')], T0);
      for (const name of ['first', 'second']) tx.onRollback(() => reverted.push(name));
      throw new Error('no way');
    });
    await expect(failing).rejects.toThrow('no way');
    expect([get().getMeta('key'), get().timelineHead(), reverted]).toEqual([null, null, ['second', 'first']]);
  });

  test('refuses a single write inside a transaction, which would seem to be committed', async () => {
    const { inner } = await get().transaction(() => ({ inner: get().setMeta('key', 'value').catch(String) }));
    expect(await inner).toContain('cannot be nested');
    expect(get().getMeta('key')).toBeNull();
  });

  test('adds the entries of a drafted run to the same chain as appended entries', async () => {
    await get().appendTimeline([anEntry('before')], T0);
    await get().draftRun(aDraft());
    await get().appendTimeline([anEntry('after')], T0);
    expect(verifyChain(get().listTimeline({}))).toMatchObject({ kind: 'intact', entries: 3 });
  });

  test('keeps the chain valid when text contains lone surrogates', async () => {
    await get().appendTimeline([anEntry('half \ud800 a pair', { evidence: '\udc00' }), anEntry('next')], T0);
    expect(verifyChain(get().listTimeline({}))).toMatchObject({ kind: 'intact', entries: 2 });
  });

  test('does nothing when an empty list is appended', async () => {
    expect(await get().appendTimeline([], T0)).toEqual([]);
    expect(get().timelineHead()).toBeNull();
  });

  test('lists entries oldest first, filters them by cluster and run, and keeps the newest when limited', async () => {
    await get().appendTimeline([anEntry('a'), anEntry('b', { cluster: OTHER }), anEntry('c', { run: RUN_A })], T0);
    await get().appendTimeline([anEntry('d', { cluster: null })], T0);
    const texts = async (query: Parameters<Store['listTimeline']>[0]) =>
      get()
        .listTimeline(query)
        .map((entry) => entry.text);
    expect(await texts({ cluster: PROD })).toEqual(['a', 'c']);
    expect(await texts({ run: RUN_A })).toEqual(['c']);
    expect(await texts({ cluster: OTHER, run: RUN_A })).toEqual([]);
    expect(await texts({ limit: 2 })).toEqual(['c', 'd']);
    expect(await texts({ cluster: PROD, limit: 1 })).toEqual(['c']);
    expect(await texts({ cluster: null })).toEqual(['d']);
    expect(await texts({ until: 3, limit: 2 })).toEqual(['b', 'c']);
    expect(await texts({ kind: 'member-state' })).toEqual([]);
    const counts = [{}, { cluster: PROD }, { cluster: null }, { run: RUN_A }, { cluster: PROD, until: 2 }];
    expect(counts.map((query) => get().countTimeline(query))).toEqual([4, 2, 1, 1, 1]);
  });

  test('allows a delivery ID to be claimed only once within a day', async () => {
    expect(await get().claimDelivery('e1', T0)).toBe(true);
    expect(await get().claimDelivery('e1', T0 + 1)).toBe(false);
    expect(await get().claimDelivery('e2', T0 + DAY_MS - 1)).toBe(true);
    expect(await get().claimDelivery('e1', T0 + DAY_MS - 1)).toBe(false);
  });

  test('grants only one of many simultaneous claims for a delivery ID', async () => {
    const results = await Promise.all(Array.from({ length: 20 }, () => get().claimDelivery('e1', T0)));
    expect(results.filter(Boolean)).toHaveLength(1);
  });

  test('stores metadata by key', async () => {
    expect(get().getMeta('installation')).toBeNull();
    await get().setMeta('installation', 'one');
    await get().setMeta('installation', 'two');
    expect(get().getMeta('installation')).toBe('two');
  });

  test('can be closed twice', async () => {
    await get().close();
    await get().close();
  });
}
