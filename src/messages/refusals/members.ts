/** Reasons that lie in who the members are, and whether they could be read. */
import { LOCK_FILE_PATH } from '../../domain/diagnosis/lock-files.ts';
import type { MemberRefusals } from '../../domain/message-params/refusal-params.ts';
import { listAll, inflect } from '../grammar.ts';
import { formatLockHolders } from '../lock-holders.ts';
import type { RefusalMessages } from './types.ts';

const PROBE_FAILURES = {
  'host-key-changed': (names: string) => `SSH does not trust the host key of ${names}`,
  'auth-failed': (names: string) => `SSH refused the login on ${names}`,
  'sudo-refused': (names: string) => `sudo is refused on ${names}`,
  'member-unreachable': (names: string) => `${names} could not be read`,
} as const;

export const MEMBER_REFUSALS: RefusalMessages<keyof MemberRefusals> = {
  'no-lxd': ({ members }) => `LXD is not installed on ${listAll(members)}.`,
  'not-the-snap': ({ members }) =>
    `LXD on ${listAll(members)} is not the snap: Lockstep's steps are written for the snap's units and paths.`,
  'no-cluster': ({ members }) => `LXD on ${listAll(members)} is not part of a cluster.`,
  unread: ({ members, why }) => `${PROBE_FAILURES[why](listAll(members))}. A change needs the facts of every member.`,
  'no-table': () => 'No member gave the nodes table, so the rows to change are not known.',
  'no-row-in-copy': ({ members }) =>
    `The cluster's database did not answer in time, and the copy on disk has no row for ${listAll(members)}: it may be an old one.`,
  'no-row': ({ members }) =>
    `The nodes table has no row for ${listAll(members)}: LXD there can't start, and no patch of counts helps.`,
  strangers: ({ rows }) =>
    `The nodes table has ${inflect(rows, 'a row', 'rows')} that the configuration does not name. Every member must be configured.`,
  'rows-pending': ({ members }) =>
    members.length === 1
      ? `The row of ${listAll(members)} is pending: a join is not finished, and the row must not be touched.`
      : `The rows of ${listAll(members)} are pending: joins are not finished, and the rows must not be touched.`,
  'tables-differ': () => 'The nodes table and the members of the database (raft_nodes) differ.',
  'somebody-else': ({ members }) =>
    `The host configured as ${listAll(members)} is another member of the cluster by its own database.`,
  'same-host': () => 'Two configured members lead to the same LXD.',
  'certificates-differ': () =>
    'The members do not hold one and the same cluster certificate: they belong to different clusters, or its renewal did not reach all.',
  held: ({ members, markers }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} held by ${formatLockHolders(markers)}.`,
  'no-marker': ({ members }) =>
    `What lies on ${listAll(members)} at ${LOCK_FILE_PATH} is no marker that can be read; it is never overwritten.`,
};
