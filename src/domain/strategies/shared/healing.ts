/**
 * `cluster.healing_threshold` while a plan runs (recovery rules, "Before"): members that look offline must not have their instances
 * started a second time elsewhere. Where somebody serves it is set to 0 through the API first, since LXD decides by the copy that
 * each daemon holds in memory; else by the guarded file. Once the end is verified it is put back to what it was.
 */
import type { WarningSays } from '../../message-params/plan.ts';
import type { Reason } from './reasons.ts';
import type { StageDraft } from './drafts.ts';
import { inPhase, type PlannerView, type ReachedMember } from './view.ts';

/** In s; null where it is off. The live database knows better than a dump. */
export function healingOf(view: PlannerView): number | null {
  const live = view.reached.filter(({ facts }) => facts.nodes?.source === 'live' && facts.settings !== null);
  const asked = live.length > 0 ? live : view.reached;
  const values = asked.map(({ facts }) => facts.settings?.healingThresholdS ?? 0);
  return values.find((value) => value > 0) ?? null;
}

/** Nobody could say whether it is set. */
function isBlindToHealing(view: PlannerView): boolean {
  return view.reached.every(({ facts }) => facts.settings === null);
}

/** What the guarded file does about it where nobody serves. */
export function healingInFile(view: PlannerView): { readonly healingS?: number } {
  const threshold = healingOf(view);
  return threshold === null || inPhase(view, 'serving').length > 0 ? {} : { healingS: threshold };
}

/** LXD tells every member that it holds for alive, and a waiting one never answers: the change would hang and be taken back. */
export function guardHealing(view: PlannerView): readonly Reason[] {
  const threshold = healingOf(view);
  const serving = inPhase(view, 'serving');
  const waiting = inPhase(view, 'waiting');
  if (threshold === null || serving.length === 0) return [];
  if (waiting.length === 0 && serving.some(isLive)) return [];
  return [
    {
      code: 'healing-on',
      says: { of: 'healing', thresholdS: threshold, waiting: waiting.map(({ member }) => member) },
    },
  ];
}

/** The stages of a strategy between the two that switch healing off and put it back. */
export function withHealing(view: PlannerView, drafts: readonly StageDraft[]): readonly StageDraft[] {
  const thresholdS = healingOf(view);
  if (thresholdS === null) return drafts;
  const writer = inPhase(view, 'serving').find(isLive);
  // Who serves at the end: whoever serves now, else a member that the plan brings back.
  const last = writer ?? view.reached.find(({ phase }) => phase !== 'stopped') ?? view.reached[0];
  return [
    {
      members: writer === undefined ? [] : [writer],
      callFor: () => ({ kind: 'healing-off', thresholdS }),
    },
    ...drafts,
    {
      members: last === undefined ? [] : [last],
      callFor: () => ({ kind: 'healing-back', thresholdS }),
      after: 'verify',
    },
  ];
}

/** For the approver. */
export function healingWarnings(view: PlannerView): readonly WarningSays[] {
  const thresholdS = healingOf(view);
  if (thresholdS === null) return isBlindToHealing(view) ? [{ code: 'healing-unread' }] : [];
  return [{ code: 'healing', thresholdS, isFirst: inPhase(view, 'serving').some(isLive) }];
}

function isLive({ facts }: ReachedMember): boolean {
  return facts.nodes?.source === 'live' && facts.settings !== null;
}
