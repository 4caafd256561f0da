/**
 * The step types with their traits and arguments, in the order in which a run may reach them. A step's code and its
 * postcondition check are in `member/steps`.
 */
import { requireRunId, type RunId } from '../domain/common/ids.ts';
import type { StepKind, StepParams } from '../domain/plan/step-kinds.ts';
import { findStepType, type StepMemberInfo, type StepParamsOf, type StepTraits } from '../domain/plan/step-type.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import { type CallArguments, formatBoundedInt, formatPersonWord, formatWaitSeconds } from './call.ts';
import { encodeMemberName, formatRevisionOrVersion, requireRevision } from './snap-arguments.ts';
import { formatHealingThreshold, formatLifetime, requireLiveUpdates, requirePatchUpdate } from './step-sql.ts';
import {
  estimateDatabaseReadMs,
  polledTimeoutMs,
  settingTimeoutMs,
  shortTimeoutMs,
  waitTimeoutMs,
} from './timeouts.ts';

/** What Lockstep knows about a step type. Its code is in the file of the same name in `member/steps`. */
export interface StepType<Params extends StepParams = StepParams> extends StepTraits<Params> {
  /**
   * Builds the arguments for the step's file in `member/steps`. The same params must always give the same arguments,
   * because the approval is bound to them. Throws on params that no planner should produce.
   */
  buildArguments(params: Params): CallArguments;
  /**
   * A successful postcondition check can be trusted before the step's timeout expires, because the rest of the step
   * changes nothing. Never set this on stop steps: a late stop could kill a daemon that a later stage has started.
   */
  readonly trustsEarlyCheck?: true;
  /**
   * Sending the step again joins the work of the first attempt, so a `not-done` check result can be acted on without
   * waiting for the timeout.
   */
  readonly joinsPreviousAttempt?: true;
  /**
   * Set if the step's work outlasts its call, which then reports `waiting`. The engine repeats the postcondition check
   * for up to this many seconds, even while the member is unreachable. The check may also report that the step failed.
   */
  pollLimitS?(params: Params): number;
  /** The host is down during the step, so its lock cannot be renewed until the step has ended. */
  readonly interruptsHost?: true;
  /** The files that the step leaves on a member contain the run ID, so they prove that this run executed the step. */
  readonly leavesRunArtifacts?: true;
  /** The step is sent even if another installation has locked the member in the meantime. */
  readonly bypassesLock?: true;
  /**
   * The cause of a failure may be temporary. The run pauses for an operator instead of failing, and its approval stays
   * valid.
   */
  readonly mayFailTransiently?: true;
  /**
   * The `reason` that this waiting step reports when it gives up early on evidence that may be misleading. The engine
   * may then repeat the wait.
   */
  readonly earlyExitReason?: string;
}

/** Extra time for the snap store request. snapd gives up on an unreachable snap store after 30 s. */
const STORE_TIMEOUT_MS = 60_000;
/** Extra time to hash the staged snap file (120 MB) on a slow disk. */
const HASH_TIMEOUT_MS = 60_000;
const SNAPD_REQUEST_MS = 30_000;
/** Extra time for the snapd requests before and after `tidy-upgrade` waits for a snapd change to finish. */
const SNAPD_CLEANUP_MS = 180_000;
/** Time for the last request to a restarted snapd. */
const SNAPD_MARGIN_S = 20;
/** How long `check-refreshed` waits for LXD to respond. */
const RESPONSE_TIMEOUT_S = 60;
const KILL_TIMEOUT_MS = 120_000;
/** Time for the checks before the signal, and for a killed daemon to disappear. */
const RELOAD_MARGIN_S = 30;
/** Each step of a quorum recovery verifies, archives or unpacks the database several times. */
const DATABASE_PASSES = 3;
/** Such a step also runs up to five snap commands, which start slowly on a busy host. */
const LXD_COMMANDS_MS = 25_000;
/** The network between Lockstep and the members is assumed to be this many times slower than their disks. */
const NETWORK_SLOWDOWN = 10;
/** For the certificate's files. Includes the wait for an earlier attempt. */
const FILES_WAIT_S = 45;
/** LXD updates the certificate on the members one after the other before it responds. */
const UPDATE_WAIT_S = 180;
/** Extra time for a round of API requests that starts just before the step's wait ends. */
const LAST_ROUND_MS = 60_000;
/** The member gives each Ceph command 15 s, and no step or round of waiting has more than four. */
const CEPH_COMMANDS_S = 60;
/** The member gives each of the two OVN databases 10 s. */
const OVN_COMMANDS_S = 20;
/** Allows for one restart of LXD, after which the settle time starts again. */
const SETTLE_SLACK_S = 300;
/** `delete-pending-row` makes six requests of up to 13 s each. */
const PENDING_ROW_TIMEOUT_MS = 90_000;
/** The last attempt of `remove-raft-entry` can begin just before its wait ends, and makes three requests. */
const LAST_ATTEMPT_MS = 30_000;
/** Allows for two minutes of waiting for dpkg's lock, for hashing the staged files, or for fetching the package lists. */
const UPDATES_TIMEOUT_MS = 240_000;
/** For listing the instances before a site check, and for killing one that ignores its time limit. */
const SITE_CHECK_MARGIN_S = 180;

const MAX_SETTLE_S = 3600;
const MAX_ROW_ID = 999_999_999;
const MAX_SCHEMA = 9999;
const SHA256 = /^[0-9a-f]{64}$/;
const CHANNEL = /^[a-z0-9][a-z0-9./-]{0,60}$/;
const BOOT_ID = /^[0-9a-f-]{36}$/;

const POLLED = { timeoutMs: polledTimeoutMs, pollLimitS: ({ waitS }: { readonly waitS: number }) => waitS };

export const STEP_TYPES: { readonly [K in StepKind]: StepType<StepParamsOf<K>> } = {
  /** Sets `cluster.healing_threshold` to 0 for the duration of the run. */
  'healing-off': {
    effect: 'idempotent',
    timeoutMs: settingTimeoutMs,
    trustsEarlyCheck: true,
    buildArguments: ({ thresholdS }) => ({ threshold: formatHealingThreshold(thresholdS) }),
  },
  /** Ends a snapd change that is stuck because LXD waits for other members. */
  'end-change': {
    effect: 'idempotent',
    timeoutMs: waitTimeoutMs,
    buildArguments: ({ revision, waitS }) => {
      requireRevision(revision);
      return { wait: formatWaitSeconds(waitS) };
    },
  },
  /** Checks whether snapd would accept a revision change. */
  'ask-snapd': {
    effect: 'read',
    timeoutMs: (params) => waitTimeoutMs(params) + STORE_TIMEOUT_MS,
    /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
    mayFailTransiently: true,
    buildArguments: buildRevisionArguments,
  },
  /** Holds refreshes of the LXD snap. An existing hold is left unchanged. */
  'hold-refreshes': {
    effect: 'idempotent',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
    buildArguments: () => ({}),
  },
  /** Refreshes the snap to another revision while instances keep running. */
  refresh: {
    effect: 'idempotent',
    timeoutMs: waitTimeoutMs,
    startsDaemon: true,
    /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
    joinsPreviousAttempt: true,
    buildArguments: buildRevisionArguments,
  },
  /** Checks that the staged file is the approved one, and that snapd would accept it. */
  'check-staged': {
    effect: 'read',
    timeoutMs: (params) => waitTimeoutMs(params) + HASH_TIMEOUT_MS,
    /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
    mayFailTransiently: true,
    buildArguments: ({ revision, sha256, waitS }) => ({
      revision: formatRevisionOrVersion(revision),
      sha256: requireSha256(sha256),
      wait: formatWaitSeconds(waitS),
    }),
  },
  /** Saves a member's settings and prepares it for an upgrade, before any member changes version. */
  'prepare-upgrade': {
    effect: 'idempotent',
    /** Allows for several snapd requests on a busy host, and possibly for copying the current snap file (120 MB). */
    timeoutMs: () => 240_000,
    trustsEarlyCheck: true,
    buildArguments: (params) => ({
      revision: formatRevisionOrVersion(params.revision),
      member: encodeMemberName(params.member),
      channel: requireValidChannel(params) || undefined,
    }),
  },
  /** Installs the staged file over the installed snap while instances keep running. */
  'install-staged': {
    effect: 'idempotent',
    timeoutMs: waitTimeoutMs,
    startsDaemon: true,
    /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
    joinsPreviousAttempt: true,
    buildArguments: ({ revision, waitS, settles }) => ({
      revision: formatRevisionOrVersion(revision),
      wait: formatWaitSeconds(waitS),
      settles: settles === true ? 'yes' : undefined,
    }),
  },
  /** Verifies that the new LXD stays up. */
  'check-upgraded': {
    effect: 'read',
    timeoutMs: (params) => waitTimeoutMs(params) + SNAPD_REQUEST_MS,
    buildArguments: buildUpgradeArguments,
  },
  /** Verifies that the target revision is installed, snapd is idle, and LXD is not online. */
  'check-refreshed': {
    effect: 'read',
    timeoutMs: () => shortTimeoutMs() + RESPONSE_TIMEOUT_S * 1000,
    /**
     * The step is planned only if the recorded API extension counts are higher than the new release supports, so LXD
     * exits on every start until they are corrected.
     */
    proves: 'crash-looping',
    buildArguments: ({ revision }) => ({ revision: requireRevision(revision) }),
  },
  /** Stops an online LXD with SIGTERM, without stopping its instances. */
  'stop-serving': {
    effect: 'idempotent',
    timeoutMs: waitTimeoutMs,
    proves: 'stopped',
    buildArguments: buildWaitArgument,
  },
  /** Stops an LXD that is not ready with SIGKILL, without stopping its instances. */
  'stop-not-ready': {
    effect: 'idempotent',
    timeoutMs: (params, member) => (member.phase === 'stopped' ? shortTimeoutMs() : KILL_TIMEOUT_MS),
    proves: 'stopped',
    buildArguments: ({ isLeaderless }) => ({ leaderless: isLeaderless ? 'yes' : undefined }),
  },
  /** Runs `snap stop lxd`, which also shuts down the instances. */
  'stop-plain': {
    effect: 'idempotent',
    timeoutMs: waitTimeoutMs,
    proves: 'stopped',
    buildArguments: buildWaitArgument,
  },
  /** Archives the database directory into the run's backup directory. */
  'back-up': {
    effect: 'idempotent',
    changesNothing: true,
    timeoutMs: getBackupTimeoutMs,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
    buildArguments: ({ run, consistent }) => ({ run: requireRunId(run), consistent: consistent ? 'yes' : undefined }),
  },
  /** Corrects the recorded API extension counts with SQL on the live database of an online member. */
  'run-sql': {
    effect: 'once',
    timeoutMs: ({ statements }) => waitTimeoutMs({ waitS: Math.max(...statements.map(({ lifetimeS }) => lifetimeS)) }),
    trustsEarlyCheck: true,
    buildArguments: buildSqlArguments,
  },
  /** Writes `patch.global.sql`, which LXD runs on its next start. */
  'write-patch': {
    effect: 'once',
    /**
     * Includes time to verify the hash of the run's database backup, which the step does before it writes the patch.
     */
    timeoutMs: (_params, member) =>
      Math.max(shortTimeoutMs(), Math.round(shortTimeoutMs() / 2 + estimateDatabaseReadMs(member))),
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
    buildArguments: buildPatchArguments,
  },
  /** Discards a stopped member's copy of the cluster database. */
  'reset-database': {
    effect: 'once',
    // Most of the time goes into verifying the backup.
    timeoutMs: getBackupTimeoutMs,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
    buildArguments: buildRunArgument,
  },
  /** This step and the next three change the database files of a stopped survivor in a quorum recovery. */
  'rewrite-raft': {
    effect: 'once',
    timeoutMs: (params, member) => getFileTimeoutMs(params, member) + LXD_COMMANDS_MS,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
    buildArguments: buildLockoutArguments,
  },
  'publish-raft-log': {
    effect: 'idempotent',
    changesNothing: true,
    timeoutMs: getFileTimeoutMs,
    trustsEarlyCheck: true,
    buildArguments: buildRunArgument,
  },
  'replace-raft-log': {
    effect: 'idempotent',
    timeoutMs: (params, member) => getFileTimeoutMs(params, member) + LXD_COMMANDS_MS,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
    buildArguments: buildLockoutArguments,
  },
  'defer-healing': {
    effect: 'idempotent',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
    buildArguments: ({ run, rowIds }) => ({
      run: requireRunId(run),
      rows: rowIds.map(formatRowId),
    }),
  },
  /** Starts LXD and its sockets, on all members in parallel. */
  start: {
    effect: 'idempotent',
    timeoutMs: shortTimeoutMs,
    startsDaemon: true,
    trustsEarlyCheck: true,
    buildArguments: () => ({}),
  },
  /** Replaces the running LXD daemon with a new one, without stopping instances. */
  reload: {
    effect: 'once',
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + RELOAD_MARGIN_S }),
    startsDaemon: true,
    joinsPreviousAttempt: true,
    buildArguments: ({ run, waitS, kills, isLeaderOnly }) => ({
      run,
      wait: formatBoundedInt(waitS, 1, 7200),
      kill: kills ? 'yes' : undefined,
      leader: isLeaderOnly ? 'yes' : undefined,
    }),
  },
  /** Restarts snapd and waits for it to respond. */
  'restart-snapd': {
    effect: 'idempotent',
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + SNAPD_MARGIN_S }),
    joinsPreviousAttempt: true,
    buildArguments: ({ run, waitS }) => ({ run, wait: formatBoundedInt(waitS, 1, 7200) }),
  },
  /** Copies a file from another member. The engine relays the content before it sends the step's call. */
  'receive-file': {
    effect: 'idempotent',
    changesNothing: true,
    timeoutMs: ({ file }, member) =>
      scaleWithDatabase(member, file === 'database' ? NETWORK_SLOWDOWN : 0, 120_000, 1_800_000),
    joinsPreviousAttempt: true,
    mayFailTransiently: true,
    buildArguments: ({ run, file, from }) => ({ run: requireRunId(run), file, from: formatPersonWord(from) }),
  },
  /** The steps that replace the cluster certificate. A repeated one waits on the member for the attempt before it. */
  'stage-certificate': {
    effect: 'idempotent',
    changesNothing: true,
    timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
    joinsPreviousAttempt: true,
    buildArguments: ({ run, origin, fingerprint }) => ({
      run: requireRunId(run),
      origin,
      fingerprint: fingerprint ?? undefined,
    }),
  },
  'prepare-certificate': {
    effect: 'idempotent',
    changesNothing: true,
    timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
    joinsPreviousAttempt: true,
    buildArguments: buildReplacementArguments,
  },
  'update-certificate': {
    effect: 'idempotent',
    timeoutMs: () => waitTimeoutMs({ waitS: UPDATE_WAIT_S }),
    joinsPreviousAttempt: true,
    buildArguments: buildReplacementArguments,
  },
  'install-certificate': {
    effect: 'idempotent',
    timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
    joinsPreviousAttempt: true,
    buildArguments: buildReplacementArguments,
  },
  'await-certificate': {
    effect: 'read',
    ...POLLED,
    isReverified: true,
    buildArguments: buildRunArgument,
  },
  /** Waits until LXD has consumed `patch.global.sql`. */
  'await-patch-consumed': {
    effect: 'read',
    timeoutMs: waitTimeoutMs,
    isReverified: true,
    buildArguments: buildWaitArgument,
  },
  /** Waits until LXD reports that it is ready. */
  'await-ready': {
    effect: 'read',
    timeoutMs: waitTimeoutMs,
    proves: 'serving',
    isReverified: true,
    earlyExitReason: 'still-behind',
    buildArguments: ({ waitS, timed }) => ({
      wait: formatWaitSeconds(waitS),
      timed: timed === true ? 'yes' : undefined,
    }),
  },
  /** Verifies that storage pools and networks came up after an upgrade. */
  'check-resources': {
    effect: 'read',
    timeoutMs: (params) => waitTimeoutMs(params) + LAST_ROUND_MS,
    buildArguments: ({ member, waitS }) => ({ member: encodeMemberName(member), wait: formatWaitSeconds(waitS) }),
  },
  /** This step and the next three protect Ceph while a host reboots, and wait for Ceph and OVN afterward. */
  'set-noout': {
    effect: 'idempotent',
    timeoutMs: () => waitTimeoutMs({ waitS: CEPH_COMMANDS_S }),
    trustsEarlyCheck: true,
    mayFailTransiently: true,
    buildArguments: ({ run }) => ({ run }),
  },
  'unset-noout': {
    effect: 'idempotent',
    timeoutMs: () => waitTimeoutMs({ waitS: CEPH_COMMANDS_S }),
    trustsEarlyCheck: true,
    mayFailTransiently: true,
    buildArguments: ({ run }) => ({ run }),
  },
  'await-ceph': {
    effect: 'read',
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + CEPH_COMMANDS_S }),
    mayFailTransiently: true,
    buildArguments: buildWaitArgument,
  },
  'await-ovn': {
    effect: 'read',
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + OVN_COMMANDS_S }),
    mayFailTransiently: true,
    buildArguments: ({ databases, waitS }) => ({
      databases: databases.map((name) => (name === 'northbound' ? 'nb' : 'sb')),
      wait: formatWaitSeconds(waitS),
    }),
  },
  /** This step and the next two install a host's updates. */
  'verify-updates': {
    effect: 'read',
    timeoutMs: () => UPDATES_TIMEOUT_MS,
    buildArguments: ({ sha256 }) => ({ sha256: requireSha256(sha256) }),
  },
  'install-updates': {
    effect: 'once',
    ...POLLED,
    timeoutMs: () => UPDATES_TIMEOUT_MS,
    mayFailTransiently: true,
    buildArguments: ({ run, sha256 }) => ({ run: requireRunId(run), sha256: requireSha256(sha256) }),
  },
  'tidy-updates': {
    effect: 'idempotent',
    changesNothing: true,
    timeoutMs: () => UPDATES_TIMEOUT_MS,
    trustsEarlyCheck: true,
    joinsPreviousAttempt: true,
    buildArguments: () => ({}),
  },
  /** Calls a site's own check before the member's instances stop, or after they are back. */
  'site-check': {
    effect: 'once',
    timeoutMs: polledTimeoutMs,
    pollLimitS: ({ waitS }) => waitS + SITE_CHECK_MARGIN_S,
    mayFailTransiently: true,
    buildArguments: ({ run, name, waitS }) => ({ run: requireRunId(run), name, limit: formatWaitSeconds(waitS) }),
  },
  /** Evacuates the member on which it runs. */
  evacuate: {
    effect: 'once',
    ...POLLED,
    buildArguments: ({ run, stops }) => ({ run: requireRunId(run), stop: stops }),
  },
  /** Reboots an evacuated host, and is done when the host has a new boot ID. */
  reboot: {
    effect: 'once',
    ...POLLED,
    interruptsHost: true,
    buildArguments({ run, bootId }) {
      if (bootId !== undefined && !BOOT_ID.test(bootId)) throw new Error('invalid boot ID');
      return { run: requireRunId(run), boot: bootId };
    },
  },
  /** Waits after a reboot until LXD, its storage pools and its networks are available. */
  'await-online': {
    effect: 'read',
    proves: 'serving',
    ...POLLED,
    buildArguments: ({ run, revision, ifMoved }) => ({
      run: requireRunId(run),
      revision: formatRevisionOrVersion(revision),
      'if-moved': ifMoved && 'yes',
    }),
  },
  /** Waits until a member can forward requests to another member. */
  'await-peer': {
    effect: 'read',
    ...POLLED,
    isReverified: true,
    buildArguments: ({ peer, ifMoved }) => ({ member: encodeMemberName(peer), 'if-moved': ifMoved && 'yes' }),
  },
  /** Restores the member on which it runs after an evacuation. */
  restore: {
    effect: 'once',
    ...POLLED,
    buildArguments: ({ run, isInService }) => ({ run: requireRunId(run), 'in-service': isInService && 'yes' }),
  },
  /** Waits for the settle time after a restore, and checks that the member's instances still run. */
  settle: {
    effect: 'read',
    timeoutMs: polledTimeoutMs,
    pollLimitS: ({ settleS }) => 2 * settleS + SETTLE_SLACK_S,
    buildArguments: ({ run, settleS }) => ({
      run: requireRunId(run),
      seconds: formatBoundedInt(settleS, 1, MAX_SETTLE_S),
    }),
  },
  /** This step and the next print readings of the instances, which `engine/execution/compare-instances.ts` judges. */
  'record-instances': {
    effect: 'read',
    timeoutMs: getReadingsTimeoutMs,
    mayFailTransiently: true,
    buildArguments: () => ({}),
  },
  'compare-instances': {
    effect: 'read',
    timeoutMs: getReadingsTimeoutMs,
    buildArguments: () => ({}),
  },
  /** This step and the next three remove a dead member from the cluster. */
  'dump-database': {
    effect: 'idempotent',
    changesNothing: true,
    timeoutMs: (_params, member) => scaleWithDatabase(member, 1, 60_000, 600_000),
    trustsEarlyCheck: true,
    joinsPreviousAttempt: true,
    leavesRunArtifacts: true,
    buildArguments: buildRunArgument,
  },
  'rescue-instances': {
    effect: 'once',
    ...POLLED,
    buildArguments: ({ run, rowId, instances, start, withBackups, host }) => ({
      run: requireRunId(run),
      node: formatRowId(rowId),
      instances: instances.map(formatRowId),
      start: start.map(formatRowId),
      backups: withBackups.map(formatRowId),
      ...(host === undefined ? {} : { host }),
    }),
  },
  'remove-member': {
    effect: 'once',
    ...POLLED,
    buildArguments: ({ run, rowId, recordsSha256 }) => ({
      run: requireRunId(run),
      node: formatRowId(rowId),
      records: recordsSha256,
    }),
  },
  'delete-pending-row': {
    effect: 'idempotent',
    timeoutMs: () => PENDING_ROW_TIMEOUT_MS,
    buildArguments: ({ run, rowId }) => ({ run: requireRunId(run), node: formatRowId(rowId) }),
  },
  'remove-raft-entry': {
    effect: 'idempotent',
    timeoutMs: (params) => waitTimeoutMs(params) + LAST_ATTEMPT_MS,
    joinsPreviousAttempt: true,
    mayFailTransiently: true,
    buildArguments: ({ address, waitS }) => ({
      address: address.replace('[', '%5B').replace(']', '%5D'),
      wait: formatWaitSeconds(waitS),
    }),
  },
  /** Removes the run's own patch file and verifies that no patch file remains. */
  'remove-patch': {
    effect: 'idempotent',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
    /**
     * Sent even if another installation has locked the member, because this run's patch file must not take effect while
     * that installation works there.
     */
    bypassesLock: true,
    buildArguments: buildRunArgument,
  },
  /** Releases the refresh hold if Lockstep placed it. Any other hold is kept. */
  'release-hold': {
    effect: 'idempotent',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
    buildArguments: () => ({}),
  },
  /** Holds refreshes of the LXD snap or releases the hold, at an operator's request. */
  'set-hold': {
    effect: 'idempotent',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
    buildArguments: ({ isHeld, replaces, also }) => ({
      held: isHeld ? 'yes' : 'no',
      replace: replaces ? 'yes' : undefined,
      also,
    }),
  },
  /** Restores `cluster.healing_threshold` to its value from before the run. */
  'healing-back': {
    effect: 'idempotent',
    timeoutMs: settingTimeoutMs,
    trustsEarlyCheck: true,
    buildArguments: ({ thresholdS }) => ({ threshold: formatHealingThreshold(thresholdS) }),
  },
  /** Restores the settings that an upgrade changed, whether the upgrade finished or not. */
  'tidy-upgrade': {
    effect: 'idempotent',
    timeoutMs: (params) => waitTimeoutMs(params) + SNAPD_CLEANUP_MS,
    /**
     * Attempts are serialized by `flock` on the staging directory. The first attempt removes the directory, so a second
     * one has nothing to do.
     */
    joinsPreviousAttempt: true,
    buildArguments: buildUpgradeArguments,
  },
};

/** Returns how long the engine polls the step's check, or null if the step is not polled. */
export function findPollLimitMs(step: PlanStep): number | null {
  const stepType: StepType | undefined = findStepType(STEP_TYPES, step);
  const limitS = stepType?.pollLimitS?.(step.call);
  return limitS === undefined ? null : limitS * 1000;
}

/** Returns `minMs` plus the time to read the member's database `passes` times, but at most `maxMs`. */
function scaleWithDatabase(member: StepMemberInfo, passes: number, minMs: number, maxMs: number): number {
  return Math.min(Math.round(minMs + estimateDatabaseReadMs(member) * passes), maxMs);
}

/** Lockstep repeats the call for `waitS`. The run's lease is derived from the timeout, so that covers the whole wait. */
function getReadingsTimeoutMs({ waitS }: { readonly waitS: number }): number {
  return waitS * 1000 + polledTimeoutMs();
}

function getBackupTimeoutMs(_params: unknown, member: StepMemberInfo): number {
  return scaleWithDatabase(member, 1, 30_000, 600_000);
}

function getFileTimeoutMs(_params: unknown, member: StepMemberInfo): number {
  return scaleWithDatabase(member, DATABASE_PASSES, 30_000, 1_800_000);
}

function buildRunArgument({ run }: { readonly run: RunId }): CallArguments {
  return { run: requireRunId(run) };
}

function buildWaitArgument({ waitS }: { readonly waitS: number }): CallArguments {
  return { wait: formatWaitSeconds(waitS) };
}

function buildRevisionArguments({ revision, waitS }: Omit<StepParamsOf<'refresh'>, 'kind'>): CallArguments {
  return { revision: requireRevision(revision), wait: formatWaitSeconds(waitS) };
}

function buildUpgradeArguments({ revision, waitS }: Omit<StepParamsOf<'tidy-upgrade'>, 'kind'>): CallArguments {
  return { revision: formatRevisionOrVersion(revision), wait: formatWaitSeconds(waitS) };
}

function buildSqlArguments({ run, statements }: StepParamsOf<'run-sql'>): CallArguments {
  const updates = requireLiveUpdates(statements).map(
    ({ target, schema, rows, old }) => `${target}:${schema}:${rows}:${old}`,
  );
  return { run: requireRunId(run), updates: updates.join('/'), lifetime: formatLifetime(statements) };
}

function buildPatchArguments({ run, patch }: StepParamsOf<'write-patch'>): CallArguments {
  return {
    run: requireRunId(run),
    ...requirePatchUpdate(patch),
    'may-raise': patch.mayRaise === true ? 'yes' : undefined,
    lifetime: formatLifetime([patch]),
    healing: patch.healingS === undefined ? undefined : formatHealingThreshold(patch.healingS),
  };
}

function buildLockoutArguments({ run, lockout }: StepParamsOf<'rewrite-raft' | 'replace-raft-log'>): CallArguments {
  if (lockout === undefined) return buildRunArgument({ run });
  return {
    ...buildRunArgument({ run }),
    rows: lockout.rowIds.map(formatRowId),
    trust: lockout.certificates,
    schema: formatBoundedInt(lockout.schema, 1, MAX_SCHEMA),
  };
}

function buildReplacementArguments({
  run,
  previous,
}: Omit<StepParamsOf<'install-certificate'>, 'kind'>): CallArguments {
  return { run: requireRunId(run), previous: previous ?? 'none' };
}

function requireValidChannel({ channel = '' }: StepParamsOf<'prepare-upgrade'>): string {
  if (channel !== '' && !CHANNEL.test(channel)) throw new Error('invalid snap channel');
  return channel;
}

function requireSha256(hash: string): string {
  if (!SHA256.test(hash)) throw new Error('invalid SHA-256 hash');
  return hash;
}

function formatRowId(id: number): string {
  return formatBoundedInt(id, 1, MAX_ROW_ID);
}
