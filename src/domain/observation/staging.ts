/**
 * Types for preparing an upgrade: available updates, channel heads, the staging of a snap on a member, and open LXD
 * client sessions.
 */
import type { MemberName } from '../common/ids.ts';

/** The state of staging on one member. All strings are truncated, untrusted member output. */
export type StagingStatus =
  /** `bytes` of `of` bytes have been downloaded. `of` is 0 while the total size is unknown. */
  | { readonly kind: 'under-way'; readonly bytes: number; readonly of: number }
  | { readonly kind: 'ready'; readonly version: string; readonly sha256: string }
  /** The staging script refused with a reason code, such as `disk-low`, and related values. */
  | { readonly kind: 'refused'; readonly reason: string; readonly values: Readonly<Record<string, string>> }
  | { readonly kind: 'no-answer'; readonly text: string };

/** A user who is running the LXD client on a member. `user` and `command` are untrusted member output. */
export interface ClientSession {
  readonly member: MemberName;
  readonly user: string;
  /** The client subcommand, such as `exec` or `list`, or `unknown`. */
  readonly command: string;
}

/** The newest revision in a channel, for the architecture of the queried member. */
export interface ChannelHead {
  /** For example `5.21/stable`. */
  readonly channel: string;
  readonly version: string;
  readonly revision: string;
}
