/** Text of the run card, its Details view and the run list. */
import { toDisplayName } from '../../domain/common/person.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import { findInstanceOutcome, readAchievedProcedure } from '../../domain/run/instance-outcome.ts';
import { findStartBlock, type Run, type StepRecord, type StepState } from '../../domain/run/run.ts';
import {
  isSkipped,
  getCurrentStageIndex,
  isDaemonBack,
  STEP_STATES_WORST_FIRST,
  getWorstStepState,
} from '../../domain/run/steps.ts';
import { listHostsLeft } from '../../domain/run/window-end.ts';
import { lowercaseFirst, listAll } from '../../text/grammar.ts';
import { formatStageTitle } from '../plans/stages.ts';
import { findPauseCause, formatPaused, formatStaleCause, listPauseEvents } from '../runs/stop-cause.ts';
import { clockTime, formatDuration } from '../../text/time.ts';
import { formatApprovalHeadline } from './plan.ts';
import { formatPlanLabel, formatRunAction, runNoun } from './values.ts';
import { isOperation } from '../../domain/common/operation-names.ts';
import { getMessages } from '../../procedures/index.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

/** Returns the headline of a run card: the state of the run, without its ID. */
export function formatRunHeadline(run: Run): string {
  const noun = runNoun(run);
  const action = formatRunAction(run, 'base');
  switch (run.state) {
    case 'drafted':
    case 'awaiting-approval':
      return formatApprovalHeadline(run.plan, run.approvals.length > 0);
    case 'approved':
      return formatApproved(run);
    case 'running':
      if (isDaemonBack(run)) return `${getPackaging(run.plan).product} is back, verification continues`;
      return `${formatRunAction(run, 'ongoing')}, ${formatProgress(run, 'with-title')}`;
    case 'paused':
      return formatPausedHeadline(run);
    case 'succeeded':
      return `${formatSuccess(run)}${findInstanceOutcome(run)?.differing[0] ? ', but not as planned' : ''}`;
    case 'accepted':
      return `${noun} marked as complete (not verified)`;
    case 'failed':
      return `failed to ${action}, nothing was changed`;
    case 'rolled-back':
      return `${noun} rolled back`;
    case 'aborted':
      return `${noun} aborted`;
    case 'rejected':
      return `plan to ${action} rejected`;
    case 'expired':
      return `plan to ${action} expired without approval`;
    case 'superseded':
      return `plan to ${action} superseded by a newer plan`;
    case 'stale':
      return `plan to ${action} canceled, because ${formatStaleCause(run.explanation ?? [])}`;
    default:
      return assertNever(run.state);
  }
}

function formatPausedHeadline(run: Run): string {
  const cause = findPauseCause(run.explanation ?? [], getPackaging(run.plan));
  if (cause !== null) return formatPaused(runNoun(run), cause);
  const position = formatProgress(run, 'number-only');
  const [first] = listPauseEvents(run.explanation ?? []);
  if (first?.code !== 'step-open') return `${runNoun(run)} paused at ${position}`;
  return `${runNoun(run)} paused, because ${position} ${first.state === 'failed' ? 'failed' : 'may not have completed'}`;
}

/** Names the step at which a run has paused, if its headline gives the cause instead. */
export function formatPausedStep(run: Run, state: StepState): string {
  return `${state === 'failed' ? 'Failed at' : 'No result for'} ${formatProgress(run, 'with-title')}.`;
}

function formatSuccess(run: Run): string {
  const procedure = readAchievedProcedure(run);
  const left = listHostsLeft(run).length;
  return `${getMessages(procedure).success(procedure, run.plan)}${left === 0 ? '' : `, ${left} left for the next window`}`;
}

function formatApproved(run: Run): string {
  const [action, { startsAt }] = [formatRunAction(run, 'base'), run.plan];
  if (findStartBlock(run) !== undefined) return `plan to ${action} approved, but held back`;
  return startsAt === undefined
    ? `approved, about to ${action}`
    : `approved, will ${action} at ${clockTime(startsAt, run.createdAt)}`;
}

/**
 * Formats the current position, such as `step 3 of 5: wait for LXD to apply the patch`. Verification follows the last
 * stage.
 */
function formatProgress(run: Run, form: 'with-title' | 'number-only'): string {
  const pkg = getPackaging(run.plan);
  const { stages } = run.plan;
  const at = getCurrentStageIndex(run);
  const stage = stages[at];
  if (stage === undefined) return 'final verification';
  const position = `step ${at + 1} of ${stages.length}`;
  const title = lowercaseFirst(formatStageTitle(run.plan, stage, pkg));
  return form === 'with-title' && title !== formatRunAction(run, 'base') ? `${position}: ${title}` : position;
}

/**
 * Lists the members of a stage, such as `m1, m2`. Adds their states, as in `m1 failed; m2, m3 done`, unless all are
 * done or all are pending.
 */
export function formatStageMembers(records: readonly StepRecord[]): string {
  const steps = records.filter((step) => !isSkipped(step));
  if (steps.length === 0 && records.length > 0) return 'skipped';
  const members = [...new Set(steps.map(({ member }) => member))];
  const stateOf = (member: MemberName): StepState => getWorstStepState(steps.filter((step) => step.member === member));
  const groups = STEP_STATES_WORST_FIRST.map((state) => ({
    state,
    names: members.filter((member) => stateOf(member) === state),
  }));
  const [only, ...others] = groups.filter(({ names }) => names.length > 0);
  if (only === undefined) return '';
  const isPlain = others.length === 0 && (only.state === 'done' || only.state === 'pending');
  if (isPlain) return members.join(', ');
  return [only, ...others].map(({ state, names }) => `${names.join(', ')} ${STEP_STATE_LABELS[state]}`).join('; ');
}

const STEP_STATE_LABELS: Readonly<Record<StepState, string>> = {
  unknown: 'unknown',
  failed: 'failed',
  started: 'running',
  pending: 'pending',
  done: 'done',
};

/**
 * Formats the decision, such as `Approved by Ben and Cleo` or `Rejected by Ben: not now`. Empty if there is no decision
 * yet.
 */
export function formatRunDecision({ approvals }: Run, before: string): string {
  const rejected = approvals.find(({ decision }) => decision === 'reject');
  if (rejected !== undefined) {
    return `${before}Rejected by ${toDisplayName(rejected.describedAs)}${rejected.reason === null ? '' : `: ${rejected.reason}`}`;
  }
  const regular = approvals
    .filter(({ reason }) => reason === null)
    .map(({ describedAs }) => toDisplayName(describedAs));
  const decisions = [
    ...approvals.flatMap(({ describedAs, reason }) =>
      reason === null ? [] : [`Break-glass approval by ${toDisplayName(describedAs)}: “${reason}”`],
    ),
    ...(regular.length === 0 ? [] : [`Approved by ${listAll(regular)}`]),
  ];
  return decisions.length === 0 ? '' : `${before}${decisions.join('. ')}`;
}

export function formatRunDuration(run: Run, now: number): string | null {
  if (run.startedAt === null) return null;
  return formatDuration((run.endedAt ?? now) - run.startedAt);
}

/** Formats the change to the recorded API extension count. Returns null unless the run patched it and succeeded. */
export function formatRecordedCountChange(run: Run): string | null {
  if (run.state !== 'succeeded') return null;
  const before = new Set<number>();
  const after = new Set(run.plan.baseline.targets.map((target) => target.extensions));
  for (const { call } of run.plan.stages.flatMap((stage) => stage.steps)) {
    if (call.kind === 'write-patch') for (const count of call.patch.oldCounts) before.add(count);
  }
  if (before.size === 0 || after.size === 0) return null;
  const members = run.plan.baseline.targets.map(({ member }) => member);
  const where = run.plan.givenUp === undefined ? formatMembers(members) : `for ${run.plan.givenUp.member}`;
  return `The recorded API extension count changed from ${[...before].join(' and ')} to ${[...after].join(' and ')} ${where}.`;
}

function formatMembers(members: readonly string[]): string {
  return members.length <= 6 ? `for ${listAll(members)}` : `for all ${members.length} members`;
}

export function formatRunsTitle(count: number): string {
  return count === 1 ? '1 run' : `${count} runs, newest first`;
}

export const RUN_CARD = {
  olderOmitted: () => "Older runs that have ended are not listed. An export of their cluster's timeline has them.",
  scheduled: (decision: string) =>
    `${decision}. Nothing runs until the scheduled time. Lockstep checks the members again before it starts.`,
  untouched: () => 'No instance was restarted.',
  originalRun: () => 'Original run: ',
  took: (duration: string) => `Took ${duration}.`,
  footnote: (run: string, plan: Plan, requester: string) =>
    `Run ${run} · ${formatPlanLabel(plan)} · requested by ${toDisplayName(requester)}`,
  title: (run: string, cluster: string, state: string, took: string | null = null) =>
    `Run ${run} on ${cluster}: ${state}${took === null ? '' : ` after ${took}`}`,
  output: (step: string, member: string) => `Last output lines of step ${step} on ${member}`,
  stepNote: (step: string, member: string, note: string) => `Step ${step} on ${member}: ${note}`,
  strategy: (name: string, description: string) =>
    `${isOperation(name) ? 'Run type' : 'Strategy'} ${name}: ${description}.`,
  requestedBy: () => 'Requested by',
  decision: () => 'Decision',
  duration: () => 'Duration',
  databaseChange: () => 'Database change',
  stepColumns: () => ['', 'step', 'members'],
  listColumns: () => ['run', 'cluster', 'strategy', 'state', 'requested at', 'requested by'],
  scheduledFor: (at: string) => `scheduled for ${at}`,
  scriptsTitle: (run: string) => `Run ${run}: exact command of each step`,
  digest: (digest: string) => `Plan digest ${digest}. An approval covers exactly these commands.`,
  noneTitle: () => 'No runs yet',
  none: () => 'No runs have been recorded.',
  followUp: () => 'Follow-up required: ',
  abortRequested: (person: string) =>
    `${toDisplayName(person)} requested an abort. The run stops after the current step.`,
} as const;

export const BACKUP_TABLE = {
  columns: () => ['backup on', 'bytes', 'age', 'status'],
  restorable: (pkg: Packaging) => `restorable (${pkg.product} was stopped)`,
  evidence: () => 'for diagnosis only, not restorable',
  pruned: () => 'removed by the retention policy',
  paths: () => 'Backup paths and checksums',
} as const;

export function formatRunTopic(run: Run): string {
  return `${run.cluster} run ${run.id}: ${runNoun(run)}`;
}
