/** Message params for what a user should do next: the open run, a change of version, and a suggested Lockstep command. */
import type { MemberName, RunId, ClusterName } from '../common/ids.ts';
import type { Operation, RunType } from '../common/operation-names.ts';

/** The run that keeps any other from being planned on a cluster. */
export interface ActiveRun {
  readonly id: RunId;
  readonly strategy: RunType;
  readonly isPaused: boolean;
  /** The members that it has taken down, and that are not back yet. */
  readonly interrupted?: readonly MemberName[];
  readonly isDowngrade?: true;
  /** Set on a paused run that a retry would not continue. */
  readonly needs?: 'approval' | 'new-plan';
  /** What the run needs before it starts or continues. `approvers` are those who can still approve. */
  readonly waitsFor?:
    | { readonly kind: 'approval'; readonly approvers: readonly string[]; readonly isDeferred?: true }
    | { readonly kind: 'start'; readonly at: number };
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
