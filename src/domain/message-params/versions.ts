/** What findings about versions and recorded numbers say. */
import type { MemberName } from '../common/ids.ts';

/** What a member has installed, as far as it is known. */
export interface Build {
  /** `5.0.1`; null when the snap's version names no release. */
  readonly release: string | null;
  readonly extensions: number | null;
}

/** Members that have the same. */
export interface Group {
  readonly members: readonly MemberName[];
  readonly build: Build;
  /** What their daemons still count, where that is another number; null where it is not. */
  readonly running: number | null;
}

export interface VersionSays {
  'stale-counter': {
    /** What every member runs. */
    readonly runs: Build;
    readonly extensions: number;
    /** Higher numbers in the database, in order. */
    readonly recorded: readonly number[];
    /** Rows that hold them. */
    readonly rows: number;
    /** The log names another cause for the failure of now. */
    readonly isBesides: boolean;
  };
  'stale-counter-while-serving': {
    readonly serving: readonly MemberName[];
    readonly extensions: number;
    readonly recorded: readonly number[];
    readonly rows: number;
  };
  'self-healing-version':
    | {
        readonly of: 'all';
        readonly runs: Build;
        readonly recorded: readonly number[];
        /** Members whose LXD has to be started by hand. */
        readonly stopped: readonly MemberName[];
        /** systemd has given one of them up. */
        readonly isReset: boolean;
      }
    | { readonly of: 'some' };
  /** What every member runs. */
  'in-step': { readonly runs: Build };
  'mixed-binaries': {
    /** Lowest first. */
    readonly groups: readonly Group[];
    /** Members that count less than others do now. */
    readonly lower: readonly MemberName[];
    /** Every one of them waits instead of failing. */
    readonly lowerWait: boolean;
    readonly higher: readonly MemberName[];
    /** A number in the database that nobody reaches; null when there is none. */
    readonly recorded: number | null;
    /** Members whose next start runs another number than they count now, where all count the same now. */
    readonly replaced: readonly MemberName[];
    /** Where few members differ from those that serve: what to give them, and whether that is higher. */
    readonly shortest: { readonly build: Build; readonly isForward: boolean } | null;
  };
  'upgrade-waiting':
    | {
        readonly of: 'unfinished';
        readonly ahead: Build;
        /** Who is waited for; empty when that is not known. */
        readonly behind: readonly MemberName[];
        /** Of these, who serves and is about to refresh itself, and the channels that it follows: the members' own text. */
        readonly refreshing: readonly MemberName[];
        readonly channels: readonly string[];
      }
    | {
        /** Put on another track than all the others. */
        readonly of: 'astray';
        readonly ahead: Build;
        readonly others: readonly MemberName[];
        readonly home: Build;
        /** What the database would be converted from and to; null when it would not. */
        readonly schemas: { readonly from: number | null; readonly to: number | null } | null;
      }
    | {
        /** All have it, and some do not come up. */
        readonly of: 'failing';
        readonly others: readonly MemberName[];
        readonly areStopped: boolean;
      };
  'same-count-different-version': {
    readonly groups: readonly Group[];
    readonly extensions: number;
    /** Releases or extensions differ, and not only the builds. */
    readonly differ: boolean;
    readonly namesDiffer: boolean;
  };
  'latent-skew': {
    readonly counts: readonly { readonly member: MemberName; readonly runs: number; readonly recorded: number }[];
    /** One of these rows says less than its member runs. */
    readonly isRowLow: boolean;
    /** Whose start ends, or waits, at these rows. */
    readonly held: readonly MemberName[];
  };
  'running-differs-from-installed':
    | { readonly of: 'replaced'; readonly countsDiffer: boolean }
    /** A process that systemd does not know of. */
    | { readonly of: 'orphan' }
    /** The snap's service is down and the cluster hears the member. */
    | { readonly of: 'another-package' };
}
