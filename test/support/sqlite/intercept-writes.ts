/** Lets a test see or fail each write of a store, whether it is a transaction by itself or a part of one. */
import type { Store, StoreWriter } from '../../../src/ports/store.ts';

export type WriteInterceptor = (name: keyof StoreWriter, args: readonly unknown[], write: () => unknown) => unknown;

const WRITES = [
  'draftRun',
  'decide',
  'expireRuns',
  'changeState',
  'recordIntent',
  'recordOutcome',
  'requestAbort',
  'openIncident',
  'changeIncident',
  'appendTimeline',
  'addCard',
  'addCopies',
  'touchCard',
  'requeueCard',
  'recordDelivery',
  'recordDeliveryFailure',
  'claimDelivery',
  'setMeta',
] as const;

/** Returns a store whose single writes all go through its `transaction`. */
export function withTransaction(store: Store, transaction: Store['transaction']): Store {
  const singles = WRITES.map((name) => [name, (...args) => transaction((tx) => tx[name](...args))]);
  return { ...store, ...Object.fromEntries(singles), transaction };
}

/** `intercept` runs inside the transaction, so an error that it throws rolls that back. */
export function interceptWrites(store: Store, intercept: WriteInterceptor): Store {
  const { transaction } = store;
  return withTransaction(store, (work) =>
    transaction((tx) => {
      const writes = WRITES.map((name) => [name, (...args) => intercept(name, args, () => tx[name](...args))]);
      return work({ ...tx, ...Object.fromEntries(writes) });
    }),
  );
}
