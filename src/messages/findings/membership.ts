/** What a member is to the cluster, and whether configuration, table and hosts speak of the same members. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Misfit } from '../../domain/message-params/membership.ts';
import { countsWords, listOf, sentences, verb } from '../grammar.ts';
import { RELOAD } from './commands.ts';
import type { WordsOf } from './types.ts';

type Kind =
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

const MISFITS_SHOWN = 4;

export const MEMBERSHIP_WORDS: WordsOf<Kind> = {
  'lxd-missing': ({ members }) => ({
    title: `LXD is not installed on ${listOf(members)}`,
    cause:
      `${listOf(members)} ${verb(members.length, 'answers', 'answer')}, but there is no LXD snap and no other LXD. ` +
      `Either the snap was removed, or the configuration names the wrong host.`,
    act: 'Compare the host with the configuration, then',
  }),

  'not-a-snap': ({ members }) => ({
    title: `LXD on ${listOf(members)} is not the snap`,
    cause:
      `LXD was installed in another way than as a snap, so its files, its service and its way to refresh are not those that Lockstep knows. ` +
      `Lockstep explains what it sees and changes nothing there.`,
    act: 'See what could be read',
  }),

  'not-clustered': ({ members, says }) => {
    const who = listOf(members);
    if (says.of === 'alone') {
      return {
        title: `LXD on ${who} is not part of a cluster`,
        cause:
          `${who} ${verb(members.length, 'runs', 'run')} LXD on ${verb(members.length, 'its', 'their')} own. ` +
          `Versions need to agree only inside a cluster, so there is nothing to compare. ` +
          `Either the member was removed from the cluster, or the configuration names the wrong host.`,
        act: 'Compare the host with the configuration, then',
      };
    }
    const where = says.serving.length === 0 ? 'a serving member' : listOf(says.serving, 'or');
    return {
      title: `LXD on ${who} is new and empty: it is not in the cluster, which still has the row of the old one`,
      cause:
        `LXD was removed from ${who} and installed again, or its database was lost. The new server knows nothing of the cluster, ` +
        `and the old row is a ghost that others wait for at their start. The configuration is right. ` +
        `What only the old LXD on ${who} knew, its local instances above all, is lost to the cluster: look for them before the row goes.`,
      act: `On ${where}: lxc cluster remove ${who} --force. Then join ${who} anew with a token (lxc cluster add ${who}) and the same LXD as the others. After that`,
    };
  },

  'member-evacuated': ({ members, says: { stuck } }) => {
    const who = listOf(members);
    const count = members.length;
    const restore = members.map((member) => `lxc cluster restore ${member}`).join(' && ');
    return {
      title:
        stuck.length > 0
          ? `${listOf(stuck)} ${verb(stuck.length, 'is', 'are')} evacuated, and ${verb(stuck.length, 'does', 'do')} not serve`
          : `${who} ${verb(count, 'is', 'are')} evacuated`,
      cause:
        `Somebody moved the instances off ${who} for maintenance. Until ${verb(count, 'it is', 'they are')} restored, ` +
        `none of ${verb(count, 'its', 'their')} instances ${verb(count, 'runs', 'run')} there and no new ones are placed there. ` +
        `LXD leaves an evacuated member out when others compare versions, and its list shows it as evacuated also when it is stuck. ` +
        `${verb(count, 'It still compares', 'They still compare')} with all others at ${verb(count, 'its', 'their')} own start.`,
      act: `When the maintenance is over, on any serving member: ${restore}. Then`,
    };
  },

  'member-pending': ({ members }) => ({
    title: `${members.length > 0 ? listOf(members) : 'A member that is not configured here'} ${verb(Math.max(members.length, 1), 'is', 'are')} still joining the cluster`,
    cause:
      `A row of the cluster's table is marked as pending: a join that is under way, or one that broke off. ` +
      `LXD does not compare versions with it, and no change of the table is made while it stands. ` +
      `A join that broke off is removed with "lxc cluster remove --force".`,
    act: 'Wait for the join, or remove it, then',
  }),

  'inventory-mismatch': ({ members, says: { misfits, isOldCopy } }) => ({
    title: `The configured members and the cluster's own list do not match${members.length > 0 ? `: see ${listOf(members)}` : ''}`,
    cause: sentences(
      `Lockstep must be sure which host is which member before it changes anything, and here it is not.`,
      ...misfits.slice(0, MISFITS_SHOWN).map((misfit) => misfitWords(misfit, isOldCopy)),
      `No change is made to this cluster until that is settled.`,
    ),
    act: 'Correct the members in the configuration, then',
  }),

  'own-row-missing': ({ members }) => ({
    title: `${listOf(members)} ${verb(members.length, 'does', 'do')} not find ${verb(members.length, 'its', 'their')} own row in the cluster's table`,
    cause:
      `A starting member writes its version into the row that has its cluster address, and there is no such row for ${listOf(members)}. ` +
      `Its address was changed, or its row was removed while it was away. ` +
      `Every restart fails on this before versions are compared, so a change of recorded versions does not help.`,
    act: 'Compare the cluster address on the host with the table',
  }),

  'raft-node-left-over': ({ members, says: { addresses, hasVote } }) => ({
    title: `The database still counts ${verb(addresses.length, 'a node', `${addresses.length} nodes`)} that ${verb(addresses.length, 'is', 'are')} no member any more`,
    cause: sentences(
      `A member was removed, and its entry in the database's own list of nodes stayed.`,
      hasVote
        ? `It has a vote, so the cluster loses its majority earlier than it should.`
        : `It has no vote now, but could be given one.`,
      `The configuration and the cluster's table fit each other and are right. No change is made to this cluster until the entry is gone.`,
    ),
    act: `On ${listOf(members)}: ${addresses.map((address) => `sudo lxd cluster remove-raft-node ${address}`).join(' && ')}. Then`,
  }),

  'name-outdated': ({ members, says: { oldNames } }) => {
    const who = listOf(members);
    const count = members.length;
    return {
      title: `${who} ${verb(count, 'was', 'were')} renamed, and LXD there still goes by the old ${verb(count, 'name', 'names')}`,
      cause:
        `The cluster's table has the new ${verb(count, 'name', 'names')}, and so has the configuration, which is right. ` +
        `The running ${verb(count, 'daemon keeps', 'daemons keep')} the old one until the next start, and members look for each other under names that nobody has: ` +
        `creating instances then fails with "Missing event connection with target cluster member".`,
      act: `Restart LXD on ${who}${count === 1 ? '' : ', one after the other'}; instances go on: ${RELOAD}. Leave the configuration as it is (not ${listOf(oldNames)}). Then`,
    };
  },

  'dead-row-blocks': ({ members, says: { recorded, extensions, held, isFatal, mayBeGivenUp } }) => {
    const who = listOf(members);
    const fate = isFatal ? 'thinks it is outdated and exits' : 'waits for that member';
    return {
      title: `The row of ${who}, which did not answer, records ${countsWords(recorded)} API extensions; all members that answered have ${extensions}`,
      cause: sentences(
        `LXD compares itself with every row when it starts, also with that of a member that is gone.`,
        held.length > 0
          ? `${listOf(held)} ${verb(held.length, 'meets', 'meet')} that row and can't serve: ${verb(held.length, 'it', 'each')} ${fate}.`
          : `Any member that restarts now meets that row and ${fate}.`,
        `The right way is to bring ${who} back, or to move all members to one version.`,
        `Only when ${verb(members.length, 'it', 'they')} will never return may a person decide to change that one row.`,
      ),
      act: mayBeGivenUp
        ? `Bring ${who} back, then look again. Only if that will never be, by break-glass`
        : `Bring ${who} back, then`,
    };
  },
};

function misfitWords(misfit: Misfit, isOldCopy: boolean): string {
  const age = isOldCopy ? ' (as of an older copy on disk)' : '';
  if (misfit.of === 'unknown-rows') {
    const { rows } = misfit;
    return `The cluster's table has ${verb(rows, 'a row', `${rows} rows`)} of ${verb(rows, 'a member', 'members')} that ${verb(rows, 'is', 'are')} not configured here${age}.`;
  }
  const who = listOf(misfit.members);
  const count = misfit.members.length;
  switch (misfit.of) {
    case 'same-host':
      return `${who} are configured with the same host and port.`;
    case 'same-address':
      return `${who} lead to one and the same host: its cluster address is the same.`;
    case 'other-name':
      return `The host configured as ${who} calls itself by another name in the cluster.`;
    case 'other-address':
      return `The cluster address of the host configured as ${who} belongs to another member's row.`;
    case 'no-row':
      return `${who} ${verb(count, 'is', 'are')} configured, but ${verb(count, 'has', 'have')} no row in the cluster's table${age}.`;
    case 'certificates':
      return `The cluster certificates of ${who} are not one and the same.`;
    case 'other-certificate':
      return `${who} ${verb(count, 'has', 'have')} another cluster certificate than the others.`;
    default:
      return assertNever(misfit);
  }
}
