/**
 * A plan in four lines, made of its steps alone: what it does, who is without LXD meanwhile, what becomes of instances, and what has no
 * way back. Pure.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import type { Session } from '../../domain/observation/staging.ts';
import type { PatchParams, PlanStep, StepCall, StepKind } from '../../domain/plan/step.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { UpgradeFacts } from '../../domain/plan/effects.ts';
import { planWords } from '../plans/index.ts';
import { shortened, plural } from '../grammar.ts';
import { describeDowntime, shortVersion } from './values.ts';
import type { CallOf } from '../../domain/plan/step-type.ts';
import { stageTitle } from '../plans/stages.ts';
import { expectedDowntime } from '../../domain/run/downtime.ts';
import type { LastingSays, WarningSays } from '../../domain/message-params/plan.ts';
import { groupBy } from '../../domain/strategies/shared/builds.ts';
import { PATCHED_DOWNTIME, USUAL_DOWNTIME } from '../plans/outage.ts';

/** What is no part of the plan: it may be otherwise by the time that it runs. */
export interface UpgradeAside {
  /** Who had the client of LXD open when it was planned. */
  readonly sessions: readonly Session[];
  /** The downtime of the last comparable upgrade of this cluster, in ms; null where there was none. */
  readonly lastGapMs: number | null;
}

type Line = readonly [string, string];

export function briefOf(plan: Plan, aside?: UpgradeAside): readonly Line[] {
  if (plan.upgrade !== undefined) return upgradeBrief(plan, plan.upgrade, aside);
  const steps = plan.stages.flatMap((stage) => stage.steps);
  return [
    ['Does', doesWords(plan, steps)],
    ['Outage', outageWords(steps)],
    ['Instances', instanceWords(plan)],
    ['No way back', finalWords(plan, steps)],
  ];
}

function upgradeBrief(plan: Plan, upgrade: UpgradeFacts, aside: UpgradeAside | undefined): readonly Line[] {
  const { sessions = [], lastGapMs = null } = aside ?? {};
  const lasting = plan.irreversible.flatMap((one) =>
    typeof one === 'string' ? [shortened(one, LONGEST_FINAL)] : lastingBrief(one),
  );
  const warnings = plan.warnings.flatMap((one) => (typeof one === 'string' ? [] : warningBrief(one)));
  const lines: readonly Line[] = [
    ['LXD', fromTo(upgrade)],
    ['Channel', channelWords(upgrade)],
    ['For good', lasting.join('; ')],
    ['Warning', warnings.join('; ')],
    ['Outage', downtimeWords(plan, lastGapMs)],
    ['Instances', instanceWords(plan)],
    ['To close', sessionWords(sessions)],
    ['Way back', backWords(upgrade)],
  ];
  return lines.filter(([, words]) => words !== '');
}

function downtimeWords(plan: Plan, lastMs: number | null): string {
  const expected = expectedDowntime(plan);
  if (expected === 'none') return 'none: members restart in turn';
  if (expected === 'patch') return `API down for ${PATCHED_DOWNTIME}`;
  return `API down for ${lastMs === null ? USUAL_DOWNTIME : `about ${describeDowntime(lastMs)}, as last time`}`;
}

/** `5.21/stable, in cohort, held`; where members differ, each group with its names. */
function channelWords({ afterwards, channel }: UpgradeFacts): string {
  const groups = groupBy(afterwards ?? [], (one) =>
    [one.channel ?? 'none', ...(one.inCohort ? ['in cohort'] : []), one.held ? 'held' : 'not held'].join(', '),
  );
  const settings = groups.map(([words, group]) =>
    groups.length === 1
      ? words
      : `${words} (${group.length > 3 ? `${group.length} members` : group.map(({ member }) => member).join(', ')})`,
  );
  return `${channel === undefined ? '' : 'switches to '}${settings.join('; ') || (channel ?? '')}`;
}

/** The details have the full sentences. */
function lastingBrief(lasting: LastingSays): readonly string[] {
  if (lasting.code === 'healing-removed') return ['automatic healing is removed'];
  if (lasting.code === 'nvidia-removed') return ['nvidia.runtime is removed'];
  if (lasting.code === 'data') return ['the newer LXD’s data changes stay'];
  if (lasting.code === 'schema') return [`database schema ${lasting.schema}, no downgrade`];
  if (lasting.code === 'local-schema') return [`local schema ${lasting.schema}, from the first member on`];
  return lasting.code === 'extensions-removed' ? [`${plural(lasting.names.length, 'API extension')} removed`] : [];
}

function warningBrief(warning: WarningSays): readonly string[] {
  if (warning.code === 'kernel-old')
    return [`kernel below ${warning.wanted} on ${plural(warning.members.length, 'member')}`];
  if (warning.code === 'hold-ends') return ['the hold has a time limit'];
  return warning.code === 'microcloud' ? ['MicroCloud upgrade order applies'] : [];
}

/** `5.21.2 → 5.21.3, revision 32455` */
function fromTo({ from, version, builds }: UpgradeFacts): string {
  const [old, now] = [[...new Set(from.map(shortVersion))], shortVersion(version)];
  const names = old.includes(now) ? `${from.join(', ')} → ${version}` : `${old.join(', ')} → ${now}`;
  return `${names}, revision ${builds.map(({ revision }) => revision).join(' and ')}`;
}

/** Names on a card; the step that waits for them names each. */
const MOST_SESSIONS = 2;

function sessionWords(sessions: readonly Session[]): string {
  const shown = sessions.slice(0, MOST_SESSIONS).map(({ member, user, command }) => {
    return `lxc${command === 'unknown' ? '' : ` ${command}`} of ${user} on ${member}`;
  });
  const more = sessions.length - shown.length;
  return `${shown.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}

function backWords({ schema }: UpgradeFacts): string {
  return schema.after > schema.before ? 'until the last member has it' : 'the old snap stays on each member';
}

function callsOf<K extends StepKind>(steps: readonly PlanStep[], kind: K): readonly CallOf<K>[] {
  return steps.map(({ call }): StepCall => call).filter((call): call is CallOf<K> => call.kind === kind);
}

function membersOf(steps: readonly PlanStep[], ...kinds: readonly StepKind[]): readonly MemberName[] {
  return [...new Set(steps.filter(({ call }) => kinds.includes(call.kind)).map(({ member }) => member))];
}

function doesWords(plan: Plan, steps: readonly PlanStep[]): string {
  if (steps.every(({ call }) => call.kind === 'remove-patch')) return 'removes a patch file that was not taken';
  const [refresh] = callsOf(steps, 'refresh');
  const [patch] = callsOf(steps, 'write-patch');
  const stops = membersOf(steps, 'stop-serving', 'stop-not-ready', 'stop-plain');
  const parts = [
    ...(refresh === undefined
      ? []
      : [`refreshes ${where(membersOf(steps, 'refresh'), plan)} to revision ${refresh.revision}`]),
    ...(stops.length === 0 || refresh !== undefined ? [] : [`stops LXD on ${where(stops, plan)}`]),
    ...(patch === undefined ? [] : [`writes ${change(patch.patch)} by a one-time file`]),
    ...callsOf(steps, 'run-sql').flatMap(({ statements }) => statements.map((each) => `writes ${change(each)}`)),
    ...(stops.length === 0 || refresh !== undefined ? [] : ['starts it again']),
  ];
  if (parts.length === 0) return plan.stages.map((stage) => stageTitle(plan, stage)).join('; ');
  return stops.length === 0 && refresh === undefined ? `${parts.join(', ')}; stops nothing` : parts.join(', ');
}

/** `387 for 402` */
function change({ target, oldCounts }: PatchParams): string {
  return `${target} for ${oldCounts.join(' and ')}`;
}

function where(members: readonly string[], { baseline }: Plan): string {
  const all = baseline.targets.length;
  if (members.length === all && all > 1) return `all ${all} members`;
  return members.length <= 3 ? members.join(', ') : `${members.length} members`;
}

function outageWords(steps: readonly PlanStep[]): string {
  const serving = membersOf(steps, 'stop-serving', 'stop-plain');
  const refreshed = membersOf(steps, 'refresh');
  if (serving.length > 0) return `LXD on ${plural(serving.length, 'member')}, about a minute`;
  const isPatched = membersOf(steps, 'write-patch').length > 0;
  if (refreshed.length > 0) {
    return `LXD on ${plural(refreshed.length, 'member')}, ${isPatched ? PATCHED_DOWNTIME : 'mostly under a minute'}`;
  }
  if (membersOf(steps, 'stop-not-ready').length > 0) return 'none on top; back within a minute';
  return isPatched ? 'none on top; usually back in 30 s' : 'none';
}

function instanceWords({ baseline, instancesStopped, starts }: Plan): string {
  const running = baseline.instances.reduce((sum, { pids }) => sum + pids.length, 0);
  const begun = (starts ?? []).reduce((sum, { instances, more }) => sum + instances.length + more, 0);
  const known = baseline.instances.length < baseline.targets.length ? 'at least ' : '';
  const first =
    instancesStopped > 0 ? `${instancesStopped} of ${running} are SHUT DOWN` : `${known}${running} running, untouched`;
  return begun === 0 ? first : `${first}; LXD itself starts ${begun} more`;
}

/** Of what can’t be undone, in characters; the details have all of it. */
const LONGEST_FINAL = 100;

function finalWords(plan: Plan, steps: readonly PlanStep[]): string {
  const old = callsOf(steps, 'write-patch').flatMap(({ patch }) => patch.oldCounts);
  if (old.length > 0) return `${[...new Set(old)].join(' and ')} can’t be written again`;
  const [first] = planWords(plan).irreversible;
  return first === undefined ? 'nothing: all of it can be undone' : shortened(first, LONGEST_FINAL);
}
