/** Messages for findings about data that a probe could not read or interpret. */
import { LOAD_EXCUSE_MS } from '../../domain/diagnosis/shared/load-excuse.ts';
import { formatDuration } from '../../text/time.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { CheckId } from '../../domain/finding/check-ids.ts';
import type { EssentialPart, SlowHost } from '../../domain/finding/kinds/probe.ts';
import { listTruncated, inflect, joinSentences } from '../../text/grammar.ts';
import { formatSilentPool } from './storage.ts';
import type { FindingMessages } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { formatPackaging } from '../../text/packaging.ts';

function getPartLabels(pkg: Packaging): Readonly<Record<EssentialPart, string>> {
  return {
    snap: pkg.hasSnapd ? 'the snap state' : 'the package version',
    service: 'the service state',
    database: 'the database directory',
  };
}

/** What each check verifies. Completes "Could not verify". */
function getCheckSubjects(pkg: Packaging): Readonly<Record<CheckId, string>> {
  return {
    ssh: 'SSH access',
    host: 'the disk, clock and address of the host',
    snap: `the state of ${formatPackaging(pkg)}`,
    daemon: `the state of the ${pkg.product} daemon`,
    membership: 'cluster membership',
    certificates: 'the certificates',
    peers: 'the connections to the other members',
    quorum: 'the database quorum',
    versions: `the recorded ${pkg.product} version`,
    database: 'that the cluster database responds',
    storage: 'the storage pools',
    networks: 'the networks',
    heartbeat: 'the heartbeat',
  };
}

export function formatSlowHosts(hosts: readonly SlowHost[]): string {
  return joinSentences(...hosts.slice(0, 3).map(({ member, text }) => `${member}: ${text}.`));
}

export const INCOMPLETE_FINDING_MESSAGES: FindingMessages<
  'probe-incomplete' | 'unknown-version' | 'check-incomplete' | 'source-unreadable'
> = {
  'probe-incomplete': ({ members, says }, pkg) => {
    const names = listTruncated(members);
    const count = members.length;
    switch (says.of) {
      case 'nobody':
        return {
          title: 'No members are configured for this cluster',
          cause:
            'The configuration lists no members for this cluster. Lockstep has no host to probe, so the state of the cluster is unknown.',
        };
      case 'garbled':
        return {
          title: `Invalid probe output from ${names}`,
          cause:
            `The SSH login to ${names} succeeded, but the output could not be parsed. Possible causes are a login banner, a forced command or a dropped connection. ` +
            `The state of ${pkg.product} there is unknown.`,
        };
      case 'busy':
        return {
          title: `${names} ${inflect(count, 'was', 'were')} not probed: Lockstep is running a step there`,
          cause: `Lockstep runs one command at a time on each member, and the probe timed out waiting for the current command on ${names}. This says nothing about the state of ${pkg.product} there.`,
        };
      case 'slow':
        return {
          title: `${names} ${inflect(count, 'is', 'are')} overloaded or slow`,
          cause: `The SSH login succeeded, but the state of ${pkg.product} could not be read in time. ${formatSlowHosts(says.hosts)}`,
        };
      case 'parts':
        return {
          title: `Incomplete probe of ${names}: cannot read ${says.parts.map((part) => getPartLabels(pkg)[part]).join(', ')}`,
          cause:
            `${names} responded, but parts of the probe output are missing, so the other findings may be incomplete. ` +
            `Possible causes are a slow or overloaded host, or a missing command.`,
        };
      case 'table':
        return {
          title: says.hasCopy
            ? `${names} ${inflect(count, 'is', 'are')} online, but the live nodes table could not be read`
            : `The nodes table could not be read from ${names}`,
          cause:
            `The versions recorded in the cluster database are ${says.hasCopy ? 'uncertain, because only an older copy on disk is available' : 'unknown'}. ` +
            `Without them, Lockstep cannot predict what a member would do on restart, so it makes no changes.`,
        };
      case 'tables-differ':
        return {
          title: `${names} returned different nodes tables`,
          cause:
            `Lockstep read the nodes table through several members within seconds and got different results. ` +
            `Either the table changed between the reads, which is normal while members start, or the members do not share the same database. ` +
            `Check again before you change anything.`,
        };
      case 'behind':
        return {
          title: `${names} ${inflect(count, 'fails', 'fail')} with "version is behind", but the other members' versions are unknown`,
          cause:
            `${pkg.product} on ${names} finds a newer version recorded in the cluster database and exits on every start. ` +
            `Lockstep could not read a member or the nodes table, so it cannot tell whether that record is stale or another member really has that version. ` +
            `A change based on a guess could make things worse.`,
        };
      case 'daemon':
        return {
          title: `The state of ${pkg.product} on ${names} is unknown`,
          cause:
            `${names} responded, but the probe does not show whether ${pkg.product} is online, waiting or failing there. ` +
            `${pkg.product} may be between two states, in which case another check in a minute usually gives a clear result.`,
        };
      default:
        return assertNever(says);
    }
  },

  'check-incomplete': ({ members, says: { check } }, pkg) => ({
    title: `Could not verify ${getCheckSubjects(pkg)[check]} on ${listTruncated(members)}`,
    cause:
      `The probe of ${listTruncated(members)} did not return the facts that the ${check} check needs, so the cluster is not reported as healthy. ` +
      `No fault was found in this check. The evidence lists any parts of the probe that failed.`,
  }),

  'source-unreadable': ({ members, says }, pkg) => {
    switch (says.of) {
      case 'ceph':
        return {
          title: 'Ceph can no longer be checked',
          cause: `"ceph health" has worked before, but now gives no result on the members that were asked. It needs Ceph's client and an administrator's key.`,
        };
      case 'load':
        return {
          title: `${says.service === 'ceph' ? 'Ceph' : 'OVN'} did not answer in time, but the hosts that asked are overloaded`,
          cause: `The load may be the cause of the timeout, or its result. If there is no answer for ${formatDuration(LOAD_EXCUSE_MS)}, Lockstep reports an outage.`,
        };
      case 'pool':
        return formatSilentPool(listTruncated(members), says, pkg);
      case 'problem':
        return {
          title: `Could not verify that this has ended: ${says.title}`,
          cause:
            'This probe could not read the source that showed the problem. The problem stays open until a probe does.',
        };
      default:
        return assertNever(says);
    }
  },

  'unknown-version': ({ members }, pkg) => ({
    title: `The API extension count of ${pkg.product} on ${listTruncated(members)} is unknown`,
    cause:
      `Lockstep could not get the count from the installed binary, the running daemon, other members with the same revision or its table of releases. ` +
      `The count decides whether a member can start, and it cannot be inferred from the version label. ` +
      `Lockstep does not plan a recovery until the count is known.`,
  }),
};
