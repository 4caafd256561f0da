/**
 * A run's approvals, judged by the roles of this moment. The approver's account and groups are stored with each approval, so that this is
 * possible later. Approvals to continue a paused run are timeline entries.
 */
import { z } from 'zod';
import { type Person, principalOf } from '../../domain/policy/person.ts';
import type { ApprovalScope, ApprovalStatus } from '../../domain/run/admission.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { ApprovalRecord, Run } from '../../domain/run/run.ts';
import { approvalStatusOf, standingOf, type Given, type Standing } from '../../domain/policy/approval-validity.ts';
import type { AppDeps } from '../context/deps.ts';
import { findCluster } from '../context/clusters.ts';
import { parseJson } from '../../domain/common/json.ts';
import { PLATFORM } from '../context/stored.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { identityOf } from '../../domain/policy/policy.ts';

type Needed = Pick<AppDeps, 'store' | 'clusters' | 'clock'> & Partial<Pick<AppDeps, 'chats'>>;

const PERSON = z.object({
  platform: PLATFORM,
  id: z.string(),
  displayName: z.string(),
  groups: z.array(z.string()),
  osUser: z.string().nullable(),
  isGuest: z.literal(true).exactOptional(),
});

interface Stored {
  readonly record: ApprovalRecord;
  /** Where its approver is stored. */
  readonly key: string;
}

/** The approver, to be stored in the same commit as an approval of the plan. */
export function giverMeta(run: Run, by: string, person: Person): { readonly key: string; readonly value: string } {
  return { key: keyOf(run, by), value: JSON.stringify(person) };
}

/** Call it before the entry is appended. The key includes the entry's time, so it replaces no other approver. */
export async function saveRenewalGiver(
  { store }: Needed,
  run: Run,
  { by, at }: ApprovalRecord,
  person: Person,
): Promise<void> {
  await store.setMeta(renewalKeyOf(run, by, at), JSON.stringify(person));
}

/** Without `chats` the recorded groups apply: for a card, which is drawn again and again. */
export async function findStanding(deps: Needed, run: Run, scope: ApprovalScope = 'all'): Promise<Standing> {
  const cluster = findCluster(deps, run.cluster);
  if (cluster === undefined) return { counting: [], lapsed: [] };
  const now = deps.clock.nowMs();
  const isRecent = ({ at }: ApprovalRecord): boolean => at <= now && now - at < cluster.approvals.expiresMs;
  const stored = await listApprovals(deps, run, scope);
  const given = stored
    .filter(({ record }) => scope !== 'renewed' || isRecent(record))
    .map((one) => judge(deps, one, { trustsRecord: scope === 'all' || isRecent(one.record) }));
  return standingOf(cluster, run, await Promise.all(given));
}

export async function checkApprovals(deps: Needed, run: Run, scope: ApprovalScope): Promise<ApprovalStatus> {
  const cluster = findCluster(deps, run.cluster);
  if (cluster === undefined) return { shortfall: { lapsed: [], counting: 0, required: 1 }, isBreakGlass: false };
  return approvalStatusOf(cluster, await findStanding(deps, run, scope));
}

/** Renewals come newest first, so that a person's later break-glass approval is the one that counts. */
async function listApprovals({ store }: Needed, run: Run, scope: ApprovalScope): Promise<readonly Stored[]> {
  const original = run.approvals.map((record) => ({ record, key: keyOf(run, record.by) }));
  if (run.startedAt === null) return scope === 'renewed' ? [] : original;
  const entries = await store.listTimeline({ run: run.id });
  const first = scope === 'renewed' ? entries.findLastIndex(voidsRenewals) + 1 : 0;
  const renewals = entries.slice(first).flatMap(({ says, actor, happenedAt: at }): readonly Stored[] => {
    const renewal = says?.find((one) => one.code === 'reapproved');
    if (renewal === undefined) return [];
    const record = { by: renewal.by, describedAs: actor, at, decision: 'approve', reason: renewal.glass } as const;
    return [{ record, key: renewalKeyOf(run, renewal.by, at) }];
  });
  return [...renewals.toReversed(), ...(scope === 'renewed' ? [] : original)];
}

/** An admission uses them up. After a restore it is unknown whether they were used. */
function voidsRenewals({ kind, says }: TimelineEntry): boolean {
  return kind === 'run-started' || kind === 'run-resumed' || says?.some(({ code }) => code === 'restored') === true;
}

async function judge(
  { store, chats }: Needed,
  { record, key }: Stored,
  { trustsRecord }: { readonly trustsRecord: boolean },
): Promise<Given> {
  const text = await store.getMeta(key);
  if (text === null) return { record, person: null };
  // Damage throws: no run starts on an approval whose approver is unknown.
  const person = PERSON.parse(parseJson(text));
  const chat = chats?.get(person.platform);
  const groups = (await chat?.groupsOf?.(person.id)) ?? null;
  if (groups !== null) return { record, person: { ...person, groups } };
  const cannotBeAsked = person.platform === 'console' || (chat !== undefined && chat.groupsOf === undefined);
  if (trustsRecord || cannotBeAsked || person.groups.length === 0) return { record, person };
  return { record, person: { ...person, groups: [] }, isUnconfirmed: true };
}

function keyOf({ id }: Run, by: string): string {
  return `giver:${id}:${by}`;
}

function renewalKeyOf({ id }: Run, by: string, at: number): string {
  return `renewal-giver:${id}:${by}:${at}`;
}

/**
 * As whom an approval is recorded: the same for all accounts of a person, so that nobody approves twice. One that was recorded before the
 * accounts were linked keeps its name; one that does not count any more is in nobody's way.
 */
export function giverOf(
  cluster: ClusterConfig,
  person: Person,
  counting: Standing['counting'],
  lapsed: Standing['lapsed'],
): string {
  const identity = identityOf(cluster, principalOf(person));
  const own = counting.find(({ by }) => identityOf(cluster, by) === identity);
  if (own !== undefined) return own.by;
  return lapsed.some(({ record }) => record.by === identity) ? principalOf(person) : identity;
}
