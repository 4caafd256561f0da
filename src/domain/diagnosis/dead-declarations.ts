/**
 * Decides what a probe changes about the members that were declared dead: whether one has been removed, and whether its
 * declaration ends. Only the survivors' live nodes table can show either.
 */
import type { ClusterObservation, DeadDeclaration } from '../observation/observation.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { haveSeparateLeaders, isInContact } from './cluster-identity.ts';
import { buildDiagnosisContext, type DiagnosisContext, type ReachableMember } from './diagnosis-context.ts';
import { isStandalone } from './membership.ts';
import { hasLiveDatabase, isMemberOnline } from './version-skew.ts';

/** Returns the observation's declarations that still hold, with what the probe has shown about their rows. */
export function reviewDeclarations(
  observation: ClusterObservation,
  releases: ReleaseTable,
): readonly DeadDeclaration[] {
  const { declaredDead = [] } = observation;
  const context = buildDiagnosisContext(observation, releases);
  const { rows } = context;
  if (rows?.source !== 'live') return declaredDead;
  return declaredDead.flatMap((declaration): readonly DeadDeclaration[] => {
    const row = rows.rows.find(({ name }) => name === declaration.member);
    if (row === undefined) return [{ ...declaration, isRemoved: true }];
    const { rowId } = declaration;
    // Only an LXD without the old database can join, and it gets a new row.
    const hasJoinedAnew = rowId !== null && row.id !== rowId;
    return hasJoinedAnew || isTakenBack(context, declaration) ? [] : [{ ...declaration, rowId: row.id }];
  });
}

/**
 * Whether the member and every survivor are online and share one leader. After a quorum recovery, the member must also
 * be a voter or stand-by. A spare does not replicate the log, so it keeps the old raft configuration, with which it can
 * still elect a second leader.
 */
function isTakenBack(context: DiagnosisContext, declaration: DeadDeclaration): boolean {
  const node = findOnline(context, declaration.member);
  if (declaration.isRunOpen || node === undefined) return false;
  const needsReplica = declaration.isQuorumRecovery && !declaration.isRemoved;
  return context.members
    .filter(({ member, row }) => row !== null && !context.declaredDead.includes(member))
    .map(({ member }) => findOnline(context, member))
    .every(
      (survivor) =>
        survivor !== undefined &&
        isInContact(context, survivor, node) &&
        isInContact(context, node, survivor) &&
        !haveSeparateLeaders(context, survivor, node) &&
        (!needsReplica || isReplica(survivor, node)),
    );
}

function findOnline({ reached }: DiagnosisContext, member: string): ReachableMember | undefined {
  return reached.find(
    (node) => node.member === member && isMemberOnline(node) && hasLiveDatabase(node) && !isStandalone(node),
  );
}

function isReplica(survivor: ReachableMember, node: ReachableMember): boolean {
  const role = survivor.facts.raft?.find(({ address }) => address === node.facts.clusterAddress)?.role;
  return role === 'voter' || role === 'stand-by';
}
