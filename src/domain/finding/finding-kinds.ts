/**
 * All finding kinds, and the traits that determine how each is handled. Findings of equal severity and check are
 * shown in the order of `FINDING_TRAITS`.
 */
import type { CheckId } from './check-ids.ts';
import type { RefusalCode } from './refusal-codes.ts';

interface FindingTraits {
  /** The check that the finding belongs to, if any. `getFindingCheck` refines this by the finding's params. */
  readonly check: CheckId | null;
  /** The finding says that something could not be determined, so its check is unknown rather than failed. */
  readonly inconclusive?: true;
  /**
   * - `root-cause`: a possible root cause of a member being offline.
   * - `trouble`: never the root cause, but warrants an incident while its member is down.
   * - `advisory`: a note about a host or about work in progress, which alone warrants no incident.
   */
  readonly role: 'root-cause' | 'trouble' | 'advisory';
  /**
   * Whether a starting LXD would fail, wait for other members, refresh itself or change the database: on any member,
   * only on the finding's own, or only on the others. Null if it would not, or if `guardStart` tests the underlying fact itself.
   */
  readonly startHazard: { readonly on: 'any' | 'own' | 'others'; readonly refusal: RefusalCode } | null;
  /** If set, database changes are refused with this code while the finding is present. */
  readonly refusal?: RefusalCode;
  /**
   * The finding must be resolved before a version change, because the change would not fix it or cannot be assessed
   * while it is present.
   */
  readonly blocksVersionChange?: true;
  /**
   * `always`: monitoring reports the finding even at `info` severity, because it sets the stage for an outage. `never`:
   * monitoring posts no warning, because it reflects deliberate work on the cluster.
   * `urgent`: monitoring reports it even
   * during a run, because no run causes it and the damage grows with every write.
   * `note`: at `info` severity, monitoring posts it once, however often it comes and goes.
   */
  readonly watch?: 'always' | 'never' | 'urgent' | 'note';
  /** The finding is expected while a rolling refresh is in progress. */
  readonly rolling?: true;
  /** The cluster counts as unhealthy while the finding is present, even if every member is online. */
  readonly unhealthy?: true;
  /** The problem is beyond Lockstep's reach, so no recovery is offered. */
  readonly recoverable?: false;
  /**
   * LXD is not affected, so the finding fails no check and has the severity `info`. It still counts as a warning on
   * cards and for the cluster's health, because every run would be refused.
   */
  readonly blocksRuns?: true;
}

const FINDING_TRAITS = {
  'in-step': { check: null, role: 'root-cause', startHazard: null },
  'cluster-split': {
    check: 'quorum',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
  },
  'release-fails': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'crash-loop-other-cause' },
    refusal: 'crash-loop-other-cause',
  },
  'not-root': {
    check: 'ssh',
    inconclusive: true,
    role: 'root-cause',
    startHazard: null,
    refusal: 'not-root',
    blocksVersionChange: true,
    recoverable: false,
  },
  'database-silent': {
    check: 'database',
    role: 'root-cause',
    startHazard: null,
    refusal: 'probe-incomplete',
    blocksVersionChange: true,
    unhealthy: true,
  },
  'crash-loop-other-cause': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: null,
    refusal: 'crash-loop-other-cause',
    blocksVersionChange: true,
  },
  'stale-counter': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'recover-first' },
    unhealthy: true,
  },
  'stale-counter-while-serving': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'recover-first' },
    unhealthy: true,
  },
  'mixed-binaries': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'mixed-binaries' },
    refusal: 'mixed-binaries',
    rolling: true,
    unhealthy: true,
  },
  'latent-skew': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'latent-skew' },
    unhealthy: true,
  },
  'upgrade-waiting': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'upgrade-waiting' },
    rolling: true,
    unhealthy: true,
  },
  'package-upgrade-unfinished': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'mixed-binaries' },
    refusal: 'mixed-binaries',
    unhealthy: true,
    recoverable: false,
  },
  'schema-newer': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'schema-newer' },
    refusal: 'schema-newer',
    unhealthy: true,
  },
  'same-count-different-version': {
    check: 'versions',
    role: 'advisory',
    startHazard: null,
    refusal: 'mixed-binaries',
    watch: 'always',
    rolling: true,
  },
  'self-healing-version': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'self-healing-version' },
    rolling: true,
    unhealthy: true,
  },
  'inventory-mismatch': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'quorum-lost': {
    check: 'quorum',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
    unhealthy: true,
  },
  'heartbeat-stale': { check: 'heartbeat', role: 'advisory', startHazard: null, rolling: true },
  'daemon-down': { check: 'daemon', role: 'root-cause', startHazard: null, rolling: true },
  'socket-missing': { check: 'daemon', role: 'root-cause', startHazard: null, rolling: true },
  'member-unreachable': {
    check: 'ssh',
    role: 'root-cause',
    startHazard: null,
    refusal: 'member-unreachable',
    recoverable: false,
  },
  'auth-failed': { check: 'ssh', role: 'root-cause', startHazard: null, refusal: 'auth-failed', recoverable: false },
  'host-key-changed': {
    check: 'ssh',
    role: 'root-cause',
    startHazard: null,
    refusal: 'host-key-changed',
    recoverable: false,
  },
  'sudo-refused': { check: 'ssh', role: 'root-cause', startHazard: null, refusal: 'sudo-refused', recoverable: false },
  'program-missing': {
    check: 'ssh',
    role: 'root-cause',
    startHazard: null,
    refusal: 'program-missing',
    recoverable: false,
  },
  'program-refused': {
    check: 'ssh',
    role: 'root-cause',
    startHazard: null,
    refusal: 'program-refused',
    recoverable: false,
  },
  'lxd-missing': {
    check: 'snap',
    role: 'root-cause',
    startHazard: null,
    refusal: 'lxd-missing',
    blocksVersionChange: true,
    recoverable: false,
  },
  'not-clustered': {
    check: 'membership',
    role: 'root-cause',
    startHazard: null,
    refusal: 'not-clustered',
    blocksVersionChange: true,
    recoverable: false,
  },
  'member-evacuated': { check: 'membership', role: 'advisory', startHazard: null },
  'member-pending': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'member-pending' },
    refusal: 'member-pending',
    blocksVersionChange: true,
  },
  'clock-skew': { check: 'host', role: 'advisory', startHazard: null, refusal: 'clock-skew' },
  'patch-left-over': {
    check: null,
    role: 'advisory',
    startHazard: null,
    refusal: 'patch-left-over',
    blocksVersionChange: true,
  },
  'refresh-in-progress': {
    check: 'snap',
    role: 'advisory',
    startHazard: { on: 'any', refusal: 'refresh-in-progress' },
    refusal: 'refresh-in-progress',
    blocksVersionChange: true,
    watch: 'never',
    rolling: true,
  },
  'auto-refresh-not-held': { check: 'snap', role: 'advisory', startHazard: null, watch: 'always' },
  'disk-low': { check: 'host', role: 'advisory', startHazard: null, refusal: 'disk-low' },
  'disk-read-only': {
    check: 'host',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'disk-read-only' },
    refusal: 'disk-read-only',
    blocksVersionChange: true,
  },
  'probe-incomplete': {
    check: 'ssh',
    inconclusive: true,
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
    recoverable: false,
  },
  'unknown-version': {
    check: 'versions',
    inconclusive: true,
    role: 'trouble',
    startHazard: { on: 'any', refusal: 'unknown-version' },
    refusal: 'unknown-version',
    blocksVersionChange: true,
  },
  'running-differs-from-installed': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'running-differs-from-installed' },
    refusal: 'running-differs-from-installed',
    rolling: true,
  },
  'dead-row-blocks': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'recover-first' },
    unhealthy: true,
  },
  'refresh-blocked-by-lxd': { check: null, role: 'advisory', startHazard: null, rolling: true },
  'schema-inconsistent': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'schema-inconsistent' },
    refusal: 'schema-inconsistent',
    blocksVersionChange: true,
    unhealthy: true,
  },
  'local-schema-newer': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'local-schema-newer' },
    refusal: 'local-schema-newer',
    unhealthy: true,
  },
  'row-ahead': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'others', refusal: 'schema-newer' },
    refusal: 'schema-newer',
    rolling: true,
  },
  'own-row-missing': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'own-row-missing' },
    refusal: 'own-row-missing',
    blocksVersionChange: true,
  },
  'raft-damaged': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'raft-damaged' },
    refusal: 'raft-damaged',
    blocksVersionChange: true,
  },
  'healing-on': { check: null, role: 'advisory', startHazard: null },
  'lxcfs-dead': { check: null, role: 'trouble', startHazard: null },
  'unit-failed-or-disabled': { check: 'daemon', role: 'root-cause', startHazard: null },
  'lxd-debug': {
    check: 'versions',
    role: 'trouble',
    startHazard: { on: 'any', refusal: 'lxd-debug' },
    refusal: 'lxd-debug',
    blocksVersionChange: true,
  },
  'recovery-tarball': {
    check: null,
    role: 'advisory',
    startHazard: null,
    refusal: 'recovery-tarball',
    blocksVersionChange: true,
  },
  'extension-bump-env': {
    check: 'versions',
    role: 'trouble',
    startHazard: { on: 'any', refusal: 'extension-bump-env' },
    refusal: 'extension-bump-env',
    blocksVersionChange: true,
  },
  'not-a-snap': {
    check: 'snap',
    role: 'trouble',
    startHazard: null,
    refusal: 'not-a-snap',
    blocksVersionChange: true,
    recoverable: false,
  },
  'packaging-differs': {
    check: 'snap',
    role: 'trouble',
    startHazard: null,
    refusal: 'not-a-snap',
    blocksVersionChange: true,
    recoverable: false,
  },
  'shutdown-unit-inactive': { check: null, role: 'advisory', startHazard: null },
  'held-elsewhere': { check: null, role: 'advisory', startHazard: null, watch: 'never' },
  'marker-unreadable': { check: null, role: 'advisory', startHazard: null },
  'newer-in-channel': { check: null, role: 'root-cause', startHazard: null },
  'name-outdated': {
    check: 'membership',
    role: 'root-cause',
    startHazard: null,
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'channel-differs': { check: null, role: 'root-cause', startHazard: null },
  'raft-node-left-over': {
    check: 'membership',
    role: 'root-cause',
    startHazard: null,
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'refresh-failed': { check: 'snap', role: 'advisory', startHazard: null },
  'reboot-due': { check: 'snap', role: 'advisory', startHazard: null },
  'channel-mismatch': { check: 'snap', role: 'advisory', startHazard: null },
  'store-closed': { check: 'snap', role: 'advisory', startHazard: null },
  'program-outdated': { check: 'ssh', role: 'advisory', startHazard: null, watch: 'always', blocksRuns: true },
  'check-incomplete': {
    check: null,
    inconclusive: true,
    role: 'advisory',
    startHazard: null,
    rolling: true,
    recoverable: false,
  },
  'address-missing': {
    check: 'host',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'strategy-not-available' },
    blocksVersionChange: true,
    unhealthy: true,
  },
  'units-missing': { check: 'snap', role: 'root-cause', startHazard: null, blocksVersionChange: true },
  'daemon-stopping': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
  },
  'daemon-hung': { check: 'daemon', role: 'root-cause', startHazard: null, blocksVersionChange: true },
  'member-removed': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'certificate-mismatch': {
    check: 'certificates',
    role: 'root-cause',
    startHazard: null,
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'certificate-expired': {
    check: 'certificates',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    unhealthy: true,
  },
  'certificate-expiring': { check: 'certificates', role: 'advisory', startHazard: null },
  'peer-unreachable': {
    check: 'peers',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    unhealthy: true,
  },
  'member-unresponsive': {
    check: 'database',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
    unhealthy: true,
  },
  'pool-unavailable': { check: 'storage', role: 'trouble', startHazard: null, blocksVersionChange: true },
  'network-unavailable': { check: 'networks', role: 'trouble', startHazard: null },
  'lxd-warning': { check: null, role: 'advisory', startHazard: null },
  'dead-member-running': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
  },
  'recovery-unfinished': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
  },
  'declared-dead': {
    check: 'membership',
    role: 'advisory',
    startHazard: { on: 'own', refusal: 'inventory-mismatch' },
    refusal: 'member-unreachable',
    recoverable: false,
  },
  'stale-entry': { check: 'membership', role: 'advisory', startHazard: null, recoverable: false },
  'healing-stopped-networks': { check: 'networks', role: 'advisory', startHazard: null },
  'instance-duplicated': {
    check: null,
    role: 'trouble',
    startHazard: null,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
  },
  'instance-stray': { check: null, role: 'advisory', startHazard: null },
  'instance-unverified': { check: null, inconclusive: true, role: 'advisory', startHazard: null, watch: 'never' },
  'instance-left-stopped': { check: null, role: 'advisory', startHazard: null },
  'database-slow': { check: null, role: 'advisory', startHazard: null, rolling: true },
  'daemon-crashed': { check: null, role: 'advisory', startHazard: null },
  'error-recurring': { check: null, role: 'advisory', startHazard: null, watch: 'note' },
  'ceph-unhealthy': { check: null, role: 'advisory', startHazard: null, recoverable: false },
  'ovn-degraded': { check: null, role: 'advisory', startHazard: null, recoverable: false },
  'microcloud-skew': { check: null, role: 'advisory', startHazard: null, recoverable: false },
  'space-low': { check: null, role: 'advisory', startHazard: null, recoverable: false },
  'pool-degraded': { check: null, role: 'advisory', startHazard: null, recoverable: false },
  'zfs-module-missing': { check: null, role: 'advisory', startHazard: null, recoverable: false },
  'evacuation-unfinished': { check: null, role: 'advisory', startHazard: null },
  'operation-stuck': { check: null, role: 'advisory', startHazard: null },
  'instance-down': { check: null, role: 'advisory', startHazard: null, recoverable: false },
  'source-unreadable': { check: null, inconclusive: true, role: 'advisory', startHazard: null, recoverable: false },
} as const satisfies Record<string, FindingTraits>;

export type FindingKind = keyof typeof FINDING_TRAITS;

export const FINDING_KINDS: readonly FindingKind[] = Object.keys(FINDING_TRAITS).filter(isFindingKind);

export function isFindingKind(kind: string): kind is FindingKind {
  return Object.hasOwn(FINDING_TRAITS, kind);
}

/**
 * Falls back to root-cause traits for an unknown kind, which a timeline written by a newer Lockstep version may
 * contain.
 */
export function getFindingTraits(kind: FindingKind): FindingTraits {
  return isFindingKind(kind) ? FINDING_TRAITS[kind] : { check: null, role: 'root-cause', startHazard: null };
}

/** Returns whether the finding kind is only an advisory, which by itself keeps no member offline. */
export function isAdvisory(kind: FindingKind): boolean {
  return getFindingTraits(kind).role === 'advisory';
}
