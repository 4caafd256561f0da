/** Offers the recovery from a lost quorum, once the missing members are not expected back. */
import { isDeclaredDead } from '../../domain/cluster/history.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { selectFence } from '../../domain/diagnosis/shared/fence.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import { listBlockers } from './offer-operations.ts';
import { draftManual, type Members, type StepDraft } from './step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import { listTruncated } from '../../text/grammar.ts';

export function draftQuorumRecovery(context: PlannerContext, members: Members, erased: Members): StepDraft {
  const draft = draftManual('recover-quorum', members, 'Recover the quorum without the lost members');
  return withQuorumRecovery(context, draft, erased);
}

/**
 * Every member must be either a survivor or dead, whether or not it is a voter. A survivor with a damaged log blocks the
 * recovery until it is fenced and named as dead too.
 */
export function withQuorumRecovery(context: PlannerContext, draft: StepDraft, erased: Members): StepDraft {
  const isLost = (one: PlannerContext['members'][number]): boolean =>
    !one.reachable || erased.includes(one.member) || isDeclaredDead(one);
  const reported = context.input.diagnosis.findings.flatMap((one) =>
    one.kind === 'raft-damaged' && one.says.isIntact !== true ? one.members : [],
  );
  const damaged = context.reached.filter((one) => !isLost(one) && reported.includes(one.member));
  const dead = memberNames(context.members.filter((one) => isLost(one) || reported.includes(one.member)));
  if (dead.length === damaged.length || dead.length === context.members.length) return draft;
  const request = buildRequest('recover-quorum', dead);
  if (damaged.length === 0) return { ...draft, operations: [request] };
  const isResolvedByFence = ({ says }: Reason): boolean =>
    says.of === 'quorum-restart-suffices' || ('member' in says && damaged.some(({ member }) => member === says.member));
  if (!listBlockers(context, request).every(isResolvedByFence)) return draft;
  const names = listTruncated(memberNames(damaged));
  const text = `A quorum recovery has to give up the damaged log on ${names}, which may hold the newest data. Only for that, back it up and disable ${context.pkg.product} there, which shuts down its instances`;
  const commands = damaged.flatMap(({ member, observation }) => {
    const fence = selectFence(observation);
    return runOn([member], { of: 'back-up-database' }, ...(fence === null ? [] : [fence]));
  });
  const command = { ...buildNextCommand('recover-quorum', context.cluster), members: dead };
  return { ...draft, choices: [{ text, commands }], lockstep: { role: 'last-resort', command, request } };
}
