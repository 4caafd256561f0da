/**
 * The approval card, its Details view and its JSON data. The card shows the action, downtime, effect on instances,
 * rollback, approvers and expiry time.
 */
import { toDisplayName } from '../../domain/common/person.ts';
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import { isBreakGlass } from '../../domain/common/strategy-names.ts';
import type { PlanData } from '../../json/data.ts';
import {
  listDeadMembers,
  requiresBreakGlass,
  type Alternative,
  type Plan,
  readProcedure,
  removesFailedJoin,
} from '../../domain/plan/plan.ts';
import { listPlannedInstances } from '../../domain/plan/planned-instances.ts';
import { listCalledMembers, splitCodeHash, type CompiledStep, type PlanStep } from '../../domain/plan/step.ts';
import type { InvalidatedApproval } from '../../domain/policy/approval-validity.ts';
import type { DurationForecast } from '../../domain/run/duration-forecast.ts';
import type { ApprovalRecord } from '../../domain/run/run.ts';
import type { MissingLink } from '../../domain/timeline/access-params.ts';
import { formatInvalidatedApprovals } from '../../messages/access.ts';
import { summarizeLosses, type SummaryLine, summarizePlan } from '../../messages/cards/plan-summary.ts';
import {
  formatApprovalHeadline,
  formatApproveCommand,
  formatPatchConditions,
  formatApprovalsNeeded,
  formatNoApprovers,
  formatRequester,
  listStopConfirmations,
  PLAN_CARD,
} from '../../messages/cards/plan.ts';
import { formatStrategySummary } from '../../messages/cards/values.ts';
import { isoTime, formatMinutes, formatWindowTime, clockTime } from '../../text/time.ts';
import { joinSentences, listAll, toSentence, truncateTitle } from '../../text/grammar.ts';
import { formatMissingLinkNote } from '../../messages/people.ts';
import { formatPlan, type PlanText } from '../../messages/plans/index.ts';
import { formatCommandNote, formatStageTitle } from '../../messages/plans/stages.ts';
import { formatTakeover } from '../../messages/plans/take-over.ts';
import {
  richTextParts,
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
  verbatim,
  type Part,
} from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { plannedHostsData, updatesData } from './host-data.ts';
import { formatRequestCommand } from '../../domain/plan/operations/requests.ts';
import type { RolloutCardContext, UpgradeCardContext } from '../../procedures/procedure.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

export interface PlanView {
  /** The run ID, or null for a dry run. */
  readonly run: string | null;
  readonly plan: Plan;
  readonly compiled: readonly CompiledStep[];
  readonly digest: string;
  /** When the approval request expires, in ms since the epoch. Null for a dry run and a paused run. */
  readonly expiresAt: number | null;
  readonly recommended: boolean;
  readonly alternatives: readonly Alternative[];
  readonly upgrade?: UpgradeCardContext;
  readonly rollout?: RolloutCardContext | undefined;
  readonly requestedBy: string;
  readonly reason: string | null;
  readonly approvals: readonly ApprovalRecord[];
  /** Approvals that were given but are no longer valid. */
  readonly lapsed?: readonly InvalidatedApproval[];
  readonly required: number;
  /** Who can still approve, starting with those on the card's platform. */
  readonly approvers: readonly string[];
  readonly allowRequester: boolean;
  /** Set if some approvers cannot be told from the requester. */
  readonly missingLink?: MissingLink | null;
  /** Set if the maintenance window stays closed until the request expires. */
  readonly windowOpensAt?: number;
  /** The time zone of the cluster's maintenance window, if it has one. */
  readonly windowZone?: string | undefined;
  /** When that window closes, if that would end the run. */
  readonly windowEndsAt?: number | null;
  readonly duration?: DurationForecast | null | undefined;
  /** The title of the worst alert, if the run is part of an incident. */
  readonly outage?: string | undefined;
  /** The time of rendering, in ms since the epoch. */
  readonly now: number;
  readonly actions: readonly Action[];
}

/** Lists the SQL statements that a step writes or runs. */
export type ListStepSql = (params: StepParams) => readonly string[];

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
    fates: listPlannedInstances(view.plan),
    ...plannedHostsData(view.plan),
    ...updatesData(view.plan),
  };
}

/**
 * Builds the approval card with the facts that an approver needs, sized for one phone screen. `planDetailMessage` has
 * the rest.
 */
export function planMessage(view: PlanView): Message {
  const { plan, run } = view;
  const title = formatTitle(view);
  const outage = view.outage === undefined ? null : toSentence(truncateTitle(view.outage, MAX_OUTAGE_LENGTH));
  return message(
    outage === null ? title : `${title}. ${outage}`,
    getPlanTone(view),
    [
      heading(title),
      ...approvalCardBlocks(view),
      run === null ? nextCommand(buildRequestCommand(plan)) : note(PLAN_CARD.footnote(run, plan)),
    ],
    view.actions,
  );
}

const MAX_OUTAGE_LENGTH = 90;

export function getPlanTone({ plan, run }: PlanView): Tone {
  if (requiresBreakGlass(plan) || listDeadMembers(plan).length > 0) return 'danger';
  return run === null ? 'info' : 'warning';
}

/** Builds the Details view of a plan, with every command, every warning and the alternative strategies. */
export function planDetailMessage(view: PlanView, listSql: ListStepSql): Message {
  const pkg = getPackaging(view.plan);
  const { plan } = view;
  const planText = formatPlan(plan);
  const dead = removesFailedJoin(plan) ? [] : listDeadMembers(plan);
  const irreversible = [...(dead.length === 0 ? [] : [PLAN_CARD.dead(dead, pkg)]), ...planText.irreversible];
  const title = view.run === null ? PLAN_CARD.dryRunDetailsTitle(plan.cluster) : PLAN_CARD.detailsTitle(view.run);
  // Drop the Details button, which would open this same view.
  const actions = view.actions.filter(({ command }) => command !== `runs ${view.run ?? ''}`);
  const blocks = [
    heading(title),
    text(
      PLAN_CARD.strategyLabel(plan.strategy),
      strong(plan.strategy),
      PLAN_CARD.strategy(formatStrategySummary(plan.strategy), view.recommended),
    ),
    ...requestBlocks(view),
    summaryBlock([
      ...startFields(view),
      ...durationFields(view),
      ...summarizeLosses(plan),
      ...summarizePlan(plan).slice(0, 1),
      [PLAN_CARD.downtime(), planText.outage],
      [PLAN_CARD.instances(), planText.instances],
      ...(irreversible.length === 0 ? [] : [[PLAN_CARD.irreversible(), irreversible.join(' ')] as const]),
      [PLAN_CARD.rollback(), planText.rollback],
    ]),
    ...warningBlocks(planText),
    stagesTable(plan),
    ...statementBlocks(plan),
    ...(hasScripts(view) ? foldedScriptBlocks(view) : commandBlocks(view, listSql)),
    ...(planText.around.length === 0 ? [] : [note(PLAN_CARD.locksAndBackups(planText.around.join(' ')))]),
    ...alternativeBlocks(view),
    note(PLAN_CARD.digest(view.digest.slice(0, 12))),
  ];
  return message(title, 'neutral', blocks, actions);
}

/** Builds the part of a plan's Details that stays after the approval: the instances, and the packages of a host update. */
export function approvedPlanBlocks(plan: Plan): readonly Block[] {
  if (listPlannedInstances(plan) === null) return [];
  const planText = formatPlan(plan);
  return [
    text(strong(PLAN_CARD.asPlanned())),
    summaryBlock([...summarizePlan(plan).slice(0, 1), [PLAN_CARD.instances(), planText.instances]]),
    ...warningBlocks(planText),
  ];
}

function warningBlocks({ warnings }: PlanText): readonly Block[] {
  return warnings.map((warning) => text(`! ${warning}`));
}

/**
 * Builds what an approver must read: what is lost, who asks and why, who may approve, and what the run does. Every card
 * with an Approve button has these blocks.
 */
export function approvalCardBlocks(view: PlanView): readonly Block[] {
  const { plan, upgrade, rollout } = view;
  return [
    ...criticalWarningBlocks(plan),
    ...requestBlocks(view),
    summaryBlock([...startFields(view), ...durationFields(view), ...summarizePlan(plan, upgrade, rollout?.warnings)]),
  ];
}

function summaryBlock(lines: readonly SummaryLine[]): Block {
  return fields(lines.map(([label, content]) => [label, richTextParts(content)]));
}

function formatTitle({ run, plan, approvals }: PlanView): string {
  return `${plan.cluster}: ${run === null ? PLAN_CARD.dryRun() : formatApprovalHeadline(plan, approvals.length > 0)}`;
}

function startFields(view: PlanView): readonly (readonly [string, string])[] {
  const { startsAt } = view.plan;
  return startsAt === undefined
    ? []
    : [[PLAN_CARD.starts(), PLAN_CARD.startTime(formatInWindowZone(view, startsAt), view.plan, view.rollout?.after)]];
}

function durationFields({ duration, windowEndsAt, plan, now, windowZone = 'UTC' }: PlanView): readonly SummaryLine[] {
  if (duration == null) return [];
  const startsAt = plan.startsAt ?? now;
  const window =
    windowEndsAt == null
      ? null
      : PLAN_CARD.windowEnd(
          formatWindowTime(windowEndsAt, startsAt, windowZone),
          startsAt + duration.durationMs > windowEndsAt,
        );
  return [[PLAN_CARD.duration(), joinSentences(PLAN_CARD.expectedDuration(duration), window)]];
}

function formatInWindowZone({ now, windowZone = 'UTC' }: PlanView, at: number): string {
  return formatWindowTime(at, now, windowZone);
}

/** Builds the warnings about a takeover and about what is lost or given up, which go at the top of the card. */
function criticalWarningBlocks(plan: Plan): readonly Block[] {
  const pkg = getPackaging(plan);
  const { strategy, givenUp, takesOver = [] } = plan;
  const losses = summarizeLosses(plan);
  const holders = takesOver.map((holder) =>
    text(strong(PLAN_CARD.takesOver(holder.installation)), formatTakeover(holder, pkg)),
  );
  if (losses.length > 0) return [...holders, summaryBlock(losses)];
  if (!isBreakGlass(strategy)) return holders;
  return [...holders, text(strong(PLAN_CARD.excludes(givenUp?.member)), PLAN_CARD.neverRecommended())];
}

/** The timeout of a polled step covers only one call, so its wait may be longer. */
function getTimeLimitMs({ call, timeoutMs }: PlanStep): number {
  return Math.max(timeoutMs, 'waitS' in call ? call.waitS * 1000 : 0, 'settleS' in call ? call.settleS * 1000 : 0);
}

function stagesTable(plan: Plan): Block {
  const pkg = getPackaging(plan);
  return table(
    PLAN_CARD.stepColumns(),
    plan.stages.map((stage, index) => [
      String(index + 1),
      formatStageTitle(plan, stage, pkg) + (stage.ifRebootDue === undefined ? '' : PLAN_CARD.ifRebootDue()),
      stage.steps.flatMap(listCalledMembers).join(', '),
      `${Math.ceil(Math.max(0, ...stage.steps.map(getTimeLimitMs)) / 1000)} s`,
    ]),
  );
}

/** Describes the SQL statements of the plan, which are its only direct changes to the cluster database. */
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

type ApprovedSteps = Pick<PlanView, 'plan' | 'compiled'>;

interface ShownCommand {
  readonly step: string;
  readonly members: string;
  readonly call: string;
  readonly remark: string;
  readonly sql: readonly string[];
}

/** A chat shortens the largest block first. Many small ones would therefore displace the warnings and the packages. */
const MAX_SEPARATE_COMMANDS = 16;

/** Shows what the approval covers for each step. Members that run the same command or script share one block. */
export function commandBlocks(steps: ApprovedSteps, listSql: ListStepSql): readonly Block[] {
  if (hasScripts(steps)) {
    return groupByText(steps.compiled).map(({ step, members }) => code(step.text, PLAN_CARD.script(step.id, members)));
  }
  const planned = steps.plan.stages.flatMap((stage) => stage.steps);
  const commands = groupByText(steps.compiled).map(({ step, members }): ShownCommand => {
    const own = planned.find(({ id, member }) => id === step.id && member === step.member);
    return {
      step: step.id,
      members: own?.member === members ? listAll(listCalledMembers(own)) : members,
      call: splitCodeHash(step)?.call ?? step.text,
      remark: own === undefined ? '' : formatCommandNote(steps.plan, own, getTimeLimitMs(own)),
      sql: own === undefined ? [] : listSql(own.call),
    };
  });
  const blocks =
    commands.length > MAX_SEPARATE_COMMANDS ? [commandListBlock(commands)] : commands.flatMap(oneCommandBlocks);
  const hashes = new Set(steps.compiled.flatMap((step) => splitCodeHash(step)?.codeHash ?? []));
  return [...blocks, ...[...hashes].map((hash) => note(PLAN_CARD.codeHash(), mono(`code=${hash}`)))];
}

function oneCommandBlocks({ step, members, call, remark, sql }: ShownCommand): readonly Block[] {
  return [
    code(call, PLAN_CARD.command(step, members)),
    ...(remark === '' ? [] : [note(remark)]),
    ...(sql.length === 0 ? [] : [code(sql.join('\n'), PLAN_CARD.sql(step))]),
  ];
}

/** Slack may fold any other long block, which would hide from an approver what the approval covers. */
function commandListBlock(commands: readonly ShownCommand[]): Block {
  const lines = commands.flatMap(({ step, members, call, remark, sql }) => [
    `# ${PLAN_CARD.command(step, members)}`,
    call,
    ...(remark === '' ? [] : [`# ${remark}`]),
    ...(sql.length === 0 ? [] : [`# ${PLAN_CARD.sql(step)}`, ...sql]),
  ]);
  return verbatim(lines.join('\n'), PLAN_CARD.commands());
}

/** Whether the run holds shell scripts instead of calls, as a run of Lockstep 0.1 does. */
function hasScripts({ compiled }: ApprovedSteps): boolean {
  return compiled.some((step) => splitCodeHash(step) === null);
}

function foldedScriptBlocks({ run, compiled }: PlanView): readonly Block[] {
  return [
    ...(run === null ? [] : [note(PLAN_CARD.fullScripts(), mono(`/lxd runs ${run} --text`))]),
    ...groupByText(compiled).map(({ step, members }) => foldedCode(step.text, PLAN_CARD.script(step.id, members))),
  ];
}

function groupByText(compiled: readonly CompiledStep[]): readonly { step: CompiledStep; members: string }[] {
  const groups = new Map<string, { readonly step: CompiledStep; readonly members: string[] }>();
  for (const step of compiled) {
    const key = `${step.id}\n${step.text}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { step, members: [step.member] });
    else group.members.push(step.member);
  }
  return [...groups.values()].map(({ step, members }) => ({ step, members: listAll(members) }));
}

/**
 * Lists the alternative strategies. A dry run gives the reason for each; an approval request only names those that are
 * unavailable.
 */
function alternativeBlocks({ alternatives, run, plan }: PlanView): readonly Block[] {
  if (alternatives.length === 0) return [];
  if (run === null) {
    return [
      table(
        PLAN_CARD.alternativeColumns(),
        alternatives.map(({ strategy, possible, why }) => [strategy, PLAN_CARD.availability(possible), why]),
      ),
    ];
  }
  const unavailable = alternatives.filter(({ possible }) => !possible).map(({ strategy }) => strategy);
  return [
    ...alternatives
      .filter(({ possible }) => possible)
      .map(({ strategy, why }) => text(PLAN_CARD.alternative(), strong(strategy), `. ${why}`)),
    ...(unavailable.length === 0
      ? []
      : [note(PLAN_CARD.notPossible(unavailable.join(', ')), mono(`/lxd recover ${plan.cluster} --dry-run`))]),
  ];
}

/** Says who requested the run and why, how many approvals are still needed, from whom and until when. */
function requestBlocks(view: PlanView): readonly Block[] {
  const { expiresAt, now, lapsed = [], missingLink = null } = view;
  if (view.run === null) return [];
  const given = view.approvals.filter((record) => record.decision === 'approve');
  const left = Math.max(1, view.required - given.length);
  const names = given.map(({ describedAs }) => toDisplayName(describedAs));
  return [
    text(formatRequester(toDisplayName(view.requestedBy), view.reason)),
    text(
      given.length === 0 ? '' : PLAN_CARD.approvedBy(listAll(names)),
      ...(view.windowOpensAt === undefined
        ? [formatApprovalsNeeded(view.plan, left, given.length > 0), ...approverParts(view)]
        : closedWindowParts(view, view.windowOpensAt)),
      expiresAt === null ? '.' : PLAN_CARD.expires(formatMinutes(expiresAt - now), clockTime(expiresAt, now)),
    ),
    ...(lapsed.length === 0 ? [] : [text(formatInvalidatedApprovals(lapsed.map(({ says }) => says)))]),
    ...(missingLink === null ? [] : [text(formatMissingLinkNote(missingLink))]),
    ...(isRepairLockedOut(view) ? repairNowBlocks(view.run, view.plan) : approveCommandBlocks(view)),
  ];
}

/** Whether the plan repairs an outage, and the closed window leaves no one who could approve it. */
function isRepairLockedOut({ plan, windowOpensAt, approvers }: PlanView): boolean {
  return plan.isRepair === true && windowOpensAt !== undefined && approvers.length === 0;
}

function closedWindowParts(view: PlanView, opensAt: number): readonly Part[] {
  const time = formatInWindowZone(view, opensAt);
  if (isRepairLockedOut(view)) return [PLAN_CARD.repairWindowClosed(time)];
  return [PLAN_CARD.windowClosed(time, view.approvers.length > 0), ...people(view.approvers)];
}

/** `explain` has no commands by hand while a plan waits, and never for a run that declares members dead. */
function repairNowBlocks(run: string, plan: Plan): readonly Block[] {
  const approve = formatApproveCommand(run, plan, { needsBreakGlass: false });
  return [
    text(...richTextParts(PLAN_CARD.exemptRepair(approve))),
    ...(listDeadMembers(plan).length > 0 ? [] : [text(...richTextParts(PLAN_CARD.repairByHand(plan.cluster)))]),
  ];
}

/** Shows the `approve` command if it needs a confirmation. */
function approveCommandBlocks({ run, plan, windowOpensAt, approvers }: PlanView): readonly Block[] {
  const hasDead = listDeadMembers(plan).length > 0;
  const needsBreakGlass = windowOpensAt !== undefined;
  const needsConfirmation = hasDead || listStopConfirmations(plan).length > 0;
  if (run === null || (needsBreakGlass ? approvers.length === 0 : !needsConfirmation)) return [];
  return [
    text(
      hasDead ? PLAN_CARD.typeNames(plan) : PLAN_CARD.typeCommand(),
      mono(`/lxd ${formatApproveCommand(run, plan, { needsBreakGlass })}`),
    ),
  ];
}

function approverParts({ approvers, plan, allowRequester }: PlanView): readonly Part[] {
  if (approvers.length === 0) return [formatNoApprovers(plan)];
  const mayIncludeRequester = !allowRequester && approvers.some((one) => one === '*' || one.split(':').length > 2);
  return [...people(approvers), ...(mayIncludeRequester ? [PLAN_CARD.notRequester()] : [])];
}

/**
 * Builds the command that requests this exact plan. It includes `--to`, because without a target the same strategy may
 * choose a different version.
 */
function buildRequestCommand(plan: Plan): string {
  const { to, undoes, instancesPolicy, startsAt, takesOver } = plan;
  return [
    formatRequestCommand(plan.cluster, readProcedure(plan)),
    ...(to === undefined ? [] : [`--to ${to}`]),
    ...(undoes === undefined ? [] : [`--of ${undoes.run}`]),
    ...(instancesPolicy === 'keep' ? [] : [`--instances ${instancesPolicy}`]),
    ...(startsAt === undefined ? [] : [`--at "${clockTime(startsAt)}"`]),
    ...(takesOver === undefined ? [] : ['--take-over']),
  ].join(' ');
}
