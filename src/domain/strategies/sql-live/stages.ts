/** The rows are corrected through one online member. */
import {
  buildAwaitReadyStage,
  buildBackupStage,
  buildLiveSqlStage,
  READY_TIMEOUT_S,
  getPlanRunId,
  SQL_TTL_S,
  type StageDraft,
} from '../shared/drafts.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import { buildLiveStatements, listOnlineAfterSql, requireLiveWriter } from '../shared/live-rows.ts';
import type { PlannerContext } from '../shared/view.ts';

export function buildSqlLiveStages(context: PlannerContext): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const writer = requireLiveWriter(context);
  const statements = buildLiveStatements(context, SQL_TTL_S);
  const members = listOnlineAfterSql(context);
  return withHealingDisabled(context, [
    buildBackupStage(context, run, false),
    buildLiveSqlStage(writer, run, statements),
    buildAwaitReadyStage(members, READY_TIMEOUT_S),
  ]);
}
