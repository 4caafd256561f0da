/** Stages files on members before a run is planned. */
import type { MemberName, RunId } from '../domain/common/ids.ts';
import type { StagingType } from '../domain/common/operation-names.ts';
import type { ClusterConfig } from '../domain/observation/cluster-config.ts';
import type { ClientSession, StagingStatus } from '../domain/observation/snap-updates.ts';
import type { StagedUpdates, UpdateSelection } from '../domain/plan/operations/host-updates.ts';

export interface StagingRequest {
  readonly cluster: ClusterConfig;
  readonly onProgress: (progress: ReadonlyMap<MemberName, StagingStatus>) => void;
  /** Aborting this signal cancels the downloads on the members. */
  readonly aborted?: AbortSignal;
}

interface UpgradeStaging extends StagingRequest {
  /** The revision for each member. Revisions differ by architecture. */
  readonly revisions: ReadonlyMap<MemberName, string>;
}

interface UpdateStaging extends StagingRequest, UpdateSelection {
  readonly members: readonly MemberName[];
}

export interface Stager {
  /** Stages the snap on all members in parallel. Never rejects for member, snapd or snap store errors. */
  stage(request: UpgradeStaging): Promise<ReadonlyMap<MemberName, StagingStatus>>;
  /** The same for the pending updates of the hosts. */
  stageUpdates(request: UpdateStaging): Promise<StagedUpdates>;
  /** Lists the open LXD client sessions, and the members that could not be checked. */
  sessions(cluster: ClusterConfig): Promise<readonly ClientSession[]>;
  /** Removes the staged files, except the updates of the runs in `keep`. Returns the members on which some may remain. */
  unstage(cluster: ClusterConfig, type: StagingType, keep?: readonly RunId[]): Promise<readonly MemberName[]>;
}
