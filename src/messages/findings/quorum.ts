/**
 * Messages for findings about the cluster database: lost quorum, no leader, stale heartbeats and unanswered queries.
 */
import type { DialErrorKind } from '../../domain/message-params/finding-params.ts';
import { listTruncated, quoteOutput, joinSentences, inflect } from '../grammar.ts';
import { formatDuration } from '../time.ts';
import { RELOAD_LXD_COMMAND } from './shell-commands.ts';
import type { FindingText, FindingMessages } from './types.ts';

interface DialErrorText {
  /** A clause that completes "m1 and m2 are running but". */
  readonly symptom: string;
  readonly action: string;
}

const DIAL_ERROR_MESSAGES: Readonly<Record<DialErrorKind, DialErrorText>> = {
  expired: {
    symptom: "reject each other's certificates",
    action:
      'Check the clocks first (timedatectl), because a wrong clock makes a valid certificate appear expired or not yet valid. ' +
      'If the certificate really has expired, it cannot be renewed through the API without a leader. In that case, copy the same valid cluster.crt and cluster.key ' +
      'to /var/snap/lxd/common/lxd on every member and reload LXD on each: sudo systemctl reload snap.lxd.daemon',
  },
  certificate: {
    symptom: "reject each other's certificates",
    action:
      'Check that all members have the same cluster certificate: sha256sum /var/snap/lxd/common/lxd/cluster.crt. ' +
      'On any member where it differs, copy cluster.crt and cluster.key from the others and reload LXD: sudo systemctl reload snap.lxd.daemon',
  },
  forbidden: {
    symptom: "reject each other's requests (HTTP 403)",
    action:
      'Compare the output of lxc cluster list on each member. LXD rejects a member that was removed or whose certificate is unknown to the others',
  },
  names: {
    symptom: "cannot resolve each other's hostnames",
    action: 'Fix DNS, or add the members to /etc/hosts',
  },
  'own-address': {
    symptom: 'no longer have their cluster addresses',
    action: 'Restore the cluster address on each host (ip address)',
  },
  network: {
    symptom: 'cannot reach each other on the cluster network',
    action: 'Fix the network so that port 8443 is open between all members (check the firewall, VLAN and MTU)',
  },
  nobody: {
    symptom: "find nothing listening at each other's addresses",
    action: 'Check that LXD is listening there (ss -ltnp) and that the addresses still belong to the members',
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
          ? `Quorum lost: ${stopped.length} of ${voters} database voters ${inflect(stopped.length, 'is', 'are')} stopped`
          : `No quorum on ${alive}: ${running} of ${voters} voters ${inflect(running, 'is', 'are')} known to be running, ${needed} are required`,
      cause: joinSentences(
        `The cluster database has no quorum: it works only while more than half of its voters are running.`,
        stopped.length > 0 ? `${listTruncated(stopped)} ${inflect(stopped.length, 'is', 'are')} stopped.` : null,
        unseen.length > 0 ? `The state of ${listTruncated(unseen)} is unknown.` : null,
        `${alive} cannot read or change anything until enough voters are back, but instances keep running.`,
        `This is not version skew.`,
        survivor === null
          ? null
          : `If ${listTruncated(unseen)} ${inflect(unseen.length, 'is', 'are')} permanently lost, LXD's quorum loss recovery can make one surviving member the only voter, ` +
              `discarding any data that only the lost members had. Do not use it if they might come back, because that would split the cluster.`,
      ),
      act:
        survivor === null
          ? `Start LXD on ${listTruncated(stopped)}. Then run`
          : `Bring ${listTruncated(unseen)} back if at all possible. Only if ${inflect(unseen.length, 'it is', 'they are')} permanently lost: ${formatQuorumLossRecovery(survivor, unseen)}. Then run`,
    };
  },

  'heartbeat-stale': ({ members, says: { ages, thresholdS, areOthersFresh, isStart } }) => {
    const count = members.length;
    const ageLabels = ages.map(({ member, ageMs }) => `${member} ${formatDuration(ageMs)}`);
    return {
      title: `${listTruncated(members)} ${inflect(count, 'is online but its heartbeat is', 'are online but their heartbeats are')} stale: ${listTruncated(ageLabels)}`,
      cause: joinSentences(
        `The leader records the last heartbeat of each member, and shows a member as offline after ${thresholdS} s without one.`,
        `A stale heartbeat is normal for up to ${Math.round(thresholdS * 1.5) + 10} s after LXD starts.`,
        areOthersFresh
          ? `If it persists, either the members cannot reach each other on the cluster network or their clocks differ.`
          : isStart
            ? `No member has a recent heartbeat, which is expected after a start or a leader change.`
            : `No member has a recent heartbeat and no recent start explains it, so either the cluster has no working leader or the leader cannot reach any member. ` +
              `LXD then treats every member as offline, including when it moves instances.`,
      ),
      act: isStart
        ? 'Check again in a minute'
        : `Search the leader's log for "heartbeat" (lxc cluster list shows the leader), and check the network between the members. ` +
          `To get a new leader, reload LXD on the current one (instances keep running): ${RELOAD_LXD_COMMAND}. Then run`,
    };
  },

  'database-silent': ({ members, says: { said, isDisk, spares } }) => ({
    title: `LXD is running on ${listTruncated(members)}, but the cluster database is not responding${said === null ? '' : `: ${quoteOutput(said)}`}`,
    cause:
      `LXD on ${listTruncated(members)} reports that it is ready, but queries to the cluster database get no response. ` +
      `Almost every lxc command hangs or fails and nothing can be changed, but instances keep running. ` +
      `The daemons are either stuck on a dead database connection or have no leader. This is not version skew.`,
    act:
      `${isDisk ? 'First check the disk on every member (df -h, dmesg). ' : ''}Reload LXD on every member, one at a time (instances keep running): ${RELOAD_LXD_COMMAND}. If that does not help, stop LXD on all members, ` +
      `move database/global aside on the members that have no database role${spares.length === 0 ? '' : ` (${listTruncated(spares)})`}, and start LXD on all members. Then run`,
  }),
};

/** Formats the case where enough voters are running for a quorum but cannot communicate with each other. */
function formatDisconnectedVoters(
  running: readonly string[],
  dialError: DialErrorKind | null,
  logLine: string | null,
): FindingText {
  const names = listTruncated(running);
  const intro = `The cluster database requires a majority of its voters to be in contact with each other. Enough voters are running, so no member needs to be started. `;
  if (dialError === null) {
    return {
      title: `No database leader: ${names} ${inflect(running.length, 'is', 'are')} running but cannot find one`,
      cause: `${intro}Their logs do not show why they cannot connect. Right after a start, finding a leader can take up to a minute.`,
      act: `If this lasts longer than a minute, restart LXD on ${names} (instances keep running): ${RELOAD_LXD_COMMAND}. Then run`,
    };
  }
  const { symptom, action } = DIAL_ERROR_MESSAGES[dialError];
  return {
    title: `No quorum: ${names} are running but ${symptom}${logLine === null ? '' : `: “${logLine}”`}`,
    cause: `${intro}The evidence shows the connection errors that each member logs. Until they are fixed, nothing can be read or changed, but instances keep running.`,
    act: `${action}. Then run`,
  };
}

/**
 * LXD's documented procedure for recovering from quorum loss. The survivor is not online, so stopping its daemon adds
 * no downtime.
 */
function formatQuorumLossRecovery(survivor: string, lost: readonly string[]): string {
  const remove = lost.map((member) => `lxc cluster remove ${member} --force`).join(' && ');
  return (
    `on ${survivor}, stop LXD without stopping its instances (sudo systemctl stop snap.lxd.daemon.unix.socket; echo crashed | sudo tee /var/snap/lxd/common/state; ` +
    `sudo systemctl stop --no-block snap.lxd.daemon; sudo kill -9 $(cat /var/snap/lxd/common/lxd.pid)), run sudo /snap/bin/lxd cluster recover-from-quorum-loss, ` +
    `start LXD (sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon)${remove === '' ? '' : `, and run ${remove}`}`
  );
}
