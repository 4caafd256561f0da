/** Messages for findings about one member's LXD daemon: stopped, disabled or crash-looping. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { formatDuration } from '../../text/time.ts';
import { listTruncated, quoteOutput, joinSentences, inflect } from '../../text/grammar.ts';
import { explainStartupError, formatCircumstances } from './startup-errors.ts';
import type { FindingText, FindingMessages } from './types.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

type DaemonFindingKind =
  | 'daemon-down'
  | 'unit-failed-or-disabled'
  | 'crash-loop-other-cause'
  | 'raft-damaged'
  | 'units-missing';

export const DAEMON_FINDING_MESSAGES: FindingMessages<DaemonFindingKind> = {
  'daemon-down': ({ members, says }, pkg) => {
    const names = listTruncated(members);
    switch (says.of) {
      case 'stopped':
        return {
          title: `${pkg.product} is stopped on ${names}`,
          cause: joinSentences(
            `The ${pkg.product} service is inactive on ${names} and will not start on its own.`,
            says.silentMs === null ? null : `It has been offline for ${formatDuration(says.silentMs)}.`,
            says.quorum === null ? null : formatRemainingQuorum(says.quorum),
            `${pkg.product} compares the versions of all members at startup, so resolve any version findings before you start it.`,
            `Even a read-only "${pkg.client}" command can start a stopped daemon, and with it all autostart instances.`,
            says.heard.length === 0
              ? null
              : `However, the cluster has a recent heartbeat from ${listTruncated(says.heard)}: either ${pkg.product} was only just stopped there, or a second ${pkg.product} is running, such as one from apt.`,
          ),
        };
      case 'starting':
        if (says.needsVoter === true) {
          return {
            title: `${pkg.product} on ${names} needs another database voter to finish starting`,
            cause: `Too few voters are known to be running for a quorum. The daemon comes online by itself once a majority of them runs.`,
          };
        }
        return {
          title: `${pkg.product} is still starting on ${names}`,
          cause: joinSentences(
            `The daemon on ${names} ${says.forMs === null ? 'is running' : `has been running for ${formatDuration(says.forMs)}`} but is not online yet.`,
            says.isLeaderless
              ? `Its log shows that it is looking for a database leader, so it cannot continue until other members are running.`
              : `Either it has just started, or it has not yet noticed that all versions match, which takes up to a minute.`,
          ),
        };
      case 'hanging':
        return {
          title: `${pkg.product} startup on ${names} has been stuck for ${formatDuration(says.forMs)}${says.said === null ? '' : `, last log line: ${quoteOutput(says.said)}`}`,
          cause:
            `Startup normally takes a few minutes at most and ${pkg.product} is not waiting for another member, so it is hung. All ${pkg.product} commands on ${names} hang too, but instances keep running. ` +
            `${formatHangCause(says.at, pkg)} ` +
            `Until that is fixed, a restart will hang at the same point.`,
        };
      default:
        return assertNever(says);
    }
  },

  'unit-failed-or-disabled': (finding, pkg) => {
    const { members, says } = finding;
    const names = listTruncated(members);
    const count = members.length;
    switch (says.of) {
      case 'given-up':
        return formatFailedUnit(members, says, pkg);
      case 'switched-off':
        return {
          title: `${pkg.product} is disabled on ${names}`,
          cause:
            `The ${pkg.hasSnapd ? 'snap or its ' : ''}service is disabled or masked on ${names}, so ${pkg.product} will not come back after a restart or a reboot. ` +
            `This was done deliberately, so find out why before you undo it.`,
        };
      case 'not-after-reboot':
        return {
          title: `${pkg.product} on ${names} is running but will not start after a reboot`,
          cause:
            `A unit that starts ${pkg.product} at boot is disabled on ${names}, for example by "${pkg.hasSnapd ? 'snap stop --disable' : 'systemctl disable'}". ` +
            `There is no impact until the next reboot, after which ${pkg.product} and the instances on ${inflect(count, 'that member', 'those members')} will stay down.`,
        };
      case 'broken':
        return {
          title: `snapd reports the LXD snap on ${names} as broken`,
          cause:
            `snapd cannot read the installed revision on ${names}, usually because the snap file is not mounted. ` +
            `Until this is fixed, LXD cannot be restarted or refreshed on ${inflect(count, 'that member', 'those members')}.`,
        };
      default:
        return assertNever(says);
    }
  },

  'crash-loop-other-cause': ({ members, says: { line } }, pkg) => {
    const names = listTruncated(members);
    const headline = `${pkg.product} is crash-looping on ${names}`;
    if (line === null) {
      return {
        title: `${headline}, cause unknown`,
        cause:
          `${pkg.product} keeps restarting on ${names}, and Lockstep found no log line that explains why. ` +
          `Lockstep does not offer a recovery without a confirmed cause.`,
      };
    }
    return {
      title: `${headline}: ${quoteOutput(line.said)}`,
      cause: joinSentences(
        `${pkg.product} fails to start on ${names}: ${explainStartupError(line, pkg, members.length)}.`,
        formatCircumstances(members[0] ?? '', line),
        pkg.comparesExtensionCount
          ? 'This is not version skew, so changing the recorded API extension counts would not help and Lockstep does not offer it.'
          : null,
      ),
    };
  },

  'raft-damaged': formatDamagedDatabase,

  'units-missing': ({ members, says: { change, said } }, pkg) => {
    const names = listTruncated(members);
    return {
      title: `The LXD snap is installed on ${names}, but its systemd units are missing`,
      cause: joinSentences(
        `systemd has no unit to run ${pkg.product} with on ${names}, so ${pkg.product} cannot be started there.`,
        said === null ? null : `snapd failed on this in change ${change}: ${quoteOutput(said)}.`,
        `snapd writes these units, and an interrupted refresh can leave them deleted. LXD's data is not affected.`,
      ),
    };
  },
};

function formatRemainingQuorum({ running, voters }: { readonly running: number; readonly voters: number }): string {
  const isLast = running - 1 <= voters / 2;
  return voters === 1
    ? 'The cluster keeps working, because its only database voter is running.'
    : `The cluster keeps its quorum with ${running} of ${voters} voters${isLast ? ', but loses it if one more stops' : ''}.`;
}

function formatDamagedDatabase(
  { members, says: { said, majority, isFirstNode } }: FindingData<'raft-damaged'>,
  pkg: Packaging,
): FindingText {
  const names = listTruncated(members);
  const title = `${pkg.product} cannot open its database files on ${names}${said === null ? '' : `: ${quoteOutput(said)}`}`;
  if (majority.length === 0) {
    return {
      title,
      cause:
        `The database engine on ${names} cannot start from the files on disk, so ${pkg.product} fails before it compares versions. ` +
        `Possible causes are corrupt files, a failing disk or a port that is already in use. ` +
        `Every restart will fail the same way, and editing the nodes table cannot help. Do not modify the files, and back them up before you do anything else. ` +
        `Unless a majority of the other members is online, they may hold the only current copy.`,
    };
  }
  return {
    title,
    cause:
      `The database files on ${names} are damaged, but ${listTruncated(majority)} ${inflect(majority.length, 'is', 'are')} online with a quorum and a complete copy, so nothing is lost. ` +
      (isFirstNode
        ? `The member that founded the cluster (raft ID 1) must not start without a database, because it would create a new, empty one.`
        : `A member that starts without its copy gets a new one from the leader. This is safe only while the others keep their quorum.`),
  };
}

/** The likely cause of a hung startup, by the subsystem that LXD's log says it was about to initialize. */
function formatHangCause(at: 'networks' | 'storage', pkg: Packaging): string {
  return at === 'storage'
    ? 'The usual cause is unresponsive storage: a pool, a network mount or an unkillable process.'
    : `${pkg.product} was about to initialize its networks, and is blocked by an unresponsive bridge, OVN or firewall tool.`;
}

type FailedUnitParams = Extract<FindingData<'unit-failed-or-disabled'>['says'], { readonly of: 'given-up' }>;

function formatFailedUnit(members: readonly string[], { why, line }: FailedUnitParams, pkg: Packaging): FindingText {
  const names = listTruncated(members);
  const failure = why === 'line' && line !== null ? explainStartupError(line, pkg, members.length) : null;
  const cause = joinSentences(
    ...(pkg.crashLoops
      ? [
          `${pkg.product} failed on ${names} so often or so quickly that systemd stopped restarting it.`,
          `It will stay down even after the cause is fixed, until the unit is reset and started.`,
        ]
      : [
          `${pkg.product} on ${names} has exited, and systemd tries again after ten minutes at the earliest.`,
          `Until then, systemctl can show the unit as activating, and "systemctl start" does nothing.`,
        ]),
    failure !== null
      ? `Cause: ${failure}.`
      : why === 'unread'
        ? 'The log lines that Lockstep read do not show why it failed.'
        : 'The most recent fatal line in the log shows why it failed.',
    failure === null || line === null ? null : formatCircumstances(members[0] ?? '', line),
  );
  const failed = pkg.crashLoops
    ? `systemd gave up restarting ${pkg.product} on ${names}`
    : `${pkg.product} has failed on ${names} and is not being restarted`;
  return { title: `${failed}${line === null ? '' : `: ${quoteOutput(line.said)}`}`, cause };
}
