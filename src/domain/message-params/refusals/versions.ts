/** Reasons for refusing a recovery because of the installed or recorded versions. */
import type { ManualCommandParams } from '../by-hand.ts';
import type { WithMembers, WithoutMembers } from './about.ts';

export interface VersionRefusals {
  'count-unmeasured': WithMembers;
  'counts-disagree': WithMembers;
  'count-bumped': WithMembers;
  'lxd-debug': WithMembers;
  /** `builds` is sorted oldest first. */
  'binaries-differ': {
    readonly builds: readonly (WithMembers & { readonly version: string | null; readonly extensions: number | null })[];
  };
  'rows-latent': WithMembers;
  'wait-for-others': WithMembers & { readonly areOthersHigher: boolean };
  'roll-forward': { readonly byHand: ManualCommandParams };
  'another-runs': WithMembers;
  'database-newer': { readonly schema: number; readonly known: number };
  'rows-contradict': { readonly schema: number };
  'schema-unread': WithoutMembers;
  'track-unknown': { readonly version: string };
  'no-lts': { readonly version: string };
  /** `isShared`: a release on the cluster's own track has the same API extension count. */
  'another-track': { readonly extensions: number; readonly track: string; readonly isShared: boolean };
}
