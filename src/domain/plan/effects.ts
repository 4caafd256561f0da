/** What a strategy tells of its plan, beside the steps. */
import type { MemberName, RunId } from '../common/ids.ts';
import type { BackupPolicy } from '../observation/cluster.ts';
import type {
  FollowUpSays,
  InstancesSays,
  LastingSays,
  OutageSays,
  RollbackSays,
  WarningSays,
} from '../message-params/plan.ts';

/** What a person has to know before approving. */
export interface PlanEffects {
  readonly outage: string | OutageSays;
  readonly instances: string | InstancesSays;
  /** Number of instances that the plan stops. */
  readonly instancesStopped: number;
  readonly irreversible: readonly (string | LastingSays)[];
  readonly rollback: string | RollbackSays;
  readonly warnings: readonly (string | WarningSays)[];
  /** Which old back-ups go after its success. Text or nothing in plans from before. */
  readonly around?: readonly string[] | BackupPolicy;
}

/** A member that a person gives up: it is neither changed nor verified, and what has to become of it is said to the end. */
export interface GivenUp {
  readonly member: MemberName;
  readonly rowId: number;
  /** What its row is to hold. */
  readonly extensions: number;
  /** What a person has to do next, and what happens otherwise. */
  readonly followUp: string | FollowUpSays;
}

/** Instances that LXD will start on one member when it becomes ready, none of which runs now. */
export interface MemberStarts {
  readonly member: MemberName;
  /** `name`, or `project/name`. */
  readonly instances: readonly string[];
  /** So many more are known. */
  readonly more: number;
  /** The list of the cluster was cut when it was read: there may be others. */
  readonly cut: boolean;
}

/** Where an upgrade leads, as it was measured on the staged files. */
export interface UpgradeFacts {
  /** Versions that the members have now, each once. */
  readonly from: readonly string[];
  readonly version: string;
  /** One for each architecture. */
  readonly builds: readonly { readonly architecture: string; readonly revision: string; readonly sha256: string }[];
  /** Numbers of API extensions, the highest before. */
  readonly extensions: { readonly before: number; readonly after: number };
  /** Of the database. */
  readonly schema: { readonly before: number; readonly after: number };
  /** Which the members follow from then on, where it is another one. */
  readonly channel?: string;
  /** Refreshes are held, because the head of the channel is not this LXD. This and the next are absent in plans up to 0.1.1. */
  readonly hold?: boolean;
  /** Each member's snap settings after the upgrade. */
  readonly afterwards?: readonly {
    readonly member: MemberName;
    readonly channel: string | null;
    readonly inCohort: boolean;
    readonly held: boolean;
  }[];
}

/** The run that a rollback undoes. */
export interface Undo {
  readonly run: RunId;
  /** Highest count that its patch was to replace; null when it had none. */
  readonly count: number | null;
  /** The member that it gave up, where it did. */
  readonly givenUp?: GivenUp;
}
