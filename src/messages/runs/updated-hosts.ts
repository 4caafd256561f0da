/** What a run says about why a host reboots, about one that then fails or has lost its update, and how to go back. */
import type { MemberName } from '../../domain/common/ids.ts';
import { lxdCommand, type RichText, richText } from '../../domain/common/rich-text.ts';
import { toSingleLine } from '../../domain/common/truncate.ts';
import type { RebootCause } from '../../domain/diagnosis/shared/reboot-need.ts';
import type { ShellCommand } from '../../domain/remediation/shell-command.ts';
import { listHostProgress } from '../../domain/run/host-progress.ts';
import { findReversion } from '../../domain/run/reverted-updates.ts';
import type { Run } from '../../domain/run/run.ts';
import {
  listKernelCommands,
  listPackageCommands,
  listPackagesToHold,
  listSuspectedPackages,
} from '../../domain/run/way-back.ts';
import type { RunEvent, RunEventFields } from '../../domain/timeline/event-payloads.ts';
import { groupHosts } from '../../procedures/update-hosts/host-groups.ts';
import { inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import { clockTime } from '../../text/time.ts';

type Suspicion = RunEvent<'update-suspected'>;

/** Commands that must run in order, and only as long as each succeeds. */
export interface HostCommands {
  readonly text: string;
  readonly members: readonly MemberName[];
  readonly commands: readonly ShellCommand[];
}

export function formatSuspicion({ member, kernel, notable, isReachable }: Suspicion): string {
  if (kernel === null) return `The run has updated ${listTruncated(notable)} on ${member}.`;
  return `The reboot ${isReachable ? 'changed' : 'was to change'} the kernel of ${member} from ${kernel.from} to ${kernel.to}.`;
}

export function formatReversion({ member, kernel, packages }: RunEvent<'update-reverted'>): string {
  return joinSentences(
    kernel === null ? null : `${member} was taken off kernel ${kernel} after its reboot.`,
    packages.length === 0 ? null : `Downgraded or removed on ${member}: ${listTruncated(packages)}.`,
  );
}

/** Returns the first instruction of the Now line, without a final period. */
export function formatWayBack({ member, kernel, isReachable }: Suspicion): string {
  const goal = `to get ${member}'s instances working`;
  if (kernel === null)
    return isReachable
      ? `${goal}, go back to the old versions`
      : `check ${member}'s console. If the update is at fault, go back to the old versions`;
  if (isReachable) return `${goal}, go back to the old kernel`;
  return `check ${member}'s console. If it does not boot, choose the old kernel under "Advanced options" in the boot menu, and remove the new one`;
}

/** Lists the ways to undo the update of the host that has failed, the likeliest first. */
export function listWaysBack(run: Run, { member, kernel }: Suspicion): readonly HostCommands[] {
  const members = [member];
  const downgrade = listPackageCommands(listSuspectedPackages(run, member));
  const ofKernel = kernel && {
    text:
      `To go back to kernel ${kernel.from}, remove the newer one and reboot. apt asks before it removes anything. ` +
      "It also removes the kernel's metapackage, so kernel updates stop until you install that again. Do so once a fixed kernel is out.",
    members,
    commands: listKernelCommands(kernel),
  };
  const ofPackages = {
    text:
      `${kernel === null ? 'To go back' : 'If that does not help'}, reinstall the previous packages, hold them and reboot. ` +
      'If apt no longer offers a version, get it from snapshot.debian.org or snapshot.ubuntu.com. ' +
      'Held packages get no security updates, so release them with "apt-mark unhold" once a fix is out.',
    members,
    commands: downgrade,
  };
  return [...(ofKernel === null ? [] : [ofKernel]), ...(downgrade.length === 0 ? [] : [ofPackages])];
}

/** Returns the command that keeps a later run from giving the other hosts what somebody has downgraded on one. */
export function findHoldOnOthers(run: Run): HostCommands | undefined {
  const hosts = listHostProgress(run);
  const reversions = hosts.flatMap(({ member }) => findReversion(run, member) ?? []);
  const packages = [...new Set(reversions.flatMap((event) => listPackagesToHold(run, event)))];
  const members = hosts.filter(({ isUpdated }) => !isUpdated).map(({ member }) => member);
  if (packages.length === 0 || members.length === 0) return undefined;
  const text =
    'Hold those packages on the other hosts too, so that apt skips them and later host updates can go ahead.';
  return { text, members, commands: [{ of: 'hold-packages', packages }] };
}

export const WAY_BACK = {
  stopsKernelUpdates: () => ', which stops kernel updates',
  onlyIfOthersOnline: () => ', only while all other members are online',
  inDetails: () => 'Details has the commands to go back.',
  holdInDetails: () => 'Details has the command.',
  rebootRisk: (member: string) =>
    `The reboot stops the instances on ${member}. Do it only while all other members are online.`,
  afterRetry: (member: string) =>
    `After you have gone back, a retry checks ${member} again, and the run stops before the next host. If you fix the cause in another way, a retry goes on to the next host.`,
} as const;

export function formatRebootedFor({ hosts }: RunEventFields['rebooted-for']): string {
  const groups = groupHosts(hosts, formatRebootCause);
  return joinSentences(...groups.map(({ members, text }) => `${listTruncated(members)} rebooted for ${text}.`));
}

export function formatRebootLeft(left: RunEventFields['reboot-left']): RichText {
  const groups = groupHosts(left.hosts, (cause) => {
    if (cause.kind === 'services') return `where ${formatOldCode(cause.names)}`;
    return `for ${formatRebootCause(cause)}${cause.services === undefined ? '' : `, and ${formatOldCode(cause.services)}`}`;
  });
  const due = joinSentences(
    ...groups.map(({ members, text }) => `A reboot is still due on ${listTruncated(members)}, ${text}.`),
  );
  if (left.scheduled === undefined) return richText`${due} To request it: ${lxdCommand(formatRebootCommand(left))}`;
  const { run, startsAt, isApproved } = left.scheduled;
  return `${due} Run ${run} will do that at ${clockTime(startsAt)}${isApproved ? '' : ', if it is approved'}.`;
}

function formatOldCode(services: readonly string[]): string {
  return `${listTruncated(services.map(toSingleLine))} still ${inflect(services.length, 'runs', 'run')} old code`;
}

export function formatRebootCommand({ cluster, hasWindow }: RunEventFields['reboot-left']): string {
  return `reboot ${cluster} --needed${hasWindow ? ' --at window' : ''}`;
}

function formatRebootCause({ kind, names }: RebootCause): string {
  const listed = listTruncated(names.map(toSingleLine));
  if (kind === 'kernel') return `kernel ${listed}`;
  if (kind === 'services') return `replaced files that ${listed} had loaded`;
  if (kind === 'snap') return 'a snap change';
  return names.length === 0 ? '/var/run/reboot-required' : `the update of ${listed}`;
}
