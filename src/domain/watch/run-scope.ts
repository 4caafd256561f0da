/**
 * Decides which findings a run in progress has announced, so that monitoring can report all others. A paused run works
 * on no member and announces nothing.
 *
 * Invariant: an effect is announced while a step works on it or waits for its end, which that step's timeout limits.
 */
import type { MemberName } from '../common/ids.ts';
import { isRunInProgress, type Run } from '../run/run.ts';
import { getStepTraits } from '../plan/step-table.ts';
import { ANNOUNCED_RESTART_S } from '../run/step-gates.ts';
import { findReturn, listRunSteps, type RunStep } from '../run/steps.ts';
import { isHostMaintenance } from '../common/operation-names.ts';
import { isStrategy } from '../common/strategy-names.ts';
import { listDeadMembers } from '../plan/plan.ts';
import {
  getFindingTraits,
  getProblemTraits,
  getKindDefinition,
  type FindingKind,
  type FindingData,
} from '../finding/finding-kinds.ts';
import { RUN_EFFECTS, type RunEffect } from '../finding/problem-traits.ts';
import type { Finding } from '../finding/finding.ts';
import type { MemberAssessment } from '../diagnosis/types.ts';
import { getFindingCheck } from '../finding/checks.ts';

export interface RunScope {
  /** The members that the run is working on. */
  readonly members: ReadonlyMap<MemberName, RunEffect>;
  /** The members on which a new daemon is due. Only its start is still announced. */
  readonly starting?: ReadonlySet<MemberName>;
  /** The run has taken a host down, and has not turned to another yet. */
  readonly interruptsServices?: boolean;
  /** The run changes or corrects versions, so the members disagree about them until it ends. */
  readonly changesVersions: boolean;
  /** The run changes no file of LXD, so no start should fail. */
  readonly onlyRestarts?: boolean;
}

/** `runs` are the states of the cluster's run before and after a probe that began `at`. Returns null if it was not executing. */
export function getRunScope(runs: readonly Run[], at: number): RunScope | null {
  const executing = runs.filter((run) => isRunInProgress(run) && run.state !== 'paused');
  if (executing.length === 0) return null;
  const effects = executing.flatMap(listEffects);
  return {
    members: mapEffects(effects.filter(({ until }) => at < until)),
    starting: new Set(effects.filter(({ startsBy }) => at >= startsBy).map(({ member }) => member)),
    interruptsServices: effects.some(({ effect }) => effect === 'host'),
    changesVersions: executing.some(({ plan }) => plan.operation === undefined),
    onlyRestarts: executing.every(({ strategy }) => strategy === 'restart' || isHostMaintenance(strategy)),
  };
}

/** Leaves out the members on which a new daemon is due, but is not starting. */
export function withoutOverdue(scope: RunScope, assessments: readonly MemberAssessment[]): RunScope {
  const isStarting = (name: MemberName): boolean =>
    assessments.some(({ member, phase }) => member === name && phase !== 'stopped' && phase !== 'crash-looping');
  const members = [...scope.members].map(([member, effect]) => {
    const isOverdue = scope.starting?.has(member) === true && !isStarting(member);
    return [member, isOverdue ? 'instances' : effect] as const;
  });
  return { ...scope, members: new Map(members) };
}

/** Times are epoch ms, and Infinity while a step still works on the effect or waits for it. */
interface AnnouncedEffect {
  readonly member: MemberName;
  readonly effect: RunEffect;
  readonly until: number;
  /** When the member's new daemon is due. */
  readonly startsBy: number;
}

const OPEN_ENDED = { until: Infinity, startsBy: Infinity };

/** The other members notice a member's return with its next heartbeats. */
const RETURN_MS = 30_000;

/** Returns the greatest effect on each member. */
function mapEffects(effects: readonly AnnouncedEffect[]): ReadonlyMap<MemberName, RunEffect> {
  const sorted = effects.toSorted((a, b) => RUN_EFFECTS.indexOf(a.effect) - RUN_EFFECTS.indexOf(b.effect));
  return new Map(sorted.map(({ member, effect }) => [member, effect]));
}

/**
 * A member is worked on from its first disruptive step until it is ready again and the run has turned to another. A
 * recovery also covers the members that it is about to repair.
 */
function listEffects(run: Run): readonly AnnouncedEffect[] {
  const steps = listRunSteps(run);
  // An installation can take long, and disrupts nothing. Earlier hosts are back by then.
  if (steps.some(({ call, record }) => call.kind === 'install-updates' && record.state === 'started')) return [];
  const disruptive = steps.filter(({ call }) => getStepTraits(call.kind).disrupts !== undefined);
  const sent = disruptive.filter(({ record }) => record.state !== 'pending');
  const current = (sent.at(-1) ?? disruptive[0])?.stage.steps.map(({ member }) => member) ?? [];
  const isBack = (step: RunStep): boolean =>
    getStepTraits(step.call.kind).disrupts === 'instances' || findReturn(steps, step) !== undefined;
  const working = (sent.length > 0 ? sent : disruptive.filter(({ stage }) => stage === disruptive[0]?.stage)).filter(
    (step) => current.includes(step.member) || !isBack(step),
  );
  const repaired = isStrategy(run.strategy) ? run.plan.baseline.targets : [];
  const dead = [...listDeadMembers(run.plan), ...(run.plan.givenUp === undefined ? [] : [run.plan.givenUp.member])];
  return [
    ...working.map((step) => ({
      member: step.member,
      effect: getStepTraits(step.call.kind).disrupts ?? 'daemon',
      // During a version change, daemons wait for each other and fail until the whole run has ended.
      ...(run.plan.operation === undefined ? OPEN_ENDED : limitEffect(steps, step)),
    })),
    ...repaired.map(({ member }) => ({ member, effect: 'daemon' as const, ...OPEN_ENDED })),
    ...dead.map((member) => ({ member, effect: 'host' as const, ...OPEN_ENDED })),
  ];
}

function limitEffect(steps: readonly RunStep[], step: RunStep): Pick<AnnouncedEffect, 'until' | 'startsBy'> {
  const { disrupts: effect, startsDaemon } = getStepTraits(step.call.kind);
  if (effect === 'instances') return OPEN_ENDED;
  const until = (findReturn(steps, step)?.record.endedAt ?? Infinity) + RETURN_MS;
  // After a boot, the daemon's start waits for other units. A later step may stop it again.
  const isRestart = effect === 'daemon' && startsDaemon === true && step.record.state === 'done';
  const isLast = !steps
    .slice(steps.indexOf(step) + 1)
    .some(
      ({ call, member, record }) =>
        member === step.member && record.state !== 'pending' && getStepTraits(call.kind).disrupts !== undefined,
    );
  const restartedAt = isRestart && isLast ? step.record.endedAt : null;
  return { until, startsBy: (restartedAt ?? Infinity) + ANNOUNCED_RESTART_S * 1000 };
}

/** Whether the finding says only that LXD is stopped on members whose daemon the run was working on when it paused. */
export function isStoppedForPausedRun(finding: Finding, run: Run | null): boolean {
  if (run?.state !== 'paused' || finding.kind !== 'daemon-down' || finding.says.of !== 'stopped') return false;
  const effects = mapEffects(listEffects(run));
  return finding.members.every((member) => effects.get(member) === 'daemon');
}

/** `down` are all members that are not working. */
export function isAnnounced(
  finding: Finding,
  { members, changesVersions, interruptsServices = false, onlyRestarts = false }: RunScope,
  down: ReadonlySet<MemberName>,
): boolean {
  const { kind } = finding;
  const { service, followsAbsence } = getProblemTraits(kind);
  if (getFindingTraits(kind).watch === 'urgent') return false;
  // Without an error in the log, a rising restart counter is the run's own restart.
  if (onlyRestarts && finding.kind === 'crash-loop-other-cause' && finding.says.line !== null) return false;
  const covers = (member: MemberName, effect: RunEffect): boolean =>
    RUN_EFFECTS.indexOf(members.get(member) ?? 'instances') >= RUN_EFFECTS.indexOf(effect) && members.has(member);
  const isAlone = [...down].every((member) => covers(member, 'daemon'));
  // The servers of Ceph and OVN go down with their host, and the run waits for them before it goes on.
  if (service !== null) return finding.severity !== 'critical' && interruptsServices;
  // An instance that the run has moved can be on any member. The run's result names those that it has left stopped.
  if (kind === 'instance-down' && finding.says.obstacle === 'moving') return true;
  // A daemon can stay connected to a leader whose host has gone down. The finding names that host for 2 minutes at most.
  const lost = kind === 'member-unresponsive' && finding.severity !== 'critical' ? finding.says.lost : undefined;
  if (lost?.every((member) => covers(member, 'host')) === true) return true;
  const check = getFindingCheck(finding);
  if (changesVersions && (check === 'versions' || check === 'snap' || kind === 'patch-left-over')) return isAlone;
  if (followsAbsence && isAlone && [...members.keys()].some((member) => covers(member, 'daemon'))) return true;
  const effect = findCause(finding);
  return effect !== null && finding.members.length > 0 && finding.members.every((member) => covers(member, effect));
}

function findCause<K extends FindingKind>({ kind, says }: FindingData<K>): RunEffect | null {
  const { problem, findRunEffect } = getKindDefinition(kind);
  return findRunEffect === undefined ? problem.causedBy : findRunEffect(says);
}
