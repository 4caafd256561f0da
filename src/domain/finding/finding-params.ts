/**
 * Message params for each finding kind: numbers, validated names and enums, from which `src/messages` builds the text.
 * Untrusted member output is kept in separate fields that are documented as such. The params of version and schema
 * findings are in `version-findings.ts`.
 */
import type { MemberName, ClusterName } from '../common/ids.ts';
import type { CheckId } from './check-ids.ts';
import type { LockFacts, PackagingId, Reachability } from '../observation/observation.ts';
import type { SchemaFindingParams, UpdateFindingParams, NoParams, VersionFindingParams } from './version-findings.ts';
import type { MemberFence } from '../cluster/fence.ts';
import type { FailedPool, PoolUsers, SilentPool, StorageFindingParams } from './storage-findings.ts';

type FindingParamsByKind = VersionFindingParams &
  SchemaFindingParams &
  DatabaseFindingParams &
  DaemonFindingParams &
  ConnectivityFindingParams &
  ProgramFindingParams &
  MembershipFindingParams &
  DeadMemberFindingParams &
  LeftoverFindingParams &
  SnapFindingParams &
  HostFindingParams &
  CertificateFindingParams &
  ResourceFindingParams &
  StorageFindingParams &
  InstanceFindingParams &
  IncompleteProbeParams &
  UpdateFindingParams;

type FindingDataKind = keyof FindingParamsByKind;

/** The part of a finding that its messages are built from. `says` holds the message params. */
export type FindingData<K extends FindingDataKind = FindingDataKind> = {
  readonly [P in K]: {
    readonly kind: P;
    readonly members: readonly MemberName[];
    readonly says: FindingParamsByKind[P];
  };
}[K];

/** A log line that explains a failed start. */
export interface FailureLine {
  /** The id of the matching log pattern. */
  readonly pattern: string;
  /** The error text on one line. Untrusted member output. */
  readonly said: string;
  /** The missing program, if the error is about a missing program. */
  readonly tool: string | null;
  /** Set if the start failed because it needs these storage pools. */
  readonly pools?: readonly UnavailableResource[];
  /** The function in which the daemon crashed. Untrusted member output. */
  readonly frame?: string;
  /** The latest change on the member, if it was in the last day. `isAlone`: no working member had it too. */
  readonly changed?: {
    readonly what: 'refresh' | 'package' | 'boot';
    readonly agoMs: number;
    readonly isAlone: boolean;
  };
  readonly differs?: BuildDifference;
}

/** A member's build, and the different one of the members that work. Both are untrusted member output. */
export interface BuildDifference {
  readonly own: string;
  readonly working: string;
  readonly members: readonly MemberName[];
}

/** The revision that the members ran before their last refresh. */
export interface PreviousRevision {
  readonly revision: string;
  readonly release: string | null;
  /** Whether its schema versions still match the databases. Null if unknown. */
  readonly canOpenDatabase: boolean | null;
  /** Set if the cluster has recorded more API extensions than it has, so that it would refuse to start. */
  readonly isBehind?: true;
}

interface DaemonFindingParams {
  'daemon-down':
    | {
        readonly of: 'stopped';
        /** Stopped members for which the cluster still has a recent heartbeat. */
        readonly heard: readonly MemberName[];
        /** The age of the newest heartbeat of these members, if the cluster considers all of them offline. */
        readonly silentMs: number | null;
        /** How many of the voters are running, if the cluster is known to have a quorum. */
        readonly quorum: { readonly running: number; readonly voters: number } | null;
      }
    /** `needsVoter`: too few voters are known to run. */
    | {
        readonly of: 'starting';
        readonly forMs: number | null;
        readonly isLeaderless: boolean;
        readonly needsVoter?: true;
      }
    | {
        readonly of: 'hanging';
        readonly forMs: number;
        /** The subsystem that LXD is initializing. */
        readonly at: 'networks' | 'storage';
        /** The last log line. Untrusted member output. */
        readonly said: string | null;
      };
  'unit-failed-or-disabled':
    | {
        /**
         * systemd has stopped restarting the unit. If `why` is `versions` or `elsewhere`, another finding gives the
         * cause. If it is `unread`, the log shows no cause.
         */
        readonly of: 'given-up';
        readonly why: 'line' | 'versions' | 'elsewhere' | 'unread';
        readonly line: FailureLine | null;
      }
    | { readonly of: 'switched-off'; readonly by: 'snap' | 'sockets' | null }
    | { readonly of: 'not-after-reboot' }
    | { readonly of: 'broken'; readonly revision: string };
  'socket-missing': NoParams;
  /** `said`, `frame` and `pattern` are those of the last crash. The first two are untrusted member output. */
  'daemon-crashed': {
    readonly count: number;
    readonly withinMs: number;
    readonly agoMs: number;
    readonly said: string;
    readonly frame: string | null;
    readonly pattern: string;
  };
  /** `others` are the online members that do not log it. `said` is untrusted member output. */
  'error-recurring': {
    readonly said: string;
    readonly count: number;
    readonly forMs: number;
    readonly others: readonly MemberName[];
    /** `name` is the process name. */
    readonly instances: readonly { readonly member: MemberName; readonly name: string }[];
    readonly images: readonly string[];
    /** What shows that the error does harm. Without anything, the finding is a note. */
    readonly support: 'peer' | 'starts' | null;
  };
  /** `isLeaderless`: the daemon only fails to find a leader, and no member has one. */
  'crash-loop-other-cause': { readonly line: FailureLine | null; readonly isLeaderless?: true };
  'raft-damaged': {
    /** The error text if it is the same on all members. Untrusted member output. */
    readonly said: string | null;
    /** The online members, if they have a quorum without the affected ones and the error shows damaged files. */
    readonly majority: readonly MemberName[];
    /** Whether an affected member may have raft ID 1, which founds a new database if it starts without one. */
    readonly isFirstNode: boolean;
    /** Set if the error does not come from the content of the files. */
    readonly isIntact?: true;
  };
  'release-fails': {
    readonly release: string | null;
    /** The error on one line. Untrusted member output. */
    readonly said: string;
    readonly previous: PreviousRevision | null;
  };
  /** `change` is the snapd change that failed on the missing units, and `said` its error. Untrusted member output. */
  'units-missing': { readonly change: string | null; readonly said: string | null };
  /** `hasExited`: only the snap's stop script is left. */
  'daemon-stopping': { readonly forMs: number | null; readonly isStuck: boolean; readonly hasExited: boolean };
  'daemon-hung': {
    /** `suspended`: stopped by a signal. `uninterruptible`: blocked in the kernel. */
    readonly of: 'suspended' | 'uninterruptible' | 'unresponsive';
    readonly pid: number;
    /** The age of its last heartbeat, if the cluster considers it offline. */
    readonly silentMs: number | null;
  };
}

export type CertificateName = 'cluster' | 'server';

interface CertificateExpiry {
  readonly certificate: CertificateName;
  readonly notAfter: number;
  /** Negative after the expiry. */
  readonly remainingMs: number;
}

interface CertificateFindingParams {
  'certificate-mismatch':
    | {
        readonly of: 'file';
        /** The members that have the right certificate, and the one to copy it from. Empty and null if unknown. */
        readonly others: readonly MemberName[];
        readonly source: MemberName | null;
        /** The affected members whose daemon runs but is not ready. */
        readonly notReady: readonly MemberName[];
      }
    /** The file is right, but the daemon still uses the certificate that it replaced. */
    | { readonly of: 'not-loaded' };
  'certificate-expiring': CertificateExpiry;
  'certificate-expired': CertificateExpiry;
}

/** A storage pool or network. The strings are untrusted member output. */
export interface UnavailableResource {
  readonly name: string;
  readonly project: string | null;
  /** Whether its creation failed, as opposed to its start. */
  readonly isErrored: boolean;
  readonly said: string | null;
  readonly driver: string | null;
  readonly source: string | null;
  readonly isOvn?: true;
}

export interface ResourceFailure {
  readonly resources: readonly UnavailableResource[];
  /** For a failed creation, the members on which it succeeded. */
  readonly createdOn?: readonly MemberName[];
  /** Set once retrying has not helped for a while. `isEverywhere`: on any of several online members. */
  readonly lasting?: { readonly attempts: number; readonly isEverywhere: boolean };
  /** Set if local pools have instances on those members. */
  readonly users?: PoolUsers;
}

interface ResourceFindingParams {
  /** `problems` is empty if Ceph did not answer. Untrusted member output. */
  'ceph-unhealthy': {
    readonly via: MemberName;
    readonly problems: readonly string[];
    /** `risksData`: the check is about data that is unavailable, or about lost redundancy or space. */
    readonly checks: readonly { readonly code: string; readonly risksData: boolean }[];
  };
  'ovn-degraded': {
    readonly via: MemberName;
    readonly databases: readonly string[];
    readonly servers: number;
    readonly missing: number;
    readonly hasQuorum: boolean;
    /** Set if no server answers. */
    readonly isSilent?: true;
  };
  'microcloud-skew': {
    readonly snap: string;
    readonly versions: readonly { readonly version: string; readonly members: readonly MemberName[] }[];
  };
  /** The daemon has failed to bring the pools up, or a reading shows that one has failed. */
  'pool-unavailable': ResourceFailure | FailedPool;
  'network-unavailable': ResourceFailure;
  /** `entities` and `said` are untrusted member output. */
  'lxd-warning': {
    readonly type: 'autostart-failed' | 'certificate-update-failed';
    readonly entities: readonly string[];
    /** The first instance that failed to start, with its process name. */
    readonly instance?: { readonly member: MemberName; readonly name: string };
    readonly said: string;
  };
}

/** An instance that runs where it should not. `name` is its process name, and untrusted member output like `other`. */
export interface MisplacedCopy {
  readonly name: string;
  readonly member: MemberName;
  readonly pid: number;
  readonly isVm: boolean;
  /** The member that the instance belongs on, if that is known. */
  readonly other: string | null;
}

/** `count` is the number of instances, of which the list may have only the first. */
interface MisplacedCopies {
  readonly copies: readonly MisplacedCopy[];
  readonly count: number;
}

interface InstanceFindingParams {
  /** `decided`: the list has only the copies to stop. `undecided`: it has all of them. */
  'instance-duplicated': MisplacedCopies & { readonly of: 'decided' | 'undecided' };
  'instance-stray': MisplacedCopies & { readonly of: 'evacuated' | 'elsewhere' | 'unrecorded' };
  /** `moving`: one of the members has a move in progress. `unread`: the records and operations were not read. */
  'instance-unverified': {
    readonly of: 'moving' | 'unread';
    readonly instances: readonly Pick<MisplacedCopy, 'name'>[];
    readonly count: number;
  };
  'instance-down': {
    readonly instances: readonly Pick<MisplacedCopy, 'name' | 'member'>[];
    readonly count: number;
    /** Why they must not simply be started. `unread`: a host that may run a copy was not read. */
    readonly obstacle: 'evacuated' | 'moving' | 'unread' | null;
    /** Set unless they were seen running, and not seen stopped since. */
    readonly isUnconfirmed?: true;
  };
  'instance-left-stopped': {
    readonly run: string;
    /** Set while the run is paused. An instance cannot be started during a move, or on a member that is evacuated or offline. */
    readonly paused?: { readonly canStart: boolean };
    readonly instances: readonly Pick<MisplacedCopy, 'name' | 'member'>[];
    readonly count: number;
  };
}

/**
 * The category of the error that a member logs when it cannot connect to a peer. `nobody` means that the connection was
 * refused. Only a link test shows `large-packets`.
 */
export type DialErrorKind =
  | 'expired'
  | 'certificate'
  | 'forbidden'
  | 'names'
  | 'own-address'
  | 'network'
  | 'nobody'
  | 'large-packets';

interface DatabaseFindingParams {
  'quorum-lost':
    | {
        /** Enough voters are running, but they cannot find a leader. */
        readonly of: 'apart';
        readonly running: readonly MemberName[];
        /** Whether all of them are online, so that they would react to a reload. */
        readonly isReady: boolean;
        /** Null if the logs show no known dial error. */
        readonly trouble: DialErrorKind | null;
        /** The dial error on one line. Untrusted member output. */
        readonly said: string | null;
        /** Set if `running` are a connected majority that has lost these voters, and so can elect a leader. */
        readonly lost?: readonly MemberName[];
        /** Set if they have failed to do so for over a minute. */
        readonly isOverdue?: true;
      }
    | {
        readonly of: 'missing';
        /** Voters that are stopped. */
        readonly stopped: readonly MemberName[];
        /** Voters that Lockstep cannot reach. */
        readonly unseen: readonly MemberName[];
        /** Those of `unseen` that a run has declared dead. Absent if there are none. */
        readonly dead?: readonly MemberName[];
        /** Voters whose LXD was reinstalled or removed, so that their copy of the database is gone. */
        readonly erased: readonly MemberName[];
        /** Voters whose daemon is crash-looping or hung. */
        readonly failing: readonly MemberName[];
        /** The number of voters known to be running. `needed` is the quorum size, and `voters` is the total. */
        readonly running: number;
        readonly needed: number;
        readonly voters: number;
        /**
         * A member with a copy of the database that could continue without the lost voters. Null if there is none, or if
         * the reachable voters are enough for a quorum.
         */
        readonly survivor: MemberName | null;
        /** Set if the reachable voters are enough only with one whose files are damaged, and which needs a quorum itself. */
        readonly needsDamaged?: true;
        /** Set if every voter and stand-by was erased. */
        readonly hasNoCopy?: true;
      };
  'heartbeat-stale': {
    readonly ages: readonly { readonly member: MemberName; readonly ageMs: number }[];
    readonly thresholdS: number;
    readonly areOthersFresh: boolean;
    /** Whether a recent start explains the stale heartbeats. */
    readonly isStart: boolean;
    /** Set if this member is the leader and sends no heartbeats at all. */
    readonly leader?: MemberName;
  };
  'database-silent': {
    /** The database error on one line. Untrusted member output. */
    readonly said: string | null;
    readonly isDisk: boolean;
    /** Members with the spare database role, whose copy of the database is not needed. */
    readonly spares: readonly MemberName[];
    /** The members whose disk is full. */
    readonly full: readonly MemberName[];
  };
  'database-slow': NoParams;
  'peer-unreachable': {
    /** Whether the affected members cannot connect to `peers`, `peers` cannot connect to them, or both. */
    readonly direction: 'outbound' | 'inbound' | 'both';
    /** `cut-off`: the cluster works without the affected members. `none`: they still take part in it. */
    readonly effect: 'cut-off' | 'none' | 'no-leader' | 'daemon-down';
    readonly peers: readonly MemberName[];
    readonly trouble: DialErrorKind;
    /** The connection error on one line. Untrusted member output. */
    readonly said: string | null;
  };
  'member-unresponsive': {
    /** What gets no response: an API request, a query of the global database, or a starting daemon's search for the leader. */
    readonly request: 'api' | 'database' | 'leader';
    /** A logged error that points to the disk. Untrusted member output. */
    readonly diskError: string | null;
    readonly responsive: readonly MemberName[];
  };
  'cluster-split': {
    /** `leader` is untrusted member output. `instances` is the number of running instances. */
    readonly groups: readonly {
      readonly members: readonly MemberName[];
      readonly leader: string | null;
      readonly instances: number;
    }[];
    /** The members that another group has removed from its nodes table. */
    readonly removed: readonly MemberName[];
    /** The members that a run has declared dead. Absent if there are none. */
    readonly dead?: readonly MemberName[];
  };
}

interface HostFindingParams {
  'clock-skew':
    | {
        /** Whether the clocks are skewed relative to the other members (`members`) or to Lockstep's host (`here`). */
        readonly of: 'members' | 'here';
        readonly offsets: readonly { readonly member: MemberName; readonly offsetMs: number }[];
        /** Whether a member rejects the others' certificates because of its clock. */
        readonly isCutOff: boolean;
      }
    | { readonly of: 'logged' };
  'disk-low': {
    /** `inodes` is set if it is the inodes that have run out. */
    readonly free: readonly { readonly member: MemberName; readonly bytes: number; readonly inodes?: number }[];
    /** Whether LXD can no longer write its database. */
    readonly isFull: boolean;
    /** The required free space as a multiple of the database size. */
    readonly factor: number;
  };
  'disk-read-only': NoParams;
  /** `address` is the member's cluster address. Untrusted member output. */
  'address-missing': { readonly of: 'missing' | 'unresolved'; readonly address: string };
  'lxcfs-dead': NoParams;
  'healing-on': { readonly thresholdS: number };
  'healing-stopped-networks': { readonly release: string; readonly healed: readonly MemberName[] };
}

/** The parts of a probe that a diagnosis cannot do without. */
export type EssentialPart = 'snap' | 'service' | 'database';

interface IncompleteProbeParams {
  'probe-incomplete': /** `nobody`: no member is configured. `behind`: the member fails LXD's startup version check, and the other members' versions are unknown. `daemon`: the daemon's state is unclear. */
    | { readonly of: 'nobody' | 'garbled' | 'busy' | 'tables-differ' | 'behind' | 'daemon' }
    | { readonly of: 'slow'; readonly hosts: readonly SlowHost[] }
    | { readonly of: 'parts'; readonly parts: readonly EssentialPart[] }
    /** The nodes table could not be read live. `hasCopy`: a dump on disk was read instead. */
    | { readonly of: 'table'; readonly hasCopy: boolean };
  'unknown-version': NoParams;
  /**
   * `ceph`: it has answered before. `load`: the service timed out, but only on overloaded hosts. `problem`: how cards and
   * the JSON name an open problem that is out of sight.
   */
  'source-unreadable':
    | { readonly of: 'ceph' }
    | { readonly of: 'load'; readonly service: 'ceph' | 'ovn' }
    | ({ readonly of: 'pool' } & SilentPool)
    | { readonly of: 'problem'; readonly title: string };
  'check-incomplete': { readonly check: CheckId };
}

export type SlowHost = Readonly<{ member: MemberName; text: string }>;

interface LeftoverFindingParams {
  'patch-left-over': NoParams;
  'recovery-tarball': {
    /** The members on which `lxd cluster edit` was run. */
    readonly edited: readonly MemberName[];
    /** Whether LXD is stopped on all reachable members. */
    readonly isIdle: boolean;
  };
  'lxd-debug': NoParams;
  'extension-bump-env': NoParams;
  'held-elsewhere': {
    readonly cluster: ClusterName;
    readonly markers: readonly Extract<LockFacts, { readonly kind: 'held' }>[];
  };
  'marker-unreadable': NoParams;
}

/** A mismatch between the configuration, the nodes table and the hosts. */
export type InventoryMismatch =
  | {
      readonly of: 'same-host' | 'same-address' | 'other-address' | 'no-row' | 'separate-clusters' | 'other-cluster';
      readonly members: readonly MemberName[];
    }
  /** `name` is what the member calls itself. Untrusted member output. */
  | {
      readonly of: 'other-name';
      readonly members: readonly MemberName[];
      readonly name: string;
      readonly isRenamed?: true;
    }
  | { readonly of: 'unknown-rows'; readonly rows: readonly UnconfiguredMember[] };

/** A member that is in the nodes table but not in the configuration. The strings are untrusted member output. */
export interface UnconfiguredMember {
  readonly name: string;
  /** The cluster has had no heartbeat from it within the offline threshold. */
  readonly isOffline?: true;
  /** The cluster address, with LXD's port. */
  readonly address: string;
  /** The likely SSH host: its name if the others are reached by theirs, or else the cluster address without its port. */
  readonly host: string;
  /** The SSH port that all configured members share, or null if it is 22 or they differ. */
  readonly port: number | null;
}

interface MembershipFindingParams {
  /** `isListed`: the cluster still has these members in its nodes table. */
  'lxd-missing': { readonly isListed: boolean };
  'not-a-snap': NoParams;
  'packaging-differs': {
    readonly found: readonly { readonly member: MemberName; readonly has: readonly PackagingId[] }[];
  };
  /** The finding's members have the older version. If `newer` is empty, they only have a half-configured package. */
  'package-upgrade-unfinished': {
    readonly newer: readonly MemberName[];
    readonly version: string | null;
    readonly packages?: readonly string[];
    /** The newer members wait, and an older one cannot start. */
    readonly isBlocking: boolean;
    /** The newer members that are waiting now. Absent in entries of Lockstep 0.4.0, as is `isMigrated`. */
    readonly waiting?: readonly MemberName[];
    /** The database already has the newer schema, so the older members were downgraded. */
    readonly isMigrated?: boolean;
    /** An older member that can still dump the database before it is migrated. */
    readonly dumpOn: MemberName | null;
    /** The members on which apt has not finished. */
    readonly unconfigured: readonly MemberName[];
  };
  'shutdown-unit-inactive': NoParams;
  'not-clustered':
    | { readonly of: 'alone' }
    /** The only configured host, which no probe has found clustered. */
    | { readonly of: 'standalone' }
    /** The other configured members form a cluster, which has no row for this one. */
    | {
        readonly of: 'not-joined';
        readonly serving: readonly MemberName[];
        /** Set if its version keeps it from joining. */
        readonly differs?: BuildDifference;
        /** The last error in its log. Untrusted member output. */
        readonly said?: string;
      }
    /**
     * LXD was reinstalled on the member, and the cluster still lists it. `isIdentified`: the host has that member's
     * address or name, which rules out a mistake in the configuration.
     */
    | { readonly of: 'empty'; readonly serving: readonly MemberName[]; readonly isIdentified?: true };
  /** `running`: the removed members whose daemon is not stopped. */
  'member-removed': {
    readonly running: readonly MemberName[];
    readonly fences?: readonly MemberFence[];
    readonly serving: readonly MemberName[];
  };
  /** `stuck`: the evacuated members that are offline. `silentMs`: the age of the oldest of their heartbeats. */
  'member-evacuated': {
    readonly stuck: readonly MemberName[];
    readonly silentMs: number | null;
    /** The instances there that ran before the evacuation, and run nowhere now. Untrusted member output. */
    readonly stopped?: readonly string[];
    /** Set if healing is on: the members that have been silent for longer than its threshold. */
    readonly healed?: readonly MemberName[];
  };
  /** `status` is the one that the daemon lists. Untrusted member output. */
  'evacuation-unfinished': { readonly of: 'evacuation' | 'restore' | 'unknown'; readonly status: string };
  /** `ageMs` is the time since a probe first showed it. Without an `id`, it is a move. */
  'operation-stuck': { readonly id: string | null; readonly ageMs: number };
  /** `failed`: the rows that have been pending for too long, and an online member. `name` is untrusted member output. */
  'member-pending': {
    readonly failed?: {
      readonly rows: readonly { readonly id: number; readonly name: string; readonly ageMs: number }[];
      readonly via: MemberName;
    };
  };
  'inventory-mismatch': { readonly misfits: readonly InventoryMismatch[]; readonly isOldCopy: boolean };
  'own-row-missing': NoParams;
  'raft-node-left-over': { readonly addresses: readonly string[]; readonly hasVote: boolean };
  /** `oldNames`: the names that the daemons still use. */
  'name-outdated': { readonly oldNames: readonly string[] };
  'dead-row-blocks': {
    readonly recorded: readonly number[];
    readonly extensions: number;
    readonly held: readonly MemberName[];
    /**
     * Whether members that are blocked by the unreachable member's row in the nodes table fail to start, rather than
     * wait.
     */
    readonly isFatal: boolean;
    readonly mayBeGivenUp: boolean;
    /** Set if a run has already declared the members dead. */
    readonly isDeclaredDead?: true;
  };
}

/**
 * What the host of a member that the cluster has given up shows, if LXD is not running there.
 *
 * - `silent`: it does not respond. `unreadable`: it responds, but the probe fails.
 * - `stopped`: LXD can start again by itself. `fenced`: LXD is also disabled.
 * - `uninstalled`, `reinstalled`: LXD is missing, or is no longer clustered.
 */
export type DeadHostState = 'silent' | 'unreadable' | 'stopped' | 'fenced' | 'uninstalled' | 'reinstalled';

interface GivenUpParams {
  readonly host: DeadHostState;
  /** The run that declared the members dead. Null if they were removed without Lockstep. */
  readonly run: string | null;
  /** An online member, and the snap that a host needs to join it. */
  readonly join?: { readonly via: MemberName; readonly revision: string };
}

interface DeadMemberFindingParams {
  'dead-member-running': {
    /** The runs that declared the members dead. */
    readonly runs: readonly string[];
    readonly instances: number;
    /** The members that only the survivors can reach. */
    readonly unreachable: readonly MemberName[];
    /** Whether LXD is stopped and has left instances running. */
    readonly isOnlyInstances: boolean;
    readonly fences?: readonly MemberFence[];
    /** The survivors that serve the dead members' database, and the request that restores their own. */
    readonly overwritten?: {
      readonly members: readonly MemberName[];
      /** The survivors that may serve it, but whose database did not respond. */
      readonly unconfirmed?: readonly MemberName[];
      readonly cluster: string;
      readonly dead: readonly MemberName[];
    };
  };
  /** The members' rewritten logs have not been used, and the members that the run left out are running again. */
  'recovery-unfinished': {
    readonly run: string;
    readonly isReachable: boolean;
    readonly running: readonly MemberName[];
  };
  'declared-dead': GivenUpParams;
  'stale-entry': GivenUpParams;
}

interface ConnectivityFindingParams {
  'member-unreachable': {
    readonly isEverybody: boolean;
    /**
     * Each member's last heartbeat, in seconds before the probe. `isLost`: the cluster considers the member offline.
     */
    readonly heard: readonly { readonly member: MemberName; readonly agoS: number; readonly isLost: boolean }[];
    /** The members from which the cluster has had a heartbeat since SSH first failed. */
    readonly alive?: readonly MemberName[];
    /** The members whose host shows no sign of life over SSH or to its peers, and that the cluster considers offline. */
    readonly down?: readonly MemberName[];
    /** Set if the cluster works, and has had no heartbeat from `members` either for an hour or more. */
    readonly longGone: { readonly members: readonly MemberName[]; readonly target: MemberName } | null;
    /** The members without a heartbeat whose LXD still answers its peers. `isStopping`: it answers with status 503. */
    readonly answering?: { readonly members: readonly MemberName[]; readonly isStopping: boolean };
  };
  'auth-failed': NoParams;
  'sudo-refused': NoParams;
  'host-key-changed': { readonly reason: Extract<Reachability, { readonly kind: 'host-key-refused' }>['reason'] };
}

interface ProgramFindingParams {
  /** `isInstalled`: the probe ran through an installed `lockstep-member`, to which `ssh.sudo` does not apply. */
  'not-root': { readonly cluster: ClusterName; readonly isInstalled: boolean };
  'program-missing': { readonly cluster: ClusterName };
  'program-refused': NoParams;
  'program-outdated': {
    readonly cluster: ClusterName;
    /** The members whose program can run no step. All of them if Lockstep 0.5.0 or earlier has stored the finding. */
    readonly unusable?: readonly MemberName[];
    /** The members whose program is that of Lockstep 0.3.0. */
    readonly harmful?: readonly MemberName[];
  };
}

interface SnapFindingParams {
  'refresh-in-progress':
    | {
        /** snapd has stopped LXD for a snap change. `change` is the snapd change id. */
        readonly of: 'halted';
        readonly change: string;
        readonly forMs: number | null;
        /** The snapd change's start time as snapd prints it, used if `forMs` is unknown. Untrusted member output. */
        readonly since: string | null;
      }
    | { readonly of: 'stuck'; readonly change: string; readonly forMs: number }
    | { readonly of: 'moving'; readonly isUndoing: boolean };
  'refresh-blocked-by-lxd': NoParams;
  'refresh-failed': { readonly change: string; readonly agoMs: number | null };
  /** `kernels` wait to be booted, and `isFlagged` is about `/var/run/reboot-required`. With neither, snapd is waiting. */
  'reboot-due': { readonly kernels?: readonly string[]; readonly isFlagged?: boolean };
  /** `home` is the channel of the rest of the cluster. Both values are untrusted member output. */
  'channel-differs': { readonly channel: string; readonly home: string };
  /** `track` is the track of the installed `release`. `channel` is untrusted member output. */
  'channel-mismatch': { readonly channel: string; readonly release: string; readonly track: string };
  /**
   * Snap store access is blocked. `opensAt` is when Lockstep's timer unblocks it (epoch ms), or null if there is no
   * timer.
   */
  'store-closed': { readonly opensAt: number | null; readonly isOverdue: boolean };
  'auto-refresh-not-held':
    | { readonly of: 'free'; readonly allServe: boolean }
    /** The members were downgraded, which the next automatic refresh would undo. `at` is its time, if that is known. */
    | { readonly of: 'downgraded'; readonly allServe: boolean; readonly at: number | null }
    /** Refreshes are held only until `until` (epoch ms). */
    | { readonly of: 'for-now'; readonly until: number };
}

/** What a finding's title is built from. `besides` is set if the cluster is otherwise healthy. */
export type FindingTitleData = FindingData & { readonly besides?: 'in-step' };
