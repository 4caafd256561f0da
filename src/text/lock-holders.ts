/** Describes which installation holds the lock on a cluster's members, according to their lock files. */
import type { LockFacts } from '../domain/observation/observation.ts';
import { listTruncated } from './grammar.ts';
import { clockTime } from './time.ts';

type HeldLock = Extract<LockFacts, { readonly kind: 'held' }>;

/**
 * Names each lock holder (installation, run and requester) and the latest expiry. All fields were validated when the
 * lock file was parsed.
 */
export function formatLockHolders(locks: readonly HeldLock[]): string {
  const holders = new Map(locks.map((lock) => [`${lock.installation} ${lock.run}`, lock]));
  const labels = [...holders.values()].map(
    ({ installation, run, by }) => `installation ${installation} for run ${run} (requested by ${by})`,
  );
  const until = Math.max(...locks.map((lock) => lock.until));
  return `${listTruncated(labels)} until ${clockTime(until)}`;
}
