/** The text that `reboot` and `update-hosts` share. */
import type { Fate, StopNote } from '../../domain/maintenance/stop-results.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import type { EvacuationOptions, RebootExpectation, RebootTypes } from '../../domain/plan/operations/evacuation.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { StepKind } from '../../domain/plan/step-kinds.ts';
import type { HostProgress } from '../../domain/run/host-progress.ts';
import type { RunState } from '../../domain/run/run.ts';
import type { SkipReason } from '../../domain/timeline/run-details.ts';
import { inflect, joinSentences, listTruncated, plural } from '../../text/grammar.ts';
import { formatInstance, formatStopNote } from '../../text/stop-gate.ts';
import { formatDuration } from '../../text/time.ts';
import type { Impact } from '../procedure.ts';
import {
  formatEveryFate,
  formatStopCount,
  formatTargetChoice,
  formatUnknownRebootNeed,
  LATER_INSTANCES,
  listCopyWarnings,
  movesAny,
} from './messages.ts';

type RebootDetails = RebootTypes['details'];

/** Describes the reboots of a plan. */
export function describeReboots(
  plan: Plan,
  planned: RebootDetails,
  options: EvacuationOptions,
): Omit<Impact, 'action'> & Required<Pick<Impact, 'warnings' | 'details'>> {
  const pkg = getPackaging(plan);
  const unknown = planned.needUnknown ?? listExpecting(planned, 'unknown');
  const details = { ...planned, hosts: planned.hosts.filter(({ staysUp }) => !staysUp) };
  return {
    downtime: details.hasOutage
      ? `The ${pkg.product} API is down on all members while the only database voter reboots.`
      : `None for the ${pkg.product} API${details.hosts.length === 0 ? '' : ': the other members keep quorum'}.`,
    instances: joinSentences(
      isConditional(planned)
        ? formatConditionalInstances(details)
        : `${formatStopCount(plan, options)}${formatInstances(details)}`,
      details.hosts.length === 0 ? null : LATER_INSTANCES,
    ),
    rollback: `None. If a host is not back after ${formatDuration(details.returnTimeoutS * 1000)}, the run pauses.`,
    warnings: [
      ...listCopyWarnings(options, movesInstances(details)),
      ...formatNotes(details, pkg),
      ...formatGuests(details),
      ...(unknown.length === 0 ? [] : [formatUnknownRebootNeed(unknown)]),
    ],
    details: [
      ...details.hosts.flatMap(({ member, fates }) => formatEveryFate(member, fates)),
      ...(movesInstances(details) ? [formatTargetChoice(pkg)] : []),
      ...(hasStep(plan, 'reboot') ? listRebootRules(planned) : []),
      'The next host waits until the instances have the addresses, connectivity and ports that they had before.',
      ...(hasStep(plan, 'hold-refreshes') ? ['Snap refreshes of LXD are held during the run.'] : []),
    ],
  };
}

function listRebootRules(details: RebootDetails): readonly string[] {
  return [
    ...(isConditional(details) ? [WHEN_DUE] : []),
    'Before each evacuation and each reboot, Lockstep checks that all members are online and that the host may stop.',
    ...(details.settleS === 0
      ? []
      : [`Each member settles for ${formatDuration(details.settleS * 1000)} after its restore.`]),
  ];
}

const WHEN_DUE =
  'A reboot is due if the host has a new kernel or /var/run/reboot-required, or if one of its services runs a replaced library. Otherwise the steps for its reboot are skipped.';

/** Whether each host reboots only if that is due at its turn. */
export function isConditional({ hosts }: RebootDetails): boolean {
  return hosts.some(({ expected }) => expected !== undefined);
}

export function listExpecting({ hosts }: RebootDetails, expectation: RebootExpectation): readonly string[] {
  return hosts
    .filter(({ expected }) => expected === expectation)
    .map(({ member }) => member)
    .toSorted();
}

/** Returns the end of a sentence about the hosts, which is empty for a single one. */
export function formatHostOrder({ hosts, leader }: RebootDetails): string {
  if (hosts.length === 1) return '';
  return hosts.at(-1)?.member === leader ? `, one at a time and the leader ${leader} last` : ', one at a time';
}

export function formatEvacuatedHosts({ hosts }: RebootDetails): string | null {
  const evacuated = hosts.filter(({ isEvacuated }) => isEvacuated).map(({ member }) => member);
  return evacuated.length === 0 ? null : `Already evacuated, and not restored: ${listTruncated(evacuated)}.`;
}

export function formatSkippedReboot(
  listSkipped: (why: Exclude<SkipReason, 'window-closed'>) => readonly string[],
): string {
  const notDue = listSkipped('not-due');
  const undecidable = listSkipped('not-decidable');
  const unplanned = listSkipped('not-planned');
  return joinSentences(
    notDue.length === 0 ? null : `No reboot was due on ${listTruncated(notDue)}.`,
    undecidable.length === 0 ? null : `Not rebooted: ${formatUnknownRebootNeed(undecidable)}`,
    unplanned.length === 0 ? null : `A reboot is due on ${listTruncated(unplanned)}, but the plan announced none.`,
  );
}

export const WINDOW_CLOSED = 'The maintenance window has closed, so the run begins no further host.';

/** Says which hosts the run may reboot, if that depends on whether a reboot is due. */
export function formatRebootForecast(details: RebootDetails): string {
  const expected = listExpecting(details, 'reboot');
  const others = details.hosts.filter((host) => host.expected !== 'reboot');
  const isBound = others.every(({ staysUp }) => staysUp);
  if (expected.length === 0)
    return isBound ? 'No host reboots.' : 'No reboot is due so far, but a host reboots if one is due at its turn.';
  if (others.length > 0 && isBound) return `Only ${listTruncated(expected)} may reboot.`;
  const rest = others.length === 0 ? null : 'Any other host reboots too if that is due at its turn.';
  return joinSentences(`Expected to reboot: ${listTruncated(expected)}.`, rest);
}

export function listHosts({ hosts }: RebootDetails): string {
  return listTruncated(hosts.map(({ member }) => member));
}

export function formatScope(details: RebootDetails): string {
  if (details.hosts.length === 0) return 'no member';
  return details.hosts.length === 1 ? listHosts(details) : plural(details.hosts.length, 'member');
}

function movesInstances({ hosts }: RebootDetails): boolean {
  return hosts.some(({ fates }) => movesAny(fates));
}

function hasStep({ stages }: Plan, kind: StepKind): boolean {
  return stages.some(({ steps }) => steps[0]?.call.kind === kind);
}

/** A note about storage that was not read stands once, with the members of all hosts' notes. */
function formatNotes({ hosts }: RebootDetails, pkg: Packaging): readonly string[] {
  const all = hosts.flatMap(({ notes }) => notes);
  const widen = (note: StopNote): StopNote => {
    if (note.kind !== 'zfs-module-unknown' && note.kind !== 'target-pools-unchecked') return note;
    const members = all.flatMap((other) => (other.kind === note.kind ? other.members : []));
    return { ...note, members: [...new Set(members)].toSorted() };
  };
  const sentences = hosts.flatMap(({ member, notes }) => notes.map((note) => formatStopNote(member, widen(note), pkg)));
  return [...new Set(sentences)];
}

function formatGuests({ hosts }: RebootDetails): readonly string[] {
  const names = hosts.flatMap(({ guests }) => guests.map(formatInstance));
  return names.length === 0
    ? []
    : [
        `Not moved back, because another member's evacuation displaced ${inflect(names.length, 'it', 'them')} earlier: ${listTruncated(names)}.`,
      ];
}

const OUTCOMES: readonly (readonly [(fate: Fate) => boolean, string])[] = [
  [({ kind }) => kind === 'unknown', 'unknown, and counted as interrupted'],
  [({ kind }) => kind === 'stopped', 'stopped while the host reboots'],
  [({ kind }) => kind === 'migrated', 'restarted twice, to move away and back'],
  [({ kind }) => kind === 'live-migrated', 'moved live, away and back'],
  [(fate) => fate.kind === 'moved' && fate.isStarted, 'not running, but started by the move (boot.autostart)'],
];

function formatInstances(details: RebootDetails): string {
  return formatOutcomes(details) ?? 'No running instance is affected.';
}

function formatConditionalInstances(details: RebootDetails): string {
  const outcomes = formatOutcomes(details);
  return outcomes === null ? formatInstances(details) : `Not affected, unless their host reboots. ${outcomes}`;
}

function formatOutcomes({ hosts }: RebootDetails): string | null {
  const fates = hosts.flatMap((host) => host.fates);
  const lines = OUTCOMES.flatMap(([matches, outcome]) => {
    const names = fates
      .filter(({ fate }) => matches(fate))
      .map(formatInstance)
      .toSorted();
    return names.length === 0 ? [] : `${listTruncated(names)}: ${outcome}.`;
  });
  return lines.length === 0 ? null : lines.join(' ');
}

function getActivities(pkg: Packaging): Readonly<Partial<Record<StepKind, string>>> {
  return {
    'install-updates': 'installing updates',
    'restart-services': 'restarting services',
    'check-login': 'testing the SSH login',
    evacuate: 'evacuating',
    'set-noout': 'setting noout',
    reboot: 'rebooting',
    'await-online': `waiting for ${pkg.product}`,
    'unset-noout': 'clearing noout',
    'await-ceph': 'waiting for Ceph',
    'await-ovn': 'waiting for OVN',
    'await-peer': 'reconnecting',
    restore: 'restoring',
    settle: 'settling',
    'record-instances': 'recording its instances',
    'compare-instances': 'comparing its instances',
  };
}

export const HOST_PROGRESS_COLUMNS = ['', 'members', 'progress'];

/** Formats the cell of a host in the table on the run card. */
export function formatHostProgress(host: HostProgress, runState: RunState, pkg: Packaging): string {
  const { step, check, state, isUpdated } = host;
  if (step === null) return state === 'done' ? formatFinishedHost(host) : 'not started';
  const name = check === undefined ? (getActivities(pkg)[step] ?? step) : `running the site check ${check}`;
  const activity = formatActivity(name, step, state, runState);
  if (host.isReverted) return `update reverted, ${activity}`;
  return isUpdated ? `updated, ${activity}` : activity;
}

function formatFinishedHost({ isUpdated, isRebooted, isReverted }: HostProgress): string {
  if (isReverted) return 'update reverted';
  if (isRebooted) return isUpdated ? 'updated and rebooted' : 'rebooted';
  return isUpdated ? 'updated, not rebooted' : 'not rebooted';
}

const GATED_STEPS: ReadonlySet<StepKind> = new Set([
  'record-instances',
  'install-updates',
  'evacuate',
  'set-noout',
  'reboot',
]);

function formatActivity(activity: string, step: StepKind, state: HostProgress['state'], runState: RunState): string {
  const isAtGate = state === 'pending' && GATED_STEPS.has(step);
  if (runState === 'running') return isAtGate ? `checks before ${activity}` : activity;
  return `${runState === 'paused' ? 'paused' : 'stopped'} ${state === 'pending' ? 'before' : 'while'} ${activity}`;
}
