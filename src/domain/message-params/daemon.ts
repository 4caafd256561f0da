import type { MemberName } from '../common/ids.ts';
import type { NoParams } from './nothing.ts';

/** A log line that explains a failed start. */
export interface FailureLine {
  /** The id of the matching log pattern. */
  readonly pattern: string;
  /** The error text on one line. Untrusted member output. */
  readonly said: string;
  /** The missing program, if the error is about a missing program. */
  readonly tool: string | null;
}

export interface DaemonFindingParams {
  'daemon-down':
    | {
        readonly of: 'stopped';
        /** Stopped members for which the cluster still has a recent heartbeat. */
        readonly heard: readonly MemberName[];
      }
    | { readonly of: 'starting'; readonly forMs: number | null; readonly isLeaderless: boolean }
    | {
        readonly of: 'hanging';
        readonly forMs: number;
        /** The subsystem that LXD is initializing. */
        readonly at: 'networks' | 'storage';
        /** The last log line. Untrusted member output. */
        readonly said: string | null;
      };
  'unit-failed-or-disabled':
    | {
        /**
         * systemd has stopped restarting the unit. If `why` is `versions` or `elsewhere`, another finding gives the
         * cause. If it is `unread`, the log shows no cause.
         */
        readonly of: 'given-up';
        readonly why: 'line' | 'versions' | 'elsewhere' | 'unread';
        readonly line: FailureLine | null;
      }
    | { readonly of: 'switched-off'; readonly by: 'snap' | 'sockets' | null }
    | { readonly of: 'not-after-reboot' }
    | { readonly of: 'broken'; readonly revision: string };
  'socket-missing': NoParams;
  'crash-loop-other-cause': { readonly line: FailureLine | null };
  /** `said`: the error text if it is the same on all members. Untrusted member output. */
  'raft-damaged': { readonly said: string | null };
}
