/** Reasons against a recovery that lie in what runs and what is recorded. */
import type { ByHand } from '../by-hand.ts';
import type { About, Plain } from './about.ts';

export interface VersionRefusals {
  'count-unmeasured': About;
  'counts-disagree': About;
  'count-bumped': About;
  'lxd-debug': About;
  /** Lowest first. */
  'binaries-differ': {
    readonly builds: readonly (About & { readonly version: string | null; readonly extensions: number | null })[];
  };
  'rows-latent': About;
  'wait-for-others': About & { readonly areOthersHigher: boolean };
  'roll-forward': { readonly byHand: ByHand };
  'another-runs': About;
  'database-newer': { readonly schema: number; readonly known: number };
  'rows-contradict': { readonly schema: number };
  'schema-unread': Plain;
  'track-unknown': { readonly version: string };
  'no-lts': { readonly version: string };
  /** `isShared`: a release of its own track has that count too. */
  'another-track': { readonly extensions: number; readonly track: string; readonly isShared: boolean };
}
