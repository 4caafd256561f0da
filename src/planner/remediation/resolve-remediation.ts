/**
 * Turns a finding's suggestion to recover into steps. The planner's guards decide whether the recovery is advised now.
 * If they refuse it, whatever satisfies the first guard comes before it.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { RemediationAction } from '../../domain/enums/remediation-actions.ts';
import { type Strategy, STRATEGIES } from '../../domain/enums/strategy-names.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import type { Finding, FindingRemediation } from '../../domain/finding/finding.ts';
import { buildNextCommand } from '../../domain/finding/remediation.ts';
import type {
  ActionParams,
  ManualCommandParams,
  ManualTask,
  NextCommand,
} from '../../domain/message-params/actions.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import { selectGuardRemediation } from './guard-remediation.ts';
import { findRecommendedStrategy, findStrategyBlockers } from '../select-strategy.ts';
import { draftFix, draftManual, draftStart, runOn, type StepDraft } from './step-drafts.ts';

export function suggestsRecovery({ way }: Pick<Finding, 'way'>): boolean {
  return way.command?.name === 'recover';
}

/** Whether `recover` without options would produce a plan. */
export function isRecoveryPlannable(context: PlannerContext): boolean {
  return findRecommendedStrategy(context) !== null;
}

export function draftRecovery(context: PlannerContext, finding: Finding): readonly StepDraft[] {
  const { members, way } = finding;
  const strategy = STRATEGIES.find((one) => one === way.command?.options['strategy']) ?? null;
  const instead = findBlockerRemediation(context, strategy);
  const recover = buildNextCommand('recover', context.input.cluster.name);
  const draft = (command: NextCommand | null): StepDraft => {
    const { 'dry-run': _, ...options } = command?.options ?? {};
    return { ...draftFix('recover', members, []), lockstep: { ...recover, options } };
  };
  if (instead === null) return [draft(way.command)];
  if (suggestsRecovery({ way: instead })) {
    return [{ ...draft(instead.command), way: { act: way.act, command: instead.command } }];
  }
  const blockedBy = context.input.diagnosis.findings.filter(
    (other) =>
      other.way === instead || (getFindingTraits(other.kind).refusal !== undefined && !suggestsRecovery(other)),
  );
  const later = { ...draft(way.command), blockedBy };
  const isFix = 'of' in instead.act && instead.act.of === 'by-hand';
  // A finding says more precisely what is wrong than the guard that it trips.
  if ('kind' in instead.act || (blockedBy.length > 0 && !isFix)) return [later];
  const first = { ...draftAction(context, instead.act, members), way: instead };
  const isSufficient = REPLACES_RECOVERY.has(first.action) || finding.kind === 'unit-failed-or-disabled';
  return isSufficient ? [first] : [first, later];
}

const REPLACES_RECOVERY: ReadonlySet<RemediationAction> = new Set(['change-version', 'correct-counts', 'wait']);

/** Returns the remediation for whatever blocks the strategy, or null if the strategy can be planned. */
function findBlockerRemediation(context: PlannerContext, requested: Strategy | null): FindingRemediation | null {
  const recommended = findRecommendedStrategy(context);
  if (requested === null && recommended !== null) return null;
  const defaultBlockers = findStrategyBlockers(context, 'patch-in-place');
  const reasons = requested === null ? defaultBlockers : findStrategyBlockers(context, requested);
  if (reasons.length === 0) return null;
  return (
    findRemediationByKind(context, reasons) ??
    selectGuardRemediation(context, { reasons, possible: recommended, defaultBlockers })
  );
}

/** Prefers the remediation of a finding whose kind matches the first blocker, because it is the most specific. */
function findRemediationByKind({ input }: PlannerContext, [first]: readonly Reason[]): FindingRemediation | null {
  const code: string | undefined = first?.code;
  return input.diagnosis.findings.find((finding) => finding.kind === code && !suggestsRecovery(finding))?.way ?? null;
}

const TASK_ACTIONS: Readonly<Partial<Record<ManualTask, RemediationAction>>> = {
  'wait-seconds': 'wait',
  'wait-minute': 'wait',
  'find-marker': 'release-lock',
  'one-revision': 'change-version',
  'one-version': 'change-version',
  'forward-to-database': 'change-version',
  'forward-to-before': 'change-version',
  'forward-to-track': 'change-version',
  'move-patch': 'remove-leftover',
  'move-tarball': 'remove-leftover',
  'move-debug': 'remove-leftover',
  'end-bump': 'remove-leftover',
  'set-clocks': 'sync-clocks',
  'name-members': 'edit-configuration',
  'check-host': 'edit-configuration',
};

/** Drafts the step for a guard that no finding explains. */
function draftAction(context: PlannerContext, action: ActionParams, members: readonly MemberName[]): StepDraft {
  if (action.of === 'by-hand') return draftManualCommands(context, action.does);
  if (action.of === 'read-log') return draftManual('fix-startup-failure', action.members, 'log');
  const kind = (action.of === 'chore' ? TASK_ACTIONS[action.chore] : undefined) ?? 'investigate';
  if (kind === 'wait') return draftFix(kind, members, []);
  return draftManual(kind, kind === 'change-version' ? context.reached.map(({ member }) => member) : []);
}

export function draftManualCommands(context: PlannerContext, does: ManualCommandParams): StepDraft {
  switch (does.of) {
    case 'roll-forward':
    case 'roll-back': {
      const commands = does.refreshes.flatMap(({ members, revision, isDevmode }) =>
        revision === null ? [] : runOn(members, { of: 'refresh', revision, isDevmode }),
      );
      // Refreshing only the members whose revision is known would leave the versions mixed.
      return commands.length === does.members.length
        ? draftFix('change-version', does.members, commands)
        : draftManual('change-version', does.members);
    }
    case 'sql': {
      const commands = does.statements.map((statement) => ({ of: 'sql', statement }) as const);
      return draftFix('correct-counts', [does.member], runOn([does.member], ...commands));
    }
    case 'start':
      return draftStart(context, does.members);
    case 'remove-dead':
      return draftManual('reach-host', [does.dead]);
    case 'end-other-run':
      return draftManual('release-lock', []);
    default:
      return assertNever(does);
  }
}
