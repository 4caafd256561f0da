/** Messages for findings about members that no longer belong to the same cluster. */
import { listTruncated, joinSentences, inflect, formatReported, plural } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const CLUSTER_IDENTITY_MESSAGES: FindingMessages<'member-removed' | 'cluster-split'> = {
  'member-removed': ({ members }, pkg) => {
    const names = listTruncated(members);
    const them = inflect(members.length, 'it', 'them');
    return {
      title: `${names} ${inflect(members.length, 'was', 'were')} removed from the cluster but still ${inflect(members.length, 'has', 'have')} the old cluster state`,
      cause:
        `The cluster no longer lists ${names} and rejects ${them}, so ${pkg.product} there cannot come back as a member by itself. ` +
        `The cluster has also forgotten the instances there, but their data is still on disk. Removed members that reach each other can form a second cluster.`,
    };
  },

  'cluster-split': ({ says: { groups } }) => {
    const sizes = groups.map(({ members, instances }) => `${listTruncated(members)}: ${plural(instances, 'instance')}`);
    return {
      title: `Split cluster: ${groups.length} groups each have a leader (${sizes.join('; ')})`,
      cause: joinSentences(
        `Each group accepts changes that the other never sees, and both can run the same instance, which corrupts it on shared storage.`,
        ...groups.map(
          ({ members, leader, instances }) =>
            `${listTruncated(members)}: leader ${leader === null ? 'unknown' : formatReported(leader)}, ${plural(instances, 'running instance')}.`,
        ),
        `This happens when members return after a quorum loss recovery that gave them up. The databases cannot be merged. The Lockstep configuration is not the cause.`,
      ),
    };
  },
};
