/**
 * Guards of `sql-live`: somebody serves with a quorum, a row is wrong, and what it should hold was measured. Different binaries
 * are no obstacle, since each row gets its own daemon's count.
 */
import { namesOf } from '../../diagnosis/text.ts';
import { guardFindings } from '../shared/guard-findings.ts';
import { guardHealth } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardCounts, guardRunning, guardTrack } from '../shared/guard-versions.ts';
import { liveWriter, wrongRows } from '../shared/live-rows.ts';
import { notNow, whereTrue, withoutRepeats, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerView } from '../shared/view.ts';

export function against(view: PlannerView): readonly Reason[] {
  const serving = inPhase(view, 'serving');
  if (serving.length === 0) return [notNow({ of: 'nobody-serves' })];
  if (liveWriter(view) === null) return [notNow({ of: 'live-unread', members: namesOf(serving) })];
  if (wrongRows(view).length === 0) return [notNow({ of: 'no-row-wrong' })];
  return withoutRepeats([
    ...guardMembers(view),
    ...guardCounts(view),
    ...guardRunning(view),
    ...guardRowSchema(view),
    ...guardTrack(view),
    ...guardHealth(view),
    ...guardFindings(view, ['mixed-binaries', 'same-count-different-version']),
  ]);
}

/** A row is given a count only where its schema, the daemon's and the database's are one. */
function guardRowSchema(view: PlannerView): readonly Reason[] {
  const database = view.rows?.databaseSchema ?? null;
  return whereTrue(
    wrongRows(view).map(({ member, row }) => ({ ...member, row })),
    ({ row, running, installed }) => {
      const own = running?.schema ?? installed?.schema ?? null;
      return own !== database || row.schema !== database;
    },
    'schema-inconsistent',
    (members) => ({ of: 'row-schemas-differ', members }),
  );
}
