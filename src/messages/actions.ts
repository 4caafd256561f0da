/** The way forward of a refusal. A finding that leads to that refusal leads on by the same act. */
import { assertNever } from '../domain/common/assert-never.ts';
import { LOCK_FILE_PATH } from '../domain/diagnosis/lock-files.ts';
import type { ActionParams, ManualTask, StartedRun } from '../domain/message-params/actions.ts';
import { formatManualFix } from './manual-fixes.ts';
import { listAll } from './grammar.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';

/** Without the command that follows, and without a full stop. */
export function formatAction(action: ActionParams): RichText {
  switch (action.of) {
    case 'safe-now':
      return 'What is safe now';
    case 'follow-run':
      return formatStartedRun(action.run);
    case 'ask-again':
      return 'Ask what fits now';
    case 'nothing':
      return 'Nothing to do';
    case 'keep-running':
      return 'Keep them running';
    case 'other-plan':
      return 'Ask for the other plan';
    case 'see-why':
      return 'See what stands in the way';
    case 'see-measurement':
      return 'See which measurement is missing';
    case 'see-member':
      return 'Look at that member itself';
    case 'decide-version':
      return 'Decide which of the two versions is meant before that daemon restarts';
    case 'by-hand':
      return richText`${formatManualFix(action.does)}. Then read it again`;
    case 'read-log':
      return `Find the cause in the log: sudo journalctl -u snap.lxd.daemon -n 50 (${listAll(action.members)}). Then read it again`;
    case 'chore':
      return richText`${MANUAL_TASKS[action.chore]} Then read it again`;
    default:
      return assertNever(action);
  }
}

export function formatStartedRun({ id, isUpgrade, isPaused }: StartedRun): RichText {
  const name = `${isUpgrade ? 'Upgrade' : 'Recovery'} ${id}`;
  return isPaused
    ? richText`${name} is paused: ${lxdCommand(`resume ${id} retry`)} or ${lxdCommand(`abort ${id}`)}`
    : richText`${name} is in progress: ${lxdCommand(`runs ${id}`)}`;
}

const MANUAL_TASKS: Readonly<Record<ManualTask, RichText>> = {
  'wait-seconds': 'Wait a few seconds.',
  'wait-minute': 'Wait a minute.',
  'find-marker': `Find out who put it there, then on that host: sudo rm ${LOCK_FILE_PATH}.`,
  'one-revision': 'Bring every member to the same snap revision.',
  'one-version': 'Bring every member to one version of one track, the highest that was installed.',
  'reach-member': richText`Bring that member back, or check its SSH settings with ${lxdCommand('doctor')}.`,
  'bring-back': 'Bring every member back that waits or does not answer.',
  'bring-back-or-follow':
    'Bring the missing member back, or refresh the others together to the version that the rows record: they agree then without SQL.',
  'forward-to-database': 'Refresh every member forward to the version that wrote the database; never patch.',
  'forward-to-before': 'Refresh that member forward to the version that it had before.',
  'forward-to-track': 'Refresh every member forward to the track that it came from; never patch.',
  'move-patch':
    'Find out who wrote it, then move it away on that member: it stands in /var/snap/lxd/common/lxd/database.',
  'move-tarball': 'Find out who put it there and move database/lxd_recovery_db.tar.gz away.',
  'move-debug': 'Move /var/snap/lxd/common/lxd.debug away on that member.',
  'free-space': 'Free space on that member.',
  'set-clocks': 'Set the clocks (timedatectl, chrony).',
  'await-snapd': 'Wait for it: snap changes.',
  'start-members': 'Start the members that are down.',
  'end-join': 'Finish or remove the join.',
  'check-addresses': 'Check core.https_address and cluster.https_address of that member.',
  'follow-guide': 'Do not patch. Follow LXD’s own recovery guide for a damaged database.',
  'name-members': 'Make clusters.yaml name exactly the members of this cluster.',
  'end-bump': 'Remove LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS from the daemon’s environment.',
  'check-host': 'Check the host in clusters.yaml.',
  'bring-snaps': 'Bring that snap onto these members.',
  'move-buckets': 'Move the buckets to a pool that no member has on its own disk.',
  'update-zfs': 'Boot these members into a kernel whose ZFS version the new LXD supports.',
  'renew-certificate': 'Renew the certificate: lxc cluster update-certificate.',
};

/** As the refusal itself says it, where `command` is what can be typed next. */
export function formatRefusalNextStep(action: ActionParams, command: RichText): RichText {
  switch (action.of) {
    case 'safe-now':
      return richText`What is safe now: ${command}${action.byHand === null ? '' : richText`. By hand: ${formatManualFix(action.byHand)}`}`;
    case 'by-hand':
      return formatManualFix(action.does);
    case 'follow-run':
      return formatAction(action);
    case 'nothing':
      return richText`Nothing to do. ${command}`;
    case 'ask-again':
    case 'see-why':
    case 'other-plan':
      return command;
    case 'see-measurement':
    case 'keep-running':
    case 'see-member':
    case 'decide-version':
    case 'read-log':
    case 'chore':
      return richText`${formatAction(action)}: ${command}`;
    default:
      return assertNever(action);
  }
}
