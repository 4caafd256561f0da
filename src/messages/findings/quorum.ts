/** Messages for findings about a lost quorum and stale heartbeats. */
import type { DialErrorKind } from '../../domain/finding/shared-params.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import { listTruncated, quoteOutput, joinSentences, inflect } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { FindingText, FindingMessages } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

/** Clauses that complete "m1 and m2 are running but", and the same errors where they cut off only some members. */
export const DIAL_ERRORS: Readonly<Record<DialErrorKind, { readonly symptom: string; readonly reason: string }>> = {
  expired: { symptom: "reject each other's certificates", reason: 'a certificate is expired or not yet valid' },
  certificate: { symptom: "reject each other's certificates", reason: 'the cluster certificate is rejected' },
  forbidden: {
    symptom: "reject each other's requests (HTTP 403)",
    reason: 'its server certificate is not trusted (HTTP 403)',
  },
  names: { symptom: "cannot resolve each other's hostnames", reason: 'the hostnames do not resolve' },
  'own-address': {
    symptom: 'no longer have their cluster addresses',
    reason: 'the cluster address is missing on the host',
  },
  network: { symptom: 'cannot reach each other on the cluster network', reason: 'the cluster port does not respond' },
  'large-packets': {
    symptom: 'lose packets to each other, at least large ones',
    reason: 'packets are lost, at least large ones',
  },
  nobody: {
    symptom: "find nothing listening at each other's addresses",
    reason: 'connections to the cluster port are refused',
  },
};

export const QUORUM_FINDING_MESSAGES: FindingMessages<'quorum-lost' | 'heartbeat-stale'> = {
  'quorum-lost': ({ members, says }, pkg) =>
    says.of === 'apart' ? formatDisconnectedVoters(says, pkg) : formatMissingVoters(members, says),

  'heartbeat-stale': ({ members, says: { ages, thresholdS, areOthersFresh, isStart, leader } }, pkg) => {
    const count = members.length;
    const ageLabels = ages.map(({ member, ageMs }) => `${member} ${formatDuration(ageMs)}`);
    return {
      title:
        leader !== undefined
          ? `The leader ${leader} sends no heartbeats, so ${pkg.product} treats every member as offline`
          : `${listTruncated(members)} ${inflect(count, 'is online but its heartbeat is', 'are online but their heartbeats are')} stale: ${listTruncated(ageLabels)}`,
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
    };
  },
};

type DisconnectedVoters = Extract<FindingData<'quorum-lost'>['says'], { readonly of: 'apart' }>;
type MissingVoters = Extract<FindingData<'quorum-lost'>['says'], { readonly of: 'missing' }>;

function formatMissingVoters(members: readonly string[], says: MissingVoters): FindingText {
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
      says.hasNoCopy === true ? 'No other member has a copy, so the quorum cannot be recovered.' : null,
      dead.length > 0
        ? `${listTruncated(dead)} ${inflect(dead.length, 'was', 'were')} declared dead and must not be started.`
        : null,
      unseen.length > 0 ? `The state of ${listTruncated(unseen)} is unknown.` : null,
      `${listTruncated(members)} cannot read or change anything until ${erased.length > 0 ? 'there is a quorum again' : voters === 1 ? 'it is back' : 'enough voters are back'}, but instances keep running.`,
      `This is not version skew.`,
      survivor === null || (unseen.length === 0 && erased.length + dead.length > 0)
        ? null
        : `If ${unseen.length === 0 ? 'the missing voters are' : isOrAre(unseen)} permanently lost, a quorum recovery (recover-quorum) lets the surviving members continue alone, ` +
            `discarding any data that only the lost members had. Do not use it if they might come back, because that would split the cluster.`,
    ),
  };
}

function formatMissingVotersTitle(members: readonly string[], says: MissingVoters): string {
  const { stopped, unseen, failing, running, needed, voters } = says;
  const [only] = [...stopped, ...unseen, ...failing];
  if (voters === 1 && only !== undefined) {
    return `Quorum lost: ${only}, the only database voter, is ${stopped.length > 0 ? 'stopped' : unseen.length > 0 ? 'unreachable' : 'failing'}`;
  }
  if (voters - stopped.length < needed) {
    return `Quorum lost: ${stopped.length} of ${voters} database voters ${inflect(stopped.length, 'is', 'are')} stopped (${listTruncated(stopped)})`;
  }
  const missing = [...new Set([...stopped, ...unseen, ...failing, ...says.erased])].toSorted();
  return missing.length === 0
    ? `No quorum on ${listTruncated(members)}: ${running} of ${voters} voters ${inflect(running, 'is', 'are')} known to be running, ${needed} ${inflect(needed, 'is', 'are')} required`
    : `No quorum on ${listTruncated(members)}: ${listTruncated(missing)} ${inflect(missing.length, 'is', 'are')} missing, and ${needed} of ${voters} voters must run`;
}

/** Formats the case where enough voters are running for a quorum but cannot communicate with each other. */
function formatDisconnectedVoters(
  { running, trouble: dialError, said: logLine, lost, isOverdue }: DisconnectedVoters,
  pkg: Packaging,
): FindingText {
  const names = listTruncated(running);
  const intro = `The cluster database requires a majority of its voters to be in contact with each other. Enough voters are running for that. `;
  if (lost !== undefined) {
    return {
      title: `No database leader: ${names} have lost contact with ${listTruncated(lost)}, and ${isOverdue === true ? 'have not recovered' : 'should recover within a minute'}`,
      cause:
        `${names} are a majority of the voters and can reach each other, so they can elect a leader without ${listTruncated(lost)}. ` +
        `Each daemon first waits up to 30 s on its connection to the old leader. Instances keep running.`,
    };
  }
  if (running.length === 1) {
    return {
      title: `No database leader: ${names} is the only voter, but has not taken the lead${logLine === null ? '' : `: ${quoteOutput(logLine)}`}`,
      cause:
        `${names} needs no other member for a quorum, so the fault is on that host. ` +
        `${pkg.product} connects to its own database through its cluster address, which must exist and accept connections.`,
    };
  }
  if (dialError === null) {
    return {
      title: `No database leader: ${names} ${inflect(running.length, 'is', 'are')} running but cannot find one`,
      cause: `${intro}Their logs do not show why they cannot connect. Right after a start, finding a leader can take up to a minute.`,
    };
  }
  const { symptom } = DIAL_ERRORS[dialError];
  return {
    title: `No quorum: ${names} are running but ${symptom}${logLine === null ? '' : `: “${logLine}”`}`,
    cause: `${intro}The evidence shows the connection errors that each member logs. Until they are fixed, nothing can be read or changed, but instances keep running.`,
  };
}
