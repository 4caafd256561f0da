/**
 * Guards for the strategies that use a patch file. All members must have the same binary, and at least one row of the
 * nodes table must record more API extensions than that binary has.
 */
import { guardFindings, guardHealth, guardLeftovers } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardRollForward, guardLatentSkew, guardVersions } from '../shared/guard-versions.ts';
import { refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerContext } from '../shared/planner-context.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import { memberNames } from '../../domain/common/ids.ts';

/**
 * Returns the blockers that apply to every strategy with a patch file, followed by the strategy's own. `strategyGuard`
 * is called only if there is something to patch.
 */
export function findPatchBlockers(
  context: PlannerContext,
  strategyGuard: (context: PlannerContext) => readonly Reason[],
): readonly Reason[] {
  const common = findCommonBlockers(context);
  if (context.binary === null || guardPatchNeeded(context).length > 0) return common;
  return dedupeReasons([...common, ...strategyGuard(context)]);
}

function findCommonBlockers(context: PlannerContext): readonly Reason[] {
  const identity = [...guardMembers(context), ...guardLatentSkew(context), ...guardVersions(context)];
  const need = guardPatchNeeded(context);
  const allOnline = inPhase(context, 'serving').length === context.members.length;
  if (identity.length === 0 && allOnline && need.length > 0) {
    // The versions are consistent, but any other problem that needs the operator's attention is reported first.
    return dedupeReasons([...guardLeftovers(context), ...guardFindings(context), ...need]);
  }
  const found = dedupeReasons([
    ...identity,
    ...guardRollForward(context),
    ...guardHealth(context),
    ...guardFindings(context, listHarmlessKinds(context)),
  ]);
  // Omit "nothing to repair" when another reason reports a problem.
  return found.length > 0 ? [...found, ...need.filter(({ code }) => code !== 'in-step')] : need;
}

/** A patch writes only a count, so another revision of the same release is no obstacle. `guardVersions` compares the rest. */
function listHarmlessKinds({ input, stale }: PlannerContext): readonly FindingKind[] {
  const isSameRelease = input.diagnosis.findings.some(
    ({ kind, says }) => kind === 'same-count-different-version' && !says.differ,
  );
  return isSameRelease && stale.length > 0 ? ['same-count-different-version'] : [];
}

/**
 * Refuses if no row of the nodes table records more API extensions than the binaries have, because the patch would
 * change nothing.
 */
function guardPatchNeeded(context: PlannerContext): readonly Reason[] {
  if (context.binary === null || context.rows === null || context.stale.length > 0) return [];
  const waiting = memberNames(inPhase(context, 'waiting'));
  if (waiting.length > 0) return [{ code: 'upgrade-waiting', says: { of: 'nothing-to-patch', members: waiting } }];
  return [{ code: 'in-step', says: { of: 'nothing-to-repair', stopped: memberNames(inPhase(context, 'stopped')) } }];
}

/**
 * Refuses if every member has LXD 5.21.4, 6.4 or later. Those daemons write their own row in the nodes table and wait,
 * so the rows converge within a minute once all members are started.
 */
export function guardSelfHealing(context: PlannerContext): readonly Reason[] {
  return refuseIf(
    context.reached.every(({ hasFix }) => hasFix === true),
    'self-healing-version',
    { of: 'has-fix' },
  );
}
