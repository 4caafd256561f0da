/**
 * Messages for findings about cluster membership, including mismatches between the configuration, the nodes table and
 * the hosts.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { InventoryMismatch } from '../../domain/message-params/finding-params.ts';
import { formatCounts, listTruncated, joinSentences, inflect } from '../grammar.ts';
import { RELOAD_LXD_COMMAND } from './shell-commands.ts';
import type { FindingMessages } from './types.ts';

type MembershipFindingKind =
  | 'lxd-missing'
  | 'not-a-snap'
  | 'not-clustered'
  | 'member-evacuated'
  | 'member-pending'
  | 'inventory-mismatch'
  | 'own-row-missing'
  | 'raft-node-left-over'
  | 'name-outdated'
  | 'dead-row-blocks';

const MAX_MISMATCHES_SHOWN = 4;

export const MEMBERSHIP_FINDING_MESSAGES: FindingMessages<MembershipFindingKind> = {
  'lxd-missing': ({ members }) => ({
    title: `LXD is not installed on ${listTruncated(members)}`,
    cause:
      `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} reachable, but no LXD is installed there, either as a snap or otherwise. ` +
      `Either the snap was removed, or the configuration points to the wrong host.`,
    act: 'Check that the configuration points to the right host. Then run',
  }),

  'not-a-snap': ({ members }) => ({
    title: `LXD on ${listTruncated(members)} is not installed as a snap`,
    cause:
      `Lockstep knows only the snap's file paths, services and refresh procedure, and this LXD was installed another way. ` +
      `Lockstep reports what it can read there but makes no changes.`,
    act: 'See what Lockstep could read',
  }),

  'not-clustered': ({ members, says }) => {
    const names = listTruncated(members);
    if (says.of === 'alone') {
      return {
        title: `LXD on ${names} is not part of a cluster`,
        cause:
          `${names} ${inflect(members.length, 'runs', 'run')} LXD in standalone mode. ` +
          `Versions have to match only within a cluster, so there is nothing to compare. ` +
          `Either the member was removed from the cluster, or the configuration points to the wrong host.`,
        act: 'Check that the configuration points to the right host. Then run',
      };
    }
    const onlineMembers = says.serving.length === 0 ? 'an online member' : listTruncated(says.serving, 'or');
    return {
      title: `LXD on ${names} is a fresh install, but the cluster still lists the old member`,
      cause:
        `LXD was reinstalled on ${names} or lost its database, so it is no longer part of the cluster. ` +
        `The old member's row is still in the nodes table, and other members wait for it when they start. The Lockstep configuration is correct. ` +
        `Anything that only the old LXD on ${names} knew about, especially its local instances, is lost to the cluster. Look for those instances before you remove the member.`,
      act: `On ${onlineMembers}, remove the old member: lxc cluster remove ${names} --force. Rejoin ${names} with a new token (lxc cluster add ${names}) and the same LXD version as the others. Then run`,
    };
  },

  'member-evacuated': ({ members, says: { stuck } }) => {
    const names = listTruncated(members);
    const count = members.length;
    const restore = members.map((member) => `lxc cluster restore ${member}`).join(' && ');
    return {
      title:
        stuck.length > 0
          ? `${listTruncated(stuck)} ${inflect(stuck.length, 'is', 'are')} evacuated and not online`
          : `${names} ${inflect(count, 'is', 'are')} evacuated`,
      cause:
        `${names} ${inflect(count, 'was', 'were')} evacuated for maintenance. Until ${inflect(count, 'it is', 'they are')} restored, ` +
        `none of ${inflect(count, 'its', 'their')} instances run there and no new instances are placed there. ` +
        `Other members ignore an evacuated member when they compare versions, and LXD lists it as evacuated even if it is stuck. ` +
        `An evacuated member still compares its version with all others when it starts.`,
      act: `When the maintenance is over, restore ${inflect(count, 'it', 'them')} from any online member: ${restore}. Then run`,
    };
  },

  'member-pending': ({ members }) => ({
    title: `${members.length > 0 ? listTruncated(members) : 'A member that is not in the configuration'} ${inflect(Math.max(members.length, 1), 'is', 'are')} still joining the cluster`,
    cause:
      `A row in the nodes table is marked as pending, which means that a join is in progress or was interrupted. ` +
      `LXD ignores that row when it compares versions, and Lockstep does not change the table while the row is pending. ` +
      `Remove an interrupted join with "lxc cluster remove --force".`,
    act: 'Wait for the join to finish, or remove the pending member. Then run',
  }),

  'inventory-mismatch': ({ members, says: { misfits, isOldCopy } }) => ({
    title: `The configured members do not match the cluster's member list${members.length > 0 ? `: check ${listTruncated(members)}` : ''}`,
    cause: joinSentences(
      `Lockstep cannot tell for certain which host is which cluster member.`,
      ...misfits.slice(0, MAX_MISMATCHES_SHOWN).map((mismatch) => formatMismatch(mismatch, isOldCopy)),
      `Lockstep makes no changes to this cluster until the mismatch is resolved.`,
    ),
    act: 'Correct the member list in the configuration. Then run',
  }),

  'own-row-missing': ({ members }) => ({
    title: `${listTruncated(members)} cannot find ${inflect(members.length, 'its own row', 'their own rows')} in the nodes table`,
    cause:
      `At startup, a member writes its version to the row that has its cluster address, and no such row exists for ${listTruncated(members)}. ` +
      `Either the address changed, or the row was removed while the member was offline. ` +
      `Every restart fails at this point, before versions are compared, so changing the recorded versions would not help.`,
    act: 'Compare the cluster address on the host with the nodes table',
  }),

  'raft-node-left-over': ({ members, says: { addresses, hasVote } }) => ({
    title: `The database still lists ${inflect(addresses.length, 'a raft node that is no longer a cluster member', `${addresses.length} raft nodes that are no longer cluster members`)}`,
    cause: joinSentences(
      `A member was removed from the cluster, but its entry in the database's raft configuration remains.`,
      hasVote
        ? `The stale node is a voter, so the cluster will lose quorum sooner than it should.`
        : `The stale node is not a voter, but it could be promoted to one.`,
      `The Lockstep configuration and the nodes table match and are correct. Lockstep makes no changes to this cluster until the entry is removed.`,
    ),
    act: `Remove the stale ${inflect(addresses.length, 'node', 'nodes')} on ${listTruncated(members)}: ${addresses.map((address) => `sudo lxd cluster remove-raft-node ${address}`).join(' && ')}. Then run`,
  }),

  'name-outdated': ({ members, says: { oldNames } }) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title: `${names} ${inflect(count, 'was', 'were')} renamed, but LXD there still uses the old ${inflect(count, 'name', 'names')}`,
      cause:
        `The nodes table and the Lockstep configuration both correctly have the new ${inflect(count, 'name', 'names')}. ` +
        `The running ${inflect(count, 'daemon keeps the old name', 'daemons keep the old names')} until restarted, so members look each other up by names that no longer exist. ` +
        `Creating an instance then fails with "Missing event connection with target cluster member".`,
      act: `Restart LXD on ${names}${count === 1 ? '' : ', one at a time'} (instances keep running): ${RELOAD_LXD_COMMAND}. Do not change the configuration back to ${listTruncated(oldNames)}. Then run`,
    };
  },

  'dead-row-blocks': ({ members, says: { recorded, extensions, held, isFatal, mayBeGivenUp } }) => {
    const names = listTruncated(members);
    const outcome = isFatal ? 'considers itself outdated and exits' : 'waits for the unreachable member';
    return {
      title: `Version skew: ${names} ${inflect(members.length, 'is', 'are')} unreachable and recorded with ${formatCounts(recorded)} API extensions, but all reachable members have ${extensions}`,
      cause: joinSentences(
        `At startup, LXD compares its version with every row in the nodes table, including the row of a dead member.`,
        held.length > 0
          ? `That row keeps ${listTruncated(held)} from coming online: ${inflect(held.length, 'it', 'each')} ${outcome}.`
          : `Any member that restarts now finds that row and ${outcome}.`,
        `The proper fix is to bring ${names} back, or to put all members on the same version.`,
        `An operator should decide to change that row only if ${names} will never return.`,
      ),
      act: mayBeGivenUp
        ? `Bring ${names} back and check again. Only if ${inflect(members.length, 'it is', 'they are')} permanently lost, use break-glass`
        : `Bring ${names} back. Then run`,
    };
  },
};

function formatMismatch(mismatch: InventoryMismatch, isOldCopy: boolean): string {
  const sourceNote = isOldCopy ? ' (according to an older copy on disk)' : '';
  if (mismatch.of === 'unknown-rows') {
    const { rows } = mismatch;
    return `The nodes table has ${inflect(rows, 'a row for a member that is', `${rows} rows for members that are`)} not in the configuration${sourceNote}.`;
  }
  const names = listTruncated(mismatch.members);
  const count = mismatch.members.length;
  switch (mismatch.of) {
    case 'same-host':
      return `${names} are configured with the same host and port.`;
    case 'same-address':
      return `${names} point to the same host: they report the same cluster address.`;
    case 'other-name':
      return `The host configured as ${names} has a different member name in the cluster.`;
    case 'other-address':
      return `The host configured as ${names} has a cluster address that the nodes table assigns to another member.`;
    case 'no-row':
      return `${names} ${inflect(count, 'is', 'are')} configured but ${inflect(count, 'has', 'have')} no row in the nodes table${sourceNote}.`;
    case 'certificates':
      return `${names} do not have the same cluster certificate.`;
    case 'other-certificate':
      return `${names} ${inflect(count, 'has', 'have')} a different cluster certificate from the other members.`;
    default:
      return assertNever(mismatch);
  }
}
