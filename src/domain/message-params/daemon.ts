/** What findings about a member's own LXD and its service say. */
import type { MemberName } from '../common/ids.ts';
import type { Nothing } from './nothing.ts';

/** A log line that says why a start failed. */
export interface Line {
  /** Its name in the table of patterns. */
  readonly pattern: string;
  /** The member's own text, one line. */
  readonly said: string;
  /** The program that it misses, where it is about one. */
  readonly tool: string | null;
}

export interface DaemonSays {
  'daemon-down':
    | {
        readonly of: 'stopped';
        /** Of whom the cluster heard a moment ago all the same. */
        readonly heard: readonly MemberName[];
      }
    | { readonly of: 'starting'; readonly forMs: number | null; readonly isLeaderless: boolean }
    | {
        readonly of: 'hanging';
        readonly forMs: number;
        /** What it brings up next. */
        readonly at: 'networks' | 'storage';
        /** The last that it says: its own text, one line. */
        readonly said: string | null;
      };
  'unit-failed-or-disabled':
    | {
        /** systemd stopped trying. `versions` and `elsewhere`: another finding tells why; `unread`: its log does not. */
        readonly of: 'given-up';
        readonly why: 'line' | 'versions' | 'elsewhere' | 'unread';
        readonly line: Line | null;
      }
    | { readonly of: 'switched-off'; readonly by: 'snap' | 'sockets' | null }
    | { readonly of: 'not-after-reboot' }
    | { readonly of: 'broken'; readonly revision: string };
  'socket-missing': Nothing;
  'crash-loop-other-cause': { readonly line: Line | null };
  /** The members' own text, where all say the same. */
  'raft-damaged': { readonly said: string | null };
}
