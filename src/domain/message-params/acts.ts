/**
 * Message params for the action that a user should take after a refusal, and for the equivalent commands to run
 * manually on members.
 */
import type { MemberName, RunId } from '../common/ids.ts';
import type { ManualCommandParams } from './by-hand.ts';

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
  | { readonly of: 'chore'; readonly chore: ManualTask };
