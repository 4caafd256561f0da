/** Helpers that build refusal reasons, so that a guard needs only one expression per condition. */
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { RefusalParams } from '../../domain/plan/refusal-params.ts';

export interface Reason {
  readonly code: RefusalCode;
  readonly says: RefusalParams;
}

interface HasMemberName {
  readonly member: MemberName;
}

/** The refusals that need no other parameter than a list of members. */
type MemberListRefusal = {
  [K in RefusalParams['of']]: { of: K; members: readonly MemberName[] } extends RefusalParams<K> ? K : never;
}[RefusalParams['of']];

/** Returns one reason that lists all members that match the condition, or no reason if none match. */
export function refuseMembersIf<M extends HasMemberName>(
  members: readonly M[],
  isTrue: (member: M) => boolean,
  code: RefusalCode,
  says: MemberListRefusal | ((members: readonly MemberName[]) => RefusalParams),
): readonly Reason[] {
  const found = members.filter(isTrue).map(({ member }) => member);
  if (found.length === 0) return [];
  if (typeof says === 'function') return [{ code, says: says(found) }];
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the compiler matches only 25 variants of a union
  return [{ code, says: { of: says, members: found } as RefusalParams }];
}

export function refuseIf(isTrue: boolean, code: RefusalCode, params: RefusalParams): readonly Reason[] {
  return isTrue ? [{ code, says: params }] : [];
}

/** Builds a reason for a strategy that does not apply, which does not imply a problem with the cluster. */
export function notApplicable(params: RefusalParams): Reason {
  return { code: 'strategy-not-available', says: params };
}

/** Keeps the first reason for each code, so the planner's own reason takes precedence over a later finding. */
export function dedupeReasons(reasons: readonly Reason[]): readonly Reason[] {
  const usedCodes = new Set<RefusalCode>();
  return reasons.filter(({ code }) => {
    if (usedCodes.has(code)) return false;
    usedCodes.add(code);
    return true;
  });
}
