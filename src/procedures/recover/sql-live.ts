/**
 * The `sql-live` strategy corrects the nodes table in the live database through one online member. It requires a
 * quorum, at least one incorrect row, and a measured API extension count for that row. Mixed binaries are allowed,
 * because each row gets the count of its own daemon.
 */
import type { DowntimeParams, PlanWarningParams } from '../../domain/plan/plan-params.ts';
import type { MemberTarget } from '../../domain/plan/baseline.ts';
import type { PlanEffects } from '../../domain/plan/effects.ts';
import {
  buildAwaitReadyStage,
  buildBackupStage,
  buildLiveSqlStage,
  READY_TIMEOUT_S,
  getPlanRunId,
  SQL_TTL_S,
  type StageDraft,
} from '../shared/stage-drafts.ts';
import { buildUntouchedInstances, buildCommonWarnings } from '../shared/effects.ts';
import { guardFindings, guardHealth, guardUnasked } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardCounts, guardRunning, guardTrack } from '../shared/guard-versions.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import {
  listOnlineAfterSql,
  requireLiveWriter,
  listIncorrectRows,
  findLiveWriter,
  buildLiveStatements,
} from '../shared/live-rows.ts';
import { notApplicable, refuseMembersIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import { withCurrentSchema, type PlannedTargets, STRATEGY_DEFAULTS } from '../shared/targets.ts';
import { inPhase, type PlannerContext } from '../shared/planner-context.ts';
import type { ProcedureRules } from '../procedure.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { sqlLiveByHand } from './by-hand.ts';

export const sqlLive: ProcedureRules<'sql-live'> = {
  ...STRATEGY_DEFAULTS,
  requires: () => ['comparesExtensionCount'],
  findBlockers: findSqlLiveBlockers,
  canAutoSelect: () => true,
  stages: buildSqlLiveStages,
  targets: buildSqlLiveTargets,
  effects: buildSqlLiveEffects,
  byHand: sqlLiveByHand,
  // A daemon that stays online starts no instances.
  startedMembers: ({ reached }) => reached.filter(({ phase }) => phase !== 'serving'),
};

function buildSqlLiveEffects(context: PlannerContext): PlanEffects {
  const rows = listIncorrectRows(context).map(({ member: { member }, row, count }) => {
    return { member, from: row.apiExtensions, to: count };
  });
  return {
    outage: buildDowntime(context),
    instances: buildUntouchedInstances(context),
    instancesStopped: 0,
    irreversible: [{ code: 'live-rows', rows }],
    rollback: { code: 'live' },
    warnings: [...warnRemainingProblems(context), ...buildCommonWarnings(context, { keepsVersion: true })],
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

function findSqlLiveBlockers(context: PlannerContext): readonly Reason[] {
  const serving = inPhase(context, 'serving');
  if (serving.length === 0) {
    const unasked = guardUnasked(context.reached);
    return unasked.length > 0 ? unasked : [notApplicable({ of: 'nobody-serves' })];
  }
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
    'row-schemas-differ',
  );
}

function buildSqlLiveStages(context: PlannerContext): readonly StageDraft[] {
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

function buildSqlLiveTargets(context: PlannerContext): PlannedTargets {
  return withCurrentSchema(context, listCorrectedTargets(context));
}

/**
 * This strategy's guards ensure that every corrected row of the nodes table has the same schema version as the
 * database.
 */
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
