/**
 * Message params for the action that a user should take after a refusal, and for the equivalent commands to run
 * manually on members. Also defines the Lockstep command that is suggested next.
 */
import type { MemberName, RunId, ClusterName } from '../common/ids.ts';
import type { AccessProblem } from './member-access.ts';

/** A task that the user performs outside Lockstep before probing the cluster again. */
export type ManualTask =
  | 'wait-seconds'
  | 'wait-minute'
  | 'find-marker'
  | 'one-revision'
  | 'one-version'
  | 'reach-member'
  | 'bring-back'
  | 'bring-back-or-follow'
  | 'forward-to-database'
  | 'forward-to-before'
  | 'forward-to-track'
  | 'move-patch'
  | 'move-tarball'
  | 'move-debug'
  | 'free-space'
  | 'set-clocks'
  | 'await-snapd'
  | 'start-members'
  | 'end-join'
  | 'check-addresses'
  | 'follow-guide'
  | 'name-members'
  | 'end-bump'
  | 'check-host'
  | 'bring-snaps'
  | 'move-buckets'
  | 'update-zfs'
  | 'renew-certificate';

/** The run that currently locks a cluster. */
export interface StartedRun {
  readonly id: RunId;
  readonly isUpgrade: boolean;
  readonly isPaused: boolean;
}

export type ActionParams =
  | { readonly of: 'follow-run'; readonly run: StartedRun }
  /** `byHand`: the manual equivalent of the suggested strategy, or null if the strategy is more than a few commands. */
  | { readonly of: 'safe-now'; readonly byHand: ManualCommandParams | null }
  | { readonly of: 'ask-again' | 'nothing' | 'keep-running' | 'other-plan' }
  /** Actions that refer the user to `explain`, by what to look for in its output. */
  | { readonly of: 'see-why' | 'see-measurement' | 'see-member' | 'decide-version' }
  | { readonly of: 'by-hand'; readonly does: ManualCommandParams }
  | { readonly of: 'read-log'; readonly members: readonly MemberName[] }
  | { readonly of: 'grant-access'; readonly problems: readonly AccessProblem[] }
  | { readonly of: 'chore'; readonly chore: ManualTask };

/** An SQL update of the recorded API extension counts: the new count, the affected rows and their old counts. */
export interface CountUpdateParams {
  readonly target: number;
  readonly schema: number;
  readonly rowIds: readonly number[];
  readonly oldCounts: readonly number[];
}

export interface ManualRefreshParams {
  readonly members: readonly MemberName[];
  /** Null if no revision is known for this architecture. */
  readonly revision: string | null;
  /** Null if the architecture is unknown. */
  readonly architecture: string | null;
  /** If the installed snap is in devmode, snapd installs another revision only in devmode. */
  readonly isDevmode: boolean;
}

export type ManualCommandParams =
  /** Refresh these members to `version`. `roll-back` returns them to the track of the other members. */
  | {
      readonly of: 'roll-forward' | 'roll-back';
      readonly members: readonly MemberName[];
      readonly version: string;
      readonly refreshes: readonly ManualRefreshParams[];
    }
  | {
      readonly of: 'sql';
      readonly member: MemberName;
      /** Whether the SQL statements must be run before any other recovery step. */
      readonly isFirst: boolean;
      readonly statements: readonly CountUpdateParams[];
    }
  | { readonly of: 'remove-dead'; readonly dead: MemberName; readonly serving: MemberName }
  /** `isReset`: a unit has failed, and systemd will not start it until its failure count is reset. */
  | { readonly of: 'start'; readonly members: readonly MemberName[]; readonly isReset: boolean }
  /** End another installation's run, which locks the cluster until `until` (epoch ms). */
  | {
      readonly of: 'end-other-run';
      readonly installation: string;
      readonly run: string;
      readonly until: number;
      readonly cluster: ClusterName;
    };

export type CommandName = 'status' | 'explain' | 'recover' | 'check' | 'doctor' | 'upgrade';

export interface NextCommand {
  readonly name: CommandName;
  readonly cluster: ClusterName | null;
  /** For example `{ strategy: 'sql-live', 'dry-run': true }`. */
  readonly options: Readonly<Record<string, string | true>>;
}
