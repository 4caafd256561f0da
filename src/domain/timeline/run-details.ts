/**
 * Message params that are embedded in run events: unmet checks of the final verification, step results, and the reasons
 * why a plan no longer matches the cluster.
 */
import type { StepParams } from '../plan/step-kinds.ts';
import type { StepChangeKind } from '../plan/step-type.ts';
import type { RunType } from '../common/operation-names.ts';
import type { ClusterName, MemberName } from '../common/ids.ts';
import type { DaemonPhase, Reachability } from '../observation/observation.ts';
import type { ChangedFact } from '../plan/plan-params.ts';
import type { RefusalParams } from '../plan/refusal-params.ts';
import type { RemainingUpdates } from '../observation/host-updates.ts';
import type { HostComparison } from './host-comparison.ts';

/** The API extension count and schema version in a member's row of the nodes table. */
interface RecordedVersion {
  readonly extensions: number;
  readonly schema: number;
}

type UnmetClusterCheck = { readonly member: null } & (
  | { readonly code: 'no-live-rows' }
  /** A schema version is null if it could not be read. */
  | { readonly code: 'schema-changed'; readonly schema: number | null; readonly planned: number | null }
  | { readonly code: 'healing'; readonly seconds: number | null; readonly before: number }
);

type UnmetMemberCheck = { readonly member: MemberName } & (
  | {
      readonly code:
        | 'unreachable'
        | 'old-process'
        | 'no-live-read'
        | 'no-row'
        | 'restarts-unknown'
        | 'changes-unknown'
        | 'process-unknown'
        | 'restarted'
        | 'instances-unknown';
    }
  | { readonly code: 'not-ready'; readonly phase: DaemonPhase }
  | { readonly code: 'row-differs'; readonly recorded: RecordedVersion; readonly planned: RecordedVersion }
  /** API extension counts, null if unknown. */
  | {
      readonly code: 'count-differs';
      readonly running: number | null;
      readonly installed: number | null;
      readonly planned: number;
    }
  /** The nodes table row of the dead member that the plan excludes. `extensions` is null if it has no row. */
  | { readonly code: 'dead-row'; readonly extensions: number | null; readonly planned: number }
  /** The member's status in LXD's cluster list, in lowercase. Untrusted member output. Null if no member lists it. */
  | { readonly code: 'status'; readonly listed: string | null }
  | { readonly code: 'heartbeat'; readonly advances: number; readonly isSinceReady: boolean }
  | { readonly code: 'left-over'; readonly isRead: boolean }
  /** `changes` holds snapd change ids. */
  | { readonly code: 'snap-change'; readonly changes: readonly string[] }
  | {
      readonly code: 'instances-ended';
      readonly ended: number;
      readonly all: number;
      /** What happened to them, with the first few names. Absent in a run that Lockstep 0.6.0 or earlier began. */
      readonly fate?: { readonly of: 'died' | 'unknown' | 'shut-down'; readonly names: readonly string[] };
    }
  /** The number of containers that lost their LXCFS. Null if LXCFS is not running at all. */
  | { readonly code: 'lxcfs-ended'; readonly containers: number | null }
);

/** A condition of an operation. Like a refusal, it is formatted before it is stored. */
interface UnmetOperationCheck {
  readonly code: 'operation';
  readonly member: MemberName | null;
  readonly says: RefusalParams;
}

export type UnmetCheckParams = UnmetClusterCheck | UnmetMemberCheck | UnmetOperationCheck;

/** What users can do to an instance during a run. LXD records a shutdown from inside as a stop too. */
export const INSTANCE_CHANGES = ['started', 'stopped', 'restarted', 'moved', 'deleted'] as const;

export type InstanceChange = (typeof INSTANCE_CHANGES)[number];

/** The instances with one kind of change: the first few names and the total count. */
export interface ChangedInstances {
  readonly change: InstanceChange;
  readonly names: readonly string[];
  readonly all: number;
}

/** The instances started on one member: the first few names and the total count. */
export interface StartedInstances {
  readonly member: MemberName;
  readonly names: readonly string[];
  readonly all: number;
}

export interface PlacedInstance {
  /** `PROJECT_NAME`, or `NAME` in the default project. */
  readonly name: string;
  readonly member: string;
}

/** An instance that did not end as planned. Instances are named `PROJECT_NAME`, or `NAME` in the default project. */
export interface InstanceDifference {
  readonly name: string;
  readonly planned: { readonly isRunning: boolean; readonly on: readonly string[] };
  readonly recordedOn: string | null;
  readonly runsOn: readonly string[];
}

export type PlanChangeParams =
  | ({ readonly of: 'other-fact' } & ChangedFact)
  /** Legacy format: older Lockstep versions stored the changed fact as text. */
  | { readonly of: 'fact'; readonly name: string; readonly was: string; readonly is: string }
  | { readonly of: 'refused'; readonly says: RefusalParams }
  /** A step that a new plan would add (`added`) or drop (`gone`). */
  | {
      readonly of: 'added' | 'gone';
      readonly strategy: RunType;
      readonly call: StepParams;
      readonly member: MemberName;
    };

export type StepMismatchParams =
  | ({ readonly of: 'fact' } & ChangedFact)
  | { readonly of: 'unreachable' | 'unknown-build'; readonly member: MemberName }
  | { readonly of: 'revision'; readonly member: MemberName; readonly expected: string; readonly found: string }
  | { readonly of: 'extensions'; readonly member: MemberName; readonly expected: number; readonly found: number }
  | { readonly of: 'serving'; readonly member: MemberName }
  | { readonly of: 'rows-changed' | 'rows-unknown' }
  /** An operation's own reason. It is formatted before it is stored. */
  | { readonly of: 'refused'; readonly says: RefusalParams };

/** Why a member refused a request before running any of it. `group` and `key` are untrusted member output. */
export type Rejection =
  /** The member's policy lacks the step group. `group` is null if the policy allows no group at all. */
  | { readonly reason: 'not-allowed'; readonly group: string | null }
  | { readonly reason: 'bad-argument'; readonly key: string | null; readonly cluster: ClusterName }
  | { readonly reason: 'outdated' | 'unknown-command' | 'program-missing'; readonly cluster: ClusterName }
  /** Lockstep sent a script in `shell` access mode, but its key can only run `lockstep-member`. */
  | { readonly reason: 'forced-command' };

/**
 * `not-decidable`: it is unknown whether a reboot was due. `not-planned`: one was, but the plan announced none.
 * `window-closed`: the maintenance window ended first.
 */
export type SkipReason = 'not-due' | 'not-decidable' | 'not-planned' | 'window-closed';

export type StepNote = CallNote & {
  /** Set if the step has called other members than its own. It lists those that are not done, and the note is the first's. */
  readonly calls?: readonly MemberNote[];
};

export interface MemberNote {
  readonly member: MemberName;
  readonly note: StepNote;
}

type CallNote =
  /** The result line that the step's script printed last: a status, and values that are untrusted member output. */
  | { readonly code: 'answer'; readonly status: string; readonly values: Readonly<Record<string, string>> }
  /** What `tidy-updates` has counted. */
  | ({ readonly code: 'counted' } & RemainingUpdates)
  /** The step's script exited without printing a result line. */
  | { readonly code: 'exit'; readonly exit: number }
  | {
      readonly code:
        | 'cut-off'
        | 'no-answer'
        | 'connection-lost'
        | 'unreachable'
        | 'login-refused'
        | 'sudo-refused'
        /** The step's outcome was not checked. */
        | 'unseen';
    }
  | { readonly code: 'signal'; readonly signal: string }
  | {
      readonly code: 'host-key';
      readonly reason: Extract<Reachability, { readonly kind: 'host-key-refused' }>['reason'];
    }
  /** This attempt was not sent, so it certainly did not run. `wasSentEarlier`: an earlier attempt may have run. */
  | { readonly code: 'not-sent'; readonly why: StepNote; readonly wasSentEarlier?: true }
  /** The file for a `receive-file` step could not be read from or written to `member`. */
  | { readonly code: 'transfer-failed'; readonly member: string; readonly why: StepNote }
  /** The member refused this attempt before running any of it. `hasNeverRun`: it refused every earlier attempt too. */
  | { readonly code: 'rejected'; readonly rejection: Rejection; readonly hasNeverRun: boolean }
  /** The member refused the postcondition check, so the step's outcome is still unknown. */
  | { readonly code: 'look-rejected'; readonly rejection: Rejection }
  /** The result of a postcondition check. `look-exit` means that the check itself exited without a result. */
  | { readonly code: 'look'; readonly found: 'done' | 'not-done' }
  | { readonly code: 'look-exit'; readonly exit: number }
  /**
   * The step's outcome was lost, and a postcondition check determined it (`looked`) or was inconclusive
   * (`looked-in-vain`).
   */
  | { readonly code: 'looked' | 'looked-in-vain'; readonly look: StepNote }
  /** A polled step was not done within its time limit. `last` is the result of its last check. */
  | { readonly code: 'limit'; readonly seconds: number; readonly last: StepNote }
  | { readonly code: 'attempts'; readonly attempts: number }
  | { readonly code: 'compared'; readonly comparison: HostComparison }
  /** There was nothing to compare with, because the step that records the instances was marked as done. */
  | { readonly code: 'not-compared' }
  /** The step is part of a reboot that was not needed, and was never sent. */
  | { readonly code: 'skipped'; readonly why: SkipReason }
  /** The step was manually marked as done. `by` is the user's display name. */
  | { readonly code: 'word'; readonly by: string }
  /** A result that an older Lockstep version stored as text. */
  | { readonly code: 'text'; readonly text: string };

/** A change that a run has made before it paused or ended early. */
export interface LeftChange {
  readonly change: StepChangeKind;
  readonly members: readonly MemberName[];
  /** False if a step was sent but is not known to have finished. */
  readonly isSure: boolean;
  /** The fingerprint of the new certificate, or the run's ID for files. Untrusted member output. */
  readonly detail?: string;
}

export interface KernelChange {
  readonly from: string;
  readonly to: string;
  /** All of the host's kernels that are newer than `from`. */
  readonly newer: readonly string[];
}
