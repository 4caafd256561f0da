/** The parts of a plan that describe its impact, as opposed to its steps. */
import type { MemberName, RunId } from '../common/ids.ts';
import type { BackupPolicy } from '../observation/cluster-config.ts';
import type {
  FollowUpParams,
  InstanceImpactParams,
  IrreversibleParams,
  DowntimeParams,
  RollbackParams,
  PlanWarningParams,
} from './plan-params.ts';

/** The impact of a plan, which approvers review before they approve it. */
export interface PlanEffects {
  readonly outage: string | DowntimeParams;
  readonly instances: string | InstanceImpactParams;
  /** Number of instances that the plan stops. */
  readonly instancesStopped: number;
  readonly irreversible: readonly (string | IrreversibleParams)[];
  readonly rollback: string | RollbackParams;
  readonly warnings: readonly (string | PlanWarningParams)[];
  /** Retention policy for pruning old backups after a successful run. Older plans store text here or omit the field. */
  readonly around?: readonly string[] | BackupPolicy;
}

/**
 * A dead member that an operator excludes from the run. It is neither changed nor verified, and the required follow-up
 * is reported until the run ends.
 */
export interface ExcludedMember {
  readonly member: MemberName;
  readonly rowId: number;
  /** The API extension count to record in the member's row of the nodes table. */
  readonly extensions: number;
  /** What the operator must do about the member afterward, and the consequence of not doing it. */
  readonly followUp: string | FollowUpParams;
}

/** Instances that are not running and that LXD will start automatically on a member when it becomes ready. */
export interface MemberAutostart {
  readonly member: MemberName;
  /** Instance names, as `name` or `project/name`. */
  readonly instances: readonly string[];
  /** Number of additional instances that are not listed. */
  readonly more: number;
  /** The probe truncated the cluster's instance list, so there may be more. */
  readonly cut: boolean;
  /** The list is from a dump on disk, so locations and settings may have changed since. */
  readonly isFromDump?: true;
}

/** The target of an upgrade, as read from the staged snap files. */
export interface UpgradeFacts {
  /** The distinct LXD versions that the members have before the upgrade. */
  readonly from: readonly string[];
  readonly version: string;
  /** One build per architecture, and for packages also per OS release. */
  readonly builds: readonly { readonly architecture: string; readonly revision: string; readonly sha256: string }[];
  /** API extension counts. `before` is the highest count among the members. */
  readonly extensions: { readonly before: number; readonly after: number };
  /** Schema version of the cluster database. */
  readonly schema: { readonly before: number; readonly after: number };
  /** The snap channel that the members track after the upgrade. Set only if it changes. */
  readonly channel?: string;
  /**
   * Snap refreshes are held because the channel's latest revision is not the target. `hold` and `afterwards` are absent
   * in plans from Lockstep 0.1.1 and earlier.
   */
  readonly hold?: boolean;
  /** The highest number of packages that apt installs or updates on a member, with dependencies. */
  readonly packages?: number;
  /** The members on which an apt source could not be updated. */
  readonly failedSourcesOn?: readonly MemberName[];
  /** Each member's snap settings after the upgrade. */
  readonly afterwards?: readonly {
    readonly member: MemberName;
    readonly channel: string | null;
    readonly inCohort: boolean;
    readonly held: boolean;
  }[];
}

/** The run that a rollback undoes. */
export interface RollbackTarget {
  readonly run: RunId;
  /**
   * The highest recorded API extension count that the run's patch file was meant to replace, or null if the run had no
   * patch.
   */
  readonly count: number | null;
  /** The dead member that the run excluded, if any. */
  readonly givenUp?: ExcludedMember;
}
