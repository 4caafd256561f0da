/** The stages that record a member's instances before a change, and compare them afterward. */
import { STOP_GATE_WAIT_S } from '../../domain/run/step-gates.ts';
import type { ReachedMember } from './planner-context.ts';
import type { StageDraft } from './stage-drafts.ts';

/** Long enough for a virtual machine to boot, and for a DHCP client to try again. */
const COMPARISON_WAIT_S = 300;
const MIN_COMPARISON_WAIT_S = 60;

export function buildRecordStage(members: readonly ReachedMember[]): StageDraft {
  return { members, paramsFor: () => ({ kind: 'record-instances', waitS: STOP_GATE_WAIT_S }) };
}

/** `settleS` is the time that the instances have had already. */
export function buildCompareStage(members: readonly ReachedMember[], settleS: number = 0): StageDraft {
  const waitS = Math.max(COMPARISON_WAIT_S - settleS, MIN_COMPARISON_WAIT_S);
  return { members, paramsFor: () => ({ kind: 'compare-instances', waitS }) };
}

/**
 * Puts both stages around those that change one member. They run whenever the first of those does. The record waits for
 * the same gate, so that it is fresh, and so that the gate explains any fault of the cluster.
 */
export function withComparison(
  member: ReachedMember,
  drafts: readonly StageDraft[],
  settleS: number = 0,
): readonly StageDraft[] {
  const { gate, ifRebootDue } = drafts.find(({ members }) => members.length > 0) ?? {};
  const condition = ifRebootDue && { ifRebootDue };
  return [
    { ...buildRecordStage([member]), ...(gate && { gate }), ...condition },
    ...drafts,
    { ...buildCompareStage([member], settleS), ...condition },
  ];
}
