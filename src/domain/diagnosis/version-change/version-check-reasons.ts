/**
 * Message params for the `check` command: why a version change is safe, unsafe or cannot be assessed, plus
 * informational notes.
 */
import type { Finding } from '../../finding/finding.ts';
import type { ClusterName, MemberName } from '../../common/ids.ts';

/** The target version's API extension count, and the highest count recorded in the cluster database. */
interface CountComparison {
  readonly extensions: number;
  readonly recorded: number;
}

/** The database's current schema version (`present`), and the newest version that the target supports (`known`). */
interface SchemaComparison {
  readonly present: number;
  readonly known: number;
}

export type VersionCheckReason =
  /** The target version could not be resolved to an API extension count and a schema version. */
  | { readonly of: 'no-version' | 'unlisted' | 'no-binary' | 'several-binaries' | 'several-architectures' }
  | { readonly of: 'other-count'; readonly version: string; readonly extensions: number; readonly usual: number }
  | { readonly of: 'not-downloaded' | 'schema-unread' | 'no-record' | 'track-unknown' | 'old-copy' }
  | ({ readonly of: 'schema-older' | 'local-schema-older' } & SchemaComparison)
  | ({ readonly of: 'inconsistent'; readonly schema: number } & CountComparison)
  | ({ readonly of: 'upgrade' | 'lower-waits' | 'lower-fails' | 'lower-unclear' } & CountComparison)
  | { readonly of: 'same-count'; readonly extensions: number }
  /**
   * LXD will make the other members refresh to the head of these channels. The channel names are untrusted member
   * output.
   */
  | { readonly of: 'others-follow'; readonly channels: readonly string[] }
  /** The API extensions that clients would lose, with their names if known. */
  | { readonly of: 'loss'; readonly count: number; readonly names: readonly string[] }
  /** Suggests a run that downgrades all members together. `to` is user input. */
  | { readonly of: 'planned-downgrade'; readonly cluster: ClusterName; readonly to: string }
  /** A published release whose API extension count is unknown. `to` is user input. */
  | { readonly of: 'unmeasured'; readonly cluster: ClusterName; readonly to: string }
  | { readonly of: 'same-track'; readonly series: string; readonly isDown: boolean }
  | { readonly of: 'no-lts'; readonly series: string }
  | { readonly of: 'leaves-track'; readonly from: string; readonly to: string; readonly isDown: boolean }
  | { readonly of: 'no-answer'; readonly members: readonly MemberName[] }
  | { readonly of: 'to-settle'; readonly finding: Finding };
