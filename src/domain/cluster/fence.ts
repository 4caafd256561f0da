/** How a host is kept from running LXD and its instances. */
import type { MemberName } from '../common/ids.ts';

/** Up to 0.5.0, a stored fence had other fields. A message therefore only asks whether there is one. */
export interface Fence {
  readonly of: 'fence';
}

export interface MemberFence {
  readonly member: MemberName;
  readonly fence: Fence | null;
}
