/**
 * The state of a simulated cluster, as plain values that can be saved as JSON. The other files in this folder modify
 * it. Times are ms since the epoch on the simulation's clock, without any member's clock offset.
 */
import type { HasPackaging } from '../../domain/observation/packaging.ts';
import type { SqlDatabase } from './sql.ts';

/** One build of the LXD snap, or one version of a package. */
export interface Build {
  readonly revision: string;
  /** The version string that `snap list` prints. */
  readonly version: string;
  /** The LXD release whose messages and API extensions the build has. */
  readonly release: string;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number;
  /**
   * Whether the build has LXD's version skew fix (canonical/lxd#15314, #15436): the daemon waits whether it is newer or
   * older than other members, and handles signals while it waits.
   */
  readonly hasFix: boolean;
  /** Set for a broken release: the error with which every start fails. */
  failure?: string;
}

export type DaemonSignal = 'TERM' | 'PWR';

/**
 * `starting`: has not found a leader yet.
 * `checking`: holds the startup transaction.
 * `waiting`: is newer than other members or, in a build with `hasFix`, older than them.
 * `aligned`: has passed the startup check and is becoming ready.
 * `serving`: is online.
 * `stopping`: is shutting down.
 */
type DaemonPhase = 'starting' | 'checking' | 'waiting' | 'aligned' | 'serving' | 'stopping';

export interface Daemon {
  pid: number;
  readonly revision: string;
  readonly startedAt: number;
  phase: DaemonPhase;
  /** Whether the daemon answers on its Unix socket. The dqlite node comes up at the same time. */
  listening: boolean;
  dqliteUp: boolean;
  attempts: number;
  /** Deferred signals. A daemon without LXD's version skew fix (`hasFix`) handles signals only once it is ready. */
  queued: DaemonSignal[];
  /** Set by SIGSTOP. The daemon's events are postponed until SIGCONT. */
  frozen?: boolean;
  /** The cluster certificate that the daemon has loaded. */
  certificate?: LoadedCertificate;
  /** It accepts another member's cluster certificate after its expiry. */
  ignoresExpiry?: boolean;
  /** The end of its raft log, once the dqlite node is up. */
  log?: LogHead;
  /** When its healing task last ran. */
  healedAt?: number;
  /** It has switched to a leader from before its forced recovery. Its own log stays as it is, and is no longer used. */
  usesOldLeader?: true;
  /** Until then, its requests wait on a database connection whose leader has vanished. */
  stalledUntil?: number;
  /** It is `stopping`, but waits for its operations until the deadline. Meanwhile it answers only requests that read. */
  drain?: { readonly signal: DaemonSignal; readonly deadline: number };
}

export interface LoadedCertificate {
  readonly fingerprint: string;
  readonly notAfter: number;
}

export interface RaftRow {
  readonly id: number;
  readonly address: string;
  /** `VOTER`, `STAND_BY` or `SPARE`. */
  readonly role: number;
  readonly name: string;
}

/** The last entry of a raft log, and the raft configuration at that point. */
export interface LogHead {
  readonly term: number;
  readonly index: number;
  /** Unique in the whole simulation. After a forced recovery, two different entries can have the same term and index. */
  readonly id: number;
  readonly configuration: readonly RaftRow[];
  /** The `id` of the last entry that a forced recovery has appended. */
  readonly recovery?: number | undefined;
}

export interface RaftLog extends LogHead {
  readonly database: SqlDatabase;
}

/** A raft leader with its database. */
export interface RaftGroup {
  leader: string | null;
  /** The members whose daemons use this leader, including the leader itself. */
  connected: readonly string[];
  term: number;
  log: RaftLog;
  /** The current database. Changes to it are appended to the log when the simulation next advances. */
  database: SqlDatabase;
}

export interface StopJob {
  readonly reason: 'host shutdown' | 'snap refresh' | 'stop';
  /** When the snap's stop script, or systemd, stops waiting and kills the daemon. */
  deadline: number;
  startAfter: boolean;
}

interface Unit {
  active: 'inactive' | 'activating' | 'active' | 'deactivating' | 'failed';
  sub: string;
  result: string;
  restarts: number;
  mainPid: number;
  stop: StopJob | null;
  changedAt: number;
}

interface SocketUnit {
  active: boolean;
  enabled: boolean;
  /** Whether the socket file exists. It can remain after the unit has stopped. */
  file: boolean;
}

export interface Instance {
  readonly name: string;
  pid: number | null;
  readonly kind: 'container' | 'virtual-machine';
  /**
   * Whether LXD starts the instance when it becomes ready, because of `boot.autostart` or because it was running
   * before.
   */
  autostart: boolean;
  /**
   * The PID of the LXCFS that gives a running container its view of memory and load. Null if that process was killed
   * while the container ran.
   */
  lxcfs?: number | null;
  readonly ephemeral?: true;
  /** The instance still runs here, although its record has moved to another member. */
  readonly isStray?: true;
  /** LXD's settings, such as `cluster.evacuate`. `volatile.last_state.power` is stored only for a stopped instance. */
  config?: Readonly<Record<string, string>>;
  devices?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** An injected fault: this many attempts to move the instance will fail. */
  failedMoves?: number;
  /** An injected fault of this guest alone. */
  lacks?: InstanceLack;
}

export type InstanceLack = 'address' | 'connectivity' | 'ports';

/** A user's request about an instance. `exec` is a session, which stays open for the duration. */
export type UserRequest = { readonly instance: string; readonly durationMs: number } & (
  | { readonly kind: 'create'; readonly target: string; readonly pool: string }
  | { readonly kind: 'move'; readonly target: string }
  | { readonly kind: 'start' | 'stop' | 'restart' | 'snapshot' | 'delete' | 'exec' }
);

/** An LXD operation that evacuates or restores a member, or acts on an instance. */
export interface MemberOperation {
  readonly id: string;
  readonly action: 'evacuate' | 'restore' | UserRequest['kind'];
  /** Overrides the instances' `cluster.evacuate`. */
  readonly mode?: string | undefined;
  readonly member: string;
  /** Identifies the daemon that runs the operation. */
  readonly daemonStartedAt: number;
  readonly createdAt: number;
  endedAt: number | null;
  error: string | null;
  /** The names of the instances that it has not handled yet. */
  readonly pending: string[];
  /** What is left to do of a user's request. */
  request?: UserRequest;
  /** Its row could not be deleted, and stays until the daemon restarts. */
  keepsRow?: true;
}

export type ChangeStep =
  | { readonly kind: 'stop' }
  /**
   * The snapd task that deactivates the current revision. It fails if a client session is open, and LXD is already
   * stopped at that point.
   */
  | { readonly kind: 'unlink'; readonly ignoreRunning: boolean }
  /** Stands for snapd's work between stop and start: copying data and writing profiles. */
  | { readonly kind: 'copy' }
  /** `cohort` is whether the snap is in a cohort afterwards. If it is omitted, cohort membership is unchanged. */
  | { readonly kind: 'link'; readonly revision: string; readonly cohort?: boolean | undefined }
  | { readonly kind: 'start' }
  | { readonly kind: 'activate' }
  | { readonly kind: 'reload' }
  /** A step that never finishes unless the change is aborted. */
  | { readonly kind: 'stuck' };

export interface Change {
  readonly id: string;
  readonly kind: string;
  readonly summary: string;
  /** `Abort` means that an abort was requested and the current step is still running. */
  status: 'Doing' | 'Abort' | 'Done' | 'Undone' | 'Error';
  readonly spawn: number;
  ready: number | null;
  steps: readonly ChangeStep[];
  step: number;
  /** The snap revision that was current before this change. `cohortBefore` is the cohort membership at that time. */
  before: string | null;
  cohortBefore?: boolean;
  /** The error message of the task that failed. */
  problem?: string;
  /** Whether the change failed or was aborted, so that its remaining steps undo it. */
  undoing: boolean;
  /** Whether the current step has started. */
  begun: boolean;
  begunAt?: number;
}

/** An open client session. snapd counts the snap's `lxc` and `lxd` commands as running apps. */
export interface Session {
  readonly pid: number;
  readonly app: 'lxc' | 'lxd';
}

/** An active systemd timer unit. */
interface Timer {
  readonly unit: string;
  /** When the timer fires. */
  readonly at: number;
  readonly argv: readonly string[];
}

/** The state of a host outside LXD that is relevant to an upgrade. */
interface HostState {
  /** The options set with `snap set system …`. */
  settings: Record<string, string>;
  /** The revisions whose assertions were added with `snap ack`. */
  acknowledged: string[];
  sessions: Session[];
  timers: Timer[];
  /** Absent until snapd is first restarted. */
  snapdPid?: number;
  /** The active units that `systemd-run` has started. */
  transientUnits?: readonly string[];
}

/** What a bad kernel or package breaks on a host that has booted with it. */
export type Harm = 'containers' | 'pool' | 'network' | InstanceLack;

/** The newest version of a package on the mirror. */
export interface PackageOffer {
  readonly name: string;
  readonly version: string;
  readonly isSecurity: boolean;
  /** The source package, if it has another name. */
  readonly source?: string;
  /** Another package, whose offered version this one depends on. */
  readonly needs?: string;
  /** A configuration file that both this version and the administrator have changed. */
  readonly changedFile?: string;
  readonly harm?: Harm;
}

interface InstalledPackage {
  version: string;
  /** The source package, if it has another name. */
  readonly source?: string;
  /** The running service that has loaded its library. */
  readonly service?: string;
  isHeld?: true;
  isUnfinished?: true;
  readonly harm?: Harm | undefined;
}

interface Kernel {
  readonly version: string;
  readonly installedAt: number;
  hasInitrd: boolean;
  hasZfs: boolean;
}

/** The host's packages, other than the product's. */
export interface HostPackages {
  /** The ID in /etc/os-release. */
  system: string;
  readonly installed: Record<string, InstalledPackage>;
  offers: readonly PackageOffer[];
  /** Oldest first. */
  kernels: Kernel[];
  /** The size of /boot, if it is a file system of its own. Each kernel takes `KERNEL_BYTES` there. */
  bootBytes?: number;
  runningKernel: string;
  /** The boot loader's default, if that is not the newest kernel. */
  defaultKernel?: string;
  /** `/boot` has no kernel, as on a host that boots from the network. */
  hasEmptyBoot?: true;
  /** The harm of the kernel and the packages with which the host has booted. */
  harm?: Harm | undefined;
  /** The services that still run a replaced library. */
  outdatedServices: readonly string[];
  isInstalling: boolean;
  /** apt's output if the last installation has failed, or `interrupted`. */
  error: string | null;
}

/** All but `locked` concern a new kernel. With `no-initrd` and `no-zfs`, its installation succeeds. */
export type AptFault = 'locked' | 'boot-full' | 'dkms' | 'no-initrd' | 'no-zfs';

export interface JournalEntry {
  readonly at: number;
  readonly unit: string;
  readonly identifier: string;
  readonly pid: number;
  readonly message: string;
}

/** `large` loses only packets of full size, so a connection opens and then stalls. */
type LinkFault = 'drop' | 'reject' | 'large';

/** The faults that a scenario can inject on a member. */
interface InjectedFaults {
  /** The member is cut off from the other members and from Lockstep. Connections are accepted but never answered. */
  partitioned: boolean;
  sudoRefused: boolean;
  /** The member's host key differs from the one in known_hosts. */
  hostKeyChanged: boolean;
  /** The delay before each SSH command starts, in ms. */
  delayMs: number;
  /** The member's clock minus the simulation's clock, in ms. */
  clockOffsetMs: number;
  freeBytes: number;
  /** How the snap store and the mirror respond to this member. `hangs` simulates a network that drops packets. */
  store: 'answers' | 'refuses' | 'hangs';
  /** If false, systemd does not restart a failed daemon. */
  restartOnFailure: boolean;
  /** A firewall drops the member's cluster traffic. SSH still works. */
  firewalled?: boolean;
  /** The connections that this member opens to the cluster ports of these members fail. */
  cuts?: Readonly<Record<string, LinkFault>>;
  /** The cluster address is no longer assigned to an interface. SSH uses another address and still works. */
  addressLost?: boolean;
  /** The source directory of the storage pool is missing. LXD notices this only when it starts. */
  poolMissing?: boolean;
  /** A faulty stop script shuts the instances down whenever the daemon is told to exit. They start again with it. */
  stopEndsInstances?: boolean;
  /** Every instance that runs on this host lacks this. */
  instancesLack?: InstanceLack;
  /** The host stays off after a reboot. */
  failsToBoot?: boolean;
  /** Strikes the next installation of packages, and only that one. */
  nextApt?: AptFault;
  /**
   * Decides a race after a forced recovery. If the old majority returns and is still trusted, this member's LXD switches
   * to its leader and serves the old database. Otherwise it keeps its own.
   */
  yieldsToOldLeader?: boolean;
}

export interface SimulatedMember extends HasPackaging {
  /** As from LXD 6.9 on, a failed evacuation does not reset the member's state. */
  staysEvacuated?: true;
  readonly name: string;
  readonly address: string;
  revision: string;
  /** All installed snap revisions. */
  installed: string[];
  tracking: string;
  held: boolean;
  cohort: boolean;
  changes: Change[];
  /** The PID of the daemon that the snap's activation service is waiting for. */
  activatingPid: number | null;
  unit: Unit;
  socket: SocketUnit;
  userSocket: SocketUnit;
  /** The packaging's `bootUnit` is disabled. */
  isActivationDisabled?: boolean;
  maskedUnits?: readonly string[];
  isShutdownUnitActive?: boolean;
  /** The term of the last leader that sent the member its log. */
  replicatedTerm?: number;
  daemon: Daemon | null;
  /** The PID of the newest LXCFS, which is the one in the PID file. */
  lxcfsPid: number | null;
  instances: Instance[];
  journal: JournalEntry[];
  /**
   * The side effects that this member has suffered, such as `instances-stopped …`, `lxcfs-died …` and `daemon-killed`.
   */
  impact: { readonly at: number; readonly event: string }[];
  local: SqlDatabase;
  faults: InjectedFaults;
  lastOutOfDateAt: number;
  host: HostState;
  /** Read it with `getPackages`. */
  packages?: HostPackages;
  /** Absent while the host runs normally. `lost` is a power loss, after which connections to the host time out. */
  power?: 'reboot-requested' | 'stopping' | 'off' | 'lost';
  /** How often the host has been rebooted. */
  boots?: number;
  /** When it was last rebooted. */
  bootedAt?: number;
  poweredOffAt?: number;
}

export type SimulationEvent =
  | { readonly kind: 'listen'; readonly member: string; readonly pid: number }
  | { readonly kind: 'connect'; readonly member: string; readonly pid: number }
  | { readonly kind: 'commit'; readonly member: string; readonly pid: number }
  | { readonly kind: 'ready'; readonly member: string; readonly pid: number }
  | { readonly kind: 'drain'; readonly member: string; readonly pid: number }
  | { readonly kind: 'exit'; readonly member: string; readonly pid: number; readonly code: number }
  | { readonly kind: 'restart'; readonly member: string }
  | { readonly kind: 'stop-deadline'; readonly member: string; readonly deadline: number }
  | { readonly kind: 'change'; readonly member: string; readonly id: string }
  | { readonly kind: 'auto-refresh'; readonly member: string }
  | { readonly kind: 'timer'; readonly member: string; readonly unit: string }
  | { readonly kind: 'operation'; readonly id: string }
  | { readonly kind: 'power'; readonly member: string }
  | { readonly kind: 'apt'; readonly member: string }
  | { readonly kind: 'elect' }
  | { readonly kind: 'heartbeat' };

/** The cluster is itself the first raft group, which keeps its last database while it has no leader. */
export interface SimulatedCluster extends RaftGroup, HasPackaging {
  now: number;
  /** The state of the pseudo-random generator. The same seed gives the same history. */
  random: number;
  readonly builds: readonly Build[];
  /** The revision in the snap channel that the members track. Null means the same revision as is installed. */
  channelHead: string | null;
  /** The revision in each snap channel other than the tracked one. */
  channels?: Readonly<Record<string, string>>;
  /** The newest forced recovery whose log has had a leader. The members' lists of instances are that database's. */
  recovery?: number;
  /** The groups of any further leaders. */
  splits: readonly RaftGroup[];
  /** The open write transaction, if any. There can be only one at a time. */
  transaction: { readonly member: string; readonly pid: number; readonly outcome: StartupOutcome } | null;
  agenda: { readonly at: number; readonly order: number; readonly what: SimulationEvent }[];
  order: number;
  nextPid: number;
  readonly members: SimulatedMember[];
  operations?: readonly MemberOperation[];
}

/** The outcome of the startup check. `database` is the state that a commit would make permanent. */
export type StartupOutcome =
  | { readonly kind: 'aligned'; readonly database: SqlDatabase }
  | { readonly kind: 'wait'; readonly database: SqlDatabase }
  /** The transaction is rolled back and the daemon exits with code 1. */
  | { readonly kind: 'fatal'; readonly cause: string };
