import type { NoParams } from './nothing.ts';

export interface SnapFindingParams {
  'refresh-in-progress':
    | {
        /** snapd has stopped LXD for the change. `change` is the snapd change id. */
        readonly of: 'halted';
        readonly change: string;
        readonly forMs: number | null;
        /** The start time as snapd prints it, used if `forMs` is unknown. Untrusted member output. */
        readonly since: string | null;
      }
    | { readonly of: 'stuck'; readonly change: string; readonly forMs: number }
    | { readonly of: 'moving'; readonly isUndoing: boolean };
  'refresh-blocked-by-lxd': NoParams;
  'refresh-failed': { readonly change: string; readonly agoMs: number | null };
  'reboot-due': NoParams;
  /** `home` is the channel of the rest of the cluster. Both values are untrusted member output. */
  'channel-differs': { readonly channel: string; readonly home: string };
  /** `track` is the track of the installed `release`. `channel` is untrusted member output. */
  'channel-mismatch': { readonly channel: string; readonly release: string; readonly track: string };
  /**
   * Snap store access is blocked. `opensAt` is when Lockstep's timer unblocks it (epoch ms), or null if there is no
   * timer.
   */
  'store-closed': { readonly opensAt: number | null; readonly isOverdue: boolean };
  'auto-refresh-not-held':
    | { readonly of: 'free'; readonly allServe: boolean }
    /** Refreshes are held only until `until` (epoch ms). */
    | { readonly of: 'for-now'; readonly until: number };
}
