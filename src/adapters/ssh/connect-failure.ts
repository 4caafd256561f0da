/** The `Transport` outcomes that occur while connecting and therefore guarantee that no command was sent. */
import type { ExecOutcome, HostKeyRefusal } from '../../ports/transport.ts';
import type { SshSign } from '../../domain/observation/observation.ts';

export type ConnectFailure = Extract<ExecOutcome, { kind: 'host-key-refused' | 'auth-failed' | 'unreachable' }>;

export function unreachable(reason: string, sign: SshSign | null = null): ConnectFailure {
  return { kind: 'unreachable', reason, ...(sign === null ? {} : { sign }) };
}

export function authFailed(text: string): ConnectFailure {
  return { kind: 'auth-failed', text };
}

export function hostKeyRefused(reason: HostKeyRefusal, fingerprint: string | null, text: string): ConnectFailure {
  return { kind: 'host-key-refused', reason, fingerprint, text };
}
