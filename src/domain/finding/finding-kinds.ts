/**
 * All finding kinds, and the traits that determine how each is handled. Findings of equal severity and check are
 * shown in the order of `FINDING_TRAITS`.
 */
import type { CheckId } from '../enums/check-ids.ts';
import type { RefusalCode } from '../enums/refusal-codes.ts';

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
  /** If set, database changes are refused with this code while the finding is present. */
  readonly refusal?: RefusalCode;
  /**
   * The finding must be resolved before a version change, because the change would not fix it or cannot be assessed
   * while it is present.
   */
  readonly blocksVersionChange?: true;
  /**
   * `always`: monitoring reports the finding even at `info` severity, because it sets the stage for an outage. `never`:
   * monitoring ignores it, because it reflects deliberate work on the cluster. `urgent`: monitoring reports it even
   * during a run, because no run causes it and the damage grows with every write.
   */
  readonly watch?: 'always' | 'never' | 'urgent';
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
  'in-step': { check: null, role: 'root-cause' },
  'cluster-split': {
    check: 'quorum',
    role: 'root-cause',
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
  },
  'release-fails': { check: 'daemon', role: 'root-cause', refusal: 'crash-loop-other-cause' },
  'not-root': {
    check: 'ssh',
    inconclusive: true,
    role: 'root-cause',
    refusal: 'not-root',
    blocksVersionChange: true,
    recoverable: false,
  },
  'database-silent': {
    check: 'database',
    role: 'root-cause',
    refusal: 'probe-incomplete',
    blocksVersionChange: true,
    unhealthy: true,
  },
  'crash-loop-other-cause': {
    check: 'daemon',
    role: 'root-cause',
    refusal: 'crash-loop-other-cause',
    blocksVersionChange: true,
  },
  'stale-counter': { check: 'versions', role: 'root-cause', unhealthy: true },
  'stale-counter-while-serving': { check: 'versions', role: 'root-cause', unhealthy: true },
  'mixed-binaries': {
    check: 'versions',
    role: 'root-cause',
    refusal: 'mixed-binaries',
    rolling: true,
    unhealthy: true,
  },
  'latent-skew': { check: 'versions', role: 'root-cause', unhealthy: true },
  'upgrade-waiting': { check: 'versions', role: 'root-cause', rolling: true, unhealthy: true },
  'schema-newer': { check: 'versions', role: 'root-cause', refusal: 'schema-newer', unhealthy: true },
  'same-count-different-version': {
    check: 'versions',
    role: 'advisory',
    refusal: 'mixed-binaries',
    watch: 'always',
    rolling: true,
  },
  'self-healing-version': { check: 'versions', role: 'root-cause', rolling: true, unhealthy: true },
  'inventory-mismatch': {
    check: 'membership',
    role: 'root-cause',
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'quorum-lost': { check: 'quorum', role: 'root-cause', blocksVersionChange: true, rolling: true, unhealthy: true },
  'heartbeat-stale': { check: 'heartbeat', role: 'advisory', rolling: true },
  'daemon-down': { check: 'daemon', role: 'root-cause', rolling: true },
  'socket-missing': { check: 'daemon', role: 'root-cause', rolling: true },
  'member-unreachable': { check: 'ssh', role: 'root-cause', refusal: 'member-unreachable', recoverable: false },
  'auth-failed': { check: 'ssh', role: 'root-cause', refusal: 'auth-failed', recoverable: false },
  'host-key-changed': { check: 'ssh', role: 'root-cause', refusal: 'host-key-changed', recoverable: false },
  'sudo-refused': { check: 'ssh', role: 'root-cause', refusal: 'sudo-refused', recoverable: false },
  'program-missing': { check: 'ssh', role: 'root-cause', refusal: 'program-missing', recoverable: false },
  'program-refused': { check: 'ssh', role: 'root-cause', refusal: 'program-refused', recoverable: false },
  'lxd-missing': {
    check: 'snap',
    role: 'root-cause',
    refusal: 'lxd-missing',
    blocksVersionChange: true,
    recoverable: false,
  },
  'not-clustered': {
    check: 'membership',
    role: 'root-cause',
    refusal: 'not-clustered',
    blocksVersionChange: true,
    recoverable: false,
  },
  'member-evacuated': { check: 'membership', role: 'advisory' },
  'member-pending': { check: 'membership', role: 'root-cause', refusal: 'member-pending', blocksVersionChange: true },
  'clock-skew': { check: 'host', role: 'advisory', refusal: 'clock-skew' },
  'patch-left-over': { check: null, role: 'advisory', refusal: 'patch-left-over', blocksVersionChange: true },
  'refresh-in-progress': {
    check: 'snap',
    role: 'advisory',
    refusal: 'refresh-in-progress',
    blocksVersionChange: true,
    watch: 'never',
    rolling: true,
  },
  'auto-refresh-not-held': { check: 'snap', role: 'advisory', watch: 'always' },
  'disk-low': { check: 'host', role: 'advisory', refusal: 'disk-low' },
  'probe-incomplete': {
    check: 'ssh',
    inconclusive: true,
    role: 'root-cause',
    blocksVersionChange: true,
    rolling: true,
    recoverable: false,
  },
  'unknown-version': {
    check: 'versions',
    inconclusive: true,
    role: 'trouble',
    refusal: 'unknown-version',
    blocksVersionChange: true,
  },
  'running-differs-from-installed': {
    check: 'versions',
    role: 'root-cause',
    refusal: 'running-differs-from-installed',
    rolling: true,
  },
  'dead-row-blocks': { check: 'versions', role: 'root-cause', unhealthy: true },
  'refresh-blocked-by-lxd': { check: null, role: 'advisory', rolling: true },
  'schema-inconsistent': {
    check: 'versions',
    role: 'root-cause',
    refusal: 'schema-inconsistent',
    blocksVersionChange: true,
    unhealthy: true,
  },
  'local-schema-newer': { check: 'versions', role: 'root-cause', refusal: 'local-schema-newer', unhealthy: true },
  'own-row-missing': { check: 'membership', role: 'root-cause', refusal: 'own-row-missing', blocksVersionChange: true },
  'raft-damaged': { check: 'daemon', role: 'root-cause', refusal: 'raft-damaged', blocksVersionChange: true },
  'healing-on': { check: null, role: 'advisory' },
  'lxcfs-dead': { check: null, role: 'trouble' },
  'unit-failed-or-disabled': { check: 'daemon', role: 'root-cause' },
  'lxd-debug': { check: 'versions', role: 'trouble', refusal: 'lxd-debug', blocksVersionChange: true },
  'recovery-tarball': { check: null, role: 'advisory', refusal: 'recovery-tarball', blocksVersionChange: true },
  'extension-bump-env': {
    check: 'versions',
    role: 'trouble',
    refusal: 'extension-bump-env',
    blocksVersionChange: true,
  },
  'not-a-snap': {
    check: 'snap',
    role: 'trouble',
    refusal: 'not-a-snap',
    blocksVersionChange: true,
    recoverable: false,
  },
  'held-elsewhere': { check: null, role: 'advisory', watch: 'never' },
  'marker-unreadable': { check: null, role: 'advisory' },
  'newer-in-channel': { check: null, role: 'root-cause' },
  'name-outdated': {
    check: 'membership',
    role: 'root-cause',
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'channel-differs': { check: null, role: 'root-cause' },
  'raft-node-left-over': {
    check: 'membership',
    role: 'root-cause',
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'refresh-failed': { check: 'snap', role: 'advisory' },
  'reboot-due': { check: 'snap', role: 'advisory' },
  'channel-mismatch': { check: 'snap', role: 'advisory' },
  'store-closed': { check: 'snap', role: 'advisory' },
  'program-outdated': { check: 'ssh', role: 'advisory', watch: 'always', blocksRuns: true },
  'check-incomplete': { check: null, inconclusive: true, role: 'advisory', rolling: true, recoverable: false },
  'address-missing': { check: 'host', role: 'root-cause', blocksVersionChange: true, unhealthy: true },
  'units-missing': { check: 'snap', role: 'root-cause', blocksVersionChange: true },
  'daemon-stopping': { check: 'daemon', role: 'root-cause', blocksVersionChange: true, rolling: true },
  'daemon-hung': { check: 'daemon', role: 'root-cause', blocksVersionChange: true },
  'member-removed': {
    check: 'membership',
    role: 'root-cause',
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'certificate-mismatch': {
    check: 'certificates',
    role: 'root-cause',
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
  },
  'certificate-expired': { check: 'certificates', role: 'root-cause', blocksVersionChange: true, unhealthy: true },
  'certificate-expiring': { check: 'certificates', role: 'advisory' },
  'peer-unreachable': { check: 'peers', role: 'root-cause', blocksVersionChange: true, unhealthy: true },
  'member-unresponsive': {
    check: 'database',
    role: 'root-cause',
    blocksVersionChange: true,
    rolling: true,
    unhealthy: true,
  },
  'pool-unavailable': { check: 'storage', role: 'trouble', blocksVersionChange: true },
  'network-unavailable': { check: 'networks', role: 'trouble' },
  'lxd-warning': { check: null, role: 'advisory' },
  'dead-member-running': {
    check: 'membership',
    role: 'root-cause',
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
  },
  'declared-dead': { check: 'membership', role: 'advisory', refusal: 'member-unreachable', recoverable: false },
  'stale-entry': { check: 'membership', role: 'advisory', recoverable: false },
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
  return isFindingKind(kind) ? FINDING_TRAITS[kind] : { check: null, role: 'root-cause' };
}
