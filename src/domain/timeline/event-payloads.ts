/**
 * Event payloads for runs, incidents and monitoring. They explain a run's state and form the content of timeline
 * entries. A list of payloads is rendered in order by `src/messages`. Payloads are stored with runs and hashed with
 * timeline entries, so a code must keep its meaning and fields may only be added.
 */
import type { UnfinishedQuorumRecovery } from '../plan/operations/recover-quorum.ts';
import type { RefusalCode } from '../finding/refusal-codes.ts';
import type { RunType } from '../common/operation-names.ts';
import type { ClusterName, MemberName, RunId, IncidentId } from '../common/ids.ts';
import type { RebootCause } from '../diagnosis/shared/reboot-need.ts';
import type { AccessMode, ChangeWindow } from '../observation/cluster-config.ts';
import type { ApprovalCountParams } from './access-params.ts';
import type { NextCommand } from '../plan/actions.ts';
import type {
  InstanceDifference,
  KernelChange,
  LeftChange,
  PlanChangeParams,
  Rejection,
  UnmetCheckParams,
  ChangedInstances,
  PlacedInstance,
  StartedInstances,
  StepMismatchParams,
  StepNote,
} from './run-details.ts';
import type { InstanceImpact } from '../cluster/impact.ts';
import type { OperationRequest, ProcedureRequest } from '../plan/operations/requests.ts';
import type { UnusedKernel } from '../observation/boot-facts.ts';

/** An event that has no fields besides its code. */
type NoFields = unknown;

interface StepKey {
  readonly id: string;
  readonly member: MemberName;
}

/** What happened to the run. These payloads come first in a list, before the reasons. */
interface LifecycleEvents {
  about: { readonly run: RunId };
  stands: {
    readonly run: RunId;
    readonly as:
      | 'paused'
      | 'stale'
      | 'failed'
      | 'aborted'
      | 'aborted-before-start'
      | 'never-started'
      | 'accepted'
      | 'rolled-back';
  };
  ended: { readonly run: RunId; readonly as: 'succeeded' | 'accepted'; readonly seconds: number };
  approved: {
    readonly run: RunId;
    /** A prefix of the approved plan's digest. */
    readonly digest: string;
    /** The approver's reason for a break-glass approval. Null for a normal approval. */
    readonly glass: string | null;
    /** The members whose names the approver typed to confirm that they are dead. Absent if there are none. */
    readonly dead?: readonly MemberName[];
  };
  /** A new approval of a paused run. `by` is the approver's identity. */
  reapproved: RunEventFields['approved'] & { readonly by: string };
  refused: {
    readonly run: RunId;
    readonly act: 'approve' | 'reject' | 'vouch';
    readonly reasons: readonly RefusalCode[];
  };
  /** The run has all its approvals, and waits for its start at `at` (epoch ms). */
  scheduled: { readonly run: RunId; readonly at: number };
  /** The run's scheduled start at `at` (epoch ms) is near. */
  'starts-soon': { readonly run: RunId; readonly at: number };
  /**
   * The run would not start at `at` (epoch ms), for the reason that follows. `isLasting`: no waiting removes that reason.
   * `notifies`: the message mentions the requester.
   */
  'start-blocked': { readonly at: number; readonly isLasting: boolean; readonly notifies: boolean };
  /** The reason of `start-blocked` has gone. */
  'start-possible': { readonly at: number };
  'abort-asked': { readonly run: RunId };
  /** The run was ended while no worker was executing it. `was` is its previous state. */
  'ended-at-rest': { readonly run: RunId; readonly was: string };
  /** `why` is the reason that the user gave. */
  rejected: { readonly run: RunId; readonly why: string | null };
  expired: { readonly run: RunId };
  /** Planning was refused, and no run was created. If `strategy` is absent, the request was for a recovery. */
  'plan-refused': { readonly reasons: readonly RefusalCode[]; readonly strategy?: RunType };
  /**
   * Lockstep's own request for the time `at` has no run: a round of the update schedule, or the rest of a run. `refusal` is
   * null if the time passed before it was made.
   */
  unplanned: {
    readonly cluster: ClusterName;
    readonly at: number;
    readonly restOf?: RunId;
    readonly refusal: string | null;
  };
  drafted: { readonly run: RunId; readonly strategy: RunType; readonly digest: string };
  /**
   * `needs` is the number of required approvals, or `glass` for one break-glass approval. `why` is the requester's
   * reason.
   */
  'approval-asked': { readonly run: RunId; readonly needs: number | 'glass'; readonly why: string | null };
  'still-waits': { readonly run: RunId; readonly leftMs: number };
  /** Lockstep started while work was in progress. `run` is the unfinished run, if any. */
  'lockstep-started': {
    readonly version: string;
    readonly run: { readonly id: RunId; readonly state: string } | null;
  };
  starts: { readonly run: RunId; readonly strategy: RunType; readonly stages: number; readonly isScheduled?: true };
  'taken-up': { readonly run: RunId; readonly open: number };
  /**
   * A user resumed a paused run. `steps` lists the failed or unknown steps that the decision covers, and may be empty.
   */
  resumed: {
    readonly run: RunId;
    readonly by: string;
    readonly verdict: 'retry' | 'done';
    readonly steps: readonly StepKey[];
  };
  'step-sent': StepKey;
  'step-settled': StepKey & { readonly note: StepNote };
  'step-vouched': StepKey & { readonly by: string };
  'stage-done': {
    readonly stage: number;
    readonly of: number;
    readonly title: string;
    readonly members: readonly MemberName[];
  };
  'patch-again': NoFields;
  'wait-again': { readonly members: readonly MemberName[] };
  /**
   * The entries from `first` to `last` were moved from the timeline to an archive file. `hash` is the hash of the last
   * archived entry.
   */
  archived: {
    readonly first: number;
    readonly last: number;
    readonly hash: string;
    readonly file: string;
    readonly sha256: string;
  };
  /** The backups of these runs were removed. `left` lists the members on which removal failed. */
  pruned: { readonly runs: readonly RunId[]; readonly left: readonly MemberName[] };
}

/** The state of a step that a run reports as unresolved. */
type UnresolvedStepState = 'pending' | 'started' | 'failed' | 'unknown' | 'done';

/** Why a run is paused or has ended. */
interface ReasonEvents {
  'digest-differs': NoFields;
  /** The plan no longer matches the cluster. */
  changed: { readonly changed: Exclude<PlanChangeParams, { readonly of: 'refused' }> };
  /** The run's remaining steps no longer match the cluster. */
  misfit: { readonly misfit: StepMismatchParams };
  /** A resume was refused, and nothing was sent to any member. */
  'not-resumed': { readonly why: readonly RunEvent[] };
  'needs-approval': NoFields;
  'ready-to-resume': NoFields;
  /**
   * No change to a member is recorded for the run. Used instead of `nothing-changed` if the run's record may be
   * incomplete.
   */
  'no-change-recorded': NoFields;
  'other-version': { readonly did: 'drafted' | 'begun'; readonly by: string; readonly now: string };
  /** The run was approved for a member program other than that of this Lockstep. `by` and `now` are versions. */
  'other-code': { readonly by: string; readonly now: string };
  /** The run holds shell scripts, as stored by Lockstep version `by`, which the cluster's access mode cannot run. */
  'needs-shell': { readonly by: string; readonly access: AccessMode };
  'upgrade-not-done': { readonly run: RunId };
  /** `strategy` is that of the held run. Lockstep 0.7.0 held only upgrades, and did not store it. */
  'rollout-held': { readonly after: ClusterName; readonly obstacle: RolloutObstacle; readonly strategy?: RunType };
  'other-run-open': { readonly run: RunId };
  'not-configured': { readonly cluster: ClusterName };
  /**
   * The run's worker failed. `problem` is the error message from Lockstep's database, or null for an internal error.
   * `wasRunning`: the run had started.
   */
  'worker-lost': { readonly problem: string | null; readonly wasRunning: boolean };
  'approval-expired': NoFields;
  /** Lockstep was not running at the scheduled start time `at` (epoch ms). */
  'start-missed': { readonly at: number };
  /** Too few of the run's approvals are still valid. */
  'approvals-lapsed': ApprovalCountParams;
  'outside-window': { readonly cluster: ClusterName; readonly window: ChangeWindow };
  'often-stopped': { readonly times: number };
  /** Written by Lockstep 0.1.1 and earlier: the run's lease expired at `until` (epoch ms). */
  'long-down': { readonly until: number };
  /** The member has artifacts of a step that Lockstep's database has no record of. */
  'unknown-traces': StepKey;
  /** Lockstep's data directory may be an outdated copy. `problem` describes the evidence. */
  'earlier-copy': { readonly problem: string };
  /** Lockstep's data directory was restored from a backup. */
  restored: { readonly was: 'running' | 'approved' | 'paused' | 'awaiting-approval' };
  progress: {
    /** The titles of the completed stages. `ahead` holds those of the remaining stages. */
    readonly done: readonly string[];
    readonly ahead: readonly string[];
  };
  'step-open': StepKey & {
    readonly title: string;
    readonly state: UnresolvedStepState;
    readonly note: StepNote | null;
  };
  'gate-closed': {
    /** The title of the stage that was not started. */
    readonly title: string;
    readonly reasons: readonly { readonly code: RefusalCode; readonly text: string }[];
  };
  /** The run is still running, and pauses if the reasons last for `waitS`. */
  'gate-waits': {
    readonly title: string;
    readonly reasons: readonly { readonly code: RefusalCode; readonly text: string }[];
    readonly waitS: number;
  };
  /** The patch file disappeared without taking effect, and the run will not write it again. */
  'patch-spent': { readonly run: RunId; readonly cluster: ClusterName };
  /** Since its update, the host was taken off its new kernel, or these packages were downgraded or removed. */
  'update-reverted': {
    readonly member: MemberName;
    readonly kernel: string | null;
    readonly packages: readonly string[];
  };
  /** `error` is untrusted member output. */
  'packages-unread': { readonly member: MemberName; readonly error: string };
  /** A step has failed after the host's reboot or update, which may be due to this kernel or the run's packages. */
  'update-suspected': {
    readonly member: MemberName;
    readonly kernel: KernelChange | null;
    readonly notable: readonly string[];
    readonly isReachable: boolean;
    readonly areOthersOnline: boolean;
  };
  'end-missed': NoFields;
  unmet: { readonly unmet: UnmetCheckParams };
  more: { readonly count: number };
  /** `by` is the display name of the user who aborted the run, or null if unknown. */
  aborted: { readonly by: string | null; readonly when: 'before-start' | 'under-way' | 'at-rest' };
  'end-accepted': { readonly by: string };
  undone: { readonly by: RunId };
  'nothing-changed': NoFields;
}

/**
 * Events about the locks on members. The details of a lock's owner come from the lock file, and are null if it lacks
 * them.
 */
interface LockEvents {
  'held-by': {
    readonly member: MemberName;
    readonly installation: string | null;
    readonly run: string | null;
    readonly by: string | null;
    readonly until: number | null;
  };
  'no-marker': { readonly member: MemberName };
  /** The member could not be locked. `why` is the reason that the lock script reported. */
  /** `error` is the system's, and untrusted. */
  'not-marked': { readonly member: MemberName; readonly why: string; readonly error?: string };
  /** These members refused the lock request itself, and left their lock files unchanged. */
  'lock-rejected': { readonly members: readonly MemberName[]; readonly rejection: Rejection };
  silent: { readonly member: MemberName };
  'marker-gone': { readonly members: readonly MemberName[] };
  'marker-left': { readonly run: RunId; readonly members: readonly MemberName[] };
  'taken-over': { readonly members: readonly MemberName[]; readonly wasApproved: boolean };
  'lease-expired': { readonly until: number };
  'lease-lost': NoFields;
  'others-kept-out': { readonly until: number };
}

/** What a run leaves behind on the members. */
interface LeftoverEvents {
  'patch-gone': { readonly run: RunId; readonly member: MemberName };
  'patch-unsure': { readonly run: RunId; readonly member: MemberName; readonly why: StepNote };
  'refreshes-held': { readonly members: readonly MemberName[]; readonly isSure: boolean };
  /** The reboot was requested, and the host has not been seen with a new boot ID. */
  'host-not-back': { readonly member: MemberName; readonly isEnding: boolean };
  /** `isPartial` means that an evacuation or a restore was begun and not seen to finish. */
  'still-evacuated': {
    readonly cluster: ClusterName;
    readonly member: MemberName;
    readonly isPartial: boolean;
    readonly isEnding: boolean;
    /** The run was allowed to copy local disks, so the way back needs that too. */
    readonly movesDisks?: true;
  };
  'copies-left': { readonly run: RunId; readonly members: readonly MemberName[] };
  'left-changed': LeftChange;
  'quorum-unfinished': UnfinishedQuorumRecovery;
  'noout-left': { readonly member: MemberName; readonly osds: readonly number[] };
  'healing-left-off': { readonly thresholdS: number };
  /** The daemon after an installation with apt that did not succeed. `replaced`: it runs a binary that is gone. */
  'apt-unfinished': {
    readonly run: RunId;
    readonly member: MemberName;
    readonly daemon: 'old' | 'new' | 'replaced' | 'unknown';
  };
  /** A partial upgrade: the members that have and lack the new LXD, and the previous revision. */
  'upgrade-split': {
    readonly cluster: ClusterName;
    readonly have: readonly MemberName[];
    readonly lack: readonly MemberName[];
    readonly revision: string | null;
    /** The requested target of the upgrade. */
    readonly to?: string | null;
    readonly hasEnded?: boolean;
  };
  /**
   * After an upgrade: members that are not back in their snap cohort yet, and members whose channel was restored
   * without its branch.
   */
  'settings-left': { readonly cohort: readonly MemberName[]; readonly branch: readonly MemberName[] };
  /** Snap store access was deliberately left blocked. */
  'store-closed': { readonly members: readonly MemberName[] };
  /** Snap store access may still be blocked on these members. */
  'upgrade-left': { readonly members: readonly MemberName[] };
  /** The timer that continues an upgrade without Lockstep may still be running on these members. */
  'timer-left': { readonly members: readonly MemberName[] };
  /** A later attempt has stopped the timers that `timer-left` reported. */
  'timer-stopped': { readonly members: readonly MemberName[] };
}

/**
 * The cluster's state at the end of a run. Findings are stored as their rendered titles, because the format of finding
 * params may change between versions.
 */
interface OutcomeEvents {
  'only-file-gone': NoFields;
  verified: {
    readonly ready: number;
    readonly all: number;
    /** The excluded dead member, if any. */
    readonly without: MemberName | null;
    readonly holdsRefreshes: boolean;
  };
  'healing-back': { readonly thresholdS: number };
  'instances-started': { readonly started: readonly StartedInstances[] };
  /** A step has started instances that should have been running, or ended the processes that its restore left behind. */
  'instances-repaired': {
    readonly repair: 'started' | 'ended';
    readonly names: readonly string[];
    readonly all: number;
  };
  /** Where the instances are that an unfinished run has evacuated. */
  'instances-moved': { readonly moved: readonly PlacedInstance[] };
  'instances-changed': { readonly changes: readonly ChangedInstances[] };
  /** The instances that have the temporary name of a move. */
  'move-copies': { readonly names: readonly string[]; readonly all: number };
  /** `stopped` have no process on any member that was read, and `unread` are the other members. */
  instances: { readonly differing: readonly InstanceDifference[] } & Record<'stopped' | 'unread', readonly string[]>;
  'kernel-unused': { readonly hosts: readonly (UnusedKernel & { readonly member: MemberName })[] };
  'rebooted-for': { readonly hosts: readonly (RebootCause & { readonly member: MemberName })[] };
  /** These hosts need a reboot that the plan did not announce. */
  'reboot-left': RunEventFields['rebooted-for'] & {
    readonly cluster: ClusterName;
    /** The reboot can be scheduled for the next maintenance window. */
    readonly hasWindow?: true;
    /** A run that will reboot all of them anyway. */
    readonly scheduled?: { readonly run: RunId; readonly startsAt: number; readonly isApproved: boolean };
  };
  /** The maintenance window ended before these hosts were finished. */
  'window-closed': { readonly members: readonly MemberName[] };
  'not-in-step': {
    readonly title: string;
    readonly next: string;
    readonly command?: NextCommand;
    /** The cluster is healthy, but will not stay so unless someone acts. */
    readonly isHealthy?: true;
  };
  vouched: { readonly by: string; readonly steps: readonly StepKey[] };
  found: {
    readonly findings: readonly { readonly title: string; readonly severity: string }[];
    /** The number of further findings that are not listed. */
    readonly more: number;
  };
}

/** Next steps for the user. These payloads come last in a list. */
interface RemediationEvents {
  /**
   * The paused run needs an operator decision. `canBeDone` is whether a step can be marked as done, or null if unknown.
   */
  decide: { readonly run: RunId; readonly canBeDone: boolean | null };
  /**
   * The paused run is waiting for approval. If `isLeaseLost` is set, only new approvals count and the maintenance
   * window applies.
   */
  'approve-again': {
    readonly run: RunId;
    readonly isLeaseLost: boolean;
    /** The step retry that was refused for lack of approval and will be carried out once the run is approved. */
    readonly retry: { readonly by: string; readonly step: string | null; readonly member: MemberName | null } | null;
  };
  'abort-and-plan': { readonly run: RunId; readonly cluster: ClusterName };
  explain: { readonly cluster: ClusterName };
  look: { readonly cluster: ClusterName };
  /** The cluster that goes first needs this run. */
  'go-first': { readonly cluster: ClusterName; readonly request: ProcedureRequest };
  /** `after` is the advice of the refusal, which comes first. */
  'plan-again': { readonly command: string; readonly after?: string };
  recover: { readonly cluster: ClusterName };
  /** A next step that an older Lockstep version stored as text. */
  'way-text': { readonly text: string };
}

interface TextEvents {
  /** `strategy` is absent in payloads from versions that did not support upgrades. */
  'draft-again': {
    readonly cluster: ClusterName;
    readonly strategy?: RunType;
    readonly request?: OperationRequest;
    readonly isScheduled?: true;
  };
  /** The reason that a user gave for a rejection. */
  reason: { readonly text: string };
  /** Preformatted text, from another module or from an older Lockstep version. */
  text: { readonly text: string };
}

export interface RunEventFields
  extends LifecycleEvents,
    ReasonEvents,
    LockEvents,
    LeftoverEvents,
    OutcomeEvents,
    RemediationEvents,
    TextEvents {}

export type RunEvent<Code extends keyof RunEventFields = keyof RunEventFields> = {
  readonly [C in Code]: { readonly code: C } & RunEventFields[C];
}[Code];

export type RemediationCode = keyof RemediationEvents;

/** Why a run may not follow another cluster yet. `runs` are the other versions that its members have. */
export type RolloutObstacle =
  | { readonly of: 'outage' | 'unread' | 'unconfigured' | 'reboot-due' }
  | { readonly of: 'no-run'; readonly since: number }
  | { readonly of: 'incident'; readonly incident: IncidentId }
  | { readonly of: 'incident-since'; readonly incident: IncidentId; readonly severity: IncidentEventSeverity }
  | { readonly of: 'upgrade-failed' | 'run-failed' | 'run-waiting' | 'run-open' | 'run-paused'; readonly run: RunId }
  | { readonly of: 'run-incomplete'; readonly run: RunId }
  | { readonly of: 'older-packages'; readonly names: readonly string[] }
  | { readonly of: 'problem'; readonly title: string }
  | { readonly of: 'other-release'; readonly runs: readonly string[] };

/** The payload of a monitoring entry. The finding and its members are separate fields of the timeline entry. */
export interface WatchEvent {
  /**
   * `trouble`: an alert. `over`: the alert has cleared. `offer`: an update is available. `relapse`: tells the channel
   * that an incident was reopened or has become worse. `reachable`: tells it that clusters which were lost together
   * have returned.
   * `reminder`: repeats an alert that nobody has acknowledged. `more-of-kind`: counts problems that get no message.
   */
  readonly code: 'trouble' | 'warning' | 'offer' | 'over' | 'relapse' | 'reachable' | 'reminder' | 'more-of-kind';
  /** The suggested command at the end of the entry's text. */
  readonly advises?: string;
  /**
   * The short form of an offer, or the reply for all the alerts of one probe. `problem` has one line for each fact, and `next` also ends
   * with `advises`. Absent if nothing may be left out.
   */
  readonly brief?: { readonly problem: string; readonly next: string };
  /** The first line of an alert that has escalated or reopened its incident. Such an alert mentions people. */
  readonly change?: string;
  /** The titles of the steps after the one that is advised. */
  readonly later?: readonly string[];
  /** The short form of a warning, for a chat. `command` is that of its main button. */
  readonly card?: {
    readonly headline: string;
    readonly cause: string;
    readonly step: string;
    readonly command: string;
  };
  /** When the condition appeared or cleared (epoch ms). It tells one occurrence from the next. */
  readonly since?: number;
  /** The message mentions the cluster's `notify` list. */
  readonly mentions?: true;
  /** Another message says the same or counts it, so this one is not posted. */
  readonly isImplied?: true;
  /** The finding does not count for the cluster's health. */
  readonly isInformational?: true;
  /** The IDs of the first two of its warnings that can be accepted. */
  readonly acceptable?: readonly string[];
}

/** A probe found that other instances are affected than at the previous probe. */
export interface ImpactEvent extends InstanceImpact {
  readonly code: 'impact';
  /** An instance is affected that was not before, or in another way. */
  readonly isWorse: boolean;
  /** The same probe has found a new alert, whose message names the instances. */
  readonly isImplied?: true;
}

/** A member's last log lines, for the report. The alert that they arrive with has the error that matters. */
interface LogExcerptEvent {
  readonly code: 'log-excerpt';
  readonly isImplied: true;
}

/** A problem has ended without being repaired. */
interface ProblemClosedEvent {
  readonly code: 'problem-closed';
  readonly reason: 'member-removed' | 'deleted' | 'stopped' | 'obsolete' | 'unconfigured';
}

/** A user has muted or unmuted the cluster, or turned its monitoring on or off. */
interface WatchChangedEvent {
  readonly code: 'watch-changed';
}

/** A user has taken back the entry that this one corrects, and has written nothing in its place. */
interface TakenBackEvent {
  readonly code: 'taken-back';
}

export type EntryPayload =
  | RunEvent
  | IncidentEvent
  | WatchEvent
  | WatchChangedEvent
  | TakenBackEvent
  | ImpactEvent
  | ProblemClosedEvent
  | LogExcerptEvent;

/** A copy of `IncidentSeverity`, which avoids an import cycle. */
type IncidentEventSeverity = 'critical' | 'major' | 'minor';

export type IncidentEvent = { readonly incident: IncidentId } & (
  | {
      readonly code: 'incident-opened';
      readonly severity: IncidentEventSeverity;
      readonly title: string;
      /** The effect on the cluster, if the title does not say it. */
      readonly headline?: string;
    }
  | {
      readonly code: 'incident-acknowledged' | 'incident-mitigated' | 'incident-resolved' | 'incident-reopened';
      readonly why: string | null;
      /** A sentence about the problems that were still open when a user resolved the incident. */
      readonly remaining?: string;
      /** The new severity, if reopening has raised it. */
      readonly severity?: IncidentEventSeverity;
      /** The alert that follows says the same, so this is not posted. */
      readonly isImplied?: true;
    }
  | { readonly code: 'incident-unacknowledged' }
  | { readonly code: 'incident-summary'; readonly why: string }
  | { readonly code: 'incident-title'; readonly title: string }
  /** A user has saved the report. It has the `edited` fields. */
  | {
      readonly code: 'incident-report';
      /** Set if `followUps` were added to the earlier ones. */
      readonly addsFollowUps?: true;
      readonly title?: string;
      readonly summary?: string;
      readonly cause?: string;
      readonly followUps?: readonly { readonly text: string; readonly owner: string | null }[];
      readonly edited: readonly ('title' | 'summary' | 'cause' | 'followUps')[];
    }
  | { readonly code: 'incident-report-reminder' }
  | { readonly code: 'incident-lead'; readonly who: string }
  | {
      readonly code: 'incident-worsened' | 'incident-deescalated';
      readonly severity: IncidentEventSeverity;
      readonly why: string | null;
    }
);
