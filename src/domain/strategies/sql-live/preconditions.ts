/** Preconditions of `sql-live`. */
import { memberNames } from '../../diagnosis/text.ts';
import { guardFindings } from '../shared/guard-findings.ts';
import { guardHealth } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardCounts, guardRunning, guardTrack } from '../shared/guard-versions.ts';
import { findLiveWriter, listIncorrectRows } from '../shared/live-rows.ts';
import { notApplicable, refuseMembersIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerContext } from '../shared/view.ts';

export function findSqlLiveBlockers(context: PlannerContext): readonly Reason[] {
  const serving = inPhase(context, 'serving');
  if (serving.length === 0) return [notApplicable({ of: 'nobody-serves' })];
  if (findLiveWriter(context) === null) return [notApplicable({ of: 'live-unread', members: memberNames(serving) })];
  if (listIncorrectRows(context).length === 0) return [notApplicable({ of: 'no-row-wrong' })];
  return dedupeReasons([
    ...guardMembers(context),
    ...guardCounts(context),
    ...guardRunning(context),
    ...guardRowSchema(context),
    ...guardTrack(context),
    ...guardHealth(context),
    ...guardFindings(context, ['mixed-binaries', 'same-count-different-version']),
  ]);
}

/** A row's API extension count is updated only if the row, its daemon and the database have the same schema version. */
function guardRowSchema(context: PlannerContext): readonly Reason[] {
  const database = context.rows?.databaseSchema ?? null;
  return refuseMembersIf(
    listIncorrectRows(context).map(({ member, row }) => ({ ...member, row })),
    ({ row, running, installed }) => {
      const own = running?.schema ?? installed?.schema ?? null;
      return own !== database || row.schema !== database;
    },
    'schema-inconsistent',
    (members) => ({ of: 'row-schemas-differ', members }),
  );
}
