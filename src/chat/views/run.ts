/**
 * A run: its card, edited in place, with one line of progress and what a person has to decide; the whole of it for whoever asks; the list
 * of runs. Owns their `data`.
 */
import { assertNever } from '../../domain/base/assert-never.ts';
import type { RunData, RunsData } from '../../domain/data.ts';
import { momentWords } from '../../words/spans.ts';
import type { MemberName } from '../../domain/base/ids.ts';
import { takesGlass, type Plan, type PlanStage } from '../../domain/plan/plan.ts';
import { gapOf } from '../../domain/run/gap.ts';
import {
  isAppointed,
  isEnded,
  type Run,
  type RunState,
  type StepRecord,
  type StepState,
} from '../../domain/run/run.ts';
import { followUpWords } from '../../words/plans/index.ts';
import { stageTitle } from '../../words/plans/stages.ts';
import { toldApart } from '../../words/runs/run.ts';
import { stepWords } from '../../words/runs/step.ts';
import { STRATEGY_WORDS } from '../../words/strategies.ts';
import { backupBlocks, backupsOf } from './backups.ts';
import { fitting, sentencesOf } from '../budget.ts';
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
  withCommands,
  type Part,
} from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { exactTexts, waitsWords } from './plan.ts';
import {
  actOf,
  againCommand,
  describeDuration,
  describeSoFar,
  isoTime,
  listOf,
  lowered,
  shortTime,
  shortVersion,
  standsWords,
  STEP_SIGN,
} from '../../words/cards.ts';

export function runData(run: Run): RunData {
  return {
    kind: 'run',
    run: run.id,
    cluster: run.cluster,
    strategy: run.strategy,
    state: run.state,
    startsAt: run.plan.startsAt === undefined ? null : isoTime(run.plan.startsAt),
    steps: run.steps.map(({ id, member, state }) => ({ id, member, state })),
  };
}

export function runDetailData(run: Run, prunedAt: number | null = null): RunData {
  return {
    ...runData(run),
    backups: backupsOf(run, prunedAt),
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
  /** When it is shown, ms. */
  readonly now: number;
  readonly actions: readonly Action[];
}

/** The card: where it stands, what is needed of whom. Everything else is in `runDetailMessage`. */
export function runMessage({ run, now, actions }: RunView): Message {
  const title = `${run.cluster}: ${headOf(run)}`;
  return message(title, toneOfRun(run), [heading(title), ...progressBlocks(run, now), runNote(run)], actions);
}

/** Its progress, outcome or question, for its own card and for that of its incident. */
export function progressBlocks(run: Run, now: number, lines: number = MOST_EXPLANATION): readonly Block[] {
  return [
    ...barBlocks(run, now),
    ...appointmentBlocks(run),
    ...explanationBlocks(run, lines),
    ...givenUpBlocks(run),
    ...abortBlocks(run),
    ...outcomeBlocks(run, now),
  ];
}

/** Lines that an explanation may take on a card. */
const MOST_EXPLANATION = 5;

/** What is so, before any id. */
export function headOf(run: Run): string {
  const act = actOf(run);
  switch (run.state) {
    case 'drafted':
    case 'awaiting-approval':
      return waitsWords(run.plan, run.approvals.length > 0);
    case 'approved':
      return `${act} approved, ${startWords(run)}`;
    case 'running':
      return `${act === 'upgrade' ? 'upgrading' : 'recovering'}, ${stageWords(run)}`;
    case 'paused':
      return `${act} paused at ${stageWords(run)}`;
    case 'succeeded':
      return doneWords(run.plan);
    case 'accepted':
      return `${act} ended on a person’s word, not verified`;
    case 'failed':
      return `${act} failed, nothing was changed`;
    case 'rolled-back':
      return `the ${act} was undone`;
    case 'aborted':
      return `${act} stopped by a person`;
    case 'rejected':
      return `${act} rejected`;
    case 'expired':
      return `nobody approved the ${act} in time`;
    case 'superseded':
      return `the ${act} gave way to a newer plan`;
    case 'stale':
      return run.explanation?.some((says) => says.code === 'start-missed') === true
        ? 'not started, Lockstep was off at that time'
        : 'not started, the cluster changed after the approval';
    default:
      return assertNever(run.state);
  }
}

function doneWords({ upgrade, givenUp }: Plan): string {
  if (upgrade !== undefined) return `every member has LXD ${shortVersion(upgrade.version)}`;
  return givenUp === undefined ? 'in step again' : `in step again, without ${givenUp.member}`;
}

function startWords({ plan }: Run): string {
  return plan.startsAt === undefined ? 'about to start' : `starts ${momentWords(plan.startsAt)}`;
}

/** `step 3 of 5: wait until LXD has taken the patch`; the verification is what comes after the last. */
function stageWords(run: Run): string {
  const { stages } = run.plan;
  const at = stageAt(run);
  const stage = stages[at];
  if (stage === undefined) return 'the last step: make sure that all is well';
  return `step ${at + 1} of ${stages.length}: ${lowered(stageTitle(run.plan, stage))}`;
}

/** Index of the first stage that is not done; their number where all are. */
function stageAt(run: Run): number {
  const open = run.plan.stages.findIndex((stage) => leastOf(stepsOf(run, stage)) !== 'done');
  return open === -1 ? run.plan.stages.length : open;
}

function appointmentBlocks(run: Run): readonly Block[] {
  if (!isAppointed(run)) return [];
  return [text(`${decidedBy(run, '')}. Before it starts the members are looked at again. Nothing runs until then.`)];
}

const BAR_CELLS = 10;

function barBlocks(run: Run, now: number): readonly Block[] {
  if (run.state !== 'running' && run.state !== 'paused') return [];
  const done = run.steps.filter(({ state }) => state === 'done').length;
  const cells = Math.floor((done / Math.max(1, run.steps.length)) * BAR_CELLS);
  const bar = `${'▓'.repeat(cells)}${'░'.repeat(BAR_CELLS - cells)}`;
  const decided = decidedBy(run, ' · ');
  return [text(`${bar}  `, ...soFarOf(run, now), ...(decided === '' ? [] : [decided]))];
}

function soFarOf({ startedAt, state }: Run, now: number): readonly Part[] {
  if (startedAt === null) return [];
  const soFar = describeSoFar(now - startedAt);
  return state === 'running' ? [{ kind: 'plain', text: soFar, since: startedAt }] : [soFar];
}

/** What came of it, who decided, how long it took. */
function outcomeBlocks(run: Run, now: number): readonly Block[] {
  if (!isEnded(run.state)) return [];
  const took = tookOf(run, now);
  const parts = [
    countsOf(run),
    run.approvals.length === 0 ? null : `${decidedBy(run, '')}.`,
    took === null ? null : `It ran ${took}.`,
    gapWords(run),
    run.state === 'succeeded' && run.plan.instancesStopped === 0 ? 'No instance was touched.' : null,
  ].filter((part) => part !== null);
  return parts.length === 0 ? [] : [text(parts.join(' '))];
}

/** What people noticed of an upgrade. */
function gapWords(run: Run): string | null {
  const gap = run.strategy === 'upgrade' && run.state === 'succeeded' ? gapOf(run) : null;
  return gap === null ? null : `LXD answered nobody for ${describeSoFar(gap)} of that.`;
}

function runNote(run: Run): Block {
  return note(`${run.id} · ${run.strategy} · asked for by ${run.requesterDescribedAs}`);
}

/** How it stands, in short: its card says the rest. */
export function runLineMessage(run: Run): Message {
  const took =
    run.startedAt === null || run.endedAt === null ? '' : ` after ${describeDuration(run.endedAt - run.startedAt)}`;
  const title = `${run.id} on ${run.cluster}: ${standsWords(run)}${took}`;
  return message(title, toneOfRun(run), [
    heading(title),
    ...explanationBlocks(run),
    nextCommand(...commandsAfterRun(run)),
  ]);
}

/** All that is known of it: each step with its member, what it said, which copies it left. */
export function runDetailMessage(run: Run, now: number, prunedAt: number | null = null): Message {
  const title = `${run.id} on ${run.cluster}: ${standsWords(run)}`;
  const outputs = run.steps.flatMap((step) =>
    step.output === null || step.output.trim() === ''
      ? []
      : [code(step.output, `${step.id} on ${step.member}: last lines of its output`)],
  );
  const notes = run.steps.flatMap((step) =>
    step.note === null ? [] : [note(`${step.id} on ${step.member}: ${stepWords(step.note)}`)],
  );
  return message(title, toneOfRun(run), [
    heading(title),
    text(`${run.strategy}: ${STRATEGY_WORDS[run.strategy].does}.`),
    ...explanationBlocks(run),
    ...givenUpBlocks(run),
    ...abortBlocks(run),
    stepsTable(run),
    fields([
      ['Asked for by', run.requesterDescribedAs],
      ['Decided', run.approvals.length === 0 ? null : decidedBy(run, '')],
      ['Took', tookOf(run, now)],
      ['Recorded counts', countsOf(run)],
    ]),
    ...backupBlocks(backupsOf(run, prunedAt), now),
    ...notes,
    ...outputs,
    nextCommand(...commandsAfterRun(run)),
  ]);
}

/** What was approved, to the letter. */
export function runTextMessage(run: Run): Message {
  const title = `${run.id}: what each step runs, exactly`;
  return message(title, 'neutral', [
    heading(title),
    text(`Digest ${run.digest}. An approval covers these texts and nothing else.`),
    ...exactTexts(run.compiled),
    nextCommand(...commandsAfterRun(run)),
  ]);
}

export function runsMessage(runs: readonly Run[]): Message {
  if (runs.length === 0)
    return message('No runs yet', 'neutral', [text('There has been no run yet.'), nextCommand('status')]);
  const title = runs.length === 1 ? 'One run' : `${runs.length} runs, the newest first`;
  return message(title, 'neutral', [
    heading(title),
    table(
      ['run', 'cluster', 'strategy', 'state', 'asked for', 'by'],
      runs.map((run) => [
        run.id,
        run.cluster,
        run.strategy,
        isAppointed(run) ? `for ${momentWords(run.plan.startsAt ?? 0)}` : run.state,
        shortTime(run.createdAt),
        run.requesterDescribedAs,
      ]),
    ),
    nextCommand(`runs ${runs[0]?.id ?? ''}`),
  ]);
}

/** What one could type, given where the run stands. */
function commandsAfterRun(run: Run): readonly string[] {
  switch (run.state) {
    case 'drafted':
    case 'awaiting-approval':
      return [`approve ${run.id}${takesGlass(run.plan) ? ' --break-glass "reason"' : ''}`, `reject ${run.id}`];
    case 'approved':
    case 'running':
      return [`wait ${run.id}`, `abort ${run.id}`];
    case 'paused':
      return [`runs ${run.id}`, `resume ${run.id} retry`, `abort ${run.id}`];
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
      return [againCommand(run)];
    default:
      return assertNever(run.state);
  }
}

/** Break-glass stays loud: also a good end leaves a member to see to. */
export function toneOfRun(run: Run): Tone {
  const tone = toneOfState(run.state);
  if (!takesGlass(run.plan)) return tone;
  return tone === 'good' ? 'warning' : tone === 'info' ? 'danger' : tone;
}

function givenUpBlocks({ plan }: Run): readonly Block[] {
  return plan.givenUp === undefined ? [] : [text(strong('Still to do. '), followUpWords(plan.givenUp))];
}

function toneOfState(state: RunState): Tone {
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

/** What happened comes before the way; what to do next has a place of its own. On a card as much of it as fits. */
function explanationBlocks({ explanation }: Run, lines: number = Infinity): readonly Block[] {
  // The reason of a rejection stands with who rejected.
  const { told } = toldApart((explanation ?? []).filter((one) => one.code !== 'reason'));
  return told === '' ? [] : [text(...withCommands(fitting(sentencesOf(told), lines).join(' ')))];
}

/** As many rows as stages, however many members: the sign is that of the least finished. */
function stepsTable(run: Run): Block {
  return table(
    ['', 'step', 'where'],
    run.plan.stages.map((stage, index) => {
      const steps = stepsOf(run, stage);
      return [STEP_SIGN[leastOf(steps)].slice(0, 1), `${index + 1}. ${stageTitle(run.plan, stage)}`, whereOf(steps)];
    }),
  );
}

function stepsOf(run: Run, stage: PlanStage): readonly StepRecord[] {
  const ids = new Set(stage.steps.map((step) => step.id));
  return run.steps.filter((step) => ids.has(step.id));
}

const LEAST_FIRST = ['unknown', 'failed', 'started', 'pending', 'done'] as const;

function leastOf(steps: readonly StepRecord[]): StepState {
  return LEAST_FIRST.find((state) => steps.some((step) => step.state === state)) ?? 'pending';
}

/** `m1, m2`; where members differ, or something needs a look, `m1 failed, m2 and m3 done`. */
function whereOf(steps: readonly StepRecord[]): string {
  const members = [...new Set(steps.map(({ member }) => member))];
  const stateOf = (member: MemberName): StepState => leastOf(steps.filter((step) => step.member === member));
  const groups = LEAST_FIRST.map((state) => ({ state, names: members.filter((member) => stateOf(member) === state) }));
  const [only, ...others] = groups.filter(({ names }) => names.length > 0);
  if (only === undefined) return '';
  const isPlain = others.length === 0 && (only.state === 'done' || only.state === 'pending');
  if (isPlain) return members.join(', ');
  return [only, ...others].map(({ state, names }) => `${names.join(', ')} ${WHERE_WORDS[state]}`).join('; ');
}

const WHERE_WORDS: Readonly<Record<StepState, string>> = {
  unknown: 'unknown',
  failed: 'failed',
  started: 'running',
  pending: 'waiting',
  done: 'done',
};

function abortBlocks(run: Run): readonly Block[] {
  if (run.abortRequestedBy === null || isEnded(run.state)) return [];
  return [text(`${run.abortRequestedBy} asked to stop; it stops after the step that is under way.`)];
}

/** `Approved by Ben and Cleo`, `Rejected by Ben: not now`; nothing where nobody decided. */
function decidedBy({ approvals }: Run, before: string): string {
  const rejected = approvals.find(({ decision }) => decision === 'reject');
  if (rejected !== undefined) {
    return `${before}Rejected by ${rejected.describedAs}${rejected.reason === null ? '' : `: ${rejected.reason}`}`;
  }
  if (approvals.length === 0) return '';
  const reasons = approvals.flatMap(({ reason }) => (reason === null ? [] : [reason]));
  return `${before}Approved by ${listOf(approvals.map(({ describedAs }) => describedAs))}${reasons.length === 0 ? '' : `: ${reasons.join('; ')}`}`;
}

function tookOf(run: Run, now: number): string | null {
  if (run.startedAt === null) return null;
  return describeDuration((run.endedAt ?? now) - run.startedAt);
}

/** `402 → 387 on m1, m2, m3.`, once it is proved. */
function countsOf(run: Run): string | null {
  if (run.state !== 'succeeded') return null;
  const before = new Set<number>();
  const after = new Set(run.plan.baseline.targets.map((target) => target.extensions));
  for (const { call } of run.plan.stages.flatMap((stage) => stage.steps)) {
    if (call.kind === 'write-patch') for (const count of call.patch.oldCounts) before.add(count);
  }
  if (before.size === 0 || after.size === 0) return null;
  const members = run.plan.baseline.targets.map(({ member }) => member);
  const where = run.plan.givenUp === undefined ? nameFew(members) : `in the row of ${run.plan.givenUp.member}`;
  return `${[...before].join(', ')} → ${[...after].join(', ')} ${where}.`;
}

function nameFew(members: readonly string[]): string {
  return members.length <= 6 ? `on ${listOf(members)}` : `on all ${members.length} members`;
}
