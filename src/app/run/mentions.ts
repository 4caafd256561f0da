/** Who is called by a card: people and groups that are named in the configuration, never anybody whom a text names. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { identityOf } from '../../domain/policy/policy.ts';
import type { Run } from '../../domain/run/run.ts';
import type { PlanView } from '../../chat/views/plan.ts';
import { isInChat, limitMentions } from '../../domain/policy/person.ts';

export function calledToIncident(cluster: ClusterConfig | undefined): readonly string[] {
  return limitMentions(cluster?.notify ?? []);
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
  return limitMentions(named);
}
