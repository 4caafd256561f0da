/**
 * What a person has to know of a plan before approving it, as it is stored with the run: a code keeps its meaning, and its fields only
 * grow. `src/messages/plans` makes the sentences. Finished text stands there in plans from before.
 */
import type { MemberName } from '../common/ids.ts';

type Members = readonly MemberName[];

/** An LXD by its version; by its number of API extensions where no version is known. */
export interface Build {
  readonly version: string | null;
  readonly extensions: number;
}

/** Whose API is down, and about how long. */
export type OutageSays =
  /** Only a patch file goes. */
  | { readonly code: 'none' }
  /** Down already; back soon after the patch `on` these members. Plans up to 0.1.1 name a single one, `by`. */
  | { readonly code: 'patched'; readonly down: Members; readonly on?: Members; readonly by?: MemberName }
  | { readonly code: 'without-dead'; readonly down: Members; readonly dead: MemberName }
  | { readonly code: 'restarted'; readonly serving: Members; readonly all: Members }
  | { readonly code: 'live'; readonly serving: Members; readonly writer: MemberName; readonly back: Members }
  | {
      readonly code: 'moved';
      readonly members: Members;
      readonly to: Build;
      /** A patch follows, and all are back after that. */
      readonly isPatched: boolean;
      readonly serving: Members;
    }
  /** `order`: the batches. Plans up to 0.1.1 have neither it nor `downtime`: one member first, then all others at once. */
  | {
      readonly code: 'upgraded';
      readonly members: Members;
      readonly to: Build;
      readonly order?: readonly Members[];
      readonly downtime?: Downtime;
    };

/**
 * Why no member answers during an upgrade. `restart`: all members move, and the last one restarts. `partial`: the same where some have the
 * new LXD already. `patch`: all crash-loop until the rows are patched. `none`: some member serves throughout.
 */
export type Downtime = 'none' | 'restart' | 'partial' | 'patch';

/** Per member how many run; null where they could not be counted. */
type Running = readonly { readonly member: MemberName; readonly count: number | null }[];

export type InstancesSays =
  | { readonly code: 'none' }
  /** `dead`: what runs on the member that is given up is not known. */
  | { readonly code: 'untouched'; readonly running: Running; readonly dead: MemberName | null }
  | { readonly code: 'kept'; readonly running: Running }
  | { readonly code: 'shut-down'; readonly running: Running; readonly stopped: number; readonly on: Members };

/** What can't be undone. */
export type LastingSays =
  /** Names out of the nodes table, and numbers of API extensions. */
  | { readonly code: 'rows'; readonly rows: readonly string[]; readonly from: readonly number[]; readonly to: number }
  | { readonly code: 'moved-rows'; readonly rows: readonly string[]; readonly to: number }
  | {
      readonly code: 'live-rows';
      readonly rows: readonly { readonly member: MemberName; readonly from: number; readonly to: number }[];
    }
  | { readonly code: 'dead-row'; readonly member: MemberName; readonly from: number; readonly to: number }
  /** What has to become of the member that is given up. */
  | { readonly code: 'follow-up' }
  /** Data changes of the higher LXD. */
  | { readonly code: 'data'; readonly to: Build }
  | { readonly code: 'schema'; readonly schema: number }
  /** The new LXD lacks a feature that the cluster uses. `uses`: instances and profiles; null where unknown. */
  | { readonly code: 'healing-removed' }
  | { readonly code: 'nvidia-removed'; readonly uses: number | null }
  | { readonly code: 'extensions-removed'; readonly names: readonly string[] }
  /** Of each member's own database, from its first start on. */
  | { readonly code: 'local-schema'; readonly schema: number };

/** How it is undone otherwise. */
export type RollbackSays =
  /** The same patch can be drafted again. */
  | { readonly code: 'draft-again' }
  /** Null: no revision is known that every member still keeps. */
  | { readonly code: 'forward'; readonly revision: string | null; readonly isDevmode: boolean }
  | { readonly code: 'dead-row'; readonly dead: MemberName }
  | { readonly code: 'live' }
  /** Nobody goes lower. */
  | { readonly code: 'higher' }
  | {
      readonly code: 'back-up';
      readonly isPatched: boolean;
      readonly before: readonly { readonly member: MemberName; readonly revision: string | null }[];
    }
  /** The present snap's file stays on the member. */
  | {
      readonly code: 'old-file';
      readonly isSchemaRaised: boolean;
      readonly before: readonly { readonly member: MemberName; readonly revision: string | null }[];
    };

export type WarningSays =
  /** What LXD starts by itself, as the plan has it. */
  | { readonly code: 'starts' }
  | { readonly code: 'unheld'; readonly members: Members }
  | {
      readonly code:
        | 'lower-refreshes'
        | 'evidence-only'
        | 'healing-unread'
        | 'as-before'
        | 'still-mixed'
        | 'store-closed';
    }
  /** `cluster.healing_threshold` goes to 0 first, or by the patch. */
  | { readonly code: 'healing'; readonly thresholdS: number; readonly isFirst: boolean }
  | { readonly code: 'maybe-alive' | 'healed-elsewhere'; readonly dead: MemberName }
  | { readonly code: 'stay-stopped' | 'change-hangs' | 'hold-stays'; readonly members: Members }
  | { readonly code: 'kernel-old'; readonly members: Members; readonly wanted: string }
  | { readonly code: 'microcloud'; readonly snaps: readonly string[] }
  /** `until`: ms UTC. */
  | { readonly code: 'hold-ends'; readonly members: Members; readonly until: number }
  /** Number of snapd's change. */
  | { readonly code: 'refresh-failed'; readonly member: MemberName; readonly change: string }
  /** Channels, as the members follow them. */
  | {
      readonly code: 'other-channel';
      readonly member: MemberName;
      readonly channel: string | null;
      readonly wanted: string;
    }
  | { readonly code: 'may-refresh'; readonly channel: string | null; readonly version: string | null };

/** What has to become of a member that was given up. */
export type FollowUpSays =
  | { readonly code: 'not-looked-at' }
  | {
      readonly code: 'remove-or-match';
      readonly living: Members;
      readonly version: string;
      /** Number of API extensions that it records again when it returns as it is; null where it fails instead. */
      readonly records: number | null;
    };
