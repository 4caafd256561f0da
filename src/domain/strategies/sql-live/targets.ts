/** Who comes back by the corrected rows, and with what. */
import type { MemberTarget } from '../../plan/baseline.ts';
import { atSchema, type PlannedTargets } from '../shared/targets.ts';
import { livingAfterSql, wrongRows } from '../shared/live-rows.ts';
import type { PlannerView } from '../shared/view.ts';

export function targets(view: PlannerView): PlannedTargets {
  return atSchema(view, correctedTargets(view));
}

/** Rows that are corrected have the one schema of the database, which the guards saw to. */
function correctedTargets(view: PlannerView): readonly MemberTarget[] {
  const { binary } = view;
  if (binary === null) {
    return wrongRows(view).map(({ member: { member }, row, count }) => {
      return { member, rowId: row.id, extensions: count, schema: row.schema };
    });
  }
  const { extensions, schema } = binary;
  return livingAfterSql(view).flatMap(({ member, row }) =>
    row === null ? [] : [{ member, rowId: row.id, extensions, schema }],
  );
}
