/** What each kind of finding means as a problem: for the record, for runs and for incidents. Every trait is required. */
import { isFindingKind, type FindingKind } from './finding-kinds.ts';

/** What a run does to a member. Each includes those before it. */
export const RUN_EFFECTS = ['instances', 'daemon', 'host'] as const;
export type RunEffect = (typeof RUN_EFFECTS)[number];

/** `restart` is any start of the member's daemon, and `version-change` a recovery or an upgrade. */
export type Repair = 'restart' | 'version-change' | 'certificate' | 'restore' | 'removal';

interface ProblemTraits {
  /** Something is broken now, unlike a risk such as a certificate that will expire. */
  readonly isFault: boolean;
  /** It is one problem of the cluster, whichever members show it. */
  readonly isClusterWide: boolean;
  /** Its subjects have names that a reader knows. */
  readonly hasNamedSubjects: boolean;
  /** Its members cannot serve requests, even if they report that they are ready. */
  readonly blocksRequests: boolean;
  /** The service beside LXD that it is about. */
  readonly service: 'ceph' | 'ovn' | null;
  /** The absence of one member can make the others show it. */
  readonly followsAbsence: boolean;
  /** The least that a run must do to a member to cause it there. Null if no run causes it. */
  readonly causedBy: RunEffect | null;
  /** If it appears after an upgrade, the release may be its cause, or it may hide what the release has broken. */
  readonly mayFollowRelease: boolean;
  /** What a run must do to end it. Null if no run does. */
  readonly repairedBy: Repair | null;
}

const FAULT: ProblemTraits = {
  isFault: true,
  isClusterWide: false,
  hasNamedSubjects: false,
  blocksRequests: false,
  service: null,
  followsAbsence: false,
  causedBy: 'daemon',
  mayFollowRelease: true,
  repairedBy: null,
};
const RISK: ProblemTraits = { ...FAULT, isFault: false, mayFollowRelease: false };
const SUSPECT_RISK: ProblemTraits = { ...RISK, mayFollowRelease: true };
const DAEMON_FAULT: ProblemTraits = { ...FAULT, repairedBy: 'restart' };
const VERSION_FAULT: ProblemTraits = { ...FAULT, repairedBy: 'version-change' };

const PROBLEM_TRAITS: Readonly<Record<FindingKind, ProblemTraits>> = {
  'in-step': FAULT,
  'cluster-split': FAULT,
  'release-fails': VERSION_FAULT,
  'not-root': FAULT,
  'database-silent': { ...DAEMON_FAULT, blocksRequests: true, followsAbsence: true },
  'crash-loop-other-cause': DAEMON_FAULT,
  'stale-counter': VERSION_FAULT,
  'stale-counter-while-serving': VERSION_FAULT,
  'mixed-binaries': VERSION_FAULT,
  'latent-skew': VERSION_FAULT,
  'upgrade-waiting': VERSION_FAULT,
  'package-upgrade-unfinished': VERSION_FAULT,
  'schema-newer': VERSION_FAULT,
  'same-count-different-version': { ...RISK, repairedBy: 'version-change' },
  'self-healing-version': VERSION_FAULT,
  'inventory-mismatch': FAULT,
  'quorum-lost': { ...DAEMON_FAULT, isClusterWide: true, blocksRequests: true, followsAbsence: true },
  'heartbeat-stale': { ...DAEMON_FAULT, followsAbsence: true },
  'daemon-down': DAEMON_FAULT,
  'socket-missing': { ...DAEMON_FAULT, blocksRequests: true },
  'member-unreachable': { ...FAULT, causedBy: 'host' },
  'auth-failed': FAULT,
  'host-key-changed': { ...FAULT, causedBy: null },
  'sudo-refused': FAULT,
  'program-missing': FAULT,
  'program-refused': FAULT,
  'lxd-missing': FAULT,
  'not-clustered': FAULT,
  'member-evacuated': { ...RISK, repairedBy: 'restore', causedBy: 'instances' },
  'member-pending': { ...FAULT, repairedBy: 'removal' },
  'clock-skew': RISK,
  'patch-left-over': { ...RISK, repairedBy: 'version-change' },
  'refresh-in-progress': RISK,
  'auto-refresh-not-held': { ...RISK, isClusterWide: true },
  'space-low': { ...RISK, causedBy: null },
  'pool-degraded': { ...RISK, causedBy: null },
  'zfs-module-missing': { ...RISK, causedBy: null },
  'disk-low': { ...RISK, causedBy: null },
  'disk-read-only': { ...FAULT, causedBy: null },
  'probe-incomplete': { ...FAULT, followsAbsence: true },
  'unknown-version': FAULT,
  'running-differs-from-installed': VERSION_FAULT,
  'dead-row-blocks': VERSION_FAULT,
  'refresh-blocked-by-lxd': { ...RISK, repairedBy: 'version-change' },
  'schema-inconsistent': FAULT,
  'local-schema-newer': VERSION_FAULT,
  'row-ahead': VERSION_FAULT,
  'own-row-missing': FAULT,
  'raft-damaged': DAEMON_FAULT,
  'healing-on': { ...RISK, followsAbsence: true },
  'lxcfs-dead': DAEMON_FAULT,
  'unit-failed-or-disabled': DAEMON_FAULT,
  'lxd-debug': FAULT,
  'recovery-tarball': RISK,
  'extension-bump-env': FAULT,
  'not-a-snap': FAULT,
  'packaging-differs': FAULT,
  'shutdown-unit-inactive': RISK,
  'held-elsewhere': RISK,
  'marker-unreadable': RISK,
  'newer-in-channel': FAULT,
  'name-outdated': FAULT,
  'channel-differs': FAULT,
  'raft-node-left-over': { ...FAULT, repairedBy: 'removal' },
  'refresh-failed': RISK,
  'reboot-due': RISK,
  'channel-mismatch': RISK,
  'store-closed': RISK,
  'program-outdated': { ...RISK, isClusterWide: true },
  'check-incomplete': { ...SUSPECT_RISK, followsAbsence: true },
  'address-missing': FAULT,
  'units-missing': FAULT,
  'daemon-stopping': { ...DAEMON_FAULT, blocksRequests: true },
  'daemon-hung': { ...DAEMON_FAULT, blocksRequests: true },
  'member-removed': FAULT,
  'certificate-mismatch': { ...FAULT, repairedBy: 'certificate' },
  'certificate-expired': { ...FAULT, repairedBy: 'certificate' },
  'certificate-expiring': { ...RISK, repairedBy: 'certificate' },
  'peer-unreachable': { ...FAULT, causedBy: 'host' },
  'member-unresponsive': { ...DAEMON_FAULT, blocksRequests: true, followsAbsence: true },
  'pool-unavailable': { ...FAULT, hasNamedSubjects: true },
  'network-unavailable': { ...FAULT, hasNamedSubjects: true },
  'lxd-warning': { ...SUSPECT_RISK, hasNamedSubjects: true },
  'dead-member-running': FAULT,
  'recovery-unfinished': DAEMON_FAULT,
  'declared-dead': { ...RISK, repairedBy: 'removal' },
  'stale-entry': RISK,
  'healing-stopped-networks': { ...RISK, repairedBy: 'restore' },
  'instance-duplicated': { ...FAULT, hasNamedSubjects: true },
  'instance-stray': { ...SUSPECT_RISK, causedBy: null, hasNamedSubjects: true },
  'instance-unverified': { ...SUSPECT_RISK, hasNamedSubjects: true },
  'instance-left-stopped': { ...SUSPECT_RISK, repairedBy: 'restore', hasNamedSubjects: true },
  'database-slow': { ...SUSPECT_RISK, followsAbsence: true },
  'daemon-crashed': SUSPECT_RISK,
  'error-recurring': RISK,
  'ceph-unhealthy': { ...RISK, service: 'ceph', hasNamedSubjects: true },
  'ovn-degraded': { ...RISK, service: 'ovn', hasNamedSubjects: true },
  'microcloud-skew': RISK,
  'instance-down': { ...FAULT, causedBy: 'instances', hasNamedSubjects: true },
  'evacuation-unfinished': { ...FAULT, repairedBy: 'restore', causedBy: 'instances' },
  'operation-stuck': { ...SUSPECT_RISK, repairedBy: 'restart', causedBy: null },
  'source-unreadable': SUSPECT_RISK,
};

/** An outage, or a kind that a newer Lockstep has stored, is a plain fault. */
export function getProblemTraits(kind: string): ProblemTraits {
  return isFindingKind(kind) ? PROBLEM_TRAITS[kind] : FAULT;
}
