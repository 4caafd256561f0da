/** The strategies with which `recover` corrects API extension counts and versions. */
import { alignRevision } from './align-revision.ts';
import { patchInPlace } from './patch-in-place.ts';
import { plannedDowngrade } from './planned-downgrade.ts';
import { rollback } from './rollback.ts';
import { sqlLive } from './sql-live.ts';
import { stopPatchStart } from './stop-patch-start.ts';
import { unblockDeadRow } from './unblock-dead-row.ts';
import type { ProcedureRules } from '../procedure.ts';
import type { Recovery } from '../../domain/common/strategy-names.ts';

export const RECOVERY_RULES: { readonly [N in Recovery]: ProcedureRules<N> } = {
  'sql-live': sqlLive,
  'patch-in-place': patchInPlace,
  'stop-patch-start': stopPatchStart,
  'align-revision': alignRevision,
  'planned-downgrade': plannedDowngrade,
  rollback,
  'unblock-dead-row': unblockDeadRow,
};
