/**
 * The gate of every stage that stops a daemon: the stop check of `plan-stops.ts`, applied to the remaining stages just
 * before the stop. It judges the stage as a whole, so that its parallel steps all go ahead or all wait.
 */
import { hasDatabase, isOnline, isReady } from '../../domain/cluster/liveness.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { findCurrentFatal } from '../../domain/diagnosis/diagnosis-context.ts';
import { isSkewFailure } from '../../domain/diagnosis/facts/log-analysis.ts';
import { getClusterView } from '../../domain/diagnosis/shared/cluster-view.ts';
import { APPLICATION_ERRORS } from '../../domain/diagnosis/shared/dial-errors.ts';
import { losesWrites, type StopForecast } from '../../domain/maintenance/predict-stop.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { getStepTraits } from '../../domain/plan/step-table.ts';
import { guardUnasked } from './guard-health.ts';
import { guardReach } from './guard-members.ts';
import { guardOutage, guardVersionFindings, listStops, type OutageDeclaration } from './plan-stops.ts';
import type { PlannerContext } from './planner-context.ts';
import type { Reason } from './reasons.ts';
import { toStopReason } from './stop-reasons.ts';

/** What the stop check has accepted at the start of a run. Whatever is worse later has not been announced. */
export interface StopBaseline {
  readonly online: readonly MemberName[];
  /** The members whose faults cause an outage that the plan declares. */
  readonly impaired: readonly string[];
}

export interface NextStop {
  /** The stage that is about to stop daemons, and all after it. */
  readonly stages: readonly PlanStage[];
  /** A step of that stage may already have taken effect. */
  readonly hasBegun: boolean;
  readonly baseline: StopBaseline;
}

export function captureStopBaseline(context: PlannerContext, stages: readonly PlanStage[]): StopBaseline {
  const forecasts = listStops(context, stages).map(({ forecast }) => forecast);
  return {
    online: memberNames(context.reached.filter(isOnline)),
    impaired: [...new Set(forecasts.filter(losesWrites).flatMap(listImpaired))],
  };
}

/** Returns why the stage must not stop its daemons now, or an empty list. */
export function guardNextStop(
  context: PlannerContext,
  next: NextStop,
  isDeclared: OutageDeclaration = () => false,
): readonly Reason[] {
  const { stages, hasBegun, baseline } = next;
  // A cluster that is down must stay repairable.
  if (!hasDatabase(context) && baseline.online.length === 0) return [];
  const unread = hasBegun ? [] : guardUnread(context, next);
  if (unread.length > 0) return unread;
  const [stop] = listStops(context, stages.slice(0, 1));
  if (stop === undefined) return [];
  if (!hasDatabase(context)) return guardElection(context, next, stop.forecast);
  // A member that is not online is no safer to change, as long as a later stage stops one that is.
  const endsOldVersion = listStops(context, stages).some(
    ({ changesVersion, online }) => changesVersion && online.length > 0,
  );
  const findings = stop.changesVersion && endsOldVersion ? guardVersionFindings(context) : [];
  // Once the stage has begun, its own steps may be the cause of any other finding.
  const unresolved = hasBegun ? findings.filter(isBrokenLink) : findings;
  if (unresolved.length > 0) return unresolved;
  const outdated = stop.changesVersion ? listOutdated(context, stages) : [];
  const isAnnounced: OutageDeclaration = (forecast) => {
    const faults = { ...forecast, offline: forecast.offline.filter((member) => !outdated.includes(member)) };
    return isDeclared(faults) && listImpaired(faults).every((member) => baseline.impaired.includes(member));
  };
  return guardOutage(context, stop, isAnnounced);
}

/**
 * An old daemon that restarts during a version change, as after a reboot, fails the version check. Only its own stage
 * can bring it back, so waiting for it would never end.
 */
function listOutdated({ reached }: PlannerContext, stages: readonly PlanStage[]): readonly string[] {
  const remaining = listStoppedMembers(stages);
  return memberNames(
    reached.filter((node) => remaining.includes(node.member) && isSkewFailure(findCurrentFatal(node))),
  );
}

/** A daemon that the probe has missed may be online. A version change also needs the members of its later stages. */
function guardUnread(context: PlannerContext, { stages, baseline }: NextStop): readonly Reason[] {
  const changesVersion = stages[0]?.steps.some(({ call }) => getStepTraits(call.kind).repair === 'version-change');
  const needed = listStoppedMembers(changesVersion ? stages : stages.slice(0, 1));
  const members = context.members.filter(({ member }) => needed.includes(member));
  const formerlyOnline = context.reached.filter(
    ({ member }) => needed.includes(member) && baseline.online.includes(member),
  );
  return [...guardReach({ ...context, members }), ...guardUnasked(formerlyOnline)];
}

/**
 * For some seconds after the leader is cut off, no member is online. The others then elect a new one, unless the stage
 * has stopped a daemon that they need.
 */
function guardElection(context: PlannerContext, { stages }: NextStop, forecast: StopForecast): readonly Reason[] {
  const stopping = listStoppedMembers(stages.slice(0, 1));
  const ready = context.reached.find((node) => stopping.includes(node.member) && isReady(node));
  const links = getClusterView(context)
    .brokenLinks.filter(({ from, to, trouble }) => from !== to && trouble !== null && !APPLICATION_ERRORS.has(trouble))
    .map(({ from, to }) => ({ from: from.member, to: to.member }));
  if (ready === undefined || links.length === 0) return [];
  const { voters, needed, offline } = forecast;
  return [toStopReason(ready.member, { kind: 'quorum', voters, remaining: 0, needed, offline, links })];
}

function listImpaired({ offline, brokenLinks }: StopForecast): readonly string[] {
  return [...offline, ...brokenLinks.flatMap(({ from, to }) => [from, to])];
}

function isBrokenLink({ says }: Reason): boolean {
  return says.of === 'finding' && says.finding.kind === 'peer-unreachable';
}

function listStoppedMembers(stages: readonly PlanStage[]): readonly MemberName[] {
  return memberNames(stages.flatMap(({ steps }) => steps).filter(({ call }) => getStepTraits(call.kind).stopsDaemon));
}
