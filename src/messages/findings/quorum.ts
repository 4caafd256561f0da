/** The database without a majority, without a leader, without a pulse, or without an answer. */
import type { DialErrorKind } from '../../domain/message-params/finding-params.ts';
import { listTruncated, quoteOutput, joinSentences, inflect } from '../grammar.ts';
import { formatDuration } from '../time.ts';
import { RELOAD_LXD_COMMAND } from './shell-commands.ts';
import type { FindingText, FindingMessages } from './types.ts';

interface DialErrorText {
  /** After "they run, but". */
  readonly symptom: string;
  readonly action: string;
}

const DIAL_ERROR_MESSAGES: Readonly<Record<DialErrorKind, DialErrorText>> = {
  expired: {
    symptom: 'refuse each other’s certificate',
    action:
      'Look at the clocks first (timedatectl): a wrong clock makes a valid certificate expired or not yet valid. ' +
      'If it has really expired, nobody can renew it through the API without a leader: put one valid pair cluster.crt and cluster.key ' +
      'into /var/snap/lxd/common/lxd on every member, then on each: sudo systemctl reload snap.lxd.daemon',
  },
  certificate: {
    symptom: 'refuse each other’s certificate',
    action:
      'All members must hold the same certificate of the cluster: compare sha256sum /var/snap/lxd/common/lxd/cluster.crt on each. ' +
      'Where it differs put the pair cluster.crt and cluster.key of the others, and there: sudo systemctl reload snap.lxd.daemon',
  },
  forbidden: {
    symptom: 'do not accept each other (403)',
    action:
      'A member that was removed, or whose certificate is not known to the others, is refused: compare lxc cluster list on them',
  },
  names: {
    symptom: 'can’t resolve each other’s names',
    action: 'Mend the name service, or write the members into /etc/hosts',
  },
  'own-address': {
    symptom: 'have lost their own cluster address',
    action: 'Give the host its cluster address back (ip address)',
  },
  network: {
    symptom: 'do not reach each other on the cluster’s network',
    action: 'Mend the network between the members: port 8443 must be open among all of them (firewall, VLAN, MTU)',
  },
  nobody: {
    symptom: 'find nobody listening at the others’ addresses',
    action: 'See whether LXD listens there (ss -ltnp) and whether the addresses are still those of the members',
  },
};

export const QUORUM_FINDING_MESSAGES: FindingMessages<'quorum-lost' | 'heartbeat-stale' | 'database-silent'> = {
  'quorum-lost': ({ members, says }) => {
    if (says.of === 'apart') return formatDisconnectedVoters(says.running, says.trouble, says.said);
    const { stopped, unseen, running, needed, voters, survivor } = says;
    const alive = listTruncated(members);
    return {
      title:
        stopped.length > 0
          ? `The cluster has no majority: ${stopped.length} of ${voters} voters are stopped`
          : `${alive} alone ${inflect(members.length, 'has', 'have')} no majority: ${running} of ${voters} voters ${inflect(running, 'is', 'are')} known to run, ${needed} are needed`,
      cause: joinSentences(
        `LXD's database works only while more than half of its voting members run, and that is not so now.`,
        stopped.length > 0 ? `${listTruncated(stopped)} ${inflect(stopped.length, 'is', 'are')} stopped.` : null,
        unseen.length > 0
          ? `What ${listTruncated(unseen)} ${inflect(unseen.length, 'does', 'do')} is not known.`
          : null,
        `${alive} can read and change nothing until enough voters are back; running instances go on.`,
        `This is not a question of versions.`,
        survivor === null
          ? null
          : `Is ${listTruncated(unseen)} gone for good? Then LXD has a way of its own to go on without: it makes one survivor the only voter, ` +
              `and throws away what only the lost ones had. While they can come back, that would split the cluster.`,
      ),
      act:
        survivor === null
          ? `Start LXD on ${listTruncated(stopped)}, then`
          : `Bring ${listTruncated(unseen)} back, if that can be. Only if never: ${formatQuorumLossRecovery(survivor, unseen)}. Then`,
    };
  },

  'heartbeat-stale': ({ members, says: { ages, thresholdS, areOthersFresh, isStart } }) => {
    const count = members.length;
    const ageLabels = ages.map(({ member, ageMs }) => `${member} ${formatDuration(ageMs)}`);
    return {
      title: `${listTruncated(members)} ${inflect(count, 'serves', 'serve')}, but the cluster's last heartbeat of ${inflect(count, 'it', 'them')} is old: ${listTruncated(ageLabels)}`,
      cause: joinSentences(
        `The leader notes when it last heard of each member, and after ${thresholdS} s without news it shows the member as offline.`,
        `After a start this is normal for up to ${Math.round(thresholdS * 1.5) + 10} s.`,
        areOthersFresh
          ? `When it lasts, the members can't reach each other on the cluster's network, or their clocks differ.`
          : isStart
            ? `No member's heartbeat is fresh, as after a start or a change of leader.`
            : `No member's heartbeat is fresh, and no start explains it: nobody sends them, so the cluster has no working leader, or the leader reaches nobody. ` +
              `The cluster takes every member for offline then, also for moving instances.`,
      ),
      act: isStart
        ? 'Look again in a minute'
        : `Look at the log of the leader (lxc cluster list names it) for "heartbeat", and at the network between the members. ` +
          `A reload gives the cluster another leader, and instances go on: ${RELOAD_LXD_COMMAND} there. Then`,
    };
  },

  'database-silent': ({ members, says: { said, isDisk, spares } }) => ({
    title: `LXD runs on ${listTruncated(members)}, but the cluster's database answers nobody${said === null ? '' : `: ${quoteOutput(said)}`}`,
    cause:
      `${listTruncated(members)} ${inflect(members.length, 'says that it is', 'say that they are')} ready, yet no question to the cluster's database comes back. ` +
      `So nearly every lxc command hangs or fails, and nothing can be changed; running instances go on. ` +
      `The daemons hold on to a database connection that is dead, or have no leader. This is no matter of versions.`,
    act:
      `${isDisk ? 'Look at the disk of every member first (df -h, dmesg). ' : ''}Reload LXD on every member, one after the other; instances go on: ${RELOAD_LXD_COMMAND}. When that does not help, stop LXD everywhere, ` +
      `move database/global aside on members that are no database members${spares.length === 0 ? '' : ` (${listTruncated(spares)})`}, and start all. Then`,
  }),
};

/** Enough voters run: what is missing is not they, but the way between them. */
function formatDisconnectedVoters(
  running: readonly string[],
  dialError: DialErrorKind | null,
  logLine: string | null,
): FindingText {
  const names = listTruncated(running);
  const intro = `LXD's database needs a majority of its voters that talk to each other. Enough of them run, so nobody has to be started. `;
  if (dialError === null) {
    return {
      title: `${names} ${inflect(running.length, 'runs', 'run')}, but ${inflect(running.length, 'has', 'have')} found no leader of the database`,
      cause: `${intro}Their logs do not say what keeps them apart. Right after a start the search for a leader takes up to a minute.`,
      act: `When it lasts longer than a minute, restart the daemons that search; instances go on: ${RELOAD_LXD_COMMAND} on ${names}. Then`,
    };
  }
  const { symptom, action } = DIAL_ERROR_MESSAGES[dialError];
  return {
    title: `${names} run, but ${symptom}${logLine === null ? '' : `: “${logLine}”`}`,
    cause: `${intro}What each of them says of the others is in the evidence. Until that is mended nobody can read or change anything; running instances go on.`,
    act: `${action}. Then`,
  };
}

/** LXD's documented way after the loss of a majority; the survivor does not serve, so nothing is stopped by stopping it. */
function formatQuorumLossRecovery(survivor: string, lost: readonly string[]): string {
  const remove = lost.map((member) => `lxc cluster remove ${member} --force`).join(' && ');
  return (
    `on ${survivor} stop LXD without touching its instances (sudo systemctl stop snap.lxd.daemon.unix.socket; echo crashed | sudo tee /var/snap/lxd/common/state; ` +
    `sudo systemctl stop --no-block snap.lxd.daemon; sudo kill -9 $(cat /var/snap/lxd/common/lxd.pid)), run sudo /snap/bin/lxd cluster recover-from-quorum-loss, ` +
    `start it (sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon)${remove === '' ? '' : `, then ${remove}`}`
  );
}
