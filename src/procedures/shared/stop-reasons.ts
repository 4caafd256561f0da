/** Asks the stop gate from within an operation, and turns its blockers into refusal reasons. */
import type { MemberName } from '../../domain/common/ids.ts';
import { assessStop, type StopGateInput } from '../../domain/maintenance/stop-gate.ts';
import type { StopAssessment, StopBlocker } from '../../domain/message-params/stop-gate.ts';
import type { PlannerContext } from './planner-context.ts';
import type { Reason } from './reasons.ts';

export function assessMemberStop(
  context: PlannerContext,
  member: MemberName,
  scope: StopGateInput['scope'],
  options: Pick<StopGateInput, 'stopsInPlace' | 'alwaysEvacuates'> = {},
): StopAssessment {
  return assessStop(context, { maintenance: context.input.maintenance ?? [], member, scope, ...options });
}

export function toStopReason(member: MemberName, blocker: StopBlocker): Reason {
  return { code: 'not-ok-to-stop', says: { of: 'stop-blocked', member, blocker } };
}
