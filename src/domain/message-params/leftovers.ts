/** What findings about things that somebody left on a member say. */
import type { ClusterName, MemberName } from '../common/ids.ts';
import type { MarkerFacts } from '../observation/observation.ts';
import type { Nothing } from './nothing.ts';

export interface LeftoverSays {
  'patch-left-over': Nothing;
  'recovery-tarball': {
    /** Where `lxd cluster edit` was run. */
    readonly edited: readonly MemberName[];
    /** LXD runs nowhere. */
    readonly isIdle: boolean;
  };
  'lxd-debug': Nothing;
  'extension-bump-env': Nothing;
  'held-elsewhere': {
    readonly cluster: ClusterName;
    readonly markers: readonly Extract<MarkerFacts, { readonly kind: 'held' }>[];
  };
  'marker-unreadable': Nothing;
}
