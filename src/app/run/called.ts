/** Who is called by a card: people and groups that are named in the configuration, never anybody whom a text names. */
import type { ClusterConfig } from '../../domain/facts/cluster.ts';
import { identityOf } from '../../domain/policy/policy.ts';
import type { Run } from '../../domain/run/run.ts';
import type { PlanView } from '../../chat/views/plan.ts';
import { isInChat } from '../../domain/policy/person.ts';

/** Beyond that a list names half of the company, and a group is what is wanted. */
const MOST_CALLED = 10;

export function calledToIncident(cluster: ClusterConfig | undefined): readonly string[] {
  return (cluster?.notify ?? []).slice(0, MOST_CALLED);
}

/** Those who may approve it; who asked for it knows already. */
export function calledToApprove(
  cluster: ClusterConfig | undefined,
  run: Pick<Run, 'requestedBy'>,
  { approvers }: Pick<PlanView, 'approvers'>,
): readonly string[] {
  if (cluster === undefined) return [];
  const asker = identityOf(cluster, run.requestedBy);
  const named = approvers.filter((one) => isInChat(one) && identityOf(cluster, one) !== asker);
  return named.slice(0, MOST_CALLED);
}
