/** The results of the stop gate: why a member may not stop, and what an evacuation would do to each instance. */
import type { MemberName } from '../common/ids.ts';
import type { BootDoubt } from '../diagnosis/shared/next-boot.ts';
import type { BootHazard } from '../finding/kinds/host.ts';
import type { InstanceRef, OvnDatabaseName, RunningOperation } from '../observation/maintenance-facts.ts';

export type StopCheck = 'quorum' | 'operations' | 'instances' | 'ceph' | 'ovn' | 'host';

/** A directed link: the connections that `from` opens to `to`. */
export interface LinkEnds {
  readonly from: MemberName;
  readonly to: MemberName;
}

export type StopBlocker =
  /** The check could not be made. `text` is untrusted member output. */
  | {
      readonly kind: 'unknown';
      readonly check: StopCheck;
      readonly text: string | null;
      /** Set if the instances were read, but these pools that they use or may move to give no answer. */
      readonly silent?: { readonly members: readonly MemberName[]; readonly pools: readonly string[] };
      /** Set if the next kernel has no ZFS module, and it is unknown whether a pool needs it. */
      readonly kernelWithoutZfs?: string;
      /** Set if it is unknown whether the host would come back. */
      readonly bootDoubt?: BootDoubt;
    }
  /** `offline` names the other voters that are not online with a current heartbeat. */
  | {
      readonly kind: 'quorum';
      readonly voters: number;
      readonly remaining: number;
      readonly needed: number;
      readonly offline: readonly string[];
      /** The broken links between the remaining voters. Absent if there are none. */
      readonly links?: readonly LinkEnds[];
    }
  /** The quorum survives, but because of these links, `members` may be unable to reach the leader afterward. */
  | { readonly kind: 'links'; readonly members: readonly MemberName[]; readonly links: readonly LinkEnds[] }
  /** The member is the only voter, as in a cluster of one or two members. Waiting does not change that. */
  | { readonly kind: 'only-voter' }
  /** `overdue` are those that may be stuck. */
  | {
      readonly kind: 'operations';
      readonly operations: readonly RunningOperation[];
      readonly overdue?: readonly { readonly id: string; readonly ageMs: number }[];
    }
  /** An evacuation would stop these ephemeral instances, which deletes them. */
  | { readonly kind: 'ephemeral'; readonly instances: readonly InstanceRef[] }
  /** These instances are frozen, and would run again after a stop or a move. */
  | { readonly kind: 'frozen'; readonly instances: readonly InstanceRef[] }
  /** An evacuation would crash this version of the daemon, because these instances have a disk without a pool. */
  | { readonly kind: 'evacuation-crash'; readonly instances: readonly InstanceRef[] }
  /** These instances have `cluster.evacuate=live-migrate`, which LXD cannot do for them. The evacuation would fail. */
  | { readonly kind: 'not-live'; readonly instances: readonly InstanceRef[] }
  /** These instances have `cluster.evacuate=refresh-migrate`, which Incus cannot do for them. */
  | { readonly kind: 'not-refreshable'; readonly instances: readonly InstanceRef[] }
  /** A move deletes or strands the stored backups of these instances. A restore moves them whatever their settings. */
  | {
      readonly kind: 'has-backups';
      readonly instances: readonly InstanceRef[];
      readonly backups: readonly string[];
      readonly isRestore?: true;
    }
  /** This version of LXD copies these instances and then fails to delete the protected original. */
  | { readonly kind: 'delete-protected'; readonly instances: readonly InstanceRef[]; readonly isRestore?: true }
  /** The daemon would fail to start these instances again, to save their state, or to find their volume on the target. */
  | { readonly kind: 'start-protected' | 'not-stateful' | 'local-volume'; readonly instances: readonly InstanceRef[] }
  /** No member can take these instances, on which this version of Incus fails. */
  | { readonly kind: 'no-target'; readonly instances: readonly InstanceRef[] }
  /** The daemon would not start after a reboot. */
  | { readonly kind: 'disabled-at-boot' }
  | BootHazard
  /** The host would boot this kernel, which has no ZFS module. */
  | { readonly kind: 'zfs-module-missing'; readonly kernel: string; readonly isRunning: boolean }
  /** These pools of the member have failed, so stopping or copying their instances can hang or fail. */
  | { readonly kind: 'pool-failed'; readonly pools: readonly string[] }
  /**
   * The volumes that `target` could receive exceed the free space of its pool. If they could not be measured,
   * `neededBytes` is all that their pools use, or null if that is unknown too.
   */
  | {
      readonly kind: 'no-space';
      readonly pool: string;
      readonly target: MemberName;
      readonly neededBytes: number | null;
      readonly freeBytes: number;
      readonly isMeasured: boolean;
      /** Set if the instances would return to `target`. */
      readonly isRestore?: true;
    }
  /** No evacuation moves or stops these instances, so they would stop with the host. */
  | { readonly kind: 'left-running' | 'misplaced'; readonly instances: readonly InstanceRef[] }
  /**
   * LXD may move instances to these members, which lack a pool or network that they use or, with `isCutOff`, a
   * connection. The evacuation would fail.
   */
  | { readonly kind: 'target-unavailable'; readonly members: readonly MemberName[]; readonly isCutOff?: true }
  /** LXD may move these virtual machines to members that cannot run them. `error` is untrusted output of the first. */
  | {
      readonly kind: 'target-without-vms';
      readonly members: readonly MemberName[];
      readonly instances: readonly InstanceRef[];
      readonly error: string;
    }
  /** This version of LXD rejects every evacuation until these pools and networks of the member have started. */
  | { readonly kind: 'resources-unavailable'; readonly pools: readonly string[]; readonly networks: readonly string[] }
  /** apt has replaced the binary of the running daemon on these members. */
  | { readonly kind: 'half-upgraded'; readonly members: readonly MemberName[] }
  /** `holders` are the programs that block a shutdown. Untrusted member output. */
  | { readonly kind: 'inhibitor'; readonly holders: readonly string[] }
  | { readonly kind: 'ceph-flags'; readonly flags: readonly string[] }
  | { readonly kind: 'ceph-unclean'; readonly clean: number; readonly total: number }
  | { readonly kind: 'ceph'; readonly daemon: 'osd' | 'mon'; readonly text: string }
  | {
      readonly kind: 'ovn';
      readonly database: OvnDatabaseName;
      readonly servers: number;
      readonly remaining: number;
      readonly needed: number;
    };

/** Facts that do not block a stop, but that the approver should know. */
export type StopNote =
  /** `exec` and console sessions, which end, and the tasks for which a run will wait. */
  | { readonly kind: 'sessions' | 'tasks'; readonly operations: readonly RunningOperation[] }
  /** LXD uses Ceph or OVN, but no member runs its daemons, so the gate did not check it. */
  | { readonly kind: 'not-covered'; readonly service: 'ceph' | 'ovn' }
  | { readonly kind: 'noout-set' }
  /** These members could not test their links, so the gate has assumed that they work. */
  | { readonly kind: 'links-untested'; readonly members: readonly MemberName[] }
  /** The remaining quorum depends on these voters, whose disk is full or read-only. */
  | { readonly kind: 'voter-disk'; readonly members: readonly MemberName[] }
  /** The daemon may move instances to these members, which answer heartbeats but could not be probed. */
  | { readonly kind: 'targets-unchecked'; readonly members: readonly string[] }
  /** The daemon may move instances to these members, where the free space of their pool is unknown. */
  | { readonly kind: 'target-pools-unchecked'; readonly members: readonly MemberName[] }
  /** These members have a ZFS pool, and it is unknown whether their next kernel has the module. */
  | { readonly kind: 'zfs-module-unknown'; readonly members: readonly MemberName[] }
  /** These MicroCloud snaps may refresh themselves on some member. */
  | { readonly kind: 'companions-not-held'; readonly snaps: readonly string[] };

/** The instances that an evacuation stops instead of moving them: all, or those on local storage. */
export type StopScope = 'all' | 'local';

export type StopCause = 'policy' | 'force-stop' | 'stateful-stop' | 'device' | 'no-target' | 'requested' | 'local-disk';
type UnknownSubject = 'mode' | 'device' | 'pool' | 'placement';

export type Fate =
  /** Lockstep cannot predict the effect of the thing that has this name. */
  | { readonly kind: 'unknown'; readonly subject: UnknownSubject; readonly name: string; readonly isRunning: boolean }
  | { readonly kind: 'live-migrated' }
  /** Stopped, moved and started, and the same again on restore. */
  | { readonly kind: 'migrated'; readonly copiesDisk: boolean }
  /** Stopped until the restore. `device` is set if `cause` is `device`. */
  | { readonly kind: 'stopped'; readonly cause: StopCause; readonly device: string | null }
  /** It would move live, but no member can take it, so it keeps running on the evacuated member. */
  | { readonly kind: 'left-running' }
  /** An ephemeral instance that is stopped. */
  | { readonly kind: 'deleted' }
  /** The remaining fates are those of an instance that is not running. */
  | { readonly kind: 'moved'; readonly isStarted: boolean }
  | { readonly kind: 'unaffected' };

export interface InstanceFate extends InstanceRef {
  readonly fate: Fate;
}

/** The numbers behind the quorum check. */
export interface QuorumMargin {
  readonly voters: number;
  /** The voters other than the member that are online with a current heartbeat, and connected to each other. */
  readonly remaining: number;
  readonly needed: number;
  readonly isVoter: boolean;
}

export interface StopAssessment {
  readonly member: MemberName;
  /** Empty if the member may stop. */
  readonly blockers: readonly StopBlocker[];
  readonly notes: readonly StopNote[];
  /** Null if unknown. */
  readonly quorum: QuorumMargin | null;
  /** Null if unknown, and in scope `daemon`, where instances keep running. */
  readonly fates: readonly InstanceFate[] | null;
}
