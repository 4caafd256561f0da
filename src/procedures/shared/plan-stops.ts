/** The stop check of every plan. It follows from the plan's steps, so no procedure can leave it out. */
import { isOnline } from '../../domain/cluster/liveness.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { getClusterView } from '../../domain/diagnosis/shared/cluster-view.ts';
import { hasReachedLeader } from '../../domain/diagnosis/shared/version-skew.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import { blocksVersionChange } from '../../domain/finding/finding.ts';
import { losesWrites, predictStop, type StopForecast } from '../../domain/maintenance/predict-stop.ts';
import { toQuorumBlocker } from '../../domain/maintenance/stop-checks/quorum.ts';
import type { PlanWarningParams } from '../../domain/plan/plan-params.ts';
import type { PlanStep } from '../../domain/plan/step.ts';
import { getStepTraits } from '../../domain/plan/step-table.ts';
import { inPhase, type PlannerContext } from './planner-context.ts';
import type { Reason } from './reasons.ts';
import type { StageDraft } from './stage-drafts.ts';
import { toStopReason } from './stop-reasons.ts';

/** A stage that stops at least one daemon. */
export interface PlannedStop {
  /** The stopped members that are online now. */
  readonly online: readonly MemberName[];
  readonly forecast: StopForecast;
  readonly changesVersion: boolean;
}

interface StageSteps {
  readonly steps: readonly Pick<PlanStep, 'member' | 'call'>[];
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

/** Refuses a plan that would end writes without declaring it. */
export function guardStops(
  context: PlannerContext,
  stages: readonly StageDraft[],
  isDeclared: OutageDeclaration = () => false,
): readonly Reason[] {
  const stops = listDraftedStops(context, stages).filter(({ online }) => online.length > 0);
  const unresolved = stops.some(({ changesVersion }) => changesVersion) ? guardVersionFindings(context) : [];
  return unresolved.length > 0 ? unresolved : stops.flatMap((stop) => guardOutage(context, stop, isDeclared));
}

/** A stage that stops no online member always passes, because a member that is down must stay repairable. */
export function guardOutage(
  context: PlannerContext,
  { online: [member], forecast }: PlannedStop,
  isDeclared: OutageDeclaration,
): readonly Reason[] {
  if (member === undefined || !losesWrites(forecast)) return [];
  // A declared outage must also end, which a broken link can prevent.
  const blocker = toQuorumBlocker(isDeclared(forecast) ? predictReturn(context) : forecast);
  return blocker === null ? [] : [toStopReason(member, blocker)];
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
  return listDraftedStops(context, stages).some(({ forecast }) => losesWrites(forecast));
}

/** Warns if the stops of these stages rely on links that were not tested. */
export function buildLinkWarnings(
  context: PlannerContext,
  stages: readonly StageDraft[],
): readonly PlanWarningParams[] {
  const untested = listDraftedStops(context, stages).flatMap(({ online, forecast }) =>
    online.length === 0 ? [] : forecast.untested,
  );
  return untested.length === 0 ? [] : [{ code: 'links-untested', members: [...new Set(untested)].toSorted() }];
}

function listDraftedStops(context: PlannerContext, drafts: readonly StageDraft[]): readonly PlannedStop[] {
  const stages = drafts.map(({ members, paramsFor }) => ({
    steps: members.map((node) => ({ member: node.member, call: paramsFor(node) })),
  }));
  return listStops(context, stages);
}

/** Predicts each stop as of its stage: the earlier stages have started some members, and left others stopped. */
export function listStops(context: PlannerContext, stages: readonly StageSteps[]): readonly PlannedStop[] {
  const online = memberNames(context.reached.filter(isOnline));
  // A daemon that waits for the others' versions votes, although it does not serve.
  const started = new Set(memberNames(inPhase(context, 'waiting').filter(hasReachedLeader)));
  const down = new Set<MemberName>();
  const stops: PlannedStop[] = [];
  for (const stage of stages) {
    const steps = stage.steps.filter((step) => !isSkipped(context, step));
    const stopping = steps.filter(({ call }) => getStepTraits(call.kind).stopsDaemon);
    for (const { member } of stopping) down.add(member);
    if (stopping.length > 0) {
      stops.push({
        online: memberNames(stopping).filter((member) => online.includes(member)),
        forecast: predictStop(context, { stopped: [...down], started: [...started] }),
        changesVersion: stopping.some(({ call }) => getStepTraits(call.kind).repair === 'version-change'),
      });
    }
    for (const { member } of steps.filter(({ call }) => getStepTraits(call.kind).startsDaemon)) {
      down.delete(member);
      if (!online.includes(member)) started.add(member);
    }
  }
  return stops;
}

/** A reload that is meant for the leader is sent to every online member, and acts on one. */
function isSkipped(context: PlannerContext, { member, call }: Pick<PlanStep, 'member' | 'call'>): boolean {
  if (call.kind !== 'reload' || call.isLeaderOnly !== true) return false;
  const { leader, serving } = getClusterView(context);
  return member !== (leader ?? serving[0]?.member);
}

/** Predicts the state of the database once every member runs again. */
function predictReturn(context: PlannerContext): StopForecast {
  return predictStop(context, { stopped: [], started: memberNames(context.reached) });
}
