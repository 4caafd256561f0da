/**
 * Determines who can approve a run, and validates its approvals against the current roles. The approver's account and
 * groups are stored with each approval for this purpose. Approvals to continue a paused run (renewals) are timeline
 * entries.
 */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import type { RunEventFields } from '../../domain/timeline/event-payloads.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { listDeadMembers } from '../../domain/plan/plan.ts';
import {
  toApprovalStatus,
  evaluateApprovals,
  type GivenApproval,
  type ApprovalValidity,
} from '../../domain/policy/approval-validity.ts';
import { type Person, toPrincipal } from '../../domain/common/person.ts';
import { getCanonicalPrincipal, isSamePerson } from '../../domain/policy/identity.ts';
import { withApprovalRule } from '../../domain/policy/policy.ts';
import { type ApprovalScope, type ApprovalStatus, findApprovalRequest } from '../../domain/run/admission.ts';
import type { ApprovalRecord, Run } from '../../domain/run/run.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Transaction } from '../../ports/store.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { AppDeps } from '../context/deps.ts';
import { STORED_PLATFORM } from '../context/stored-schemas.ts';

type ApproverDeps = Pick<AppDeps, 'store' | 'clusters' | 'clock'> & Partial<Pick<AppDeps, 'chats'>>;

const PERSON = z.object({
  platform: STORED_PLATFORM,
  id: z.string(),
  displayName: z.string(),
  groups: z.array(z.string()),
  osUser: z.string().nullable(),
  isGuest: z.literal(true).exactOptional(),
});

interface StoredApproval {
  readonly record: ApprovalRecord;
  /** The key in the database's `meta` table under which the approver's account and groups are stored. */
  readonly key: string;
}

/** Returns the run's cluster as it is configured now, with the approval rule for the run in effect. */
export function findClusterOfRun(deps: Pick<AppDeps, 'clusters'>, run: Run): ClusterConfig | undefined {
  const cluster = findCluster(deps, run.cluster);
  return cluster === undefined ? undefined : withApprovalRule(cluster, run.plan);
}

/** Returns what the timeline records about an approval. The approver must have typed the names of any dead members. */
export function describeApproval({ id, digest, plan }: Run, breakGlass: string | null): RunEventFields['approved'] {
  const dead = listDeadMembers(plan);
  return { run: id, digest: digest.slice(0, 12), glass: breakGlass, ...(dead.length === 0 ? {} : { dead }) };
}

export function saveApprover(tx: Transaction, run: Run, by: string, person: Person): void {
  tx.setMeta(META_KEYS.approver(run.id, by), JSON.stringify(person));
}

/**
 * Stores the approver of a renewal (an approval to continue a paused run). The key includes the time of the renewal's
 * timeline entry, so no earlier record is overwritten.
 */
export function saveRenewalApprover(
  tx: Transaction,
  run: Run,
  { by, at }: Pick<ApprovalRecord, 'by' | 'at'>,
  person: Person,
): void {
  tx.setMeta(META_KEYS.renewalApprover(run.id, by, at), JSON.stringify(person));
}

/** A run that has lost its lease continues only on approvals that were given since. */
export function getApprovalScope(run: Run): ApprovalScope {
  return findApprovalRequest(run)?.isLeaseLost === true ? 'renewed' : 'all';
}

/**
 * Splits the run's approvals into valid and invalidated ones. Without `chats`, uses the groups saved at approval time,
 * which avoids an API call every time a card is rendered.
 */
export async function loadApprovalValidity(
  deps: ApproverDeps,
  run: Run,
  scope: ApprovalScope = 'all',
): Promise<ApprovalValidity> {
  const cluster = findClusterOfRun(deps, run);
  if (cluster === undefined) return { counting: [], lapsed: [] };
  const now = deps.clock.nowMs();
  const isRecent = ({ at }: ApprovalRecord): boolean => at <= now && now - at < cluster.approvals.expiresMs;
  const stored = listApprovals(deps, run, scope);
  const approvals = stored
    .filter(({ record }) => scope !== 'renewed' || isRecent(record))
    .map((one) => loadApprover(deps, one, { trustsRecord: scope === 'all' || isRecent(one.record) }));
  return evaluateApprovals(cluster, run, await Promise.all(approvals));
}

export async function checkApprovals(deps: ApproverDeps, run: Run, scope: ApprovalScope): Promise<ApprovalStatus> {
  const cluster = findClusterOfRun(deps, run);
  if (cluster === undefined) return { shortfall: { lapsed: [], counting: 0, required: 1 }, isBreakGlass: false };
  return toApprovalStatus(cluster, await loadApprovalValidity(deps, run, scope));
}

/**
 * Lists a run's approvals in `scope`. Renewals (approvals to continue a paused run) come newest first, so that a user's
 * later break-glass approval takes precedence.
 */
function listApprovals({ store }: ApproverDeps, run: Run, scope: ApprovalScope): readonly StoredApproval[] {
  const original = run.approvals.map((record) => ({ record, key: META_KEYS.approver(run.id, record.by) }));
  if (run.startedAt === null) return scope === 'renewed' ? [] : original;
  const entries = store.listTimeline({ run: run.id, ...(scope !== 'renewed' && { kind: 'approval-given' }) });
  const first = scope === 'renewed' ? entries.findLastIndex(voidsRenewals) + 1 : 0;
  const renewals = entries.slice(first).flatMap(({ says, actor, happenedAt: at }): readonly StoredApproval[] => {
    const renewal = says?.find((one) => one.code === 'reapproved');
    if (renewal === undefined) return [];
    const record = { by: renewal.by, describedAs: actor, at, decision: 'approve', reason: renewal.glass } as const;
    return [{ record, key: META_KEYS.renewalApprover(run.id, renewal.by, at) }];
  });
  return [...renewals.toReversed(), ...(scope === 'renewed' ? [] : original)];
}

/**
 * Whether a timeline entry voids earlier approvals to continue a paused run. Starting or resuming the run consumes
 * them. A database restore also voids them, because they may have been consumed after the backup.
 */
function voidsRenewals({ kind, says }: TimelineEntry): boolean {
  return kind === 'run-started' || kind === 'run-resumed' || says?.some(({ code }) => code === 'restored') === true;
}

async function loadApprover(
  { store, chats }: ApproverDeps,
  { record, key }: StoredApproval,
  { trustsRecord }: { readonly trustsRecord: boolean },
): Promise<GivenApproval> {
  const text = store.getMeta(key);
  if (text === null) return { record, person: null };
  // Throw if the stored approver is corrupt, so that no run starts on an approval whose approver is unknown.
  const person = PERSON.parse(parseJson(text));
  const groups = (await chats?.get(person.platform)?.groupsOf?.(person.id)) ?? null;
  if (groups !== null) return { record, person: { ...person, groups } };
  if (trustsRecord || person.platform === 'console' || person.groups.length === 0) return { record, person };
  return { record, person: { ...person, groups: [] }, isUnconfirmed: true };
}

/** Finds the approval that this person has already given, from any of their accounts. */
export function findOwnApproval(
  cluster: ClusterConfig,
  person: Person,
  approvals: readonly ApprovalRecord[],
): ApprovalRecord | undefined {
  return approvals.find(({ by }) => isSamePerson(cluster, by, person));
}

/**
 * Returns the identity under which to record an approval. It is the same for all linked accounts, so that a person
 * cannot approve twice. An approval recorded before the accounts were linked keeps its identity, and an invalidated
 * approval does not block a new one.
 */
export function getApproverIdentity(
  cluster: ClusterConfig,
  person: Person,
  valid: ApprovalValidity['counting'],
  invalidated: ApprovalValidity['lapsed'],
): string {
  const identity = getCanonicalPrincipal(cluster, toPrincipal(person));
  const existing = findOwnApproval(cluster, person, valid);
  if (existing !== undefined) return existing.by;
  return invalidated.some(({ record }) => record.by === identity) ? toPrincipal(person) : identity;
}
