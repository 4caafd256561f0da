/**
 * Decides which findings a run in progress has announced, so that monitoring can report all others. A paused run works
 * on no member and announces nothing.
 */
import type { StepKind } from '../enums/step-kinds.ts';
import type { MemberName } from '../common/ids.ts';
import { isRunInProgress, type Run } from '../run/run.ts';
import { listRunSteps, type RunStep } from '../run/steps.ts';
import { isStrategy } from '../enums/strategy-names.ts';
import { listDeadMembers } from '../plan/plan.ts';
import { getFindingTraits, type FindingKind } from '../finding/finding-kinds.ts';
import type { Finding } from '../finding/finding.ts';
import { getFindingCheck } from '../finding/checks.ts';

/** What a step does to its member. Each includes those before it. */
const EFFECTS = ['instances', 'daemon', 'host'] as const;
type Effect = (typeof EFFECTS)[number];

const EFFECT_BY_STEP: Readonly<Partial<Record<StepKind, Effect>>> = {
  evacuate: 'instances',
  restore: 'instances',
  'stop-serving': 'daemon',
  'stop-not-ready': 'daemon',
  'stop-plain': 'daemon',
  start: 'daemon',
  reload: 'daemon',
  'restart-snapd': 'daemon',
  'install-certificate': 'daemon',
  'update-certificate': 'daemon',
  'end-change': 'daemon',
  refresh: 'daemon',
  'install-staged': 'daemon',
  reboot: 'host',
};

export interface RunScope {
  /** The members that the run is working on. */
  readonly members: ReadonlyMap<MemberName, Effect>;
  /** The run changes or corrects versions, so the members disagree about them until it ends. */
  readonly changesVersions: boolean;
  /** The run changes no file of LXD, so no start should fail. */
  readonly onlyRestarts?: boolean;
}

/** `runs` are the states of the cluster's run before and after a probe. Returns null if it was not executing. */
export function getRunScope(runs: readonly Run[]): RunScope | null {
  const executing = runs.filter((run) => isRunInProgress(run) && run.state !== 'paused');
  if (executing.length === 0) return null;
  const effects = executing.flatMap(listEffects).toSorted(([, a], [, b]) => EFFECTS.indexOf(a) - EFFECTS.indexOf(b));
  return {
    members: new Map(effects),
    changesVersions: executing.some(({ plan }) => plan.operation === undefined),
    onlyRestarts: executing.every(({ strategy }) => strategy === 'restart' || strategy === 'reboot'),
  };
}

/**
 * A member is worked on from its first disruptive step until it is ready again and the run has turned to another. A
 * recovery also covers the members that it is about to repair.
 */
function listEffects(run: Run): readonly (readonly [MemberName, Effect])[] {
  const steps = listRunSteps(run);
  const disruptive = steps.filter(({ call }) => EFFECT_BY_STEP[call.kind] !== undefined);
  const sent = disruptive.filter(({ record }) => record.state !== 'pending');
  const current = (sent.at(-1) ?? disruptive[0])?.stage.steps.map(({ member }) => member) ?? [];
  const isBack = (step: RunStep): boolean =>
    step.call.kind === 'evacuate' ||
    step.call.kind === 'restore' ||
    steps
      .slice(steps.indexOf(step))
      .some(
        ({ call, member, record }) =>
          member === step.member &&
          (call.kind === 'await-ready' || call.kind === 'await-online') &&
          record.state === 'done',
      );
  const working = (sent.length > 0 ? sent : disruptive.filter(({ stage }) => stage === disruptive[0]?.stage)).filter(
    (step) => current.includes(step.member) || !isBack(step),
  );
  const repaired = isStrategy(run.strategy) ? run.plan.baseline.targets : [];
  return [
    ...working.map(({ member, call }) => [member, EFFECT_BY_STEP[call.kind] ?? 'daemon'] as const),
    ...repaired.map(({ member }) => [member, 'daemon'] as const),
    ...[...listDeadMembers(run.plan), ...(run.plan.givenUp === undefined ? [] : [run.plan.givenUp.member])].map(
      (member) => [member, 'host'] as const,
    ),
  ];
}

/** What the absence of one member makes the others show. */
const CONSEQUENCES: ReadonlySet<FindingKind> = new Set([
  'quorum-lost',
  'database-silent',
  'database-slow',
  'member-unresponsive',
  'heartbeat-stale',
  'check-incomplete',
  'probe-incomplete',
  'healing-on',
]);

/** `down` are all members that are not working. */
export function isAnnounced(
  finding: Finding,
  { members, changesVersions, onlyRestarts = false }: RunScope,
  down: ReadonlySet<MemberName>,
): boolean {
  const { kind } = finding;
  if (getFindingTraits(kind).watch === 'urgent') return false;
  // Without an error in the log, a rising restart counter is the run's own restart.
  if (onlyRestarts && finding.kind === 'crash-loop-other-cause' && finding.says.line !== null) return false;
  const covers = (member: MemberName, effect: Effect): boolean =>
    EFFECTS.indexOf(members.get(member) ?? 'instances') >= EFFECTS.indexOf(effect) && members.has(member);
  const isAlone = [...down].every((member) => covers(member, 'daemon'));
  // The servers of Ceph and OVN go down with their host, and the run waits for them before it goes on.
  if (kind === 'ceph-unhealthy' || kind === 'ovn-degraded')
    return finding.severity !== 'critical' && [...members.values()].includes('host');
  // An instance that the run has moved can be on any member. The run's result names those that it has left stopped.
  if (kind === 'instance-down')
    return finding.says.obstacle === 'moving' || finding.members.every((member) => members.has(member));
  const check = getFindingCheck(finding);
  if (changesVersions && (check === 'versions' || check === 'snap' || kind === 'patch-left-over')) return isAlone;
  if (CONSEQUENCES.has(kind) && isAlone && [...members.keys()].some((member) => covers(member, 'daemon'))) return true;
  const effect = findCause(finding);
  return effect !== null && finding.members.length > 0 && finding.members.every((member) => covers(member, effect));
}

/** Returns the least that a run must do to a member to cause the finding, or null if no run causes it. */
function findCause(finding: Finding): Effect | null {
  const { kind } = finding;
  if (kind === 'member-evacuated' || (kind === 'instance-stray' && finding.says.of === 'evacuated')) return 'instances';
  if (kind === 'member-unreachable' || kind === 'peer-unreachable') return 'host';
  if (kind === 'daemon-hung' && finding.says.of === 'suspended') return null;
  return kind === 'disk-low' || kind === 'host-key-changed' || kind === 'instance-stray' ? null : 'daemon';
}
