/**
 * Message params for findings about LXD versions, recorded API extension counts, database schemas and available
 * updates.
 */
import type { MemberName } from '../common/ids.ts';
import type { InstanceGroup } from '../cluster/impact.ts';

/** The LXD build installed on a member, as far as it is known. */
export interface InstalledBuild {
  /** For example `5.0.1`. Null if the snap's version string contains no release. */
  readonly release: string | null;
  readonly extensions: number | null;
}

/** Members that have the same build. */
export interface BuildGroup {
  readonly members: readonly MemberName[];
  readonly build: InstalledBuild;
  /** The API extension count of the running daemons if it differs from the installed build's, otherwise null. */
  readonly running: number | null;
}

export interface VersionFindingParams {
  'stale-counter': {
    /** The build that all members run. */
    readonly runs: InstalledBuild;
    readonly extensions: number;
    /** The higher API extension counts recorded in the cluster database, in ascending order. */
    readonly recorded: readonly number[];
    /** The number of rows in the nodes table that record a higher API extension count than the members have. */
    readonly rows: number;
    /** Whether the log shows a cause other than the stale API extension counts for the current failure. */
    readonly isBesides: boolean;
  };
  'stale-counter-while-serving': {
    readonly serving: readonly MemberName[];
    readonly extensions: number;
    readonly recorded: readonly number[];
    readonly rows: number;
  };
  'self-healing-version':
    | {
        readonly of: 'all';
        readonly runs: InstalledBuild;
        readonly recorded: readonly number[];
        /** Members on which LXD must be started manually. */
        readonly stopped: readonly MemberName[];
        /** Whether a stopped member's unit has failed and must be reset first. */
        readonly isReset: boolean;
      }
    | { readonly of: 'some' };
  /** The cluster is healthy. `runs` is the build that all members run. */
  'in-step': {
    readonly runs: InstalledBuild;
    /** Set if instances are not running, and Lockstep could not read whether that is intended. */
    readonly stopped?: { readonly notRunning: InstanceGroup; readonly members: readonly string[] };
  };
  'mixed-binaries': {
    /** Sorted by API extension count, lowest first. */
    readonly groups: readonly BuildGroup[];
    /** Members that present a lower API extension count to the cluster than another member does. */
    readonly lower: readonly MemberName[];
    /**
     * Whether all members in `lower` have LXD's downgrade fix (canonical/lxd#15314), and so wait instead of failing.
     */
    readonly lowerWait: boolean;
    readonly higher: readonly MemberName[];
    /** A recorded API extension count that is higher than any member's. Null if there is none. */
    readonly recorded: number | null;
    /** Members that present a different API extension count to the cluster than their installed binary has. */
    readonly replaced: readonly MemberName[];
    /** If only a minority of members differs, the majority's build and whether changing to it is an upgrade. */
    readonly shortest: { readonly build: InstalledBuild; readonly isForward: boolean } | null;
  };
  'upgrade-waiting':
    | {
        readonly of: 'unfinished';
        readonly ahead: InstalledBuild;
        /** The members that the upgraded members are waiting for. Empty if unknown. */
        readonly behind: readonly MemberName[];
        /**
         * The members in `behind` that are online and about to refresh themselves. `channels` lists their channels,
         * which are untrusted member output.
         */
        readonly refreshing: readonly MemberName[];
        readonly channels: readonly string[];
      }
    | {
        /** The waiting members are on a different track than all other members. */
        readonly of: 'astray';
        readonly ahead: InstalledBuild;
        readonly others: readonly MemberName[];
        readonly home: InstalledBuild;
        /**
         * The schema versions that the database would be converted from and to. Null if the schema would not change.
         */
        readonly schemas: { readonly from: number | null; readonly to: number | null } | null;
      }
    | {
        /** All members have the new LXD, but some fail to start. */
        readonly of: 'failing';
        readonly others: readonly MemberName[];
        readonly areStopped: boolean;
      };
  'same-count-different-version': {
    readonly groups: readonly BuildGroup[];
    readonly extensions: number;
    /** Whether the releases or API extension names differ, rather than only the builds. */
    readonly differ: boolean;
    readonly namesDiffer: boolean;
  };
  'latent-skew': {
    readonly counts: readonly { readonly member: MemberName; readonly runs: number; readonly recorded: number }[];
    /** Whether any affected row of the nodes table records a lower API extension count than its member runs. */
    readonly isRowLow: boolean;
    /** Members whose start fails or waits because of the incorrect rows in the nodes table. */
    readonly held: readonly MemberName[];
  };
  'running-differs-from-installed': /** `affectsInstances`: apt has overwritten the binary that the daemon calls to start an instance. */
    | { readonly of: 'replaced'; readonly countsDiffer: boolean; readonly affectsInstances?: true }
    /** An LXD process is running outside systemd's control. */
    | { readonly of: 'orphan' }
    /** The snap's service is down, but the cluster still receives the member's heartbeats. */
    | { readonly of: 'another-package' };
}

/** Params of a finding whose messages need only its member list. */
export type NoParams = Readonly<Record<string, never>>;

/**
 * How an available update's API extension count and schema version compare with those of the members. `unread`: a
 * member's values could not be read. `unknown`: the update's values are unknown.
 */
export type UpdateDirection = 'same' | 'more' | 'fewer' | 'newer-schema' | 'older-schema' | 'unread' | 'unknown';

export interface UpdateFindingParams {
  'newer-in-channel': {
    /** Null if the name contains characters that are not valid in a channel name. */
    readonly channel: string | null;
    readonly release: string | null;
    readonly revision: string;
    /** Null if the update's API extension count is unknown. */
    readonly counted: {
      readonly extensions: number;
      readonly hasFix: boolean | null;
      /** The release from which `extensions` and `hasFix` were taken, if no member has the binary to read them from. */
      readonly assumedOf: string | null;
    } | null;
    readonly direction: UpdateDirection;
    /** Whether the update would upgrade the database schema, which is irreversible. Null if unknown. */
    readonly raisesSchema: boolean | null;
    /**
     * The members that do not have the update yet, each with its installed build and whether its refreshes are held.
     */
    readonly behind: readonly { readonly member: MemberName; readonly has: InstalledBuild; readonly isHeld: boolean }[];
  };
}

export interface SchemaFindingParams {
  /** `schema` is the database's schema version. Null unless all affected members are known to have an older one. */
  'schema-newer': { readonly schema: number | null };
  'schema-inconsistent': NoParams;
  /**
   * `names` are those of the rows, and untrusted member output. `databaseSchema` is null unless it was read live, so
   * that a migration can be neither shown nor ruled out.
   */
  'row-ahead': { readonly names: readonly string[]; readonly schema: number; readonly databaseSchema: number | null };
  /** `schema` is the local database's schema version, if the daemon's error has it. */
  'local-schema-newer': { readonly schema?: number };
}
