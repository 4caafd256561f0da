/**
 * Message params that are embedded in run events: unmet checks of the final verification, step results, and the reasons
 * why a plan no longer matches the cluster.
 */
import type { DaemonPhase } from '../diagnosis/types.ts';
import type { MemberName } from '../common/ids.ts';

/** The API extension count and schema version in a member's row. */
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
  /** The row of the excluded dead member. `extensions` is null if it has no row. */
  | { readonly code: 'dead-row'; readonly extensions: number | null; readonly planned: number }
  /** The member's status in LXD's cluster list, in lowercase. Untrusted member output. Null if no member lists it. */
  | { readonly code: 'status'; readonly listed: string | null }
  | { readonly code: 'heartbeat'; readonly advances: number; readonly isSinceReady: boolean }
  | { readonly code: 'left-over'; readonly isRead: boolean }
  /** `changes` holds snapd change ids. */
  | { readonly code: 'snap-change'; readonly changes: readonly string[] }
  | { readonly code: 'instances-ended'; readonly ended: number; readonly all: number }
  /** The number of containers that lost their LXCFS. Null if LXCFS is not running at all. */
  | { readonly code: 'lxcfs-ended'; readonly containers: number | null }
);

export type UnmetCheckParams = UnmetClusterCheck | UnmetMemberCheck;

/** The instances started on one member: the first few names and the total count. */
export interface StartedInstances {
  readonly member: MemberName;
  readonly names: readonly string[];
  readonly all: number;
}
