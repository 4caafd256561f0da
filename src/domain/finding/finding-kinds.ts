/**
 * All finding kinds, and the traits that determine how each is handled. Findings of equal severity are shown in the
 * order of `FINDING_TRAITS`.
 */
import type { RefusalCode } from '../enums/refusal-codes.ts';

interface FindingTraits {
  /**
   * - `story`: a possible root cause of a member being offline.
   * - `trouble`: never the root cause, but warrants an incident while its member is down.
   * - `remark`: an advisory about a host or about work in progress, which alone warrants no incident.
   */
  readonly role: 'story' | 'trouble' | 'remark';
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
  'in-step': { role: 'story' },
  'database-silent': { role: 'story', refusal: 'probe-incomplete', blocksVersionChange: true },
  'crash-loop-other-cause': { role: 'story', refusal: 'crash-loop-other-cause', blocksVersionChange: true },
  'stale-counter': { role: 'story', unhealthy: true },
  'stale-counter-while-serving': { role: 'story', unhealthy: true },
  'mixed-binaries': { role: 'story', refusal: 'mixed-binaries', rolling: true, unhealthy: true },
  'latent-skew': { role: 'story', unhealthy: true },
  'upgrade-waiting': { role: 'story', rolling: true, unhealthy: true },
  'schema-newer': { role: 'story', refusal: 'schema-newer', unhealthy: true },
  'same-count-different-version': { role: 'remark', refusal: 'mixed-binaries', watch: 'always', rolling: true },
  'self-healing-version': { role: 'story', rolling: true, unhealthy: true },
  'inventory-mismatch': { role: 'story', refusal: 'inventory-mismatch', blocksVersionChange: true },
  'quorum-lost': { role: 'story', blocksVersionChange: true, rolling: true, unhealthy: true },
  'heartbeat-stale': { role: 'remark', rolling: true },
  'daemon-down': { role: 'story', rolling: true },
  'socket-missing': { role: 'story', rolling: true },
  'member-unreachable': { role: 'story', refusal: 'member-unreachable', recoverable: false },
  'auth-failed': { role: 'story', refusal: 'auth-failed', recoverable: false },
  'host-key-changed': { role: 'story', refusal: 'host-key-changed', recoverable: false },
  'sudo-refused': { role: 'story', refusal: 'sudo-refused', recoverable: false },
  'lxd-missing': { role: 'story', refusal: 'lxd-missing', blocksVersionChange: true, recoverable: false },
  'not-clustered': { role: 'story', refusal: 'not-clustered', blocksVersionChange: true, recoverable: false },
  'member-evacuated': { role: 'remark' },
  'member-pending': { role: 'story', refusal: 'member-pending', blocksVersionChange: true },
  'clock-skew': { role: 'remark', refusal: 'clock-skew' },
  'patch-left-over': { role: 'remark', refusal: 'patch-left-over', blocksVersionChange: true },
  'refresh-in-progress': {
    role: 'remark',
    refusal: 'refresh-in-progress',
    blocksVersionChange: true,
    watch: 'never',
    rolling: true,
  },
  'auto-refresh-not-held': { role: 'remark', watch: 'always' },
  'disk-low': { role: 'remark', refusal: 'disk-low' },
  'probe-incomplete': { role: 'story', blocksVersionChange: true, rolling: true, recoverable: false },
  'unknown-version': { role: 'trouble', refusal: 'unknown-version', blocksVersionChange: true },
  'running-differs-from-installed': { role: 'story', refusal: 'running-differs-from-installed', rolling: true },
  'dead-row-blocks': { role: 'story', unhealthy: true },
  'refresh-blocked-by-lxd': { role: 'remark', rolling: true },
  'schema-inconsistent': { role: 'story', refusal: 'schema-inconsistent', blocksVersionChange: true, unhealthy: true },
  'local-schema-newer': { role: 'story', refusal: 'local-schema-newer', unhealthy: true },
  'own-row-missing': { role: 'story', refusal: 'own-row-missing', blocksVersionChange: true },
  'raft-damaged': { role: 'story', refusal: 'raft-damaged', blocksVersionChange: true },
  'healing-on': { role: 'remark' },
  'lxcfs-dead': { role: 'trouble' },
  'unit-failed-or-disabled': { role: 'story' },
  'lxd-debug': { role: 'trouble', refusal: 'lxd-debug', blocksVersionChange: true },
  'recovery-tarball': { role: 'remark', refusal: 'recovery-tarball', blocksVersionChange: true },
  'extension-bump-env': { role: 'trouble', refusal: 'extension-bump-env', blocksVersionChange: true },
  'not-a-snap': { role: 'trouble', refusal: 'not-a-snap', blocksVersionChange: true, recoverable: false },
  'held-elsewhere': { role: 'remark', watch: 'never' },
  'marker-unreadable': { role: 'remark' },
  'newer-in-channel': { role: 'story' },
  'name-outdated': { role: 'story', refusal: 'inventory-mismatch', blocksVersionChange: true },
  'channel-differs': { role: 'story' },
  'raft-node-left-over': { role: 'story', refusal: 'inventory-mismatch', blocksVersionChange: true },
  'refresh-failed': { role: 'remark' },
  'reboot-due': { role: 'remark' },
  'channel-mismatch': { role: 'remark' },
  'store-closed': { role: 'remark' },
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
  return isFindingKind(kind) ? FINDING_TRAITS[kind] : { role: 'story' };
}
