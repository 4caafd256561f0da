/** Implements `doctor`: checks each of Lockstep's prerequisites, and gives a next step for every failed check. */
import { findForeignLock } from '../../domain/diagnosis/lock-files.ts';
import { doctorDetailMessage, doctorMessage } from '../../chat/views/doctor.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { DoctorData } from '../../domain/json-output.ts';
import { MEMBER_COMMANDS } from '../../lxd/member-commands.ts';
import type { MemberObservation, Reachability } from '../../domain/observation/observation.ts';
import {
  formatClockSkewHint,
  formatLockedHint,
  formatMissingCommandsHint,
  formatInvalidLockFileHint,
  formatSnapMissingHint,
  formatSnapStoreBlockedHint,
  formatConnectivityHint,
} from '../../messages/answers/doctor.ts';
import { visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps, DoctorCheck } from '../context/deps.ts';

/** `doctor` warns if a member's clock is off by this much, because log timestamps become hard to compare. */
const CLOCK_WARN_MS = 5_000;
const CLOCK_FAIL_MS = 60_000;

export async function doctor(ctx: CommandContext): Promise<void> {
  const data = await runDoctorChecks(ctx.deps, visibleClusters(ctx.person, ctx.deps.clusters));
  const root = await ctx.post({ message: doctorMessage(data), data });
  const problemCount = data.checks.filter(({ state }) => state !== 'ok').length;
  if (problemCount > 0) await ctx.post({ message: doctorDetailMessage(data), data: null }, ctx.address.thread ?? root);
}

export async function runDoctorChecks(
  deps: Pick<AppDeps, 'localChecks' | 'prober'>,
  clusters: readonly ClusterConfig[],
): Promise<DoctorData> {
  const [local, ...members] = await Promise.all([
    deps.localChecks(),
    ...clusters.map(async (cluster) => {
      const observation = await deps.prober.probe(cluster);
      return observation.members.flatMap((member) => checkMember(cluster, member));
    }),
  ]);
  return { kind: 'doctor', checks: [...local, ...members.flat()] };
}

function checkMember(cluster: ClusterConfig, member: MemberObservation): readonly DoctorCheck[] {
  const target = `${cluster.name}/${member.member}`;
  const check = (id: string, next: string | null, state: 'ok' | 'warn' | 'fail'): DoctorCheck => ({
    id,
    target,
    state,
    next,
  });
  const failure = findConnectionFailure(cluster, member);
  if (failure !== null) {
    const passed = ['reachable', 'host-key', 'login', 'sudo'].slice(0, failure.passedChecks);
    return [...passed.map((id) => check(id, null, 'ok')), check(failure.id, failure.next, 'fail')];
  }
  return [
    ...['reachable', 'host-key', 'login', 'sudo'].map((id) => check(id, null, 'ok')),
    lxdCheck(member, target),
    ...commandsCheck(member, target),
    clockCheck(member, target),
    lockCheck(member, target),
    ...snapStoreCheck(member, target),
  ];
}

interface ConnectionFailure {
  readonly id: string;
  /** How many of the four connection checks (reachable, host key, login, sudo) passed before the failure. */
  readonly passedChecks: number;
  readonly next: string;
}

const CONNECTION_FAILURES: Readonly<
  Record<Exclude<Reachability['kind'], 'answered'>, Omit<ConnectionFailure, 'next'>>
> = {
  // These two failures occur after the probe script was sent, so the SSH login succeeded.
  'timed-out': { id: 'answer', passedChecks: 3 },
  lost: { id: 'answer', passedChecks: 3 },
  unreachable: { id: 'reachable', passedChecks: 0 },
  'host-key-refused': { id: 'host-key', passedChecks: 1 },
  'auth-failed': { id: 'login', passedChecks: 2 },
  'sudo-refused': { id: 'sudo', passedChecks: 3 },
  busy: { id: 'answer', passedChecks: 0 },
  garbled: { id: 'answer', passedChecks: 3 },
};

function findConnectionFailure(cluster: ClusterConfig, member: MemberObservation): ConnectionFailure | null {
  const { reach } = member;
  if (reach.kind === 'answered') return null;
  return { ...CONNECTION_FAILURES[reach.kind], next: formatConnectivityHint(cluster, member, reach) };
}

function lxdCheck(member: MemberObservation, target: string): DoctorCheck {
  const install = member.facts?.install ?? null;
  if (install === 'snap') return { id: 'lxd', target, state: 'ok', next: null };
  const next = formatSnapMissingHint(member.member, install === 'not-a-snap' ? install : 'absent');
  return { id: 'lxd', target, state: 'fail', next };
}

/**
 * Checks that a member has the shell commands that Lockstep's scripts need. Skipped on a host without LXD, where none
 * of them is run.
 */
function commandsCheck(member: MemberObservation, target: string): readonly DoctorCheck[] {
  const lacks = member.facts?.lacks ?? null;
  if (lacks === null) return [];
  const missing = MEMBER_COMMANDS.filter(({ name }) => lacks.includes(name));
  if (missing.length === 0) return [{ id: 'commands', target, state: 'ok', next: null }];
  const next = formatMissingCommandsHint(member.member, missing);
  return [{ id: 'commands', target, state: missing.some(({ isNeeded }) => isNeeded) ? 'fail' : 'warn', next }];
}

/**
 * Warns if a member has an invalid lock file or is locked by another Lockstep installation, because a run would then be
 * refused.
 */
function lockCheck(member: MemberObservation, target: string): DoctorCheck {
  const lock = member.facts?.marker ?? null;
  const foreignHolder = findForeignLock(lock);
  if (lock?.kind === 'unreadable') return { id: 'marker', target, state: 'warn', next: formatInvalidLockFileHint() };
  if (foreignHolder === null) return { id: 'marker', target, state: 'ok', next: null };
  return { id: 'marker', target, state: 'warn', next: formatLockedHint(foreignHolder) };
}

/** Warns if snap store access is blocked. Returns no check otherwise. */
function snapStoreCheck({ member, facts }: MemberObservation, target: string): readonly DoctorCheck[] {
  const blocked = facts?.storeClosed;
  return blocked === undefined
    ? []
    : [{ id: 'store', target, state: 'warn', next: formatSnapStoreBlockedHint(member, blocked.opensAt) }];
}

function clockCheck(member: MemberObservation, target: string): DoctorCheck {
  const offset = member.facts?.clockOffsetMs ?? null;
  const absoluteOffset = Math.abs(offset ?? CLOCK_WARN_MS);
  if (absoluteOffset < CLOCK_WARN_MS) return { id: 'clock', target, state: 'ok', next: null };
  return {
    id: 'clock',
    target,
    state: absoluteOffset < CLOCK_FAIL_MS ? 'warn' : 'fail',
    next: formatClockSkewHint(offset),
  };
}
