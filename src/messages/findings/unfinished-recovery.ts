/** Messages for findings about a quorum recovery that ended before its rewritten log was used. */
import { joinSentences, listTruncated } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const UNFINISHED_RECOVERY_MESSAGES: FindingMessages<'recovery-unfinished'> = {
  'recovery-unfinished': ({ members, says: { run, isReachable } }, pkg) => {
    const names = listTruncated(members);
    return {
      title: `A quorum recovery is unfinished on ${names}, and members that it left out are back`,
      cause: joinSentences(
        isReachable
          ? `Run ${run} has rewritten the raft log on ${names}, but ${pkg.product} has not used it yet, so undoing that loses nothing.`
          : `Run ${run} may have rewritten the raft log on ${names}, which Lockstep cannot probe.`,
        isReachable
          ? `A start of ${pkg.product} there can form a second cluster. The members that are back have the newest data.`
          : `If ${pkg.product} has started there, it is a second cluster and may have newer data than the members that are back.`,
      ),
    };
  },
};
