/** The titles and shell commands of remediation steps. */
import { type RichText, richText } from '../domain/common/rich-text.ts';
import type { Need, RemediationAction } from '../domain/enums/remediation-actions.ts';
import type { NeedResult } from '../domain/finding/remediation-step.ts';
import type { NamedOperation } from '../domain/finding/remediation.ts';
import type { RemediationStepParams, VersionMove } from '../domain/message-params/actions.ts';
import type { MemberCommand } from '../domain/message-params/shell-command.ts';
import { buildRefreshCommand, formatShellCommand } from '../text/shell-commands.ts';
import { inflect, listAll, listTruncated, lowercaseFirst, plural } from '../text/grammar.ts';
import type { Packaging } from '../domain/observation/packaging.ts';

/** `on` is ` on m1 and m2`, or empty for a step without members. */
const STEP_TITLES: Readonly<Record<RemediationAction, (on: string, names: string, pkg: Packaging) => string>> = {
  'fix-access': (_on, names) => `Fix Lockstep's access to ${names}`,
  'reach-host': (_on, names) => `Check the host and network of ${names}`,
  'free-disk-space': (on) => `Free up disk space${on}`,
  'sync-clocks': (on) => `Synchronize the clock${on}`,
  'restore-address': (on) => `Restore the cluster address${on}`,
  'fix-name-resolution': (on) => `Fix name resolution${on}`,
  'wait-for-snapd': (on) => `Wait for the snap change${on}`,
  'abort-snap-change': (on) => `Abort the stuck snap change${on}`,
  'repair-snap': (on) => `Repair the LXD snap${on}`,
  'enable-service': (on, _, pkg) => `Enable ${pkg.product}${on}`,
  'remove-leftover': (on) => `Review what was left behind${on}`,
  'stop-other-lxd': (on, _, pkg) => `Identify the other ${pkg.product} process${on}`,
  'fix-startup-failure': (on) => `Fix the startup failure${on}`,
  'reset-database-copy': (on) => `Replace the damaged database copy${on}`,
  'start-daemon': (on, _, pkg) => `Start ${pkg.product}${on}`,
  'reload-daemon': (on, _, pkg) => `Restart ${pkg.product}${on}`,
  'restart-daemon': (on, _, pkg) => `Restart ${pkg.product}${on}`,
  'resume-daemon': (on, _, pkg) => `Resume or replace the frozen ${pkg.product} process${on}`,
  'edit-configuration': () => 'Check the members in clusters.yaml',
  'fix-membership': () => "Correct the cluster's member list",
  'retire-member': (on, _, pkg) => `Stop ${pkg.product} and its instances${on}, then delete or rejoin the member`,
  'restore-member': (_on, names) => `Restore ${names} when ready to run instances`,
  'copy-certificate': (_on, names, pkg) => `Copy the cluster certificate to ${names} and restart ${pkg.product} there`,
  'renew-certificate': () => 'Renew the certificate',
  'replace-certificate': (on) => `Replace the certificate files${on}`,
  'open-cluster-port': (on) => `Restore the cluster network${on}`,
  'resolve-split': (_, __, pkg) => `Stop ${pkg.product} on one side of the split`,
  'fence-member': (on, _, pkg) => `Stop and disable ${pkg.product}${on}`,
  'restore-backup': (on) => `Undo the quorum recovery${on}`,
  'stop-instance-copy': (on) => `Stop the stray instances${on}`,
  'start-instance': (on) => `Start the stopped instances${on}`,
  'remove-member': (_on, names) => `Remove ${names} from the cluster`,
  'recover-quorum': () => 'Recover the quorum without the lost members',
  recover: () => 'Plan the recovery',
  'change-version': (on, _names, pkg) => `Change the ${pkg.product} version${on}`,
  'correct-counts': (on) => `Correct the recorded API extension counts${on}`,
  'fix-storage-pool': (on) => `Bring the storage pool back${on}`,
  'fix-network': (on) => `Bring the instance network back${on}`,
  'restart-containers': (on) => `Schedule a restart of the containers${on}`,
  'release-lock': (on) => `Resolve the lock${on}`,
  'follow-run': () => 'Follow the active run',
  'hold-refreshes': (on) => `Hold LXD refreshes${on}`,
  'switch-channel': (on) => `Switch the snap channel${on}`,
  'unblock-store': (on) => `Unblock the snap store${on}`,
  'reboot-host': (_on, names) => `Reboot ${names} when convenient`,
  investigate: (on) => `Review the findings${on}`,
  wait: () => 'Check again in a minute',
};

export function formatStepTitle(step: RemediationStepParams, pkg: Packaging): string {
  const title = formatShortStepTitle(step, pkg);
  if (step.action === 'reload-daemon' || step.action === 'restart-daemon') return `${title} (instances keep running)`;
  if (step.action === 'remove-member' && step.members.length > 1) return `${title}, one at a time`;
  if (step.commands.some(({ run }) => run.of === 'fence' && run.reboots))
    return `${title} (reboots the host, which shuts down the instances there)`;
  if (step.action === 'fence-member') return `${title} (shuts down the instances there)`;
  if (step.commands.some(({ run }) => run.of === 'rewrite-units')) return `${title} (can shut down its instances)`;
  const isJoint = step.action === 'start-daemon' || step.commands.some(({ run }) => run.of === 'apt-install');
  return isJoint && step.members.length > 1 ? `${title}, all at the same time` : title;
}

export function formatShortStepTitle({ action, members }: RemediationStepParams, pkg: Packaging): string {
  const names = members.length === 0 ? 'the members' : listTruncated(members);
  return STEP_TITLES[action](members.length === 0 ? '' : ` on ${names}`, names, pkg);
}

/** Returns the words that introduce the command of an operation. */
export function formatOperationLead({ kind, command, members }: NamedOperation): string {
  const names = listTruncated(members);
  if (kind !== 'repair') return `Only if ${names} ${inflect(members.length, 'is', 'are')} gone for good`;
  return command.name === 'resync'
    ? `Set the damaged files aside and copy the database from the leader${members.length === 1 ? '' : ', one member at a time'}`
    : 'Put one valid cluster certificate on all members';
}

export interface CommandGroup {
  /** Such as `m1 and m2`. */
  readonly where: string;
  readonly lines: readonly string[];
}

/** Groups commands for display: a line that several members run is shown once, with the lines that follow it there. */
export function groupCommands(commands: readonly MemberCommand[], pkg: Packaging): readonly CommandGroup[] {
  const runs: { readonly line: string; readonly places: string[] }[] = [];
  for (const { member, run } of commands) {
    const line = formatShellCommand(run, pkg);
    const place = member ?? 'your workstation';
    const last = runs.at(-1);
    if (last?.line === line) last.places.push(place);
    else runs.push({ line, places: [place] });
  }
  const groups: { readonly where: string; readonly lines: string[] }[] = [];
  for (const { line, places } of runs) {
    const where = listAll(places);
    const last = groups.at(-1);
    if (last?.where === where) last.lines.push(line);
    else groups.push({ where, lines: [line] });
  }
  return groups;
}

/** Formats a step as running text without a final period, such as `Start LXD on m2: sudo systemctl start …`. */
export function formatStepWithCommands(step: RemediationStepParams, pkg: Packaging): string {
  if (step.move !== undefined) return formatVersionMove(step.move);
  const title = formatStepTitle(step, pkg);
  const groups = groupCommands(step.commands, pkg);
  const [only] = groups;
  if (only === undefined) return title;
  if (groups.length > 1 || only.where !== listTruncated(step.members)) {
    return [title, ...groups.map(({ where, lines }) => `On ${where}: ${lines.join(' && ')}`)].join('. ');
  }
  const lines = only.lines.join(' && ');
  return step.commands.every(({ run }) => run.of === 'inspect') ? `${title} (${lines})` : `${title}: ${lines}`;
}

/** Puts the steps that must come first before a finding's own action. */
export function withPrerequisites(
  action: RichText,
  pkg: Packaging,
  [first, ...rest]: readonly RemediationStepParams[] = [],
): RichText {
  if (first === undefined) return action;
  const then = rest.map((step) => `Then ${lowercaseFirst(formatStepTitle(step, pkg))}. `).join('');
  const own = typeof action === 'string' ? lowercaseFirst(action) : action;
  return richText`First ${lowercaseFirst(formatStepWithCommands(first, pkg))}. ${then}Only after that, ${own}`;
}

/** Formats the order of the required steps as one sentence. */
export function formatStepOrder(steps: readonly RemediationStepParams[], pkg: Packaging): string {
  return `Do this in order: ${steps.map((step, index) => `(${index + 1}) ${lowercaseFirst(formatShortStepTitle(step, pkg))}`).join(', ')}.`;
}

function getNeedLabels(pkg: Packaging): Readonly<Record<Need, string>> {
  return {
    ssh: 'SSH access',
    'free-disk': 'free disk space',
    clock: 'correct clocks',
    address: 'the cluster address',
    'no-refresh': 'the snap change to end',
    'idle-snapd': 'an idle snapd',
    service: `a working ${pkg.product} service`,
    'no-leftovers': 'no leftover files or processes',
    startable: `an ${pkg.product} that can start`,
    'consistent-versions': 'consistent versions',
    peers: 'a working cluster network',
    daemon: 'a running daemon',
    heartbeat: 'a recent heartbeat',
    leader: 'a database leader',
    majority: 'a majority of voters online',
    'one-history': 'members that agree on one database',
    'recovery-checks': 'the steps above',
    resources: 'its storage pools and networks',
    'one-copy': 'each instance running only where it is recorded',
  };
}

/** Says what a step is waiting for, such as `needs free disk space on m2`. Null if it is ready. */
export function formatUnmetNeeds(needs: readonly NeedResult[], pkg: Packaging): string | null {
  const unmet = needs
    .filter(({ isMet }) => !isMet)
    .map(
      ({ need, members }) =>
        `${getNeedLabels(pkg)[need]}${members.length === 0 ? '' : ` on ${listTruncated(members)}`}`,
    );
  return unmet.length === 0 ? null : `needs ${listAll(unmet)}`;
}

export const REMEDIATION_CARD = {
  now: () => 'Now: ',
  later: () => 'Then: ',
  optional: () => 'Optional: ',
  more: (count: number) => `${count} more`,
  moreSteps: (count: number) => `${plural(count, 'more step')} not shown. The list moves up as steps are done.`,
  orRequest: () => 'Or have Lockstep do it: ',
  runOn: (where: string) => `On ${where}`,
  orRunOn: (where: string) => `To do this step without Lockstep, run on ${where}`,
} as const;

export function formatVersionMove(move: VersionMove): string {
  const names = listAll(move.members);
  const what =
    move.of === 'roll-back'
      ? `Return ${names} to ${move.version}, on the same track as the other members`
      : `Upgrade ${names} to ${move.version}${move.members.length > 1 ? ', all at the same time' : ''}`;
  return `${what}. ${formatRefreshCommands(move)}`;
}

/**
 * Lists the refresh commands. Revisions differ per architecture, so an unknown revision is shown as N with the version
 * to look up.
 */
function formatRefreshCommands({ version, refreshes }: VersionMove): string {
  return refreshes
    .map(({ members, revision, architecture, isDevmode }) => {
      const revisionNote = `, where N is the revision of ${version} for ${architecture ?? 'that architecture'}`;
      return `On ${listAll(members)}: ${buildRefreshCommand(revision, isDevmode)}${revision === null ? revisionNote : ''}`;
    })
    .join('. ');
}
