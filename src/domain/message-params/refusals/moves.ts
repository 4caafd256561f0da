import type { ClusterName } from '../../common/ids.ts';
import type { WithMembers, WithoutMembers } from './about.ts';

/** Reasons why the requested target of a version change cannot be resolved to a build. */
export interface TargetRefusals {
  'no-revision-kept': WithoutMembers;
  'no-version': WithoutMembers;
  'nobody-has': { readonly version: string };
  'several-highest': WithoutMembers;
  'nobody-measured': WithoutMembers;
  'nobody-keeps': { readonly extensions: number };
  'no-build': WithoutMembers;
  'several-binaries': WithoutMembers;
  'several-revisions': WithoutMembers;
  'no-patch-written': WithoutMembers;
}

export interface VersionChangeRefusals extends TargetRefusals {
  'same-already': WithoutMembers;
  /** `rows` holds member names from the nodes table. */
  'rows-above': { readonly rows: readonly string[]; readonly extensions: number };
  'no-target-named': { readonly cluster: ClusterName };
  'fix-unknown': WithoutMembers;
  'rows-stuck': WithoutMembers;
  'build-already': WithoutMembers;
  'rows-only': WithoutMembers;
  'not-lower': { readonly extensions: number };
  /** No revision is known for the architecture of these members. */
  'revision-unknown': WithMembers & { readonly version: string | null };
  'start-first': WithMembers;
  'target-schema-older': { readonly schema: number; readonly known: number };
  'target-local-schema-older': { readonly schema: number; readonly known: number };
  'target-contradicts': WithoutMembers;
  'tracks-unknown': WithMembers;
  'tracks-crossed': { readonly tracks: readonly string[] };
  'target-track-unknown': WithoutMembers;
  'track-no-lts': { readonly track: string };
}
