/** The stop check of every plan. It follows from the plan's steps, so no procedure can leave it out. */
import { isOnline } from '../../domain/cluster/liveness.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { getClusterView } from '../../domain/diagnosis/shared/cluster-view.ts';
import { hasReachedLeader } from '../../domain/diagnosis/shared/version-skew.ts';
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import { blocksVersionChange } from '../../domain/finding/finding.ts';
import { losesWrites, predictStop, type StopForecast } from '../../domain/maintenance/predict-stop.ts';
import { toQuorumBlocker } from '../../domain/maintenance/stop-checks/quorum.ts';
import type { PlanWarningParams } from '../../domain/plan/plan-params.ts';
import { getStepTraits } from '../../domain/run/step-traits.ts';
import { inPhase, type PlannerContext, type ReachedMember } from './planner-context.ts';
import type { Reason } from './reasons.ts';
import type { StageDraft } from './stage-drafts.ts';
import { toStopReason } from './stop-reasons.ts';

/** A stage that stops at least one daemon. */
interface PlannedStop {
  /** The stopped members that are online now. */
  readonly online: readonly MemberName[];
  readonly forecast: StopForecast;
  readonly changesVersion: boolean;
}

/** Whether a procedure accepts this loss of writes, which its card must then state. */
export type OutageDeclaration = (forecast: StopForecast) => boolean;

/** Declares the outage of a procedure that cannot do its work otherwise. */
export function isAnyOutage(): boolean {
  return true;
}

/** Declares the outage of a cluster with one voter. */
export function isOnlyVoter({ outage }: StopForecast): boolean {
  return outage === 'only-voter';
}

/**
 * Refuses a plan that would end writes without declaring it. A stage that stops no online member never refuses, because
 * a member that is down must stay repairable.
 */
export function guardStops(
  context: PlannerContext,
  stages: readonly StageDraft[],
  isDeclared: OutageDeclaration = () => false,
): readonly Reason[] {
  const stops = listStops(context, stages).filter(({ online }) => online.length > 0);
  const unresolved = stops.some(({ changesVersion }) => changesVersion) ? guardVersionFindings(context) : [];
  if (unresolved.length > 0) return unresolved;
  return stops.flatMap(({ online: [member], forecast }) => {
    if (member === undefined || !losesWrites(forecast)) return [];
    // A declared outage must also end, which a broken link can prevent.
    const lasting = isDeclared(forecast) ? predictReturn(context) : forecast;
    const blocker = toQuorumBlocker(lasting);
    return blocker === null ? [] : [toStopReason(member, blocker)];
  });
}

/**
 * Members with a new version wait until all others have recorded it. One member that is cut off therefore takes the
 * whole API down, even if the quorum does not need it.
 */
export function guardVersionFindings({ input }: PlannerContext): readonly Reason[] {
  return input.diagnosis.findings.flatMap((finding): readonly Reason[] => {
    // `guardFindings` decides on those with a refusal code, because a procedure may exist to repair them.
    if (!blocksVersionChange(finding) || getFindingTraits(finding.kind).refusal !== undefined) return [];
    const code = finding.kind === 'probe-incomplete' ? 'probe-incomplete' : 'not-ok-to-stop';
    return [{ code, says: { of: 'finding', finding, as: 'before-version-change' } }];
  });
}

/** Whether these stages end writes that are possible now. */
export function causesOutage(context: PlannerContext, stages: readonly StageDraft[]): boolean {
  return listStops(context, stages).some(({ forecast }) => losesWrites(forecast));
}

/** Warns if the stops of these stages rely on links that were not tested. */
export function buildLinkWarnings(
  context: PlannerContext,
  stages: readonly StageDraft[],
): readonly PlanWarningParams[] {
  const untested = listStops(context, stages).flatMap(({ online, forecast }) =>
    online.length === 0 ? [] : forecast.untested,
  );
  return untested.length === 0 ? [] : [{ code: 'links-untested', members: [...new Set(untested)].toSorted() }];
}

/** Predicts each stop as of its stage: the earlier stages have started some members, and left others stopped. */
function listStops(context: PlannerContext, stages: readonly StageDraft[]): readonly PlannedStop[] {
  // A daemon that waits for the others' versions votes, although it does not serve.
  const started = new Set(memberNames(inPhase(context, 'waiting').filter(hasReachedLeader)));
  const down = new Set<MemberName>();
  const stops: PlannedStop[] = [];
  for (const { members, paramsFor } of stages) {
    const steps = members.filter((node) => !isSkipped(context, node, paramsFor(node)));
    const traitsOf = (node: ReachedMember) => getStepTraits(paramsFor(node).kind);
    const stopping = steps.filter((node) => traitsOf(node).stopsDaemon);
    for (const { member } of stopping) down.add(member);
    if (stopping.length > 0) {
      stops.push({
        online: memberNames(stopping.filter(isOnline)),
        forecast: predictStop(context, { stopped: [...down], started: [...started] }),
        changesVersion: stopping.some((node) => traitsOf(node).repair === 'version-change'),
      });
    }
    for (const node of steps.filter((one) => traitsOf(one).startsDaemon)) {
      down.delete(node.member);
      if (!isOnline(node)) started.add(node.member);
    }
  }
  return stops;
}

/** A reload that is meant for the leader is sent to every online member, and acts on one. */
function isSkipped(context: PlannerContext, { member }: ReachedMember, params: StepParams): boolean {
  if (params.kind !== 'reload' || params.isLeaderOnly !== true) return false;
  const { leader, serving } = getClusterView(context);
  return member !== (leader ?? serving[0]?.member);
}

/** Predicts the state of the database once every member runs again. */
function predictReturn(context: PlannerContext): StopForecast {
  return predictStop(context, { stopped: [], started: memberNames(context.reached) });
}
