/** Tells the members that the cluster has given up from the survivors, and hides the former from the rules. */
import { isLive } from '../../cluster/freshness.ts';
import { isDeclaredDead } from '../../cluster/history.ts';
import { type MemberName, memberNames } from '../../common/ids.ts';
import type { DeadDeclaration, Reachability } from '../../observation/observation.ts';
import type { DiagnosisContext, MemberContext, ReachableMember } from '../diagnosis-context.ts';
import { isTableUndisputed } from './cluster-identity.ts';

export const SILENT: ReadonlySet<Reachability['kind']> = new Set(['unreachable', 'timed-out', 'lost']);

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

export function findDeclaration({ observation }: DiagnosisContext, member: MemberName): DeadDeclaration | undefined {
  return observation.declaredDead?.find((declaration) => declaration.member === member);
}

/** A database dump on disk can be older than the removal, so only a live read overrules the record of one. */
export function hasLeft(context: DiagnosisContext, node: MemberContext): boolean {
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
