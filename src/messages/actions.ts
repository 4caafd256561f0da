/** Formats the next step after a refusal. A finding whose recovery would be refused shows the same next step. */
import { assertNever } from '../domain/common/assert-never.ts';
import { isOperation } from '../domain/enums/operation-names.ts';
import type { ActionParams, ManualTask, ActiveRun } from '../domain/message-params/actions.ts';
import { formatAccessFixes } from './member-access.ts';
import { formatStepWithCommands } from './remediation-steps.ts';
import { listAll } from '../text/grammar.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import { formatScheduledTime } from '../text/time.ts';
import { shortTime } from './cards/values.ts';
import { formatLockPath, formatUnit } from '../text/shell-commands.ts';
import type { Packaging } from '../domain/observation/packaging.ts';

/** Formats an action without the Lockstep command that follows it and without a final period. */
export function formatAction(action: ActionParams, pkg: Packaging): RichText {
  switch (action.of) {
    case 'step':
      return `${formatStepWithCommands(action.step, pkg)}. Then run`;
    case 'safe-now':
      return 'Use the safe alternative';
    case 'follow-run':
      return formatActiveRun(action.run);
    case 'ask-again':
      return 'Request a new plan for the current state';
    case 'nothing':
      return 'Nothing to do';
    case 'keep-running':
      return 'To keep the instances running';
    case 'other-plan':
      return 'Request the alternative plan';
    case 'see-why':
      return 'See what is blocking recovery';
    case 'see-measurement':
      return 'See which data is missing';
    case 'see-member':
      return 'Inspect that member directly';
    case 'decide-version':
      return 'Decide which of the two versions you want before that daemon restarts';
    case 'bring-back':
      return `Bring ${action.member} back. Only if it is gone for good, take it out of the cluster with the remove command. Then run`;
    case 'end-other-run':
      return richText`${formatUnlock(action, pkg)}. Then run`;
    case 'read-log':
      return `Find the cause in the log on ${listAll(action.members)}: sudo journalctl -u ${formatUnit(pkg)} -n 50. Then run`;
    case 'grant-access':
      return `${formatAccessFixes(action.problems)} Then run`;
    case 'chore':
      return richText`${getManualTasks(pkg)[action.chore]} Then run`;
    default:
      return assertNever(action);
  }
}

function formatUnlock(
  { installation, run, until, cluster }: Extract<ActionParams, { of: 'end-other-run' }>,
  pkg: Packaging,
): RichText {
  return richText`On ${installation}, run ${lxdCommand(`wait ${run}`)} or ${lxdCommand(`abort ${run}`)}, or wait until the lock (${formatLockPath(pkg)}) expires at ${shortTime(until)}. If that host is permanently gone, run: ${lxdCommand(`recover ${cluster} --take-over`)}`;
}

export function formatRunName({ id, strategy, isDowngrade }: ActiveRun): string {
  if (isOperation(strategy)) return `Run ${id} (${strategy})`;
  if (isDowngrade === true) return `Downgrade run ${id}`;
  return `${strategy === 'upgrade' ? 'Upgrade' : 'Recovery'} run ${id}`;
}

export function formatActiveRun(run: ActiveRun): RichText {
  const { id, isPaused, waitsFor } = run;
  const name = formatRunName(run);
  if (waitsFor?.kind === 'approval') return richText`${name} awaits approval: ${lxdCommand(`runs ${id}`)}`;
  if (waitsFor?.kind === 'start') {
    return richText`${name} starts at ${formatScheduledTime(waitsFor.at)}. To plan another run before that, cancel it: ${lxdCommand(`abort ${id}`)}`;
  }
  return isPaused
    ? richText`${name} is paused: ${lxdCommand(`resume ${id} retry`)} or ${lxdCommand(`abort ${id}`)}`
    : richText`${name} is in progress: ${lxdCommand(`runs ${id}`)}`;
}

function getManualTasks(pkg: Packaging): Readonly<Record<ManualTask, RichText>> {
  return {
    'wait-seconds': 'Wait a few seconds.',
    'wait-minute': 'Wait a minute.',
    'find-marker': `Find out who created the lock file, and remove it from that host: sudo rm ${formatLockPath(pkg)}.`,
    'one-revision': `Put all members on the same ${pkg.hasSnapd ? 'snap revision' : 'package version'}.`,
    'one-version': 'Put all members on the same track and version, using the newest version that was installed.',
    'reach-member': richText`Bring that member back online, or check its SSH settings with ${lxdCommand('doctor')}.`,
    'bring-back': 'Bring all waiting or unreachable members back online.',
    'bring-back-or-follow':
      'Bring the missing member back, or refresh the others together to the version recorded in the nodes table, which fixes the skew without SQL.',
    'forward-to-database': 'Upgrade all members to the version that wrote the database. Do not patch the database.',
    'forward-to-before': 'Upgrade that member to the version that it had before.',
    'forward-to-track': 'Upgrade all members to the track that they were on before. Do not patch the database.',
    'move-patch': `Find out who wrote the patch file, and move it out of ${pkg.dataDir}/database on that member.`,
    'move-tarball': 'Find out who created database/lxd_recovery_db.tar.gz, and move it out of that directory.',
    'move-debug': 'Move /var/snap/lxd/common/lxd.debug elsewhere on that member.',
    'free-space': 'Free up disk space on that member.',
    'set-clocks': 'Synchronize the clocks (timedatectl, chrony).',
    'await-snapd': 'Wait for snapd to finish (snap changes shows its progress).',
    'start-members': `Start ${pkg.product} on the members that are down.`,
    'end-join': 'Finish the join, or remove the pending member.',
    'check-addresses': 'Check core.https_address and cluster.https_address on that member.',
    'follow-guide': `Do not patch the database. Follow ${pkg.product}'s recovery guide for a damaged database.`,
    'name-members': 'Edit clusters.yaml so that it lists exactly the members of this cluster.',
    'end-bump': "Remove LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS from the daemon's environment.",
    'check-host': 'Check the host in clusters.yaml.',
    'bring-snaps': 'Install the required snap on those members.',
    'move-buckets': 'Move the buckets to a storage pool that is not local to any member.',
    'fence-member': 'If the member is lost for good, power its host off or fence it.',
    'remove-by-hand': 'Do this by hand as described above.',
    'update-zfs': 'Boot those members into a kernel with a ZFS version that the new LXD supports.',
    'renew-certificate': 'Renew the cluster certificate with the renew-certificate command.',
  };
}

/** Formats the next step as it appears in a refusal. `command` is the Lockstep command to run next. */
export function formatRefusalNextStep(action: ActionParams, command: RichText, pkg: Packaging): RichText {
  switch (action.of) {
    case 'safe-now':
      return richText`Use the safe alternative: ${command}${action.byHand === null ? '' : richText`. Or do it manually. ${formatStepWithCommands(action.byHand, pkg)}`}`;
    case 'end-other-run':
      return formatUnlock(action, pkg);
    case 'follow-run':
      return formatAction(action, pkg);
    case 'nothing':
      return richText`Nothing to do. To confirm, run: ${command}`;
    case 'ask-again':
    case 'see-why':
    case 'other-plan':
      return command;
    case 'step':
    case 'bring-back':
    case 'see-measurement':
    case 'keep-running':
    case 'see-member':
    case 'decide-version':
    case 'read-log':
    case 'grant-access':
    case 'chore':
      return richText`${formatAction(action, pkg)}: ${command}`;
    default:
      return assertNever(action);
  }
}
