/** Guards of the strategies whose members read a patch file at their next start: one binary, and a row above it. */
import { namesOf } from '../../diagnosis/text.ts';
import { guardFindings } from './guard-findings.ts';
import { guardHealth, guardLeftovers } from './guard-health.ts';
import { guardMembers } from './guard-members.ts';
import { guardForward, guardLatent, guardVersions } from './guard-versions.ts';
import { when, withoutRepeats, type Reason } from './reasons.ts';
import { inPhase, type PlannerView } from './view.ts';

/** What stands against any patch, then what stands against this one: `own` is asked only where there is something to patch. */
export function reasonsAgainstPatch(
  view: PlannerView,
  own: (view: PlannerView) => readonly Reason[],
): readonly Reason[] {
  const common = commonReasons(view);
  if (view.binary === null || guardNeed(view).length > 0) return common;
  return withoutRepeats([...common, ...own(view)]);
}

function commonReasons(view: PlannerView): readonly Reason[] {
  const identity = [...guardMembers(view), ...guardLatent(view), ...guardVersions(view)];
  const need = guardNeed(view);
  const allServe = inPhase(view, 'serving').length === view.members.length;
  if (identity.length === 0 && allServe && need.length > 0) {
    // In step, and yet something may be wrong that a person has to see to: that comes first.
    return withoutRepeats([...guardLeftovers(view), ...guardFindings(view), ...need]);
  }
  const found = withoutRepeats([...identity, ...guardForward(view), ...guardHealth(view), ...guardFindings(view)]);
  // "Nothing to repair" beside a reason that says otherwise would only confuse.
  return found.length > 0 ? [...found, ...need.filter(({ code }) => code !== 'in-step')] : need;
}

/** There must be a row to change: with none above the binaries no patch would do anything. */
function guardNeed(view: PlannerView): readonly Reason[] {
  if (view.binary === null || view.rows === null || view.stale.length > 0) return [];
  const waiting = namesOf(inPhase(view, 'waiting'));
  if (waiting.length > 0) return [{ code: 'upgrade-waiting', says: { of: 'nothing-to-patch', members: waiting } }];
  return [{ code: 'in-step', says: { of: 'nothing-to-repair', stopped: namesOf(inPhase(view, 'stopped')) } }];
}

/** From 5.21.4 and 6.4 a daemon writes its own row and waits: started everywhere, the rows settle by themselves within a minute. */
export function guardSelfHealing(view: PlannerView): readonly Reason[] {
  return when(
    view.reached.every(({ hasFix }) => hasFix === true),
    'self-healing-version',
    { of: 'has-fix' },
  );
}
