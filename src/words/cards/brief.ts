/**
 * A plan in four lines, made of its steps alone: what it does, who is without LXD meanwhile, what becomes of instances, and what has no
 * way back. Pure.
 */
import type { MemberName } from '../../domain/base/ids.ts';
import type { Session } from '../../domain/facts/staging.ts';
import type { PatchParams, PlanStep, StepCall, StepKind } from '../../domain/plan/step.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { UpgradeFacts } from '../../domain/plan/effects.ts';
import { planWords } from '../plans/index.ts';
import { shortened, plural } from '../grammar.ts';
import { describeSoFar, shortVersion } from './values.ts';
import type { CallOf } from '../../domain/plan/verb.ts';
import { stageTitle } from '../plans/stages.ts';

/** What is no part of the plan: it may be otherwise by the time that it runs. */
export interface UpgradeAside {
  /** Who had the client of LXD open when it was planned. */
  readonly sessions: readonly Session[];
  /** For how long nobody answered at the last upgrade of this cluster, in ms; null where there was none. */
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
  const gap = lastGapMs === null ? '20 to 60 s' : `about ${describeSoFar(lastGapMs)}, as the last time`;
  return [
    ['LXD', fromTo(upgrade)],
    ...planWords(plan)
      .irreversible.slice(0, 1)
      .map((words): Line => ['For good', shortened(words, LONGEST_FINAL)]),
    ['Outage', `nobody answers for ${gap}`],
    ['Instances', instanceWords(plan)],
    ...(sessions.length === 0 ? [] : [['To close', sessionWords(sessions)] as const]),
    ['Way back', backWords(upgrade)],
  ];
}

/** `5.21.2 → 5.21.3, revision 32455` */
function fromTo({ from, version, builds, channel }: UpgradeFacts): string {
  const [old, now] = [[...new Set(from.map(shortVersion))], shortVersion(version)];
  const names = old.includes(now) ? `${from.join(', ')} → ${version}` : `${old.join(', ')} → ${now}`;
  const follows = channel === undefined ? '' : `, from ${channel}`;
  return `${names}, revision ${builds.map(({ revision }) => revision).join(' and ')}${follows}`;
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
  if (refreshed.length > 0) return `LXD on ${plural(refreshed.length, 'member')}, mostly under a minute`;
  if (membersOf(steps, 'stop-not-ready').length > 0) return 'none on top; back within a minute';
  return membersOf(steps, 'write-patch').length > 0 ? 'none on top; back about 15 s later' : 'none';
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
