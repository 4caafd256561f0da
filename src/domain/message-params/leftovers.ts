import type { ClusterName, MemberName } from '../common/ids.ts';
import type { LockFacts } from '../observation/observation.ts';
import type { NoParams } from './nothing.ts';

export interface LeftoverFindingParams {
  'patch-left-over': NoParams;
  'recovery-tarball': {
    /** The members on which `lxd cluster edit` was run. */
    readonly edited: readonly MemberName[];
    /** Whether LXD is stopped on all reachable members. */
    readonly isIdle: boolean;
  };
  'lxd-debug': NoParams;
  'extension-bump-env': NoParams;
  'held-elsewhere': {
    readonly cluster: ClusterName;
    readonly markers: readonly Extract<LockFacts, { readonly kind: 'held' }>[];
  };
  'marker-unreadable': NoParams;
}
