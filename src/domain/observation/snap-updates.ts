/**
 * Types for preparing an upgrade: available updates, channel heads, the staging of a snap on a member, and open LXD
 * client sessions.
 */
import type { MemberName } from '../common/ids.ts';

/** The state of staging on one member. All strings are truncated, untrusted member output. */
export type StagingStatus =
  /** `bytes` of `of` bytes have been downloaded. `of` is 0 while the total size is unknown. */
  | { readonly kind: 'under-way'; readonly bytes: number; readonly of: number }
  /** `sourceFailure` says why apt's package lists may lack a newer version. */
  | {
      readonly kind: 'ready';
      readonly version: string;
      readonly sha256: string;
      readonly sourceFailure?: StagingRefusal;
    }
  | StagingFailure;

export type StagingFailure = StagingRefusal | { readonly kind: 'no-answer'; readonly text: string };

/** The staging script refused with a reason code, such as `disk-low`, and related values. */
interface StagingRefusal {
  readonly kind: 'refused';
  readonly reason: string;
  readonly values: Readonly<Record<string, string>>;
}

/** A user who is running the LXD client on a member. `user` and `command` are untrusted member output. */
export interface ClientSession {
  readonly member: MemberName;
  readonly user: string;
  /** The client subcommand, such as `exec` or `list`, or `unknown`. */
  readonly command: string;
  /** The member could not be checked, so it may have a session. `user` and `command` are `unknown`. */
  readonly isUnchecked?: true;
}

/** The newest revision in a channel, for the architecture of the queried member. */
export interface ChannelHead {
  /** For example `5.21/stable`. For apt, `candidate` marks the version that it would install, and the others are empty. */
  readonly channel: string;
  readonly version: string;
  readonly revision: string;
}

export type AvailableUpdate =
  | { readonly kind: 'up-to-date' }
  /**
   * The build that the next refresh would install. snapd follows the channel, so it may be older than the installed
   * build.
   */
  | { readonly kind: 'offered'; readonly version: string; readonly revision: string };

/**
 * The result of an update check. `unknown` means that snapd or the snap store did not respond, which implies nothing
 * about the channel. `text` is truncated, untrusted member output.
 */
export type UpdateCheckResult = AvailableUpdate | { readonly kind: 'unknown'; readonly text: string };

/** A block of snap store access on a member. */
export interface StoreBlock {
  /** When Lockstep's timer unblocks it (member's clock), or null if no timer is running. */
  readonly opensAt: number | null;
  /** An upgrade has blocked it, and its timer is stopped. */
  readonly isKeptByUpgrade?: true;
}
