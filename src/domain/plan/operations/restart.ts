/** Message params of the operation `restart`. */
import type { MemberName } from '../../common/ids.ts';
import type { RunningOperation } from '../../observation/maintenance-facts.ts';
import type { StopNote } from '../../maintenance/stop-results.ts';

type Members = readonly MemberName[];

/** The members whose daemon the plan restarts, by the way in which it does so. */
export interface RestartDetails {
  /** Stopped daemons, which are started. */
  readonly started: Members;
  /** Daemons that do not respond or whose database does not. They are killed if they do not exit in time. */
  readonly hung: Members;
  /** Daemons that never became ready, which are killed and started. */
  readonly notReady: Members;
  /** Online daemons, in the order in which they are reloaded. */
  readonly reloaded: Members;
  /** With `--snapd`, the members whose snapd is restarted. The other lists are then empty. */
  readonly snapd: Members;
  /**
   * - `none`: the other members keep the quorum throughout.
   * - `brief`: the cluster has no quorum while a voter restarts.
   * - `already-down`: the cluster database does not respond.
   */
  readonly outage: 'none' | 'brief' | 'already-down';
  /** The number of open `exec` and console sessions on the reloaded members. */
  readonly sessions: number;
  /** The sessions and operations on each of those members that has any. Lockstep 0.6.0 has stored only the number. */
  readonly work?: readonly { readonly member: MemberName; readonly note: StopNote }[];
  /** The operations that may be stuck, and that the approval allows the restart to end. Absent if there are none. */
  readonly ended?: readonly RunningOperation[];
}

export interface RestartTypes {
  readonly options: { readonly snapd?: true };
  readonly details: RestartDetails;
}

export interface RestartRefusals {
  'restart-crash-looping': { readonly members: Members };
  'restart-starting': { readonly members: Members };
  'restart-stopping': { readonly members: Members };
  'restart-unit-unusable': { readonly members: Members };
  'restart-certificate-expired': { readonly members: Members };
  /** Too few voters would be running afterwards. `stopped` are stopped members that the request leaves out. */
  'restart-no-majority': { readonly running: number; readonly needed: number; readonly stopped: Members };
  /** The database responds on no member, so these members must be restarted too. */
  'restart-all-together': { readonly members: Members };
  /** `members` have a rewritten raft configuration. */
  'restart-recovery-unfinished': { readonly members: Members; readonly cluster: string; readonly dead: Members };
  'restart-recovered': { readonly member: MemberName };
  'restart-no-heartbeat': { readonly members: Members };
  'snapd-silent': { readonly member: MemberName };
}
