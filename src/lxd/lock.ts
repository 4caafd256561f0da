/** Builds the calls that acquire, release and read the lock on a member (`member/lib/lock-file.sh`), and that set a run's timer. */
import { RUN_ID_PATTERN, type RunId } from '../domain/common/ids.ts';
import { RUN_TYPES, type RunType } from '../domain/common/operation-names.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { buildCall, type CallArguments, formatBoundedInt, formatPersonWord } from './call.ts';

export interface LockOwner {
  /** The installation ID. Must match `[A-Za-z0-9.-]{1,64}`. */
  readonly installation: string;
  readonly run: RunId;
}

export interface LockClaim extends LockOwner {
  /** The requester of the run, shown to anyone whom the lock blocks. Any string is accepted and reduced to one word. */
  readonly by: string;
  /** The lease TTL in seconds, counted on the member's clock. At most 6 hours. */
  readonly ttlS: number;
  /** A run of the same installation that is known to have ended. Its lock may be replaced before it expires. */
  readonly replaces: RunId | null;
  /** Only extend this run's own unexpired lock. If there is none, the member refuses with `marker-gone`. */
  readonly renewOnly?: boolean;
  /**
   * Runs of other installations that an operator decided to take over. Their locks may be replaced before they expire.
   */
  readonly preempts?: readonly LockOwner[];
  /** A summary of the plan, saved on the member for anyone who has to take over from this run. */
  readonly planned?: { readonly strategy: RunType; readonly healingS: number | null };
}

export const MAX_LOCK_TTL_S = 21_600;
const INSTALLATION_PATTERN = /^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$/;
const TIMEOUT_S = 15;

export function buildAcquireLockCall(claim: LockClaim): MemberCall {
  const { by, ttlS, replaces, renewOnly, preempts = [], planned } = claim;
  if (replaces !== null && !RUN_ID_PATTERN.test(replaces)) throw new Error('invalid run ID');
  return buildCall('acquire-lock', {
    ...requireOwner(claim),
    by: formatPersonWord(by),
    ttl: formatBoundedInt(ttlS, 60, MAX_LOCK_TTL_S),
    renew: renewOnly === true ? 'yes' : undefined,
    replaces: replaces ?? undefined,
    preempts: preempts.map(formatLockOwner),
    ...(planned === undefined ? {} : buildPlanArguments(planned)),
    timeout: TIMEOUT_S,
  });
}

export function buildReleaseLockCall(owner: LockOwner): MemberCall {
  return buildCall('release-lock', { ...requireOwner(owner), timeout: TIMEOUT_S });
}

export type TimerAction = 'restart' | 'stop';

export function buildUpgradeTimerCall(owner: LockOwner, action: TimerAction): MemberCall {
  return buildCall('upgrade-timer', { ...requireOwner(owner), action, timeout: TIMEOUT_S });
}

export function buildReadLockCall(): MemberCall {
  return buildCall('read-lock', { timeout: TIMEOUT_S });
}

/** Formats `INSTALLATION:RUN`, the value of a step's `lock` argument. */
export function formatLockOwner(owner: LockOwner): string {
  const { installation, run } = requireOwner(owner);
  return `${installation}:${run}`;
}

function requireOwner({ installation, run }: LockOwner): LockOwner {
  if (!INSTALLATION_PATTERN.test(installation)) throw new Error('invalid installation ID');
  if (!RUN_ID_PATTERN.test(run)) throw new Error('invalid run ID');
  return { installation, run };
}

function buildPlanArguments({ strategy, healingS }: NonNullable<LockClaim['planned']>): CallArguments {
  if (!RUN_TYPES.includes(strategy)) throw new Error('unknown strategy');
  return { strategy, healing: healingS === null ? undefined : formatBoundedInt(healingS, 1, 999_999_999) };
}
