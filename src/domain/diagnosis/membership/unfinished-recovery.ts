/**
 * The rule for a quorum recovery that the dead members' return has overtaken. While no survivor has used the rewritten
 * log, the old history is still the newest one, so the recovery is undone and the returned members stay up.
 */
import { findRaftEntry, isLockedOut } from '../../cluster/raft.ts';
import { findUnusedRewrite } from '../../cluster/start-patch.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { DiagnosisContext, MemberContext, ReachableMember } from '../diagnosis-context.ts';
import { snapEvidence, sshEvidence } from '../rule-helpers.ts';
import { memberNames } from '../../common/ids.ts';

/** `returned` are the dead members that are running. Returns null if they have to be fenced. */
export function findUndoableRecovery(context: DiagnosisContext, returned: readonly MemberContext[]): Finding | null {
  const declarations = (context.observation.declaredDead ?? []).filter(({ member }) =>
    memberNames(returned).includes(member),
  );
  const newest = declarations.at(-1);
  if (newest === undefined || declarations.some(({ rowId, isQuorumRecovery }) => rowId !== null || !isQuorumRecovery))
    return null;
  // The backup of a repeated recovery holds the rewrite before it, which is undone next.
  const [run] = context.reached.flatMap(({ facts, phase }) => {
    const rewrite = findUnusedRewrite(facts);
    return rewrite?.isSource === true && phase !== 'serving' ? [rewrite.run] : [];
  });
  if (run !== undefined)
    return report(
      context,
      run,
      context.reached.filter(({ facts }) => findUnusedRewrite(facts)?.run === run),
    );
  const unseen = context.members.filter(({ member, reachable }) => member === newest.unconfirmedSource && !reachable);
  return unseen.length === 0 ? null : report(context, newest.run, unseen);
}

/** Reports the survivors that still have a copy of a rewritten log, although its source has gone back to its backup. */
export function checkAbandonedCopies(context: DiagnosisContext): readonly Finding[] {
  return context.reached.flatMap((node) => {
    const rewrite = findUnusedRewrite(node.facts);
    return rewrite?.isSource === false && isAbandoned(context, node) ? [report(context, rewrite.run, [node])] : [];
  });
}

function isAbandoned({ reached }: DiagnosisContext, { facts: { raft } }: ReachableMember): boolean {
  const source = reached.find((node) => findRaftEntry(node, raft)?.role === 'voter');
  const lockedOut = (raft ?? []).filter(isLockedOut).map(({ id }) => id);
  return source?.facts.raft?.some((entry) => lockedOut.includes(entry.id) && !isLockedOut(entry)) === true;
}

function report(context: DiagnosisContext, run: string, nodes: readonly MemberContext[]): Finding {
  const running = memberNames(nodes.filter(({ facts, phase }) => facts !== null && phase !== 'stopped'));
  return createFinding(
    {
      kind: 'recovery-unfinished',
      members: memberNames(nodes),
      says: { run, isReachable: nodes.every(({ reachable }) => reachable), running },
    },
    {
      severity: 'critical',
      evidence: nodes.map((node) =>
        node.facts === null
          ? sshEvidence(node)
          : snapEvidence(node, { shows: 'patch-file', text: node.facts.leftovers?.patchGlobal ?? '' }),
      ),
    },
  );
}
