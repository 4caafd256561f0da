/** What findings about snapd and its changes of LXD say. Changes are named by snapd's own number. */
import type { Nothing } from './nothing.ts';

export interface SnapSays {
  'refresh-in-progress':
    | {
        /** snapd has stopped LXD for it. */
        readonly of: 'halted';
        readonly change: string;
        readonly forMs: number | null;
        /** As snapd prints it, where the age is not known: the member's own text, one line. */
        readonly since: string | null;
      }
    | { readonly of: 'stuck'; readonly change: string; readonly forMs: number }
    | { readonly of: 'moving'; readonly isUndoing: boolean };
  'refresh-blocked-by-lxd': Nothing;
  'refresh-failed': { readonly change: string; readonly agoMs: number | null };
  'reboot-due': Nothing;
  /** The members' own text, one line. */
  'channel-differs': { readonly channel: string; readonly home: string };
  /** `channel`: the member's own text. `track`: that of the installed `release`. */
  'channel-mismatch': { readonly channel: string; readonly release: string; readonly track: string };
  /** `opensAt`: ms UTC; null where no timer of Lockstep reopens it. */
  'store-closed': { readonly opensAt: number | null; readonly isOverdue: boolean };
  'auto-refresh-not-held':
    | { readonly of: 'free'; readonly allServe: boolean }
    /** Held until this moment, ms UTC. */
    | { readonly of: 'for-now'; readonly until: number };
}
