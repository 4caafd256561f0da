/**
 * Port for running a script on a member and reporting the outcome accurately. Implemented in `src/adapters/ssh`. Every
 * failure that involves a member is returned as a value, so callers need no try/catch.
 */
import type { ExecPayload } from '../domain/plan/member-call.ts';
import type { Member, SshSettings } from '../domain/observation/cluster-config.ts';
import type { SshSign } from '../domain/observation/observation.ts';

export type ExecRequest = ExecPayload & ExecLimits;

interface ExecLimits {
  /** The timeout for the whole exec, including queueing and connecting. When it expires, the outcome is `timed-out`. */
  readonly timeoutMs: number;
  /**
   * The script is not sent later than this after the request, so that its own timeout on the member expires within
   * `timeoutMs`.
   */
  readonly startWithinMs?: number;
  /**
   * The size limit for each of stdout and stderr. Excess output is dropped and `truncated` is set. Defaults to 1 MiB.
   */
  readonly maxOutputBytes?: number;
  /**
   * Low priority, for probes: the script queues behind steps, and may be interrupted and run again. It must therefore
   * be read-only.
   */
  readonly yields?: boolean;
  /** Logs in again. The open connection stays in use if that fails, because it may be the only way into the host. */
  readonly needsNewConnection?: boolean;
}

export interface ExecOutput {
  /** The script's own output, from its first byte. Empty if the script never started. */
  readonly stdout: Uint8Array;
  /** If the script never started, this includes any output of the login shell. */
  readonly stderr: Uint8Array;
  readonly truncated: boolean;
  /** The time from the request to the outcome. */
  readonly durationMs: number;
}

/**
 * The outcome of an exec. If several apply, the first variant of this union is reported.
 *
 * Only `exited` and `signalled` describe what the remote command did. `timed-out` and `lost` mean **unknown**: the
 * command may still be running. `host-key-refused`, `auth-failed` and `unreachable` mean that nothing was sent.
 */
export type ExecOutcome =
  | ({ readonly kind: 'exited'; readonly code: number } & ExecOutput)
  | ({ readonly kind: 'signalled'; readonly signal: string } & ExecOutput)
  /** `isLoggedIn`: the member accepted the login or sent output during this exec. */
  | ({ readonly kind: 'timed-out'; readonly isLoggedIn?: true } & ExecOutput)
  | ({ readonly kind: 'lost'; readonly reason: string } & ExecOutput)
  | {
      readonly kind: 'host-key-refused';
      readonly reason: HostKeyRefusal;
      readonly fingerprint: string | null;
      readonly text: string;
    }
  | { readonly kind: 'auth-failed'; readonly text: string }
  /**
   * `isBusy` means that the request timed out in the queue behind other commands, which implies nothing about the
   * member.
   */
  | { readonly kind: 'unreachable'; readonly reason: string; readonly isBusy?: true; readonly sign?: SshSign };

export type HostKeyRefusal = 'unknown' | 'changed' | 'revoked' | 'known-hosts-unreadable';

/** A member and the SSH settings for reaching it. */
export interface SshTarget {
  readonly cluster: string;
  readonly member: Member;
  readonly ssh: SshSettings;
}

export interface Transport {
  /**
   * Runs a script. Never rejects for member, network or key errors. At most one exec per member is in flight, and
   * further requests are queued.
   */
  exec(target: SshTarget, request: ExecRequest): Promise<ExecOutcome>;
  /** Closes all persistent connections. Execs in flight end as `lost`. Idempotent. */
  close(): Promise<void>;
}
