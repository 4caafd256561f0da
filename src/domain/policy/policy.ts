/**
 * Who may do what on a cluster. Pure: a person, as the platform describes them at this moment, against the cluster's
 * configuration. Owns roles, four eyes, console approvals and break-glass; the change window and expiry are asked separately.
 *
 * Operators and approvers may view. With roles omitted, configuration gives viewers `*` and nobody else: read-only.
 */
import { isWithin } from './change-window.ts';
import { assertNever } from '../common/assert-never.ts';
import type { ClusterConfig } from '../observation/cluster.ts';
import { principalOf, type Person } from './person.ts';
import { takesGlass, type Plan } from '../plan/plan.ts';
import type { RefusalCode } from '../plan/refusal.ts';
import type { Run } from '../run/run.ts';
import type { AccessSays } from '../message-params/access.ts';

export type PolicyAction = 'view' | 'operate' | 'approve' | 'break-glass';

export interface PolicyQuestion {
  readonly person: Person;
  readonly action: PolicyAction;
  readonly cluster: ClusterConfig;
  /** Principal who asked for the run, where the action is about one. */
  readonly requestedBy: string | null;
}

export interface AccessReason<Says extends AccessSays = AccessSays> {
  readonly code: RefusalCode;
  readonly says: Says;
  /** Principals who may, as the configuration names them; absent where it is not about who, or names nobody. */
  readonly named?: readonly string[];
}

export type Verdict = { readonly allowed: true } | { readonly allowed: false; readonly reason: AccessReason };

const ALLOWED: Verdict = { allowed: true };

export function mayView(person: Person, cluster: ClusterConfig): boolean {
  const { viewers, operators, approvers } = cluster.roles;
  return isListed(cluster, person, [...viewers, ...operators, ...approvers, ...cluster.approvals.breakGlass]);
}

function mayOperate(person: Person, cluster: ClusterConfig): boolean {
  return isListed(cluster, person, cluster.roles.operators);
}

/** By role alone; four eyes and the console's rule are in `authorise`. */
function mayApprove(person: Person, cluster: ClusterConfig): boolean {
  return isListed(cluster, person, cluster.roles.approvers);
}

export function authorise(question: PolicyQuestion): Verdict {
  const { person, action, cluster } = question;
  switch (action) {
    case 'view':
      return mayView(person, cluster) ? ALLOWED : noRole(cluster, 'viewer');
    case 'operate':
      return mayOperate(person, cluster) ? ALLOWED : noRole(cluster, 'operator', cluster.roles.operators);
    case 'approve':
      return authoriseApproval(question);
    case 'break-glass':
      return authoriseBreakGlass(question);
    default:
      return assertNever(action);
  }
}

type Glass = Pick<Plan, 'strategy' | 'takesOver'>;

/** What an approval of that plan asks of a person. With a reason given it is break-glass, and some plans take nothing else. */
export function approvalAction(plan: Glass, reason: string | null): 'approve' | 'break-glass' {
  return reason !== null || takesGlass(plan) ? 'break-glass' : 'approve';
}

/** Break-glass is never without words: they are what the timeline shows afterwards. */
export function missingReason(plan: Glass, reason: string | null): AccessReason | null {
  const missing = reason === null ? takesGlass(plan) : reason.trim() === '';
  if (!missing) return null;
  const what = plan.takesOver === undefined ? plan.strategy : 'take-over';
  return { code: 'break-glass-required', says: { of: 'takes-glass', what } };
}

/** A pending approval ends at `expiresAt`, that moment included. */
export function isExpired(run: Pick<Run, 'state' | 'expiresAt'>, nowMs: number): boolean {
  return run.state === 'awaiting-approval' && nowMs >= run.expiresAt;
}

/** Null when the cluster may be changed at this moment. */
export function checkChangeWindow(
  cluster: ClusterConfig,
  nowMs: number,
): AccessReason<Extract<AccessSays, { readonly of: 'window' }>> | null {
  const window = cluster.changeWindow;
  if (window === null || isWithin(window, nowMs)) return null;
  return { code: 'outside-change-window', says: { of: 'window', cluster: cluster.name, window } };
}

/** `isWord`: not of a plan, but of what Lockstep did not see. */
function authoriseApproval({ person, cluster, requestedBy }: PolicyQuestion, isWord: boolean = false): Verdict {
  if (!mayApprove(person, cluster)) return noRole(cluster, 'approver', cluster.roles.approvers);
  const console = consoleRule(person, cluster);
  if (console !== null) return console;
  if (isSamePerson(cluster, requestedBy, person) && !cluster.approvals.allowRequester) {
    const others = cluster.roles.approvers.filter((principal) => !isSamePerson(cluster, principal, person));
    const says = { of: 'own', what: isWord ? 'word' : 'plan', nobody: others.length === 0 } as const;
    return refused('own-approval', says, others);
  }
  return ALLOWED;
}

/**
 * Whose word may stand for what Lockstep could not see: an approver's who did not ask for the run. `allowRequester` is about plans, which
 * are verified at their end; here nothing else would speak for it.
 */
export function authoriseWord(question: Omit<PolicyQuestion, 'action'>): Verdict {
  const { cluster } = question;
  const strict = { ...cluster, approvals: { ...cluster.approvals, allowRequester: false } };
  return authoriseApproval({ ...question, action: 'approve', cluster: strict }, true);
}

/**
 * One principal for a person: the first of those that the configuration links. Somebody who is on Slack and on Discord counts once
 * as long as both identities are linked; roles are still given to each of them by itself.
 */
export function identityOf(cluster: ClusterConfig, principal: string): string {
  return cluster.people?.find((linked) => linked.includes(principal))?.[0] ?? principal;
}

export function isSamePerson(cluster: ClusterConfig, principal: string | null, person: Person): boolean {
  return principal !== null && identityOf(cluster, principal) === identityOf(cluster, principalOf(person));
}

/** Break-glass is approval by one person, the requester included, with a reason; only for those who are named for it. */
function authoriseBreakGlass({ person, cluster }: PolicyQuestion): Verdict {
  if (!isListed(cluster, person, cluster.approvals.breakGlass)) {
    return refused('not-allowed', { of: 'not-for-glass', cluster: cluster.name });
  }
  return consoleRule(person, cluster) ?? ALLOWED;
}

function consoleRule(person: Person, cluster: ClusterConfig): Verdict | null {
  if (person.platform !== 'console' || cluster.approvals.console) return null;
  return refused('console-approval-disallowed', { of: 'console', cluster: cluster.name });
}

function isListed(cluster: ClusterConfig, person: Person, principals: readonly string[]): boolean {
  const isAnybody = person.isGuest !== true || cluster.guests === true;
  const names = new Set([...(isAnybody ? ['*'] : []), principalOf(person), ...person.groups]);
  return principals.some((principal) => names.has(principal));
}

function noRole(
  { name }: ClusterConfig,
  role: Extract<AccessSays, { readonly of: 'no-role' }>['role'],
  named?: readonly string[],
): Verdict {
  return refused('not-allowed', { of: 'no-role', role, cluster: name, nobody: named?.length === 0 }, named);
}

function refused(code: RefusalCode, says: AccessSays, named: readonly string[] = []): Verdict {
  return { allowed: false, reason: { code, says, ...(named.length === 0 ? {} : { named }) } };
}
