/** Every strategy with its rules. In which order they are offered, and of several the first recommended, `STRATEGIES` in `plan.ts` says. */
import type { Strategy } from '../plan/plan.ts';
import { alignRevision } from './align-revision/index.ts';
import { patchInPlace } from './patch-in-place/index.ts';
import { plannedDowngrade } from './planned-downgrade/index.ts';
import { rollback } from './rollback/index.ts';
import { sqlLive } from './sql-live/index.ts';
import { stopPatchStart } from './stop-patch-start/index.ts';
import type { StrategyRules } from './strategy.ts';
import { unblockDeadRow } from './unblock-dead-row/index.ts';
import { upgrade } from './upgrade/index.ts';

export const RULES: Readonly<Record<Strategy, StrategyRules>> = {
  'sql-live': sqlLive,
  'patch-in-place': patchInPlace,
  'stop-patch-start': stopPatchStart,
  'align-revision': alignRevision,
  'planned-downgrade': plannedDowngrade,
  rollback,
  'unblock-dead-row': unblockDeadRow,
  upgrade,
};
