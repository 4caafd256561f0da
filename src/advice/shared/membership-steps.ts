/** The steps that fence, remove, rejoin or restore a member. */
import type { MemberFence } from '../../domain/cluster/fence.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { isStandalone } from '../../domain/diagnosis/diagnosis-context.ts';
import { isDisabled } from '../../domain/diagnosis/shared/daemon-state.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import type { ManualStep } from '../../domain/remediation/shell-command.ts';
import { buildPart, draftFix, draftManual, type Members, type StepDraft } from './step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import { FENCE_GRACE_S } from '../../text/dead-host-commands.ts';
import { joinSentences, listTruncated } from '../../text/grammar.ts';
import type { Finding } from '../../domain/finding/finding.ts';

export function draftRestore(members: readonly MemberName[], text: string): StepDraft {
  const commands = members.flatMap((member) => runOn([member], { of: 'restore', member }));
  return draftFix('restore-member', members, text, commands);
}

/** Lists the members that a paused run has evacuated, and restores when it is resumed. */
export function listLeftEvacuated(findings: readonly Finding[]): readonly MemberName[] {
  return findings.flatMap(({ kind, members, says }) =>
    kind === 'work-undone' && says.of === 'evacuation' && says.isPaused ? members : [],
  );
}

export const CHECK_HOST = 'Check that clusters.yaml points to the right host';

export function buildRemoval(members: Members): NonNullable<StepDraft['operations']>[number] {
  return buildRequest('remove', members.slice(0, 1));
}

export function draftRemoval(members: Members): StepDraft {
  const text = `Remove ${listTruncated(members)} from the cluster${members.length > 1 ? ', one at a time' : ''}`;
  return { ...draftManual('remove-member', members, text), operations: [buildRemoval(members)] };
}

/** A member without a fence cannot be reached, so its host has to be powered off. */
export function draftFence({ pkg }: PlannerContext, members: Members, fences: readonly MemberFence[] = []): StepDraft {
  const commands = fences.flatMap(({ member, fence }) => (fence === null ? [] : runOn([member], { of: 'fence' })));
  const fenced = members.filter((member) => commands.some((command) => command.member === member));
  const others = members.filter((member) => !fenced.includes(member));
  const text = joinSentences(
    others.length === 0 ? null : `Power off ${listTruncated(others)} now.`,
    fenced.length === 0
      ? null
      : `Stop and disable ${pkg.product} on ${listTruncated(fenced)} now, which shuts down the instances there and kills those left after ${FENCE_GRACE_S} s.`,
  );
  return draftFix('fence-member', members, text.slice(0, -1), commands);
}

export function buildErasure({ pkg }: PlannerContext, members: Members): ManualStep {
  const text = `To rejoin, first save any instance data, then erase ${pkg.product} with its local instances, and install it again`;
  return buildPart(text, members, { of: 'purge' });
}

export function listJoinParts(context: PlannerContext, members: Members, via?: MemberName): readonly ManualStep[] {
  const online = memberNames(inPhase(context, 'serving').filter(({ row }) => row !== null));
  const [issuer] = via === undefined ? online.filter((member) => !members.includes(member)) : [via];
  const tokens = members.map((member) => ({ of: 'create-token', member }) as const);
  // The command that joins ends the fence of a package itself.
  const fenced = memberNames(
    context.reached.filter((node) => members.includes(node.member) && isStandalone(node) && isDisabled(node)),
  );
  const enable = buildPart(
    `First enable ${context.pkg.product} again`,
    fenced,
    { of: 'enable-sockets' },
    { of: 'start', isReset: false },
  );
  return [
    ...(context.pkg.hasSnapd && fenced.length > 0 ? [enable] : []),
    buildPart('To join, create a token on an online member', issuer === undefined ? [] : [issuer], ...tokens),
    buildPart(`Enter it on the joining host, which must have the members' ${context.pkg.product} version`, members, {
      of: 'join',
    }),
  ];
}
