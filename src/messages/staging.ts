/** Explains why a new version or the host updates could not be downloaded on a member, and what to do next. */
import { UPDATE_PROGRAM_COMMAND } from '../text/member-program.ts';
import type { MemberName } from '../domain/common/ids.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import type { StagingFailure } from '../domain/observation/snap-updates.ts';
import type { HostUpdateRefusals } from '../domain/plan/operations/host-updates.ts';
import type { RefusalReason } from '../domain/remediation/refusal.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import { joinSentences, listAll } from '../text/grammar.ts';
import { formatAddReportedGroup } from './member-access.ts';
import { formatMemberError } from './runs/step.ts';

interface StagingFailureText {
  readonly code: RefusalReason['code'];
  readonly text: string;
  readonly next: RichText;
}

const RETRY_HINT = 'then request the upgrade again. Files that are already downloaded are kept for 30 min';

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
        text: `The downloaded files on ${member} are in use by another run.`,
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
        next: `Allow it with "${formatAddReportedGroup(values['group'] ?? 'snap')}", ${RETRY_HINT}.`,
      };
    case 'outdated':
    case 'unknown-command':
    case 'bad-argument':
      return {
        code: 'program-outdated',
        text: `lockstep-member on ${member} ${formatProgramMismatch(reason, values['key'])}.`,
        next: `Update it with "${UPDATE_PROGRAM_COMMAND}", ${RETRY_HINT}.`,
      };
    default:
      return {
        code: 'not-staged',
        text: `The new version could not be downloaded on ${member} (${reason}).`,
        next: `Check /var/lib/lockstep on ${member}, ${RETRY_HINT}.`,
      };
  }
}

export function formatUpdatesNotStaged({
  member,
  failure,
  others = [],
}: HostUpdateRefusals['updates-not-staged']): string {
  const same = others.length === 0 ? null : `The same applies to ${listAll(others)}.`;
  return joinSentences(formatUpdateStagingFailure(member, failure), same);
}

/** Returns the cause and what to do about it. */
function formatUpdateStagingFailure(member: MemberName, staging: StagingFailure): string {
  if (staging.kind === 'no-answer') return `${member} did not respond: ${staging.text}.`;
  const { reason, values } = staging;
  const error = formatMemberError(values);
  switch (reason) {
    case 'unsupported-system':
      return `${member} runs "${values['system'] ?? 'unknown'}", and update-hosts works only on Debian and Ubuntu. Update it with its own tools and run "reboot", or name only the other members.`;
    case 'apt-update':
      return `apt on ${member} could not fetch a source that may have security updates${error}. Repair it, or wait until it is back.`;
    case 'apt':
      return `apt on ${member} could not select the updates${error || formatUnplanned(values)}.`;
    case 'apt-download':
      return `apt on ${member} could not download the updates${error}.`;
    case 'too-slow':
      return `The download on ${member} did not finish in time. A new request keeps the files that are complete.`;
    case 'no-security-source':
      return `No apt source on ${member} has a suite that ends in "-security", so security updates cannot be recognized. Add that source, or leave out --security.`;
    case 'no-package-hash':
      return `An apt source on ${member} publishes no SHA-256 hashes, so an approval could not cover its packages.`;
    case 'cluster-selected':
      return `apt on ${member} would install a package of the daemon, Ceph or OVN along with the updates. Upgrade that first.`;
    case 'too-many-updates':
      return `${member} has more than ${values['limit'] ?? '?'} pending updates, which is the limit for one run. Check that its apt sources name its own release.`;
    case 'dpkg-unfinished':
      return `dpkg on ${member} has not finished installing ${listAll((values['packages'] ?? '?').split(','))}. If apt is running there, wait for it. Otherwise run "dpkg --configure -a", and repair what "dpkg --audit" still lists.`;
    case 'disk-low':
    case 'usr-full':
      return `${member} does not have enough free space in ${values['place'] ?? '/var/cache'}${formatMissingSpace(values)}.`;
    case 'boot-full':
      return `/boot on ${member} has no room for the new kernel${formatMissingSpace(values)}. That counts the old kernels that apt would remove. Purge another kernel that /boot has, but not the running one.`;
    case 'in-use':
    case 'updates-busy':
      return `${member} is still downloading or installing the updates of an earlier request. Wait for that to end.`;
    default:
      return `The updates could not be downloaded to /var/cache on ${member} (${reason}).`;
  }
}

function formatUnplanned({ packages }: Readonly<Record<string, string>>): string {
  return packages === undefined ? '' : `: it would also install ${listAll(packages.split(','))}`;
}

function formatPin(member: MemberName, { packages, version, priority }: Readonly<Record<string, string>>): string {
  const effect =
    Number(priority) < 0 ? 'which forbids this version' : 'so the next "apt upgrade" would undo the upgrade';
  return `apt on ${member} pins ${packages} ${version} with priority ${priority}, ${effect}.`;
}

function formatProgramMismatch(reason: string, key: string | undefined): string {
  if (reason === 'outdated') return 'does not match this version of Lockstep';
  if (reason === 'unknown-command') return 'is outdated and cannot download an upgrade';
  return `rejected ${key === undefined ? 'an argument' : `the argument "${key}"`}, probably because it is outdated`;
}

const MB = 1_000_000;

function formatMissingSpace({ need, free }: Readonly<Record<string, string>>): string {
  const missing = Number(need) - Number(free);
  return missing > 0 ? `: it needs ${Math.ceil(missing / MB)} MB more` : '';
}
