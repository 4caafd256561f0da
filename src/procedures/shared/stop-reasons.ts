/** Asks the stop gate from within an operation, and turns its blockers into refusal reasons. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { StopTime } from '../../domain/maintenance/running-operations.ts';
import { assessStop } from '../../domain/maintenance/stop-gate.ts';
import type { StopGateInput } from '../../domain/maintenance/stop-checks/gate-input.ts';
import type { StopAssessment, StopBlocker } from '../../domain/maintenance/stop-results.ts';
import type { PlannerContext } from './planner-context.ts';
import type { Reason } from './reasons.ts';

export function assessMemberStop(
  context: PlannerContext,
  member: MemberName,
  scope: StopGateInput['scope'],
  options: Pick<StopGateInput, 'stops' | 'alwaysEvacuates'> = {},
): StopAssessment {
  const { maintenance = [], gateWaitedMs: waitedMs } = context.input;
  const time: StopTime = waitedMs === undefined ? { kind: 'planned' } : { kind: 'gate', waitedMs };
  return assessStop(context, { maintenance, member, scope, time, ...options });
}

export function toStopReason(member: MemberName, blocker: StopBlocker): Reason {
  return { code: 'not-ok-to-stop', says: { of: 'stop-blocked', member, blocker } };
}

/** Whether the reason is a user's work in progress, which ends by itself. */
export function isWorkInProgress({ says }: Reason): boolean {
  if (says.of === 'finding') return says.finding.kind === 'instance-unverified' && says.finding.says.of === 'moving';
  return says.of === 'instances-unsettled' || (says.of === 'stop-blocked' && says.blocker.kind === 'operations');
}
