/** Every kind of step, with its parameters. Both are stored in plans and covered by the approval digest. */
import type { MemberName, RunId } from '../common/ids.ts';
import type { StopScope } from '../maintenance/stop-results.ts';
import type { SiteCheckName } from '../observation/maintenance-facts.ts';
import type { CertificateStepParams } from './operations/certificate-steps.ts';
import type { RemovalStepParams } from './operations/removal-steps.ts';

/**
 * Parameters of the guarded SQL statement, which updates rows in the nodes table only if they still hold the values
 * that the plan saw.
 */
export interface PatchParams {
  readonly target: number;
  readonly schema: number;
  /** `nodes.id` of every row of the nodes table to change. */
  readonly rowIds: readonly number[];
  /** The distinct API extension counts that the rows in `rowIds` currently record, in ascending order. */
  readonly oldCounts: readonly number[];
  /**
   * The SQL statement may raise the recorded API extension count. A patch file only ever raises the row of a dead
   * member.
   */
  readonly mayRaise?: true;
  /** TTL of the SQL statement in seconds, counted from when it is written. At most 900. */
  readonly lifetimeS: number;
  /**
   * Also set `cluster.healing_threshold` to 0, provided that it still has this value in seconds. Used for a patch file
   * that is applied while no member is online.
   */
  readonly healingS?: number;
}

export type StepParams =
  | CertificateStepParams
  /** Hold refreshes of the LXD snap. Planned only for members that have no hold on it yet. */
  | { readonly kind: 'hold-refreshes' }
  /** Release the refresh hold that this run set. */
  | { readonly kind: 'release-hold' }
  /**
   * Hold refreshes of the LXD snap indefinitely, or release the hold, whoever placed it. With `replaces`, the member has
   * a hold that would expire. `also` names MicroCloud snaps that get the same setting.
   */
  | { readonly kind: 'set-hold'; readonly isHeld: boolean; readonly replaces?: true; readonly also?: readonly string[] }
  /**
   * Archive the database directory into the run's backup directory, and verify its size and hash. If `consistent` is
   * false, the daemon may be running and the backup is for diagnosis only.
   */
  | { readonly kind: 'back-up'; readonly run: RunId; readonly consistent: boolean }
  | RemovalStepParams
  /** Stop an online daemon with SIGTERM. Instances keep running. */
  | { readonly kind: 'stop-serving'; readonly waitS: number }
  /**
   * Stop a daemon that is not ready (crash-looping or waiting). With `isLeaderless`, stop any daemon whose database does
   * not respond.
   */
  | { readonly kind: 'stop-not-ready'; readonly isLeaderless?: true }
  /** Run `snap stop lxd`, which shuts down instances. Used only with `--instances stop`. */
  | { readonly kind: 'stop-plain'; readonly waitS: number }
  /**
   * Create `patch.global.sql` with the SQL statement that corrects the nodes table. Fails if the file already exists.
   */
  | { readonly kind: 'write-patch'; readonly run: RunId; readonly patch: PatchParams }
  /** Wait up to `waitS` for LXD to delete the patch file. Deletion does not prove that the patch was applied. */
  | { readonly kind: 'await-patch-consumed'; readonly waitS: number }
  /** Remove this run's unconsumed patch file, identified by its header, and assert that no patch file remains. */
  | { readonly kind: 'remove-patch'; readonly run: RunId }
  /**
   * Run the SQL statements that correct the nodes table against the live database through this online member, each in
   * its own transaction. The recorded API extension counts may go up or down, because each row is set to the count of
   * its own daemon.
   */
  | { readonly kind: 'run-sql'; readonly run: RunId; readonly statements: readonly PatchParams[] }
  /**
   * Abort a snapd change that is stuck because LXD is waiting for other members, then wait up to `waitS` for snapd to
   * restore the previous state. `revision` is the member's eventual target revision.
   */
  | { readonly kind: 'end-change'; readonly revision: string; readonly waitS: number }
  /**
   * Wait up to `waitS` until snapd would accept a change to this revision: no `lxc` session is open, no other change is
   * in progress, and the snap store is reachable. All members are checked before any is changed, because a member that
   * refused would be left on the old version.
   */
  | { readonly kind: 'ask-snapd'; readonly revision: string; readonly waitS: number }
  /**
   * Run `snap refresh --no-wait` to this revision, then wait up to `waitS` for all snapd changes to finish. If a change
   * is already in progress, wait for it first. An existing refresh hold is kept.
   */
  | { readonly kind: 'refresh'; readonly revision: string; readonly waitS: number }
  /** Assert that the revision is installed, snapd is idle, and LXD is not online. */
  | { readonly kind: 'check-refreshed'; readonly revision: string }
  /**
   * Check before an upgrade that the staged snap file is the approved one and that snapd would accept it: no `lxc`
   * session is open and no other change is in progress. Waits up to `waitS` and changes nothing.
   */
  | { readonly kind: 'check-staged'; readonly revision: string; readonly sha256: string; readonly waitS: number }
  /**
   * Save the settings that the upgrade must restore, keep a copy of the current snap file, register the staged file
   * with snapd, and switch to `channel` if it differs. Also block snap store access, so that LXD cannot refresh itself
   * during the upgrade. A timer on the member unblocks it regardless of the outcome.
   */
  | {
      readonly kind: 'prepare-upgrade';
      readonly member: MemberName;
      readonly revision: string;
      readonly channel?: string;
    }
  /**
   * Run `snap install --no-wait` on the staged snap file, then wait up to `waitS` for LXD to respond, whether or not it
   * is ready. The snapd change cannot finish while other members run an older version. With `settles`, wait for snapd
   * to be idle instead, because this LXD is expected to fail until the nodes table is corrected.
   */
  | { readonly kind: 'install-staged'; readonly revision: string; readonly waitS: number; readonly settles?: true }
  /**
   * Check that LXD keeps responding on this member and that as many instances are running as before the new snap was
   * installed.
   */
  | { readonly kind: 'check-upgraded'; readonly revision: string; readonly waitS: number }
  /**
   * Unblock snap store access, restore the snap's cohort and the refresh hold, and remove the staged files. Also
   * restore the channel if the member does not have `revision`. Waits up to `waitS`, because snapd runs one change at a
   * time.
   */
  | { readonly kind: 'tidy-upgrade'; readonly revision: string; readonly waitS: number }
  /** Set Ceph's `noout` flag on those OSDs of the host that do not have it, and record which ones they are. */
  | { readonly kind: 'set-noout'; readonly run: RunId }
  /** Clear `noout` on the OSDs that this run recorded. */
  | { readonly kind: 'unset-noout'; readonly run: RunId }
  /** Wait up to `waitS` until the host's Ceph daemons are up and all placement groups are active and clean. */
  | { readonly kind: 'await-ceph'; readonly waitS: number }
  /** Wait up to `waitS` until these OVN databases on the host have a leader and have applied its log. */
  | { readonly kind: 'await-ovn'; readonly databases: readonly ('northbound' | 'southbound')[]; readonly waitS: number }
  /**
   * Evacuate the member, and stop the instances of `stops` in place. Done when no instance runs there and each moved one
   * runs again, within `waitS`.
   */
  | { readonly kind: 'evacuate'; readonly run: RunId; readonly waitS: number; readonly stops?: StopScope }
  /**
   * Restore the member. Done when its instances are back and those that ran before run again, within `waitS`. With
   * `isInService`, the member is treated as evacuated although it is in service.
   */
  | { readonly kind: 'restore'; readonly run: RunId; readonly waitS: number; readonly isInService?: true }
  /** Check that the staged host updates are those with this `hashPackageList`. A plan of 0.8.0 has no `run`. */
  | { readonly kind: 'verify-updates'; readonly run?: RunId; readonly sha256: string }
  /** Install them while the instances keep running, and wait up to `waitS` for apt. `files` is the run that staged them, if another. */
  | {
      readonly kind: 'install-updates';
      readonly run: RunId;
      readonly files?: RunId;
      readonly sha256: string;
      readonly waitS: number;
    }
  /** Restart the outdated services that no instance notices. With `unlessReboot`, not on a host that needs a reboot. */
  | { readonly kind: 'restart-services'; readonly run: RunId; readonly unlessReboot?: true }
  /** Check that the host accepts a new SSH connection. */
  | { readonly kind: 'check-login' }
  /** Count the updates that are still pending, and remove the staged ones. */
  | { readonly kind: 'tidy-updates'; readonly run?: RunId }
  /** Call the site's own executable of this name, and kill it after `waitS`. */
  | { readonly kind: 'site-check'; readonly run: RunId; readonly name: SiteCheckName; readonly waitS: number }
  /**
   * Reboot the evacuated host once, and wait up to `waitS` for another boot ID. With `bootId`, a host that has rebooted
   * since the plan is not rebooted again.
   */
  | { readonly kind: 'reboot'; readonly run: RunId; readonly bootId?: string; readonly waitS: number }
  /** Wait up to `waitS` after a reboot until LXD is ready with this revision, its storage pools and its networks. */
  | {
      readonly kind: 'await-online';
      /** Wait for the heartbeat only if an evacuation has moved an instance. */
      readonly ifMoved?: true;
      readonly run: RunId;
      readonly revision: string;
      readonly waitS: number;
      /** `revision` is the version of a package. Stored plans have it, and are compared with new ones. */
      readonly isPackage?: true;
    }
  /** Wait up to `waitS` until the member, or else each member in `from`, can forward requests to `peer`. */
  | {
      readonly kind: 'await-peer';
      readonly peer: MemberName;
      readonly waitS: number;
      readonly ifMoved?: true;
      readonly from?: readonly MemberName[];
    }
  /** Wait until `settleS` have passed since the restore, then check that the member's instances still run. */
  | { readonly kind: 'settle'; readonly run: RunId; readonly settleS: number }
  /** Store the addresses, connectivity and ports of the member's running instances. The daemon has `waitS` to answer. */
  | { readonly kind: 'record-instances'; readonly waitS: number }
  /** Wait up to `waitS` until the instances have what was stored. Fails if most of them then lack the same thing. */
  | { readonly kind: 'compare-instances'; readonly waitS: number }
  /**
   * Run `systemctl reload`, which replaces the daemon while instances keep running, and wait up to `waitS` for the old
   * daemon to exit. With `kills`, it need not be online, and gets SIGKILL after that time. With `isLeaderOnly`, any
   * member but the database leader does nothing.
   */
  | {
      readonly kind: 'reload';
      readonly run: RunId;
      readonly waitS: number;
      readonly kills?: true;
      readonly isLeaderOnly?: true;
    }
  /** Copy a file that an earlier step of the run has published on the member `from`, and verify its hash. */
  | {
      readonly kind: 'receive-file';
      readonly run: RunId;
      readonly file: 'certificate' | 'database';
      readonly from: MemberName;
    }
  /** Restart snapd, and wait up to `waitS` for it to respond. */
  | { readonly kind: 'restart-snapd'; readonly run: RunId; readonly waitS: number }
  /** Discard a stopped member's copy of the cluster database, except for its raft term. Requires the run's backup. */
  | { readonly kind: 'reset-database'; readonly run: RunId }
  /** Make a stopped member the only voter of its raft configuration. Requires the run's backup. */
  | { readonly kind: 'rewrite-raft'; readonly run: RunId; readonly lockout?: Lockout }
  /** Archive the rewritten raft log for `receive-file`. */
  | { readonly kind: 'publish-raft-log'; readonly run: RunId }
  /** Replace a stopped member's raft log with the received one. Requires the run's backup. */
  | { readonly kind: 'replace-raft-log'; readonly run: RunId; readonly lockout?: Lockout }
  /** Write a patch file that keeps automatic healing from evacuating these members before their first heartbeat. */
  | { readonly kind: 'defer-healing'; readonly run: RunId; readonly rowIds: readonly number[] }
  /** Run `systemctl start --no-block` on both LXD sockets and the service. */
  | { readonly kind: 'start' }
  /** Wait up to `waitS` for `/internal/ready` to return 200. With `timed`, also report when the API first responded. */
  | { readonly kind: 'await-ready'; readonly waitS: number; readonly timed?: true }
  /**
   * Wait up to `waitS` until every storage pool and network that was available on the member before the upgrade is
   * available again.
   */
  | { readonly kind: 'check-resources'; readonly member: MemberName; readonly waitS: number }
  /**
   * Change `cluster.healing_threshold` from `thresholdS` to 0 through an online member's API. The step is refused if
   * the setting has any other value.
   */
  | { readonly kind: 'healing-off'; readonly thresholdS: number }
  /** Restore `cluster.healing_threshold` from 0 to its original value, `thresholdS`. */
  | { readonly kind: 'healing-back'; readonly thresholdS: number };

export type StepKind = StepParams['kind'];

/** The survivors of a quorum recovery, which lock out every other member. Plans of Lockstep 0.2 have none. */
export interface Lockout {
  /** The source comes first. */
  readonly rowIds: readonly number[];
  /** The fingerprints of their server certificates. */
  readonly certificates: readonly string[];
  /** The schema version, which decides where LXD keeps its trust store. */
  readonly schema: number;
}
