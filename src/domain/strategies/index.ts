/** Registry of the rules of every strategy. */
import type { Strategy } from '../enums/strategy-names.ts';
import { alignRevision } from './align-revision.ts';
import { patchInPlace } from './patch-in-place.ts';
import { plannedDowngrade } from './planned-downgrade.ts';
import { rollback } from './rollback.ts';
import { sqlLive } from './sql-live.ts';
import { stopPatchStart } from './stop-patch-start.ts';
import type { StrategyRules } from './strategy.ts';
import { unblockDeadRow } from './unblock-dead-row.ts';
import { upgrade } from './upgrade/index.ts';

export const STRATEGY_RULES = {
  'sql-live': sqlLive,
  'patch-in-place': patchInPlace,
  'stop-patch-start': stopPatchStart,
  'align-revision': alignRevision,
  'planned-downgrade': plannedDowngrade,
  rollback,
  'unblock-dead-row': unblockDeadRow,
  upgrade,
} as const satisfies Record<Strategy, StrategyRules>;
