/**
 * All finding kinds, and the traits that determine how each is handled. Findings of equal severity are shown in the
 * order of `FINDING_TRAITS`.
 */
import type { RefusalCode } from '../enums/refusal-codes.ts';

interface FindingTraits {
  /**
   * - `root-cause`: a possible root cause of a member being offline.
   * - `trouble`: never the root cause, but warrants an incident while its member is down.
   * - `advisory`: a note about a host or about work in progress, which alone warrants no incident.
   */
  readonly role: 'root-cause' | 'trouble' | 'advisory';
  /** If set, database changes are refused with this code while the finding is present. */
  readonly refusal?: RefusalCode;
  /**
   * The finding must be resolved before a version change, because the change would not fix it or cannot be assessed
   * while it is present.
   */
  readonly blocksVersionChange?: true;
  /**
   * `always`: monitoring reports the finding even at `info` severity, because it sets the stage for an outage. `never`:
   * monitoring ignores it, because it reflects deliberate work on the cluster.
   */
  readonly watch?: 'always' | 'never';
  /** The finding is expected while a rolling refresh is in progress. */
  readonly rolling?: true;
  /** The cluster counts as unhealthy while the finding is present, even if every member is online. */
  readonly unhealthy?: true;
  /** The problem is beyond Lockstep's reach, so no recovery is offered. */
  readonly recoverable?: false;
}

const FINDING_TRAITS = {
  'in-step': { role: 'root-cause' },
  'not-root': { role: 'root-cause', refusal: 'not-root', blocksVersionChange: true, recoverable: false },
  'database-silent': { role: 'root-cause', refusal: 'probe-incomplete', blocksVersionChange: true },
  'crash-loop-other-cause': { role: 'root-cause', refusal: 'crash-loop-other-cause', blocksVersionChange: true },
  'stale-counter': { role: 'root-cause', unhealthy: true },
  'stale-counter-while-serving': { role: 'root-cause', unhealthy: true },
  'mixed-binaries': { role: 'root-cause', refusal: 'mixed-binaries', rolling: true, unhealthy: true },
  'latent-skew': { role: 'root-cause', unhealthy: true },
  'upgrade-waiting': { role: 'root-cause', rolling: true, unhealthy: true },
  'schema-newer': { role: 'root-cause', refusal: 'schema-newer', unhealthy: true },
  'same-count-different-version': { role: 'advisory', refusal: 'mixed-binaries', watch: 'always', rolling: true },
  'self-healing-version': { role: 'root-cause', rolling: true, unhealthy: true },
  'inventory-mismatch': { role: 'root-cause', refusal: 'inventory-mismatch', blocksVersionChange: true },
  'quorum-lost': { role: 'root-cause', blocksVersionChange: true, rolling: true, unhealthy: true },
  'heartbeat-stale': { role: 'advisory', rolling: true },
  'daemon-down': { role: 'root-cause', rolling: true },
  'socket-missing': { role: 'root-cause', rolling: true },
  'member-unreachable': { role: 'root-cause', refusal: 'member-unreachable', recoverable: false },
  'auth-failed': { role: 'root-cause', refusal: 'auth-failed', recoverable: false },
  'host-key-changed': { role: 'root-cause', refusal: 'host-key-changed', recoverable: false },
  'sudo-refused': { role: 'root-cause', refusal: 'sudo-refused', recoverable: false },
  'program-missing': { role: 'root-cause', refusal: 'program-missing', recoverable: false },
  'program-refused': { role: 'root-cause', refusal: 'program-refused', recoverable: false },
  'lxd-missing': { role: 'root-cause', refusal: 'lxd-missing', blocksVersionChange: true, recoverable: false },
  'not-clustered': { role: 'root-cause', refusal: 'not-clustered', blocksVersionChange: true, recoverable: false },
  'member-evacuated': { role: 'advisory' },
  'member-pending': { role: 'root-cause', refusal: 'member-pending', blocksVersionChange: true },
  'clock-skew': { role: 'advisory', refusal: 'clock-skew' },
  'patch-left-over': { role: 'advisory', refusal: 'patch-left-over', blocksVersionChange: true },
  'refresh-in-progress': {
    role: 'advisory',
    refusal: 'refresh-in-progress',
    blocksVersionChange: true,
    watch: 'never',
    rolling: true,
  },
  'auto-refresh-not-held': { role: 'advisory', watch: 'always' },
  'disk-low': { role: 'advisory', refusal: 'disk-low' },
  'probe-incomplete': { role: 'root-cause', blocksVersionChange: true, rolling: true, recoverable: false },
  'unknown-version': { role: 'trouble', refusal: 'unknown-version', blocksVersionChange: true },
  'running-differs-from-installed': { role: 'root-cause', refusal: 'running-differs-from-installed', rolling: true },
  'dead-row-blocks': { role: 'root-cause', unhealthy: true },
  'refresh-blocked-by-lxd': { role: 'advisory', rolling: true },
  'schema-inconsistent': {
    role: 'root-cause',
    refusal: 'schema-inconsistent',
    blocksVersionChange: true,
    unhealthy: true,
  },
  'local-schema-newer': { role: 'root-cause', refusal: 'local-schema-newer', unhealthy: true },
  'own-row-missing': { role: 'root-cause', refusal: 'own-row-missing', blocksVersionChange: true },
  'raft-damaged': { role: 'root-cause', refusal: 'raft-damaged', blocksVersionChange: true },
  'healing-on': { role: 'advisory' },
  'lxcfs-dead': { role: 'trouble' },
  'unit-failed-or-disabled': { role: 'root-cause' },
  'lxd-debug': { role: 'trouble', refusal: 'lxd-debug', blocksVersionChange: true },
  'recovery-tarball': { role: 'advisory', refusal: 'recovery-tarball', blocksVersionChange: true },
  'extension-bump-env': { role: 'trouble', refusal: 'extension-bump-env', blocksVersionChange: true },
  'not-a-snap': { role: 'trouble', refusal: 'not-a-snap', blocksVersionChange: true, recoverable: false },
  'held-elsewhere': { role: 'advisory', watch: 'never' },
  'marker-unreadable': { role: 'advisory' },
  'newer-in-channel': { role: 'root-cause' },
  'name-outdated': { role: 'root-cause', refusal: 'inventory-mismatch', blocksVersionChange: true },
  'channel-differs': { role: 'root-cause' },
  'raft-node-left-over': { role: 'root-cause', refusal: 'inventory-mismatch', blocksVersionChange: true },
  'refresh-failed': { role: 'advisory' },
  'reboot-due': { role: 'advisory' },
  'channel-mismatch': { role: 'advisory' },
  'store-closed': { role: 'advisory' },
  'program-outdated': { role: 'advisory', watch: 'always' },
} as const satisfies Record<string, FindingTraits>;

export type FindingKind = keyof typeof FINDING_TRAITS;

export const FINDING_KINDS: readonly FindingKind[] = Object.keys(FINDING_TRAITS).filter(isFindingKind);

function isFindingKind(kind: string): kind is FindingKind {
  return Object.hasOwn(FINDING_TRAITS, kind);
}

/**
 * Falls back to root-cause traits for an unknown kind, which a timeline written by a newer Lockstep version may
 * contain.
 */
export function getFindingTraits(kind: FindingKind): FindingTraits {
  return isFindingKind(kind) ? FINDING_TRAITS[kind] : { role: 'root-cause' };
}
