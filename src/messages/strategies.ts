/** Plain-language descriptions of the strategies, for readers who do not know them by name. */
import { type Strategy, isStrategy } from '../domain/enums/strategy-names.ts';
import { isOperation, type RunType } from '../domain/enums/operation-names.ts';
import { getOperationMessages } from './operations/index.ts';

interface StrategyText {
  /** What the strategy does. Shown after its name on plan and run cards. */
  readonly summary: string;
  /** Why an operator would or would not choose the strategy. Shown in the list of alternatives. */
  readonly rationale: string;
}

export const STRATEGY_MESSAGES: Readonly<Record<Strategy, StrategyText>> = {
  'sql-live': {
    summary: 'correct the recorded API extension counts through an online member',
    rationale: 'Corrects the counts in the live database. No service is stopped and no instance is affected.',
  },
  'patch-in-place': {
    summary:
      'correct the recorded API extension counts with a one-time patch file on every crash-looping member, without stopping anything',
    rationale: 'No service is stopped and no instance is affected.',
  },
  'stop-patch-start': {
    summary: 'stop LXD on all members, correct the recorded API extension counts, and start all members together',
    rationale: 'The traditional runbook. It stops every daemon first, which is more disruptive than necessary.',
  },
  'align-revision': {
    summary: 'put all members on the same LXD revision',
    rationale: 'Refreshes the members that differ, in parallel. Instances keep running.',
  },
  'planned-downgrade': {
    summary: 'downgrade all members together',
    rationale: 'Downgrades all members together. Use it only if you intend to downgrade.',
  },
  rollback: { summary: 'undo an earlier run', rationale: 'Undoes the specified run.' },
  'unblock-dead-row': {
    summary: 'correct the recorded API extension count of a dead member that blocks the others',
    rationale: 'Excludes the unreachable member. Requires approval from a break-glass approver.',
  },
  upgrade: {
    summary: 'move all members to another LXD version together',
    rationale: 'Installs the staged LXD version on all members together.',
  },
};

export function formatStrategySummary(strategy: RunType): string {
  if (isOperation(strategy)) return getOperationMessages({ name: strategy }).summary;
  return isStrategy(strategy) ? STRATEGY_MESSAGES[strategy].summary : 'a strategy from a newer Lockstep version';
}

/** Short descriptions for the strategies whose names do not explain themselves. */
const STRATEGY_LABELS: Readonly<Partial<Record<string, string>>> = {
  'sql-live': 'live database update',
  'patch-in-place': 'database patch',
  'stop-patch-start': 'database patch with LXD restart',
  'align-revision': 'refresh to one version',
  'unblock-dead-row': 'database patch for a dead member',
};

/** Names a strategy where there is no room for its summary, as in `database patch (patch-in-place)`. */
export function formatStrategyName(strategy: string): string {
  const label = isStrategy(strategy) ? STRATEGY_LABELS[strategy] : undefined;
  return label === undefined ? strategy : `${label} (${strategy})`;
}
