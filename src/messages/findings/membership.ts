/** What a member is to the cluster, and whether configuration, table and hosts speak of the same members. */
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
      `${listTruncated(members)} ${inflect(members.length, 'answers', 'answer')}, but there is no LXD snap and no other LXD. ` +
      `Either the snap was removed, or the configuration names the wrong host.`,
    act: 'Compare the host with the configuration, then',
  }),

  'not-a-snap': ({ members }) => ({
    title: `LXD on ${listTruncated(members)} is not the snap`,
    cause:
      `LXD was installed in another way than as a snap, so its files, its service and its way to refresh are not those that Lockstep knows. ` +
      `Lockstep explains what it sees and changes nothing there.`,
    act: 'See what could be read',
  }),

  'not-clustered': ({ members, says }) => {
    const names = listTruncated(members);
    if (says.of === 'alone') {
      return {
        title: `LXD on ${names} is not part of a cluster`,
        cause:
          `${names} ${inflect(members.length, 'runs', 'run')} LXD on ${inflect(members.length, 'its', 'their')} own. ` +
          `Versions need to agree only inside a cluster, so there is nothing to compare. ` +
          `Either the member was removed from the cluster, or the configuration names the wrong host.`,
        act: 'Compare the host with the configuration, then',
      };
    }
    const onlineMembers = says.serving.length === 0 ? 'a serving member' : listTruncated(says.serving, 'or');
    return {
      title: `LXD on ${names} is new and empty: it is not in the cluster, which still has the row of the old one`,
      cause:
        `LXD was removed from ${names} and installed again, or its database was lost. The new server knows nothing of the cluster, ` +
        `and the old row is a ghost that others wait for at their start. The configuration is right. ` +
        `What only the old LXD on ${names} knew, its local instances above all, is lost to the cluster: look for them before the row goes.`,
      act: `On ${onlineMembers}: lxc cluster remove ${names} --force. Then join ${names} anew with a token (lxc cluster add ${names}) and the same LXD as the others. After that`,
    };
  },

  'member-evacuated': ({ members, says: { stuck } }) => {
    const names = listTruncated(members);
    const count = members.length;
    const restore = members.map((member) => `lxc cluster restore ${member}`).join(' && ');
    return {
      title:
        stuck.length > 0
          ? `${listTruncated(stuck)} ${inflect(stuck.length, 'is', 'are')} evacuated, and ${inflect(stuck.length, 'does', 'do')} not serve`
          : `${names} ${inflect(count, 'is', 'are')} evacuated`,
      cause:
        `Somebody moved the instances off ${names} for maintenance. Until ${inflect(count, 'it is', 'they are')} restored, ` +
        `none of ${inflect(count, 'its', 'their')} instances ${inflect(count, 'runs', 'run')} there and no new ones are placed there. ` +
        `LXD leaves an evacuated member out when others compare versions, and its list shows it as evacuated also when it is stuck. ` +
        `${inflect(count, 'It still compares', 'They still compare')} with all others at ${inflect(count, 'its', 'their')} own start.`,
      act: `When the maintenance is over, on any serving member: ${restore}. Then`,
    };
  },

  'member-pending': ({ members }) => ({
    title: `${members.length > 0 ? listTruncated(members) : 'A member that is not configured here'} ${inflect(Math.max(members.length, 1), 'is', 'are')} still joining the cluster`,
    cause:
      `A row of the cluster's table is marked as pending: a join that is under way, or one that broke off. ` +
      `LXD does not compare versions with it, and no change of the table is made while it stands. ` +
      `A join that broke off is removed with "lxc cluster remove --force".`,
    act: 'Wait for the join, or remove it, then',
  }),

  'inventory-mismatch': ({ members, says: { misfits, isOldCopy } }) => ({
    title: `The configured members and the cluster's own list do not match${members.length > 0 ? `: see ${listTruncated(members)}` : ''}`,
    cause: joinSentences(
      `Lockstep must be sure which host is which member before it changes anything, and here it is not.`,
      ...misfits.slice(0, MAX_MISMATCHES_SHOWN).map((mismatch) => formatMismatch(mismatch, isOldCopy)),
      `No change is made to this cluster until that is settled.`,
    ),
    act: 'Correct the members in the configuration, then',
  }),

  'own-row-missing': ({ members }) => ({
    title: `${listTruncated(members)} ${inflect(members.length, 'does', 'do')} not find ${inflect(members.length, 'its', 'their')} own row in the cluster's table`,
    cause:
      `A starting member writes its version into the row that has its cluster address, and there is no such row for ${listTruncated(members)}. ` +
      `Its address was changed, or its row was removed while it was away. ` +
      `Every restart fails on this before versions are compared, so a change of recorded versions does not help.`,
    act: 'Compare the cluster address on the host with the table',
  }),

  'raft-node-left-over': ({ members, says: { addresses, hasVote } }) => ({
    title: `The database still counts ${inflect(addresses.length, 'a node', `${addresses.length} nodes`)} that ${inflect(addresses.length, 'is', 'are')} no member any more`,
    cause: joinSentences(
      `A member was removed, and its entry in the database's own list of nodes stayed.`,
      hasVote
        ? `It has a vote, so the cluster loses its majority earlier than it should.`
        : `It has no vote now, but could be given one.`,
      `The configuration and the cluster's table fit each other and are right. No change is made to this cluster until the entry is gone.`,
    ),
    act: `On ${listTruncated(members)}: ${addresses.map((address) => `sudo lxd cluster remove-raft-node ${address}`).join(' && ')}. Then`,
  }),

  'name-outdated': ({ members, says: { oldNames } }) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title: `${names} ${inflect(count, 'was', 'were')} renamed, and LXD there still goes by the old ${inflect(count, 'name', 'names')}`,
      cause:
        `The cluster's table has the new ${inflect(count, 'name', 'names')}, and so has the configuration, which is right. ` +
        `The running ${inflect(count, 'daemon keeps', 'daemons keep')} the old one until the next start, and members look for each other under names that nobody has: ` +
        `creating instances then fails with "Missing event connection with target cluster member".`,
      act: `Restart LXD on ${names}${count === 1 ? '' : ', one after the other'}; instances go on: ${RELOAD_LXD_COMMAND}. Leave the configuration as it is (not ${listTruncated(oldNames)}). Then`,
    };
  },

  'dead-row-blocks': ({ members, says: { recorded, extensions, held, isFatal, mayBeGivenUp } }) => {
    const names = listTruncated(members);
    const outcome = isFatal ? 'thinks it is outdated and exits' : 'waits for that member';
    return {
      title: `The row of ${names}, which did not answer, records ${formatCounts(recorded)} API extensions; all members that answered have ${extensions}`,
      cause: joinSentences(
        `LXD compares itself with every row when it starts, also with that of a member that is gone.`,
        held.length > 0
          ? `${listTruncated(held)} ${inflect(held.length, 'meets', 'meet')} that row and can't serve: ${inflect(held.length, 'it', 'each')} ${outcome}.`
          : `Any member that restarts now meets that row and ${outcome}.`,
        `The right way is to bring ${names} back, or to move all members to one version.`,
        `Only when ${inflect(members.length, 'it', 'they')} will never return may a person decide to change that one row.`,
      ),
      act: mayBeGivenUp
        ? `Bring ${names} back, then look again. Only if that will never be, by break-glass`
        : `Bring ${names} back, then`,
    };
  },
};

function formatMismatch(mismatch: InventoryMismatch, isOldCopy: boolean): string {
  const sourceNote = isOldCopy ? ' (as of an older copy on disk)' : '';
  if (mismatch.of === 'unknown-rows') {
    const { rows } = mismatch;
    return `The cluster's table has ${inflect(rows, 'a row', `${rows} rows`)} of ${inflect(rows, 'a member', 'members')} that ${inflect(rows, 'is', 'are')} not configured here${sourceNote}.`;
  }
  const names = listTruncated(mismatch.members);
  const count = mismatch.members.length;
  switch (mismatch.of) {
    case 'same-host':
      return `${names} are configured with the same host and port.`;
    case 'same-address':
      return `${names} lead to one and the same host: its cluster address is the same.`;
    case 'other-name':
      return `The host configured as ${names} calls itself by another name in the cluster.`;
    case 'other-address':
      return `The cluster address of the host configured as ${names} belongs to another member's row.`;
    case 'no-row':
      return `${names} ${inflect(count, 'is', 'are')} configured, but ${inflect(count, 'has', 'have')} no row in the cluster's table${sourceNote}.`;
    case 'certificates':
      return `The cluster certificates of ${names} are not one and the same.`;
    case 'other-certificate':
      return `${names} ${inflect(count, 'has', 'have')} another cluster certificate than the others.`;
    default:
      return assertNever(mismatch);
  }
}
