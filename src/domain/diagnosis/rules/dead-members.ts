/**
 * The rules for members that the cluster has given up. A run has declared them dead, or the cluster no longer lists
 * them. The other rules see only the survivors, because whatever such a host reports describes the cluster as it was
 * before, and their usual advice is to start it.
 */
import { isDeclaredDead, listLiving } from '../../cluster/history.ts';
import { isOnline, servesDatabase } from '../../cluster/liveness.ts';
import { findRaftEntry, isLockedOut } from '../../cluster/raft.ts';
import { findUnusedRewrite } from '../../cluster/start-patch.ts';
import { groupBy } from '../../common/group-by.ts';
import { type MemberName, memberNames } from '../../common/ids.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { DeadHostState, DeadMembersParams } from '../../finding/kinds/dead-members.ts';
import { isListening } from '../../observation/observation.ts';
import { type DiagnosisContext, isStandalone, type MemberContext, type ReachableMember } from '../diagnosis-context.ts';
import { listFences } from '../shared/fence.ts';
import { ownRowEvidence, reportIfAny, snapEvidence, sshEvidence, unitEvidence } from '../shared/rule-helpers.ts';
import { isDisabled } from '../shared/daemon-state.ts';
import { has, MEMBERSHIP, onMember, type SourceTable } from '../shared/sources.ts';
import { findDeclaration, hasLeft, SILENT } from '../shared/survivors.ts';

export function deadMemberRules(context: DiagnosisContext): readonly Finding[] {
  const givenUp = context.members.filter((node) => isDeclaredDead(node) || hasLeft(context, node));
  const running = givenUp.filter((node) => isDeclaredDead(node) && isAlive(context, node));
  const groups = groupBy(
    givenUp.filter((node) => !running.includes(node)),
    (node) => [hasLeft(context, node), getHostState(context, node), findDeclaration(context, node.member)?.run].join(),
  );
  const undoable = findUndoableRecovery(context, running);
  if (undoable !== null) return [undoable];
  return [
    ...checkAbandonedCopies(context),
    ...reportRunning(context, running),
    ...groups.flatMap((group) => reportGivenUp(context, group)),
  ];
}

function findReached({ reached }: DiagnosisContext, { member }: MemberContext): ReachableMember | undefined {
  return reached.find((node) => node.member === member);
}

/** An LXD that only waits counts too: it forms a second cluster as soon as enough of the others return. */
function isAlive(context: DiagnosisContext, node: MemberContext): boolean {
  const reached = findReached(context, node);
  if (reached === undefined) return isHeardBySurvivors(context, node);
  const { facts, phase, instances } = reached;
  if (isStandalone(reached)) return false;
  if (phase !== 'stopped' && phase !== 'unknown') return true;
  return facts.process !== null || facts.unit?.activeState === 'active' || (instances ?? 0) > 0;
}

/** A host can be back on the cluster network while Lockstep cannot log in. */
function isHeardBySurvivors(context: DiagnosisContext, node: MemberContext): boolean {
  const declaredAt = findDeclaration(context, node.member)?.at ?? 0;
  if (node.heartbeat?.isLate === false && node.observation.at - node.heartbeat.ageMs > declaredAt) return true;
  const address = node.row?.address ?? null;
  return context.reached
    .flatMap(({ facts }) => facts.connectivity?.peers ?? [])
    .some((peer) => isListening(peer.result) && (peer.name === node.member || peer.address === address));
}

function getHostState(context: DiagnosisContext, node: MemberContext): DeadHostState {
  const reached = findReached(context, node);
  if (reached === undefined) return SILENT.has(node.observation.reach.kind) ? 'silent' : 'unreadable';
  if (reached.facts.install === 'absent') return 'uninstalled';
  if (isStandalone(reached) || hasNeverStarted(reached)) return 'reinstalled';
  return isDisabled(reached) ? 'fenced' : 'stopped';
}

/** LXD creates its server certificate and its database directory when it first starts. */
function hasNeverStarted({ facts }: ReachableMember): boolean {
  return (
    (facts.program?.uid ?? 0) === 0 && facts.certificates?.server === null && facts.disk === null && facts.raft === null
  );
}

function listEvidence(context: DiagnosisContext, nodes: readonly MemberContext[]): readonly Evidence[] {
  return nodes.flatMap((node) => {
    const reached = findReached(context, node);
    return [reached === undefined ? sshEvidence(node) : unitEvidence(reached), ...ownRowEvidence(context, [node])];
  });
}

/** A running survivor whose database does not respond may be following the leader of the members that it outvoted. */
function listPossiblyOverwritten(context: DiagnosisContext, returned: readonly MemberContext[]): readonly MemberName[] {
  const canLead = returned.some(
    ({ member, phase }) => phase !== 'stopped' && findDeclaration(context, member)?.isQuorumRecovery !== false,
  );
  const running = listLiving(context.reached).filter(({ phase }) => phase !== 'stopped');
  return canLead ? memberNames(running.filter((node) => !servesDatabase(node))) : [];
}

function reportRunning(context: DiagnosisContext, affected: readonly MemberContext[]): readonly Finding[] {
  const members = memberNames(context.reached.filter((node) => node.history === 'old' && servesDatabase(node)));
  const unconfirmed = listPossiblyOverwritten(context, affected);
  return reportIfAny(affected, {
    kind: 'dead-member-running',
    says: {
      runs: [...new Set(affected.flatMap(({ member }) => findDeclaration(context, member)?.run ?? []))],
      instances: affected.reduce((sum, { instances }) => sum + (instances ?? 0), 0),
      unreachable: memberNames(affected.filter(({ reachable }) => !reachable)),
      isOnlyInstances: affected.every(({ phase }) => phase === 'stopped'),
      fences: listFences(affected),
      ...(members.length + unconfirmed.length === 0
        ? {}
        : { overwritten: { members, unconfirmed, cluster: context.cluster, dead: context.declaredDead } }),
    },
    severity: 'critical',
    evidence: listEvidence(context, affected),
  });
}

function reportGivenUp(context: DiagnosisContext, group: readonly MemberContext[]): readonly Finding[] {
  const [first] = group;
  if (first === undefined) return [];
  const via = context.reached.find(isOnline);
  const join = typeof via?.revision === 'string' ? { join: { via: via.member, revision: via.revision } } : {};
  return reportIfAny(group, {
    kind: hasLeft(context, first) ? 'stale-entry' : 'declared-dead',
    says: { host: getHostState(context, first), run: findDeclaration(context, first.member)?.run ?? null, ...join },
    severity: 'warning',
    evidence: listEvidence(context, group),
  });
}

/** `returned` are the dead members that are running. Returns null if they have to be fenced. */
function findUndoableRecovery(context: DiagnosisContext, returned: readonly MemberContext[]): Finding | null {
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
function checkAbandonedCopies(context: DiagnosisContext): readonly Finding[] {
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

export const DEAD_MEMBERS_SOURCES: SourceTable<DeadMembersParams> = {
  'declared-dead': MEMBERSHIP,
  'stale-entry': MEMBERSHIP,
  'dead-member-running': onMember(has('instances'), (node) => node.phase === 'stopped' || isOnline(node)),
  'recovery-unfinished': onMember(has('leftovers'), isOnline),
};
