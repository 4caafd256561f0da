/** Messages for refusals caused by the identity, reachability or lock state of the members. */
import type { MemberRefusals } from '../../domain/plan/refusal-params.ts';
import { listAll, inflect } from '../../text/grammar.ts';
import { formatLockHolders } from '../../text/lock-holders.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { formatLockPath } from '../../text/shell-commands.ts';
import { formatPackaging } from '../../text/packaging.ts';

const PROBE_FAILURES = {
  'host-key-changed': (names: string) => `The SSH host key of ${names} is not trusted`,
  'auth-failed': (names: string) => `SSH authentication failed on ${names}`,
  'sudo-refused': (names: string) => `Passwordless sudo failed on ${names}`,
  'program-missing': (names: string) => `lockstep-member is not installed on ${names}`,
  'program-refused': (names: string) => `lockstep-member rejected the probe on ${names}`,
  'member-unreachable': (names: string) => `${names} could not be probed`,
} as const;

export const MEMBER_REFUSALS: RefusalMessages<keyof MemberRefusals> = {
  'no-lxd': ({ members }, pkg) => `${pkg.product} is not installed on ${listAll(members)}.`,
  'not-the-snap': ({ members }, pkg) =>
    `${pkg.product} on ${listAll(members)} is not installed from a package whose units and paths Lockstep knows.`,
  'packaging-lacks': ({ trait }, pkg) => {
    if (trait === 'comparesExtensionCount')
      return `${pkg.product} compares only schema versions when it starts, so there are no API extension counts to correct.`;
    if (trait === 'crashLoops')
      return `This strategy relies on systemd retrying a failed start, which it does not do for ${formatPackaging(pkg)}.`;
    return `This cluster runs ${formatPackaging(pkg)}, whose version apt manages. To change it, use the upgrade command. Do not hold the package, which would also hold back its security updates.`;
  },
  'no-cluster': ({ members }, pkg) => `${pkg.product} on ${listAll(members)} is not part of a cluster.`,
  unread: ({ members, why }) =>
    `${PROBE_FAILURES[why](listAll(members))}. Lockstep must probe every member before it makes a change.`,
  'not-root': ({ members }) => `The probe did not run as root on ${listAll(members)}, and every change needs root.`,
  'no-table': () =>
    'The nodes table could not be read from any member, so Lockstep does not know which versions the cluster database expects.',
  'no-row-in-copy': ({ members }) =>
    `The cluster database timed out, and the copy on disk, which may be outdated, has no row for ${listAll(members)}.`,
  'no-row': ({ members }, pkg) =>
    `The nodes table has no row for ${listAll(members)}. ${pkg.product} cannot start there, and correcting API extension counts would not help.`,
  strangers: ({ rows }) =>
    `The nodes table has ${inflect(rows, 'a member that is', 'members that are')} not in the configuration. Every member must be configured.`,
  'rows-pending': ({ members }) =>
    members.length === 1
      ? `${listAll(members)} has not finished joining the cluster, and its pending row must not be changed.`
      : `${listAll(members)} have not finished joining the cluster, and their pending rows must not be changed.`,
  'tables-differ': () => 'The nodes table does not match the raft configuration (raft_nodes).',
  'somebody-else': ({ members }) =>
    `The host configured as ${listAll(members)} is a different cluster member, according to its own database.`,
  'same-host': (_, pkg) => `Two configured members point to the same ${pkg.product} server.`,
  'certificates-differ': () =>
    'The members do not have the same cluster certificate. Either they belong to different clusters, or a certificate renewal did not reach all of them.',
  held: ({ members, markers }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} locked by ${formatLockHolders(markers)}.`,
  'no-marker': ({ members }, pkg) =>
    `The lock file ${formatLockPath(pkg)} on ${listAll(members)} is invalid, and Lockstep never overwrites it.`,
};
