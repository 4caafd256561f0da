/** The steps of a plan, as they are stored and approved: a verb with its values, on one member. */
import type { MemberName, RunId } from '../common/ids.ts';

/** `read` may be repeated freely; `idempotent` may be repeated after a look; `once` only when verify is conclusive that it did not happen. */
export type StepEffect = 'read' | 'idempotent' | 'once';

/** The guarded statement's values (recovery rules, "The guarded statement"). */
export interface PatchParams {
  readonly target: number;
  readonly schema: number;
  /** `nodes.id` of every row to change. */
  readonly rowIds: readonly number[];
  /** Every count that those rows hold now, ascending. */
  readonly oldCounts: readonly number[];
  /** The counts may go up: only a dead member's row is ever raised by a file. */
  readonly mayRaise?: true;
  /** Life of the statement in s from the moment it is written, at most 900. */
  readonly lifetimeS: number;
  /** Also set `cluster.healing_threshold` to 0, only while it is this many s; for a file that is taken where nobody serves. */
  readonly healingS?: number;
}

export type StepCall =
  /** Hold refreshes of the snap. Only planned where no hold was there before. */
  | { readonly kind: 'hold-refreshes' }
  /** Release the hold that this run set. */
  | { readonly kind: 'release-hold' }
  /** Pack the database directory into the run's own folder, verify size and hash. `consistent` false: the daemon may be running, the copy is evidence only. */
  | { readonly kind: 'back-up'; readonly run: RunId; readonly consistent: boolean }
  /** P1: end a serving daemon with SIGTERM, instances stay. */
  | { readonly kind: 'stop-serving'; readonly waitS: number }
  /** P2: end a daemon that is not ready (crash loop, waiting). */
  | { readonly kind: 'stop-not-ready' }
  /** `snap stop lxd`: instances are shut down. Only with `--instances stop`. */
  | { readonly kind: 'stop-plain'; readonly waitS: number }
  /** Create `patch.global.sql` with the guarded statement; an existing file is a failure. */
  | { readonly kind: 'write-patch'; readonly run: RunId; readonly patch: PatchParams }
  /** Wait until the patch file is gone, at most `waitS`. Gone is not applied. */
  | { readonly kind: 'await-patch-consumed'; readonly waitS: number }
  /** Remove our own unconsumed patch (recognised by the run's mark) and assert that none is left. */
  | { readonly kind: 'remove-patch'; readonly run: RunId }
  /**
   * The guarded statements through this serving member's live database, each a transaction of its own. Their counts may go up as
   * well as down: each row gets what its own daemon has.
   */
  | { readonly kind: 'run-sql'; readonly run: RunId; readonly statements: readonly PatchParams[] }
  /**
   * End snapd's change that waits for an LXD which itself waits for others, and wait until snapd has put back what was there before, at
   * most `waitS`. `revision` is what the member is to have in the end.
   */
  | { readonly kind: 'end-change'; readonly revision: string; readonly waitS: number }
  /**
   * Wait until snapd would take a change to this revision, at most `waitS`: nobody has an `lxc` session open, no other change is under
   * way, the store answers. Asked of all before the first is changed, since one that refuses would be left behind.
   */
  | { readonly kind: 'ask-snapd'; readonly revision: string; readonly waitS: number }
  /**
   * `snap refresh --no-wait` to this revision, then wait until snapd has ended every change, at most `waitS`. A change that is under
   * way is waited for first. A hold that is there stays.
   */
  | { readonly kind: 'refresh'; readonly revision: string; readonly waitS: number }
  /** That revision is installed, snapd is at rest, and LXD does not serve; fails otherwise. */
  | { readonly kind: 'check-refreshed'; readonly revision: string }
  /**
   * Look again before an upgrade: the staged file is the one that was approved, and snapd would take it, as nobody has an `lxc` session open
   * and no other change is under way. Waits at most `waitS`; changes nothing.
   */
  | { readonly kind: 'check-staged'; readonly revision: string; readonly sha256: string; readonly waitS: number }
  /**
   * Note what the upgrade has to put back, keep the present snap's file, make the staged one known, follow `channel` where it is another
   * one, and close the store, so that LXD does not refresh itself meanwhile. A timer on the member opens it again in any case.
   */
  | {
      readonly kind: 'prepare-upgrade';
      readonly member: MemberName;
      readonly revision: string;
      readonly channel?: string;
    }
  /**
   * `snap install --no-wait` of the staged file, then wait until LXD answers, ready or not, at most `waitS`: while others are lower the
   * change can't end. `settles`: until snapd is at rest, for an LXD that is to fail until its rows are corrected.
   */
  | { readonly kind: 'install-staged'; readonly revision: string; readonly waitS: number; readonly settles?: true }
  /** That LXD goes on answering on this member, and that as many instances run as before it was installed. */
  | { readonly kind: 'check-upgraded'; readonly revision: string; readonly waitS: number }
  /**
   * Open the store, put cohort and hold back as they were, and the channel too where the member does not have `revision`; remove the
   * staged files. At most `waitS`, as snapd makes one change at a time.
   */
  | { readonly kind: 'tidy-upgrade'; readonly revision: string; readonly waitS: number }
  /** systemctl start --no-block of both sockets and the service. */
  | { readonly kind: 'start' }
  /** Wait until `/internal/ready` says 200, at most `waitS`. `timed`: also report when the API first answered. */
  | { readonly kind: 'await-ready'; readonly waitS: number; readonly timed?: true }
  /** Wait until every storage pool and network that was available on the member before the upgrade is so again, at most `waitS`. */
  | { readonly kind: 'check-resources'; readonly member: MemberName; readonly waitS: number }
  /** Through a serving member's API: `cluster.healing_threshold` from `thresholdS` to 0. Another value than these two is a refusal. */
  | { readonly kind: 'healing-off'; readonly thresholdS: number }
  /** And from 0 to `thresholdS` again, exactly what it was. */
  | { readonly kind: 'healing-back'; readonly thresholdS: number };

export type StepKind = StepCall['kind'];

export interface PlanStep {
  /** `1-back-up`, `2-write-patch`: the stage's number and the kind. The pair (id, member) is unique in a plan. */
  readonly id: string;
  readonly member: MemberName;
  readonly call: StepCall;
  readonly effect: StepEffect;
  /** Upper bound for the whole step in ms, as the member's own `timeout` and as the exec's. */
  readonly timeoutMs: number;
}

export interface PlanStage {
  /** Only in plans from before it was made of the steps. */
  readonly title?: string;
  readonly steps: readonly PlanStep[];
  /** Set for what may be done only once the end was verified; the verification then goes on and asks for this too. */
  readonly after?: 'verify';
}
