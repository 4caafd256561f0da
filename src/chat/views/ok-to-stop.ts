/** The `ok-to-stop` card and its JSON data: the verdict, the reasons against a stop, and the checks that passed. */
import type { OkToStopData } from '../../json/data.ts';
import { getBlockerCheck } from '../../domain/maintenance/stop-gate.ts';
import type { StopAssessment, StopBlocker, StopCheck } from '../../domain/maintenance/stop-results.ts';
import type { MaintenanceFacts } from '../../domain/observation/maintenance-facts.ts';
import { OK_TO_STOP_CARD } from '../../messages/cards/ok-to-stop.ts';
import {
  formatFate,
  formatFates,
  formatStopBlocker,
  formatStopBlockers,
  formatStopNote,
} from '../../text/stop-gate.ts';
import { fields, heading, message, nextCommand, note, text } from '../build.ts';
import type { Message } from '../message.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export interface OkToStopView {
  readonly cluster: string;
  readonly scope: OkToStopData['scope'];
  readonly assessment: StopAssessment;
  readonly facts: MaintenanceFacts | null;
  /** Null if unknown. */
  readonly needsReboot: boolean | null;
  /** Whether the restart or reboot of the member would be planned now. */
  readonly canPlan: boolean;
}

const TONES = { yes: 'good', no: 'danger', unknown: 'warning' } as const;
/** Each device that pins an instance has a line of its own, so the number of lines has no natural limit. */
const MAX_FATE_LINES = 8;
const EXPLAINED_BY_STATUS: readonly StopBlocker['kind'][] = [
  'only-voter',
  'quorum',
  'unknown',
  'target-unavailable',
  'resources-unavailable',
  'half-upgraded',
  'zfs-tools-missing',
  'kernel-failed',
  'packages-failed',
];

export function okToStopData({ cluster, scope, assessment, needsReboot }: OkToStopView, pkg: Packaging): OkToStopData {
  const { member, blockers, notes, quorum, fates } = assessment;
  return {
    kind: 'ok-to-stop',
    cluster,
    member,
    scope,
    verdict: getVerdict(assessment),
    reasons: blockers.map((blocker) => ({
      check: getBlockerCheck(blocker),
      code: blocker.kind,
      text: formatStopBlocker(member, blocker, pkg),
    })),
    notes: notes.map((one) => formatStopNote(member, one, pkg)),
    quorum: quorum && { voters: quorum.voters, remaining: quorum.remaining, needed: quorum.needed },
    instances:
      fates?.map(({ project, name, fate }) => ({ project, name, fate: fate.kind, text: formatFate(fate) })) ?? null,
    needsReboot,
  };
}

function getVerdict({ blockers }: StopAssessment): OkToStopData['verdict'] {
  if (blockers.length === 0) return 'yes';
  return blockers.every(({ kind }) => kind === 'unknown') ? 'unknown' : 'no';
}

export function okToStopMessage(view: OkToStopView, pkg: Packaging): Message {
  const { member, blockers, notes, fates } = view.assessment;
  const verdict = getVerdict(view.assessment);
  const title = OK_TO_STOP_CARD.title(view.cluster, member, view.scope, verdict, pkg);
  const fateLines = formatFates(fates ?? []);
  const passed = listPassedChecks(view);
  return message(title, TONES[verdict], [
    heading(title),
    ...formatStopBlockers(member, blockers, pkg).map((reason) => text(reason)),
    ...(passed.length === 0 ? [] : [fields(passed)]),
    ...fateLines.slice(0, MAX_FATE_LINES).map((line) => text(`• ${line}`)),
    ...(fateLines.length > MAX_FATE_LINES ? [text(OK_TO_STOP_CARD.moreFates(view.cluster, member))] : []),
    ...notes.map((one) => note(formatStopNote(member, one, pkg))),
    ...(view.needsReboot === true ? [note(OK_TO_STOP_CARD.needsReboot(member))] : []),
    nextCommand(selectNextCommand(view)),
  ]);
}

/** The instances come last, because their fates follow. */
function listPassedChecks({ scope, assessment, facts }: OkToStopView): readonly (readonly [string, string])[] {
  const { member, quorum, fates, blockers } = assessment;
  const ceph = scope === 'host' && facts?.ceph.ok === true ? facts.ceph.value : null;
  const ovn = scope === 'host' && facts?.ovn.ok === true ? facts.ovn.value : [];
  const results: readonly (readonly [StopCheck, string | null])[] = [
    ['quorum', quorum && OK_TO_STOP_CARD.quorum(member, quorum)],
    ['operations', OK_TO_STOP_CARD.noTasks()],
    ['ceph', ceph && OK_TO_STOP_CARD.ceph(ceph)],
    ['ovn', ovn.length === 0 ? null : OK_TO_STOP_CARD.ovn(ovn.map(({ name }) => name))],
    [
      'instances',
      scope === 'daemon' ? OK_TO_STOP_CARD.instancesKeepRunning() : fates && OK_TO_STOP_CARD.instances(fates),
    ],
  ];
  const failed = new Set(blockers.map(getBlockerCheck));
  return results.flatMap(([check, result]) =>
    result === null || (failed.has(check) && check !== 'instances')
      ? []
      : [[OK_TO_STOP_CARD.label(check), result] as const],
  );
}

function selectNextCommand({ cluster, scope, canPlan, assessment: { member, blockers } }: OkToStopView): string {
  const [first] = blockers;
  if (first === undefined) {
    return canPlan
      ? `${scope === 'daemon' ? 'restart' : 'reboot'} ${cluster} ${member} --dry-run`
      : `status ${cluster}`;
  }
  if (first.kind === 'operations') return `operations ${cluster} ${member}`;
  if (EXPLAINED_BY_STATUS.includes(first.kind)) return `status ${cluster}`;
  return `ok-to-stop ${cluster} ${member}`;
}
