/**
 * The messages that each LXD release writes to its log and the journal. For releases other than 5.0.x, the wording
 * comes from LXD's source code and was not observed on a running daemon.
 */
import { getPackaging, type HasPackaging } from '../../domain/observation/packaging.ts';
import { isAtLeast } from '../../domain/observation/release.ts';
import type { Build } from './types.ts';

/** LXD 4.x, 5.0.0 to 5.0.3 and 5.1 to 5.20 say "node" instead of "member". */
function usesNodeTerm(release: string): boolean {
  return !isAtLeast(release, release.startsWith('5.0.') ? '5.0.4' : '5.21');
}

export function formatBehindError(build: Build): string {
  const subject = usesNodeTerm(build.release) ? "this node's" : "This cluster member's";
  return `${subject} version is behind, please upgrade`;
}

export function formatInconsistentError(build: Build): string {
  return `${usesNodeTerm(build.release) ? 'nodes' : 'Cluster members'} have inconsistent versions`;
}

export function formatWaitWarning(build: Build): string {
  return build.hasFix
    ? 'Wait for other cluster members to align their versions, cluster not started yet'
    : 'Wait for other cluster nodes to upgrade their versions, cluster not started yet';
}

export function formatOutOfDateWarning(build: Build): string {
  return usesNodeTerm(build.release)
    ? 'Node is out-of-date with respect to other cluster nodes'
    : 'Member is out-of-date with respect to other cluster members';
}

/** Wraps the cause of a failed startup check in the release's full error chain. */
export function formatGlobalDatabaseError(build: Build, cause: string): string {
  if (isAtLeast(build.release, '6.8')) {
    return `Failed initializing global database: Failed ensuring schema: ${cause}`;
  }
  if (usesNodeTerm(build.release)) return `Failed to initialize global database: failed to ensure schema: ${cause}`;
  return `Failed to initialize global database: failed to ensure schema: Failed to ensure schema: ${cause}`;
}

export function formatStartFailedError(build: Build): string {
  return build.hasFix ? 'Failed starting daemon' : 'Failed to start the daemon';
}

const WORDINGS = {
  LXD: { daemon: 'LXD daemon', running: 'The LXD daemon', waitedFor: 'LXD', engine: 'dqlite' },
  Incus: { daemon: 'Daemon', running: 'The daemon', waitedFor: 'Daemon', engine: 'cowsql' },
};

/** Returns the subjects of the messages in which the products differ. */
export function getWording(owner: HasPackaging): (typeof WORDINGS)['LXD'] {
  return WORDINGS[getPackaging(owner).product];
}

export function formatNoLeaderError(owner: HasPackaging): string {
  const { engine } = getWording(owner);
  return `failed to create ${engine} connection: no available ${engine} leader server found`;
}

export function formatExpiredError(nowMs: number, notAfter: number): string {
  const times = `current time ${formatLogTime(nowMs)} is after ${formatLogTime(notAfter)}`;
  return `tls: failed to verify certificate: x509: certificate has expired or is not yet valid: ${times}`;
}

export function formatBindError(address: string): string {
  return `Bind network address: listen tcp ${address}: bind: cannot assign requested address`;
}

export function formatDialWarning(address: string, error: string): string {
  const cause = error.startsWith('Dialing failed')
    ? error
    : `Failed connecting to HTTP endpoint "${address}": ${error}`;
  return `Dqlite: attempt 1: server ${address}: dial: ${cause}`;
}

/** Formats a timestamp as in lxd.log, such as `2026-11-23T04:35:37Z`. */
function formatLogTime(atMs: number): string {
  return new Date(atMs).toISOString().replace(/\.\d{3}Z$/, 'Z');
}

/** Formats a heartbeat time as LXD's database driver does: RFC 3339 without trailing zeros. */
export function formatHeartbeatTime(atMs: number): string {
  return new Date(atMs).toISOString().replace(/\.?0+Z$/, 'Z');
}

function quoteLog(text: string): string {
  return /^[A-Za-z0-9_.:@/-]+$/.test(text) ? text : JSON.stringify(text);
}

/** Formats one line of lxd.log in the logrus text format. */
export function formatLxdLogLine(
  atMs: number,
  level: 'warning' | 'error' | 'info',
  message: string,
  fields: Readonly<Record<string, string>> = {},
): string {
  const formattedFields = Object.entries(fields).map(([key, value]) => ` ${key}=${quoteLog(value)}`);
  return `time=${JSON.stringify(formatLogTime(atMs))} level=${level} msg=${JSON.stringify(message)}${formattedFields.join('')}`;
}
