/** What a strategy is for somebody who doesn't know its name. */
import { type Strategy, isStrategy } from '../domain/codes/strategy-names.ts';

interface StrategyText {
  /** On the card of a plan and of a run. */
  readonly summary: string;
  /** Among the other ways: why somebody would take it, or not. */
  readonly rationale: string;
}

export const STRATEGY_MESSAGES: Readonly<Record<Strategy, StrategyText>> = {
  'sql-live': {
    summary: 'correct the recorded numbers through the member that still serves',
    rationale: 'Stops nothing and touches no instance: the rows are corrected where LXD serves.',
  },
  'patch-in-place': {
    summary: 'correct the recorded numbers with a one-time file on one member; nothing is stopped',
    rationale: 'Stops nothing and touches no instance.',
  },
  'stop-patch-start': {
    summary: 'stop LXD on all members, correct the recorded numbers, start all together',
    rationale: 'The classical runbook: it stops every daemon first, so it does more than is needed.',
  },
  'align-revision': {
    summary: 'bring every member to the same LXD revision',
    rationale: 'Refreshes the members that differ, side by side; instances keep running.',
  },
  'planned-downgrade': {
    summary: 'take the whole cluster to a lower version, together',
    rationale: 'Takes every member lower together; only for somebody who wants that.',
  },
  rollback: { summary: 'undo what an earlier run did', rationale: 'Undoes that run.' },
  'unblock-dead-row': {
    summary: 'correct the record of a dead member that blocks the others',
    rationale:
      'Break-glass: it gives the unreachable member up, and takes the approval of somebody who is named for that.',
  },
  upgrade: {
    summary: 'take the whole cluster to another LXD, together',
    rationale: 'Takes every member to the LXD that lies ready there, together.',
  },
};

export function formatStrategySummary(strategy: Strategy): string {
  return isStrategy(strategy) ? STRATEGY_MESSAGES[strategy].summary : 'known only to a later Lockstep';
}
