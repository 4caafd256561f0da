/** Message params for the reasons why a plan is refused. `src/messages` builds the text. */
import type { Finding } from '../../finding/finding.ts';
import type { DeadRowRefusals } from './dead-row.ts';
import type { HealthRefusals } from './health.ts';
import type { MemberRefusals } from './members.ts';
import type { VersionChangeRefusals, TargetRefusals } from './moves.ts';
import type { StrategyRefusals } from './strategies.ts';
import type { RollbackRefusals } from './undo.ts';
import type { UpgradeRefusals } from './upgrade.ts';
import type { VersionRefusals } from './versions.ts';

interface FindingRefusals {
  /**
   * A finding is itself the reason, and `as` selects its wording. `what-is-wrong` is used when the recorded API
   * extension counts are correct and the finding is the actual problem.
   */
  finding: { readonly finding: Finding; readonly as: 'title' | 'sentence' | 'what-is-wrong' };
}

type RefusalParamsByKind = FindingRefusals &
  MemberRefusals &
  HealthRefusals &
  VersionRefusals &
  VersionChangeRefusals &
  StrategyRefusals &
  DeadRowRefusals &
  RollbackRefusals &
  UpgradeRefusals;

export type RefusalParams<K extends keyof RefusalParamsByKind = keyof RefusalParamsByKind> = {
  readonly [P in K]: { readonly of: P } & RefusalParamsByKind[P];
}[K];

export type TargetRefusalParams = RefusalParams<keyof TargetRefusals>;
