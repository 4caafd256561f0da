import type { MemberName } from '../common/ids.ts';
import type { Reachability } from '../observation/observation.ts';
import type { NoParams } from './nothing.ts';

export interface ConnectivityFindingParams {
  'member-unreachable': {
    readonly isEverybody: boolean;
    /**
     * Each member's last heartbeat, in seconds before the probe. `isLost`: the cluster considers the member offline.
     */
    readonly heard: readonly { readonly member: MemberName; readonly agoS: number; readonly isLost: boolean }[];
  };
  'auth-failed': NoParams;
  'sudo-refused': NoParams;
  'host-key-changed': { readonly reason: Extract<Reachability, { readonly kind: 'host-key-refused' }>['reason'] };
}
