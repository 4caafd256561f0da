/** The final state of a removal: no survivor lists the member, all of them are online, and their own instances run. */
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import { checkCluster } from '../../domain/verification/cluster.ts';
import { checkHost } from '../../domain/verification/host.ts';
import { checkMember } from '../../domain/verification/member.ts';
import type { UnmetCondition, VerificationInput } from '../../domain/verification/types.ts';
import { requireOnlyMember } from '../shared/evacuation.ts';

export function verifyRemoval(
  input: VerificationInput,
  operation: PlannedOperation<'remove'>,
): readonly UnmetCondition[] {
  const { targets } = input.plan.baseline;
  // A member that was skipped may run with an outdated view of the cluster.
  const members = input.observation.members.filter(({ member }) => targets.some((one) => one.member === member));
  const own = { ...input, observation: { ...input.observation, members } };
  return [
    ...targets.flatMap((target) => checkMember(own, target)),
    ...(operation.details.isHandedOver ? [] : checkUnlisted(own, operation)),
    // The run touches neither snapd nor patch files.
    ...targets.flatMap(({ member }) => checkHost(own, member)).filter(({ code }) => code.startsWith('instances-')),
    ...checkCluster(own),
  ];
}

function checkUnlisted(
  { observation }: VerificationInput,
  operation: PlannedOperation<'remove'>,
): readonly UnmetCondition[] {
  const { rowId, address } = operation.details;
  return observation.members.flatMap(({ member: reader, facts }) => {
    if (facts === null) return [];
    const hasRow = facts.nodes?.rows.some(({ id }) => id === rowId) === true;
    const hasEntry = facts.raft?.some((entry) => entry.address === address) ?? true;
    if (!hasRow && !hasEntry) return [];
    const table = hasRow ? 'nodes' : 'raft_nodes';
    const says = { of: 'still-listed', member: requireOnlyMember(operation), reader, table } as const;
    return [{ code: 'operation', member: reader, says, lasting: false } as const];
  });
}
