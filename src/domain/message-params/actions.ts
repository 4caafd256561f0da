/**
 * Message params for the action that a user should take after a refusal, and for the equivalent commands to run
 * manually on members. Also defines the Lockstep command that is suggested next.
 */
import type { MemberName, RunId, ClusterName } from '../common/ids.ts';
import type { Operation, RunType } from '../enums/operation-names.ts';
import type { RemediationAction } from '../enums/remediation-actions.ts';
import type { AccessProblem } from './member-access.ts';
import type { MemberCommand } from './shell-command.ts';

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
  | 'fence-member'
  | 'remove-by-hand'
  | 'renew-certificate';

/** The run that keeps any other from being planned on a cluster. */
export interface ActiveRun {
  readonly id: RunId;
  readonly strategy: RunType;
  readonly isPaused: boolean;
  readonly isDowngrade?: true;
  /** What the run needs before it starts or continues. `approvers` are those who can still approve. */
  readonly waitsFor?:
    | { readonly kind: 'approval'; readonly approvers: readonly string[] }
    | { readonly kind: 'start'; readonly at: number };
}

/** What the text of a remediation step is built from. */
export interface RemediationStepParams {
  readonly action: RemediationAction;
  readonly members: readonly MemberName[];
  /** In the order in which to run them. */
  readonly commands: readonly MemberCommand[];
  /** Where a change of version leads. Without a known revision for every member, the step has no commands. */
  readonly move?: VersionMove;
}

export type ActionParams =
  /** A step that its title and commands describe completely. */
  | { readonly of: 'step'; readonly step: RemediationStepParams }
  | { readonly of: 'follow-run'; readonly run: ActiveRun }
  /** `byHand`: the manual equivalent of the suggested strategy, or null if the strategy is more than a few commands. */
  | { readonly of: 'safe-now'; readonly byHand: RemediationStepParams | null }
  | { readonly of: 'ask-again' | 'nothing' | 'keep-running' | 'other-plan' }
  /** Actions that refer the user to `explain`, by what to look for in its output. */
  | { readonly of: 'see-why' | 'see-measurement' | 'see-member' | 'decide-version' }
  | { readonly of: 'bring-back'; readonly member: MemberName }
  /** End another installation's run, which locks the cluster until `until` (epoch ms). */
  | {
      readonly of: 'end-other-run';
      readonly installation: string;
      readonly run: string;
      readonly until: number;
      readonly cluster: ClusterName;
    }
  | { readonly of: 'read-log'; readonly members: readonly MemberName[] }
  | { readonly of: 'grant-access'; readonly problems: readonly AccessProblem[] }
  | { readonly of: 'chore'; readonly chore: ManualTask };

export interface ManualRefreshParams {
  readonly members: readonly MemberName[];
  /** Null if no revision is known for this architecture. */
  readonly revision: string | null;
  /** Null if the architecture is unknown. */
  readonly architecture: string | null;
  /** If the installed snap is in devmode, snapd installs another revision only in devmode. */
  readonly isDevmode: boolean;
}

/**
 * Refresh these members to `version`. `roll-back` returns them to the track of the other members. Refusals store this
 * value, so fields may only be added.
 */
export interface VersionMove {
  readonly of: 'roll-forward' | 'roll-back';
  readonly members: readonly MemberName[];
  readonly version: string;
  readonly refreshes: readonly ManualRefreshParams[];
}

export type CommandName = 'status' | 'explain' | 'recover' | 'check' | 'doctor' | 'upgrade' | Operation;

export interface NextCommand {
  readonly name: CommandName;
  readonly cluster: ClusterName | null;
  readonly members?: readonly MemberName[];
  /** For example `{ strategy: 'sql-live', 'dry-run': true }`. */
  readonly options: Readonly<Record<string, string | true>>;
}
