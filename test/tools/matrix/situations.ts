/**
 * The recoveries and upgrades during which Lockstep is killed. There is one situation for each way in which a strategy
 * changes members.
 */
import type { Strategy } from '../../../src/domain/common/strategy-names.ts';

export interface MatrixSituation {
  readonly name: string;
  readonly strategy: Strategy;
  /** The type of the step that makes the strategy's main change. */
  readonly changingStep: string;
  /** The scenario name in both the simulator and the lab. The lab builds `upgrade-due` from its two real LXD builds. */
  readonly scenario: string;
  /** Defaults to `recover`. */
  readonly command?: 'upgrade';
  /** The arguments after the command and the cluster name. `LOWER` is replaced with the older version. */
  readonly line: string;
  /** Arguments of an earlier run that this run rolls back. `OF` in `line` is replaced with that run's ID. */
  readonly undoes?: string;
  /** A simulated member on which refreshes are not held, so that the run must place its own hold. */
  readonly unheld?: string;
  /**
   * The run intentionally keeps its refresh hold, because snapd would otherwise undo the version change. Nothing else
   * may remain.
   */
  readonly keepsHold?: boolean;
  /** The initial `cluster.healing_threshold` in seconds, which the run must restore. */
  readonly healing?: string;
  /** The release that every member must run at the end. */
  readonly end: 'lower' | 'higher';
  /**
   * Approximate duration of an undisturbed run, in ms. It is a constant so that a seed gives the same cases on every
   * machine.
   */
  readonly spanMs: number;
}

export const SITUATIONS: readonly MatrixSituation[] = [
  {
    name: 'patch-in-place',
    strategy: 'patch-in-place',
    changingStep: 'write-patch',
    scenario: 'downgraded-all',
    line: '--strategy patch-in-place',
    end: 'lower',
    spanMs: 10_000,
  },
  {
    name: 'patch-in-place where healing is on',
    strategy: 'patch-in-place',
    changingStep: 'write-patch',
    scenario: 'healing-on',
    line: '--strategy patch-in-place',
    healing: '300',
    end: 'lower',
    spanMs: 11_000,
  },
  {
    name: 'stop-patch-start of stopped members',
    strategy: 'stop-patch-start',
    changingStep: 'write-patch',
    scenario: 'stopped-all',
    line: '--strategy stop-patch-start',
    unheld: 'm2',
    end: 'lower',
    spanMs: 12_000,
  },
  {
    name: 'stop-patch-start of crash-looping members',
    strategy: 'stop-patch-start',
    changingStep: 'write-patch',
    scenario: 'downgraded-all',
    line: '--strategy stop-patch-start --instances keep',
    end: 'lower',
    spanMs: 14_000,
  },
  {
    name: 'sql-live',
    strategy: 'sql-live',
    changingStep: 'run-sql',
    scenario: 'stale-while-serving',
    line: '--strategy sql-live',
    end: 'lower',
    spanMs: 18_000,
  },
  {
    name: 'align-revision of one downgraded member',
    strategy: 'align-revision',
    changingStep: 'refresh',
    scenario: 'downgraded-one',
    line: '--strategy align-revision',
    end: 'higher',
    spanMs: 18_000,
  },
  {
    name: 'align-revision of an upgrade in progress',
    strategy: 'align-revision',
    changingStep: 'refresh',
    scenario: 'upgrade-waiting',
    line: '--strategy align-revision',
    end: 'higher',
    spanMs: 12_000,
  },
  {
    name: 'planned-downgrade',
    strategy: 'planned-downgrade',
    changingStep: 'refresh',
    scenario: 'upgraded',
    line: '--strategy planned-downgrade --to LOWER',
    unheld: 'm1',
    keepsHold: true,
    end: 'lower',
    spanMs: 20_000,
  },
  {
    name: 'upgrade',
    strategy: 'upgrade',
    changingStep: 'install-staged',
    scenario: 'upgrade-due',
    command: 'upgrade',
    line: '',
    end: 'higher',
    spanMs: 40_000,
  },
  {
    name: 'rollback',
    strategy: 'rollback',
    changingStep: 'refresh',
    scenario: 'downgraded-all',
    line: '--strategy rollback --of OF',
    undoes: '--strategy patch-in-place',
    end: 'higher',
    spanMs: 18_000,
  },
];
