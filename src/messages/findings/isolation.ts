/** Messages for findings about broken links, and about a member that does not take part in a working cluster. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { listTruncated, quoteOutput, joinSentences, inflect } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';
import { DIAL_ERRORS } from './quorum.ts';

export const ISOLATION_MESSAGES: FindingMessages<'peer-unreachable' | 'member-unresponsive'> = {
  'peer-unreachable': ({ members, says }, pkg) => {
    const { reason } = DIAL_ERRORS[says.trouble];
    return {
      title: `${formatLinks(members, says)}: ${says.said === null ? reason : quoteOutput(says.said)}`,
      cause: `${formatEffect(listTruncated(members), says, pkg)} Instances keep running.`,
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
          ? `The cluster has a leader, so the daemon is probably stuck on a dead connection or overloaded. After a lost leader or a repaired link, that ends within a minute.`
          : `Its log points to the disk: ${quoteOutput(diskError)}.`,
        'Instances keep running.',
      ),
    };
  },
};

type LinkParams = FindingData<'peer-unreachable'>['says'];

function formatLinks(members: readonly string[], { direction, peers }: LinkParams): string {
  const [names, others] = [listTruncated(members), listTruncated(peers)];
  if (direction === 'both') return `${names} ${inflect(members.length, 'is', 'are')} cut off from ${others}`;
  return direction === 'outbound' ? `${names} cannot connect to ${others}` : `${others} cannot connect to ${names}`;
}

function formatEffect(names: string, { effect, trouble }: LinkParams, { product }: Packaging): string {
  const { reason } = DIAL_ERRORS[trouble];
  switch (effect) {
    case 'cut-off':
      return `${product} is running on ${names}, but it is cut off from the rest of the cluster: ${reason}. The other members have a leader, but their requests that involve ${names} can hang.`;
    case 'no-leader':
      return `${product} is running on ${names}, but it is cut off from other members: ${reason}. The cluster has no leader at the moment.`;
    case 'none':
      return `A link between members is broken: ${reason}. The database still works, but requests that need this link fail, and a restart or a change of leader can stop all writes.`;
    case 'daemon-down':
      return `The cluster network of ${names} is broken too: ${reason}. ${product} may be unable to rejoin the cluster when it starts there.`;
    default:
      return assertNever(effect);
  }
}
