/**
 * The `rollback` strategy undoes a run that wrote a patch file. If LXD has not consumed the file, the rollback only
 * removes it, which has no impact on the cluster. Otherwise it removes any remaining copies and upgrades all members
 * together to the build that they had before the downgrade, subject to the guards of any version change. It runs no
 * SQL, because the inverse statement would recreate the version skew that kept LXD from starting.
 */
import { buildPatchHeader } from '../../domain/common/ids.ts';
import type { PlanEffects, ExcludedMember } from '../../domain/plan/effects.ts';
import { buildRemovePatchStage, type StageDraft } from '../shared/stage-drafts.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardVersionChange } from '../shared/guard-version-change.ts';
import { guardCounts, guardLatentSkew } from '../shared/guard-versions.ts';
import { buildVersionChangeEffects } from './version-change-effects.ts';
import { buildVersionChangeStages } from '../shared/version-change-stages.ts';
import {
  buildVersionChangeTargets,
  buildVersionChange,
  type VersionChange,
  type VersionChangeResult,
} from '../shared/version-change.ts';
import { notApplicable, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import { resolveTargetByCount } from '../shared/target-build.ts';
import { withCurrentSchema, type PlannedTargets, STRATEGY_DEFAULTS } from '../shared/targets.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { isAnyOutage } from '../shared/plan-stops.ts';
import type { ProcedureRules } from '../procedure.ts';

export const rollback: ProcedureRules<'rollback'> = {
  ...STRATEGY_DEFAULTS,
  requires: () => ['hasSnapd'],
  findBlockers: findRollbackBlockers,
  stages: buildRollbackStages,
  declaresOutage: isAnyOutage,
  targets: buildRollbackTargets,
  effects: buildRollbackEffects,
  fields(context) {
    const givenUp = findPreviouslyExcluded(context);
    return givenUp === null ? {} : { givenUp };
  },
};

function buildRollbackEffects(context: PlannerContext): PlanEffects {
  return isFileRemovalOnly(context)
    ? buildFileRemovalEffects()
    : buildVersionChangeEffects(context, requireRollbackChange(context));
}

function buildFileRemovalEffects(): PlanEffects {
  return {
    outage: { code: 'none' },
    instances: { code: 'none' },
    instancesStopped: 0,
    irreversible: [],
    rollback: { code: 'draft-again' },
    warnings: [{ code: 'as-before' }],
  };
}

function findRollbackBlockers(context: PlannerContext): readonly Reason[] {
  if ((context.input.undo ?? null) === null) return [notApplicable({ of: 'no-run-named' })];
  const excluded = context.input.undo?.givenUp;
  if (isFileRemovalOnly(context))
    return guardMembers(context).filter((reason) => !isOnlyExcludedUnreachable(context, reason, excluded));
  if (excluded !== undefined) {
    return [{ code: 'rollback-not-possible', says: { of: 'given-up', member: excluded.member } }];
  }
  const result = resolveRollbackChange(context);
  if (result.kind === 'unknown') return [{ code: 'rollback-not-possible', says: result.reason }];
  const { change } = result;
  if (change.changing.length === 0) return [{ code: 'rollback-not-possible', says: { of: 'undone-already' } }];
  return dedupeReasons([
    ...guardMembers(context),
    ...guardLatentSkew(context),
    ...guardCounts(context),
    ...refuseIf(change.rowFix !== 'none', 'rollback-not-possible', { of: 'rows-above-undo' }),
    ...guardVersionChange(context, change).filter(
      ({ code }) => code !== 'patch-left-over' || !hasOnlyOwnFiles(context),
    ),
  ]);
}

/**
 * Whether the refusal reason is only that the dead member excluded by the original run is unreachable, which does not
 * block the rollback. Any other unreachable member does.
 */
function isOnlyExcludedUnreachable(
  context: PlannerContext,
  { code }: Reason,
  excluded: ExcludedMember | undefined,
): boolean {
  if (excluded === undefined || code !== 'member-unreachable') return false;
  return context.members.every(({ member, facts }) => facts !== null || member === excluded.member);
}

function buildRollbackStages(context: PlannerContext): readonly StageDraft[] {
  const undo = context.input.undo ?? null;
  // The `remove-patch` step runs on every member, to assert that no patch file remains.
  const removal =
    undo !== null && listUnconsumedPatchMembers(context).length > 0 ? [buildRemovePatchStage(context, undo.run)] : [];
  return isFileRemovalOnly(context)
    ? removal
    : [...removal, ...buildVersionChangeStages(context, requireRollbackChange(context))];
}

function buildRollbackTargets(context: PlannerContext): PlannedTargets {
  return isFileRemovalOnly(context)
    ? withCurrentSchema(context, [])
    : buildVersionChangeTargets(context, requireRollbackChange(context));
}

/** Lists the members that still have the patch file of the run being rolled back. */
function listUnconsumedPatchMembers(context: PlannerContext): readonly ReachedMember[] {
  const undo = context.input.undo ?? null;
  if (undo === null) return [];
  const header = buildPatchHeader(undo.run);
  return context.reached.filter(({ facts }) => (facts.leftovers?.patchGlobal ?? '').split('\n')[0] === header);
}

/**
 * Whether removing the patch files is enough to undo the run. Once any member has applied its copy, the rollback must
 * also change the version of all members.
 */
function isFileRemovalOnly(context: PlannerContext): boolean {
  const { count = null, givenUp } = context.input.undo ?? {};
  const isApplied = count !== null && context.rows?.rows.every(({ apiExtensions }) => apiExtensions !== count) === true;
  return listUnconsumedPatchMembers(context).length > 0 && (givenUp !== undefined || !isApplied);
}

/** Whether every leftover patch file belongs to the run being rolled back. The rollback removes those files first. */
function hasOnlyOwnFiles(context: PlannerContext): boolean {
  const own = listUnconsumedPatchMembers(context);
  return context.reached.every((member) => {
    const { leftovers } = member.facts;
    return leftovers?.patchLocal === false && (leftovers.patchGlobal === null || own.includes(member));
  });
}

function resolveRollbackChange(context: PlannerContext): VersionChangeResult {
  const count = context.input.undo?.count ?? null;
  if (count === null) return { kind: 'unknown', reason: { of: 'no-patch-written' } };
  const result = resolveTargetByCount(context, count);
  return result.kind === 'unknown' ? result : { kind: 'move', change: buildVersionChange(context, result.target) };
}

function requireRollbackChange(context: PlannerContext): VersionChange {
  const result = resolveRollbackChange(context);
  if (result.kind === 'unknown') throw new Error(`rollback was planned without a target build: ${result.reason.of}`);
  return result.change;
}

/** If the original run excluded a dead member that is still unreachable, the rollback excludes it too. */
function findPreviouslyExcluded(context: PlannerContext): ExcludedMember | null {
  const excluded = context.input.undo?.givenUp;
  if (
    excluded === undefined ||
    context.members.some(({ member, facts }) => member === excluded.member && facts !== null)
  ) {
    return null;
  }
  return { ...excluded, followUp: { code: 'not-looked-at' } };
}
