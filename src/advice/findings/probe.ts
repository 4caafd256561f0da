/** What Lockstep says and advises about what a probe could not read, and the all-clear. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { LOAD_EXCUSE_MS } from '../../domain/diagnosis/shared/load-excuse.ts';
import type { CheckId } from '../../domain/finding/check-ids.ts';
import { suggestsRecovery } from '../../domain/finding/finding.ts';
import type { EssentialPart, ProbeParams, SilentPool } from '../../domain/finding/kinds/probe.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { draftManual, draftSnapdRestart, draftSymptom, draftWait, type StepDraft } from '../shared/step-drafts.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatBuild, formatReported, inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { formatPackaging } from '../../text/packaging.ts';
import { formatDuration } from '../../text/time.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';
import { formatSlowHosts, THEN_DOCTOR } from '../shared/phrases.ts';
import { formatPoolUsers } from '../shared/pool-users.ts';
import { deferRestart } from '../shared/restarts.ts';

export const PROBE_ADVICE: AdviceTable<keyof ProbeParams> = {
  'in-step': {
    describe: ({ members: { length: count }, says: { runs, stopped } }, pkg) => {
      if (stopped !== undefined) {
        const { notRunning, members } = stopped;
        return {
          name: 'All members are online, but not all instances are running',
          details: `${formatInstanceNames(notRunning)} ${inflect(notRunning.count, 'is', 'are')} not running on ${listTruncated(members)}`,
          cause: `${pkg.product} would start ${listTruncated(notRunning.names.map(formatReported))} automatically. Lockstep could not read the recorded state, so this may be intended.`,
        };
      }
      return {
        name: 'Healthy',
        details: `${count === 1 ? 'the only member runs' : `all ${count} members run`} ${formatBuild(runs)}`,
        cause:
          `All members are online and run the same ${pkg.product} version, which matches the cluster database. ` +
          `No member would wait for another version after a restart.`,
      };
    },
    steps: ({ members, says }) =>
      says.stopped === undefined
        ? []
        : draftManual('investigate', members, 'Find out whether these instances were stopped on purpose'),
  },
  'probe-incomplete': {
    describe: ({ members, says }, pkg) => {
      const names = listTruncated(members);
      const count = members.length;
      switch (says.of) {
        case 'nobody':
          return {
            name: 'No members are configured for this cluster',
            cause:
              'The configuration lists no members for this cluster. Lockstep has no host to probe, so the state of the cluster is unknown.',
          };
        case 'garbled':
          return {
            name: `Invalid probe output from ${names}`,
            cause:
              `The SSH login to ${names} succeeded, but the output could not be parsed. Possible causes are a login banner, a forced command or a dropped connection. ` +
              `The state of ${pkg.product} there is unknown.`,
          };
        case 'busy':
          return {
            name: `${names} ${inflect(count, 'was', 'were')} not probed`,
            details: 'Lockstep is running a step there',
            cause: `Lockstep runs one command at a time on each member, and the probe timed out waiting for the current command on ${names}. This says nothing about the state of ${pkg.product} there.`,
          };
        case 'slow':
          return {
            name: `${names} ${inflect(count, 'is', 'are')} overloaded or slow`,
            cause: `The SSH login succeeded, but the state of ${pkg.product} could not be read in time. ${formatSlowHosts(says.hosts)}`,
          };
        case 'parts':
          return {
            name: `Incomplete probe of ${names}`,
            details: `cannot read ${says.parts.map((part) => getPartLabels(pkg)[part]).join(', ')}`,
            cause:
              `${names} responded, but parts of the probe output are missing, so the other findings may be incomplete. ` +
              `Possible causes are a slow or overloaded host, or a missing command.`,
          };
        case 'table':
          return {
            name: `The ${says.hasCopy ? 'live ' : ''}nodes table could not be read from ${names}`,
            cause:
              `The versions recorded in the cluster database are ${says.hasCopy ? 'uncertain, because only an older copy on disk is available' : 'unknown'}. ` +
              `Without them, Lockstep cannot predict what a member would do on restart, so it makes no changes.`,
          };
        case 'tables-differ':
          return {
            name: `${names} returned different nodes tables`,
            cause:
              `Lockstep read the nodes table through several members within seconds and got different results. ` +
              `Either the table changed between the reads, which is normal while members start, or the members do not share the same database. ` +
              `Check again before you change anything.`,
          };
        case 'behind':
          return {
            name: `${names} ${inflect(count, 'fails', 'fail')} the version check at startup`,
            details: "the other members' versions are unknown",
            cause:
              `${pkg.product} on ${names} finds a newer version recorded in the cluster database and exits on every start with "version is behind". ` +
              `Lockstep could not read a member or the nodes table, so it cannot tell whether that record is stale or another member really has that version. ` +
              `A change based on a guess could make things worse.`,
          };
        case 'daemon':
          return {
            name: `The state of ${pkg.product} on ${names} is unknown`,
            cause:
              `${names} responded, but the probe does not show whether ${pkg.product} is online, waiting or failing there. ` +
              `${pkg.product} may be between two states, in which case another check in a minute usually gives a clear result.`,
          };
        default:
          return assertNever(says);
      }
    },
    steps: ({ members, names, says }, context) => {
      if (says.of === 'nobody') return draftManual('edit-configuration', members, 'Add the members to clusters.yaml');
      const restart = says.of === 'parts' ? draftSilentSnapd(context, members, says.parts) : null;
      if (restart !== null) return restart;
      if (says.of !== 'slow') return draftRecheck(members);
      const text = `Reduce the load on ${names}, or raise ssh.timeout in clusters.yaml to give the probe more time`;
      const isProbed = members.every((member) => memberNames(context.reached).includes(member));
      return (isProbed ? deferRestart(context, members) : null) ?? draftManual('reach-host', members, text);
    },
  },
  'check-incomplete': {
    describe: ({ members, says: { check } }, pkg) => ({
      name: `Could not verify ${getCheckSubjects(pkg)[check]} on ${listTruncated(members)}`,
      cause:
        `The probe of ${listTruncated(members)} did not return the facts that the ${check} check needs, so the cluster is not reported as healthy. ` +
        `No fault was found in this check. The evidence lists any parts of the probe that failed.`,
    }),
    steps: ({ members }) => draftRecheck(members),
  },
  'source-unreadable': {
    describe: ({ members, says }, pkg) => {
      switch (says.of) {
        case 'ceph':
          return {
            name: 'Ceph can no longer be checked',
            cause: `"ceph health" has worked before, but now gives no result on the members that were asked. It needs Ceph's client and an administrator's key.`,
          };
        case 'load':
          return {
            name: `${says.service === 'ceph' ? 'Ceph' : 'OVN'} does not answer in time`,
            details: 'the hosts that asked are overloaded',
            cause: `The load may be the cause of the timeout, or its result. If there is no answer for ${formatDuration(LOAD_EXCUSE_MS)}, Lockstep reports an outage.`,
          };
        case 'pool':
          return formatSilentPool(listTruncated(members), says, pkg);
        case 'problem':
          return {
            name: 'Could not verify that this has ended',
            details: says.title,
            cause:
              'This probe could not read the source that showed the problem. The problem stays open until a probe does.',
          };
        default:
          return assertNever(says);
      }
    },
    steps: ({ members, names, says }) => {
      if (says.of === 'pool') {
        const check = `On ${names}, look for disk errors and hanging processes, and check that an instance in the pool can write`;
        return draftManual('investigate', members, check, 'kernel-log', 'blocked-processes');
      }
      const text = {
        ceph: 'Make "ceph health" work as root on at least one member',
        load: 'Find out what loads the hosts, and check the service by hand',
        problem: 'Check by hand whether the problem has ended, and find out what Lockstep cannot read',
      }[says.of];
      return { ...draftManual('investigate', members, text), lockstep: THEN_DOCTOR };
    },
  },
  'unknown-version': {
    describe: ({ members }, pkg) => ({
      name: `The API extension count of ${pkg.product} on ${listTruncated(members)} is unknown`,
      cause:
        `Lockstep could not get the count from the installed binary, the running daemon, other members with the same revision or its table of releases. ` +
        `The count decides whether a member can start, and it cannot be inferred from the version label. ` +
        `Lockstep does not plan a recovery until the count is known.`,
    }),
    steps: ({ members, names, product }) =>
      draftManual('investigate', members, `Check that the ${product} binary on ${names} is readable`),
  },
};

function getPartLabels(pkg: Packaging): Readonly<Record<EssentialPart, string>> {
  return {
    snap: pkg.hasSnapd ? 'the snap state' : 'the package version',
    service: 'the service state',
    database: 'the database directory',
  };
}

/** A recovery cannot be planned without snapd. If more is unread, or a host is overloaded, the fault is not in snapd. */
function draftSilentSnapd(
  context: PlannerContext,
  members: readonly MemberName[],
  unread: readonly EssentialPart[],
): StepDraft | null {
  if (!context.input.diagnosis.findings.some(suggestsRecovery)) return null;
  if (unread.some((part) => part !== 'snap')) return null;
  if (context.reached.some(({ facts }) => facts.overload !== undefined)) return null;
  return draftSnapdRestart(context, members);
}

/** One incomplete probe is usually followed by a complete one. */
function draftRecheck(members: readonly MemberName[]): StepDraft {
  const text = `Find out what Lockstep cannot read on ${listTruncated(members)}`;
  return draftWait(members, undefined, { instead: { ...draftSymptom(members, text), lockstep: THEN_DOCTOR } });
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

function formatSilentPool(member: string, says: SilentPool, { product }: Packaging): FindingText {
  const { pool, said, instanceCount } = says;
  return {
    name: `Storage pool ${formatReported(pool)} gives no answer on ${member}`,
    cause: joinSentences(
      said === null
        ? 'The pool could not be measured, which happens when its disk hangs, the host is very busy or a storage tool fails.'
        : `${product} could not measure the pool: ${quoteOutput(said)}.`,
      instanceCount === 0 ? null : `It is unknown whether ${formatPoolUsers(says)} can write.`,
      'Lockstep moves no instance to it until it answers.',
    ),
  };
}
