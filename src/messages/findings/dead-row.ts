/** Messages for findings about an unreachable member's row that keeps others from starting. */
import { formatCounts, listTruncated, joinSentences, inflect } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const DEAD_ROW_MESSAGES: FindingMessages<'dead-row-blocks'> = {
  'dead-row-blocks': ({ members, says: { recorded, extensions, held, isFatal, isDeclaredDead } }, pkg) => {
    const names = listTruncated(members);
    const outcome = isFatal ? 'considers itself outdated and exits' : 'waits for the unreachable member';
    return {
      title: `Version skew: ${names} ${inflect(members.length, 'is', 'are')} unreachable and recorded with ${formatCounts(recorded)} API extensions, but all reachable members have ${extensions}`,
      cause: joinSentences(
        `At startup, ${pkg.product} compares its version with every row in the nodes table, including the row of a dead member.`,
        held.length > 0
          ? `That row keeps ${listTruncated(held)} from coming online: ${inflect(held.length, 'it', 'each')} ${outcome}.`
          : `Any member that restarts now finds that row and ${outcome}.`,
        isDeclaredDead === true
          ? `${names} ${inflect(members.length, 'was', 'were')} declared dead, so the row will never be updated.`
          : `The proper fix is to bring ${names} back, or to put all members on the same version. An operator should decide to change that row only if ${names} will never return.`,
      ),
    };
  },
};
