/**
 * Rules for configured members that the cluster has given up: those that a run declared dead, and those that it no
 * longer lists. The other rules see only the survivors, because whatever such a host reports describes the cluster as it
 * was before, and their usual advice is to start it.
 */
import { memberNames, type MemberName } from '../../common/ids.ts';
import type { Evidence, Finding } from '../../finding/finding.ts';
import type { DeadHostState } from '../../finding/kinds/dead-members.ts';
import { type DeadDeclaration, isListening, type Reachability } from '../../observation/observation.ts';
import { isDisabled } from '../daemon/daemon.ts';
import { isStandalone, type DiagnosisContext, type MemberContext, type ReachableMember } from '../diagnosis-context.ts';
import { isTableUndisputed } from './inventory.ts';
import { ownRowEvidence, sshEvidence, unitEvidence, reportIfAny } from '../rule-helpers.ts';
import { checkAbandonedCopies, findUndoableRecovery } from './unfinished-recovery.ts';
import { listFences } from '../facts/fence.ts';
import { isDeclaredDead, listLiving } from '../../cluster/history.ts';
import { isOnline, servesDatabase } from '../../cluster/liveness.ts';
import { isLive } from '../../cluster/freshness.ts';
import { groupBy } from '../../common/group-by.ts';

const SILENT: ReadonlySet<Reachability['kind']> = new Set(['unreachable', 'timed-out', 'lost']);

/**
 * Returns the context for the other rules. It lacks the members that have left the cluster. A dead member that still has
 * its row counts as unreachable, because it also counts for the quorum and for LXD's version check.
 */
export function narrowToSurvivors(context: DiagnosisContext): DiagnosisContext {
  const members = context.members
    .filter((node) => !hasLeft(context, node))
    .map((node) => (isDeclaredDead(node) ? toUnreachable(node) : node));
  const reachable = memberNames(members.filter((node) => node.reachable));
  return {
    ...context,
    observation: { ...context.observation, members: members.map(({ observation }) => observation) },
    members,
    reached: context.reached.filter(({ member }) => reachable.includes(member)),
  };
}

function toUnreachable(node: MemberContext): MemberContext {
  const unknown = { installed: null, running: null, version: null, revision: null, hasFix: null, instances: null };
  const observation = { ...node.observation, reach: { kind: 'unreachable', text: '' }, facts: null } as const;
  return { ...node, ...unknown, reachable: false, facts: null, phase: 'unknown', observation };
}

function findDeclaration({ observation }: DiagnosisContext, member: MemberName): DeadDeclaration | undefined {
  return observation.declaredDead?.find((declaration) => declaration.member === member);
}

/** A database dump on disk can be older than the removal, so only a live read overrules the record of one. */
function hasLeft(context: DiagnosisContext, node: MemberContext): boolean {
  const declaration = findDeclaration(context, node.member);
  if (declaration === undefined) return SILENT.has(node.observation.reach.kind) && isUnlisted(context, node);
  return isLive(context.rows) ? node.row === null : declaration.isRemoved;
}

/** If the cluster has a member that is not configured, the entry may be that member under a wrong name. */
function isUnlisted(context: DiagnosisContext, node: MemberContext): boolean {
  const configured: readonly (string | null)[] = memberNames(context.members);
  const listed =
    context.rows === null ? context.reached.flatMap(listRaftNames) : context.rows.rows.map(({ name }) => name);
  if (listed.length === 0 || listed.includes(node.member)) return false;
  return listed.every((name) => configured.includes(name)) && (context.rows === null || isTableUndisputed(context));
}

/** Until the first heartbeat after a quorum recovery, a survivor's table lists only one member, so that proves nothing. */
function listRaftNames({ facts: { raft } }: ReachableMember): readonly (string | null)[] {
  return raft === null || raft.length < 2 ? [] : raft.map(({ name }) => name);
}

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
