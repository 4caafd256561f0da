/** What a person does about a refusal, before the command that follows. */
import type { MemberName, RunId } from '../common/ids.ts';
import type { ByHand } from './by-hand.ts';

/** Something is done outside Lockstep, and then the cluster is read again. */
export type Chore =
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

/** The run that holds a cluster. */
export interface StartedRun {
  readonly id: RunId;
  readonly isUpgrade: boolean;
  readonly isPaused: boolean;
}

export type ActSays =
  | { readonly of: 'follow-run'; readonly run: StartedRun }
  /** `byHand`: what that strategy does, as a person would type it; null where it is more than that. */
  | { readonly of: 'safe-now'; readonly byHand: ByHand | null }
  | { readonly of: 'ask-again' | 'nothing' | 'keep-running' | 'other-plan' }
  /** What `explain` is asked for. */
  | { readonly of: 'see-why' | 'see-measurement' | 'see-member' | 'decide-version' }
  | { readonly of: 'by-hand'; readonly does: ByHand }
  | { readonly of: 'read-log'; readonly members: readonly MemberName[] }
  | { readonly of: 'chore'; readonly chore: Chore };
