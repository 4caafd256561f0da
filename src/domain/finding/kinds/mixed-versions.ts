/** The kinds of findings about members that have different versions installed. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { RISK, VERSION_FAULT } from '../problem-traits.ts';
import type { InstalledBuild } from '../shared-params.ts';

export interface MixedVersionsParams {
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
  'same-count-different-version': {
    readonly groups: readonly BuildGroup[];
    readonly extensions: number;
    /** Whether the releases or API extension names differ, rather than only the builds. */
    readonly differ: boolean;
    readonly namesDiffer: boolean;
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
  /** The finding's members have the older version. If `newer` is empty, they only have a half-configured package. */
  'package-upgrade-unfinished': {
    readonly newer: readonly MemberName[];
    readonly version: string | null;
    readonly packages?: readonly string[];
    /** The newer members wait, and an older one cannot start. */
    readonly isBlocking: boolean;
    /** The newer members that are waiting now. Absent in entries of Lockstep 0.4.0, as is `isMigrated`. */
    readonly waiting?: readonly MemberName[];
    /** The database already has the newer schema, so the older members were downgraded. */
    readonly isMigrated?: boolean;
    /** An older member that can still dump the database before it is migrated. */
    readonly dumpOn: MemberName | null;
    /** The members on which apt has not finished. */
    readonly unconfigured: readonly MemberName[];
  };
}

/** Members that have the same build. */
export interface BuildGroup {
  readonly members: readonly MemberName[];
  readonly build: InstalledBuild;
  /** The API extension count of the running daemons if it differs from the installed build's, otherwise null. */
  readonly running: number | null;
}

export const MIXED_VERSIONS_KINDS: KindTable<MixedVersionsParams> = {
  'mixed-binaries': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'mixed-binaries' },
    refusal: 'mixed-binaries',
    rolling: true,
    unhealthy: true,
    problem: VERSION_FAULT,
    suggestsRecovery: () => true,
  },
  'same-count-different-version': {
    check: 'versions',
    role: 'advisory',
    startHazard: null,
    refusal: 'mixed-binaries',
    watch: 'always',
    rolling: true,
    problem: { ...RISK, repairedBy: 'version-change' },
  },
  'upgrade-waiting': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'upgrade-waiting' },
    rolling: true,
    unhealthy: true,
    problem: VERSION_FAULT,
    suggestsRecovery: ({ of }) => of !== 'failing',
  },
  'package-upgrade-unfinished': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'mixed-binaries' },
    refusal: 'mixed-binaries',
    unhealthy: true,
    recoverable: false,
    problem: VERSION_FAULT,
  },
};
