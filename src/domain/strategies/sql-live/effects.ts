/** The impact of `sql-live`, as shown to approvers. */
import { memberNames } from '../../diagnosis/text.ts';
import type { PlanEffects } from '../../plan/effects.ts';
import type { DowntimeParams, PlanWarningParams } from '../../message-params/plan.ts';
import { buildUntouchedInstances, buildCommonWarnings } from '../shared/effects.ts';
import { listOnlineAfterSql, requireLiveWriter, listIncorrectRows } from '../shared/live-rows.ts';
import { inPhase, type PlannerContext } from '../shared/view.ts';

export function buildSqlLiveEffects(context: PlannerContext): PlanEffects {
  const rows = listIncorrectRows(context).map(({ member: { member }, row, count }) => {
    return { member, from: row.apiExtensions, to: count };
  });
  return {
    outage: buildDowntime(context),
    instances: buildUntouchedInstances(context),
    instancesStopped: 0,
    irreversible: [{ code: 'live-rows', rows }],
    rollback: { code: 'live' },
    warnings: [...warnRemainingProblems(context), ...buildCommonWarnings(context)],
  };
}

function buildDowntime(context: PlannerContext): DowntimeParams {
  const recovered = listOnlineAfterSql(context).filter(({ phase }) => phase !== 'serving');
  return {
    code: 'live',
    serving: memberNames(inPhase(context, 'serving')),
    writer: requireLiveWriter(context).member,
    back: memberNames(recovered),
  };
}

function warnRemainingProblems(context: PlannerContext): readonly PlanWarningParams[] {
  const stopped = inPhase(context, 'stopped');
  return [
    ...(context.binary === null ? [{ code: 'still-mixed' } as const] : []),
    ...(stopped.length === 0 ? [] : [{ code: 'stay-stopped', members: memberNames(stopped) } as const]),
  ];
}
