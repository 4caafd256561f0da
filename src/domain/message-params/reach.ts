/** What findings about members that did not answer say. */
import type { MemberName } from '../common/ids.ts';
import type { Reach } from '../observation/observation.ts';
import type { Nothing } from './nothing.ts';

export interface ReachSays {
  'member-unreachable': {
    readonly isEverybody: boolean;
    /** When the cluster itself last heard of them, in s before the look; `isLost`: it takes that member for offline. */
    readonly heard: readonly { readonly member: MemberName; readonly agoS: number; readonly isLost: boolean }[];
  };
  'auth-failed': Nothing;
  'sudo-refused': Nothing;
  'host-key-changed': { readonly reason: Extract<Reach, { readonly kind: 'host-key-refused' }>['reason'] };
}
