/**
 * Authorization for cluster actions: pure checks of a user's current identity and groups against the cluster's
 * configuration. Covers roles, the four-eyes rule, console approvals and break-glass. The maintenance window and expiry
 * have separate checks.
 *
 * Operators and approvers can also view. If roles are omitted, the cluster is read-only, and can be viewed only in its
 * own channel and at the console.
 */
import type { RefusalCode } from '../finding/refusal-codes.ts';
import { assertNever } from '../common/assert-never.ts';
import { toPrincipal, type Person, type Platform } from '../common/person.ts';
import type { AccessDenialParams, MissingLink } from '../timeline/access-params.ts';
import type { ClusterConfig } from '../observation/cluster-config.ts';
import { listDeadMembers, requiresBreakGlass, type Plan } from '../plan/plan.ts';
import type { ApprovalRecord, Run } from '../run/run.ts';
import { findNextOpening, isWithinWindow } from './change-window.ts';
import { findMissingLink, getCanonicalPrincipal, isSamePerson, isUnownedAccount, lacksLink } from './identity.ts';
import { declaresDead } from '../common/operation-names.ts';
import { isRecovery } from '../common/strategy-names.ts';

/** To `intervene` is to abort a run, acknowledge an incident or add a note. Operators and approvers may. */
export type PolicyAction = 'view' | 'operate' | 'intervene' | 'approve' | 'break-glass';

export interface AuthorizationRequest {
  readonly person: Person;
  readonly action: PolicyAction;
  readonly cluster: ClusterConfig;
  /** The principal who requested the run, if the action concerns a run. */
  readonly requestedBy: string | null;
}

export interface AccessReason<Params extends AccessDenialParams = AccessDenialParams> {
  readonly code: RefusalCode;
  readonly says: Params;
  /**
   * The configured principals who are allowed to perform the action. Absent if there are none or the refusal is not
   * about roles.
   */
  readonly named?: readonly string[];
}

export type AuthorizationResult =
  | { readonly allowed: true }
  | { readonly allowed: false; readonly reason: AccessReason };

const ALLOWED: AuthorizationResult = { allowed: true };

/** Among the viewers, `"*"` means everyone in the cluster's channel or at the console, which is also the default. */
export function mayView(person: Person, cluster: ClusterConfig): boolean {
  const { viewers = ['*'], operators, approvers } = cluster.roles;
  const listed = isInOwnChannel(person, cluster) ? viewers : viewers.filter((principal) => principal !== '*');
  return isListed(cluster, person, [...listed, ...operators, ...approvers, ...cluster.approvals.breakGlass]);
}

/** The users of the cluster's channel see its cards anyway, and those of the console can read the data directory. */
function isInOwnChannel({ platform, channel }: Person, { channels }: ClusterConfig): boolean {
  return platform === 'console' || channels[platform] === channel;
}

export function authorize(request: AuthorizationRequest): AuthorizationResult {
  const { person, action, cluster } = request;
  switch (action) {
    case 'view':
      return mayView(person, cluster) ? ALLOWED : denyMissingRole(cluster, 'viewer');
    case 'operate': {
      const { operators } = cluster.roles;
      const isAllowed = person.actsFor !== undefined || isListed(cluster, person, operators);
      return isAllowed ? ALLOWED : denyMissingRole(cluster, 'operator', operators);
    }
    case 'intervene': {
      const named = [...new Set([...cluster.roles.operators, ...cluster.roles.approvers])];
      return isListed(cluster, person, named) ? ALLOWED : denyMissingRole(cluster, 'operator-or-approver', named);
    }
    case 'approve':
      return authorizeApproval(request);
    case 'break-glass':
      return authorizeBreakGlass(request);
    default:
      return assertNever(action);
  }
}

/**
 * Returns the cluster with the approval rule for this plan in effect. The rule follows from what the plan does, so a
 * restart that `recover` has planned is approved as a restart. No setting lets a requester approve a plan that gives
 * members up as dead.
 */
export function withApprovalRule(cluster: ClusterConfig, { strategy }: Pick<Plan, 'strategy'>): ClusterConfig {
  const { approvals } = cluster;
  const subject = isRecovery(strategy) ? 'recover' : strategy;
  const rule = approvals.operations?.[subject];
  if (!declaresDead(strategy))
    return rule === undefined ? cluster : { ...cluster, approvals: { ...approvals, ...rule } };
  // These runs are the most drastic recoveries, so by default they need as many approvals as any other.
  const required = rule?.required ?? Math.max(approvals.required, approvals.operations?.recover?.required ?? 1);
  return { ...cluster, approvals: { ...approvals, required, allowRequester: false } };
}

/**
 * Whether the approver typed exactly the names of the plan's dead members, in any order and separated by commas or
 * spaces, with or without quotes. For a plan without dead members, nothing may be typed.
 */
export function confirmsDeadMembers(plan: Pick<Plan, 'operation'>, typed: string | null): boolean {
  const dead = listDeadMembers(plan);
  if (typed === null || dead.length === 0) return typed === null && dead.length === 0;
  const names = new Set(typed.split(/[\s,"'`\u2018\u2019\u201c\u201d]+/).filter((name) => name !== ''));
  return names.size === dead.length && dead.every((member) => names.has(member));
}

type BreakGlassFields = Pick<Plan, 'strategy' | 'takesOver'>;

/**
 * Returns the permission that approving the plan requires. Giving a reason makes an approval break-glass, and some
 * plans always require break-glass.
 */
export function getApprovalAction(plan: BreakGlassFields, reason: string | null): 'approve' | 'break-glass' {
  return reason !== null || requiresBreakGlass(plan) ? 'break-glass' : 'approve';
}

/** Rejects a break-glass approval without a reason, because the reason is recorded in the timeline. */
export function checkBreakGlassReason(plan: BreakGlassFields, reason: string | null): AccessReason | null {
  const missing = reason === null ? requiresBreakGlass(plan) : reason.trim() === '';
  if (!missing) return null;
  const what = plan.takesOver === undefined ? plan.strategy : 'take-over';
  return { code: 'break-glass-required', says: { of: 'takes-glass', what } };
}

/** A pending approval request expires at `expiresAt`, inclusive. */
export function isExpired(run: Pick<Run, 'state' | 'expiresAt'>, nowMs: number): boolean {
  return run.state === 'awaiting-approval' && nowMs >= run.expiresAt;
}

/** Returns null if the plan may start at `nowMs`. */
export function checkChangeWindow(
  cluster: ClusterConfig,
  nowMs: number,
  { isRepair }: Pick<Plan, 'isRepair'> = {},
): AccessReason<Extract<AccessDenialParams, { readonly of: 'window' }>> | null {
  const window = cluster.changeWindow;
  if (window === null || isWithinWindow(window, nowMs)) return null;
  if (window.exemptRepairs === true && isRepair === true) return null;
  return { code: 'outside-change-window', says: { of: 'window', cluster: cluster.name, window } };
}

/** Returns the window's next opening if it stays closed for the run's plan until the request expires, and otherwise null. */
export function findClosedWindow(
  cluster: ClusterConfig | undefined,
  { plan, expiresAt }: Pick<Run, 'plan' | 'expiresAt'>,
  nowMs: number,
): number | null {
  const closed =
    cluster === undefined || nowMs >= expiresAt ? null : checkChangeWindow(cluster, plan.startsAt ?? nowMs, plan);
  const opensAt = closed === null ? null : findNextOpening(closed.says.window, plan.startsAt ?? nowMs);
  return opensAt !== null && opensAt >= expiresAt ? opensAt : null;
}

/** `isOverride` is true when the user marks work as done manually instead of approving a plan. */
function authorizeApproval(
  { person, cluster, requestedBy }: AuthorizationRequest,
  isOverride: boolean = false,
): AuthorizationResult {
  const { approvers } = cluster.roles;
  if (!isListed(cluster, person, approvers)) return denyMissingRole(cluster, 'approver', approvers);
  const console = checkConsoleApproval(person, cluster);
  if (console !== null) return console;
  if (requestedBy === null || cluster.approvals.allowRequester) return ALLOWED;
  if (isSamePerson(cluster, requestedBy, person)) {
    const others = approvers.filter((principal) => !isSamePerson(cluster, principal, person));
    const params = { of: 'own', what: isOverride ? 'word' : 'plan', nobody: others.length === 0 } as const;
    return deny('own-approval', params, others);
  }
  return requireLink(cluster, person, { other: 'requester', principal: requestedBy });
}

/** Denies an approval if the person could be the requester, or an earlier approver, under another account. */
export function requireLink(
  cluster: ClusterConfig,
  person: Person,
  { other, principal }: { readonly other: 'requester' | 'approver'; readonly principal: string },
): AuthorizationResult {
  const account = toPrincipal(person);
  if (!lacksLink(cluster, principal, account)) return ALLOWED;
  const link = isUnownedAccount(cluster, account) ? null : findMissingLink(cluster, principal, [account]);
  return deny(
    'accounts-unlinked',
    link === null ? { of: 'shared-account', account } : { of: 'unlinked', other, account, link },
  );
}

/**
 * Authorizes a manual override, which requires an approver other than the requester. `allowRequester` does not apply
 * here: an approved plan is verified after it runs, but nothing verifies an override.
 */
export function authorizeManualOverride(request: Omit<AuthorizationRequest, 'action'>): AuthorizationResult {
  const { cluster } = request;
  const strict = { ...cluster, approvals: { ...cluster.approvals, allowRequester: false } };
  return authorizeApproval({ ...request, action: 'approve', cluster: strict }, true);
}

/**
 * Break-glass lets a single person, including the requester, approve with a reason. Only users on the break-glass list
 * may use it.
 */
function authorizeBreakGlass({ person, cluster }: AuthorizationRequest): AuthorizationResult {
  if (!isListed(cluster, person, cluster.approvals.breakGlass)) {
    return deny('not-allowed', { of: 'not-for-glass', cluster: cluster.name });
  }
  return checkConsoleApproval(person, cluster) ?? ALLOWED;
}

function checkConsoleApproval(person: Person, cluster: ClusterConfig): AuthorizationResult | null {
  if (person.platform !== 'console' || cluster.approvals.console) return null;
  return deny('console-approval-disallowed', { of: 'console', cluster: cluster.name });
}

function isListed(cluster: ClusterConfig, person: Person, principals: readonly string[]): boolean {
  const matchesWildcard = person.isGuest !== true || cluster.guests === true;
  const names = new Set([...(matchesWildcard ? ['*'] : []), toPrincipal(person), ...person.groups]);
  return principals.some((principal) => names.has(principal));
}

function denyMissingRole(
  { name }: ClusterConfig,
  role: Extract<AccessDenialParams, { readonly of: 'no-role' }>['role'],
  named?: readonly string[],
): AuthorizationResult {
  return deny('not-allowed', { of: 'no-role', role, cluster: name, nobody: named?.length === 0 }, named);
}

function deny(code: RefusalCode, params: AccessDenialParams, named: readonly string[] = []): AuthorizationResult {
  return { allowed: false, reason: { code, says: params, ...(named.length === 0 ? {} : { named }) } };
}

interface ApprovalCircumstances {
  /** See `findClosedWindow`. Only a break-glass approval is accepted then. */
  readonly isWindowClosed?: boolean;
}

interface ApprovalTerms {
  readonly required: number;
  readonly approvers: readonly string[];
  readonly allowRequester: boolean;
}

/**
 * Returns the approval requirements to show on a plan's card. If the cluster has been removed from the configuration,
 * there are no approvers.
 */
export function getApprovalTerms(
  cluster: ClusterConfig | undefined,
  plan: Plan,
  { isWindowClosed = false }: ApprovalCircumstances = {},
): ApprovalTerms {
  if (cluster === undefined) return { required: 1, approvers: [], allowRequester: false };
  const { approvals, roles } = withApprovalRule(cluster, plan);
  if (isWindowClosed || requiresBreakGlass(plan))
    return { required: 1, approvers: approvals.breakGlass, allowRequester: true };
  return { required: approvals.required, approvers: roles.approvers, allowRequester: approvals.allowRequester };
}

/** Says what `people` lacks before every approver can approve the run, or returns null. */
export function findRequesterLink(
  cluster: ClusterConfig,
  { plan, requestedBy }: Pick<Run, 'plan' | 'requestedBy'>,
  circumstances: ApprovalCircumstances = {},
): MissingLink | null {
  const { approvers, allowRequester } = getApprovalTerms(cluster, plan, circumstances);
  return allowRequester ? null : findMissingLink(cluster, requestedBy, approvers);
}

/**
 * Lists who can still approve the run, with one account per person. Those who can do so on `platform` come first.
 * `given` are the approvals that count so far.
 */
export function listRemainingApprovers(
  cluster: ClusterConfig,
  run: Pick<Run, 'plan' | 'requestedBy'>,
  given: readonly Pick<ApprovalRecord, 'by'>[],
  platform: Platform,
  circumstances: ApprovalCircumstances = {},
): readonly string[] {
  const { approvers, allowRequester } = getApprovalTerms(cluster, run.plan, circumstances);
  const identify = (principal: string): string => getCanonicalPrincipal(cluster, principal);
  const excluded = [...(allowRequester ? [] : [run.requestedBy]), ...given.map(({ by }) => by)].map(identify);
  const accounts = approvers.filter(
    (one) => !excluded.includes(identify(one)) && (cluster.approvals.console || !one.startsWith('console:')),
  );
  const counting = accounts.filter(
    (one) => allowRequester || findMissingLink(cluster, run.requestedBy, [one]) === null,
  );
  // If none would count, the card says what they all lack.
  return listOnePerPerson(cluster, counting.length > 0 ? counting : accounts, platform);
}

/** The accounts on `platform` come first. */
export function listOnePerPerson(
  cluster: ClusterConfig,
  principals: readonly string[],
  platform: Platform,
): readonly string[] {
  const identify = (principal: string): string => getCanonicalPrincipal(cluster, principal);
  const isElsewhere = (principal: string): boolean => principal !== '*' && !principal.startsWith(`${platform}:`);
  const accounts = principals.toSorted((a, b) => Number(isElsewhere(a)) - Number(isElsewhere(b)));
  return accounts.filter((one) => accounts.find((other) => identify(other) === identify(one)) === one);
}
