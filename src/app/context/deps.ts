/**
 * Types of the dependencies that the composition root passes to the use cases. The interfaces to the engine and the
 * prober declare only what this layer needs.
 */
import type { DoctorCheck } from '../../chat/views/doctor.ts';
import type { CommandDoc } from '../../chat/views/help.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation, MemberObservation } from '../../domain/observation/observation.ts';
import type { ReleaseTable } from '../../domain/observation/release.ts';
import type { ChannelHead, UpdateCheckResult } from '../../domain/observation/snap-updates.ts';
import type { Stager } from '../../ports/stager.ts';
import type { LockOwnerArtifacts } from '../../domain/plan/take-over.ts';
import type { Platform } from '../../domain/common/person.ts';
import type { ResumeRequest } from '../../domain/run/manual-override.ts';
import type { Run } from '../../domain/run/run.ts';
import type { ChatPort } from '../../ports/chat.ts';
import type { ImageRenderer } from '../../ports/image.ts';
import type { Metrics } from '../../ports/metrics.ts';
import type { Store } from '../../ports/store.ts';
import type { Clock, Ids, Log, Timers } from '../../ports/system.ts';
import type { Webhook } from '../../ports/webhook.ts';
import type { OwnHost } from '../../procedures/shared/planner-context.ts';
import type { MaintenanceReader } from '../../probe/maintenance-reader.ts';
import type { RaftLogReader } from '../../probe/raft-log-reader.ts';
import type { MemberReader } from '../../probe/member-reader.ts';

interface Prober {
  /** Member and network failures are reported in the result, never as a rejection. */
  probe(
    cluster: ClusterConfig,
    options?: {
      readonly onMember?: (member: MemberObservation) => void;
      /** Probe timeout per member in ms, including the time to connect. */
      readonly timeoutMs?: number;
      /** A member then tests its links only if it sees a problem. */
      readonly skipsLinkTests?: boolean;
      /** The probe may then repeat a measurement of the storage pools that is some minutes old. */
      readonly isMonitoring?: boolean;
    },
  ): Promise<ClusterObservation>;
}

export interface UpdateReader {
  /**
   * Reads the update that is available to a member. Failures of the member, snapd or the snap store never cause a
   * rejection. Resolves to `unknown` soon after `stopping` fires.
   */
  read(cluster: ClusterConfig, member: Member, stopping: AbortSignal): Promise<UpdateCheckResult>;
  /** Lists the current release of each snap channel for this member. The list is empty if the query fails. */
  channels(cluster: ClusterConfig, member: Member, stopping: AbortSignal): Promise<readonly ChannelHead[]>;
}

export interface HostUpdatesTracker {
  /** Adds the readings that exist, and asks no member. */
  addReadings(observation: ClusterObservation): Promise<ClusterObservation>;
  /** Reads the hosts that are due, and adds what arrives in time. Returns the same object if it asks none. */
  renew(cluster: ClusterConfig, observation: ClusterObservation): Promise<ClusterObservation>;
  renewInBackground(cluster: ClusterConfig, observation: ClusterObservation): void;
  /** Cancels the readings in progress. */
  close(): Promise<void>;
}

/** Controls the runs that this process executes. */
export interface RunControl {
  /** Starts executing an approved run in the background. */
  begin(run: RunId): void;
  /** Resolves with the run once this process has stopped executing it, or with null if it does not exist. */
  settled(run: RunId): Promise<Run | null>;
  /** Releases, in the background, the locks of a run that a user ended while it was not executing. */
  release(run: RunId): void;
  /** Applies an operator's decision to a paused run: retry the step or mark it as done. */
  resume(request: ResumeRequest): Promise<Run>;
}

export type { DoctorCheck };

/** Reads the files that another Lockstep installation has left on the members while it holds the cluster's lock. */
interface LockHolderReader {
  /** Never rejects. An unreachable member contributes no information. */
  readArtifacts(cluster: ClusterConfig): Promise<readonly LockOwnerArtifacts[]>;
}

export interface AppDeps {
  /**
   * The configured clusters. A configuration reload changes this array in place, so do not cache values derived from
   * it.
   */
  readonly clusters: readonly ClusterConfig[];
  readonly releases: ReleaseTable;
  readonly store: Store;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly ids: Ids;
  readonly log: Log;
  readonly prober: Prober;
  /** Absent if this process does not ask the stop gate. */
  readonly maintenance?: MaintenanceReader;
  /** Absent if this process does not read raft logs. */
  readonly raftLogs?: RaftLogReader;
  readonly ownHost?: OwnHost;
  /** Absent if this process does not check for available updates. */
  readonly offers?: UpdateReader;
  /** Absent if this process does not read the hosts' pending updates. */
  readonly hostUpdates?: HostUpdatesTracker;
  /** Absent if this process reads no lists or logs from the members. */
  readonly reader?: MemberReader;
  /** Absent if this process does not perform upgrades. */
  readonly stager?: Stager;
  /** Absent if this process does not support `--take-over`. */
  readonly lockHolders?: LockHolderReader;
  readonly runs: RunControl;
  /** `kick` delivers pending cards immediately instead of at the next interval. */
  readonly outbox: { kick(): void };
  readonly chats: ReadonlyMap<Platform, ChatPort>;
  /**
   * This installation's secret. Button tokens are derived from it, so that cards can be rendered again after a restart.
   */
  readonly tokenKey: string;
  readonly codeVersion: string;
  /** Absent if metrics are disabled. */
  readonly metrics?: Metrics;
  /** The outbox sends its events. Use it directly only if the database cannot be written. */
  readonly webhook?: Webhook | undefined;
  /** Absent if no image renderer is available. */
  readonly imageRenderer?: ImageRenderer;
  /** Runs the `doctor` checks that need no cluster member: configuration, data directory, disk space and database. */
  localChecks(): Promise<readonly DoctorCheck[]>;
  readonly docs: readonly CommandDoc[];
  /** Lines that end the help instead of the names of the user's clusters, such as the simulator's scenario. */
  readonly helpNotes: readonly string[];
}
