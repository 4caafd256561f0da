/**
 * The approval card: what will happen on each member, its outage, what becomes of instances, what can't be undone, how it is
 * rolled back, who may approve and until when. Owns the card and its `data`.
 */
import { isBreakGlass } from '../../domain/codes/strategy-names.ts';
import type { PlanData } from '../../domain/json-output.ts';
import { requiresBreakGlass, type Alternative, type Plan } from '../../domain/plan/plan.ts';
import type { CompiledStep } from '../../domain/plan/step.ts';
import type { InvalidatedApproval } from '../../domain/policy/approval-validity.ts';
import type { ApprovalRecord } from '../../domain/run/run.ts';
import { formatInvalidatedApprovals } from '../../messages/access.ts';
import { summarizePlan, type UpgradeCardContext } from '../../messages/cards/plan-summary.ts';
import {
  formatApprovalHeadline,
  formatPatchConditions,
  formatApprovalsNeeded,
  formatNoApprovers,
  formatRequester,
  PLAN_CARD,
} from '../../messages/cards/plan.ts';
import { clockTime, isoTime } from '../../messages/cards/values.ts';
import { listAll } from '../../messages/grammar.ts';
import { formatPlan } from '../../messages/plans/index.ts';
import { formatStageTitle } from '../../messages/plans/stages.ts';
import { formatTakeover } from '../../messages/plans/take-over.ts';
import { formatStrategySummary } from '../../messages/strategies.ts';
import { formatScheduledTime, formatDuration } from '../../messages/time.ts';
import {
  code,
  fields,
  foldedCode,
  heading,
  message,
  mono,
  nextCommand,
  note,
  people,
  strong,
  table,
  text,
  type Part,
} from '../build.ts';
import type { Action, Block, Message } from '../message.ts';

export interface PlanView {
  /** Null for a dry run. */
  readonly run: string | null;
  readonly plan: Plan;
  readonly compiled: readonly CompiledStep[];
  readonly digest: string;
  /** Null for a dry run. */
  readonly expiresAt: number | null;
  readonly recommended: boolean;
  readonly alternatives: readonly Alternative[];
  readonly upgrade?: UpgradeCardContext;
  readonly requestedBy: string;
  readonly reason: string | null;
  readonly approvals: readonly ApprovalRecord[];
  /** Approvals that were given and do not count any more. */
  readonly lapsed?: readonly InvalidatedApproval[];
  readonly required: number;
  readonly approvers: readonly string[];
  readonly allowRequester: boolean;
  /** When it is shown, ms. */
  readonly now: number;
  readonly actions: readonly Action[];
}

export function planData(view: PlanView): PlanData {
  const effects = new Map(
    view.plan.stages.flatMap((stage) => stage.steps.map((step) => [`${step.id}@${step.member}`, step.effect] as const)),
  );
  return {
    kind: 'plan',
    run: view.run,
    cluster: view.plan.cluster,
    strategy: view.plan.strategy,
    digest: view.digest,
    expiresAt: view.expiresAt === null ? null : isoTime(view.expiresAt),
    startsAt: view.plan.startsAt === undefined ? null : isoTime(view.plan.startsAt),
    recommended: view.recommended,
    alternatives: view.alternatives.map(({ strategy, possible, why }) => ({ strategy, possible, why })),
    steps: view.compiled.map(({ id, member, text: planText }) => ({
      id,
      member,
      text: planText,
      effect: effects.get(`${id}@${member}`) ?? 'once',
    })),
    starts: view.plan.starts,
  };
}

/** What one has to know to decide, on one screen of a phone; the rest is in `planDetailMessage`. */
export function planMessage(view: PlanView): Message {
  const { plan, run } = view;
  const title = formatTitle(view);
  return message(
    title,
    requiresBreakGlass(plan) ? 'danger' : run === null ? 'info' : 'warning',
    [
      heading(title),
      ...criticalWarningBlocks(plan),
      ...approvalBlocks(view),
      ...(run === null ? [] : [text(formatRequester(view.requestedBy, view.reason))]),
      fields([...startFields(plan), ...summarizePlan(plan, view.upgrade)]),
      ...(run === null ? [nextCommand(buildRequestCommand(plan))] : [note(`${run} · ${plan.strategy}`)]),
    ],
    view.actions,
  );
}

/** All of it: every step to the letter, every warning, why no other way was taken. */
export function planDetailMessage(view: PlanView): Message {
  const { plan } = view;
  const planText = formatPlan(plan);
  const title = view.run === null ? PLAN_CARD.dryRunDetailsTitle(plan.cluster) : PLAN_CARD.detailsTitle(view.run);
  // Its own button would only say the same again.
  const actions = view.actions.filter(({ command }) => command !== `runs ${view.run ?? ''}`);
  const blocks = [
    heading(title),
    text(strong(plan.strategy), `: ${formatStrategySummary(plan.strategy)}.${view.recommended ? ' Recommended.' : ''}`),
    fields([
      ['Outage', planText.outage],
      ['Instances', planText.instances],
      [PLAN_CARD.irreversible(), planText.irreversible.length === 0 ? 'nothing' : planText.irreversible.join(' ')],
      [PLAN_CARD.rollback(), planText.rollback],
    ]),
    ...planText.warnings.map((warning) => text(`! ${warning}`)),
    stagesTable(plan),
    ...statementBlocks(plan),
    ...scriptBlocks(view.compiled).map(foldCode),
    ...(planText.around.length === 0 ? [] : [note(PLAN_CARD.locksAndBackups(planText.around.join(' ')))]),
    ...alternativeBlocks(view),
    note(PLAN_CARD.digest(view.digest.slice(0, 12))),
  ];
  return message(title, 'neutral', blocks, actions);
}

function formatTitle({ run, plan, approvals }: PlanView): string {
  return `${plan.cluster}: ${run === null ? PLAN_CARD.notAskedFor() : formatApprovalHeadline(plan, approvals.length > 0)}`;
}

function startFields({ startsAt }: Plan): readonly (readonly [string, string])[] {
  return startsAt === undefined ? [] : [['Starts', formatScheduledTime(startsAt)]];
}

/** First of all, before anybody reads on. */
function criticalWarningBlocks({ strategy, givenUp, takesOver = [] }: Plan): readonly Block[] {
  const holders = takesOver.map((holder) =>
    text(strong(PLAN_CARD.takesOver(holder.installation)), formatTakeover(holder)),
  );
  if (!isBreakGlass(strategy)) return holders;
  return [...holders, text(strong(PLAN_CARD.givesUp(givenUp?.member ?? 'a member')), PLAN_CARD.neverRecommended())];
}

function stagesTable(plan: Plan): Block {
  return table(
    ['', 'what', 'where', 'at most'],
    plan.stages.map((stage, index) => [
      String(index + 1),
      formatStageTitle(plan, stage),
      stage.steps.map((step) => step.member).join(', '),
      `${Math.ceil(Math.max(0, ...stage.steps.map((step) => step.timeoutMs)) / 1000)} s`,
    ]),
  );
}

/** The one thing that changes data, in words. */
function statementBlocks(plan: Plan): readonly Block[] {
  const patches = plan.stages.flatMap((stage) =>
    stage.steps.flatMap(({ call }) => (call.kind === 'write-patch' ? [call.patch] : [])),
  );
  const live = plan.stages.flatMap((stage) =>
    stage.steps.flatMap(({ call }) => (call.kind === 'run-sql' ? call.statements : [])),
  );
  return [...patches.slice(0, 1), ...live].map((patch) =>
    text(PLAN_CARD.change(), strong(String(patch.target)), formatPatchConditions(plan, patch)),
  );
}

/** What each member's shell gets, to the letter; one block for members that get the same. */
export function scriptBlocks(compiled: readonly CompiledStep[]): readonly Block[] {
  const groups = new Map<string, { readonly id: string; readonly text: string; readonly members: string[] }>();
  for (const step of compiled) {
    const key = `${step.id}\n${step.text}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { id: step.id, text: step.text, members: [step.member] });
    else group.members.push(step.member);
  }
  return [...groups.values()].map((group) => code(group.text, `${group.id} on ${listAll(group.members)}, exactly:`));
}

function foldCode(block: Block): Block {
  return block.kind === 'code' ? foldedCode(block.text, block.title ?? '') : block;
}

/** Who studies a dry run is told why each other way is none; who has to decide, which ones there are. */
function alternativeBlocks({ alternatives, run, plan }: PlanView): readonly Block[] {
  if (alternatives.length === 0) return [];
  if (run === null) {
    return [
      table(
        ['other way', 'now', 'why'],
        alternatives.map(({ strategy, possible, why }) => [strategy, possible ? 'possible' : 'no', why]),
      ),
    ];
  }
  const unavailable = alternatives.filter(({ possible }) => !possible).map(({ strategy }) => strategy);
  return [
    ...alternatives
      .filter(({ possible }) => possible)
      .map(({ strategy, why }) => text('Another way: ', strong(strategy), `. ${why}`)),
    ...(unavailable.length === 0
      ? []
      : [note(PLAN_CARD.notPossible(unavailable.join(', ')), mono(`/lxd recover ${plan.cluster} --dry-run`))]),
  ];
}

/** What is needed of whom, until when. */
export function approvalBlocks(view: PlanView): readonly Block[] {
  if (view.expiresAt === null) return [];
  const given = view.approvals.filter((record) => record.decision === 'approve');
  const left = Math.max(1, view.required - given.length);
  const needs = formatApprovalsNeeded(view.plan, left);
  const soFar = given.length === 0 ? '' : `Approved by ${listAll(given.map((record) => record.describedAs))}. `;
  const lapsed = view.lapsed ?? [];
  return [
    text(
      soFar,
      needs,
      ...approverParts(view),
      `, until ${clockTime(view.expiresAt, view.now)} (${formatMinutesLeft(view.expiresAt - view.now)}).`,
    ),
    ...(lapsed.length === 0 ? [] : [text(formatInvalidatedApprovals(lapsed.map(({ says }) => says)))]),
  ];
}

/** Somebody has to hurry: as of when the card was written. */
function formatMinutesLeft(ms: number): string {
  return formatDuration(Math.max(1, Math.round(ms / 60_000)) * 60_000);
}

/** Names on a card; a longer list is told by its number. */
const MAX_APPROVERS = 3;

function approverParts({ approvers, plan, allowRequester, requestedBy }: PlanView): readonly Part[] {
  if (approvers.length === 0) {
    return [formatNoApprovers(plan)];
  }
  return [...people(approvers, MAX_APPROVERS, 'or'), ...(allowRequester ? [] : [`, not by ${requestedBy}`])];
}

/** What asks for this very plan: without its target the same strategy may lead the other way. */
function buildRequestCommand({ cluster, strategy, to, undoes, instancesPolicy, startsAt, takesOver }: Plan): string {
  return [
    strategy === 'upgrade' ? `upgrade ${cluster}` : `recover ${cluster} --strategy ${strategy}`,
    ...(to === undefined ? [] : [`--to ${to}`]),
    ...(undoes === undefined ? [] : [`--of ${undoes.run}`]),
    ...(instancesPolicy === 'keep' ? [] : [`--instances ${instancesPolicy}`]),
    ...(startsAt === undefined ? [] : [`--at "${formatScheduledTime(startsAt)}"`]),
    ...(takesOver === undefined ? [] : ['--take-over']),
  ].join(' ');
}
