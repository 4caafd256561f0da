/**
 * The `data` field of an outgoing message. This is the public contract that other programs rely on (console `--json`).
 * Unknown values are null, never omitted. Integers are counts. `at` and `expiresAt` are ISO 8601 UTC timestamps with
 * milliseconds.
 */
import type { CheckId } from './enums/check-ids.ts';
import type { Need, RemediationAction } from './enums/remediation-actions.ts';
import type { RefusalCode } from './enums/refusal-codes.ts';
import type { Strategy } from './enums/strategy-names.ts';
import type { RunType } from './enums/operation-names.ts';
import type { ProblemCode } from './common/problem.ts';
import type { RunEventFields } from './message-params/event-payloads.ts';
import type { FindingKind } from './finding/finding-kinds.ts';
import type { Severity } from './finding/finding.ts';
import type { IncidentOrigin, IncidentSeverity, IncidentState } from './incident/incident.ts';
import type { StepEffect } from './plan/step.ts';
import type { RunState, StepState } from './run/run.ts';
import type { MemberState, TimelineKind } from './timeline/timeline.ts';

export type DaemonStateData = 'serving' | 'waiting' | 'crash-looping' | 'stopped' | 'unknown';

export interface MemberChecksData {
  readonly member: string;
  /** One result per check, in dependency order. */
  readonly results: readonly {
    readonly check: CheckId;
    readonly state: 'passed' | 'failed' | 'unknown' | 'blocked';
    /** The findings that explain a failed or unknown check. */
    readonly findings: readonly FindingKind[];
    readonly blockedBy: { readonly check: CheckId; readonly member: string } | null;
  }[];
}

export interface RemediationStepData {
  readonly action: RemediationAction;
  readonly members: readonly string[];
  readonly title: string;
  /** Every need is met, so the step can be done now. Always true for the first step. */
  readonly ready: boolean;
  /** The cluster works without this step. Optional steps come last. */
  readonly optional: boolean;
  /** The step takes a person. `commands` alone do not complete it, and usually only show the problem. */
  readonly manual: boolean;
  readonly findings: readonly FindingKind[];
  /** `members` are those on which the need is not met. */
  readonly needs: readonly { readonly need: Need; readonly members: readonly string[]; readonly met: boolean }[];
  /** Lines for `sh`, in order. If `member` is null, run the line on a machine that can log in to the members. */
  readonly commands: readonly { readonly member: string | null; readonly command: string }[];
  /** The Lockstep command that performs the step, such as `recover prod`. `commands` are then the alternative. */
  readonly lockstep: string | null;
  readonly instructions: string;
}

export interface StatusData {
  readonly kind: 'status';
  readonly cluster: string;
  readonly findings: readonly {
    readonly kind: FindingKind;
    readonly severity: Severity;
    readonly members: readonly string[];
    readonly title: string;
  }[];
  readonly rows: { readonly source: 'live' | 'disk'; readonly member: string; readonly at: string } | null;
  readonly members: readonly {
    readonly name: string;
    readonly reachable: boolean;
    readonly version: string | null;
    readonly revision: string | null;
    /** The API extension count of the installed binary, not the count recorded in the member's row. */
    readonly extensions: number | null;
    readonly schema: number | null;
    readonly row: { readonly schema: number; readonly apiExtensions: number } | null;
    readonly daemon: DaemonStateData;
    readonly instances: number | null;
  }[];
  readonly checks: readonly MemberChecksData[];
  readonly remediation: readonly RemediationStepData[];
}

export interface ExplanationData {
  readonly kind: 'explanation';
  readonly cluster: string;
  readonly findings: readonly {
    readonly kind: FindingKind;
    readonly severity: Severity;
    readonly members: readonly string[];
    readonly title: string;
    readonly cause: string;
    readonly evidence: readonly {
      readonly member: string;
      readonly source: 'log' | 'row' | 'binary' | 'api' | 'snap' | 'ssh';
      readonly at: string | null;
      readonly text: string;
    }[];
    readonly extensionsMissing: readonly string[];
    readonly next: string;
  }[];
  readonly checks: readonly MemberChecksData[];
  readonly remediation: readonly RemediationStepData[];
}

export interface CheckData {
  readonly kind: 'check';
  readonly cluster: string;
  readonly to: string;
  readonly verdict: 'safe' | 'unsafe' | 'unknown';
  readonly count: number | null;
  readonly schema: number | null;
  readonly fixedIn: string | null;
  readonly order: readonly string[];
  readonly reasons: readonly string[];
}

/** Output of `ok-to-stop`. The verdict is `unknown` if the only reasons are checks that could not be made. */
export interface OkToStopData {
  readonly kind: 'ok-to-stop';
  readonly cluster: string;
  readonly member: string;
  /** `daemon` with `--restart`. */
  readonly scope: 'host' | 'daemon';
  readonly verdict: 'yes' | 'no' | 'unknown';
  /** Empty if the verdict is `yes`. */
  readonly reasons: readonly {
    readonly check: 'quorum' | 'operations' | 'instances' | 'ceph' | 'ovn' | 'host';
    readonly code:
      | 'unknown'
      | 'quorum'
      | 'only-voter'
      | 'operations'
      | 'ephemeral'
      | 'evacuation-crash'
      | 'not-live'
      | 'has-backups'
      | 'delete-protected'
      | 'start-protected'
      | 'not-stateful'
      | 'local-volume'
      | 'no-target'
      | 'disabled-at-boot'
      | 'left-running'
      | 'target-unavailable'
      | 'ceph'
      | 'ceph-unclean'
      | 'ovn'
      | 'inhibitor';
    readonly text: string;
  }[];
  readonly notes: readonly string[];
  /** `remaining` counts the other voters that are online. */
  readonly quorum: { readonly voters: number; readonly remaining: number; readonly needed: number } | null;
  /** What an evacuation would do to each instance on the member. Also null with `--restart`. */
  readonly instances:
    | readonly {
        readonly project: string;
        readonly name: string;
        readonly fate:
          | 'live-migrated'
          | 'migrated'
          | 'stopped'
          | 'left-running'
          | 'deleted'
          | 'moved'
          | 'unaffected'
          | 'unknown';
        readonly text: string;
      }[]
    | null;
  /** Whether the host has a kernel that it has not booted yet, or `/var/run/reboot-required`. Null if unknown. */
  readonly needsReboot: boolean | null;
}

/**
 * Output of `upgrade --dry-run`. `hold` is null if the version is unknown before the download. `channel` is null if the
 * channel does not change.
 */
export interface UpgradePreviewData {
  readonly kind: 'upgrade-preview';
  readonly cluster: string;
  readonly version: string | null;
  readonly channel: string | null;
  readonly hold: boolean | null;
  readonly members: readonly { readonly name: string; readonly revision: string; readonly download: boolean }[];
}

export interface PlanData {
  readonly kind: 'plan';
  /** Null with `--dry-run`. */
  readonly run: string | null;
  readonly cluster: string;
  readonly strategy: RunType;
  readonly digest: string;
  readonly expiresAt: string | null;
  /** The scheduled start time, or null if the run starts on approval. */
  readonly startsAt: string | null;
  readonly recommended: boolean;
  readonly alternatives: readonly { readonly strategy: Strategy; readonly possible: boolean; readonly why: string }[];
  readonly steps: readonly {
    readonly id: string;
    readonly member: string;
    readonly text: string;
    readonly effect: StepEffect;
  }[];
  /** Instances that LXD will start automatically when it becomes ready. Null if they could not be read. */
  readonly starts:
    | readonly {
        readonly member: string;
        readonly instances: readonly string[];
        /** The number of further autostart instances that are known but not listed in `instances`. */
        readonly more: number;
        /** Whether the probe's list of autostart instances was truncated, so that more instances may exist. */
        readonly cut: boolean;
        /** Present if the list is from a database dump on disk, which may be outdated. */
        readonly isFromDump?: true;
      }[]
    | null;
}

export interface RefusalData {
  readonly kind: 'refusal';
  readonly cluster: string | null;
  readonly reasons: readonly {
    readonly code: RefusalCode;
    readonly text: string;
    /** The principals who are authorized for the refused action. */
    readonly named?: readonly string[];
  }[];
  readonly next: string;
  /** The same list as in `status`. Present if a plan was refused because of the cluster's state. */
  readonly remediation?: readonly RemediationStepData[];
}

/** A backup of a member's database directory, as reported by the step that created it. */
export interface BackupData {
  readonly member: string;
  /** The path on the member. */
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
  /** False if the daemon may have been running during the backup, which is then usable only as evidence. */
  readonly restorable: boolean;
  /** When the backup was created. */
  readonly at: string | null;
  /** When the retention policy removed the backup. */
  readonly prunedAt: string | null;
}

export interface RunData {
  readonly kind: 'run';
  readonly run: string;
  readonly cluster: string;
  readonly strategy: RunType;
  readonly state: RunState;
  /** The run's scheduled start time, which may be in the past. Null if the run starts on approval. */
  readonly startsAt: string | null;
  readonly steps: readonly { readonly id: string; readonly member: string; readonly state: StepState }[];
  /** What the members showed when the run paused or ended. Null if there is nothing to report. */
  readonly instances: RunEventFields['instances'] | null;
  /** The backups that the run's steps created. Like `outputs`, present only for `runs <id>`. */
  readonly backups?: readonly BackupData[];
  readonly outputs?: readonly { readonly id: string; readonly member: string; readonly text: string | null }[];
}

export interface RunsData {
  readonly kind: 'runs';
  readonly runs: readonly {
    readonly run: string;
    readonly cluster: string;
    readonly strategy: RunType;
    readonly state: RunState;
    readonly at: string;
  }[];
}

export interface DoctorData {
  readonly kind: 'doctor';
  readonly checks: readonly {
    readonly id: string;
    readonly target: string;
    readonly state: 'ok' | 'warn' | 'fail';
    /** What the check found, such as the SSH error or the access mode. */
    readonly detail: string | null;
    readonly next: string | null;
    /** The shell command that `next` ends with, if any. */
    readonly command: string | null;
  }[];
}

export interface ProblemData {
  readonly kind: 'problem';
  readonly code: ProblemCode;
  readonly text: string;
  readonly next: string;
}

export interface HelpData {
  readonly kind: 'help';
  readonly commands: readonly { readonly name: string; readonly usage: string; readonly summary: string }[];
}

export interface IncidentData {
  readonly kind: 'incident';
  readonly incident: string;
  readonly cluster: string;
  readonly title: string;
  readonly severity: IncidentSeverity;
  readonly state: IncidentState;
  readonly lead: string | null;
  readonly origin: IncidentOrigin;
  readonly openedAt: string;
  readonly openedBy: string;
  readonly acknowledgedAt: string | null;
  readonly acknowledgedBy: string | null;
  readonly mitigatedAt: string | null;
  readonly mitigatedBy: string | null;
  readonly resolvedAt: string | null;
  readonly resolvedBy: string | null;
  /** The number of times the incident was reopened. */
  readonly reopens: number;
  readonly summary: string | null;
  readonly runs: readonly string[];
}

export interface IncidentsData {
  readonly kind: 'incidents';
  /** Newest first. */
  readonly incidents: readonly Omit<IncidentData, 'kind'>[];
}

export interface TimelineData {
  readonly kind: 'timeline';
  /** Sorted by when they happened, not by when they were recorded. */
  readonly entries: readonly {
    readonly sequence: number;
    readonly happenedAt: string;
    /**
     * For a change detected by a probe, the last time that the previous state was observed. Null if the exact time is
     * known.
     */
    readonly since: string | null;
    readonly recordedAt: string;
    readonly kind: TimelineKind;
    readonly cluster: string | null;
    readonly run: string | null;
    readonly incident: string | null;
    readonly member: string | null;
    readonly actor: string;
    readonly text: string;
    readonly state: MemberState | null;
    readonly finding: FindingKind | null;
    readonly members: readonly string[] | null;
    readonly corrects: number | null;
    readonly correctedBy: readonly number[];
    /** For an entry that opens an incident, the sequence numbers of the earlier entries that led up to it. */
    readonly includes: readonly number[] | null;
    readonly author: string | null;
    readonly link: string | null;
    readonly hash: string;
  }[];
}

export interface WatchData {
  readonly kind: 'watch';
  /** In configuration order. */
  readonly clusters: readonly {
    readonly cluster: string;
    readonly on: boolean;
    /** Null if monitoring is off. */
    readonly everySeconds: number | null;
    /** Who overrode the cluster's configured monitoring setting. Null if the configured value applies. */
    readonly setBy: string | null;
    /** Null if alerts are not muted. */
    readonly mutedUntil: string | null;
    /** A mute that has not started yet. */
    readonly scheduledMute: { readonly from: string; readonly until: string } | null;
    readonly lastProbeAt: string | null;
    /** Deprecated alias of `lastProbeAt`. */
    readonly lastLookAt: string | null;
    /** Whether an alert was sent and has not cleared yet. */
    readonly inTrouble: boolean;
    /** The number of suspected problems that a second probe did not confirm. */
    readonly flaps: number;
    /** The cluster's open incident. */
    readonly incident: string | null;
  }[];
}

export interface IdentityData {
  readonly kind: 'whoami';
  /** The ID to use in `roles`, such as `slack:U01ALICE`. */
  readonly principal: string;
  readonly name: string;
  readonly groups: readonly string[];
  /** The clusters that the user may view. A role is `viewer`, `operator`, `approver` or `break-glass`. */
  readonly clusters: readonly { readonly cluster: string; readonly roles: readonly string[] }[];
}

export interface VersionData {
  readonly kind: 'version';
  readonly version: string;
}

/** Why a member's answer could not be read. */
export interface ReadErrorData {
  readonly code: 'no-source' | 'not-online' | 'ssh-failed' | 'program-missing' | 'program-outdated' | 'failed';
  /** The member that was asked. Null if none could be. */
  readonly member: string | null;
  readonly text: string;
  readonly next: string;
}

export interface ListingData {
  readonly cluster: string;
  /** The member that supplied the records. With `disk`, they are as old as `at`. Null if none could be read. */
  readonly source: { readonly kind: 'live' | 'disk'; readonly member: string; readonly at: string | null } | null;
  /** If this is set, an empty list means unknown. */
  readonly error: ReadErrorData | null;
  /** Whether records are missing, because a limit was reached or some could not be parsed. */
  readonly truncated: boolean;
}

export interface MembersData {
  readonly kind: 'members';
  readonly cluster: string;
  readonly source: ListingData['source'];
  readonly members: readonly {
    readonly name: string;
    /** False for a member that the cluster has, but clusters.yaml does not. */
    readonly configured: boolean;
    readonly reachable: boolean;
    readonly daemon: DaemonStateData;
    readonly address: string | null;
    readonly role: 'leader' | 'voter' | 'stand-by' | 'spare' | null;
    /** The cluster's own view of the member. Like the heartbeat's age, it is null unless the source is live. */
    readonly status: 'online' | 'offline' | 'evacuated' | 'pending' | 'blocked' | null;
    readonly heartbeatAgeSeconds: number | null;
    readonly version: string | null;
    readonly revision: string | null;
    /** The number of running instances. */
    readonly instances: number | null;
  }[];
}

/** After an error, the list has only the running instances of the reachable members. */
export interface InstancesData extends ListingData {
  readonly kind: 'instances';
  /** The members whose instances have the state `unknown`. */
  readonly unknownMembers: readonly string[];
  readonly instances: readonly {
    readonly member: string;
    readonly project: string;
    readonly name: string;
    /** Null for an instance that runs, but is not among the records. */
    readonly type: 'container' | 'virtual-machine' | null;
    /** From the member's process table. A frozen instance counts as running. */
    readonly state: 'running' | 'stopped' | 'unknown';
    /** The state in LXD's database. */
    readonly lastRecorded: 'running' | 'stopped' | null;
  }[];
}

export interface WarningsData extends ListingData {
  readonly kind: 'warnings';
  readonly warnings: readonly {
    readonly id: string;
    /** The member that raised the warning. For an offline member, that is the leader. */
    readonly member: string | null;
    readonly project: string | null;
    readonly type: string;
    readonly status: 'new' | 'acknowledged';
    /** LXD's own severity. Like `entity`, it is null if the source is a database dump. */
    readonly severity: string | null;
    /** The API path of what the warning is about. */
    readonly entity: string | null;
    readonly count: number;
    readonly firstSeenAt: string | null;
    readonly lastSeenAt: string | null;
    readonly message: string;
  }[];
}

export interface OperationsData extends ListingData {
  readonly kind: 'operations';
  /** The members whose operations are missing, because they are not online. */
  readonly unknownMembers: readonly string[];
  /** The number of unused tokens, which LXD keeps as operations. They are not listed. */
  readonly tokens: number;
  readonly operations: readonly {
    readonly id: string;
    readonly member: string;
    readonly class: string;
    readonly description: string;
    /** LXD's status in lowercase, such as `running` or `failure`. */
    readonly status: string;
    readonly createdAt: string | null;
    readonly mayCancel: boolean;
    /** The API paths of up to 20 instances, volumes and so on that the operation works on. */
    readonly resources: readonly string[];
    readonly error: string | null;
  }[];
}

export interface LogsData {
  readonly kind: 'logs';
  readonly cluster: string;
  readonly member: string;
  readonly error: ReadErrorData | null;
  /** The limit that left out older lines: `--lines`, the size of the log or the time to read it. */
  readonly truncated: 'lines' | 'size' | 'time' | null;
  /** Oldest first. Of a line or a sequence of lines that repeats, only the last occurrence is listed. */
  readonly lines: readonly {
    readonly at: string;
    /** The program that wrote the line, such as `lxd.daemon` or `systemd`. */
    readonly program: string;
    readonly text: string;
    /** The number of occurrences, and when the first one began. */
    readonly count: number;
    readonly firstAt: string;
  }[];
}

export type JsonOutput =
  | StatusData
  | ExplanationData
  | CheckData
  | OkToStopData
  | MembersData
  | InstancesData
  | WarningsData
  | OperationsData
  | LogsData
  | UpgradePreviewData
  | PlanData
  | RefusalData
  | RunData
  | RunsData
  | DoctorData
  | ProblemData
  | HelpData
  | IdentityData
  | VersionData
  | IncidentData
  | IncidentsData
  | TimelineData
  | WatchData;
