/** Why a recovery is refused, as values. Sentences are made of them in `src/messages/refusals`. */
import type { Finding } from '../../finding/finding.ts';
import type { DeadRowRefusals } from './dead-row.ts';
import type { HealthRefusals } from './health.ts';
import type { MemberRefusals } from './members.ts';
import type { MoveRefusals, TargetRefusals } from './moves.ts';
import type { StrategyRefusals } from './strategies.ts';
import type { UndoRefusals } from './undo.ts';
import type { UpgradeRefusals } from './upgrade.ts';
import type { VersionRefusals } from './versions.ts';

interface FoundRefusals {
  /** What diagnosis found speaks for itself. `what-is-wrong`: beside recorded numbers that are right. */
  finding: { readonly finding: Finding; readonly as: 'title' | 'sentence' | 'what-is-wrong' };
}

type Refusals = FoundRefusals &
  MemberRefusals &
  HealthRefusals &
  VersionRefusals &
  MoveRefusals &
  StrategyRefusals &
  DeadRowRefusals &
  UndoRefusals &
  UpgradeRefusals;

export type RefusalSays<K extends keyof Refusals = keyof Refusals> = {
  readonly [P in K]: { readonly of: P } & Refusals[P];
}[K];

export type TargetSays = RefusalSays<keyof TargetRefusals>;
