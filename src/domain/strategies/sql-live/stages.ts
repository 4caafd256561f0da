/** The rows are corrected through one member that serves. */
import { awaitReady, backUp, liveSql, READY_S, runOf, SQL_LIFE_S, type StageDraft } from '../shared/drafts.ts';
import { withHealing } from '../shared/healing.ts';
import { liveStatements, livingAfterSql, requireWriter } from '../shared/live-rows.ts';
import type { PlannerView } from '../shared/view.ts';

export function stages(view: PlannerView): readonly StageDraft[] {
  const run = runOf(view);
  const writer = requireWriter(view);
  const statements = liveStatements(view, SQL_LIFE_S);
  const members = livingAfterSql(view);
  return withHealing(view, [backUp(view, run, false), liveSql(writer, run, statements), awaitReady(members, READY_S)]);
}
