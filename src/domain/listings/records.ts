/**
 * What Lockstep reads from one member on request: the cluster's instances, warnings and operations, and the member's
 * log. All text is untrusted member output. Times are epoch ms on the clock of the member that recorded them.
 */
import type { Result } from '../common/result.ts';

/** `live`: from a running daemon. `disk`: from the dump that LXD wrote when its database last stopped. */
export type RecordSource = 'live' | 'disk';

export interface Listing<T> {
  readonly records: readonly T[];
  /** Whether a limit was reached, or a record could not be parsed. */
  readonly isTruncated: boolean;
  /** When the database dump was written. Null for a live result. */
  readonly dumpedAt: number | null;
}

export type ReadFailure =
  | { readonly kind: 'ssh-failed' | 'failed'; readonly member: string; readonly text: string }
  | { readonly kind: 'program-missing' | 'program-outdated' | 'not-online'; readonly member: string }
  /** The probe found no member that could answer. */
  | { readonly kind: 'no-source'; readonly member: null };

export type ReadResult<T> = Result<T, ReadFailure>;

export interface InstanceRecord {
  readonly member: string;
  readonly project: string;
  readonly name: string;
  readonly type: 'container' | 'virtual-machine';
  /** `volatile.last_state.power`. Null if the instance was never started. */
  readonly lastRecorded: 'running' | 'stopped' | null;
}

export interface WarningRecord {
  readonly id: string;
  /** The member that raised the warning. For an offline member, that is the leader. */
  readonly member: string | null;
  readonly project: string | null;
  readonly type: string;
  readonly status: 'new' | 'acknowledged';
  /** Null in a database dump, like `entity`. */
  readonly severity: string | null;
  /** The API path of what the warning is about. */
  readonly entity: string | null;
  readonly count: number;
  readonly firstSeenAt: number | null;
  readonly lastSeenAt: number | null;
  readonly message: string;
}

export interface OperationRecord {
  readonly id: string;
  readonly member: string;
  /** `task`, `websocket` or `token`. */
  readonly class: string;
  readonly description: string;
  /** LXD's status in lowercase, such as `running` or `failure`. */
  readonly status: string;
  readonly createdAt: number | null;
  readonly mayCancel: boolean;
  /** The API paths of the instances, volumes and so on that the operation works on. */
  readonly resources: readonly string[];
  readonly error: string | null;
}

export interface LogLine {
  readonly at: number;
  /** The program that wrote the line, such as `lxd.daemon` or `systemd`. */
  readonly program: string;
  /** The line without LXD's own timestamp. */
  readonly text: string;
}

export interface MemberLog {
  /** Oldest first. */
  readonly lines: readonly LogLine[];
  /** The limit that kept older lines from being read, if any. */
  readonly limit: 'size' | 'time' | null;
}
