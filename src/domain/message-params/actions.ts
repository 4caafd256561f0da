/**
 * Message params for the action that a user should take after a refusal, and for the equivalent commands to run
 * manually on members. Also defines the Lockstep command that is suggested next.
 */
import type { MemberName, RunId, ClusterName } from '../common/ids.ts';
import type { Operation, RunType } from '../enums/operation-names.ts';
import type { RemediationAction } from '../enums/remediation-actions.ts';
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

/** An SSH destination as the configuration has it. */
export interface HostAddress {
  readonly host: string;
  readonly port: number;
}

/** Read-only commands that show a problem which only a person can fix. */
export type Inspection =
  | 'disk'
  | 'clock'
  | 'addresses'
  | 'firewall'
  | 'snap-changes'
  | 'log'
  | 'processes'
  | 'storage'
  | 'networks';

/** A shell command in a remediation step. `src/messages/remediation-steps.ts` has the command lines. */
export type ShellCommand =
  | { readonly of: 'inspect'; readonly what: Inspection }
  /** `isReset`: the unit has failed, and systemd will not start it until its failure count is reset. */
  | { readonly of: 'start'; readonly isReset: boolean }
  /** `kill` replaces a daemon that is not ready, which would defer a reload. `stop` is only for such a daemon too. */
  | { readonly of: 'reload' | 'kill' | 'stop' }
  | { readonly of: 'enable-sockets' | 'enable-snap' | 'rewrite-units' }
  | { readonly of: 'hold-refreshes' | 'unblock-store' | 'stop-activation' }
  | { readonly of: 'start-shutdown-unit' }
  | { readonly of: 'dump' }
  | ({ readonly of: 'apt-install' } & AptInstall)
  | { readonly of: 'remount'; readonly revision: string }
  | { readonly of: 'abort-change'; readonly change: string }
  | { readonly of: 'switch-channel'; readonly channel: string }
  | { readonly of: 'refresh'; readonly revision: string; readonly isDevmode: boolean }
  | { readonly of: 'sql'; readonly statement: CountUpdateParams }
  | { readonly of: 'move-database' | 'defer-healing' }
  /** `fence` stops and disables LXD, and shuts down its instances. */
  | ({ readonly of: 'fence' } & Fence)
  | { readonly of: 'restore-backup'; readonly run: string }
  | { readonly of: 'resume'; readonly pid: number }
  | { readonly of: 'copy-certificate'; readonly from: HostAddress; readonly to: HostAddress }
  | { readonly of: 'restore'; readonly member: MemberName }
  /** `name` is the instance's name in the process table. */
  | { readonly of: 'kill-instance'; readonly name: string; readonly pid: number; readonly isVm: boolean }
  | { readonly of: 'start-instance'; readonly name: string }
  | { readonly of: 'delete-pending-row'; readonly id: number }
  | { readonly of: 'remove-raft-node'; readonly address: string };

export interface Fence {
  /** The daemon would not exit by itself. */
  readonly kills: boolean;
  /** Only a reboot of the host stops its instances. */
  readonly reboots: boolean;
}

export interface MemberFence {
  readonly member: MemberName;
  readonly fence: Fence | null;
}

export interface MemberCommand {
  /** Where to run the command. Null means on a machine from which the operator can log in to the members. */
  readonly member: MemberName | null;
  readonly run: ShellCommand;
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

export interface AptInstall {
  readonly version: string | null;
  /** Absent or empty if the member program did not report them. */
  readonly packages?: readonly string[] | undefined;
}
