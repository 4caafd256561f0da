/** Asks the stop gate from within an operation, and turns its blockers into refusal reasons. */
import type { MemberName } from '../common/ids.ts';
import { assessStop, type StopGateInput } from '../maintenance/stop-gate.ts';
import type { StopAssessment, StopBlocker } from '../message-params/stop-gate.ts';
import type { PlannerContext } from '../strategies/shared/planner-context.ts';
import type { Reason } from '../strategies/shared/reasons.ts';

export function assessMemberStop(
  { input: { observation, releases, maintenance = [] } }: PlannerContext,
  member: MemberName,
  scope: StopGateInput['scope'],
): StopAssessment {
  return assessStop({ observation, releases, maintenance, member, scope });
}

export function toStopReason(member: MemberName, blocker: StopBlocker): Reason {
  return { code: 'not-ok-to-stop', says: { of: 'stop-blocked', member, blocker } };
}
