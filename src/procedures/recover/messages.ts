/** Text of `recover` and its strategies. */
import type { RunType } from '../../domain/enums/operation-names.ts';
import type { PatchParams, StepParams, StepKind } from '../../domain/enums/step-kinds.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import type { PlanStep } from '../../domain/plan/step.ts';
import { truncateSentences, plural } from '../../text/grammar.ts';
import { PATCHED_DOWNTIME, formatStoredEffects } from '../shared/effect-messages.ts';
import { MAX_IRREVERSIBLE_LENGTH, formatInstanceImpact } from '../shared/messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import type { Recovery } from '../../domain/enums/strategy-names.ts';
import { formatDefaultStageTitle } from '../shared/step-messages.ts';

export const RECOVERY_MESSAGES: ProcedureMessages<RunType> = {
  summary: 'a strategy from a newer Lockstep version',
  refusalTitle: (cluster) => `Cannot recover ${cluster}`,
  noun: () => 'recovery',
  progress: () => 'recovering',
  success: (_, { givenUp }) => (givenUp === undefined ? 'recovered' : `recovered without ${givenUp.member}`),
  describe(plan) {
    const steps = plan.stages.flatMap((stage) => stage.steps);
    return {
      action: formatAction(plan, steps),
      downtime: formatRecoveryDowntime(steps),
      instances: formatInstanceImpact(plan),
      rollback: formatRecoveryRollback(plan, steps),
    };
  },
  formatEffects: formatStoredEffects,
  replanCommand: (cluster) => `recover ${cluster}`,
};

interface StrategyText extends Pick<ProcedureMessages<Recovery>, 'label' | 'summary'> {
  /** Why an operator would or would not choose the strategy. Shown in the list of alternatives. */
  readonly rationale: string;
}

/** Describes the strategies for readers who do not know them by name. */
export const STRATEGY_MESSAGES: Readonly<Record<Recovery, StrategyText>> = {
  'sql-live': {
    label: 'live database update',
    summary: 'correct the recorded API extension counts through an online member',
    rationale: 'Corrects the counts in the live database. No service is stopped and no instance is affected.',
  },
  'patch-in-place': {
    label: 'database patch',
    summary:
      'correct the recorded API extension counts with a one-time patch file on every crash-looping member, without stopping anything',
    rationale: 'No service is stopped and no instance is affected.',
  },
  'stop-patch-start': {
    label: 'database patch with LXD restart',
    summary: 'stop LXD on all members, correct the recorded API extension counts, and start all members together',
    rationale: 'The traditional runbook. It stops every daemon first, which is more disruptive than necessary.',
  },
  'align-revision': {
    label: 'refresh to one version',
    summary: 'put all members on the same LXD revision',
    rationale: 'Refreshes the members that differ, in parallel. Instances keep running.',
  },
  'planned-downgrade': {
    summary: 'downgrade all members together',
    rationale: 'Downgrades all members together. Use it only if you intend to downgrade.',
  },
  rollback: { summary: 'undo an earlier run', rationale: 'Undoes the specified run.' },
  'unblock-dead-row': {
    label: 'database patch for a dead member',
    summary: 'correct the recorded API extension count of a dead member that blocks the others',
    rationale: 'Excludes the unreachable member. Requires approval from a break-glass approver.',
  },
};

function listStepParams<K extends StepKind>(steps: readonly PlanStep[], kind: K): readonly StepParamsOf<K>[] {
  return steps.map(({ call }): StepParams => call).filter((call): call is StepParamsOf<K> => call.kind === kind);
}

function listStepMembers(steps: readonly PlanStep[], ...kinds: readonly StepKind[]): readonly MemberName[] {
  return [...new Set(steps.filter(({ call }) => kinds.includes(call.kind)).map(({ member }) => member))];
}

function formatAction(plan: Plan, steps: readonly PlanStep[]): string {
  if (steps.every(({ call }) => call.kind === 'remove-patch')) return 'Remove a patch file that LXD did not apply.';
  const [refresh] = listStepParams(steps, 'refresh');
  const [patch] = listStepParams(steps, 'write-patch');
  const stops = listStepMembers(steps, 'stop-serving', 'stop-not-ready', 'stop-plain');
  const parts = [
    ...(refresh === undefined
      ? []
      : [`Refresh LXD on ${formatMembers(listStepMembers(steps, 'refresh'), plan)} to revision ${refresh.revision}.`]),
    ...(stops.length === 0 || refresh !== undefined ? [] : [`Stop LXD on ${formatMembers(stops, plan)}.`]),
    ...(patch === undefined ? [] : [`Set ${formatCountChange(patch.patch)} with patch.global.sql.`]),
    ...listStepParams(steps, 'run-sql').flatMap(({ statements }) =>
      statements.map((each) => `Set ${formatCountChange(each)} in the live database.`),
    ),
    ...(stops.length === 0 || refresh !== undefined ? [] : ['Start LXD again.']),
  ];
  if (parts.length === 0) return plan.stages.map((stage) => formatDefaultStageTitle(plan.strategy, stage)).join('; ');
  return stops.length === 0 && refresh === undefined ? `${parts.join(' ')} No service is stopped.` : parts.join(' ');
}

/** Formats a database change, such as `nodes.api_extensions from 402 to 387`. */
function formatCountChange({ target, oldCounts }: PatchParams): string {
  return `nodes.api_extensions from ${oldCounts.join(' or ')} to ${target}`;
}

function formatMembers(members: readonly string[], { baseline }: Plan): string {
  const all = baseline.targets.length;
  if (members.length === all && all > 1) return `all ${all} members`;
  return members.length <= 3 ? members.join(', ') : `${members.length} members`;
}

function formatRecoveryDowntime(steps: readonly PlanStep[]): string {
  const serving = listStepMembers(steps, 'stop-serving', 'stop-plain');
  const refreshed = listStepMembers(steps, 'refresh');
  if (serving.length > 0) return `LXD is down on ${plural(serving.length, 'member')} for about a minute.`;
  const isPatched = listStepMembers(steps, 'write-patch').length > 0;
  if (refreshed.length > 0) {
    return `LXD is down on ${plural(refreshed.length, 'member')}, ${isPatched ? `for ${PATCHED_DOWNTIME}` : 'usually for less than a minute'}.`;
  }
  if (listStepMembers(steps, 'stop-not-ready').length > 0)
    return 'No additional downtime. The API should be back within a minute.';
  return isPatched ? 'No additional downtime. The API is usually back within 30 s.' : 'None.';
}

function formatRecoveryRollback(plan: Plan, steps: readonly PlanStep[]): string {
  const old = listStepParams(steps, 'write-patch').flatMap(({ patch }) => patch.oldCounts);
  if (old.length > 0) {
    return `The API extension count cannot be set back to ${[...new Set(old)].join(' or ')}.${formatRollbackHint(plan)}`;
  }
  const [first] = formatStoredEffects(plan).irreversible;
  return first === undefined
    ? 'All changes can be undone.'
    : `Not reversible. ${truncateSentences(first, MAX_IRREVERSIBLE_LENGTH)}`;
}

/** Says how to return to the newer LXD after a patch, if the plan allows it. The Details view has the command. */
function formatRollbackHint({ rollback }: Plan): string {
  if (typeof rollback === 'string') return '';
  if (rollback.code === 'forward') return ' Upgrade all members again instead.';
  return rollback.code === 'back-up' ? ' Refresh all members to their previous revision instead.' : '';
}
