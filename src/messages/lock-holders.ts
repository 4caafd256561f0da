/** Who has the members, as their markers say it. */
import type { LockFacts } from '../domain/observation/observation.ts';
import { listTruncated } from './grammar.ts';
import { shortTime } from './cards/values.ts';

type HeldLock = Extract<LockFacts, { readonly kind: 'held' }>;

/** One sentence per holder: which installation, run, who asked, until when. Every word of it was checked when it was read. */
export function formatLockHolders(locks: readonly HeldLock[]): string {
  const holders = new Map(locks.map((lock) => [`${lock.installation} ${lock.run}`, lock]));
  const labels = [...holders.values()].map(
    ({ installation, run, by }) => `installation ${installation} for its run ${run} (asked for by ${by})`,
  );
  const until = Math.max(...locks.map((lock) => lock.until));
  return `${listTruncated(labels)} until ${shortTime(until)}`;
}
