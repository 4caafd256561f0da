/**
 * Decides what a probe changes about the members that were declared dead: whether one has been removed, and whether its
 * declaration ends. Only the survivors can show either: the dead members agreeing with each other proves nothing.
 */
import type { ClusterObservation, DeadDeclaration } from '../../observation/observation.ts';
import type { ReleaseTable } from '../../observation/release.ts';
import { haveSeparateLeaders, isInContact, getReportedName } from './cluster-identity.ts';
import {
  getDiagnosisContext,
  isStandalone,
  type DiagnosisContext,
  type ReachableMember,
} from '../diagnosis-context.ts';
import { assignHistories } from '../../cluster/history.ts';
import { isOnline, servesDatabase } from '../../cluster/liveness.ts';
import { isLive } from '../../cluster/freshness.ts';

/** Returns the observation's declarations that still hold, with what the probe has shown about their rows. */
export function reviewDeclarations(
  observation: ClusterObservation,
  releases: ReleaseTable,
): readonly DeadDeclaration[] {
  const context = getDiagnosisContext(observation, releases);
  const declaredDead = (observation.declaredDead ?? []).filter((one) => !isUndone(observation, one));
  const { rows } = context;
  if (!isLive(rows)) return declaredDead;
  return declaredDead.flatMap((declaration): readonly DeadDeclaration[] => {
    if (hasJoinedUnderOtherName(context, declaration)) return [];
    const row = rows.rows.find(({ name }) => name === declaration.member);
    if (row === undefined) return [{ ...declaration, isRemoved: true }];
    const { rowId } = declaration;
    // Only an LXD without the old database can join, and it gets a new row.
    const hasJoinedAnew = rowId === null ? declaration.isRemoved : row.id !== rowId;
    return hasJoinedAnew || isTakenBack(context, declaration) ? [] : [{ ...declaration, rowId: row.id }];
  });
}

/** Whether the name and address that the host reports are those of another row in the survivors' table. */
function hasJoinedUnderOtherName({ reached, rows }: DiagnosisContext, { member, rowId }: DeadDeclaration): boolean {
  const node = reached.find((one) => one.member === member);
  if (node === undefined || isStandalone(node)) return false;
  const name = getReportedName(node);
  const row = rows?.rows.find((one) => one.name === name && one.address === node.facts.clusterAddress);
  return row !== undefined && name !== member && row.id !== rowId;
}

/**
 * Whether nothing is left of the history that a quorum recovery began: its source has the old configuration and has never
 * served the new one, or an administrator has given the survivors up by deleting them from the configuration.
 */
function isUndone(
  observation: ClusterObservation,
  { run, isQuorumRecovery, isRunOpen, unconfirmedSource, rowId }: DeadDeclaration,
): boolean {
  if (!isQuorumRecovery || isRunOpen) return false;
  const histories = assignHistories({
    ...observation,
    declaredDead: observation.declaredDead?.filter((one) => one.run === run) ?? [],
  });
  if (![...histories.values()].some((history) => history !== 'given-up')) return true;
  return unconfirmedSource !== undefined && rowId === null && (histories.get(unconfirmedSource) ?? 'old') === 'old';
}

/** Whether a member whose removal did not happen is online under the survivors' leader. */
function isTakenBack(context: DiagnosisContext, declaration: DeadDeclaration): boolean {
  const node = findOnline(context, declaration.member);
  if (declaration.isQuorumRecovery || declaration.isRunOpen || node === undefined) return false;
  const survivors = context.reached.filter(isOnline);
  return (
    survivors.length > 0 &&
    survivors.every(
      (survivor) =>
        isInContact(context, survivor, node) &&
        isInContact(context, node, survivor) &&
        !haveSeparateLeaders(context, survivor, node),
    )
  );
}

function findOnline({ reached }: DiagnosisContext, member: string): ReachableMember | undefined {
  return reached.find((node) => node.member === member && servesDatabase(node) && !isStandalone(node));
}
