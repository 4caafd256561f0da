/**
 * The configuration of a cluster: its members, SSH settings and access policy. `src/config` parses and validates it.
 */
import type { ClusterName, MemberName } from '../common/ids.ts';
import type { CHATS } from '../common/person.ts';
import { OPERATIONS } from '../common/operation-names.ts';
import type { Recurrence, Weekday } from '../time/calendar.ts';

export interface Member {
  /** The name as shown by `lxc cluster list`. */
  readonly name: MemberName;
  readonly host: string;
  readonly port: number;
  /** Set if the port is left to the OpenSSH configuration. `port` is then only OpenSSH's default. */
  readonly inheritsPort?: true;
  /** The login name on this member, if it differs from the cluster's. Read it with `findLoginUser`. */
  readonly user?: string;
}

/**
 * What Lockstep's key may do on a member. With `shell`, Lockstep sends its scripts to a root shell. In the other modes,
 * the key can only call `lockstep-member`, which is installed on the member.
 */
export const ACCESS_MODES = ['read-only', 'restricted', 'shell'] as const;
export type AccessMode = (typeof ACCESS_MODES)[number];

/** `node-ssh` is built in. `openssh` runs the system's `ssh` program, which reads the OpenSSH configuration. */
export const SSH_CLIENTS = ['node-ssh', 'openssh'] as const;
export type SshClient = (typeof SSH_CLIENTS)[number];

export interface SshSettings {
  readonly client: SshClient;
  readonly access: AccessMode;
  /** The cluster's login name. Null if every member has its own, or if it is left to the OpenSSH configuration. */
  readonly user: string | null;
  /** Absolute path of a private key, or null if the SSH agent or the OpenSSH configuration provides the key. */
  readonly keyPath: string | null;
  readonly agent: boolean;
  /** Absolute path of the known_hosts file. Unknown or changed host keys are rejected. */
  readonly knownHostsPath: string;
  /** Set if the file is left to the OpenSSH configuration. `knownHostsPath` is then only OpenSSH's default. */
  readonly inheritsKnownHosts?: true;
  /** Absolute path of the OpenSSH configuration, if it replaces the user's and the system's. */
  readonly configPath?: string;
  /** Whether to run scripts through `sudo -n`. Applies only to `shell` access. */
  readonly sudo: boolean;
  /**
   * `[user@]host[:port]` of a jump host, or null. With `openssh`, it may be a comma-separated chain. The host keys are
   * checked against `knownHostsPath` too.
   */
  readonly jump: string | null;
  /** Connection timeout. See also `extendTimeout`. */
  readonly timeoutMs: number;
}

export const DEFAULT_SSH_TIMEOUT_MS = 10_000;

/** Extends the time limit of a read by twice what `ssh.timeout` exceeds its default, for slow hosts and links. */
export function extendTimeout(timeoutMs: number, ssh: Pick<SshSettings, 'timeoutMs'>): number {
  return timeoutMs + 2 * Math.max(0, ssh.timeoutMs - DEFAULT_SSH_TIMEOUT_MS);
}

/** Returns the login name on a member, or null if it is left to the OpenSSH configuration. */
export function findLoginUser(target: {
  readonly member: Pick<Member, 'user'>;
  readonly ssh: Pick<SshSettings, 'user'>;
}): string | null {
  return target.member.user ?? target.ssh.user;
}

export interface Roles {
  /** If absent, everyone may view the cluster in its own channel and at the console. */
  readonly viewers?: readonly string[];
  readonly operators: readonly string[];
  readonly approvers: readonly string[];
}

export interface ApprovalPolicy {
  /** The number of required approvals, at least 1. */
  readonly required: number;
  readonly allowRequester: boolean;
  /** How long a run can wait for approval before it expires. */
  readonly expiresMs: number;
  /** Replaces `expiresMs` for a scheduled run. */
  readonly scheduledExpiresMs?: number;
  /** Whether approvals from the console count. */
  readonly console: boolean;
  /** Principals who may approve alone if they give a reason. */
  readonly breakGlass: readonly string[];
  /** Rules that replace `required` and `allowRequester` for one kind of run. Absent if there are none. */
  readonly operations?: { readonly [Subject in ApprovalSubject]?: ApprovalRule };
}

/** The kinds of runs that can have their own approval rule, named after their commands. */
export const APPROVAL_SUBJECTS = ['recover', 'upgrade', ...OPERATIONS] as const;
type ApprovalSubject = (typeof APPROVAL_SUBJECTS)[number];

export type ApprovalRule = Partial<Pick<ApprovalPolicy, 'required' | 'allowRequester'>>;

export interface UpdateSchedule extends Recurrence {
  /** The options of `update-hosts`, by their names in the command. */
  readonly options: { readonly [name: string]: string | true };
}

export interface ChangeWindow {
  readonly days: readonly Weekday[];
  /** `HH:MM` in `timezone`. If `to` is earlier than `from`, the window spans midnight. */
  readonly from: string;
  readonly to: string;
  readonly timezone: string;
  /** Whether the repair of an outage may start outside the window. */
  readonly exemptRepairs?: boolean;
}

/**
 * Retention of backups on members. The backup of a finished run is removed only if it is outside the newest `keep`
 * backups and older than `olderThanMs`.
 */
export interface BackupPolicy {
  /** The number of newest backups to keep regardless of age, at least 1. */
  readonly keep: number;
  /** Backups younger than this are kept regardless of their number. */
  readonly olderThanMs: number;
}

/** The time limits of `evacuate`, `restore` and `reboot`, in seconds. */
export interface RebootSettings {
  /** How long a host may take to reboot, and how long LXD may then take to come online. */
  readonly returnTimeoutS: number;
  /** The pause after each member's restore. */
  readonly settleS: number;
  /** How long one evacuation or restore may take. */
  readonly evacuationTimeoutS: number;
}

export const DEFAULT_REBOOT_SETTINGS: RebootSettings = { returnTimeoutS: 1200, settleS: 60, evacuationTimeoutS: 3600 };

export interface ClusterConfig {
  readonly name: ClusterName;
  readonly description: string | null;
  readonly members: readonly Member[];
  readonly ssh: SshSettings;
  readonly channels: Readonly<Record<(typeof CHATS)[number], string | null>>;
  readonly roles: Roles;
  /** Whether the "*" principal includes users from other organizations in a shared channel. */
  readonly guests?: boolean;
  /** Chat principals whom alerts and paused runs mention. If absent, the operators are mentioned. */
  readonly notify?: readonly string[];
  readonly approvals: ApprovalPolicy;
  readonly changeWindow: ChangeWindow | null;
  /** The cluster that must run a release, without an outage, before a scheduled upgrade to it starts here. */
  readonly upgradeAfter?: ClusterName;
  readonly updateSchedule?: UpdateSchedule;
  readonly backups: BackupPolicy;
  /** Absent if the defaults apply. */
  readonly reboot?: RebootSettings;
  /** Linked identities: each entry lists all principals of one person. Absent if none are linked. */
  readonly people?: readonly (readonly string[])[];
  /** The members are the simulator's, so that one person may play several in the console. */
  readonly isSimulated?: true;
  /** The monitoring interval, or null for the default. */
  readonly watchEveryMs: number | null;
}
