/** Summarizes a plan as the labeled lines of its approval card: action, downtime, instances and rollback. */
import type { PatchParams, StepParams, StepKind } from '../../domain/enums/step-kinds.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { IrreversibleParams, PlanWarningParams } from '../../domain/message-params/plan.ts';
import type { ClientSession } from '../../domain/observation/snap-updates.ts';
import type { UpgradeFacts } from '../../domain/plan/effects.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import type { PlanStep } from '../../domain/plan/step.ts';
import { expectedDowntime } from '../../domain/run/downtime.ts';
import { groupBy } from '../../domain/strategies/shared/builds.ts';
import { truncateSentences, plural } from '../grammar.ts';
import { PATCHED_DOWNTIME, USUAL_DOWNTIME } from '../plans/downtime.ts';
import { formatPlan } from '../plans/index.ts';
import { formatStageTitle } from '../plans/stages.ts';
import { formatDowntime, shortVersion } from './values.ts';
import { getOperationMessages } from '../operations/index.ts';
import type { PlannedOperation } from '../../domain/message-params/operations.ts';
import type { RichText } from '../../domain/common/rich-text.ts';

/** Context for an upgrade card. It is not part of the approved plan and may change before the run starts. */
export interface UpgradeCardContext {
  /** The `lxc` client sessions that were open when the plan was created. */
  readonly sessions: readonly ClientSession[];
  /** The downtime of the last comparable upgrade of this cluster, in ms; null where there was none. */
  readonly lastGapMs: number | null;
}

export type SummaryLine = readonly [label: string, text: RichText];

export function summarizePlan(plan: Plan, context?: UpgradeCardContext): readonly SummaryLine[] {
  if (plan.operation !== undefined) return summarizeOperation(plan, plan.operation);
  if (plan.upgrade !== undefined) return summarizeUpgrade(plan, plan.upgrade, context);
  const steps = plan.stages.flatMap((stage) => stage.steps);
  return [
    ['Action', formatAction(plan, steps)],
    ['Downtime', formatRecoveryDowntime(steps)],
    ['Instances', formatInstanceImpact(plan)],
    ['Rollback', formatRecoveryRollback(plan, steps)],
  ];
}

/** The lines that every card with an approval button has: what the run does, and what it stops or loses. */
export function summarizeConsequences(plan: Plan, context?: UpgradeCardContext): readonly SummaryLine[] {
  return summarizePlan(plan, context).filter(([label]) => label !== 'Rollback');
}

function summarizeOperation(plan: Plan, operation: PlannedOperation): readonly SummaryLine[] {
  const {
    action,
    downtime,
    instances,
    rollback,
    warnings = [],
  } = getOperationMessages(operation).describe(plan, operation);
  return [
    ['Action', action],
    ...(warnings.length === 0 ? [] : [['Warning', warnings.join(' ')] as const]),
    ['Downtime', downtime],
    ['Instances', instances],
    ['Rollback', rollback],
  ];
}

function summarizeUpgrade(
  plan: Plan,
  upgrade: UpgradeFacts,
  context: UpgradeCardContext | undefined,
): readonly SummaryLine[] {
  const { sessions = [], lastGapMs = null } = context ?? {};
  const irreversible = plan.irreversible.flatMap((one) =>
    typeof one === 'string' ? [truncateSentences(one, MAX_IRREVERSIBLE_LENGTH)] : summarizeIrreversible(one),
  );
  const warnings = plan.warnings.flatMap((one) => (typeof one === 'string' ? [] : summarizeWarning(one)));
  const lines: readonly SummaryLine[] = [
    ['Action', formatVersionChange(upgrade)],
    ['Channel', formatChannelSettings(upgrade)],
    ['Irreversible', irreversible.join('; ')],
    ['Warning', warnings.join('; ')],
    ['Downtime', formatUpgradeDowntime(plan, lastGapMs)],
    ['Instances', formatInstanceImpact(plan)],
    ['Sessions to close', formatSessions(sessions)],
    ['Rollback', formatUpgradeRollback(upgrade)],
  ];
  return lines.filter(([, text]) => text !== '');
}

function formatUpgradeDowntime(plan: Plan, lastMs: number | null): string {
  const expected = expectedDowntime(plan);
  if (expected === 'none') return 'None. Members restart in turn.';
  if (expected === 'down') return 'No additional downtime.';
  if (expected === 'patch') return `API unavailable for ${PATCHED_DOWNTIME}.`;
  return `API unavailable for ${lastMs === null ? USUAL_DOWNTIME : `about ${formatDowntime(lastMs)}, based on the last comparable upgrade`}.`;
}

/**
 * Formats the snap settings after the upgrade, such as `5.21/stable, in cohort, refreshes held`. If members differ,
 * lists each group with its members.
 */
function formatChannelSettings({ afterwards, channel }: UpgradeFacts): string {
  const groups = groupBy(afterwards ?? [], (one) =>
    [
      one.channel ?? 'none',
      ...(one.inCohort ? ['in cohort'] : []),
      one.held ? 'refreshes held' : 'refreshes not held',
    ].join(', '),
  );
  const settings = groups.map(([text, group]) =>
    groups.length === 1
      ? text
      : `${text} (${group.length > 3 ? `${group.length} members` : group.map(({ member }) => member).join(', ')})`,
  );
  return `${channel === undefined ? '' : 'switches to '}${settings.join('; ') || (channel ?? '')}`;
}

/** Returns the short form of an irreversible effect. The Details view has the full sentence. */
function summarizeIrreversible(irreversible: IrreversibleParams): readonly string[] {
  if (irreversible.code === 'healing-removed') return ['automatic healing is removed'];
  if (irreversible.code === 'nvidia-removed') return ['nvidia.runtime is removed'];
  if (irreversible.code === 'data') return ['data changes made by the newer LXD remain'];
  if (irreversible.code === 'schema')
    return [`the cluster database moves to schema ${irreversible.schema}, which prevents a downgrade`];
  if (irreversible.code === 'local-schema')
    return [`each member's local database moves to schema ${irreversible.schema} when the new LXD first starts`];
  return irreversible.code === 'extensions-removed'
    ? [`${plural(irreversible.names.length, 'API extension')} removed`]
    : [];
}

function summarizeWarning(warning: PlanWarningParams): readonly string[] {
  if (warning.code === 'kernel-old')
    return [`kernel older than ${warning.wanted} on ${plural(warning.members.length, 'member')}`];
  if (warning.code === 'fix-unverified') return ['check in the release notes that this version fixes the failure'];
  if (warning.code === 'hold-ends') return ['the snap refresh hold will expire'];
  return warning.code === 'microcloud' ? ['follow the MicroCloud upgrade order'] : [];
}

/** Formats the version change, such as `Change LXD from 5.21.2 to 5.21.3 (revision 32455).` */
function formatVersionChange({ from, version, builds }: UpgradeFacts): string {
  const [old, now] = [[...new Set(from.map(shortVersion))], shortVersion(version)];
  const names = old.includes(now) ? `${from.join(', ')} to ${version}` : `${old.join(', ')} to ${now}`;
  return `Change LXD from ${names} (revision ${builds.map(({ revision }) => revision).join(' and ')}).`;
}

/** Maximum number of client sessions named on the card. The step that waits for the sessions lists all of them. */
const MAX_SESSIONS = 2;

function formatSessions(sessions: readonly ClientSession[]): string {
  const shown = sessions.slice(0, MAX_SESSIONS).map(({ member, user, command, isUnchecked }) => {
    if (isUnchecked === true) return `any on ${member} (could not be checked)`;
    return `lxc${command === 'unknown' ? '' : ` ${command}`} by ${user} on ${member}`;
  });
  const more = sessions.length - shown.length;
  return `${shown.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}

function formatUpgradeRollback({ schema }: UpgradeFacts): string {
  return schema.after > schema.before
    ? 'Possible only until the last member is upgraded.'
    : 'Each member keeps the previous snap.';
}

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
  if (parts.length === 0) return plan.stages.map((stage) => formatStageTitle(plan, stage)).join('; ');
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

function formatInstanceImpact({ baseline, instancesStopped, starts }: Plan): string {
  const running = baseline.instances.reduce((sum, { pids }) => sum + pids.length, 0);
  const autoStarted = (starts ?? []).reduce((sum, { instances, more }) => sum + instances.length + more, 0);
  const qualifier = baseline.instances.length < baseline.targets.length ? 'At least ' : '';
  const first =
    instancesStopped > 0
      ? `${instancesStopped} of ${running} running will be SHUT DOWN.`
      : `${qualifier}${running} running, not affected.`;
  return autoStarted === 0 ? first : `${first} LXD will auto-start ${autoStarted} more.`;
}

/** Maximum length of an irreversible effect on the card, in characters. The Details view has the full text. */
const MAX_IRREVERSIBLE_LENGTH = 160;

function formatRecoveryRollback(plan: Plan, steps: readonly PlanStep[]): string {
  const old = listStepParams(steps, 'write-patch').flatMap(({ patch }) => patch.oldCounts);
  if (old.length > 0) {
    return `The API extension count cannot be set back to ${[...new Set(old)].join(' or ')}.${formatRollbackHint(plan)}`;
  }
  const [first] = formatPlan(plan).irreversible;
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
