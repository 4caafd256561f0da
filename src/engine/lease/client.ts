/**
 * Manages a run's lock files on its members. The locks are acquired before the run changes anything, renewed before
 * they could expire, and released when it ends. The TTL is at least 30 minutes and covers the next stage with all its
 * retries, but is capped so that a dead installation does not block others for long.
 *
 * An unreachable member is not a conflict by itself, because another installation would need every member too. A member
 * that reports another owner is a conflict. One that cannot write the lock is left to the caller.
 */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import { redactOutput } from '../../domain/common/redact-secrets.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster-config.ts';
import type { MemberName, RunId } from '../../domain/common/ids.ts';
import type { MemberCall } from '../../domain/plan/member-call.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { Rejection } from '../../domain/timeline/run-details.ts';
import type { LockOwnerArtifacts, PreemptedRun, ArtifactCode } from '../../domain/plan/take-over.ts';
import { buildCall } from '../../lxd/call.ts';
import {
  buildAcquireLockCall,
  buildReadLockCall,
  buildReleaseLockCall,
  buildUpgradeTimerCall,
  MAX_LOCK_TTL_S,
  type TimerAction,
} from '../../lxd/lock.ts';
import { parseStepResult, type StepResult } from '../../lxd/step-result.ts';
import type { Clock, Timers } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';
import { findRejection } from '../rejection.ts';

export interface LeaseRenewal {
  readonly cluster: ClusterConfig;
  /** The members to lock, not including an excluded dead member. */
  readonly members: readonly MemberName[];
  readonly run: RunId;
  /** The requester of the run. */
  readonly by: string;
  /** The maximum duration of the upcoming work, in ms. */
  readonly needMs: number;
}

interface LeaseClaim extends LeaseRenewal {
  /**
   * Returns the ID of `run` if that run belongs to this installation and is known to have ended, in which case its
   * leftover lock can be replaced. Otherwise returns null.
   */
  readonly findEndedRun: (run: string) => RunId | null;
  /** Runs of other installations whose locks an operator decided to preempt. */
  readonly preempts?: readonly PreemptedRun[];
  /**
   * A summary of the run's plan. It is saved next to the lock file, for an installation that may have to take over from
   * this run.
   */
  readonly plan?: Pick<Plan, 'strategy' | 'healingS'>;
}

export interface LeaseHeld {
  readonly kind: 'held';
  /** The earliest expiry among the locks, in ms on Lockstep's clock. */
  readonly until: number;
  /** Members on which an expired or preempted lock of another run was replaced. */
  readonly takenOver: readonly MemberName[];
  /** Members that did not respond. */
  readonly silent: readonly MemberName[];
  /** Members whose disk cannot take the lock, and on which no other run holds one. */
  readonly unwritable?: readonly RunEvent<'not-marked'>[];
}

export interface LeaseRefused {
  readonly kind: 'refused';
  /** Why the lock could not be acquired, such as the owning installation with its run and expiry time. */
  readonly reasons: readonly RunEvent[];
}

export interface LeaseLost {
  readonly kind: 'lost';
  readonly reasons: readonly RunEvent[];
}

export interface LeaseClient {
  /** The ID of this installation, under which it holds locks. */
  readonly installation: string;
  acquire(claim: LeaseClaim): Promise<LeaseHeld | LeaseRefused>;
  /**
   * Extends the run's own unexpired locks and never creates one. `refused` means that a lock file could not be written,
   * but no lock is known to be lost.
   */
  renew(renewal: LeaseRenewal): Promise<LeaseHeld | LeaseRefused | LeaseLost>;
  /** Reads what each locked member reports about the run that holds its lock. Unresponsive members are omitted. */
  readArtifacts(cluster: ClusterConfig): Promise<readonly LockOwnerArtifacts[]>;
  /** Removes the backups of the given runs. Returns the members on which the removal was not confirmed. */
  pruneBackups(
    cluster: ClusterConfig,
    members: readonly MemberName[],
    runs: readonly RunId[],
  ): Promise<readonly MemberName[]>;
  /** Restarts or stops the timers of an upgrade. Returns the members on which that was not confirmed. */
  setTimers(
    cluster: ClusterConfig,
    members: readonly MemberName[],
    run: RunId,
    action: TimerAction,
  ): Promise<readonly MemberName[]>;
  /** Removes the run's lock files. Returns the members on which the removal failed. */
  release(cluster: ClusterConfig, members: readonly MemberName[], run: RunId): Promise<readonly MemberName[]>;
}

export interface LeaseClientDeps {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly installation: string;
}

const MIN_TTL_S = 1_800;
const CALL_TIMEOUT_MS = 20_000;
const PRUNE_TIMEOUT_S = 60;
const MAX_ATTEMPTS = 3;
const RETRY_DELAY_MS = 1_000;

type MemberLockResult =
  | { readonly kind: 'held'; readonly member: MemberName; readonly until: number; readonly how: string }
  | { readonly kind: 'other'; readonly member: MemberName; readonly reason: RunEvent; readonly ended: RunId | null }
  | { readonly kind: 'unwritable'; readonly member: MemberName; readonly reason: RunEvent<'not-marked'> }
  | { readonly kind: 'rejected'; readonly member: MemberName; readonly rejection: Rejection }
  | { readonly kind: 'silent' | 'gone'; readonly member: MemberName };

/** `error` is the last line of the standard error. */
type MemberReply =
  | (StepResult & { readonly error?: string })
  | { readonly kind: 'rejected'; readonly rejection: Rejection };

interface LockMode {
  readonly replaces: RunId | null;
  readonly renewOnly: boolean;
}

export function createLeaseClient(deps: LeaseClientDeps): LeaseClient {
  const { transport, clock, timers, installation } = deps;

  /** Sends an idempotent call to a member, with retries. Returns null if there is no result. */
  async function send(cluster: ClusterConfig, member: Member, call: MemberCall): Promise<MemberReply | null> {
    const target = { cluster: cluster.name, member, ssh: cluster.ssh };
    for (let tries = 1; ; tries += 1) {
      const outcome = await transport.exec(target, { call, timeoutMs: CALL_TIMEOUT_MS + cluster.ssh.timeoutMs });
      const rejection = findRejection(cluster, call.command, outcome);
      if (rejection !== null) return { kind: 'rejected', rejection };
      const result = outcome.kind === 'exited' ? parseStepResult(call.command, outcome.stdout, outcome.code) : null;
      if (result?.kind === 'said' && outcome.kind === 'exited')
        return { ...result, error: findLastLine(outcome.stderr) };
      const isRetriable = outcome.kind === 'lost' || outcome.kind === 'exited' || outcome.kind === 'signalled';
      if (!isRetriable || tries >= MAX_ATTEMPTS) return result;
      await timers.sleep(RETRY_DELAY_MS);
    }
  }

  async function lockMember(
    claim: LeaseClaim,
    member: Member,
    { replaces, renewOnly }: LockMode,
  ): Promise<MemberLockResult> {
    const ttlS = Math.min(MAX_LOCK_TTL_S, Math.max(MIN_TTL_S, Math.ceil((2 * claim.needMs) / 1000)));
    const { run, by, preempts = [], plan } = claim;
    const planned = plan === undefined ? {} : { planned: { strategy: plan.strategy, healingS: plan.healingS ?? null } };
    const call = buildAcquireLockCall({ installation, run, by, ttlS, replaces, renewOnly, preempts, ...planned });
    const reply = await send(claim.cluster, member, call);
    const { name } = member;
    if (reply?.kind === 'rejected') return { ...reply, member: name };
    if (reply?.kind !== 'said') return { kind: 'silent', member: name };
    const { values } = reply;
    const leftMs = (Number(values['until']) - Number(values['now'])) * 1000;
    const until = clock.nowMs() + leftMs;
    if (reply.status === 'done') {
      return Number.isFinite(until)
        ? { kind: 'held', member: name, until, how: values['how'] ?? '' }
        : { kind: 'silent', member: name };
    }
    if (reply.status === 'refused' && values['reason'] === 'marker-gone') return { kind: 'gone', member: name };
    if (reply.status === 'foreign' && values['reason'] === 'held') {
      const isOurs = values['installation'] === installation;
      const ended = isOurs && replaces === null ? claim.findEndedRun(values['run'] ?? '') : null;
      return { kind: 'other', member: name, reason: toLockOwnerEvent(name, values, until), ended };
    }
    if (reply.status === 'foreign')
      return { kind: 'other', member: name, reason: { code: 'no-marker', member: name }, ended: null };
    const why = values['reason'] ?? reply.status;
    const reason = { code: 'not-marked', member: name, why, ...(reply.error && { error: reply.error }) } as const;
    // The member reads the lock before it writes one, but after it has prepared the directory.
    const isFree = why === 'write' || (why === 'folder' && (renewOnly || (await hasNoLock(claim.cluster, member))));
    return isFree ? { kind: 'unwritable', member: name, reason } : { kind: 'other', member: name, reason, ended: null };
  }

  async function hasNoLock(cluster: ClusterConfig, member: Member): Promise<boolean> {
    const reply = await send(cluster, member, buildReadLockCall());
    return reply?.kind === 'said' && reply.status === 'already' && reply.values['there'] === 'no';
  }

  async function lockOrReplace(claim: LeaseClaim, member: Member): Promise<MemberLockResult> {
    const lockResult = await lockMember(claim, member, { replaces: null, renewOnly: false });
    if (lockResult.kind !== 'other' || lockResult.ended === null) return lockResult;
    return lockMember(claim, member, { replaces: lockResult.ended, renewOnly: false });
  }

  /** Sends the call to all given members and returns those on which success was not confirmed. */
  async function sendToAll(
    cluster: ClusterConfig,
    members: readonly MemberName[],
    call: MemberCall,
  ): Promise<readonly MemberName[]> {
    const unconfirmed = await Promise.all(
      selectMembers(cluster, members).map(async (member) => {
        const reply = await send(cluster, member, call);
        const isDone = reply?.kind === 'said' && (reply.status === 'done' || reply.status === 'already');
        return isDone ? [] : [member.name];
      }),
    );
    return unconfirmed.flat();
  }

  return {
    installation,
    pruneBackups: (cluster, members, runs) =>
      sendToAll(cluster, members, buildCall('prune-backups', { runs, timeout: PRUNE_TIMEOUT_S })),
    async acquire(claim) {
      const lockResults = await Promise.all(
        selectMembers(claim.cluster, claim.members).map((one) => lockOrReplace(claim, one)),
      );
      return combineLockResults(lockResults);
    },
    async renew(renewal) {
      const claim = { ...renewal, findEndedRun: () => null };
      const members = selectMembers(claim.cluster, claim.members);
      const lockResults = await Promise.all(
        members.map((one) => lockMember(claim, one, { replaces: null, renewOnly: true })),
      );
      const gone = lockResults.filter(({ kind }) => kind === 'gone').map(({ member }) => member);
      const foreign = lockResults.flatMap((one) =>
        one.kind === 'other' && one.reason.code !== 'not-marked' ? [one.reason] : [],
      );
      const reasons = gone.length === 0 ? foreign : [...foreign, { code: 'marker-gone', members: gone } as const];
      return reasons.length > 0 ? { kind: 'lost', reasons } : combineLockResults(lockResults);
    },
    async readArtifacts(cluster) {
      const reports = await Promise.all(
        cluster.members.map(async (member) => {
          const reply = await send(cluster, member, buildReadLockCall());
          return reply?.kind === 'said' && reply.status === 'done'
            ? [parseArtifacts(member.name, reply.values, clock.nowMs())]
            : [];
        }),
      );
      return reports.flat();
    },
    setTimers: (cluster, members, run, action) =>
      sendToAll(cluster, members, buildUpgradeTimerCall({ installation, run }, action)),
    release: (cluster, members, run) => sendToAll(cluster, members, buildReleaseLockCall({ installation, run })),
  };
}

function combineLockResults(lockResults: readonly MemberLockResult[]): LeaseHeld | LeaseRefused {
  const others = lockResults.filter((one) => one.kind === 'other');
  const reasons = [...others.map(({ reason }) => reason), ...groupRejections(lockResults)];
  if (reasons.length > 0) return { kind: 'refused', reasons };
  const held = lockResults.filter((one) => one.kind === 'held');
  const unwritable = lockResults.filter((one) => one.kind === 'unwritable').map(({ reason }) => reason);
  return {
    kind: 'held',
    until: Math.min(...held.map(({ until }) => until), Number.MAX_SAFE_INTEGER),
    takenOver: held.filter(({ how }) => how === 'taken-over' || how === 'outranked').map(({ member }) => member),
    silent: lockResults.filter(({ kind }) => kind !== 'held' && kind !== 'unwritable').map(({ member }) => member),
    ...(unwritable.length > 0 && { unwritable }),
  };
}

const MAX_ERROR_LENGTH = 200;

function findLastLine(output: Uint8Array): string {
  return (redactOutput(new TextDecoder().decode(output)).trim().split('\n').at(-1) ?? '').slice(-MAX_ERROR_LENGTH);
}

/** Members that rejected the request for the same reason share one event. */
function groupRejections(lockResults: readonly MemberLockResult[]): readonly RunEvent[] {
  const groups = new Map<string, RunEvent<'lock-rejected'>>();
  for (const { member, rejection } of lockResults.filter((one) => one.kind === 'rejected')) {
    const key = canonicalJson(rejection);
    groups.set(key, { code: 'lock-rejected', members: [...(groups.get(key)?.members ?? []), member], rejection });
  }
  return [...groups.values()];
}

function selectMembers({ members }: ClusterConfig, names: readonly MemberName[]): readonly Member[] {
  return members.filter(({ name }) => names.includes(name));
}

const PATCH_ARTIFACTS: Readonly<Record<string, ArtifactCode>> = { unread: 'patch-unread', taken: 'patch-taken' };

function parseArtifacts(member: MemberName, values: Readonly<Record<string, string>>, now: number): LockOwnerArtifacts {
  const { since, planned = 'unknown', healing, backup, patch = '', hold } = values;
  const agoMs = (Number(values['now']) - Number(since)) * 1000;
  const file = PATCH_ARTIFACTS[patch];
  return {
    member,
    since: Number.isFinite(agoMs) ? now - agoMs : null,
    planned: planned === 'unknown' ? null : planned,
    healingS: Number.isFinite(Number(healing)) ? Number(healing) : null,
    found: [
      ...(backup === 'yes' ? (['backup'] as const) : []),
      ...(file === undefined ? [] : [file]),
      ...(hold === 'yes' ? (['hold'] as const) : []),
    ],
  };
}

/**
 * Builds the event that names the owner of a member's lock. Each value is a single token that `acquire-lock` has
 * validated and `parseStepResult` has truncated.
 */
function toLockOwnerEvent(member: MemberName, values: Readonly<Record<string, string>>, until: number): RunEvent {
  const { installation = null, run = null, by = null } = values;
  return { code: 'held-by', member, installation, run, by, until: Number.isFinite(until) ? until : null };
}
