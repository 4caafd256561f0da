/**
 * A plan in four lines, made of its steps alone: what it does, who is without LXD meanwhile, what becomes of instances, and what has no
 * way back. Pure.
 */
import type { PatchParams, StepParams, StepKind } from '../../domain/codes/step-kinds.ts';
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

/** What is no part of the plan: it may be otherwise by the time that it runs. */
export interface UpgradeCardContext {
  /** Who had the client of LXD open when it was planned. */
  readonly sessions: readonly ClientSession[];
  /** The downtime of the last comparable upgrade of this cluster, in ms; null where there was none. */
  readonly lastGapMs: number | null;
}

type SummaryLine = readonly [string, string];

export function summarizePlan(plan: Plan, context?: UpgradeCardContext): readonly SummaryLine[] {
  if (plan.upgrade !== undefined) return summarizeUpgrade(plan, plan.upgrade, context);
  const steps = plan.stages.flatMap((stage) => stage.steps);
  return [
    ['Does', formatAction(plan, steps)],
    ['Outage', formatRecoveryDowntime(steps)],
    ['Instances', formatInstanceImpact(plan)],
    ['No way back', formatRecoveryRollback(plan, steps)],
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
    ['LXD', formatVersionChange(upgrade)],
    ['Channel', formatChannelSettings(upgrade)],
    ['For good', irreversible.join('; ')],
    ['Warning', warnings.join('; ')],
    ['Outage', formatUpgradeDowntime(plan, lastGapMs)],
    ['Instances', formatInstanceImpact(plan)],
    ['To close', formatSessions(sessions)],
    ['Way back', formatUpgradeRollback(upgrade)],
  ];
  return lines.filter(([, text]) => text !== '');
}

function formatUpgradeDowntime(plan: Plan, lastMs: number | null): string {
  const expected = expectedDowntime(plan);
  if (expected === 'none') return 'none: members restart in turn';
  if (expected === 'patch') return `API down for ${PATCHED_DOWNTIME}`;
  return `API down for ${lastMs === null ? USUAL_DOWNTIME : `about ${formatDowntime(lastMs)}, as last time`}`;
}

/** `5.21/stable, in cohort, held`; where members differ, each group with its names. */
function formatChannelSettings({ afterwards, channel }: UpgradeFacts): string {
  const groups = groupBy(afterwards ?? [], (one) =>
    [one.channel ?? 'none', ...(one.inCohort ? ['in cohort'] : []), one.held ? 'held' : 'not held'].join(', '),
  );
  const settings = groups.map(([text, group]) =>
    groups.length === 1
      ? text
      : `${text} (${group.length > 3 ? `${group.length} members` : group.map(({ member }) => member).join(', ')})`,
  );
  return `${channel === undefined ? '' : 'switches to '}${settings.join('; ') || (channel ?? '')}`;
}

/** The details have the full sentences. */
function summarizeIrreversible(irreversible: IrreversibleParams): readonly string[] {
  if (irreversible.code === 'healing-removed') return ['automatic healing is removed'];
  if (irreversible.code === 'nvidia-removed') return ['nvidia.runtime is removed'];
  if (irreversible.code === 'data') return ['the newer LXD’s data changes stay'];
  if (irreversible.code === 'schema') return [`database schema ${irreversible.schema}, no downgrade`];
  if (irreversible.code === 'local-schema') return [`local schema ${irreversible.schema}, from the first member on`];
  return irreversible.code === 'extensions-removed'
    ? [`${plural(irreversible.names.length, 'API extension')} removed`]
    : [];
}

function summarizeWarning(warning: PlanWarningParams): readonly string[] {
  if (warning.code === 'kernel-old')
    return [`kernel below ${warning.wanted} on ${plural(warning.members.length, 'member')}`];
  if (warning.code === 'hold-ends') return ['the hold has a time limit'];
  return warning.code === 'microcloud' ? ['MicroCloud upgrade order applies'] : [];
}

/** `5.21.2 → 5.21.3, revision 32455` */
function formatVersionChange({ from, version, builds }: UpgradeFacts): string {
  const [old, now] = [[...new Set(from.map(shortVersion))], shortVersion(version)];
  const names = old.includes(now) ? `${from.join(', ')} → ${version}` : `${old.join(', ')} → ${now}`;
  return `${names}, revision ${builds.map(({ revision }) => revision).join(' and ')}`;
}

/** Names on a card; the step that waits for them names each. */
const MAX_SESSIONS = 2;

function formatSessions(sessions: readonly ClientSession[]): string {
  const shown = sessions.slice(0, MAX_SESSIONS).map(({ member, user, command }) => {
    return `lxc${command === 'unknown' ? '' : ` ${command}`} of ${user} on ${member}`;
  });
  const more = sessions.length - shown.length;
  return `${shown.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}

function formatUpgradeRollback({ schema }: UpgradeFacts): string {
  return schema.after > schema.before ? 'until the last member has it' : 'the old snap stays on each member';
}

function listStepParams<K extends StepKind>(steps: readonly PlanStep[], kind: K): readonly StepParamsOf<K>[] {
  return steps.map(({ call }): StepParams => call).filter((call): call is StepParamsOf<K> => call.kind === kind);
}

function listStepMembers(steps: readonly PlanStep[], ...kinds: readonly StepKind[]): readonly MemberName[] {
  return [...new Set(steps.filter(({ call }) => kinds.includes(call.kind)).map(({ member }) => member))];
}

function formatAction(plan: Plan, steps: readonly PlanStep[]): string {
  if (steps.every(({ call }) => call.kind === 'remove-patch')) return 'removes a patch file that was not taken';
  const [refresh] = listStepParams(steps, 'refresh');
  const [patch] = listStepParams(steps, 'write-patch');
  const stops = listStepMembers(steps, 'stop-serving', 'stop-not-ready', 'stop-plain');
  const parts = [
    ...(refresh === undefined
      ? []
      : [`refreshes ${formatMembers(listStepMembers(steps, 'refresh'), plan)} to revision ${refresh.revision}`]),
    ...(stops.length === 0 || refresh !== undefined ? [] : [`stops LXD on ${formatMembers(stops, plan)}`]),
    ...(patch === undefined ? [] : [`writes ${formatCountChange(patch.patch)} by a one-time file`]),
    ...listStepParams(steps, 'run-sql').flatMap(({ statements }) =>
      statements.map((each) => `writes ${formatCountChange(each)}`),
    ),
    ...(stops.length === 0 || refresh !== undefined ? [] : ['starts it again']),
  ];
  if (parts.length === 0) return plan.stages.map((stage) => formatStageTitle(plan, stage)).join('; ');
  return stops.length === 0 && refresh === undefined ? `${parts.join(', ')}; stops nothing` : parts.join(', ');
}

/** `387 for 402` */
function formatCountChange({ target, oldCounts }: PatchParams): string {
  return `${target} for ${oldCounts.join(' and ')}`;
}

function formatMembers(members: readonly string[], { baseline }: Plan): string {
  const all = baseline.targets.length;
  if (members.length === all && all > 1) return `all ${all} members`;
  return members.length <= 3 ? members.join(', ') : `${members.length} members`;
}

function formatRecoveryDowntime(steps: readonly PlanStep[]): string {
  const serving = listStepMembers(steps, 'stop-serving', 'stop-plain');
  const refreshed = listStepMembers(steps, 'refresh');
  if (serving.length > 0) return `LXD on ${plural(serving.length, 'member')}, about a minute`;
  const isPatched = listStepMembers(steps, 'write-patch').length > 0;
  if (refreshed.length > 0) {
    return `LXD on ${plural(refreshed.length, 'member')}, ${isPatched ? PATCHED_DOWNTIME : 'mostly under a minute'}`;
  }
  if (listStepMembers(steps, 'stop-not-ready').length > 0) return 'none on top; back within a minute';
  return isPatched ? 'none on top; usually back in 30 s' : 'none';
}

function formatInstanceImpact({ baseline, instancesStopped, starts }: Plan): string {
  const running = baseline.instances.reduce((sum, { pids }) => sum + pids.length, 0);
  const autoStarted = (starts ?? []).reduce((sum, { instances, more }) => sum + instances.length + more, 0);
  const qualifier = baseline.instances.length < baseline.targets.length ? 'at least ' : '';
  const first =
    instancesStopped > 0
      ? `${instancesStopped} of ${running} are SHUT DOWN`
      : `${qualifier}${running} running, untouched`;
  return autoStarted === 0 ? first : `${first}; LXD itself starts ${autoStarted} more`;
}

/** Of what can’t be undone, in characters; the details have all of it. */
const MAX_IRREVERSIBLE_LENGTH = 100;

function formatRecoveryRollback(plan: Plan, steps: readonly PlanStep[]): string {
  const old = listStepParams(steps, 'write-patch').flatMap(({ patch }) => patch.oldCounts);
  if (old.length > 0) return `${[...new Set(old)].join(' and ')} can’t be written again`;
  const [first] = formatPlan(plan).irreversible;
  return first === undefined ? 'nothing: all of it can be undone' : truncateSentences(first, MAX_IRREVERSIBLE_LENGTH);
}
