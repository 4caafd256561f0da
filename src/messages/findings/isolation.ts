/** Messages for findings about a member that is cut off from a working cluster. */
import { listTruncated, quoteOutput, joinSentences, inflect } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';
import { DIAL_ERRORS } from './quorum.ts';

export const ISOLATION_MESSAGES: FindingMessages<'peer-unreachable' | 'member-unresponsive'> = {
  'peer-unreachable': ({ members, says: { direction, peers, trouble, said } }, pkg) => {
    const [names, others] = [listTruncated(members), listTruncated(peers)];
    const [from, to] = direction === 'outbound' ? [names, others] : [others, names];
    const { reason } = DIAL_ERRORS[trouble];
    return {
      title: `${from} cannot connect to ${to}: ${said === null ? reason : quoteOutput(said)}`,
      cause:
        `${pkg.product} is running on ${names}, but it is cut off from the rest of the cluster: ${reason}. ` +
        `The other members have a leader and keep working. Instances keep running.`,
    };
  },

  'member-unresponsive': ({ members, says: { request, responsive, diskError } }, pkg) => {
    const names = listTruncated(members);
    if (request === 'leader') {
      return {
        title: `${pkg.product} on ${names} cannot find the database leader, although the cluster has one`,
        cause:
          `${pkg.product} on ${names} has been looking for the leader for more than 5 min, while ${listTruncated(responsive)} can reach it. ` +
          `No connection error is known, so the daemon is probably stuck, or its list of members is outdated. Instances keep running.`,
      };
    }
    return {
      title: `${pkg.product} on ${names} reports that it is ready, but ${request === 'api' ? 'its API' : 'its database connection'} does not respond`,
      cause: joinSentences(
        `${request === 'api' ? `Commands such as "${pkg.client} cluster list"` : 'All commands that need the cluster database'} hang or fail on ${names}${responsive.length === 0 ? '' : `, while ${listTruncated(responsive)} ${inflect(responsive.length, 'responds', 'respond')}`}.`,
        diskError === null
          ? `The cluster has a leader, so the daemon is probably stuck on a dead connection or overloaded.`
          : `Its log points to the disk: ${quoteOutput(diskError)}.`,
        'Instances keep running.',
      ),
    };
  },
};
