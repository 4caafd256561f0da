/** Small makers of refusal reasons, so that every guard reads as one line per condition. */
import type { MemberName } from '../../common/ids.ts';
import type { RefusalCode } from '../../plan/refusal.ts';
import type { RefusalSays } from '../../message-params/refusals/index.ts';

export interface Reason {
  readonly code: RefusalCode;
  readonly says: RefusalSays;
}

interface Named {
  readonly member: MemberName;
}

/** One reason about all members for which the condition holds; none when it holds for nobody. */
export function whereTrue<M extends Named>(
  members: readonly M[],
  isTrue: (member: M) => boolean,
  code: RefusalCode,
  says: (members: readonly MemberName[]) => RefusalSays,
): readonly Reason[] {
  const found = members.filter(isTrue);
  return found.length === 0 ? [] : [{ code, says: says(found.map(({ member }) => member)) }];
}

export function when(isTrue: boolean, code: RefusalCode, says: RefusalSays): readonly Reason[] {
  return isTrue ? [{ code, says }] : [];
}

/** The strategy is no choice now, and nothing is wrong for that. */
export function notNow(says: RefusalSays): Reason {
  return { code: 'strategy-not-available', says };
}

/** First of each code wins: the planner's own reason stands before a finding. */
export function withoutRepeats(reasons: readonly Reason[]): readonly Reason[] {
  const seen = new Set<RefusalCode>();
  return reasons.filter(({ code }) => {
    if (seen.has(code)) return false;
    seen.add(code);
    return true;
  });
}
