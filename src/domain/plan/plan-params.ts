/**
 * Message params for what an approver needs to know about a plan, and the facts that the plan depends on. They are
 * stored with the run, so a code must keep its meaning and fields may only be added. `src/messages` builds the text.
 * Plans from older Lockstep versions contain finished text instead.
 */
import type { SshSign } from '../observation/observation.ts';
import type { MemberName } from '../common/ids.ts';

type Members = readonly MemberName[];

/** An LXD build, identified by its version or, if that is unknown, by its API extension count. */
export interface PlanBuild {
  readonly version: string | null;
  readonly extensions: number;
}

/** The API downtime that a plan causes: which members are affected, and for roughly how long. */
export type DowntimeParams =
  /** No downtime: the plan only removes a patch file. */
  | { readonly code: 'none' }
  /**
   * The API is already down, and returns soon after the patch file that corrects the nodes table is applied on the
   * members in `on`. Plans from Lockstep 0.1.1 and earlier name a single member in `by`.
   */
  | { readonly code: 'patched'; readonly down: Members; readonly on?: Members; readonly by?: MemberName }
  | { readonly code: 'without-dead'; readonly down: Members; readonly dead: MemberName }
  | { readonly code: 'restarted'; readonly serving: Members; readonly all: Members }
  | { readonly code: 'live'; readonly serving: Members; readonly writer: MemberName; readonly back: Members }
  | {
      readonly code: 'moved';
      readonly members: Members;
      readonly to: PlanBuild;
      /** Whether a database patch follows the version change. All members are then back online after the patch. */
      readonly isPatched: boolean;
      readonly serving: Members;
    }
  /**
   * `order` lists the upgrade batches. Plans from Lockstep 0.1.1 and earlier have neither `order` nor `downtime`: they
   * upgrade one member first, then all others at once.
   */
  | {
      readonly code: 'upgraded';
      readonly members: Members;
      readonly to: PlanBuild;
      readonly order?: readonly Members[];
      readonly downtime?: DowntimeCause;
    };

/**
 * Why the API is unavailable during an upgrade:
 * - `restart`: all members are upgraded, and the last one restarts.
 * - `partial`: like `restart`, but some members already have the new LXD.
 * - `patch`: all members crash-loop until the nodes table is patched.
 * - `down`: the installed release fails to start, so the API is unavailable already.
 * - `none`: at least one member stays online throughout.
 */
export type DowntimeCause = 'none' | 'restart' | 'partial' | 'patch' | 'down';

/** The number of running instances on each member. `count` is null if unknown. */
type RunningInstanceCounts = readonly { readonly member: MemberName; readonly count: number | null }[];

export type InstanceImpactParams =
  | { readonly code: 'none' }
  /** `dead`: the excluded dead member, whose instances are unknown. */
  | { readonly code: 'untouched'; readonly running: RunningInstanceCounts; readonly dead: MemberName | null }
  | { readonly code: 'kept'; readonly running: RunningInstanceCounts }
  | {
      readonly code: 'shut-down';
      readonly running: RunningInstanceCounts;
      readonly stopped: number;
      readonly on: Members;
    };

/** An irreversible effect of a plan. */
export type IrreversibleParams =
  /** `rows` holds member names from the nodes table. `from` and `to` are API extension counts. */
  | { readonly code: 'rows'; readonly rows: readonly string[]; readonly from: readonly number[]; readonly to: number }
  | { readonly code: 'moved-rows'; readonly rows: readonly string[]; readonly to: number }
  | {
      readonly code: 'live-rows';
      readonly rows: readonly { readonly member: MemberName; readonly from: number; readonly to: number }[];
    }
  | { readonly code: 'dead-row'; readonly member: MemberName; readonly from: number; readonly to: number }
  /** The dead member that the plan excludes needs a manual follow-up. */
  | { readonly code: 'follow-up' }
  /** A downgrade does not undo data changes made by the newer LXD. */
  | { readonly code: 'data'; readonly to: PlanBuild }
  | { readonly code: 'schema'; readonly schema: number }
  /**
   * The new LXD removes a feature that the cluster uses. `uses` is the number of affected instances and profiles, or
   * null if unknown.
   */
  | { readonly code: 'healing-removed' }
  | { readonly code: 'nvidia-removed'; readonly uses: number | null }
  | { readonly code: 'extensions-removed'; readonly names: readonly string[] }
  /** Each member's local database is upgraded to this schema version when the new LXD first starts. */
  | { readonly code: 'local-schema'; readonly schema: number };

/** How a plan can be rolled back. */
export type RollbackParams =
  /** The plan only removes a patch file, so the same patch can be planned again. */
  | { readonly code: 'draft-again' }
  /**
   * Refresh all members back to the newer snap revision that they had before the downgrade. `revision` is null if no
   * revision is known to be retained on every member.
   */
  | { readonly code: 'forward'; readonly revision: string | null; readonly isDevmode: boolean }
  | { readonly code: 'dead-row'; readonly dead: MemberName }
  | { readonly code: 'live' }
  /** The plan downgrades no member, so rolling it back requires a planned downgrade. */
  | { readonly code: 'higher' }
  | {
      readonly code: 'back-up';
      readonly isPatched: boolean;
      readonly before: readonly { readonly member: MemberName; readonly revision: string | null }[];
    }
  /** The snap file from before the upgrade is kept on each member, so that it can be installed again. */
  | {
      readonly code: 'old-file';
      readonly isSchemaRaised: boolean;
      readonly before: readonly { readonly member: MemberName; readonly revision: string | null }[];
    };

/** The plan keeps a downgrade that snapd's next refresh would undo. `at` is the time of that refresh, if known. */
export interface DowngradeWarning {
  readonly code: 'downgrade-unheld';
  readonly members: Members;
  readonly at: number | null;
}

export type PlanWarningParams =
  /** Warns about the instances that LXD will start automatically. The plan lists them. */
  | { readonly code: 'starts' }
  | { readonly code: 'unheld' | 'links-untested'; readonly members: Members }
  | DowngradeWarning
  | {
      readonly code:
        | 'lower-refreshes'
        | 'evidence-only'
        | 'healing-unread'
        | 'as-before'
        | 'still-mixed'
        | 'fix-unverified'
        | 'store-closed';
    }
  /** `cluster.healing_threshold` is set to 0, either in the run's first step (`isFirst`) or by its patch file. */
  | { readonly code: 'healing'; readonly thresholdS: number; readonly isFirst: boolean }
  | { readonly code: 'maybe-alive'; readonly dead: MemberName; readonly sign?: SshSign }
  | { readonly code: 'healed-elsewhere'; readonly dead: MemberName }
  | { readonly code: 'stay-stopped' | 'change-hangs' | 'hold-stays'; readonly members: Members }
  | { readonly code: 'kernel-old'; readonly members: Members; readonly wanted: string }
  | { readonly code: 'microcloud'; readonly snaps: readonly string[] }
  /** `until` is in epoch ms. */
  | { readonly code: 'hold-ends'; readonly members: Members; readonly until: number }
  /** `change` is the snapd change id. */
  | { readonly code: 'refresh-failed'; readonly member: MemberName; readonly change: string }
  /** The member tracks `channel` instead of `wanted`. */
  | {
      readonly code: 'other-channel';
      readonly member: MemberName;
      readonly channel: string | null;
      readonly wanted: string;
    }
  | { readonly code: 'may-refresh'; readonly channel: string | null; readonly version: string | null };

/** The follow-up that is required for an excluded dead member. */
export type FollowUpParams =
  | { readonly code: 'not-looked-at' }
  | {
      readonly code: 'remove-or-match';
      readonly living: Members;
      readonly version: string;
      /**
       * The API extension count that the excluded member would record in the nodes table again if it returned
       * unchanged. Null if it would fail to start instead.
       */
      readonly records: number | null;
    };

interface FactValues {
  /** For example `10.0.0.2:22`. */
  address: string;
  build: { readonly version: string; readonly revision: string | null };
  architecture: string;
  /** The API extension count. `extension-names` is a hash of the extension names. */
  extensions: number;
  'extension-names': string;
  schema: number;
  installation: string;
  channel: string;
  /** Whether refreshes are held. */
  held: boolean;
  /** `mark` is a hash of the patch file's content, or null if there is no patch file. */
  'patch-file': { readonly mark: string | null };
  'local-patch-file': boolean;
  'recovery-tarball': boolean;
  'lxd-debug': boolean;
  /** Whether the snap's stop script handles the `crashed` state. */
  'stop-ends-crashed': boolean;
  'database-schema': number;
  /** The member names in the nodes table, in order. */
  rows: readonly string[];
  row: {
    readonly id: number;
    readonly address: string;
    readonly schema: number;
    readonly apiExtensions: number;
    readonly state: string;
  };
  /** `cluster.healing_threshold` in seconds. 0 means that healing is off. */
  healing: number;
}

/**
 * A fact that a plan depends on, as stored with the plan. `of` is the kind of fact and `is` its value. `about` is a
 * member name, or empty for a cluster-wide fact.
 */
export type PlanFact<K extends keyof FactValues = keyof FactValues> = {
  readonly [P in K]: { readonly of: P; readonly about: string; readonly is: FactValues[P] };
}[K];

export interface ChangedFact {
  readonly was: PlanFact;
  readonly now: PlanFact;
}
