/** Messages for findings about work that has stopped halfway. */
import { listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { FindingMessages } from './types.ts';

export const UNFINISHED_WORK_MESSAGES: FindingMessages<'evacuation-unfinished' | 'operation-stuck'> = {
  'evacuation-unfinished': ({ members, says: { of, status } }, pkg) => {
    const names = listTruncated(members);
    return {
      title:
        of === 'unknown'
          ? `${names} is in a state that Lockstep does not know`
          : `The ${of} of ${names} did not finish`,
      cause:
        `${pkg.product} lists ${names} as ${quoteOutput(status)}, but no evacuation or restore is running there. ` +
        `That state stays if the daemon ends halfway. Until ${names} is restored, ${pkg.product} starts no instance there.`,
    };
  },

  'operation-stuck': ({ members, says: { id, ageMs } }, pkg) => ({
    title: `${id === null ? 'A move' : 'An operation'} on ${listTruncated(members)} has been running for at least ${formatDuration(ageMs)}`,
    cause:
      `${id === null ? 'Every probe since then has shown a move there' : `Operation ${id} moves, creates, deletes, starts or stops an instance`}. ` +
      `It is probably stuck, unless it copies a very large volume. ${pkg.product} has no timeout for it, and it blocks evacuations and reboots of that member.`,
  }),
};
