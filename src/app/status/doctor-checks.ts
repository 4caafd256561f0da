/** The checks of `doctor`: examines each of Lockstep's prerequisites, and gives a next step for every failed check. */
import { type Diagnosis, runDiagnosisRules } from '../../domain/diagnosis/index.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { MEMBER_COMMANDS } from '../../lxd/member-commands.ts';
import { isSupported, type ClusterObservation, type MemberObservation } from '../../domain/observation/observation.ts';
import {
  AUTOMATIC_REBOOT,
  BLOCKED_CURL_HINT,
  formatClockSkewHint,
  formatInvalidLockFileHint,
  formatMissingCommandsHint,
  formatSnapMissingHint,
  formatSnapStoreBlockedHint,
  UNCHECKED_HINTS,
} from '../../messages/answers/doctor.ts';
import {
  describeMemberMismatch,
  describeStandaloneMembers,
  describeUnreadMemberList,
} from '../../messages/answers/doctor-access.ts';
import { formatLockHolders } from '../../text/lock-holders.ts';
import type { AppDeps, DoctorCheck } from '../context/deps.ts';
import { checkAccess } from './doctor-access.ts';
import { findClusterPackaging, getPackaging } from '../../domain/observation/packaging.ts';
import { formatUntested } from '../../text/packaging.ts';
import { findForeignLock } from '../../domain/cluster/host-state.ts';
import { DOCTOR_CARD } from '../../messages/cards/answers.ts';
import { formatUnchecked } from '../../messages/cards/status.ts';

/** `doctor` warns if a member's clock is off by this much, because log timestamps become hard to compare. */
const CLOCK_WARN_MS = 5_000;
const CLOCK_FAIL_MS = 60_000;

export async function runDoctorChecks(
  deps: Pick<AppDeps, 'localChecks' | 'maintenance' | 'prober' | 'releases'>,
  clusters: readonly ClusterConfig[],
  showProgress: (line: string) => void,
): Promise<readonly DoctorCheck[]> {
  const pending = new Set([DOCTOR_CARD.ownHost(), ...clusters.map(({ name }) => name)]);
  const show = (): void => showProgress(DOCTOR_CARD.checking([...pending]));
  const finish = (name: string): void => {
    if (pending.delete(name) && pending.size > 0) show();
  };
  show();
  const checks = await Promise.all([
    deps.localChecks().finally(() => finish(DOCTOR_CARD.ownHost())),
    ...clusters.map(async (cluster) => {
      const observation = await deps.prober.probe(cluster);
      const reboots = await Promise.all(observation.members.map((host) => checkAutomaticReboot(deps, cluster, host)));
      finish(cluster.name);
      const diagnosis = runDiagnosisRules(observation, deps.releases);
      return [
        ...observation.members.flatMap((member) => checkMember(cluster, member)),
        ...reboots.flat(),
        ...checkMemberList(cluster, observation, diagnosis),
        ...checkSources(cluster, diagnosis),
      ];
    }),
  ]);
  return checks.flat();
}

function checkMember(cluster: ClusterConfig, observed: MemberObservation): readonly DoctorCheck[] {
  const target = `${cluster.name}/${observed.member}`;
  const member = cluster.members.find(({ name }) => name === observed.member);
  if (member === undefined) throw new Error(`the probe reported ${target}, which is not configured`);
  const access = checkAccess({ cluster, member }, observed).map((result) => ({ ...result, target }));
  if (observed.reach.kind !== 'answered') return access;
  return [
    ...access,
    lxdCheck(observed, target),
    ...commandsCheck(observed, target),
    clockCheck(observed, target),
    lockCheck(observed, target),
    ...snapStoreCheck(observed, target),
  ];
}

/** Returns no check for a host without unattended-upgrades. Other checks report a member that cannot be asked. */
async function checkAutomaticReboot(
  { maintenance }: Pick<AppDeps, 'maintenance'>,
  cluster: ClusterConfig,
  { member: name, facts }: MemberObservation,
): Promise<readonly DoctorCheck[]> {
  const member = cluster.members.find((each) => each.name === name);
  if (
    maintenance === undefined ||
    member === undefined ||
    facts?.aptStamp == null ||
    facts.program?.isCurrent === false
  )
    return [];
  const reading = await maintenance.readAutomaticReboot(cluster, member);
  const check = { id: 'automatic-reboot', target: `${cluster.name}/${name}` };
  if (!reading.ok) return [{ ...check, state: 'warn', detail: reading.error, next: AUTOMATIC_REBOOT.unread }];
  if (reading.value === null) return [];
  return [
    reading.value ? { ...check, state: 'fail', ...AUTOMATIC_REBOOT.enabled } : { ...check, state: 'ok', next: null },
  ];
}

/** Compares the configured members with the cluster's own list. Skipped if no member responded. */
function checkMemberList(
  cluster: ClusterConfig,
  observation: ClusterObservation,
  { findings, rows, members }: Diagnosis,
): readonly DoctorCheck[] {
  if (!members.some(({ reachable }) => reachable)) return [];
  const pkg = findClusterPackaging(observation);
  const check = { id: 'members', target: cluster.name };
  const standalone = findings.flatMap((finding) => (finding.kind === 'not-clustered' ? finding.members : []));
  if (standalone.length > 0) return [{ ...check, state: 'fail', ...describeStandaloneMembers(standalone, pkg) }];
  const mismatch = findings.find((finding) => finding.kind === 'inventory-mismatch');
  if (mismatch !== undefined) return [{ ...check, state: 'fail', ...describeMemberMismatch(mismatch, pkg) }];
  // The nodes table on disk dates from LXD's last stop, so it can lack members that raft already knows.
  const isIncomplete =
    rows?.source === 'disk' && observation.members.some(({ facts }) => (facts?.raft?.length ?? 0) > rows.rows.length);
  if (rows === null || isIncomplete) return [{ ...check, state: 'warn', ...describeUnreadMemberList() }];
  return [{ ...check, state: 'ok', next: null }];
}

function checkSources({ name }: ClusterConfig, { unchecked = [] }: Diagnosis): readonly DoctorCheck[] {
  return unchecked.map((one) => ({
    id: one.source,
    target: name,
    state: 'warn',
    detail: formatUnchecked(one),
    next: UNCHECKED_HINTS[one.source],
  }));
}

function lxdCheck(member: MemberObservation, target: string): DoctorCheck {
  const install = member.facts?.install ?? null;
  const pkg = getPackaging(member.facts ?? {});
  if (install !== null && isSupported(install))
    return { id: 'lxd', target, state: pkg.isTested ? 'ok' : 'warn', next: pkg.isTested ? null : formatUntested(pkg) };
  const next = formatSnapMissingHint(member.member, install === 'not-a-snap' ? install : 'absent', pkg);
  return { id: 'lxd', target, state: 'fail', next };
}

/**
 * Checks that a member has the shell commands that Lockstep's scripts need. Skipped on a host without LXD, where none
 * of them is run.
 */
function commandsCheck(member: MemberObservation, target: string): readonly DoctorCheck[] {
  if (member.facts?.isCurlBlocked) return [{ id: 'commands', target, state: 'fail', next: BLOCKED_CURL_HINT }];
  const lacks = member.facts?.lacks ?? null;
  if (lacks === null) return [];
  const missing = MEMBER_COMMANDS.filter(({ name }) => lacks.includes(name));
  if (missing.length === 0) return [{ id: 'commands', target, state: 'ok', next: null }];
  const next = formatMissingCommandsHint(member.member, missing, getPackaging(member.facts ?? {}));
  return [{ id: 'commands', target, state: missing.some(({ isNeeded }) => isNeeded) ? 'fail' : 'warn', next }];
}

/**
 * Warns if a member has an invalid lock file or is locked by another Lockstep installation, because a run would then be
 * refused.
 */
function lockCheck(member: MemberObservation, target: string): DoctorCheck {
  const lock = member.facts?.marker ?? null;
  const foreignHolder = findForeignLock(lock);
  if (lock?.kind === 'unreadable')
    return { id: 'marker', target, state: 'warn', next: formatInvalidLockFileHint(getPackaging(member.facts ?? {})) };
  if (foreignHolder === null) return { id: 'marker', target, state: 'ok', next: null };
  return {
    id: 'marker',
    target,
    state: 'warn',
    next: `Locked by ${formatLockHolders([foreignHolder])}. Finish or abort that run in the installation that owns it, or wait for the lock to expire.`,
  };
}

/** Warns if snap store access is blocked. Returns no check otherwise. */
function snapStoreCheck({ member, facts }: MemberObservation, target: string): readonly DoctorCheck[] {
  const blocked = facts?.storeClosed;
  return blocked === undefined
    ? []
    : [{ id: 'store', target, state: 'warn', next: formatSnapStoreBlockedHint(member, blocked) }];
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
