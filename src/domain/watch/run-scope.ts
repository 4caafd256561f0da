/**
 * Decides which findings a run in progress has announced, so that monitoring can report all others. A paused run works
 * on no member and announces nothing.
 */
import type { MemberName } from '../common/ids.ts';
import { isRunInProgress, type Run } from '../run/run.ts';
import { getStepTraits } from '../run/step-traits.ts';
import { listRunSteps, type RunStep } from '../run/steps.ts';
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
import { getFindingCheck } from '../finding/checks.ts';

export interface RunScope {
  /** The members that the run is working on. */
  readonly members: ReadonlyMap<MemberName, RunEffect>;
  /** The run changes or corrects versions, so the members disagree about them until it ends. */
  readonly changesVersions: boolean;
  /** The run changes no file of LXD, so no start should fail. */
  readonly onlyRestarts?: boolean;
}

/** `runs` are the states of the cluster's run before and after a probe. Returns null if it was not executing. */
export function getRunScope(runs: readonly Run[]): RunScope | null {
  const executing = runs.filter((run) => isRunInProgress(run) && run.state !== 'paused');
  if (executing.length === 0) return null;
  return {
    members: mapEffects(executing),
    changesVersions: executing.some(({ plan }) => plan.operation === undefined),
    onlyRestarts: executing.every(({ strategy }) => strategy === 'restart' || strategy === 'reboot'),
  };
}

/** Returns the greatest effect on each member. */
function mapEffects(runs: readonly Run[]): ReadonlyMap<MemberName, RunEffect> {
  const effects = runs.flatMap(listEffects);
  return new Map(effects.toSorted(([, a], [, b]) => RUN_EFFECTS.indexOf(a) - RUN_EFFECTS.indexOf(b)));
}

/**
 * A member is worked on from its first disruptive step until it is ready again and the run has turned to another. A
 * recovery also covers the members that it is about to repair.
 */
function listEffects(run: Run): readonly (readonly [MemberName, RunEffect])[] {
  const steps = listRunSteps(run);
  const disruptive = steps.filter(({ call }) => getStepTraits(call.kind).effect !== null);
  const sent = disruptive.filter(({ record }) => record.state !== 'pending');
  const current = (sent.at(-1) ?? disruptive[0])?.stage.steps.map(({ member }) => member) ?? [];
  const isBack = (step: RunStep): boolean =>
    getStepTraits(step.call.kind).effect === 'instances' ||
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
    ...working.map(({ member, call }) => [member, getStepTraits(call.kind).effect ?? 'daemon'] as const),
    ...repaired.map(({ member }) => [member, 'daemon'] as const),
    ...[...listDeadMembers(run.plan), ...(run.plan.givenUp === undefined ? [] : [run.plan.givenUp.member])].map(
      (member) => [member, 'host'] as const,
    ),
  ];
}

/** Whether the finding says only that LXD is stopped on members whose daemon the run was working on when it paused. */
export function isStoppedForPausedRun(finding: Finding, run: Run | null): boolean {
  if (run?.state !== 'paused' || finding.kind !== 'daemon-down' || finding.says.of !== 'stopped') return false;
  const effects = mapEffects([run]);
  return finding.members.every((member) => effects.get(member) === 'daemon');
}

/** `down` are all members that are not working. */
export function isAnnounced(
  finding: Finding,
  { members, changesVersions, onlyRestarts = false }: RunScope,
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
  if (service !== null) return finding.severity !== 'critical' && [...members.values()].includes('host');
  // An instance that the run has moved can be on any member. The run's result names those that it has left stopped.
  if (kind === 'instance-down' && finding.says.obstacle === 'moving') return true;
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
