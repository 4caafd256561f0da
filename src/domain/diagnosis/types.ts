/**
 * The result types of a diagnosis: an assessment of each member, the chosen nodes table and the findings. The status
 * card, the planner and the JSON output read these types, so an unknown fact is always null, never a default value.
 */
import type { InstanceGroup } from '../cluster/impact.ts';
import type { MemberName } from '../common/ids.ts';
import type { MemberChecks } from '../finding/checks.ts';
import type { Finding } from '../finding/finding.ts';
import type { KnownProblem } from '../observation/known-problems.ts';
import type { DaemonPhase, MemberRow, NodesTable } from '../observation/observation.ts';
import type { HasPackaging } from '../observation/packaging.ts';
import type { PoolGap } from './shared/pool-state.ts';

/**
 * The source of an installed binary's API extension count, most reliable first: measured in the binary, reported by its
 * API, taken from a member with the same binary, or looked up in Lockstep's table of LXD releases.
 */
export type CountSource = 'binary' | 'api' | 'peer' | 'table';

export interface InstalledCount {
  readonly extensions: number;
  /** The global database schema version. Null if only the API extension count is known. */
  readonly schema: number | null;
  /** API extension names in order. Null if unknown. */
  readonly names: readonly string[] | null;
  readonly source: CountSource;
  /** Less reliable sources that report a different API extension count. They do not affect the result. */
  readonly disagreeing: readonly { readonly source: CountSource; readonly extensions: number }[];
}

export interface RunningCount {
  /** Excludes LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS, which LXD applies only to the nodes table and version checks. */
  readonly extensions: number;
  readonly schema: number | null;
  readonly source: 'api' | 'process';
}

export interface MemberAssessment {
  readonly member: MemberName;
  /** Whether the probe returned facts for this member. */
  readonly reachable: boolean;
  readonly phase: DaemonPhase;
  readonly installed: InstalledCount | null;
  readonly running: RunningCount | null;
  /** The member's row in the chosen nodes table, which another member may have supplied. */
  readonly row: MemberRow | null;
  /** The version string from `snap list` or dpkg. Untrusted member output. */
  readonly version: string | null;
  readonly revision: string | null;
  readonly architecture: string | null;
  /**
   * Whether the installed LXD has the downgrade fix (canonical/lxd#15314): on version skew it waits and corrects its
   * row by itself. Null if unknown.
   */
  readonly hasFix: boolean | null;
  /** Number of running instances. */
  readonly instances: number | null;
  /** Set if the cluster considers the member offline, because its last heartbeat is too old. */
  readonly isSilent?: true;
  /** Set if the daemon reports that it is ready, but gets no answer from the database. */
  readonly lacksDatabase?: true;
}

/** The state of the connections that one member opens to another. */
export type LinkState = 'working' | 'broken' | 'untested';

/**
 * The chosen `nodes` table and the member that supplied it. `at` is when the table was queried or, for the database
 * copy on a member's disk, when that copy was written. Both are on Lockstep's clock.
 */
export type ChosenNodesTable = NodesTable & { readonly member: MemberName };

export interface UncheckedPools {
  readonly source: 'pools';
  readonly gaps: readonly {
    readonly gap: PoolGap;
    readonly pools: readonly string[];
    readonly members: readonly string[];
  }[];
}

/** Something that the cluster uses and the probe has not checked. `notRunning` are instances that LXD would start. */
export type UncheckedSource =
  | { readonly source: 'ceph' | 'ovn' }
  | UncheckedPools
  | { readonly source: 'instances'; readonly notRunning: InstanceGroup; readonly members: readonly string[] };

export interface Diagnosis extends HasPackaging {
  /** Absent if there is none. It does not count for the cluster's health. */
  readonly unchecked?: readonly UncheckedSource[];
  /** Sorted and never empty. `in-step` (healthy) appears with no other finding than `reboot-due` and notes. */
  readonly findings: readonly Finding[];
  /** The result of every check, with one entry per configured member, in configuration order. */
  readonly checks: readonly MemberChecks[];
  readonly rows: ChosenNodesTable | null;
  /** One entry per configured member, in configuration order. */
  readonly members: readonly MemberAssessment[];
  /** Present in a partition. The rows are the sources and the columns the targets, both in the order of `members`. */
  readonly links?: readonly (readonly LinkState[])[];
  /** The open problems that are out of sight, and more severe than anything that counts and is in sight. */
  readonly unverified?: readonly KnownProblem[];
}
