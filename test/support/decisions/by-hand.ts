/** Computes the steps by hand for an observation, with only the facts that a status probe has. */
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type { RunType } from '../../../src/domain/common/operation-names.ts';
import type { ManualStep } from '../../../src/domain/remediation/shell-command.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { findBlockers, getRules } from '../../../src/procedures/index.ts';
import { buildPlannerContext, type PlannerContext } from '../../../src/procedures/shared/planner-context.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { aPlanInput } from './planning.ts';
import { RELEASES } from '../observation/releases.ts';

export function buildStatusContext(observation: ClusterObservation, releases = RELEASES): PlannerContext {
  const diagnosis = diagnose(observation, releases);
  return buildPlannerContext(aPlanInput(observation, { releases, diagnosis, run: null, confirmStop: 'at-approval' }));
}

/** Returns null if the procedure would be refused. */
export function findStepsByHand(
  context: PlannerContext,
  name: RunType,
  ...members: readonly string[]
): readonly ManualStep[] | null {
  const request = { name, members: members.map(requireMemberName), options: {} };
  // A status probe does not read the raft logs.
  const isRefused = findBlockers(context, request).some(({ says }) => says.of !== 'resync-no-source');
  return isRefused ? null : getRules(request).byHand(context, request);
}
