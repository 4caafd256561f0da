/** What the end of a run lacks, and what else is to be told of it. */
import type { DaemonPhase } from '../diagnosis/types.ts';
import type { MemberName } from '../common/ids.ts';

/** What one member's row has recorded. */
interface Recorded {
  readonly extensions: number;
  readonly schema: number;
}

type OfCluster = { readonly member: null } & (
  | { readonly code: 'no-live-rows' }
  /** Null where it could not be read. */
  | { readonly code: 'schema-changed'; readonly schema: number | null; readonly planned: number | null }
  | { readonly code: 'healing'; readonly seconds: number | null; readonly before: number }
);

type OfMember = { readonly member: MemberName } & (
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
  | { readonly code: 'row-differs'; readonly recorded: Recorded; readonly planned: Recorded }
  /** API extensions; null where they are not known. */
  | {
      readonly code: 'count-differs';
      readonly running: number | null;
      readonly installed: number | null;
      readonly planned: number;
    }
  /** Of the member that was given up; null where it has no row. */
  | { readonly code: 'dead-row'; readonly extensions: number | null; readonly planned: number }
  /** As LXD lists it, in small letters: its own text. Null where nobody does. */
  | { readonly code: 'status'; readonly listed: string | null }
  | { readonly code: 'heartbeat'; readonly advances: number; readonly isSinceReady: boolean }
  | { readonly code: 'left-over'; readonly isRead: boolean }
  /** Numbers of snapd's changes. */
  | { readonly code: 'snap-change'; readonly changes: readonly string[] }
  | { readonly code: 'instances-ended'; readonly ended: number; readonly all: number }
  /** Containers that ran on without it; null where no LXCFS runs at all. */
  | { readonly code: 'lxcfs-ended'; readonly containers: number | null }
);

export type EndSays = OfCluster | OfMember;

/** Instances of one member: the first names, and how many there are. */
export interface StartedOn {
  readonly member: MemberName;
  readonly names: readonly string[];
  readonly all: number;
}
