/** Formats remediation steps: their titles, their commands, and a whole step as running text. */
import { type RichText, richText, unprefixedCommand } from '../domain/common/rich-text.ts';
import { hasOnlyLostDisks } from '../domain/diagnosis/shared/pool-state.ts';
import type { Need, RemediationAction } from '../domain/remediation/remediation-actions.ts';
import type { Advice, Choice, NeedResult, RemediationStep } from '../domain/remediation/remediation-step.ts';
import { formatNextCommand } from '../domain/remediation/next-command.ts';
import type { ManualStep, MemberCommand } from '../domain/remediation/shell-command.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import {
  formatReported,
  inflect,
  joinSentences,
  listAll,
  listTruncated,
  lowercaseFirst,
  plural,
  splitSentences,
} from '../text/grammar.ts';
import { formatShellCommand } from '../text/shell-commands.ts';
import { formatParkedStart } from '../advice/shared/phrases.ts';
import { formatActiveRun } from './actions.ts';
import { formatAccessFixes, formatAccessProblem } from './member-access.ts';
import { formatRefusalReason } from './refusals/index.ts';
import type { Finding } from '../domain/finding/finding.ts';
import type { FindingKind } from '../domain/finding/finding-kinds.ts';

/** `on` is ` on m1 and m2`, or empty for a step without members. */
const STEP_TITLES: Readonly<Record<RemediationAction, (on: string, names: string, pkg: Packaging) => string>> = {
  'fix-access': (_on, names) => `Fix Lockstep's access to ${names}`,
  'reach-host': (_on, names) => `Check the host and network of ${names}`,
  'free-disk-space': (on) => `Free up disk space${on}`,
  'repair-disk': (on) => `Repair the read-only file system${on}`,
  'sync-clocks': (on) => `Synchronize the clock${on}`,
  'restore-address': (on) => `Restore the cluster address${on}`,
  'fix-name-resolution': (on) => `Fix name resolution${on}`,
  'restart-snapd': (on) => `Restart snapd${on}`,
  'wait-for-snapd': (on) => `Let snapd finish changing LXD${on}, and check again in a minute`,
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
  'resume-daemon': (on, _, pkg) => `Get ${pkg.product}${on} running again`,
  'edit-configuration': () => 'Check the members in clusters.yaml',
  'fix-membership': () => "Correct the cluster's member list",
  'retire-member': (on, _, pkg) => `Stop ${pkg.product} and its instances${on}, then delete or rejoin the member`,
  'restore-member': (_on, names) => `Restore ${names} when ready to run instances`,
  'copy-certificate': (_on, names, pkg) => `Copy the cluster certificate to ${names} and restart ${pkg.product} there`,
  'renew-certificate': () => 'Renew the certificate',
  'replace-certificate': (on) => `Replace the certificate files${on}`,
  'open-cluster-port': (on) => `Restore the cluster network${on}`,
  'resolve-split': (_, __, pkg) => `Stop ${pkg.product} on one side of the split`,
  'fence-member': (on, _, pkg) => `Disable ${pkg.product} and shut down its instances${on}`,
  'restore-backup': (on) => `Undo the quorum recovery${on}`,
  'stop-instance-copy': (on) => `Stop the stray instances${on}`,
  'recover-instance-disk': () => 'Recover the misplaced disks',
  'start-instance': (on) => `Start the stopped instances${on}`,
  'remove-member': (_on, names) => `Remove ${names} from the cluster`,
  'recover-quorum': () => 'Recover the quorum without the lost members',
  recover: () => 'Plan the recovery',
  'change-version': (on, _names, pkg) => `Change the ${pkg.product} version${on}`,
  'correct-counts': (on) => `Correct the recorded API extension counts${on}`,
  'fix-storage-pool': (on) => `Bring the storage pool back${on}`,
  'fix-network': (on) => `Bring the instance network back${on}`,
  'restart-containers': (on) => `Start LXCFS${on}`,
  'release-lock': (on) => `Resolve the lock${on}`,
  'follow-run': () => 'Follow the active run',
  'hold-refreshes': (on) => `Hold LXD refreshes${on}`,
  'switch-channel': (on) => `Switch the snap channel${on}`,
  'revert-setting': () => 'Revert the setting that a run left changed',
  'correct-instance-record': (on) => `Record the running containers${on} as running`,
  'unblock-store': (on) => `Unblock the snap store${on}`,
  'disable-healing': () => 'Turn off automatic healing',
  'unset-ceph-flags': () => "Unset Ceph's flags",
  'reboot-host': (_on, names) => `Reboot ${names} when convenient`,
  investigate: (on) => `Review the findings${on}`,
  wait: () => 'Check again in a minute',
};

/** Replaces the title of a general action where its finding has a more specific one. */
const TITLES_BY_FINDING: Partial<Record<RemediationAction, Partial<Record<FindingKind, string>>>> = {
  'fix-access': { 'program-outdated': 'Update lockstep-member on the members' },
  'remove-member': { 'raft-node-left-over': 'Remove the stale raft node' },
  investigate: {
    'space-low': 'Free up space',
    'pool-degraded': 'Replace the failed disk',
    'zfs-module-missing': 'Give the next kernel the ZFS module',
    'ceph-unhealthy': 'Repair Ceph',
    'microcloud-skew': "Bring MicroCloud's snaps to one version",
    'ovn-degraded': "Repair OVN's databases",
    'source-unreadable': 'Find out why a check gets no answer',
  },
};

/** A member can have several pools with different faults, so these titles name the pool. */
function findStorageTitle({ kind, says, members, severity }: Finding): string | undefined {
  const on = `on ${listTruncated(members)}`;
  // Deleting data fails in a thin pool that is full.
  if (kind === 'space-low' && says.thin !== undefined) {
    const order = severity === 'critical' ? ' before you delete anything' : '';
    return `Enlarge storage pool ${listTruncated(says.pools.map(formatReported))} ${on}${order}`;
  }
  if (kind === 'pool-degraded' && !hasOnlyLostDisks(says)) return `Back up zpool ${formatReported(says.zpool)} ${on}`;
  if (kind !== 'pool-unavailable' || !('failure' in says)) return undefined;
  const pool = `storage pool ${formatReported(says.pool)} ${on}`;
  return says.failure.of === 'volumes' ? `Repair the read-only volumes in ${pool}` : `Repair ${pool}`;
}

function findSpecificTitle({
  action,
  findings: [finding],
}: Pick<RemediationStep, 'action' | 'findings'>): string | undefined {
  if (action === 'investigate' && finding?.kind === 'ceph-unhealthy' && finding.says.lostOn !== undefined)
    return `Repair Ceph on ${listTruncated(finding.says.lostOn)}`;
  if (action === 'investigate' && finding?.kind === 'reboot-unsafe')
    return `Repair ${listTruncated(finding.members)} before the next reboot`;
  if (action === 'investigate' && finding?.kind === 'update-failed') {
    const { isPresent, fault, member } = finding.says;
    if (!isPresent) return 'Wait for a corrected update';
    return fault.kind === 'unchecked' ? `Check the instances on ${member}` : `Roll back the update on ${member}`;
  }
  if (action === 'restart-containers' && finding?.kind === 'lxcfs-dead' && finding.says.isRunning === true)
    return `Restart the containers that have lost LXCFS on ${listTruncated(finding.members)}`;
  return finding && (findStorageTitle(finding) ?? TITLES_BY_FINDING[action]?.[finding.kind]);
}

/** A few words for a step that is only named. */
export function formatStepTitle(
  step: Pick<RemediationStep, 'action' | 'members' | 'findings'>,
  pkg: Packaging,
): string {
  const { action, members } = step;
  const isParked = step.findings.some(({ kind, says }) => kind === 'daemon-down' && 'isParked' in says);
  if (action === 'start-daemon' && isParked) return formatParkedStart(members, pkg);
  const specific = findSpecificTitle(step);
  if (specific !== undefined) return specific;
  const names = members.length === 0 ? 'the members' : listTruncated(members);
  return STEP_TITLES[action](members.length === 0 ? '' : ` on ${names}`, names, pkg);
}

/** A step without commands consists of its sentence, which the title would leave out. */
export function formatBriefStep(step: RemediationStep, pkg: Packaging): string {
  const isBare = step.commands.length === 0 && step.choices === undefined;
  const hasNoTitle = step.action === 'investigate' && findSpecificTitle(step) === undefined;
  const isSentence = step.isManual && (isBare || hasNoTitle);
  const sentence = isSentence ? splitSentences(step.text)[0] : undefined;
  return sentence?.replace(/\.$/, '') ?? formatStepTitle(step, pkg);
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
    const place = member ?? (line.startsWith('lockstep ') ? "Lockstep's host" : 'your workstation');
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

type RenderCommand = (line: string) => RichText;

/** `brief` is for a reply that is read on a phone. Only `full` never leaves the shell commands to `explain`. */
type AdviceLength = 'brief' | 'short' | 'full';

/** Formats a step as running text that ends with its Lockstep command. The steps by hand are left out if Lockstep does it. */
export function formatAdvice(
  advice: Advice | null,
  pkg: Packaging,
  render: RenderCommand = unprefixedCommand,
  length: AdviceLength = 'short',
): RichText {
  if (advice === null) return 'Nothing to do';
  if (advice.lockstep.role === 'performs') return withLockstepCommand(formatLead(advice, pkg), advice, render);
  const { byHand, commands, choices = [] } = advice;
  const lead = formatLead(advice, pkg);
  const parts = [{ text: lead, commands: byHand === undefined ? commands : [] }, ...(byHand ?? []), ...choices];
  const inline = parts.map((part) => formatChoice(part, pkg));
  const lines = parts.flatMap((part) => groupCommands(part.commands, pkg)).flatMap((group) => group.lines);
  const fits =
    isShort(advice, choices, pkg) &&
    inline.join().length <= (length === 'brief' ? MAX_BRIEF_LENGTH : MAX_INLINE_LENGTH) &&
    !lines.some((line) => MARKUP.test(line));
  const sentences =
    length === 'full' || fits || inline.join() === lead ? inline : [lead, REMEDIATION_CARD.seeExplain()];
  return withLockstepCommand(sentences.filter(Boolean).join('. '), advice, render);
}

/** Outside a code block, Slack gets look-alikes for these, which would change what a command does. */
const MARKUP = /[*~`]|(?<!\w)_|_(?!\w)|:[\w+'-]*[a-z][\w+'-]*:/i;
const MAX_INLINE_LINES = 4;
const MAX_INLINE_PARTS = 2;
/** Room for one fence. With two, the text would exceed a paragraph in Slack and be cut inside a command. */
const MAX_INLINE_LENGTH = 2400;
/** About five lines on a phone. */
const MAX_BRIEF_LENGTH = 200;

/** Whether the step's commands and these choices fit a summary. Showing only some of them would be unsafe. */
export function isShort({ commands, byHand = [] }: Advice, choices: readonly ManualStep[], pkg: Packaging): boolean {
  const groups = [commands, ...choices.map((choice) => choice.commands)].flatMap((one) => groupCommands(one, pkg));
  return byHand.length <= MAX_INLINE_PARTS && groups.flatMap(({ lines }) => lines).length <= MAX_INLINE_LINES;
}

/** Finds the lists of names that follow "on", such as `m1 and m2` in "Start LXD on m1 and m2". */
function findPlaces(text: string): readonly string[] {
  return [...text.matchAll(/\b[Oo]n ((?:[\w.-]+, )*[\w.-]+ and [\w.-]+|[\w.-]+)/g)].map(([, names = '']) => names);
}

function formatChoice(choice: Choice, pkg: Packaging): string {
  const part = formatPart(choice, pkg);
  if (choice.lockstep === undefined) return part;
  return `${part}. ${REMEDIATION_CARD.withLockstep()}${formatNextCommand(choice.lockstep.command)}`;
}

function formatPart({ text, commands }: ManualStep, pkg: Packaging): string {
  const groups = groupCommands(commands, pkg).map(({ where, lines }) => ({ where, line: lines.join(' && ') }));
  const [only] = groups;
  if (groups.length === 1 && only !== undefined && findPlaces(text).join() === only.where) {
    return commands.every(({ run }) => run.of === 'inspect') ? addInspection(text, only.line) : `${text}: ${only.line}`;
  }
  return [text, ...groups.map(({ where, line }) => `On ${where}: ${line}`)].filter(Boolean).join('. ');
}

/** The command belongs to the sentence that says where to look, and later ones say what to do afterward. */
function addInspection(text: string, line: string): string {
  const sentence = splitSentences(text).find((one) => findPlaces(one).length > 0) ?? text;
  const end = text.indexOf(sentence) + sentence.replace(/\.$/, '').length;
  return `${text.slice(0, end)} (${line})${text.slice(end)}`;
}

/** The step's sentence without a final period, and why Lockstep cannot do it. */
export function formatLead({ text, commands, denied = [], refused = [] }: Advice, pkg: Packaging): string {
  const access = text === '' ? [] : denied.map(formatAccessProblem);
  const reasons = refused.slice(0, 1).map((one) => formatRefusalReason(one, pkg));
  return joinSentences(
    ...access,
    denied.length === 0 ? null : formatAccessFixes(denied),
    text === ''
      ? null
      : `${denied.length > 0 && commands.length > 0 ? `Or do it by hand: ${lowercaseFirst(text)}` : text}.`,
    ...reasons.map((reason) => `Lockstep cannot do that yet: ${reason}`),
  ).replace(/\.$/, '');
}

/** Ends the text with the step's one Lockstep command. */
export function withLockstepCommand(text: string, { lockstep }: Advice, render: RenderCommand): RichText {
  if (lockstep.role === 'open-run') return formatActiveRun(lockstep.run);
  const command = render(formatNextCommand(lockstep.command));
  if (lockstep.role === 'performs' || lockstep.role === 'typed')
    return text === '' ? command : richText`${text}: ${command}`;
  const lead = text === '' ? '' : `${text}. `;
  if (lockstep.role === 'follows') return richText`${lead}Then run: ${command}`;
  const { members } = lockstep.request;
  return richText`${lead}Only if ${listTruncated(members)} ${inflect(members.length, 'is', 'are')} gone for good: ${command}`;
}

export interface StepButton {
  readonly label: string;
  /** The button only shows the step's shell commands. */
  readonly showsCommands: boolean;
}

/** Names the button that goes with a step, as in `Start LXD on m3 (press Plan recovery)`. */
export function formatStepWithButton(title: string, button: StepButton | undefined): string {
  return button === undefined ? title : `${title} (press ${button.label}${button.showsCommands ? ' to see how' : ''})`;
}

/** The end of a snap change starts the daemon and changes its version, so these may not be needed afterward. */
const SETTLED_BY_SNAPD: ReadonlySet<RemediationAction> = new Set(['wait-for-snapd', 'start-daemon', 'change-version']);

/** Lists the titles of the required steps after the first. Each step ends with another check, so waiting is left out. */
export function listLaterStepTitles(steps: readonly RemediationStep[], pkg: Packaging): readonly string[] {
  const awaitsSnapd = steps[0]?.action === 'wait-for-snapd';
  const titles = steps
    .filter(({ isOptional }) => !isOptional)
    .filter(({ action }, index) => index === 0 || (action !== 'wait' && !(awaitsSnapd && SETTLED_BY_SNAPD.has(action))))
    .map((step) => formatStepTitle(step, pkg));
  return [...new Set(titles)].slice(1);
}

/** Names the step after the first, as in `Then check the host and network of m2.` The card moves on as steps are done. */
export function formatLaterSteps([title]: readonly string[]): string | null {
  return title === undefined ? null : `Then ${lowercaseFirst(title)}.`;
}

function getNeedLabels(pkg: Packaging): Readonly<Record<Need, string>> {
  return {
    ssh: 'SSH access',
    'free-disk': 'writable disk space',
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
    majority: 'a majority of voters online and connected',
    'one-history': 'members that agree on one database',
    'recovery-checks': 'the steps above',
    resources: 'its storage pools and networks',
    'all-online': 'the other members online',
    'current-program': 'an updated lockstep-member',
    'ceph-redundancy': 'Ceph to have its redundancy back',
    'ovn-redundancy': 'OVN to have its redundancy back',
    'one-copy': 'each instance running only where it is recorded',
  };
}

/** Says what a step is waiting for, such as `needs writable disk space on m2`. Null if it is ready. */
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
  afterIncident: (step: string) => `Follow the incident's card first. Then ${lowercaseFirst(step)}`,
  optional: () => 'Optional: ',
  moreSteps: (count: number) => `${plural(count, 'more step')} not shown. The list moves up as steps are done.`,
  seeExplain: () => 'The explain command lists the shell commands',
  byHand: () => 'To do that without Lockstep, run these in order, and stop if one fails:',
  withLockstep: () => 'Or with Lockstep: ',
  runOn: (where: string) => `On ${where}`,
} as const;
