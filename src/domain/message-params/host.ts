import type { MemberName } from '../common/ids.ts';
import type { NoParams } from './nothing.ts';

export interface HostFindingParams {
  'clock-skew':
    | {
        /** Whether the clocks are skewed relative to the other members (`members`) or to Lockstep's host (`here`). */
        readonly of: 'members' | 'here';
        readonly offsets: readonly { readonly member: MemberName; readonly offsetMs: number }[];
      }
    | { readonly of: 'logged' };
  'disk-low': {
    readonly free: readonly { readonly member: MemberName; readonly bytes: number }[];
    /** The required free space as a multiple of the database size. */
    readonly factor: number;
  };
  'lxcfs-dead': NoParams;
  'healing-on': { readonly thresholdS: number };
}
