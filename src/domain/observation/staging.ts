/** What becomes of laying a snap ready on a member, and what a channel has. Types alone. */
import type { MemberName } from '../common/ids.ts';

/** Words are remote, clipped and hostile. */
export type Staging =
  /** `of` is 0 while nobody knows the size. In bytes. */
  | { readonly kind: 'under-way'; readonly bytes: number; readonly of: number }
  | { readonly kind: 'ready'; readonly version: string; readonly sha256: string }
  /** The member's own word why not: `disk-low`, with what belongs to it. */
  | { readonly kind: 'refused'; readonly reason: string; readonly values: Readonly<Record<string, string>> }
  | { readonly kind: 'no-answer'; readonly text: string };

/** Somebody who has the client of LXD open on a member. Words are remote and hostile. */
export interface Session {
  readonly member: MemberName;
  readonly user: string;
  /** `exec`, `list`; `unknown` where it can't be told. */
  readonly command: string;
}

/** The newest revision of one channel, for the architecture of the member that was asked. */
export interface ChannelHead {
  /** `5.21/stable` */
  readonly channel: string;
  readonly version: string;
  readonly revision: string;
}
