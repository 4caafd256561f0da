/**
 * What a member reports before maintenance, in addition to the probe: its running operations, its instances, and the
 * Ceph and OVN daemons on its host. Each part is either read or has the reason why it could not be.
 */
import type { MemberName } from '../common/ids.ts';
import type { Result } from '../common/result.ts';
import type { RemovalFacts } from './removal-facts.ts';

/** The error is at most 500 characters of untrusted member output. */
export type Reading<T> = Result<T, string>;

/** An LXD operation that has not ended. Its metadata holds secrets and never leaves the member. */
export interface RunningOperation {
  readonly id: string;
  /** A `websocket` operation is a session, such as `lxc exec`. Tokens are left out, because they are no work. */
  readonly class: 'task' | 'websocket';
  readonly description: string;
  /** On the member's clock. */
  readonly createdAt: number | null;
  /** It moves instances or volumes between members. */
  readonly isMove?: true;
  /** The instance that it is about, as `NAME` or `PROJECT/NAME`. The member program of 0.6.0 does not report it. */
  readonly instance?: string;
}

export interface InstanceRef {
  readonly project: string;
  readonly name: string;
}

export interface InstanceDevice {
  readonly name: string;
  /** As in LXD's configuration, such as `disk`, `nic` or `proxy`. */
  readonly type: string;
  readonly isRootDisk: boolean;
  readonly pool: string | null;
  readonly network: string | null;
  /** The `parent` of a NIC with `nictype: bridged`. */
  readonly parentBridge: string | null;
  /** The start of a disk's `source`, such as `cloud-init:`. Null for a path or a volume. */
  readonly sourcePrefix: string | null;
  /** The members that have the disk's custom volume, if it is on a local pool and does not move with the instance. */
  readonly holders: readonly string[];
}

/** An instance with the settings that decide its fate in an evacuation, after its profiles are applied. */
export interface MemberInstance extends InstanceRef {
  readonly type: 'container' | 'virtual-machine';
  /** Whether the host has a process for the instance. */
  readonly isRunning: boolean;
  readonly isEphemeral: boolean;
  /** LXD's numeric architecture ID. */
  readonly architecture: number;
  /** `cluster.evacuate`, which defaults to `auto`. */
  readonly evacuateMode: string;
  /** The names of its stored backups, each as `INSTANCE/BACKUP`. */
  readonly backups: readonly string[];
  /** `security.protection.delete` */
  readonly isDeleteProtected: boolean;
  /** `security.protection.start` */
  readonly isStartProtected: boolean;
  /** `migration.stateful` */
  readonly isStateful: boolean;
  /** Whether LXD starts the instance by itself: it has `boot.autostart`, or it was last recorded as running. */
  readonly startsAutomatically: boolean;
  /** `volatile.last_state.power` is `RUNNING`. An evacuation sets it for each instance that it stops. */
  readonly wasRunning: boolean;
  /** `volatile.evacuate.origin`: the member to which a restore returns the instance. */
  readonly origin: string | null;
  /** The project's `restricted.cluster.groups`. An evacuation obeys them even without `restricted=true`. */
  readonly allowedGroups: readonly string[] | null;
  /** `volatile.cluster.group` and `placement.group` */
  readonly group: string | null;
  readonly placementGroup: string | null;
  readonly devices: readonly InstanceDevice[];
}

/** An instance that an evacuation moved from this member to another. */
interface DisplacedInstance extends InstanceRef {
  readonly location: string;
  /** `volatile.last_state.power` is `RUNNING`. */
  readonly wasRunning: boolean;
}

/** What LXD's scheduler knows about a member of the cluster. */
export interface SchedulerMember {
  readonly name: string;
  readonly architecture: number;
  readonly scheduler: string;
  readonly groups: readonly string[];
}

export interface Workload {
  /** The instances on this member, running or not. */
  readonly instances: readonly MemberInstance[];
  readonly displaced: readonly DisplacedInstance[];
  readonly members: readonly SchedulerMember[];
  readonly pools: readonly { readonly name: string; readonly driver: string }[];
  /** The managed networks of all projects. An older member program does not report the project. */
  readonly networks: readonly { readonly name: string; readonly type: string; readonly project: string | null }[];
}

/** The answer of `ceph osd ok-to-stop` or `ceph mon ok-to-stop`. */
export type CephVerdict = { readonly isOk: true } | { readonly isOk: false; readonly text: string };

export interface CephFacts {
  /** The OSDs and monitors on this host. */
  readonly osds: readonly number[];
  readonly monitors: readonly string[];
  /** Null if the host has no daemon of that kind. */
  readonly osdVerdict: CephVerdict | null;
  readonly monitorVerdict: CephVerdict | null;
  readonly hasNoout: boolean;
  /** The flags on the whole cluster that keep an OSD from being restarted. Absent if none is set. */
  readonly restartFlags?: readonly string[];
  readonly placementGroups: number;
  /** How many placement groups are both `active` and `clean`. */
  readonly cleanPlacementGroups: number;
}

export type OvnDatabaseName = 'northbound' | 'southbound';

/** The output of `cluster/status` for one OVN database server on this host. */
export type OvnDatabase =
  | { readonly kind: 'standalone'; readonly name: OvnDatabaseName }
  | {
      readonly kind: 'clustered';
      readonly name: OvnDatabaseName;
      readonly clusterId: string;
      readonly serverId: string;
      /** False while the server is joining, leaving or disconnected. */
      readonly isConnected: boolean;
      /** The leader's server ID, or null if this server knows no leader. */
      readonly leader: string | null;
      readonly electionTimerMs: number;
      /** All servers, with the age of the last message from each. Only the leader hears from all of them. */
      readonly servers: readonly { readonly id: string; readonly lastMessageMs: number | null }[];
    };

/** An instance's root volume with its snapshots. `name` is that of the instance in the process table. */
export interface VolumeSize {
  readonly name: string;
  /** The most that a copy takes. */
  readonly bytes: number;
  /** What its pool gains when it leaves. That is less if it shares blocks with an image. */
  readonly freedBytes: number;
}

export interface PoolVolumes {
  readonly pool: string;
  readonly volumes: readonly VolumeSize[];
}

export const SITE_CHECK_NAMES = ['before-stop', 'after-start'] as const;
export type SiteCheckName = (typeof SITE_CHECK_NAMES)[number];

/** An executable of the site's own. `unprotected`: a user other than root could change it. */
export interface SiteCheck {
  readonly name: SiteCheckName;
  readonly state: 'ready' | 'unprotected' | 'not-executable';
}

export interface MaintenanceFacts {
  readonly bootId: string | null;
  /** The programs that hold a blocking shutdown inhibitor lock. Absent if there are none. Untrusted member output. */
  readonly inhibitors?: readonly string[];
  /** Why the inhibitors could not be listed. Untrusted member output. */
  readonly inhibitorsError?: string;
  /** The host's services that still run a replaced library or program. Absent if there are none. Untrusted member output. */
  readonly outdatedServices?: readonly string[];
  /** Absent if the member has none. */
  readonly siteChecks?: readonly SiteCheck[];
  /** The names of the cluster's links to other clusters. Absent if LXD was not asked. Untrusted member output. */
  readonly clusterLinks?: readonly string[];
  /** The operations on this member, in all projects. */
  readonly operations: Reading<readonly RunningOperation[]>;
  readonly workload: Reading<Workload>;
  /** The instances that are frozen, by a user or by an operation. The list may include those of other members. */
  readonly frozen: Reading<readonly InstanceRef[]>;
  /** The pools whose volumes were measured, because they may not fit elsewhere. */
  readonly volumeSizes?: readonly PoolVolumes[];
  /** The value is null if the host runs no OSD and no monitor. */
  readonly ceph: Reading<CephFacts | null>;
  /** The list is empty if the host runs no OVN database. */
  readonly ovn: Reading<readonly OvnDatabase[]>;
}

/** The answer of each member that was asked: `removal` for the operation `remove`, and otherwise `facts`. */
export type MaintenanceObservation = readonly {
  readonly member: MemberName;
  readonly facts?: Reading<MaintenanceFacts>;
  readonly removal?: Reading<RemovalFacts>;
}[];
