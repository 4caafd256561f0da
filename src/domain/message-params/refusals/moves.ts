/** Reasons against bringing members to one build. */
import type { ClusterName } from '../../common/ids.ts';
import type { About, Plain } from './about.ts';

/** Why what is asked for names no build. */
export interface TargetRefusals {
  'no-revision-kept': Plain;
  'no-version': Plain;
  'nobody-has': { readonly version: string };
  'several-highest': Plain;
  'nobody-measured': Plain;
  'nobody-keeps': { readonly extensions: number };
  'no-build': Plain;
  'several-binaries': Plain;
  'several-revisions': Plain;
  'no-patch-written': Plain;
}

export interface MoveRefusals extends TargetRefusals {
  'same-already': Plain;
  /** Names out of the nodes table. */
  'rows-above': { readonly rows: readonly string[]; readonly extensions: number };
  'no-target-named': { readonly cluster: ClusterName };
  'fix-unknown': Plain;
  'rows-stuck': Plain;
  'build-already': Plain;
  'rows-only': Plain;
  'not-lower': { readonly extensions: number };
  /** For the architecture of these. */
  'revision-unknown': About & { readonly version: string | null };
  'start-first': About;
  'target-schema-older': { readonly schema: number; readonly known: number };
  'target-local-schema-older': { readonly schema: number; readonly known: number };
  'target-contradicts': Plain;
  'tracks-unknown': About;
  'tracks-crossed': { readonly tracks: readonly string[] };
  'target-track-unknown': Plain;
  'track-no-lts': { readonly track: string };
}
