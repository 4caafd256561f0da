/**
 * Builds the read-only calls that answer in the probe's output format: the probe, and the queries of Ceph and the snap store.
 * Their code is in `member/commands` and `member/probe`, and `parse/` parses their output.
 *
 * These calls must work with every installed version of the member program, so they have no `code` argument and never
 * gain a new one. They have no `timeout` either, which would cost a process and, in some shells, a file on disk. Each
 * command that they run on the member has its own time limit.
 */
import type { ReadingExtent } from '../domain/cluster/update-readings.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { buildCall } from './call.ts';

export interface ProbeCallOptions {
  /** Unique for each call and echoed in the first and last line of the output. Must match `[A-Za-z0-9_-]{1,64}`. */
  readonly nonce: string;
  /**
   * The cache keys (revision, size, mtime and inode) of lxd binaries that were measured earlier and need not be read
   * again. Malformed keys are ignored.
   */
  readonly knownBinaries?: readonly string[];
}

/** The time limit that the member applies to a snap store query, in seconds. */
export const STORE_QUERY_TIMEOUT_S = 30;

const NONCE_PATTERN = /^[A-Za-z0-9_-]{1,64}$/;
const BINARY_KEY_PATTERN = /^(?:[0-9x]{1,16}|running):\d{1,15}:\d{1,15}:\d{1,20}$/;
const MAX_KNOWN_BINARIES = 64;

/** A probe whose nonce starts with this tests the member's links to its peers. An older program only echoes it. */
export const LINK_TEST_PREFIX = 'links-';
/** Alone or after `LINK_TEST_PREFIX`, this requests the state and the free space of the member's storage pools. */
export const POOL_SPACE_PREFIX = 'pools-';

export function buildProbeCall({ nonce, knownBinaries = [] }: ProbeCallOptions): MemberCall {
  const binaries = knownBinaries.filter((key) => BINARY_KEY_PATTERN.test(key)).slice(0, MAX_KNOWN_BINARIES);
  return buildCall('probe', { nonce: requireNonce(nonce), binaries });
}

/** Only for a member whose probe has reported Ceph's client, which an older program does not. */
export function buildCephHealthCall(nonce: string): MemberCall {
  return buildCall('ceph-health', { nonce: requireNonce(nonce) });
}

/** Builds the call that checks for an update (`snap refresh --list`). */
export function buildCheckUpdatesCall(nonce: string): MemberCall {
  return buildCall('check-updates', { nonce: requireNonce(nonce) });
}

/** Builds the call that lists the revision in each channel (`snap info lxd`). */
export function buildListChannelsCall(nonce: string): MemberCall {
  return buildCall('list-channels', { nonce: requireNonce(nonce) });
}

export const PENDING_UPDATES_TIMEOUT_S = 30;

/** Only for a member whose probe has reported apt's state. Unlike the others, it has one time limit for all its work. */
export function buildPendingUpdatesCall(nonce: string, extent: ReadingExtent): MemberCall {
  return buildCall('pending-updates', {
    nonce: requireNonce(nonce),
    'services-only': extent === 'services' ? 'yes' : undefined,
    timeout: PENDING_UPDATES_TIMEOUT_S,
  });
}

/** Throws on an invalid nonce, which is a bug in the caller. */
function requireNonce(nonce: string): string {
  if (!NONCE_PATTERN.test(nonce)) throw new Error('invalid nonce');
  return nonce;
}
