/**
 * The `patch-in-place` strategy corrects the nodes table with a patch file that crash-looping members apply at their
 * next restart. No service is stopped. Other strategies apply if a member is online or stopped.
 *
 * The patch is written to every crash-looping member. LXD deletes the file before it commits, and members without a
 * file exit on the version check within the same second, so a single file is often lost together with the quorum. After
 * the first commit, the other copies match no rows.
 */
import type { PlanEffects } from '../../domain/plan/effects.ts';
import {
  buildAwaitConsumedStage,
  buildAwaitReadyStage,
  buildBackupStage,
  READY_TIMEOUT_S,
  buildRemovePatchStage,
  getPlanRunId,
  buildWritePatchStage,
  type StageDraft,
} from '../shared/stage-drafts.ts';
import { buildUntouchedInstances, buildCommonWarnings, buildPatchEffects } from '../shared/effects.ts';
import { guardSelfHealing, findPatchBlockers } from './guard-patch.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import { requirePatchParams } from '../shared/patch.ts';
import { refuseMembersIf, refuseIf, type Reason } from '../shared/reasons.ts';
import { buildCommonBinaryTargets, STRATEGY_DEFAULTS } from '../shared/targets.ts';
import { type PlannerContext, inPhase, listApprovedMembers, type ReachedMember } from '../shared/planner-context.ts';
import type { ProcedureRules } from '../procedure.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { patchInPlaceByHand } from './by-hand.ts';

export const patchInPlace: ProcedureRules<'patch-in-place'> = {
  ...STRATEGY_DEFAULTS,
  requires: () => ['comparesExtensionCount', 'crashLoops'],
  findBlockers: findPatchInPlaceBlockers,
  canAutoSelect: () => true,
  stages: buildPatchInPlaceStages,
  targets: buildCommonBinaryTargets,
  effects: buildPatchInPlaceEffects,
  byHand: (context) => patchInPlaceByHand(context, listMembersToPatch(context)),
};

function buildPatchInPlaceEffects(context: PlannerContext): PlanEffects {
  return {
    outage: { code: 'patched', down: memberNames(context.reached), on: memberNames(listMembersToPatch(context)) },
    instances: buildUntouchedInstances(context),
    instancesStopped: 0,
    ...buildPatchEffects(context),
    warnings: buildCommonWarnings(context, { keepsVersion: true }),
  };
}

function findPatchInPlaceBlockers(context: PlannerContext): readonly Reason[] {
  return findPatchBlockers(context, guardPhases);
}

function guardPhases(context: PlannerContext): readonly Reason[] {
  return [
    ...guardNoneOnline(context),
    ...guardSelfHealing(context),
    ...refuseIf(inPhase(context, 'crash-looping', 'unknown').length === 0, 'nobody-crash-loops', {
      of: 'nobody-loops',
      waiting: memberNames(inPhase(context, 'waiting')),
    }),
    ...refuseMembersIf(
      inPhase(context, 'crash-looping').length === 0 ? [] : inPhase(context, 'stopped'),
      () => true,
      'stop-unsafe',
      'one-file-not-enough',
    ),
  ];
}

function guardNoneOnline(context: PlannerContext): readonly Reason[] {
  return refuseMembersIf(inPhase(context, 'serving'), () => true, 'somebody-serves', 'live-instead');
}

function buildPatchInPlaceStages(context: PlannerContext): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const patch = requirePatchParams(context, 300);
  const patched = listMembersToPatch(context);
  return withHealingDisabled(context, [
    buildBackupStage(context, run, false),
    buildWritePatchStage(patched, run, patch),
    buildAwaitConsumedStage(patched),
    buildAwaitReadyStage(context.reached, READY_TIMEOUT_S),
    buildRemovePatchStage(context, run),
  ]);
}

/**
 * Lists the members that get the patch file. In a single probe a crash-looping member can appear to be waiting, so the
 * member list of the approved plan is kept as long as one of its members is still crash-looping.
 */
function listMembersToPatch(context: PlannerContext): readonly ReachedMember[] {
  const [approved = []] = listApprovedMembers(context, 'write-patch');
  return approved.some(({ phase }) => phase === 'crash-looping') ? approved : inPhase(context, 'crash-looping');
}
