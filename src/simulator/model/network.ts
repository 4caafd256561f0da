/** The cluster network: which members can connect to each other, and what LXD logs when a connection fails. */
import type { ConnectionResult } from '../../domain/observation/observation.ts';
import type { SimulatedMember } from './types.ts';

/** Returns whether the member's daemon can reach the other members, and they accept it. */
export function isConnected({ faults, daemon }: SimulatedMember): boolean {
  const isCutOff = faults.partitioned || faults.firewalled === true || faults.addressLost === true;
  return !isCutOff && faults.removed !== true && daemon?.hasOtherCertificate !== true;
}

/** Opens a TLS connection to a cluster address without verifying the certificate. */
export function connect(from: SimulatedMember, to: SimulatedMember): ConnectionResult {
  if (from.faults.addressLost === true || to.faults.addressLost === true) return 'no-route';
  const isDropped = [from, to].some(({ faults }) => faults.partitioned || faults.firewalled === true);
  if (isDropped && from !== to) return 'timed-out';
  if (to.daemon?.listening !== true) return 'refused';
  return to.daemon.frozen === true ? 'no-handshake' : 'connected';
}

/** Returns the innermost error of a failed request from one daemon to another, or null if the request succeeds. */
export function findConnectionError(from: SimulatedMember, to: SimulatedMember): string | null {
  const result = connect(from, to);
  const dial = `dial tcp ${to.address}`;
  if (result === 'timed-out') return `${dial}: i/o timeout`;
  if (result === 'refused') return `${dial}: connect: connection refused`;
  if (result === 'no-handshake') return 'context deadline exceeded';
  if (result === 'no-route') {
    return `${dial}: connect: ${from.faults.addressLost === true ? 'network is unreachable' : 'no route to host'}`;
  }
  if ((from.daemon?.hasOtherCertificate ?? false) !== (to.daemon?.hasOtherCertificate ?? false)) {
    return `x509: certificate is valid for ${to.name}, not ${from.name}`;
  }
  return from.faults.removed === true ? 'Dialing failed: expected status code 101 got 403' : null;
}
