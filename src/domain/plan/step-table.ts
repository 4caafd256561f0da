/**
 * One row for each kind of step, in the order in which a run may reach them. A step's arguments are in `lxd/steps.ts`,
 * and its code and its postcondition check in `lxd/member/steps`.
 */
import type { StepKind } from './step-kinds.ts';
import {
  estimateDatabaseReadMs,
  getBackupTimeoutMs,
  getFileTimeoutMs,
  getReadingsTimeoutMs,
  polledTimeoutMs,
  scaleWithDatabase,
  settingTimeoutMs,
  shortTimeoutMs,
  waitTimeoutMs,
} from './step-timeouts.ts';
import type { StepParamsOf, StepTraits } from './step-type.ts';
import type { PlanStep } from './step.ts';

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

const POLLED = { timeoutMs: polledTimeoutMs, pollLimitS: ({ waitS }: { readonly waitS: number }) => waitS };

export const STEP_TABLE: { readonly [K in StepKind]: StepTraits<StepParamsOf<K>> } = {
  /** Sets `cluster.healing_threshold` to 0 for the duration of the run. */
  'healing-off': {
    group: 'database',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: settingTimeoutMs,
    trustsEarlyCheck: true,
  },
  /** Ends a snapd change that is stuck because LXD waits for other members. */
  'end-change': {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'change-ended',
    disrupts: 'daemon',
    repair: 'version-change',
    stopsDaemon: true,
    startsDaemon: true,
    timeoutMs: waitTimeoutMs,
  },
  /** Checks whether snapd would accept a revision change. */
  'ask-snapd': {
    group: 'snap',
    effect: 'read',
    leaves: null,
    timeoutMs: (params) => waitTimeoutMs(params) + STORE_TIMEOUT_MS,
    /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
    mayFailTransiently: true,
  },
  /** Holds refreshes of the LXD snap. An existing hold is left unchanged. */
  'hold-refreshes': {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
  },
  /** Refreshes the snap to another revision while instances keep running. */
  refresh: {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'installed',
    disrupts: 'daemon',
    repair: 'version-change',
    stopsDaemon: true,
    startsDaemon: true,
    timeoutMs: waitTimeoutMs,
    replacesProcess: true,
    /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
    joinsPreviousAttempt: true,
  },
  /** Checks that the staged file is the approved one, and that snapd would accept it. */
  'check-staged': {
    group: 'snap',
    effect: 'read',
    leaves: null,
    timeoutMs: (params) => waitTimeoutMs(params) + HASH_TIMEOUT_MS,
    /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
    mayFailTransiently: true,
  },
  /** Saves a member's settings and prepares it for an upgrade, before any member changes version. */
  'prepare-upgrade': {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'own-report',
    /** Allows for several snapd requests on a busy host, and possibly for copying the current snap file (120 MB). */
    timeoutMs: () => 240_000,
    trustsEarlyCheck: true,
  },
  /** Installs the staged file over the installed snap while instances keep running. */
  'install-staged': {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'installed',
    disrupts: 'daemon',
    repair: 'version-change',
    stopsDaemon: true,
    startsDaemon: true,
    timeoutMs: waitTimeoutMs,
    replacesProcess: true,
    /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
    joinsPreviousAttempt: true,
  },
  /** Verifies that the new LXD stays up. */
  'check-upgraded': {
    group: 'snap',
    effect: 'read',
    leaves: null,
    timeoutMs: (params) => waitTimeoutMs(params) + SNAPD_REQUEST_MS,
  },
  /** Verifies that the target revision is installed, snapd is idle, and LXD is not online. */
  'check-refreshed': {
    group: 'snap',
    effect: 'read',
    leaves: null,
    timeoutMs: () => shortTimeoutMs() + RESPONSE_TIMEOUT_S * 1000,
    /**
     * The step is planned only if the recorded API extension counts are higher than the new release supports, so LXD
     * exits on every start until they are corrected.
     */
    proves: 'crash-looping',
  },
  /** Stops an online LXD with SIGTERM, without stopping its instances. */
  'stop-serving': {
    group: 'service',
    effect: 'idempotent',
    leaves: 'stopped',
    disrupts: 'daemon',
    stopsDaemon: true,
    timeoutMs: waitTimeoutMs,
    proves: 'stopped',
  },
  /** Stops an LXD that is not ready with SIGKILL, without stopping its instances. */
  'stop-not-ready': {
    group: 'service',
    effect: 'idempotent',
    leaves: 'stopped',
    disrupts: 'daemon',
    stopsDaemon: true,
    sparesOnline: true,
    timeoutMs: (params, member) => (member.phase === 'stopped' ? shortTimeoutMs() : KILL_TIMEOUT_MS),
    proves: 'stopped',
  },
  /** Runs `snap stop lxd`, which also shuts down the instances. */
  'stop-plain': {
    group: 'instances',
    effect: 'idempotent',
    leaves: 'instances-stopped',
    disrupts: 'daemon',
    stopsDaemon: true,
    timeoutMs: waitTimeoutMs,
    proves: 'stopped',
  },
  /** Archives the database directory into the run's backup directory. */
  'back-up': {
    group: 'any',
    effect: 'idempotent',
    leaves: null,
    changesNothing: true,
    timeoutMs: getBackupTimeoutMs,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
  },
  /** Corrects the recorded API extension counts with SQL on the live database of an online member. */
  'run-sql': {
    group: 'database',
    effect: 'once',
    leaves: 'counts',
    repair: 'version-change',
    timeoutMs: ({ statements }) => waitTimeoutMs({ waitS: Math.max(...statements.map(({ lifetimeS }) => lifetimeS)) }),
    trustsEarlyCheck: true,
  },
  /** Writes `patch.global.sql`, which LXD runs on its next start. */
  'write-patch': {
    group: 'database',
    effect: 'once',
    leaves: 'counts',
    repair: 'version-change',
    /**
     * Includes time to verify the hash of the run's database backup, which the step does before it writes the patch.
     */
    timeoutMs: (_params, member) =>
      Math.max(shortTimeoutMs(), Math.round(shortTimeoutMs() / 2 + estimateDatabaseReadMs(member))),
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
  },
  /** Discards a stopped member's copy of the cluster database. */
  'reset-database': {
    group: 'disaster',
    effect: 'once',
    leaves: 'database-discarded',
    // Most of the time goes into verifying the backup.
    timeoutMs: getBackupTimeoutMs,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
  },
  /** This step and the next three change the database files of a stopped survivor in a quorum recovery. */
  'rewrite-raft': {
    group: 'disaster',
    effect: 'once',
    leaves: 'own-report',
    timeoutMs: (params, member) => getFileTimeoutMs(params, member) + LXD_COMMANDS_MS,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
  },
  'publish-raft-log': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'copies',
    changesNothing: true,
    timeoutMs: getFileTimeoutMs,
    trustsEarlyCheck: true,
  },
  'replace-raft-log': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: (params, member) => getFileTimeoutMs(params, member) + LXD_COMMANDS_MS,
    trustsEarlyCheck: true,
    leavesRunArtifacts: true,
  },
  'defer-healing': {
    group: 'service',
    effect: 'idempotent',
    leaves: 'healing-patch',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
  },
  /** Starts LXD and its sockets, on all members in parallel. */
  start: {
    group: 'service',
    effect: 'idempotent',
    leaves: 'started',
    disrupts: 'daemon',
    repair: 'restart',
    startsDaemon: true,
    timeoutMs: shortTimeoutMs,
    replacesProcess: true,
    trustsEarlyCheck: true,
  },
  /** Replaces the running LXD daemon with a new one, without stopping instances. */
  reload: {
    group: 'service',
    effect: 'once',
    leaves: 'started',
    disrupts: 'daemon',
    repair: 'restart',
    stopsDaemon: true,
    startsDaemon: true,
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + RELOAD_MARGIN_S }),
    replacesProcess: true,
    joinsPreviousAttempt: true,
  },
  /** Restarts snapd and waits for it to respond. */
  'restart-snapd': {
    group: 'service',
    effect: 'idempotent',
    leaves: 'snapd-restarted',
    disrupts: 'daemon',
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + SNAPD_MARGIN_S }),
    joinsPreviousAttempt: true,
  },
  /** Copies a file from another member. The engine relays the content before it sends the step's call. */
  'receive-file': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'copies',
    changesNothing: true,
    timeoutMs: ({ file }, member) =>
      scaleWithDatabase(member, file === 'database' ? NETWORK_SLOWDOWN : 0, 120_000, 1_800_000),
    joinsPreviousAttempt: true,
    mayFailTransiently: true,
  },
  /** The steps that replace the cluster certificate. A repeated one waits on the member for the attempt before it. */
  'stage-certificate': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'copies',
    changesNothing: true,
    timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
    joinsPreviousAttempt: true,
  },
  'prepare-certificate': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: null,
    changesNothing: true,
    timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
    joinsPreviousAttempt: true,
  },
  'update-certificate': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'certificate',
    disrupts: 'daemon',
    repair: 'certificate',
    timeoutMs: () => waitTimeoutMs({ waitS: UPDATE_WAIT_S }),
    joinsPreviousAttempt: true,
  },
  'install-certificate': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'certificate',
    disrupts: 'daemon',
    repair: 'certificate',
    timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
    joinsPreviousAttempt: true,
  },
  'await-certificate': {
    group: 'any',
    effect: 'read',
    leaves: null,
    ...POLLED,
    isReverified: true,
  },
  /** Waits until LXD has consumed `patch.global.sql`. */
  'await-patch-consumed': {
    group: 'database',
    effect: 'read',
    leaves: null,
    timeoutMs: waitTimeoutMs,
    isReverified: true,
  },
  /** Waits until LXD reports that it is ready. */
  'await-ready': {
    group: 'any',
    effect: 'read',
    leaves: null,
    timeoutMs: waitTimeoutMs,
    proves: 'serving',
    isReverified: true,
    earlyExitReason: 'still-behind',
  },
  /** Verifies that storage pools and networks came up after an upgrade. */
  'check-resources': {
    group: 'snap',
    effect: 'read',
    leaves: null,
    timeoutMs: (params) => waitTimeoutMs(params) + LAST_ROUND_MS,
  },
  /** This step and the next three protect Ceph while a host reboots, and wait for Ceph and OVN afterward. */
  'set-noout': {
    group: 'service',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: () => waitTimeoutMs({ waitS: CEPH_COMMANDS_S }),
    trustsEarlyCheck: true,
    mayFailTransiently: true,
  },
  'unset-noout': {
    group: 'service',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: () => waitTimeoutMs({ waitS: CEPH_COMMANDS_S }),
    trustsEarlyCheck: true,
    mayFailTransiently: true,
  },
  'await-ceph': {
    group: 'any',
    effect: 'read',
    leaves: null,
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + CEPH_COMMANDS_S }),
    mayFailTransiently: true,
  },
  'await-ovn': {
    group: 'any',
    effect: 'read',
    leaves: null,
    timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + OVN_COMMANDS_S }),
    mayFailTransiently: true,
  },
  /** This step and the next four install a host's updates. */
  'verify-updates': {
    group: 'packages',
    effect: 'read',
    leaves: null,
    timeoutMs: () => UPDATES_TIMEOUT_MS,
  },
  'install-updates': {
    group: 'packages',
    effect: 'once',
    leaves: 'own-report',
    ...POLLED,
    timeoutMs: () => UPDATES_TIMEOUT_MS,
    mayFailTransiently: true,
  },
  'restart-services': {
    group: 'packages',
    effect: 'idempotent',
    leaves: null,
    timeoutMs: () => UPDATES_TIMEOUT_MS,
    mayFailTransiently: true,
  },
  'check-login': {
    group: 'any',
    effect: 'read',
    leaves: null,
    timeoutMs: shortTimeoutMs,
    needsNewConnection: true,
    mayFailTransiently: true,
  },
  'tidy-updates': {
    group: 'packages',
    effect: 'idempotent',
    leaves: null,
    changesNothing: true,
    timeoutMs: () => UPDATES_TIMEOUT_MS,
    trustsEarlyCheck: true,
    joinsPreviousAttempt: true,
  },
  /** Calls a site's own check before the member's instances stop, or after they are back. */
  'site-check': {
    group: 'instances',
    effect: 'once',
    leaves: 'own-report',
    timeoutMs: polledTimeoutMs,
    pollLimitS: ({ waitS }) => waitS + SITE_CHECK_MARGIN_S,
    mayFailTransiently: true,
  },
  /** Evacuates the member on which it runs. */
  evacuate: {
    group: 'instances',
    effect: 'once',
    leaves: 'own-report',
    disrupts: 'instances',
    ...POLLED,
  },
  /** Reboots an evacuated host, and is done when the host has a new boot ID. */
  reboot: {
    group: 'reboot',
    effect: 'once',
    leaves: 'rebooted',
    disrupts: 'host',
    repair: 'restart',
    stopsDaemon: true,
    startsDaemon: true,
    ...POLLED,
    interruptsHost: true,
  },
  /** Waits after a reboot until LXD, its storage pools and its networks are available. */
  'await-online': {
    group: 'any',
    effect: 'read',
    leaves: null,
    proves: 'serving',
    ...POLLED,
  },
  /** Waits until a member can forward requests to another member. */
  'await-peer': {
    group: 'any',
    effect: 'read',
    leaves: null,
    ...POLLED,
    isReverified: true,
  },
  /** Restores the member on which it runs after an evacuation. */
  restore: {
    group: 'instances',
    effect: 'once',
    leaves: 'own-report',
    disrupts: 'instances',
    repair: 'restore',
    ...POLLED,
  },
  /** Waits for the settle time after a restore, and checks that the member's instances still run. */
  settle: {
    group: 'any',
    effect: 'read',
    leaves: null,
    timeoutMs: polledTimeoutMs,
    pollLimitS: ({ settleS }) => 2 * settleS + SETTLE_SLACK_S,
  },
  /** This step and the next print readings of the instances, which `engine/execution/compare-instances.ts` judges. */
  'record-instances': {
    group: 'any',
    effect: 'read',
    leaves: null,
    timeoutMs: getReadingsTimeoutMs,
    mayFailTransiently: true,
  },
  'compare-instances': {
    group: 'any',
    effect: 'read',
    leaves: null,
    timeoutMs: getReadingsTimeoutMs,
  },
  /** This step and the next three remove a dead member from the cluster. */
  'dump-database': {
    group: 'any',
    effect: 'idempotent',
    leaves: 'dump',
    changesNothing: true,
    timeoutMs: (_params, member) => scaleWithDatabase(member, 1, 60_000, 600_000),
    trustsEarlyCheck: true,
    joinsPreviousAttempt: true,
    leavesRunArtifacts: true,
  },
  'rescue-instances': {
    group: 'disaster',
    effect: 'once',
    leaves: 'rescued',
    ...POLLED,
  },
  'remove-member': {
    group: 'disaster',
    effect: 'once',
    leaves: 'removed',
    repair: 'removal',
    ...POLLED,
  },
  'delete-pending-row': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'removed',
    repair: 'removal',
    timeoutMs: () => PENDING_ROW_TIMEOUT_MS,
  },
  'remove-raft-entry': {
    group: 'disaster',
    effect: 'idempotent',
    leaves: 'removed',
    repair: 'removal',
    timeoutMs: (params) => waitTimeoutMs(params) + LAST_ATTEMPT_MS,
    joinsPreviousAttempt: true,
    mayFailTransiently: true,
  },
  /** Removes the run's own patch file and verifies that no patch file remains. */
  'remove-patch': {
    group: 'database',
    effect: 'idempotent',
    leaves: 'own-report',
    repair: 'version-change',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
    /**
     * Sent even if another installation has locked the member, because this run's patch file must not take effect while
     * that installation works there.
     */
    bypassesLock: true,
  },
  /** Releases the refresh hold if Lockstep placed it. Any other hold is kept. */
  'release-hold': {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
  },
  /** Holds refreshes of the LXD snap or releases the hold, at an operator's request. */
  'set-hold': {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'hold',
    timeoutMs: shortTimeoutMs,
    trustsEarlyCheck: true,
  },
  /** Restores `cluster.healing_threshold` to its value from before the run. */
  'healing-back': {
    group: 'database',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: settingTimeoutMs,
    trustsEarlyCheck: true,
  },
  /** Restores the settings that an upgrade changed, whether the upgrade finished or not. */
  'tidy-upgrade': {
    group: 'snap',
    effect: 'idempotent',
    leaves: 'own-report',
    timeoutMs: (params) => waitTimeoutMs(params) + SNAPD_CLEANUP_MS,
    /**
     * Attempts are serialized by `flock` on the staging directory. The first attempt removes the directory, so a second
     * one has nothing to do.
     */
    joinsPreviousAttempt: true,
  },
};

/** A stored run may have a kind of step that this version does not know, which then has no traits. */
export function getStepTraits(kind: string): Partial<StepTraits> {
  const table: Readonly<Partial<Record<string, StepTraits>>> = STEP_TABLE;
  return table[kind] ?? {};
}

/** Whether the step modifies its member. */
export function changesMember({ call, effect }: Pick<PlanStep, 'call' | 'effect'>): boolean {
  return effect !== 'read' && getStepTraits(call.kind).changesNothing !== true;
}

/** Returns how long the engine polls the step's check, or null if the step is not polled. */
export function findPollLimitMs({ call }: PlanStep): number | null {
  const limitS = getStepTraits(call.kind).pollLimitS?.(call);
  return limitS === undefined ? null : limitS * 1000;
}
