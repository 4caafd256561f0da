/**
 * Joins the families in `kinds` into one table. A finding's params are numbers, validated names and enums, from which its
 * text is built. Untrusted member output is kept in separate fields that are documented as such.
 */
import type { MemberName } from '../common/ids.ts';
import type { FindingTraits, KindDefinition, KindTable } from './kind-definition.ts';
import { ACCESS_KINDS, type AccessParams } from './kinds/access.ts';
import { CERTIFICATES_KINDS, type CertificatesParams } from './kinds/certificates.ts';
import { CRASHES_KINDS, type CrashesParams } from './kinds/crashes.ts';
import { DAEMON_KINDS, type DaemonParams } from './kinds/daemon.ts';
import { DATABASE_KINDS, type DatabaseParams } from './kinds/database.ts';
import { DEAD_MEMBERS_KINDS, type DeadMembersParams } from './kinds/dead-members.ts';
import { DISKS_KINDS, type DisksParams } from './kinds/disks.ts';
import { EVACUATION_KINDS, type EvacuationParams } from './kinds/evacuation.ts';
import { HANGS_KINDS, type HangsParams } from './kinds/hangs.ts';
import { HOST_KINDS, type HostParams } from './kinds/host.ts';
import { INSTALLATION_KINDS, type InstallationParams } from './kinds/installation.ts';
import { INSTANCES_KINDS, type InstancesParams } from './kinds/instances.ts';
import { INVENTORY_KINDS, type InventoryParams } from './kinds/inventory.ts';
import { LATENT_SKEW_KINDS, type LatentSkewParams } from './kinds/latent-skew.ts';
import { LEFTOVERS_KINDS, type LeftoversParams } from './kinds/leftovers.ts';
import { LINKS_KINDS, type LinksParams } from './kinds/links.ts';
import { MEMBERSHIP_KINDS, type MembershipParams } from './kinds/membership.ts';
import { MIXED_VERSIONS_KINDS, type MixedVersionsParams } from './kinds/mixed-versions.ts';
import { POWER_KINDS, type PowerParams } from './kinds/power.ts';
import { PROBE_KINDS, type ProbeParams } from './kinds/probe.ts';
import { QUORUM_KINDS, type QuorumParams } from './kinds/quorum.ts';
import { RESOURCES_KINDS, type ResourcesParams } from './kinds/resources.ts';
import { SCHEMA_KINDS, type SchemaParams } from './kinds/schema.ts';
import { SERVICES_KINDS, type ServicesParams } from './kinds/services.ts';
import { SNAP_CHANGES_KINDS, type SnapChangesParams } from './kinds/snap-changes.ts';
import { SNAP_UPDATES_KINDS, type SnapUpdatesParams } from './kinds/snap-updates.ts';
import { STALE_COUNT_KINDS, type StaleCountParams } from './kinds/stale-count.ts';
import { START_FAILURES_KINDS, type StartFailuresParams } from './kinds/start-failures.ts';
import { STORAGE_KINDS, type StorageParams } from './kinds/storage.ts';
import { UNDONE_WORK_KINDS, type UndoneWorkParams } from './kinds/undone-work.ts';
import { FAULT, type ProblemTraits } from './problem-traits.ts';

export type FindingParamsByKind = AccessParams &
  CertificatesParams &
  CrashesParams &
  DaemonParams &
  DatabaseParams &
  DeadMembersParams &
  DisksParams &
  EvacuationParams &
  HangsParams &
  HostParams &
  InstallationParams &
  InstancesParams &
  InventoryParams &
  LatentSkewParams &
  LeftoversParams &
  LinksParams &
  MembershipParams &
  MixedVersionsParams &
  PowerParams &
  ProbeParams &
  QuorumParams &
  ResourcesParams &
  SchemaParams &
  ServicesParams &
  SnapChangesParams &
  SnapUpdatesParams &
  StaleCountParams &
  StartFailuresParams &
  StorageParams &
  UndoneWorkParams;

export type FindingKind = keyof FindingParamsByKind;

/** The part of a finding that its messages are built from. `says` holds the message params. */
export type FindingData<K extends FindingKind = FindingKind> = {
  readonly [P in K]: {
    readonly kind: P;
    readonly members: readonly MemberName[];
    readonly says: FindingParamsByKind[P];
  };
}[K];

/** What a finding's title is built from. `besides` is set if the cluster is otherwise healthy. */
export type FindingTitleData = FindingData & { readonly besides?: 'in-step' };

const KINDS: KindTable<FindingParamsByKind> = {
  ...ACCESS_KINDS,
  ...CERTIFICATES_KINDS,
  ...CRASHES_KINDS,
  ...DAEMON_KINDS,
  ...DATABASE_KINDS,
  ...DEAD_MEMBERS_KINDS,
  ...DISKS_KINDS,
  ...EVACUATION_KINDS,
  ...HANGS_KINDS,
  ...HOST_KINDS,
  ...INSTALLATION_KINDS,
  ...INSTANCES_KINDS,
  ...INVENTORY_KINDS,
  ...LATENT_SKEW_KINDS,
  ...LEFTOVERS_KINDS,
  ...LINKS_KINDS,
  ...MEMBERSHIP_KINDS,
  ...MIXED_VERSIONS_KINDS,
  ...POWER_KINDS,
  ...PROBE_KINDS,
  ...QUORUM_KINDS,
  ...RESOURCES_KINDS,
  ...SCHEMA_KINDS,
  ...SERVICES_KINDS,
  ...SNAP_CHANGES_KINDS,
  ...SNAP_UPDATES_KINDS,
  ...STALE_COUNT_KINDS,
  ...START_FAILURES_KINDS,
  ...STORAGE_KINDS,
  ...UNDONE_WORK_KINDS,
};

/** This order breaks ties between findings, and is that of the published schemas. A new kind needs no entry: it comes last. */
const ORDER: readonly FindingKind[] = [
  'in-step',
  'cluster-split',
  'release-fails',
  'not-root',
  'database-silent',
  'crash-loop-other-cause',
  'stale-counter',
  'stale-counter-while-serving',
  'mixed-binaries',
  'latent-skew',
  'upgrade-waiting',
  'package-upgrade-unfinished',
  'schema-newer',
  'same-count-different-version',
  'self-healing-version',
  'inventory-mismatch',
  'quorum-lost',
  'heartbeat-stale',
  'daemon-down',
  'socket-missing',
  'member-unreachable',
  'auth-failed',
  'host-key-changed',
  'sudo-refused',
  'program-missing',
  'program-refused',
  'lxd-missing',
  'not-clustered',
  'member-evacuated',
  'member-pending',
  'clock-skew',
  'patch-left-over',
  'refresh-in-progress',
  'auto-refresh-not-held',
  'disk-low',
  'disk-read-only',
  'probe-incomplete',
  'unknown-version',
  'running-differs-from-installed',
  'dead-row-blocks',
  'refresh-blocked-by-lxd',
  'schema-inconsistent',
  'local-schema-newer',
  'row-ahead',
  'own-row-missing',
  'raft-damaged',
  'healing-on',
  'lxcfs-dead',
  'unit-failed-or-disabled',
  'lxd-debug',
  'recovery-tarball',
  'extension-bump-env',
  'not-a-snap',
  'packaging-differs',
  'shutdown-unit-inactive',
  'held-elsewhere',
  'marker-unreadable',
  'newer-in-channel',
  'name-outdated',
  'channel-differs',
  'raft-node-left-over',
  'refresh-failed',
  'reboot-due',
  'channel-mismatch',
  'store-closed',
  'program-outdated',
  'check-incomplete',
  'address-missing',
  'units-missing',
  'daemon-stopping',
  'daemon-hung',
  'member-removed',
  'certificate-mismatch',
  'certificate-expired',
  'certificate-expiring',
  'peer-unreachable',
  'member-unresponsive',
  'pool-unavailable',
  'network-unavailable',
  'update-failed',
  'lxd-warning',
  'dead-member-running',
  'recovery-unfinished',
  'declared-dead',
  'stale-entry',
  'healing-stopped-networks',
  'instance-duplicated',
  'instance-disk-misplaced',
  'instance-stray',
  'instance-unverified',
  'instance-left-stopped',
  'database-slow',
  'daemon-crashed',
  'error-recurring',
  'ceph-unhealthy',
  'ovn-degraded',
  'microcloud-skew',
  'space-low',
  'pool-degraded',
  'zfs-module-missing',
  'reboot-unsafe',
  'evacuation-unfinished',
  'operation-stuck',
  'instance-down',
  'work-undone',
  'instance-disk-left-over',
  'instance-recorded-stopped',
  'source-unreadable',
];

export const FINDING_KINDS: readonly FindingKind[] = [
  ...new Set([...ORDER, ...Object.keys(KINDS).filter(isFindingKind)]),
];

export function isFindingKind(kind: string): kind is FindingKind {
  return Object.hasOwn(KINDS, kind);
}

/** A timeline that a newer Lockstep has written may contain an unknown kind. */
const UNKNOWN_KIND = { check: null, role: 'root-cause', startHazard: null, problem: FAULT } as const;

export function getKindDefinition<K extends FindingKind>(kind: K): KindDefinition<FindingParamsByKind[K]> {
  return isFindingKind(kind) ? KINDS[kind] : UNKNOWN_KIND;
}

export function getFindingTraits(kind: FindingKind): FindingTraits {
  return getKindDefinition(kind);
}

/** An outage, which is no kind of finding, is a plain fault too. */
export function getProblemTraits(kind: string): ProblemTraits {
  return isFindingKind(kind) ? KINDS[kind].problem : FAULT;
}

/** Returns whether the finding kind is only an advisory, which by itself keeps no member offline. */
export function isAdvisory(kind: FindingKind): boolean {
  return getFindingTraits(kind).role === 'advisory';
}
