/**
 * The run card, its Details view, the run list and their JSON data. The card is edited in place as the run progresses.
 */
import { toDisplayName } from '../../domain/common/person.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { isHostMaintenance } from '../../domain/common/operation-names.ts';
import { capitalizeRichText } from '../../domain/common/rich-text.ts';
import type { RunData, RunsData } from '../../json/data.ts';
import { requiresBreakGlass } from '../../domain/plan/plan.ts';
import { listPlannedInstances } from '../../domain/plan/planned-instances.ts';
import { formatApproveCommand } from '../../messages/cards/plan.ts';
import { canRetry, findApprovalRequest } from '../../domain/run/admission.ts';
import { hasLackingInstance, listComparedHosts } from '../../domain/run/host-comparisons.ts';
import { type HostProgress, listHostProgress } from '../../domain/run/host-progress.ts';
import { findInstanceOutcome, readAchievedProcedure } from '../../domain/run/instance-outcome.ts';
import {
  findStartBlock,
  isScheduled,
  isEnded,
  isReplanRefused,
  type Run,
  type RunState,
  type StepState,
} from '../../domain/run/run.ts';
import {
  isDaemonBack,
  isSkipped,
  listAffectedMembers,
  listStageRecords,
  getWorstStepState,
} from '../../domain/run/steps.ts';
import {
  formatRunHeadline,
  formatStageMembers,
  formatRunDecision,
  formatRunDuration,
  formatRecordedCountChange,
  formatRunsTitle,
  RUN_CARD,
} from '../../messages/cards/run.ts';
import { formatComparisonResult, listLackingInstances } from '../../messages/runs/comparison.ts';
import { formatMeasuredDowntime } from '../../messages/runs/downtime.ts';
import { measuredDowntime, measuredWait } from '../../domain/run/downtime.ts';
import {
  buildReplanCommand,
  findFollowUp,
  formatRunState,
  STEP_LABELS,
  formatStrategySummary,
} from '../../messages/cards/values.ts';
import { isoTime, clockTime, formatDuration, formatElapsed } from '../../text/time.ts';
import { listTruncated, quoteOutput, splitSentences } from '../../text/grammar.ts';
import { formatHostProgress, HOST_PROGRESS_COLUMNS } from '../../procedures/shared/host-messages.ts';
import { formatStageTitle } from '../../messages/plans/stages.ts';
import { findLeadingSuspicion, formatRunNow } from '../../messages/cards/run-now.ts';
import { formatStepNote } from '../../messages/runs/step.ts';
import {
  code,
  fields,
  heading,
  message,
  nextCommand,
  note,
  strong,
  table,
  text,
  richTextParts,
  type Part,
} from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { backupBlocks, listBackups } from './backups.ts';
import { hostResultsData, updatesData } from './host-data.ts';
import { approvalCardBlocks, approvedPlanBlocks, commandBlocks, type ListStepSql, type PlanView } from './plan.ts';
import { nowBlock } from './remediation.ts';
import { cardExplanationBlocks, fullExplanationBlocks } from './run-explanation.ts';
import { formatExcludedFollowUp } from '../../procedures/shared/effect-messages.ts';
import { getMessages } from '../../procedures/index.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { toSingleLine } from '../../domain/common/truncate.ts';
import { cardWayBackBlocks, fullWayBackBlocks } from './way-back.ts';
import { formatSuspicion } from '../../messages/runs/updated-hosts.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';

export function runData(run: Run): RunData {
  const found = findInstanceOutcome(run);
  const comparisons = run.steps.flatMap(({ member, note: result }) =>
    result?.code === 'compared' ? { member, ...result.comparison } : [],
  );
  return {
    kind: 'run',
    run: run.id,
    cluster: run.cluster,
    strategy: run.strategy,
    state: run.state,
    startsAt: run.plan.startsAt === undefined ? null : isoTime(run.plan.startsAt),
    steps: run.steps.map((step) => ({
      id: step.id,
      member: step.member,
      state: isSkipped(step) ? 'skipped' : step.state,
    })),
    fates: listPlannedInstances(run.plan),
    ...hostResultsData(run),
    ...(comparisons.length > 0 && { comparisons }),
    instances: found ? { differing: found.differing, stopped: found.stopped, unread: found.unread } : null,
    ...(run.strategy === 'upgrade' && { upgrade: { downtimeMs: measuredDowntime(run), waitMs: measuredWait(run) } }),
  };
}

export function runDetailData(run: Run, prunedAt: number | null = null): RunData {
  return {
    ...runData(run),
    ...updatesData(run.plan),
    backups: listBackups(run, prunedAt),
    outputs: run.steps.map(({ id, member, output }) => ({ id, member, text: output })),
  };
}

export function runsData(runs: readonly Run[]): RunsData {
  return {
    kind: 'runs',
    runs: runs.map(({ id, cluster, strategy, state, createdAt }) => ({
      run: id,
      cluster,
      strategy,
      state,
      at: isoTime(createdAt),
    })),
  };
}

export interface RunView {
  readonly run: Run;
  /** Set if the run is paused and needs another approval. */
  readonly plan?: PlanView | null;
  /** The time of rendering, in ms since the epoch. */
  readonly now: number;
  readonly actions: readonly Action[];
}

/** Builds the run card: the run's state and any action required. `runDetailMessage` has the rest. */
export function runMessage({ run, plan = null, now, actions }: RunView): Message {
  const title = `${run.cluster}: ${formatRunHeadline(run)}`;
  const approval = plan === null ? [] : approvalCardBlocks(plan);
  const blocks = [heading(title), ...progressBlocks(run, now), ...approval, footerNote(run)];
  const card = message(title, getRunTone(run), blocks, actions);
  return isDaemonBack(run) ? { ...card, isMilestone: true } : card;
}

/** Builds what has happened in a run, and its Now line. The run card and the incident card both use these blocks. */
export function progressBlocks(run: Run, now: number, lines: number = MAX_EXPLANATION_LINES): readonly Block[] {
  const advice = [...nowBlocks(run), ...cardWayBackBlocks(run)];
  const facts = [
    ...progressBarBlocks(run, now),
    ...hostProgressBlocks(run),
    ...scheduleBlocks(run),
    ...resultBlocks(run),
    ...comparisonBlocks(run),
    ...cardExplanationBlocks(run, lines),
    ...excludedMemberBlocks(run, run.state === 'paused' ? 'short' : 'full'),
    ...abortBlocks(run),
    ...outcomeBlocks(run, now),
  ];
  const suspicion = findLeadingSuspicion(run);
  return suspicion === undefined ? [...facts, ...advice] : [text(formatSuspicion(suspicion)), ...advice, ...facts];
}

/** Maximum lines of a run's explanation on its card. */
const MAX_EXPLANATION_LINES = 6;

/** A run's own follow-up comes before any other advice. */
function nowBlocks(run: Run): readonly Block[] {
  const advice = findFollowUp(run)?.text ?? formatRunNow(run);
  return advice === null ? [] : [nowBlock(capitalizeRichText(advice))];
}

/** Shows where each member of a rolling reboot stands. Members at the same point share a row. */
function hostProgressBlocks(run: Run): readonly Block[] {
  const pkg = getPackaging(run.plan);
  const hosts = run.startedAt === null || run.state === 'succeeded' ? [] : listHostProgress(run);
  const cells = hosts.map((host) => ({ ...host, text: formatHostProgress(host, run.state, pkg) }));
  const rows = cells
    .filter((cell) => cells.find(({ text: other }) => other === cell.text) === cell)
    .map((first) => [
      STEP_LABELS[getHostState(first, run)].slice(0, 1),
      listTruncated(cells.filter((cell) => cell.text === first.text).map(({ member }) => member)),
      first.text,
    ]);
  return rows.length === 0 ? [] : [table(HOST_PROGRESS_COLUMNS, rows)];
}

function getHostState({ step, state, isReverted }: HostProgress, run: Run): StepState {
  if (isReverted) return 'failed';
  return step !== null && run.state === 'running' ? 'started' : state;
}

function scheduleBlocks(run: Run): readonly Block[] {
  if (!isScheduled(run)) return [];
  return [text(RUN_CARD.scheduled(formatRunDecision(run, '')))];
}

const BAR_CELLS = 10;

function progressBarBlocks(run: Run, now: number): readonly Block[] {
  if (run.state !== 'running') return [];
  const done = run.steps.filter(({ state }) => state === 'done').length;
  const cells = Math.floor((done / Math.max(1, run.steps.length)) * BAR_CELLS);
  const bar = `${'▓'.repeat(cells)}${'░'.repeat(BAR_CELLS - cells)}`;
  const decided = formatRunDecision(run, ' · ');
  return [text(`${bar}  `, ...elapsedParts(run, now), ...(decided === '' ? [] : [decided]))];
}

function elapsedParts({ startedAt }: Run, now: number): readonly Part[] {
  return startedAt === null ? [] : [{ kind: 'plain', text: formatElapsed(now - startedAt), since: startedAt }];
}

/** Summarizes a finished run: what changed, who approved or rejected it, and how long it took. */
function outcomeBlocks(run: Run, now: number): readonly Block[] {
  if (!isEnded(run.state)) return [];
  const took = formatRunDuration(run, now);
  // A removal and a restore can start instances without stopping any.
  const isUntouched =
    (run.plan.instancesStopped === 0 || hasRebootedNothing(run)) &&
    run.strategy !== 'remove' &&
    run.strategy !== 'restore' &&
    (run.explanation ?? []).every(leavesWorkOpen);
  const parts = [
    formatRecordedCountChange(run),
    run.approvals.length === 0 ? null : `${formatRunDecision(run, '')}.`,
    took === null ? null : RUN_CARD.took(took),
    formatMeasuredDowntime(run),
    run.state === 'succeeded' && isUntouched ? RUN_CARD.untouched() : null,
  ].filter((part) => part !== null);
  // After a rollback the card names two runs, so it says which one the summary is about.
  const label = run.state === 'rolled-back' ? RUN_CARD.originalRun() : '';
  return parts.length === 0 ? [] : [text(`${label}${parts.join(' ')}`)];
}

function leavesWorkOpen({ code: event }: RunEvent): boolean {
  return ['not-in-step', 'kernel-unused', 'move-copies', 'reboot-left', 'window-closed'].includes(event);
}

function hasRebootedNothing(run: Run): boolean {
  return isHostMaintenance(run.strategy) && listAffectedMembers(run, 'reboot').length === 0;
}

function footerNote(run: Run): Block {
  const request = RUN_CARD.footnote(run.id, run.plan, run.requesterDescribedAs);
  // A paused run needs the room for its cause.
  if (run.incident === null || run.state === 'paused') return note(request);
  // An incident's thread has no lines for the request and the approval. Once a run has started, its card names the approvers above.
  const reason = run.reason === null ? '' : `: ${quoteOutput(toSingleLine(run.reason))}`;
  return note(request + reason + (isEnded(run.state) || run.state === 'running' ? '' : formatRunDecision(run, ' · ')));
}

/** Builds a short reply with the state of a run. The run card has the rest. */
export function runLineMessage(run: Run): Message {
  const took = run.startedAt === null || run.endedAt === null ? null : formatDuration(run.endedAt - run.startedAt);
  const title = RUN_CARD.title(run.id, run.cluster, formatRunState(run), took);
  return message(title, getRunTone(run), [
    heading(title),
    ...fullExplanationBlocks(run),
    nextCommand(...commandsAfterRun(run)),
  ]);
}

const RESULT_LINE = /^lockstep-result .*$/gm;

/** Builds the Details view of a run: every step with its members, result and raw output, and the backups. */
export function runDetailMessage(run: Run, now: number, prunedAt: number | null = null): Message {
  const pkg = getPackaging(run.plan);
  const title = RUN_CARD.title(run.id, run.cluster, formatRunState(run));
  // The tables already show a step that simply succeeded, and a note repeats the result line of its output.
  const outputs = run.steps.flatMap((step) => {
    const output = (step.note === null ? step.output : step.output?.replaceAll(RESULT_LINE, ''))?.trim() ?? '';
    return output === '' ? [] : [code(output, RUN_CARD.output(step.id, step.member))];
  });
  const notes = run.steps.flatMap((step) =>
    step.note === null || isSkipped(step) || (step.state === 'done' && step.note.code === 'answer')
      ? []
      : [note(RUN_CARD.stepNote(step.id, step.member, formatStepNote(step.note, pkg)))],
  );
  return message(title, getRunTone(run), [
    heading(title),
    text(RUN_CARD.strategy(run.strategy, formatStrategySummary(run.strategy))),
    ...fullExplanationBlocks(run),
    ...fullWayBackBlocks(run),
    ...excludedMemberBlocks(run, 'full'),
    ...followUpBlocks(run),
    ...resultBlocks(run),
    ...comparisonBlocks(run),
    ...abortBlocks(run),
    stepsTable(run),
    fields([
      [RUN_CARD.requestedBy(), toDisplayName(run.requesterDescribedAs)],
      [RUN_CARD.decision(), run.approvals.length === 0 ? null : formatRunDecision(run, '')],
      [RUN_CARD.duration(), formatRunDuration(run, now)],
      [RUN_CARD.databaseChange(), formatRecordedCountChange(run)],
    ]),
    ...backupBlocks(listBackups(run, prunedAt), now, pkg),
    ...notes,
    ...approvedPlanBlocks(run.plan),
    ...outputs,
    nextCommand(...commandsAfterRun(run)),
  ]);
}

/** Shows the exact commands that the run's approval covers. */
export function runTextMessage(run: Run, listSql: ListStepSql): Message {
  const title = RUN_CARD.scriptsTitle(run.id);
  return message(title, 'neutral', [
    heading(title),
    text(RUN_CARD.digest(run.digest)),
    ...commandBlocks(run, listSql),
    nextCommand(...commandsAfterRun(run)),
  ]);
}

export function runsMessage(runs: readonly Run[], now: number, { hasOlder }: { readonly hasOlder: boolean }): Message {
  if (runs.length === 0)
    return message(RUN_CARD.noneTitle(), 'neutral', [text(RUN_CARD.none()), nextCommand('status')]);
  const title = formatRunsTitle(runs.length);
  return message(title, 'neutral', [
    heading(title),
    table(
      RUN_CARD.listColumns(),
      runs.map((run) => [
        run.id,
        run.cluster,
        run.strategy,
        isScheduled(run) ? RUN_CARD.scheduledFor(clockTime(run.plan.startsAt ?? 0, now)) : run.state,
        clockTime(run.createdAt, now),
        toDisplayName(run.requesterDescribedAs),
      ]),
      [0, 1, 2, 3],
    ),
    ...(hasOlder ? [text(RUN_CARD.olderOmitted())] : []),
    nextCommand(`runs ${runs[0]?.id ?? ''}`),
  ]);
}

/** Returns the commands to suggest for a run in its current state. */
function commandsAfterRun(run: Run): readonly string[] {
  const followUp = findFollowUp(run);
  if (followUp !== undefined) return followUp.commands;
  switch (run.state) {
    case 'drafted':
    case 'awaiting-approval':
      return [formatApproveCommand(run.id, run.plan), `reject ${run.id}`];
    case 'approved':
    case 'running':
      return [`wait ${run.id}`, `abort ${run.id}`];
    case 'paused':
      return [`runs ${run.id}`, ...commandsToContinue(run), `abort ${run.id}`];
    case 'succeeded':
    case 'rolled-back':
      return [`status ${run.cluster}`, `timeline ${run.cluster}`];
    case 'accepted':
    case 'failed':
    case 'aborted':
      return [`status ${run.cluster}`, `runs ${run.id}`];
    case 'rejected':
    case 'expired':
    case 'superseded':
    case 'stale':
      return [isReplanRefused(run) ? `status ${run.cluster}` : buildReplanCommand(run)];
    default:
      return assertNever(run.state);
  }
}

function commandsToContinue(run: Run): readonly string[] {
  if (findApprovalRequest(run) !== undefined) return [formatApproveCommand(run.id, run.plan)];
  if (run.explanation?.at(-1)?.code === 'explain') return [`explain ${run.cluster}`];
  return canRetry(run) ? [`resume ${run.id} retry`] : [];
}

/**
 * Returns the tone of a run card. A break-glass run is never shown as good, because even a success requires a manual
 * follow-up.
 */
export function getRunTone(run: Run): Tone {
  if (findStartBlock(run) !== undefined) return 'warning';
  const tone = getStateTone(run.state);
  if (tone === 'good' && findInstanceOutcome(run)?.differing[0] !== undefined) return 'warning';
  if (tone === 'good' && hasLackingInstance(run)) return 'warning';
  if (tone === 'good' && run.explanation?.some(leavesWorkOpen) === true) return 'warning';
  if (!requiresBreakGlass(run.plan)) return tone;
  return tone === 'good' ? 'warning' : tone === 'info' ? 'danger' : tone;
}

/** The short form has only the warning, and leaves the steps to Details. */
function excludedMemberBlocks({ plan }: Run, form: 'short' | 'full'): readonly Block[] {
  if (plan.givenUp === undefined) return [];
  const followUp = formatExcludedFollowUp(plan.givenUp);
  return [text(strong(RUN_CARD.followUp()), form === 'full' ? followUp : (splitSentences(followUp)[0] ?? ''))];
}

function followUpBlocks(run: Run): readonly Block[] {
  const followUp = findFollowUp(run);
  return followUp === undefined ? [] : [text(strong(RUN_CARD.followUp()), ...richTextParts(followUp.text))];
}

function resultBlocks(run: Run): readonly Block[] {
  if (run.state !== 'succeeded' && run.state !== 'accepted') return [];
  const procedure = readAchievedProcedure(run);
  const result = getMessages(procedure).result?.(procedure, run, getPackaging(run.plan));
  return (result ?? '').split('\n').flatMap((line) => (line === '' ? [] : [text(line)]));
}

/** A run that has not succeeded still names the instances that lack something. */
function comparisonBlocks(run: Run): readonly Block[] {
  if (!isEnded(run.state)) return [];
  const isComplete = run.state === 'succeeded' || run.state === 'accepted';
  const lines = [...listLackingInstances(run), isComplete ? formatComparisonResult(listComparedHosts(run)) : ''];
  return lines.filter((line) => line !== '').map((line) => text(line));
}

function getStateTone(state: RunState): Tone {
  switch (state) {
    case 'succeeded':
      return 'good';
    case 'failed':
    case 'paused':
      return 'danger';
    case 'drafted':
    case 'awaiting-approval':
    case 'accepted':
    case 'stale':
    case 'aborted':
    case 'expired':
    case 'rejected':
      return 'warning';
    case 'rolled-back':
    case 'superseded':
      return 'neutral';
    case 'approved':
    case 'running':
      return 'info';
    default:
      return assertNever(state);
  }
}

/** Builds a table with one row per stage. Each row shows the status symbol of its least advanced member. */
function stepsTable(run: Run): Block {
  const pkg = getPackaging(run.plan);
  return table(
    RUN_CARD.stepColumns(),
    run.plan.stages.map((stage, index) => {
      const steps = listStageRecords(run, stage);
      return [
        steps.every(isSkipped) ? '–' : STEP_LABELS[getWorstStepState(steps)].slice(0, 1),
        `${index + 1}. ${formatStageTitle(run.plan, stage, pkg)}`,
        formatStageMembers(steps),
      ];
    }),
  );
}

function abortBlocks(run: Run): readonly Block[] {
  if (run.abortRequestedBy === null || isEnded(run.state)) return [];
  return [text(RUN_CARD.abortRequested(run.abortRequestedBy))];
}
