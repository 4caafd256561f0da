/**
 * Port: run one text on one member and say truthfully what became of it. Owns the outcome union and its contract; holds no
 * SSH. Implemented by `adapters/ssh`. A caller never needs a try/catch: what can go wrong with a member is a value.
 */
import type { Member, SshSettings } from '../domain/observation/cluster.ts';

export interface ExecRequest {
  /** POSIX `sh` text out of the step catalogue. Runs whole or not at all, through `sudo -n` where the cluster says so; finds its standard input empty. */
  readonly text: string;
  /** Upper bound in ms for the whole exec, queueing and connecting included. Past it the outcome is `timed-out`. */
  readonly timeoutMs: number;
  /** The text is not sent later than this after the request, so that its own time limit on the member ends within `timeoutMs`. */
  readonly startWithinMs?: number;
  /** Cap in bytes for standard output and for standard error each; what is beyond is dropped and `truncated` says so. Default 1 MiB. */
  readonly maxOutputBytes?: number;
  /** Low priority, for probes: it queues behind steps, and may be interrupted and run again. So it must only read. */
  readonly yields?: boolean;
}

export interface ExecOutput {
  /** What the text itself said, from its first byte; empty when it never began. */
  readonly stdout: Uint8Array;
  /** Also what a login shell said instead, when the text never began. */
  readonly stderr: Uint8Array;
  readonly truncated: boolean;
  /** Duration in ms, from the request to the outcome. */
  readonly durationMs: number;
}

/**
 * What became of an exec, in order of precedence: where several are true the first of this list is reported.
 * Only `exited` and `signalled` say what the remote command did. `timed-out` and `lost` mean **unknown**: the command may be
 * running still. `host-key-refused`, `auth-failed` and `unreachable` mean that nothing was sent.
 */
export type ExecOutcome =
  | ({ readonly kind: 'exited'; readonly code: number } & ExecOutput)
  | ({ readonly kind: 'signalled'; readonly signal: string } & ExecOutput)
  | ({ readonly kind: 'timed-out' } & ExecOutput)
  | ({ readonly kind: 'lost'; readonly reason: string } & ExecOutput)
  | {
      readonly kind: 'host-key-refused';
      readonly reason: HostKeyRefusal;
      readonly fingerprint: string | null;
      readonly text: string;
    }
  | { readonly kind: 'auth-failed'; readonly text: string }
  /** `isBusy`: its time ran out behind other commands, which says nothing about the member. */
  | { readonly kind: 'unreachable'; readonly reason: string; readonly isBusy?: true };

export type HostKeyRefusal = 'unknown' | 'changed' | 'revoked' | 'known-hosts-unreadable';

/** Where a member is and how to reach it. */
export interface Target {
  readonly cluster: string;
  readonly member: Member;
  readonly ssh: SshSettings;
}

export interface Transport {
  /** Resolves, never rejects, for anything that a member, a network or a key can do. At most one exec per member is in flight; further ones queue. */
  exec(target: Target, request: ExecRequest): Promise<ExecOutcome>;
  /** Ends kept connections; execs in flight become `lost`. Idempotent. */
  close(): Promise<void>;
}
