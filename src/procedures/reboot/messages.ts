/** Text of the operation `reboot`. */
import type { StepKind } from '../../domain/plan/step-kinds.ts';
import type { RebootTypes } from '../../domain/plan/operations/evacuation.ts';
import type { Fate, StopNote } from '../../domain/maintenance/stop-results.ts';
import { includesNewInstances, type Plan } from '../../domain/plan/plan.ts';
import type { HostProgress } from '../../domain/run/host-progress.ts';
import type { RunState } from '../../domain/run/run.ts';
import { inflect, joinSentences, listTruncated, plural } from '../../text/grammar.ts';
import { formatInstance, formatStopNote } from '../../text/stop-gate.ts';
import { formatDuration } from '../../text/time.ts';
import {
  formatEveryFate,
  formatHostStageTitle,
  formatStopCount,
  formatTargetChoice,
  formatUnknownRebootNeed,
  listCopyWarnings,
  movesAny,
} from '../shared/messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

type RebootDetails = RebootTypes['details'];

export const REBOOT_MESSAGES: ProcedureMessages<'reboot'> = {
  summary: 'evacuate, reboot and restore one member at a time',
  refusalTitle: (cluster) => `Cannot reboot ${cluster}`,
  noun: ({ details }) => (details.hosts.length === 1 ? `reboot of ${listHosts(details)}` : 'rolling reboot'),
  action: ({ details }) => ({ verb: 'reboot', object: formatScope(details) }),
  success: ({ details }) => `${formatScope(details)} rebooted`,
  describe: (plan, { details, options }) => ({
    action: formatAction(details),
    downtime: details.hasOutage
      ? `The ${getPackaging(plan).product} API is down on all members while the only database voter reboots.`
      : `None for the ${getPackaging(plan).product} API: the other members keep quorum.`,
    instances: joinSentences(
      `${formatStopCount(plan, options)}${formatInstances(details)}`,
      formatLaterInstances(plan),
    ),
    rollback: `None. If a host is not back after ${formatDuration(details.returnTimeoutS * 1000)}, the run pauses.`,
    warnings: [
      ...listCopyWarnings(options, movesInstances(details)),
      ...formatNotes(details, getPackaging(plan)),
      ...formatGuests(details),
      ...(details.needUnknown === undefined ? [] : [`Left out: ${formatUnknownRebootNeed(details.needUnknown)}`]),
    ],
    details: [
      ...details.hosts.flatMap(({ member, fates }) => formatEveryFate(member, fates)),
      ...(movesInstances(details) ? [formatTargetChoice(getPackaging(plan))] : []),
      'Before each evacuation and each reboot, Lockstep checks that all members are online and that the host may stop.',
      ...(details.settleS === 0
        ? []
        : [`Each member settles for ${formatDuration(details.settleS * 1000)} after its restore.`]),
      ...(holdsRefreshes(plan) ? ['Snap refreshes of LXD are held during the run.'] : []),
    ],
  }),
  verified: ({ details }) => `Rebooted ${listHosts(details)}. Each is online.`,
  stageTitle: (_, stage, pkg) => formatHostStageTitle(stage, pkg),
};

function listHosts({ hosts }: RebootDetails): string {
  return listTruncated(hosts.map(({ member }) => member));
}

function formatScope(details: RebootDetails): string {
  return details.hosts.length === 1 ? listHosts(details) : plural(details.hosts.length, 'member');
}

function movesInstances({ hosts }: RebootDetails): boolean {
  return hosts.some(({ fates }) => movesAny(fates));
}

function holdsRefreshes({ stages }: Plan): boolean {
  return stages.some(({ steps }) => steps[0]?.call.kind === 'hold-refreshes');
}

function formatAction(details: RebootDetails): string {
  const { hosts, leader, notNeeded } = details;
  const evacuated = hosts.filter(({ isEvacuated }) => isEvacuated).map(({ member }) => member);
  const verbs = evacuated.length === hosts.length ? 'Reboot' : 'Evacuate, reboot and restore';
  const order = hosts.at(-1)?.member === leader ? `, one at a time and the leader ${leader} last` : ', one at a time';
  return [
    `${verbs} ${listHosts(details)}${hosts.length === 1 ? '' : order}.`,
    ...(evacuated.length === 0 ? [] : [`Already evacuated, and not restored: ${listTruncated(evacuated)}.`]),
    ...(notNeeded.length === 0 ? [] : [`No reboot needed on ${listTruncated(notNeeded)}.`]),
  ].join(' ');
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

function formatInstances({ hosts }: RebootDetails): string {
  const fates = hosts.flatMap((host) => host.fates);
  const lines = OUTCOMES.flatMap(([matches, outcome]) => {
    const names = fates.filter(({ fate }) => matches(fate)).map(formatInstance);
    return names.length === 0 ? [] : `${listTruncated(names)}: ${outcome}.`;
  });
  return lines.length === 0 ? 'No running instance is affected.' : lines.join(' ');
}

/** A scheduled run is days away, so by then other instances may run. */
function formatLaterInstances(plan: Plan): string | null {
  if (includesNewInstances(plan))
    return 'Any instance that starts later is interrupted too. If one would be lost, the run stops instead.';
  return plan.startsAt === undefined
    ? null
    : 'If more instances run by then, the reboot does not start. To cover them, request it with --include-new-instances.';
}

function getActivities(pkg: Packaging): Readonly<Partial<Record<StepKind, string>>> {
  return {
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
  };
}

export const HOST_PROGRESS_COLUMNS = ['', 'members', 'progress'];

/** Formats the cell of a host in the table on the run card. */
export function formatHostProgress({ step, state }: HostProgress, runState: RunState, pkg: Packaging): string {
  if (step === null) return state === 'done' ? 'rebooted' : 'not started';
  const activity = getActivities(pkg)[step] ?? step;
  const isAtGate = state === 'pending' && (step === 'evacuate' || step === 'reboot' || step === 'set-noout');
  if (runState === 'running') return isAtGate ? `checks before ${activity}` : activity;
  return `${runState === 'paused' ? 'paused' : 'stopped'} ${state === 'pending' ? 'before' : 'while'} ${activity}`;
}
