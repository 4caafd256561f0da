/** Messages for findings about locks that this installation does not hold. */
import { formatLockHolders } from '../../text/lock-holders.ts';
import { listTruncated } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const LOCK_FILES_MESSAGES: FindingMessages<'held-elsewhere' | 'marker-unreadable'> = {
  'held-elsewhere': ({ members, says: { markers } }) => ({
    title: `Another Lockstep has locked ${listTruncated(members)}: ${formatLockHolders(markers)}`,
    cause:
      `Two recoveries at the same time would undo each other, so this Lockstep does not plan or start a run while the other holds an unexpired lock on any member. ` +
      `The other run may change the state shown here at any time.`,
  }),

  'marker-unreadable': ({ members }) => ({
    title: `Invalid lock file on ${listTruncated(members)}`,
    cause:
      `Lockstep cannot parse the file at its lock path and never overwrites it, because it may belong to a newer Lockstep version or may have been created by hand. ` +
      `No run can be planned or started while the file exists.`,
  }),
};
