/** Explains why the new version could not be staged on a member, and what to do next. */
import { formatProgramUpdate } from '../text/shell-commands.ts';
import type { MemberName } from '../domain/common/ids.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import type { StagingStatus } from '../domain/observation/snap-updates.ts';
import type { RefusalReason } from '../domain/remediation/refusal.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import { listAll } from '../text/grammar.ts';
import { formatAddReportedGroup } from './member-access.ts';
import { formatMemberError } from './runs/step.ts';

type StagingFailure = Extract<StagingStatus, { kind: 'refused' | 'no-answer' }>;

interface StagingFailureText {
  readonly code: RefusalReason['code'];
  readonly text: string;
  readonly next: RichText;
}

const RETRY_HINT = 'then request the upgrade again. Files that are already staged are kept for 30 min';

export function formatStagingFailure(member: MemberName, staging: StagingFailure, pkg: Packaging): StagingFailureText {
  if (staging.kind === 'no-answer') {
    return {
      code: 'member-unreachable',
      text: `${member} did not respond: ${staging.text}.`,
      next: `Check ${member}, ${RETRY_HINT}.`,
    };
  }
  const { reason, values } = staging;
  switch (reason) {
    case 'disk-low':
      return {
        code: 'disk-low',
        text: `${member} does not have enough free space in ${pkg.hasSnapd ? '/var/lib/' : ''}${values['place'] ?? 'lockstep'}${formatMissingSpace(values)}.`,
        next: `Free up disk space on ${member}, ${RETRY_HINT}.`,
      };
    case 'change-in-progress':
      return {
        code: 'refresh-in-progress',
        text: `A snap change of LXD is in progress on ${member} (change ${values['change'] ?? '?'}).`,
        next: `Wait for that change to finish on ${member}, ${RETRY_HINT}.`,
      };
    case 'no-revision':
      return {
        code: 'not-staged',
        text: `The snap store does not offer revision ${values['revision'] ?? '?'} to ${member}.`,
        next: 'Choose another revision with --to.',
      };
    case 'no-package-version':
      return {
        code: 'not-staged',
        text: `apt on ${member} does not offer this version of ${pkg.package}.`,
        next: `Run "apt-cache policy ${pkg.package}" on ${member}, and choose one of its versions with --to.`,
      };
    case 'no-package-source':
      return {
        code: 'not-staged',
        text: `No apt source on ${member} offers ${pkg.package}, so it is unknown whether there is an update.`,
        next: `Check the apt sources on ${member}, then request the upgrade again.`,
      };
    case 'apt-update':
      return {
        code: 'not-staged',
        text: `apt on ${member} could not update its package lists${formatMemberError(values)}.`,
        next: `Fix or disable that source, then request the upgrade again. If ${pkg.product} does not come from it, you can instead name the full version with --to.`,
      };
    case 'apt':
      return {
        code: 'not-staged',
        text: `apt on ${member} could not prepare the installation${formatMemberError(values)}.`,
        next: `Fix this on ${member}, then request the upgrade again.`,
      };
    case 'dpkg-unfinished':
      return {
        code: 'not-staged',
        text: `dpkg on ${member} has not finished installing ${listAll((values['packages'] ?? '?').split(','))}, so the upgrade could fail halfway.`,
        next: `If apt is running on ${member}, wait for it. Otherwise repair or remove the packages that "dpkg --audit" lists there. Then request the upgrade again.`,
      };
    case 'pinned':
      return {
        code: 'not-staged',
        text: formatPin(member, values),
        next: `Change or remove the pin in /etc/apt/preferences or /etc/apt/preferences.d on every member that has it, then request the upgrade again.`,
      };
    case 'in-use':
      return {
        code: 'not-staged',
        text: `The staged files on ${member} are in use by another run.`,
        next: richText`Finish or abort that run first: ${lxdCommand('runs')}`,
      };
    case 'download':
    case 'too-slow':
      return {
        code: 'not-staged',
        text: `The download on ${member} did not finish.`,
        next: `Check that ${member} can reach ${pkg.hasSnapd ? 'the snap store (snap download lxd)' : 'its apt sources'}, ${RETRY_HINT}.`,
      };
    case 'not-allowed':
      return {
        code: 'group-not-allowed',
        text: `${member} does not allow the step group "${values['group'] ?? 'snap'}", which an upgrade needs.`,
        next: `Allow it on ${member} with "${formatAddReportedGroup(values['group'] ?? 'snap')}", ${RETRY_HINT}.`,
      };
    case 'outdated':
    case 'unknown-command':
    case 'bad-argument':
      return {
        code: 'program-outdated',
        text: `lockstep-member on ${member} ${formatProgramMismatch(reason, values['key'])}.`,
        next: `Update it on ${member} with "${formatProgramUpdate()}", ${RETRY_HINT}.`,
      };
    default:
      return {
        code: 'not-staged',
        text: `The new version could not be staged on ${member} (${reason}).`,
        next: `Check /var/lib/lockstep on ${member}, ${RETRY_HINT}.`,
      };
  }
}

function formatPin(member: MemberName, { packages, version, priority }: Readonly<Record<string, string>>): string {
  const effect =
    Number(priority) < 0 ? 'which forbids this version' : 'so the next "apt upgrade" would undo the upgrade';
  return `apt on ${member} pins ${packages} ${version} with priority ${priority}, ${effect}.`;
}

function formatProgramMismatch(reason: string, key: string | undefined): string {
  if (reason === 'outdated') return 'does not match this version of Lockstep';
  if (reason === 'unknown-command') return 'is outdated and cannot stage an upgrade';
  return `rejected ${key === undefined ? 'an argument' : `the argument "${key}"`}, probably because it is outdated`;
}

const MB = 1_000_000;

function formatMissingSpace({ need, free }: Readonly<Record<string, string>>): string {
  const missing = Number(need) - Number(free);
  return missing > 0 ? `: it needs ${Math.ceil(missing / MB)} MB more` : '';
}
