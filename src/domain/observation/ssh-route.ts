/** The hosts that an SSH connection passes through: the jump hosts of `ssh.jump`, and then the member. */
import { findLoginUser, type Member, type SshSettings } from './cluster-config.ts';

/** One host of a route. A null value is left to the SSH client. */
export interface SshHop {
  readonly user: string | null;
  readonly host: string;
  readonly port: number | null;
}

export interface SshRoute {
  /** In the order of connection. */
  readonly jumps: readonly SshHop[];
  readonly destination: SshHop;
}

export interface RouteTarget {
  readonly member: Omit<Member, 'name'>;
  readonly ssh: SshSettings;
}

/** OpenSSH passes the user of a jump host to a shell without quoting it. */
export const SAFE_JUMP_USER = /^\w[\w.@-]*$/;

const HOP_PATTERN = /^(?:([^@\s-][^@\s]*)@)?(?:\[([^\]\s]+)\]|([^:@\s[\]]+))(?::(\d{1,5}))?$/;

/** Parses `[user@]host[:port]`, with an IPv6 address in brackets. Returns null for any other text. */
export function parseHop(text: string): SshHop | null {
  const [, user = null, bracketed, plain, digits] = HOP_PATTERN.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = digits === undefined ? null : Number(digits);
  if (host === undefined || (port !== null && (port < 1 || port > 65_535))) return null;
  return { user, host, port };
}

/** The inverse of `parseHop`. */
export function formatHop({ user, host, port }: SshHop): string {
  return `${user === null ? '' : `${user}@`}${host.includes(':') ? `[${host}]` : host}${port === null ? '' : `:${port}`}`;
}

/**
 * Returns the route to a member. A jump host without a user takes the cluster's. Throws if `ssh.jump` is invalid, which
 * the configuration loader prevents.
 */
export function requireRoute(target: RouteTarget): SshRoute {
  const { member, ssh } = target;
  const user = findLoginUser(target);
  const jumpUser = ssh.client === 'openssh' ? ssh.user : (ssh.user ?? user);
  const jumps = (ssh.jump?.split(',') ?? []).map((text) => {
    const hop = parseHop(text);
    if (hop === null) throw new Error(`invalid jump host: ${text}`);
    return { ...hop, user: hop.user ?? jumpUser };
  });
  return { jumps, destination: { user, host: member.host, port: member.inheritsPort === true ? null : member.port } };
}
