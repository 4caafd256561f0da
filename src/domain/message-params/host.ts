/** What findings about the hosts under LXD say. */
import type { MemberName } from '../common/ids.ts';
import type { Nothing } from './nothing.ts';

export interface HostSays {
  'clock-skew':
    | {
        /** Clocks that are off against those of the other members, or against the machine that asks. */
        readonly of: 'members' | 'here';
        readonly offsets: readonly { readonly member: MemberName; readonly offsetMs: number }[];
      }
    | { readonly of: 'logged' };
  'disk-low': {
    readonly free: readonly { readonly member: MemberName; readonly bytes: number }[];
    /** So many times the size of the database must be free. */
    readonly factor: number;
  };
  'lxcfs-dead': Nothing;
  'healing-on': { readonly thresholdS: number };
}
