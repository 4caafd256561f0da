/** The cluster network: which members can connect to each other, and what LXD logs when a connection fails. */
import type { ConnectionResult } from '../../domain/observation/observation.ts';
import { formatExpiredError } from './log-messages.ts';
import type { SimulatedCluster, SimulatedMember } from './types.ts';
import { trusts } from './trust.ts';

/** Returns whether packets can reach and leave the member's cluster address. */
export function isConnected({ faults }: SimulatedMember): boolean {
  return !faults.partitioned && faults.firewalled !== true && faults.addressLost !== true;
}

export function isPoweredOff({ power }: SimulatedMember): boolean {
  return power === 'off' || power === 'lost';
}

/** Returns whether the network carries the connections that `from` opens to `to`. */
export function isLinked(from: SimulatedMember, to: SimulatedMember): boolean {
  return from === to || (isConnected(from) && isConnected(to) && from.faults.cuts?.[to.name] === undefined);
}

/** Each raft node sends its messages over a connection of its own, so replication and votes need both directions. */
export function areLinked(one: SimulatedMember, other: SimulatedMember): boolean {
  return isLinked(one, other) && isLinked(other, one);
}

/** Returns whether a connection is dead without being reset, so that `from` notices it only by a timeout. */
export function isSilentlyCut(from: SimulatedMember, to: SimulatedMember): boolean {
  return to.power === 'lost' || (!isLinked(from, to) && from.faults.cuts?.[to.name] !== 'reject');
}

/** Opens a TLS connection to a cluster address without verifying the certificate. */
export function connect(from: SimulatedMember, to: SimulatedMember): ConnectionResult {
  if (from.faults.addressLost === true || to.faults.addressLost === true || isPoweredOff(to)) return 'no-route';
  const isDropped = [from, to].some(({ faults }) => faults.partitioned || faults.firewalled === true);
  const cut = from.faults.cuts?.[to.name];
  if ((isDropped && from !== to) || cut === 'drop') return 'timed-out';
  if (to.daemon?.listening !== true || cut === 'reject') return 'refused';
  if (to.daemon.frozen === true) return 'no-handshake';
  return cut === 'large' ? 'stalled' : 'connected';
}

/** Returns the innermost error of a failed request from one daemon to another, or null if the request succeeds. */
export function findConnectionError(from: SimulatedMember, to: SimulatedMember, nowMs: number): string | null {
  const result = connect(from, to);
  const dial = `dial tcp ${to.address}`;
  if (result === 'timed-out') return `${dial}: i/o timeout`;
  if (result === 'refused') return `${dial}: connect: connection refused`;
  if (result === 'no-handshake' || result === 'stalled') return 'context deadline exceeded';
  if (result === 'no-route') {
    return `${dial}: connect: ${from.faults.addressLost === true ? 'network is unreachable' : 'no route to host'}`;
  }
  return findRejection(from, to, nowMs);
}

function findRejection(from: SimulatedMember, to: SimulatedMember, nowMs: number): string | null {
  const [own, presented] = [from.daemon?.certificate, to.daemon?.certificate];
  const hasExpired = presented !== undefined && presented.notAfter < nowMs;
  if (hasExpired && from.daemon?.ignoresExpiry !== true) return formatExpiredError(nowMs, presented.notAfter);
  if (own?.fingerprint !== presented?.fingerprint) return `x509: certificate is valid for ${to.name}, not ${from.name}`;
  return trusts(to, from) ? null : 'Dialing failed: expected status code 101 got 403';
}

/**
 * Returns whether two daemons accept each other's raft connections. These stay open, so they outlast a certificate
 * that expires after both have started.
 */
export function canReplicate(one: SimulatedMember, other: SimulatedMember): boolean {
  const openedAt = Math.max(one.daemon?.startedAt ?? 0, other.daemon?.startedAt ?? 0);
  return one === other || (findRejection(one, other, openedAt) ?? findRejection(other, one, openedAt)) === null;
}

/** Returns whether other daemons run, and none of them accepts this member's. */
export function isRejected({ members }: SimulatedCluster, member: SimulatedMember): boolean {
  const others = members.filter((other) => other !== member && other.daemon !== null);
  return others.length > 0 && !others.some((other) => canReplicate(member, other));
}
