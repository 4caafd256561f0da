/** The shell commands that Lockstep can print for a person to run. `src/text/shell-commands.ts` has their lines. */
import type { MemberName } from '../common/ids.ts';
import type { CephFlag } from '../cluster/ceph-checks.ts';
import type { Fence } from '../cluster/fence.ts';
import type { ThinPoolName } from '../finding/shared-params.ts';

/** Read-only commands that show a problem which only a person can fix. */
export type Inspection =
  | 'disk'
  | 'file-system'
  | 'clock'
  | 'addresses'
  | 'firewall'
  | 'listeners'
  | 'snap-changes'
  | 'log'
  | 'unit'
  | 'processes'
  | 'blocked-processes'
  | 'memory'
  | 'storage'
  | 'networks'
  | 'certificate'
  | 'trust-store'
  | 'raft-members'
  | 'warnings'
  | 'kernel-log'
  | 'kernel-modules'
  | 'zfs'
  | 'zfs-volumes'
  | 'ceph'
  | 'lvm'
  | 'linstor'
  | 'ovn';

/** A command of ZFS's or LVM's tools. */
export type StorageToolCommand =
  | { readonly of: 'show-zpool'; readonly zpool: string; readonly listsFiles?: true }
  | { readonly of: 'clear-zpool' | 'scrub-zpool'; readonly zpool: string }
  | { readonly of: 'show-volume-group'; readonly group: string }
  | ({ readonly of: 'extend-thin-data' } & ThinPoolName)
  | ({ readonly of: 'extend-thin-metadata'; readonly mebibytes: number } & ThinPoolName);

export type StorageCommand =
  | StorageToolCommand
  /** For a host that lacks the tools, as with the snap. */
  | { readonly of: 'with-daemon-tools'; readonly command: StorageToolCommand }
  | { readonly of: 'resize-loop-pool'; readonly pool: string; readonly member: MemberName; readonly mebibytes: number }
  /** `name` is the container's name in the process table. */
  | { readonly of: 'detach-volume'; readonly pool: string; readonly name: string }
  | { readonly of: 'force-restart-instance'; readonly name: string }
  /** `require-kernel` fails unless that kernel is installed. */
  | { readonly of: 'build-modules' | 'reconfigure-kernel' | 'require-kernel'; readonly kernel: string }
  /** It asks for a confirmation. */
  | { readonly of: 'remove-kernel'; readonly kernel: string; readonly mayBeRunning?: true }
  /** It also removes the `added` packages, and then asks for a confirmation. */
  | {
      readonly of: 'downgrade-packages';
      readonly versions: readonly { readonly name: string; readonly version: string }[];
      readonly added?: readonly string[];
    }
  | { readonly of: 'hold-packages'; readonly packages: readonly string[] }
  | { readonly of: 'reboot-host' }
  /** These two are not for the daemon's own packages. */
  | { readonly of: 'configure-pending' }
  | { readonly of: 'reinstall-packages'; readonly packages: readonly string[] };

/** An instance's volume on one member. `isDirectory`: its files can be read and moved without the driver's tools. */
export interface VolumeTarget {
  /** Its row in `storage_volumes`. */
  readonly id: number;
  /** The instance's name in the process table. */
  readonly name: string;
  readonly member: string;
  readonly pool: string;
  readonly folder: 'containers' | 'virtual-machines';
  readonly isDirectory: boolean;
}

export type DiskCommand = VolumeTarget &
  (
    | { readonly of: 'show-disk' | 'adopt-disk' }
    /** Takes the volume from the instance, in favor of the volume `keptId`. `isEmpty`: only if it still has no data. */
    | { readonly of: 'set-disk-aside'; readonly keptId: number; readonly recordedOn: string; readonly isEmpty: boolean }
  );

export type ShellCommand =
  | DiskCommand
  | StorageCommand
  | { readonly of: 'inspect'; readonly what: Inspection }
  /** `isReset`: the unit has failed, and systemd will not start it until its failure count is reset. */
  | { readonly of: 'start'; readonly isReset: boolean }
  /** `kill` replaces a daemon that is not ready, which would defer a reload. `stop` is only for such a daemon too. */
  | { readonly of: 'reload' | 'kill' | 'stop' }
  | { readonly of: 'enable-sockets' | 'enable-snap' | 'rewrite-units' | 'start-shutdown-unit' }
  | { readonly of: 'hold-refreshes' | 'unblock-store' | 'stop-activation' | 'restart-snapd' }
  | { readonly of: 'release-hold' | 'release-system-hold' | 'restore-cohort' | 'refresh-snapd' | 'use-host-zfs' }
  /** Applies from the daemon's next start. */
  | { readonly of: 'debug'; readonly isOn: boolean }
  | { readonly of: 'hold-snaps'; readonly snaps: readonly string[] }
  | { readonly of: 'install-base'; readonly base: string }
  | { readonly of: 'install-packages'; readonly packages: readonly string[] }
  | { readonly of: 'set-healing'; readonly thresholdS: number }
  | { readonly of: 'mute-ceph-check'; readonly code: string }
  | { readonly of: 'unset-ceph-flag'; readonly flag: CephFlag }
  | { readonly of: 'unset-noout'; readonly osds: readonly number[] }
  | { readonly of: 'dump' | 'back-up-database' | 'defer-healing' | 'remove-lock' }
  /** Goes back to the local database from before its last migration. */
  | { readonly of: 'restore-local-database' }
  /** `join` and `import-instances` ask questions. */
  | { readonly of: 'purge' | 'join' | 'import-instances' | 'configure-packages' | 'release-apt' }
  | ({ readonly of: 'apt-install' } & AptInstall)
  | { readonly of: 'remount' | 'install-snap'; readonly revision: string }
  | { readonly of: 'abort-change' | 'show-change'; readonly change: string }
  | { readonly of: 'switch-channel'; readonly channel: string }
  | { readonly of: 'refresh'; readonly revision: string; readonly isDevmode: boolean }
  | { readonly of: 'sql'; readonly statement: CountUpdateParams }
  /** `fence` stops and disables LXD, and shuts down its instances. */
  | Fence
  | { readonly of: 'restore-backup' | 'remove-transfers'; readonly run: string }
  | { readonly of: 'resume'; readonly pid: number }
  | { readonly of: 'copy-certificate'; readonly from: HostAddress; readonly to: HostAddress }
  | { readonly of: 'restore' | 'create-token' | 'force-remove'; readonly member: MemberName }
  | { readonly of: 'remove-from-microcloud' | 'remove-from-microceph'; readonly member: string }
  | { readonly of: 'remove-from-ceph' | 'remove-chassis'; readonly member: string }
  /** `name` is the instance's name in the process table. `isShared`: another member may use its volumes too. */
  | {
      readonly of: 'kill-instance';
      readonly name: string;
      readonly pid: number;
      readonly isVm: boolean;
      readonly isShared: boolean;
    }
  | { readonly of: 'link-instance'; readonly name: string; readonly isVm: boolean }
  | { readonly of: 'release-volumes'; readonly names: readonly string[]; readonly isShared: boolean }
  | { readonly of: 'start-instance' | 'restart-instance' | 'show-instance-log'; readonly name: string }
  | { readonly of: 'record-stopped' | 'record-running'; readonly name: string }
  /** For a package, whose LXCFS is a service of its own. */
  | { readonly of: 'start-lxcfs' }
  | { readonly of: 'delete-pending-row' | 'mark-evacuated'; readonly id: number }
  /** Runs the commands until one fails, but none after `deadlineS`, in Unix seconds. */
  | { readonly of: 'expiring'; readonly deadlineS: number; readonly commands: readonly ShellCommand[] }
  | { readonly of: 'await-ready' | 'remove-patch' | 'discard-database' | 'back-up-certificate' }
  /** With `retryS`, it waits that long for the daemon to become ready, and otherwise writes the file again. */
  | { readonly of: 'write-patch'; readonly patch: PatchFileParams; readonly retryS: number | null }
  /** Asks the daemon to restart, and kills it after `waitS`. */
  | { readonly of: 'end-daemon'; readonly waitS: number }
  | ({ readonly of: 'new-certificate' } & NewCertificate)
  /** Both run in the directory of clusters.yaml, with the operator's own SSH login to `host`. */
  | { readonly of: 'update-program' }
  | { readonly of: 'update-members'; readonly cluster: string }
  | { readonly of: 'set-up-member'; readonly cluster: string; readonly host: HostAddress };

/** An SSH destination as the configuration has it. */
export interface HostAddress {
  readonly host: string;
  readonly port: number;
}

export interface MemberCommand {
  /** Where to run the command. Null means on a machine from which the operator can log in to the members. */
  readonly member: MemberName | null;
  readonly run: ShellCommand;
}

/** One part of a repair by hand. */
export interface ManualStep {
  /** One sentence, without commands and without a final period. */
  readonly text: string;
  /** In the order in which to run them. */
  readonly commands: readonly MemberCommand[];
}

/** An SQL update of the recorded API extension counts: the new count, the affected rows and their old counts. */
export interface CountUpdateParams {
  readonly target: number;
  readonly schema: number;
  readonly rowIds: readonly number[];
  readonly oldCounts: readonly number[];
}

/** `healingS` is the healing threshold that the patch sets to 0. */
export type PatchFileParams = CountUpdateParams & { readonly healingS?: number };

export interface NewCertificate {
  readonly isSupplied: boolean;
  /** The API installs the pair on all members. Otherwise, it replaces only this member's files. */
  readonly usesApi: boolean;
  /** How long it takes until a certificate that is created here is valid by every member's clock. */
  readonly waitS: number;
}

export interface AptInstall {
  readonly version: string | null;
  /** Absent or empty if the member program did not report them. */
  readonly packages?: readonly string[] | undefined;
}
