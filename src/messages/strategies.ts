/** What a strategy is for somebody who doesn't know its name. */
import { type Strategy, isStrategy } from '../domain/strategies/index.ts';

interface StrategyWords {
  /** On the card of a plan and of a run. */
  readonly does: string;
  /** Among the other ways: why somebody would take it, or not. */
  readonly why: string;
}

export const STRATEGY_WORDS: Readonly<Record<Strategy, StrategyWords>> = {
  'sql-live': {
    does: 'correct the recorded numbers through the member that still serves',
    why: 'Stops nothing and touches no instance: the rows are corrected where LXD serves.',
  },
  'patch-in-place': {
    does: 'correct the recorded numbers with a one-time file on one member; nothing is stopped',
    why: 'Stops nothing and touches no instance.',
  },
  'stop-patch-start': {
    does: 'stop LXD on all members, correct the recorded numbers, start all together',
    why: 'The classical runbook: it stops every daemon first, so it does more than is needed.',
  },
  'align-revision': {
    does: 'bring every member to the same LXD revision',
    why: 'Refreshes the members that differ, side by side; instances keep running.',
  },
  'planned-downgrade': {
    does: 'take the whole cluster to a lower version, together',
    why: 'Takes every member lower together; only for somebody who wants that.',
  },
  rollback: { does: 'undo what an earlier run did', why: 'Undoes that run.' },
  'unblock-dead-row': {
    does: 'correct the record of a dead member that blocks the others',
    why: 'Break-glass: it gives the unreachable member up, and takes the approval of somebody who is named for that.',
  },
  upgrade: {
    does: 'take the whole cluster to another LXD, together',
    why: 'Takes every member to the LXD that lies ready there, together.',
  },
};

export function strategyWords(strategy: Strategy): string {
  return isStrategy(strategy) ? STRATEGY_WORDS[strategy].does : 'known only to a later Lockstep';
}
