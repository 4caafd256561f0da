/** The members that must be online after the rows are corrected, and their expected versions. */
import type { MemberTarget } from '../../plan/baseline.ts';
import { withCurrentSchema, type PlannedTargets } from '../shared/targets.ts';
import { listOnlineAfterSql, listIncorrectRows } from '../shared/live-rows.ts';
import type { PlannerContext } from '../shared/view.ts';

export function buildSqlLiveTargets(context: PlannerContext): PlannedTargets {
  return withCurrentSchema(context, listCorrectedTargets(context));
}

/** The guards ensure that every corrected row has the same schema version as the database. */
function listCorrectedTargets(context: PlannerContext): readonly MemberTarget[] {
  const { binary } = context;
  if (binary === null) {
    return listIncorrectRows(context).map(({ member: { member }, row, count }) => {
      return { member, rowId: row.id, extensions: count, schema: row.schema };
    });
  }
  const { extensions, schema } = binary;
  return listOnlineAfterSql(context).flatMap(({ member, row }) =>
    row === null ? [] : [{ member, rowId: row.id, extensions, schema }],
  );
}
