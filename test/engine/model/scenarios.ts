/**
 * Starting points for the sequences. Each has a cluster state that a strategy handles and the arguments that request
 * that strategy.
 */
import type { FakeCluster } from '../../support/engine/fake-cluster.ts';
import {
  arrangeTwoUpgraded,
  arrangeAllUpgraded,
  arrangeDeadMemberAhead,
  arrangeOneDowngraded,
  arrangeAllCrashLooping,
  arrangeTwoReverted,
  arrangeAllStopped,
} from '../../support/engine/cluster-states.ts';

export interface Scenario {
  readonly prepare: (cluster: FakeCluster) => void;
  /** The arguments after `recover prod`. */
  readonly args: string;
  /** If set, a first run ends in this state and the sequence rolls it back with a second run. */
  readonly undoes?: 'succeeded' | 'aborted';
}

export const SCENARIOS = {
  'patch-in-place': { prepare: arrangeAllCrashLooping, args: '' },
  'stop-patch-start': { prepare: arrangeAllStopped, args: '' },
  'sql-live': { prepare: arrangeTwoReverted, args: '' },
  'align-revision': { prepare: arrangeOneDowngraded, args: '--strategy align-revision' },
  'align-revision --to': {
    prepare: arrangeTwoUpgraded,
    args: '--strategy align-revision --to 5.21.2',
  },
  'planned-downgrade': {
    prepare: arrangeAllUpgraded,
    args: '--strategy planned-downgrade --to 5.21.2',
  },
  'unblock-dead-row': {
    prepare: arrangeDeadMemberAhead,
    args: '--strategy unblock-dead-row --reason "m3 burnt"',
  },
  'rollback by upgrading': { prepare: arrangeAllCrashLooping, args: '', undoes: 'succeeded' },
  'rollback by removing the patch file': { prepare: arrangeAllCrashLooping, args: '', undoes: 'aborted' },
} as const satisfies Readonly<Record<string, Scenario>>;

export type ScenarioName = keyof typeof SCENARIOS;
