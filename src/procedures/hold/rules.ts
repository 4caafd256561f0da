/**
 * The operations `hold` and `unhold` set the refresh hold of LXD and MicroCloud's other snaps on all members. They
 * need only snapd, so they also work while LXD is down.
 * Every member must respond, because a member that refreshes alone causes version skew.
 */
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { MemberFacts, MemberObservation, SnapFacts } from '../../domain/observation/observation.ts';
import { guardHosts } from '../shared/guard-members.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { type Reason, refuseMembersIf } from '../shared/reasons.ts';
import type { UnmetCondition } from '../../domain/verification/index.ts';
import type { ProcedureRules } from '../procedure.ts';

type HoldOperation = 'hold' | 'unhold';

export const hold: ProcedureRules<'hold'> = buildRules('hold');
export const unhold: ProcedureRules<'unhold'> = buildRules('unhold');

function buildRules<N extends HoldOperation>(name: N): ProcedureRules<N> {
  const isHeld = name === 'hold';
  return {
    requires: () => ['hasSnapd'],
    findBlockers: (context) => findHoldBlockers(context, name),
    suggest: ({ input }, _request, [first]) =>
      first?.says.of === 'hold-system-wide'
        ? { hint: 'none', command: buildNextCommand('status', input.cluster.name) }
        : null,
    stages: (context) => [
      {
        members: listMembersToChange(context, name),
        paramsFor: ({ facts }) => ({
          kind: 'set-hold',
          isHeld,
          ...(isHeld && hasOwnHold(facts.snap) ? { replaces: true } : {}),
          ...(listCompanionsToChange(facts, name).length > 0 && { also: listCompanionsToChange(facts, name) }),
        }),
      },
    ],
    details(context) {
      const changed = memberNames(listMembersToChange(context, name));
      const companions = [...new Set(context.reached.flatMap(({ facts }) => listCompanionsToChange(facts, name)))];
      return {
        changed,
        unchanged: memberNames(context.reached).filter((member) => !changed.includes(member)),
        ...(companions.length > 0 && { companions }),
      };
    },
    verify: ({ observation }) => observation.members.flatMap((member) => checkHold(member, name)),
  };
}

function findHoldBlockers(context: PlannerContext, name: HoldOperation): readonly Reason[] {
  const inaccessible = guardHosts(context);
  if (inaccessible.length > 0) return inaccessible;
  const unread = refuseMembersIf(
    context.reached,
    ({ facts }) => facts.snap === null,
    'probe-incomplete',
    'hold-unread',
  );
  if (unread.length > 0) return unread;
  if (listMembersToChange(context, name).length > 0) return [];
  const members = listHeldSystemWide(context);
  return name === 'unhold' && members.length > 0
    ? [{ code: 'strategy-not-available', says: { of: 'hold-system-wide', members } }]
    : [{ code: 'nothing-to-do', says: { of: 'hold-as-requested', isHeld: name === 'hold' } }];
}

/** A hold on all snaps shows only on a member where LXD has no hold of its own. */
function listHeldSystemWide({ reached }: PlannerContext): readonly MemberName[] {
  return memberNames(reached.filter(({ facts }) => facts.snap?.isHeldWithAll === true));
}

function listMembersToChange({ reached }: PlannerContext, name: HoldOperation): readonly ReachedMember[] {
  return reached.filter(({ facts }) => !isAsRequested(facts, name));
}

function hasOwnHold(snap: SnapFacts | null): boolean {
  return snap?.held === true && snap.isHeldWithAll !== true;
}

function listCompanionsToChange({ companions }: MemberFacts, name: HoldOperation): readonly string[] {
  return (companions ?? [])
    .filter(({ isHeld, heldUntil }) => (name === 'hold' ? !isHeld || heldUntil !== undefined : isHeld))
    .map((one) => one.name);
}

function isAsRequested(facts: MemberFacts, name: HoldOperation): boolean {
  const { snap } = facts;
  if (listCompanionsToChange(facts, name).length > 0) return false;
  if (name === 'unhold') return !hasOwnHold(snap);
  return hasOwnHold(snap) && snap?.heldUntil == null;
}

function checkHold({ member, facts }: MemberObservation, name: HoldOperation): readonly UnmetCondition[] {
  if (facts === null) return [{ code: 'unreachable', member, lasting: false }];
  if (facts.snap === null) {
    return [{ code: 'operation', member, says: { of: 'hold-unread', members: [member] }, lasting: false }];
  }
  if (isAsRequested(facts, name)) return [];
  return [
    { code: 'operation', member, says: { of: 'hold-differs', member, isHeld: name === 'unhold' }, lasting: true },
  ];
}
