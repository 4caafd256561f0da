/**
 * Messages for findings about the cluster database: lost quorum, a split, members that are cut off, stale heartbeats and
 * unanswered queries.
 */
import type { DialErrorKind, FindingData } from '../../domain/message-params/finding-params.ts';
import { listTruncated, quoteOutput, joinSentences, inflect, lowercaseFirst, plural } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { formatReported } from './member-output.ts';
import type { FindingText, FindingMessages } from './types.ts';
import {
  formatAdmin,
  formatDisableCommand,
  formatKillCommand,
  formatReloadCommand,
} from '../../text/shell-commands.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

interface DialErrorText {
  /** A clause that completes "m1 and m2 are running but". */
  readonly symptom: string;
  readonly action: string;
  /** LXD reads what the action changes only when it starts. */
  readonly needsRestart?: true;
}

function getDialErrorMessages(pkg: Packaging): Readonly<Record<DialErrorKind, DialErrorText>> {
  return {
    expired: {
      symptom: "reject each other's certificates",
      action:
        'Check the clocks first (timedatectl), because a wrong clock makes a valid certificate appear expired or not yet valid. ' +
        `If the certificate really has expired, it cannot be renewed through the API without a leader. In that case, copy the same valid cluster.crt and cluster.key to ${pkg.dataDir} on every member`,
      needsRestart: true,
    },
    certificate: {
      symptom: "reject each other's certificates",
      action:
        `Check that all members have the same cluster certificate: sha256sum ${pkg.dataDir}/cluster.crt. ` +
        'On any member where it differs, copy cluster.crt and cluster.key from the others',
      needsRestart: true,
    },
    forbidden: {
      symptom: "reject each other's requests (HTTP 403)",
      action:
        `A member accepts only the server certificates in its local database: ${formatAdmin(pkg)} sql local "SELECT name, fingerprint FROM certificates". ` +
        `If a member's server.crt was replaced, restore the old one and its key. If entries were deleted from the trust store, insert them there again on every member`,
      needsRestart: true,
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
      action: `Check that ${pkg.product} is listening there (ss -ltnp) and that the addresses still belong to the members`,
    },
  };
}

interface LinkErrorText {
  readonly reason: string;
  readonly action: (from: string, to: string) => string;
}

/** The same errors where they cut off only some members. */
function getLinkErrorMessages(pkg: Packaging): Readonly<Record<DialErrorKind, LinkErrorText>> {
  return {
    expired: {
      reason: 'a certificate is expired or not yet valid',
      action: (from, to) =>
        `Check the clock on ${from} (timedatectl) and the dates of cluster.crt on ${to} (openssl x509 -noout -dates -in ${pkg.dataDir}/cluster.crt). ` +
        `If it has expired, copy the same new cluster.crt and cluster.key to every member, and restart ${pkg.product} on all of them: ${formatReloadCommand(pkg)}`,
    },
    certificate: {
      reason: 'the cluster certificate is rejected',
      action: (from, to) =>
        `Compare ${pkg.dataDir}/cluster.crt on ${from} with that on ${to}. On the member that is cut off, install cluster.crt and cluster.key from an online member, and restart ${pkg.product}: ${formatReloadCommand(pkg)}`,
    },
    forbidden: {
      reason: 'its server certificate is not trusted (HTTP 403)',
      action: (from) =>
        `Compare ${pkg.dataDir}/server.crt on ${from} with its entry in ${pkg.client} config trust list. If it was replaced, restore the old server.crt and server.key, or update that entry`,
    },
    names: {
      reason: 'the hostnames do not resolve',
      action: (from) => `Fix DNS on ${from}, or add the members to /etc/hosts there`,
    },
    'own-address': {
      reason: 'the cluster address is missing on the host',
      action: (from) => `Restore the cluster address on ${from} (ip address)`,
    },
    network: {
      reason: 'the cluster port does not respond',
      action: (from, to) =>
        `Open the cluster port (8443 by default) from ${from} to ${to}: check the firewall, routes, VLAN and MTU`,
    },
    nobody: {
      reason: 'connections to the cluster port are refused',
      action: (_from, to) =>
        `Check that ${pkg.product} listens on its cluster address on ${to} (ss -ltnp). If it does, a firewall rejects the connection. If not, restart ${pkg.product} there (instances keep running): ${formatReloadCommand(pkg)}`,
    },
  };
}

export const QUORUM_FINDING_MESSAGES: FindingMessages<
  | 'quorum-lost'
  | 'heartbeat-stale'
  | 'database-silent'
  | 'database-slow'
  | 'peer-unreachable'
  | 'member-unresponsive'
  | 'cluster-split'
> = {
  'quorum-lost': ({ members, says }, pkg) =>
    says.of === 'apart' ? formatDisconnectedVoters(says, pkg) : formatMissingVoters(members, says, pkg),

  'cluster-split': ({ says: { groups, removed, dead } }, pkg) => {
    const stale = removed.length === 0 ? null : listTruncated(removed);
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
      act:
        (dead !== undefined
          ? `Stop ${pkg.product} now on ${listTruncated(dead)}, which ${inflect(dead.length, 'was', 'were')} declared dead`
          : stale === null
            ? `Decide which group to keep, and stop ${pkg.product} on every member of the other now`
            : `Stop ${pkg.product} on one group now, normally on ${stale}, which the other group has removed`) +
        `. This also shuts down the instances there: ${formatDisableCommand(pkg)}. Those members must be reinstalled before they join again. Then run`,
    };
  },

  'peer-unreachable': ({ members, says: { direction, peers, trouble, said } }, pkg) => {
    const [names, others] = [listTruncated(members), listTruncated(peers)];
    const [from, to] = direction === 'outbound' ? [names, others] : [others, names];
    const { reason, action } = getLinkErrorMessages(pkg)[trouble];
    return {
      title: `${from} cannot connect to ${to}: ${said === null ? reason : quoteOutput(said)}`,
      cause:
        `${pkg.product} is running on ${names}, but it is cut off from the rest of the cluster: ${reason}. ` +
        `The other members have a leader and keep working. Instances keep running.`,
      act: `${action(from, to)}. Then run`,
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
        act: `${formatRestart(names, { isReady: false }, pkg)}. Then run`,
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
      act: `${diskError === null ? '' : `Check the disk on ${names} (df -h, dmesg), and fix it before any restart. `}Restart ${pkg.product} on ${names}${members.length === 1 ? '' : ', one at a time'} (instances keep running): ${formatReloadCommand(pkg)}. Then run`,
    };
  },

  'heartbeat-stale': ({ members, says: { ages, thresholdS, areOthersFresh, isStart } }, pkg) => {
    const count = members.length;
    const ageLabels = ages.map(({ member, ageMs }) => `${member} ${formatDuration(ageMs)}`);
    return {
      title: `${listTruncated(members)} ${inflect(count, 'is online but its heartbeat is', 'are online but their heartbeats are')} stale: ${listTruncated(ageLabels)}`,
      cause: joinSentences(
        `The leader records the last heartbeat of each member, and shows a member as offline after ${thresholdS} s without one.`,
        `A stale heartbeat is normal for up to ${Math.round(thresholdS * 1.5) + 10} s after ${pkg.product} starts.`,
        areOthersFresh
          ? `If it persists, either the members cannot reach each other on the cluster network or their clocks differ.`
          : isStart
            ? `No member has a recent heartbeat, which is expected after a start or a leader change.`
            : `No member has a recent heartbeat and no recent start explains it, so either the cluster has no working leader or the leader cannot reach any member. ` +
              `${pkg.product} then treats every member as offline, including when it moves instances.`,
      ),
      act: isStart
        ? 'Check again in a minute'
        : `Search the leader's log for "heartbeat" (${pkg.client} cluster list shows the leader), and check the network between the members. ` +
          `To get a new leader, restart ${pkg.product} on the current one (instances keep running): ${formatReloadCommand(pkg)}. Then run`,
    };
  },

  'database-slow': ({ members }, pkg) => ({
    title: `Database transactions keep timing out on ${listTruncated(members)}`,
    cause:
      `${pkg.product} on ${listTruncated(members)} has logged repeated timeouts of the cluster database in the last 10 min, so some requests are slow or fail. ` +
      `The usual causes are a slow disk on a voter, an overloaded leader, and packet loss between the members.`,
    act: 'Check the disk latency and load on the voters, starting with the leader (iostat -x, dmesg), and the network between them. Then run',
  }),
  'database-silent': ({ members, says: { said, isDisk, spares, full } }, pkg) => ({
    title: `${pkg.product} is running on ${listTruncated(members)}, but the cluster database is not responding${said === null ? '' : `: ${quoteOutput(said)}`}`,
    cause:
      `${pkg.product} on ${listTruncated(members)} reports that it is ready, but queries to the cluster database get no response. ` +
      `Almost every ${pkg.client} command hangs or fails and nothing can be changed, but instances keep running. ` +
      `${full.length > 0 ? `The full disk on ${listTruncated(full)} is the likely cause.` : 'The daemons are either stuck on a dead database connection or have no leader.'} This is not version skew.`,
    act: joinSentences(
      isDisk ? 'First check the disk on every member (df -h, dmesg).' : null,
      `Restart ${pkg.product} on ${listTruncated(members)}${members.length === 1 ? '' : ', one at a time'} (instances keep running): ${formatReloadCommand(pkg)}.`,
      spares.length === 0
        ? `If a daemon does not exit, end it: ${formatKillCommand(pkg)}.`
        : `If that does not help, stop ${pkg.product} on all members, move database/global aside on the members that have no database role (${listTruncated(spares)}), and start ${pkg.product} on all members.`,
      'Then run',
    ),
  }),
};

/** A daemon that is not ready defers a reload until it is. */
function formatRestart(names: string, { isReady }: { readonly isReady: boolean }, pkg: Packaging): string {
  return isReady
    ? `Restart ${pkg.product} on ${names} (instances keep running): ${formatReloadCommand(pkg)}`
    : `End the daemon on ${names}, which systemd then restarts (instances keep running): ${formatKillCommand(pkg)}`;
}

type DisconnectedVoters = Extract<FindingData<'quorum-lost'>['says'], { readonly of: 'apart' }>;
type MissingVoters = Extract<FindingData<'quorum-lost'>['says'], { readonly of: 'missing' }>;

function formatMissingVoters(members: readonly string[], says: MissingVoters, pkg: Packaging): FindingText {
  const { stopped, failing, erased, voters, survivor, dead = [] } = says;
  const unseen = says.unseen.filter((member) => !dead.includes(member));
  const isOrAre = (names: readonly string[]): string => `${listTruncated(names)} ${inflect(names.length, 'is', 'are')}`;
  return {
    title: formatMissingVotersTitle(members, says),
    cause: joinSentences(
      voters === 1
        ? `The cluster database has a single voter, as in every cluster of two, and works only while that member is running.`
        : `The cluster database has no quorum: it works only while more than half of its voters are running.`,
      stopped.length > 0 ? `${isOrAre(stopped)} stopped.` : null,
      failing.length > 0 ? `${isOrAre(failing)} failing.` : null,
      erased.length > 0
        ? `${listTruncated(erased)} no longer ${inflect(erased.length, 'has', 'have')} the cluster database.`
        : null,
      dead.length > 0
        ? `${listTruncated(dead)} ${inflect(dead.length, 'was', 'were')} declared dead and must not be started.`
        : null,
      unseen.length > 0 ? `The state of ${listTruncated(unseen)} is unknown.` : null,
      `${listTruncated(members)} cannot read or change anything until ${voters === 1 ? 'it is' : 'enough voters are'} back, but instances keep running.`,
      `This is not version skew.`,
      survivor === null || (unseen.length === 0 && erased.length + dead.length > 0)
        ? null
        : `If ${unseen.length === 0 ? 'the missing voters are' : isOrAre(unseen)} permanently lost, a quorum recovery (recover-quorum) lets the surviving members continue alone, ` +
            `discarding any data that only the lost members had. Do not use it if they might come back, because that would split the cluster.`,
    ),
    act: `${formatMissingVotersAction({ ...says, unseen, erased: [...erased, ...dead] }, pkg)}. Then run`,
  };
}

function formatMissingVotersTitle(members: readonly string[], says: MissingVoters): string {
  const { stopped, unseen, failing, running, needed, voters } = says;
  const [only] = [...stopped, ...unseen, ...failing];
  if (voters === 1 && only !== undefined) {
    return `Quorum lost: ${only}, the only database voter, is ${stopped.length > 0 ? 'stopped' : unseen.length > 0 ? 'unreachable' : 'failing'}`;
  }
  return voters - stopped.length < needed
    ? `Quorum lost: ${stopped.length} of ${voters} database voters ${inflect(stopped.length, 'is', 'are')} stopped`
    : `No quorum on ${listTruncated(members)}: ${running} of ${voters} voters ${inflect(running, 'is', 'are')} known to be running, ${needed} ${inflect(needed, 'is', 'are')} required`;
}

function formatMissingVotersAction(
  { stopped, unseen, failing, erased, running, needed, survivor, needsDamaged }: MissingVoters,
  pkg: Packaging,
): string {
  const start = stopped.length === 0 ? null : `Start ${pkg.product} on ${listTruncated(stopped)}`;
  if (start !== null && running + stopped.length >= needed) return start;
  if (needsDamaged === true) {
    return `Bring ${listTruncated(unseen)} back if at all possible, because a damaged database can be replaced only while there is a quorum. Only if ${listTruncated(unseen)} ${inflect(unseen.length, 'is', 'are')} gone for good, request a quorum recovery (recover-quorum ${unseen.join(' ')}), which says what to do with the damaged member`;
  }
  const repair = failing.length === 0 ? null : `Get ${pkg.product} on ${listTruncated(failing)} running again`;
  const steps = [start, repair].filter((step) => step !== null);
  if (running + stopped.length + failing.length >= needed) return steps.join('. ');
  if (unseen.length === 0 && erased.length > 0 && survivor !== null) {
    return [
      ...steps,
      `The quorum can only be recovered without ${listTruncated(erased)}, which recover-quorum does`,
    ].join('. ');
  }
  const lost = unseen.length === 0 ? 'the missing voters' : listTruncated(unseen);
  const noSurvivor = `No other running member holds a copy of the database, so a quorum recovery is not possible`;
  return [...steps, `Bring ${lost} back if at all possible`, ...(survivor === null ? [noSurvivor] : [])].join('. ');
}

/** Formats the case where enough voters are running for a quorum but cannot communicate with each other. */
function formatDisconnectedVoters(
  { running, trouble: dialError, said: logLine, isReady }: DisconnectedVoters,
  pkg: Packaging,
): FindingText {
  const names = listTruncated(running);
  const intro = `The cluster database requires a majority of its voters to be in contact with each other. Enough voters are running for that. `;
  if (running.length === 1) {
    return {
      title: `No database leader: ${names} is the only voter, but has not taken the lead${logLine === null ? '' : `: ${quoteOutput(logLine)}`}`,
      cause:
        `${names} needs no other member for a quorum, so the fault is on that host. ` +
        `${pkg.product} connects to its own database through its cluster address, which must exist and accept connections.`,
      act:
        dialError === null
          ? `If this lasts longer than a minute, check the disk and the cluster address on ${names} (df -h, ip address). ${formatRestart(names, { isReady }, pkg)}. Then run`
          : dialError === 'network' || dialError === 'nobody'
            ? `Check that ${names} still has its cluster address (ip address), and give it back if it has changed. If it has not, check the local firewall. Then run`
            : `${getLinkErrorMessages(pkg)[dialError].action(names, names)}. Then run`,
    };
  }
  if (dialError === null) {
    return {
      title: `No database leader: ${names} ${inflect(running.length, 'is', 'are')} running but cannot find one`,
      cause: `${intro}Their logs do not show why they cannot connect. Right after a start, finding a leader can take up to a minute.`,
      act: `If this lasts longer than a minute, ${lowercaseFirst(formatRestart(names, { isReady }, pkg))}. Then run`,
    };
  }
  const { symptom, action, needsRestart } = getDialErrorMessages(pkg)[dialError];
  return {
    title: `No quorum: ${names} are running but ${symptom}${logLine === null ? '' : `: “${logLine}”`}`,
    cause: `${intro}The evidence shows the connection errors that each member logs. Until they are fixed, nothing can be read or changed, but instances keep running.`,
    act: `${action}. ${needsRestart ? `${formatRestart(names, { isReady }, pkg)}. ` : ''}Then run`,
  };
}
