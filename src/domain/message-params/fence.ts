/** How a host is kept from running LXD and its instances. */
import type { MemberName } from '../common/ids.ts';

export interface Fence {
  /** The daemon would not exit by itself. */
  readonly kills: boolean;
  /** Only a reboot of the host stops its instances. */
  readonly reboots: boolean;
}

export interface MemberFence {
  readonly member: MemberName;
  readonly fence: Fence | null;
}
