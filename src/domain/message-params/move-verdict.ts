/** Why a move to another LXD is safe, is not, or can't be judged; and what is good to know of it. */
import type { Finding } from '../finding/finding.ts';
import type { ClusterName, MemberName } from '../common/ids.ts';

/** Numbers of API extensions: of the LXD that is asked about, and the highest that the database records. */
interface Counts {
  readonly extensions: number;
  readonly recorded: number;
}

/** A schema that is there, and the highest that the LXD knows which is asked about. */
interface Schemas {
  readonly present: number;
  readonly known: number;
}

export type CheckReason =
  /** The question names nothing whose numbers are known. */
  | { readonly of: 'no-version' | 'unlisted' | 'no-binary' | 'several-binaries' | 'several-architectures' }
  | { readonly of: 'other-count'; readonly version: string; readonly extensions: number; readonly usual: number }
  | { readonly of: 'not-downloaded' | 'schema-unread' | 'no-record' | 'track-unknown' | 'old-copy' }
  | ({ readonly of: 'schema-older' | 'local-schema-older' } & Schemas)
  | ({ readonly of: 'inconsistent'; readonly schema: number } & Counts)
  | ({ readonly of: 'upgrade' | 'lower-waits' | 'lower-fails' | 'lower-unclear' } & Counts)
  | { readonly of: 'same-count'; readonly extensions: number }
  /** LXD has the other members follow, to the head of these channels: the members' own text. */
  | { readonly of: 'others-follow'; readonly channels: readonly string[] }
  /** API extensions that clients lose; their names where they are known. */
  | { readonly of: 'loss'; readonly count: number; readonly names: readonly string[] }
  /** A run that moves all members down together; `to` is a user's text. */
  | { readonly of: 'planned-downgrade'; readonly cluster: ClusterName; readonly to: string }
  /** A published release whose counts are not known; `to` is a user's text. */
  | { readonly of: 'unmeasured'; readonly cluster: ClusterName; readonly to: string }
  | { readonly of: 'same-track'; readonly series: string; readonly isDown: boolean }
  | { readonly of: 'no-lts'; readonly series: string }
  | { readonly of: 'leaves-track'; readonly from: string; readonly to: string; readonly isDown: boolean }
  | { readonly of: 'no-answer'; readonly members: readonly MemberName[] }
  | { readonly of: 'to-settle'; readonly finding: Finding };
