/**
 * The result types of a probe: facts per member, each either known or null, never guessed. The probe script and its
 * parsers in `src/lxd` produce them, and `diagnose` consumes them. Times are epoch ms on Lockstep's clock unless stated
 * otherwise.
 */
import type { FailedUpdate, HostBoot } from './failed-updates.ts';
import type { UndoneWork } from './undone-work.ts';
import type { Kernels, SnapZfsTools, UnfinishedPackages } from './boot-facts.ts';
import type { ClusterName, MemberName } from '../common/ids.ts';
import type { Member } from './cluster-config.ts';
import type { HostUpdatesReadings } from './host-updates.ts';
import type { ServiceFacts } from './service-facts.ts';
import type { KnownProblems } from './known-problems.ts';
import type { StoreBlock } from './snap-updates.ts';
import type { FreeSpace, LocalPool } from './storage-facts.ts';

/**
 * Whether a member responded to the probe, and if not, why. Only `answered` comes with facts. `garbled` means that the
 * response was not valid probe output (a login banner, truncated output or a forced command).
 */
export type Reachability =
  | { readonly kind: 'answered' }
  | { readonly kind: 'unreachable'; readonly text: string; readonly sign?: SshSign }
  | { readonly kind: 'timed-out'; readonly text: string }
  /** The login succeeded, but the probe timed out. What had arrived by then is only in `text`, so no rule can use it. */
  | { readonly kind: 'slow'; readonly text: string }
  | { readonly kind: 'lost'; readonly text: string }
  | { readonly kind: 'auth-failed'; readonly text: string }
  | {
      readonly kind: 'host-key-refused';
      readonly reason: 'unknown' | 'changed' | 'revoked' | 'known-hosts-unreadable';
      readonly text: string;
    }
  | { readonly kind: 'sudo-refused'; readonly text: string }
  /** The login succeeded, but `lockstep-member` is not installed. */
  | { readonly kind: 'program-missing'; readonly text: string }
  /** `lockstep-member` rejected the request, as it does with a script that was sent in `shell` access mode. */
  | { readonly kind: 'program-refused'; readonly text: string }
  /** The member was not probed, because Lockstep's other commands occupied it until the timeout. */
  | { readonly kind: 'busy'; readonly text: string }
  | { readonly kind: 'garbled'; readonly text: string };

export type FailedReach = Exclude<Reachability, { readonly kind: 'answered' }>;

/** What a failed connection shows of the host: it refused the connection, accepted it, or got as far as its host key. */
export type SshSign = 'refused' | 'accepted' | 'host-key';

export interface MemberObservation {
  readonly member: MemberName;
  readonly host: string;
  readonly port: number;
  readonly reach: Reachability;
  /** When the response or the error was received. */
  readonly at: number;
  readonly facts: MemberFacts | null;
}

/** A part of the probe that returned no fact, and the reason. */
export interface FailedPart {
  readonly part: string;
  readonly reason: 'timed-out' | 'command-missing' | 'failed' | 'unparsable' | 'truncated';
  /** At most 500 characters of untrusted member output. */
  readonly text: string;
}

/** What `snap list lxd` prints in place of a version that snapd cannot read. */
export const UNREADABLE_VERSION = '-';

export interface SnapFacts {
  /** The version string from `snap list`, such as `5.0.2-838e1b2`. `-` if the snap is broken. */
  readonly version: string;
  /** For example `"502"` or `"x1"`. Revisions are per architecture. */
  readonly revision: string;
  /** The tracked channel, such as `5.0/stable`. snapd may shorten it with a trailing `…`. */
  readonly tracking: string | null;
  readonly held: boolean;
  readonly inCohort: boolean;
  readonly disabled: boolean;
  readonly broken: boolean;
  /**
   * Whether the snap is installed without confinement, as local builds are. snapd then requires `--devmode` again for
   * any other revision.
   */
  readonly devmode?: boolean;
  /** snapd's reason for marking the snap as broken, if it gave one. */
  readonly brokenWhy?: string | null;
  /** When the refresh hold expires (epoch ms), if it is known to expire. */
  readonly heldUntil?: number | null;
  /** When snapd will next refresh the snap automatically (epoch ms), if refreshes are not held and it has said so. */
  readonly nextRefreshAt?: number;
  /** Set if refreshes are held only by a system-wide hold, not by a hold on the LXD snap. */
  readonly isHeldWithAll?: true;
}

export interface SnapChange {
  readonly id: string;
  /** The status as snapd reports it: `Done`, `Doing`, `Do`, `Error`, `Undoing`, `Hold`, … */
  readonly status: string;
  readonly summary: string;
  /** The change's start time as snapd prints it. */
  readonly spawn: string | null;
  /**
   * The change's start time on the member's clock (epoch ms). `begun`, `ended` and `error` are present only if snapd's
   * API responded.
   */
  readonly begun?: number | null;
  readonly ended?: number | null;
  /** Why the change failed. Untrusted member output. */
  readonly error?: string | null;
}

/**
 * Output of `systemctl show snap.lxd.daemon.service`. It is sampled twice, at least 1 s apart, because one sample
 * cannot reveal a crash loop.
 */
export interface UnitFacts {
  readonly activeState: string;
  readonly subState: string;
  readonly unitFileState: string | null;
  /** Whether the packaging's `bootUnit` is enabled. An older member program does not report it. */
  readonly startsAtBoot?: boolean;
  readonly result: string | null;
  readonly restarts: number | null;
  readonly restartsLater: number | null;
  /** How long the service has been in `activeState`, in ms. Absent if systemd did not report it. */
  readonly stateAgeMs?: number;
}

/** The `LoadState` of LXD's two systemd units: `loaded`, `not-found`, `masked`, `bad-setting` or `error`. */
export interface UnitLoadStates {
  readonly service: string;
  readonly socket: string | null;
}

/**
 * Facts read from an LXD ELF binary without running it, using the slice header of its API extension list and its schema
 * INSERT statements.
 */
export interface BinaryFacts {
  /**
   * The binary's snap revision. Null for a binary outside the snap, or one that is still running after its revision was
   * replaced.
   */
  readonly revision: string | null;
  readonly path: string;
  readonly extensions: number | null;
  /** The global database schema version. */
  readonly schema: number | null;
  readonly localSchema: number | null;
  /** API extension names in order, if they could be read. */
  readonly names: readonly string[] | null;
}

/** The snap that is staged on the member for an upgrade. Its binary is listed in `binaries` under the same revision. */
export interface StagedFacts {
  readonly revision: string;
  /** The version in the staged snap's metadata. */
  readonly version: string;
  /** Hex SHA-256 of the staged snap file. It is the same on all members of one architecture. */
  readonly sha256: string;
  /** The base snap, such as `core24`. Null if the snap declares none. */
  readonly base: string | null;
  readonly hasBase: boolean;
  /** The minimum snapd version that the staged snap requires, such as `2.75`. Null if the snap declares none. */
  readonly snapdWanted: string | null;
  readonly isSnapdTooOld: boolean;
  /**
   * The number of storage buckets on members' local disks, which LXD 6.8 and later reject. Null if LXD could not be
   * queried.
   */
  readonly localBuckets: number | null;
  /** When the cluster certificate expires (epoch ms). Null if it could not be read. */
  readonly certificateUntil: number | null;
  /**
   * The member's running kernel. `kernelWanted` is the oldest kernel that the staged snap's documentation supports.
   * Each is null if unknown.
   */
  readonly kernel: string | null;
  readonly kernelWanted: string | null;
  readonly zfs: ZfsFacts;
  /** The number of instances and profiles with `nvidia.runtime` enabled. Null if LXD could not be queried. */
  readonly nvidiaRuntimeUses: number | null;
  /** The MicroCloud snaps that are installed alongside LXD. */
  readonly companions: readonly string[];
  /** Set for packages, whose version is their revision: how many apt would install, and whether it could go back. */
  readonly apt?: { readonly packages: number; readonly offersInstalled: boolean; readonly hasFailedSource: boolean };
}

interface ZfsFacts {
  /** The ZFS module versions for which the staged snap ships tools, such as `2.2`. */
  readonly tools: readonly string[];
  /** The version of the loaded ZFS module, such as `2.1.5-1ubuntu6`. Null if none is loaded. */
  readonly module: string | null;
  /** The number of ZFS pools in the cluster. Null if LXD could not be queried. */
  readonly pools: number | null;
  /** Whether the snap uses the host's ZFS tools. */
  readonly isExternal: boolean;
}

/** The running LXD daemon process. */
export interface ProcessFacts {
  readonly pid: number;
  /** The target of `/proc/PID/exe`, without a ` (deleted)` suffix. */
  readonly exe: string | null;
  /** The API extension count of the running executable. Null if it could not be read. */
  readonly extensions: number | null;
  /**
   * The kernel's state of the process. `suspended` means stopped by a signal or a debugger, and `uninterruptible` that
   * it is blocked in the kernel, usually on I/O. Absent if it could not be read.
   */
  readonly state?: 'running' | 'suspended' | 'uninterruptible' | 'zombie';
  /** How long ago the process started, in ms. Absent if it could not be read. */
  readonly ageMs?: number;
}

/** The response to `GET /1.0` from the member's own daemon. */
export interface ApiFacts {
  readonly version: string | null;
  readonly extensions: readonly string[];
  readonly serverName: string | null;
  readonly clustered: boolean | null;
  readonly clusterAddress: string | null;
  /** Hex SHA-256 of the certificate that the daemon has loaded. It differs from the file's until LXD is reloaded. */
  readonly certificate?: string;
  /** `acme.domain`, if it is set. LXD then renews the cluster certificate itself. */
  readonly acmeDomain?: string;
}

export interface ClusterListEntry {
  readonly name: string;
  readonly url: string | null;
  /** The status as LXD prints it: `Online`, `Offline`, `Blocked`, `Evacuated`, … */
  readonly status: string;
  /** Set on the database leader. */
  readonly isLeader?: true;
}

export type RowState = 'created' | 'pending' | 'evacuated' | 'unknown';

/** The columns of a row of `nodes` that a dump on disk also supplies. */
export interface MemberRow {
  readonly id: number;
  readonly name: string;
  readonly address: string;
  readonly schema: number;
  readonly apiExtensions: number;
}

export interface NodeRow extends MemberRow {
  /** The last heartbeat in epoch ms on the cluster's clock. Null if it could not be parsed. */
  readonly heartbeatMs: number | null;
  readonly state: RowState;
}

/** The `nodes` table as read from one member. A dump's states and heartbeats are reached only by `getLastKnown`. */
export type NodesTable = LiveTable | Table<'disk', MemberRow>;
export type LiveTable = Table<'live', NodeRow>;

interface Table<Source, Row> {
  readonly source: Source;
  /**
   * The start of the probe, so that its duration does not make the heartbeats look older. For `disk`, the time of the
   * on-disk database dump on the member's clock.
   */
  readonly at: number;
  readonly rows: readonly Row[];
  /** The highest version in the `schema` table. */
  readonly databaseSchema: number | null;
}

/** A row of `raft_nodes` in the member's local database. */
export interface RaftNode {
  readonly id: number;
  readonly address: string;
  readonly name: string | null;
  readonly role: 'voter' | 'stand-by' | 'spare' | 'unknown';
}

/**
 * A relevant line from lxd.log or the journal: one that matches a known pattern, an unrecognized error, or the last
 * line.
 */
export interface LogFact {
  /** The `id` of the matching pattern in `src/lxd/data/log-patterns.json`. */
  readonly pattern: string;
  readonly severity: string;
  /** The line's timestamp, or null if it has none. */
  readonly at: number | null;
  /** The line, truncated to 500 characters. Untrusted member output. */
  readonly text: string;
  /**
   * The innermost error in the line, verbatim. Null if the line reports only that something failed. Untrusted member
   * output.
   */
  readonly said: string | null;
  readonly captures: readonly string[];
  readonly source: 'lxd.log' | 'journal';
  /** For a crash, the first function of its stack trace outside the Go runtime. Untrusted member output. */
  readonly frame?: string;
}

/** The newest series of log lines that have the same message, apart from its variable parts. */
export interface LogSeries {
  /** The ID of a known pattern, or else the message without its variable parts. */
  readonly key: string;
  readonly count: number;
  /** On the member's clock. */
  readonly firstAt: number;
  readonly lastAt: number;
  readonly last: LogFact;
  /** The instances, as process names, and the images that its newest lines are about. Untrusted member output. */
  readonly instances?: readonly string[];
  readonly images?: readonly string[];
}

/** A log line that says that an instance has crashed, or has failed to stop or to start. */
export interface InstanceError {
  /** A process name. Untrusted member output, like `error`. */
  readonly name: string;
  /** On the member's clock. */
  readonly at: number;
  readonly error: string;
  /** It is about a start, so it does not show that the instance has run. */
  readonly isStart: boolean;
}

/** An end of a daemon that was ready, and that nobody had asked systemd to stop. */
export interface Crash {
  /** On the member's clock. */
  readonly at: number;
  /** The line that gives the cause, if there is one. */
  readonly cause: LogFact | null;
  readonly exit: LogFact;
}

export interface InstanceFacts {
  /** One entry per running instance, identified by its monitor or QEMU process. */
  readonly running: readonly RunningInstance[];
}

/** An instance's root volume in a local pool. */
export interface InstanceVolume {
  /** Its row in `storage_volumes`. */
  readonly id: number;
  /** In the form of `RunningInstance.name`. */
  readonly name: string;
  readonly isVm: boolean;
  readonly pool: string;
  readonly driver: string;
  /** Whether it has a root file system or a disk image. Only its own member reads that, and only in a directory. */
  readonly hasData?: boolean;
}

/** What the cluster database records about the instances of one member. */
export interface InstanceRecords {
  readonly member: string;
  /** In the form of `RunningInstance.name`. */
  readonly names: readonly string[];
  /** The member has an operation that moves an instance, or an evacuation or restore. */
  readonly isMoving: boolean;
  /** The member has an operation that creates, renames or deletes an instance. */
  readonly isChanging?: true;
  /** The member has an operation that starts, stops or restarts an instance. */
  readonly isSwitchingPower?: true;
  /** The UUID of the oldest operation of each of those types. Absent if there is none, and with an older member program. */
  readonly operationIds?: readonly string[];
  /**
   * The table also has rows that the member's daemon no longer knows, and the fields above leave them out. Only the
   * member's own reading can show this.
   */
  readonly hasLeftoverOperations?: true;
  /** Those of `names` that are not recorded as running. An older member program does not report them. */
  readonly stopped?: readonly string[];
  /**
   * The member's volumes of the instances that have one on another member than their record. An older member program does
   * not report them.
   */
  readonly splitVolumes?: readonly InstanceVolume[];
  /** Those of `names` whose `cluster.evacuate` an evacuation has changed and not reverted. Absent if there are none. */
  readonly overridden?: readonly string[];
}

/** A run's lock file on a member, which keeps Lockstep installations from changing a cluster at the same time. */
export type LockFacts =
  | {
      readonly kind: 'held';
      readonly installation: string;
      readonly run: string;
      /** The requester of the run that holds the lock, as one word without spaces. */
      readonly by: string;
      /** Whether the lock belongs to any run of this installation. */
      readonly isOurs: boolean;
      /** When the lock expires, converted from the member's clock to Lockstep's clock. */
      readonly until: number;
      readonly isOver: boolean;
    }
  /** Something exists at the lock file's path, but it is not a valid lock file. */
  | { readonly kind: 'unreadable' };

export interface Leftovers {
  /** The content of `patch.global.sql` (at most 4 KiB), or null if the file does not exist. */
  readonly patchGlobal: string | null;
  readonly patchLocal: boolean;
  readonly recoveryTarball: boolean;
  /** Whether an executable `lxd.debug` overrides the snap's binary. */
  readonly lxdDebug: boolean;
}

export interface DiskFacts extends Omit<FreeSpace, 'totalBytes'> {
  readonly databaseBytes: number;
  /** An older member program does not report it. */
  readonly totalBytes?: number;
}

/** Cluster settings from the live database. An unset key is null, which means that LXD's default applies. */
export interface ClusterSettings {
  readonly offlineThresholdS: number | null;
  readonly healingThresholdS: number | null;
  readonly shutdownTimeoutMin: number | null;
}

export type ReadinessStatus =
  /** `/internal/ready` returned 200. */
  | 'ready'
  /** `/internal/ready` returned 503: the daemon is running but not ready. */
  | 'not-ready'
  /** The request got no response (connection refused, EOF or timeout). */
  | 'no-answer'
  /**
   * No request was sent, because the unit is inactive and connecting to the socket would start LXD and its instances.
   */
  | 'not-asked';

/**
 * An instance that LXD starts automatically when it becomes ready: it has `boot.autostart` set, or was running when LXD
 * last recorded its state.
 */
interface AutostartRow {
  readonly member: string;
  readonly project: string;
  readonly name: string;
}

/**
 * The autostart instances of the whole cluster according to this member's database, including those that are already
 * running.
 */
export interface AutostartFacts {
  readonly rows: readonly AutostartRow[];
  /** Whether the list of autostart instances was truncated. */
  readonly more: boolean;
}

/** What the member program reports about itself. */
export interface ProgramFacts {
  /** The user ID under which the probe ran. Anything but 0 leaves most facts unreadable. */
  readonly uid: number;
  /** The SHA-256 (hex) of the program's code. */
  readonly code: string;
  /** Whether `code` is the code of this Lockstep. Always true in `shell` access mode, where Lockstep sends the code. */
  readonly isCurrent: boolean;
  /** The step groups that the member allows. Null in `shell` access mode. Empty if the member is read-only. */
  readonly groups: readonly string[] | null;
  /** Whether sshd started the program as a forced command, so that the key cannot run anything else. */
  readonly isForced: boolean;
}

/**
 * Why a readiness request did not succeed.
 *
 * - `starting`, `shutting-down`: the daemon said so, with status 503.
 * - `timed-out`: the socket accepted the connection, but no response came.
 * - `refused`: the socket is missing or refused the connection.
 * - `closed`: the connection was closed without a response.
 */
export type NotReadyReason = 'starting' | 'shutting-down' | 'timed-out' | 'refused' | 'closed';

/** An unresolved entry of `lxc warning list`. Warnings about missing cgroup controllers are left out. */
export interface LxdWarning {
  readonly type:
    | 'time-skew'
    | 'network-unavailable'
    | 'offline-member'
    | 'autostart-failed'
    | 'vms-unsupported'
    | 'pool-unavailable'
    | 'certificate-update-failed'
    | 'oidc-unavailable'
    | 'other';
  /** The pool, network, instance or cluster member that the warning is about. */
  readonly entity: string | null;
  readonly project: string | null;
  readonly isAcknowledged: boolean;
  readonly count: number;
  /** On the member's clock. */
  readonly lastSeenAt: number | null;
  /** At most 500 characters of untrusted member output. */
  readonly message: string;
}

/** A storage pool or managed network on one member. */
export interface ResourceFacts {
  readonly name: string;
  /** Null for a storage pool. */
  readonly project: string | null;
  readonly isOvn?: true;
  /**
   * `unavailable` means that LXD could not mount or start it, and retries every minute. `pending` and `errored` mean
   * that its creation has not finished or has failed.
   */
  readonly state: 'created' | 'pending' | 'errored' | 'unavailable' | 'unknown';
  /** Set if it is pending on this member because its creation has failed. */
  readonly hasFailed?: true;
  /** LXD's error if it is unavailable. Untrusted member output. */
  readonly error: string | null;
  /** The driver of a storage pool, such as `dir` or `zfs`. */
  readonly driver?: string;
  /** The `source` of an unavailable storage pool on this member, such as a directory or a ZFS dataset. */
  readonly source?: string;
}

/** The validity period of a certificate. Contains no key material. */
export interface CertificateFacts {
  readonly notBefore: number;
  readonly notAfter: number;
}

/** The pair that an administrator has put on a member for the next renewal. Contains no key material. */
export interface SuppliedPairFacts {
  /** Null if the file is missing or is not a certificate. */
  readonly certificate:
    | (CertificateFacts & {
        readonly fingerprint: string;
        readonly hasDnsName: boolean;
        readonly allowsServerAuth: boolean;
      })
    | null;
  readonly hasKey: boolean;
}

interface MemberCertificates {
  /** `cluster.crt`, or null if the file is missing or is not a certificate. */
  readonly cluster: CertificateFacts | null;
  /** The same for `server.crt`. */
  readonly server: CertificateFacts | null;
  /** Hex SHA-256 of `server.crt`, by which the other members trust this one. */
  readonly serverFingerprint?: string;
  /** Set if `cluster.ca` exists, which means that a certificate authority issues the cluster's certificates. */
  readonly hasAuthority?: true;
  readonly supplied?: SuppliedPairFacts;
}

/**
 * The result of connecting to a cluster address.
 *
 * - `connected`: the TLS handshake was answered.
 * - `stalled`: so was the handshake, but not a request of several full packets, as with an MTU mismatch.
 * - `no-handshake`: TCP connected but TLS got no answer, as with a suspended or hung daemon.
 * - `refused`: nothing listens there, or a firewall rejects the connection.
 * - `timed-out`: no TCP response, as with a firewall that drops packets or a host that is down.
 * - `no-route`: the network or host is unreachable.
 * - `unresolved`: the host name does not resolve.
 */
export type ConnectionResult =
  | 'connected'
  | 'stalled'
  | 'no-handshake'
  | 'refused'
  | 'timed-out'
  | 'no-route'
  | 'unresolved'
  | 'unknown';

interface PeerConnection {
  /** The cluster address as `raft_nodes` has it. */
  readonly address: string;
  readonly name: string | null;
  readonly result: ConnectionResult;
}

/** Whether the result proves that a daemon listens at the address. */
export function isListening(result: ConnectionResult): boolean {
  return result === 'connected' || result === 'stalled' || result === 'no-handshake';
}

/** What a member can reach. It is not measured in every probe: see `MemberFacts.connectivity`. */
export interface ConnectivityFacts {
  /**
   * Whether the member's own cluster address is assigned to one of its interfaces. `unresolved` means that it is a host
   * name that does not resolve.
   */
  readonly ownAddress: 'present' | 'missing' | 'unresolved' | 'unknown';
  /**
   * One entry per other member in this member's `raft_nodes`, up to 16 and voters first. Null if they could not be
   * tested, as without curl.
   */
  readonly peers: readonly PeerConnection[] | null;
  /** The connection to the member's own cluster address. Absent if the member sees no problem. */
  readonly self?: ConnectionResult;
}

/**
 * Optional fields are absent in observations from older Lockstep versions and if the member's `lockstep-member` is
 * older. Where such a field can be null, null means that the probe tried to read it and failed.
 */
export const PACKAGING_IDS = ['snap-lxd', 'deb-lxd', 'deb-incus', 'zabbly-incus'] as const;
export type PackagingId = (typeof PACKAGING_IDS)[number];

/** An installed Debian package. */
export interface PackageFacts {
  /** Such as `6.0.4-2+deb13u1`. */
  readonly version: string;
  /** The installed packages that are built from the same source. An older member program does not report them. */
  readonly names?: readonly string[];
  /** False while apt is still working on any of them, which includes the wait for the new daemon. */
  readonly isConfigured: boolean;
  /** The version that apt was installing, if it has not reached the daemon's own package. */
  readonly pendingVersion?: string;
  /** Whether the shutdown unit is active. Null if systemd did not answer. */
  readonly shutsDownInstances: boolean | null;
}

/** Whether Lockstep knows the paths and units of this installation. */
export function isSupported(install: MemberFacts['install']): boolean {
  return install === 'snap' || install === 'package';
}

export interface MemberFacts extends ServiceFacts {
  /** Absent if it could not be read, and in observations from older Lockstep versions. */
  readonly program?: ProgramFacts;
  readonly hostname: string | null;
  readonly architecture: string | null;
  /** The kernel's ID of the current boot. Absent if it could not be read. */
  readonly bootId?: string;
  /** Whether `/var/run/reboot-required` exists. Absent if it was not checked. */
  readonly isRebootRequired?: boolean;
  /** The packages in `/var/run/reboot-required.pkgs`. Absent if there are none. */
  readonly rebootRequiredBy?: readonly string[];
  /** The running kernel and those in `/boot`, with times on the member's clock. Absent if either could not be read. */
  readonly kernels?: Kernels;
  /** Absent unless the member has the snap, a kernel in `/boot`, and ZFS loaded. */
  readonly snapZfs?: SnapZfsTools;
  /** Absent on a host without dpkg. */
  readonly unfinishedPackages?: UnfinishedPackages | null;
  /** Changes with apt's and dpkg's state. Null on a host without apt. */
  readonly aptStamp?: string | null;
  /** The member's clock minus Lockstep's clock, corrected by half the round-trip time. */
  readonly clockOffsetMs: number | null;
  /** `not-a-snap` is an LXD or Incus of no known packaging, and `absent` a host without LXD or Incus. */
  readonly install: 'snap' | 'package' | 'not-a-snap' | 'absent';
  readonly packaging?: PackagingId;
  /** Set if the host has a cluster member from several packagings. The other facts are about the first. */
  readonly clusteredPackagings?: readonly PackagingId[];
  /** Absent for the snap, and if dpkg did not answer. */
  readonly package?: PackageFacts;
  readonly snap: SnapFacts | null;
  readonly changes: readonly SnapChange[] | null;
  /** Null if it could not be read, or if systemd does not know the service. */
  readonly unit: UnitFacts | null;
  /** Absent if systemd did not answer. */
  readonly unitLoad?: UnitLoadStates;
  /** The content of `/var/snap/lxd/common/state`: `crashed`, `shutdown`, or empty while LXD is running. */
  readonly stateFile: string | null;
  /** The binaries of the installed revisions, current revision first, and of the staged revision. */
  readonly binaries: readonly BinaryFacts[];
  /** Present while snap store access is blocked. */
  readonly storeClosed?: StoreBlock;
  /** Set if an aborted upgrade could not restore the snap's cohort. The next upgrade restores it. */
  readonly isCohortDue?: true;
  /** Maps each revision that snapd retains to its version. Absent if none could be read. */
  readonly keptVersions?: Readonly<Record<string, string>>;
  /** Null if nothing is staged. Absent in observations from Lockstep versions without staging. */
  readonly staged?: StagedFacts | null;
  readonly process: ProcessFacts | null;
  readonly ready: ReadinessStatus;
  /** Absent if the daemon is ready, was not asked, or the reason is unknown. */
  readonly notReadyReason?: NotReadyReason;
  /** Describes the load of a host that is overloaded or slow, where a timeout does not show that the daemon hangs. */
  readonly overload?: string;
  readonly isCurlBlocked?: true;
  readonly api: ApiFacts | null;
  readonly clusterList: readonly ClusterListEntry[] | null;
  readonly nodes: NodesTable | null;
  readonly raft: readonly RaftNode[] | null;
  readonly settings: ClusterSettings | null;
  /**
   * The member's own cluster address from its local database. Null if it could not be read or the server is standalone.
   */
  readonly clusterAddress: string | null;
  /**
   * Hex SHA-256 fingerprint of the cluster certificate on this member, as LXD prints it. Contains no private key
   * material.
   */
  readonly clusterCertificate: string | null;
  readonly certificates?: MemberCertificates;
  /**
   * The warnings that this member has raised, and those without a location. Like `pools` and `networks`, they come from
   * the live database: they are absent unless the daemon is ready and its database answers.
   */
  readonly warnings?: readonly LxdWarning[] | null;
  readonly pools?: readonly ResourceFacts[] | null;
  readonly networks?: readonly ResourceFacts[] | null;
  /**
   * Present if the member is clustered and its daemon is not ready, its database does not answer, or it lists a member
   * as offline. A current member program also reports it whenever the probe asks for it.
   */
  readonly connectivity?: ConnectivityFacts;
  /** Null if the autostart instances could not be read. */
  readonly autostart: AutostartFacts | null;
  /** The instances of the whole cluster. Absent unless the live database answered, and beyond 20,000 instances. */
  readonly records?: readonly InstanceRecords[];
  /** False if LXD runs as a standalone server. */
  readonly clustered: boolean | null;
  /** Oldest first. */
  readonly log: readonly LogFact[];
  /** Those of the parts `log`, `journal` and `store` that could not be read. Absent if there are none. */
  readonly unreadParts?: readonly string[];
  /** The errors that the daemon's log repeats. Absent if there are none. */
  readonly logSeries?: readonly LogSeries[];
  /** The newest of each instance. Absent if there are none. */
  readonly instanceErrors?: readonly InstanceError[];
  /** Oldest first. Absent if the journal shows none, or was not read. */
  readonly crashes?: readonly Crash[];
  readonly uptimeMs?: number;
  /** When a package's daemon was installed. Read only if the daemon is not ready. */
  readonly installedAt?: number;
  readonly instances: InstanceFacts | null;
  readonly lxcfsPid: number | null;
  /** The member's lock file. Null if there is none or it could not be read. */
  readonly marker: LockFacts | null;
  /** Commands that probes or runs need but that are missing on the member. Null if this was not checked. */
  readonly lacks: readonly string[] | null;
  readonly leftovers: Leftovers | null;
  readonly disk: DiskFacts | null;
  /** May be from a probe a few minutes ago. Absent if the pools were not listed. */
  readonly poolSpace?: readonly LocalPool[];
  /**
   * Whether the file system of the database directory refuses writes, according to its mount. Absent if that
   * could not be read, and with an older member program.
   */
  readonly isDiskReadOnly?: boolean;
  /**
   * Whether the current revision's `daemon.stop` script has the `crashed` branch, which is needed to cleanly stop a
   * daemon that is not ready.
   */
  readonly stopKnowsCrashed: boolean | null;
  /** Value of LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS in the daemon's environment. */
  readonly extensionBump: number | null;
  readonly failedParts: readonly FailedPart[];
}

export interface ClusterObservation {
  readonly cluster: ClusterName;
  readonly configured: readonly Member[];
  readonly startedAt: number;
  readonly endedAt: number;
  /** One entry per configured member, in configuration order. */
  readonly members: readonly MemberObservation[];
  /** The packaging that an earlier probe found, from Lockstep's database. */
  readonly packaging?: PackagingId;
  /** The members that runs have declared dead, from Lockstep's database. Absent if there are none. */
  readonly declaredDead?: readonly DeadDeclaration[];
  /** The instances that an unfinished run stopped, and that no probe has seen running since. Absent if there are none. */
  readonly interrupted?: readonly { readonly name: string; readonly run: string; readonly isPaused?: true }[];
  /** What else runs have left undone, from Lockstep's database. Absent if there is nothing. */
  readonly undone?: readonly UndoneWork[];
  /** The updates with which a host has failed, from Lockstep's database. Absent if there are none. */
  readonly failedUpdates?: readonly FailedUpdate[];
  /** The hosts that the open run reboots, from Lockstep's database. Absent if there are none. */
  readonly boots?: readonly HostBoot[];
  /** The open problems, from Lockstep's database. Absent if no probe has been recorded. */
  readonly known?: KnownProblems;
  /** The last readings of the hosts' pending updates. Absent if this process does not keep any. */
  readonly hostUpdates?: HostUpdatesReadings;
}

/** A member that a run of `remove` or a quorum recovery has given up. */
export interface DeadDeclaration {
  readonly member: MemberName;
  readonly run: string;
  /** When the approver confirmed it. */
  readonly at: number;
  /** Whether the run rewrites the raft configuration, of which the member then holds an outdated copy. */
  readonly isQuorumRecovery: boolean;
  /** Whether the run is still executing or paused. */
  readonly isRunOpen: boolean;
  /** The survivor whose log the run may have rewritten, unless the run has seen LXD use it. An undo may still be possible. */
  readonly unconfirmedSource?: MemberName;
  /** The ID of the member's row in the nodes table, once the survivors have reported it. */
  readonly rowId: number | null;
  /** Whether the survivors have reported a nodes table without that row. */
  readonly isRemoved: boolean;
}

/** An instance found in a member's process table: a container's monitor process or a virtual machine's QEMU process. */
export interface RunningInstance {
  readonly pid: number;
  /** `PROJECT_NAME`, or `NAME` in the default project. Neither part can contain `_`. */
  readonly name: string;
  /**
   * The pid of the LXCFS process that provides the container's view of memory and load, or null if that process has
   * exited. Absent for virtual machines and if it could not be determined.
   */
  readonly lxcfs?: number | null;
  readonly isVm?: true;
  /** Set for a container that has no LXCFS mount. */
  readonly lacksLxcfs?: true;
  /** The time since the process started. Absent if it could not be determined. */
  readonly ageMs?: number;
  /** The time from the host's boot to that start. Present with `ageMs`. */
  readonly afterBootMs?: number;
  /** Set if the process was gone by the end of the probe, so that the records may be newer than its end. */
  readonly hasEnded?: true;
}

/**
 * - `serving`: online; `/internal/ready` returns 200.
 * - `waiting`: running but not ready, waiting for other members' versions or for a leader.
 * - `crash-looping`: failing and being restarted.
 * - `stopped`: not running, and no start is scheduled.
 * - `unknown`: the facts are inconclusive.
 */
export type DaemonPhase = 'serving' | 'waiting' | 'crash-looping' | 'stopped' | 'unknown';
