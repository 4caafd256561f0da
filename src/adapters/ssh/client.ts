/** What the per-member queue needs from an SSH client. Implemented in `built-in-client.ts` and `openssh/client.ts`. */
import type { Result } from '../../domain/common/result.ts';
import type { Envelope } from '../../lxd/envelope.ts';
import type { Timers } from '../../ports/system.ts';
import type { SshTarget } from '../../ports/transport.ts';
import type { CommandResult } from './command-result.ts';
import type { ConnectFailure } from './connect-failure.ts';
import type { OutputCollector } from './output.ts';

export interface MemberConnection {
  isOpen(): boolean;
  /**
   * Sends a command and waits for its result. Never rejects. Only one command may run at a time, and the connection
   * must be destroyed unless the command has ended completely.
   */
  run(envelope: Envelope, output: OutputCollector, signal: AbortSignal): Promise<CommandResult>;
  /** Closes the connection immediately. Idempotent. */
  destroy(): void;
}

export interface MemberClient {
  /** Connects and logs in, until `ssh.timeoutMs` expires or the signal is aborted. Sends no command. Never rejects. */
  connect(target: SshTarget, signal: AbortSignal): Promise<Result<MemberConnection, ConnectFailure>>;
  /** Releases what the client holds besides its members' connections, which the caller destroys first. */
  close(): Promise<void>;
}

export interface ClientOptions {
  readonly timers: Timers;
  readonly agentSocket: string | null;
  readonly keepaliveMs: number;
  readonly maxConcurrentConnects: number;
  /** Aborted when the transport closes. */
  readonly shutdownSignal: AbortSignal;
}

/** Number of unanswered keepalives after which a connection is considered lost. */
export const KEEPALIVE_COUNT = 3;
