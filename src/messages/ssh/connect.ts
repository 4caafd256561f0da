/** Why a host could not be reached, or a connection ended. `label`: `m1 (10.0.0.1:22)`. `said`: the system's or the host's own words. */

/** OpenSSH 9.8 and later: PerSourcePenalties, for the whole address. */
const PENALTY_HINT =
  'something else may listen there, or the host refuses this address for a moment after failed logins: wait a minute';

interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

export const SSH_CONNECT_ERRORS = {
  refused: ({ host, port }: HostAndPort) => `connection to ${host}:${port} refused: nothing listens there`,
  name: ({ host }: HostAndPort, code: string) => `the name ${host} can't be resolved (${code})`,
  route: ({ host, port }: HostAndPort, code: string) => `no route to ${host}:${port} (${code})`,
  timedOut: ({ host, port }: HostAndPort) => `no answer from ${host}:${port} (ETIMEDOUT)`,
  failed: ({ host, port }: HostAndPort, detail: string) => `connection to ${host}:${port} failed (${detail})`,
  withTimeout: (message: string, ms: number) => `${message} within ${ms} ms`,
  noAnswer: (label: string) => `no answer from ${label}`,
  noHandshake: (label: string) => `no answer to the SSH handshake from ${label}`,
  closedBefore: (label: string) => `${label} closed the connection before the handshake; ${PENALTY_HINT}`,
  closedEarly: (label: string) => `${label} closed the connection before the login was complete`,
  /** `isEarly`: before anything was said. `label`: null where it stands beside. */
  handshake: (label: string | null, detail: string, isEarly: boolean) =>
    `the SSH handshake${label === null ? '' : ` with ${label}`} failed (${detail})${isEarly ? `; ${PENALTY_HINT}` : ''}`,
  closedDuring: () => `the connection was closed during the SSH handshake; ${PENALTY_HINT}`,
  noKey: () => 'the host presented no key',
  noKeyType: (label: string) => `${label} offers no host key of a type that Lockstep can verify`,
} as const;

export const JUMP_HOST_ERRORS = {
  label: ({ host, port }: HostAndPort) => `the jump host ${host}:${port}`,
  invalidFormat: (text: string) => `not a jump host: ${JSON.stringify(text)} (want [user@]host[:port])`,
  port: (text: string) => `not a port in the jump host: ${JSON.stringify(text)}`,
  timedOut: (jump: string, to: HostAndPort) => `the jump host ${jump} did not reach ${to.host}:${to.port} in time`,
  failed: (jump: string, to: HostAndPort, detail: string) =>
    `the jump host ${jump} can't reach ${to.host}:${to.port} (${detail})`,
} as const;

/** How a connection ended. */
const DISCONNECT_REASONS = {
  closed: 'the connection was closed',
  ended: 'the server ended the connection',
  ours: 'closed by Lockstep',
  stopping: 'Lockstep is closing its connections',
  reset: 'the connection was reset',
  keepalive: 'the server stopped answering (keepalive)',
  'no-exit': 'the channel was closed without an exit status',
  'not-sent': 'the connection was lost before the command was sent',
  starting: 'the connection was lost while the command was starting',
} as const;

export function formatDisconnectReason(reason: keyof typeof DISCONNECT_REASONS): string {
  return DISCONNECT_REASONS[reason];
}

export function formatHostBusy(): string {
  return 'not sent in time: Lockstep was still running another command there, or connecting';
}

export function formatConnectionFailed(detail: string): string {
  return `the connection failed (${detail})`;
}

export function formatCommandNotStarted(detail: string): string {
  return `the server did not start the command (${detail})`;
}

/** A login shell that is none ends without a word, and so does a text that was announced longer than what arrived. */
export function formatNothingRan(): string {
  return 'nothing ran: the login user has no shell, or one of its login files reads standard input';
}
