/**
 * The part of the pre-start admission check that confirms that the cluster's access mode and the members' policies
 * allow the run's remaining steps. Both can change after a plan was approved.
 */
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { AccessProblem } from '../../domain/plan/member-access.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { listSkippedMembers } from '../../domain/plan/plan.ts';
import { buildReadOnlyProblem, findAccessProblems, isReadOnly } from '../../domain/policy/member-access.ts';
import type { Run } from '../../domain/run/run.ts';
import { listRunSteps, type RunStep } from '../../domain/run/steps.ts';
import { withoutMembers } from '../../procedures/shared/stale-entries.ts';
import type { AdmissionDenial } from '../outcome.ts';
import { formatAccessFixes, formatAccessProblem } from '../../messages/member-access.ts';
import { reprobeCluster } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';

/** Returns null unless the cluster is configured as read-only. Contacts no member. */
export function checkAccessMode(context: RunContext, run: Run): RunEvent | null {
  const cluster = getCurrentCluster(context);
  return isReadOnly(cluster) ? toEvent([buildReadOnlyProblem(cluster, listRemainingSteps(run), run.plan)]) : null;
}

/**
 * Returns null if no member is known to refuse the run. It must be called before the lease is acquired or renewed,
 * because a member that allows no steps also refuses its lock. Only `restricted` access needs a probe.
 */
export async function checkMemberAccess(context: RunContext, run: Run): Promise<AdmissionDenial | null> {
  const cluster = getCurrentCluster(context);
  if (cluster.ssh.access !== 'restricted') return toDenial(checkAccessMode(context, run));
  const leftOut = [...listSkippedMembers(run.plan), ...(run.plan.staleEntries ?? [])];
  const { observation } = await reprobeCluster({ ...context, cluster: withoutMembers(cluster, leftOut) });
  const problems = findAccessProblems(cluster, observation, listRemainingSteps(run));
  return problems.length === 0 ? null : toDenial(toEvent(problems));
}

function toDenial(why: RunEvent | null): AdmissionDenial | null {
  return why === null ? null : { kind: 'denied', why: [why], remedy: 'retry' };
}

/** The configuration may have been reloaded since the context was created. */
function getCurrentCluster({ deps, cluster }: RunContext): ClusterConfig {
  return deps.findCluster(cluster.name) ?? cluster;
}

function listRemainingSteps(run: Run): readonly RunStep[] {
  return listRunSteps(run).filter(({ record }) => record.state !== 'done');
}

/** Like a planner refusal, the problems are stored as text, so that their params may change between versions. */
function toEvent(problems: readonly AccessProblem[]): RunEvent {
  return { code: 'text', text: [...problems.map(formatAccessProblem), formatAccessFixes(problems)].join(' ') };
}
