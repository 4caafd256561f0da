/** A run on its card, in full and in a list. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { RunEvent } from '../../domain/message-params/event-payloads.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import { measuredDowntime } from '../../domain/run/downtime.ts';
import { isEnded, type Run, type StepRecord, type StepState } from '../../domain/run/run.ts';
import { getCurrentStageIndex, STEP_STATES_WORST_FIRST, getWorstStepState } from '../../domain/run/steps.ts';
import { lowercaseFirst, listAll } from '../grammar.ts';
import { formatStageTitle } from '../plans/stages.ts';
import { formatScheduledTime, formatDuration } from '../time.ts';
import { formatApprovalHeadline } from './plan.ts';
import { runNoun, formatDowntime, shortVersion } from './values.ts';

/** What is so, before any id. */
export function formatRunHeadline(run: Run): string {
  const noun = runNoun(run);
  switch (run.state) {
    case 'drafted':
    case 'awaiting-approval':
      return formatApprovalHeadline(run.plan, run.approvals.length > 0);
    case 'approved':
      return `${noun} approved, ${formatStart(run)}`;
    case 'running':
      return `${noun === 'upgrade' ? 'upgrading' : 'recovering'}, ${formatProgress(run)}`;
    case 'paused':
      return `${noun} paused at ${formatProgress(run)}`;
    case 'succeeded':
      return formatSuccess(run.plan);
    case 'accepted':
      return `${noun} ended on a person’s word, not verified`;
    case 'failed':
      return `${noun} failed, nothing was changed`;
    case 'rolled-back':
      return `the ${noun} was undone`;
    case 'aborted':
      return `${noun} stopped by a person`;
    case 'rejected':
      return `${noun} rejected`;
    case 'expired':
      return `nobody approved the ${noun} in time`;
    case 'superseded':
      return `the ${noun} gave way to a newer plan`;
    case 'stale':
      return `${run.startedAt === null ? 'not started' : 'not continued'}, ${formatStaleReason(run)}`;
    default:
      return assertNever(run.state);
  }
}

const STALE_REASONS: Readonly<Partial<Record<RunEvent['code'], string>>> = {
  'start-missed': 'Lockstep was off at that time',
  'approvals-lapsed': 'its approval no longer counts',
  'approval-expired': 'its approval expired',
  'outside-window': 'the change window does not allow it',
  'other-version': 'Lockstep was updated after the approval',
  'digest-differs': 'the stored plan is not the approved one',
  'not-configured': 'the cluster is no longer configured',
  'worker-lost': 'Lockstep had an error',
  restored: 'Lockstep was restored from a backup',
  'earlier-copy': 'Lockstep’s data may be an earlier copy',
  'unknown-traces': 'Lockstep’s data is an earlier copy',
  'held-by': 'another Lockstep is working on the cluster',
  'no-marker': 'its lease could not be acquired',
  'not-marked': 'its lease could not be acquired',
  silent: 'a member did not answer',
  'lease-expired': 'its lease expired',
  'lease-lost': 'its lease was lost',
  'marker-gone': 'its lease was lost',
};

function formatStaleReason({ explanation }: Run): string {
  const code = explanation?.[0]?.code;
  return (code === undefined ? undefined : STALE_REASONS[code]) ?? 'the cluster changed after the approval';
}

function formatSuccess({ upgrade, givenUp }: Plan): string {
  if (upgrade !== undefined) return `every member has LXD ${shortVersion(upgrade.version)}`;
  return givenUp === undefined ? 'in step again' : `in step again, without ${givenUp.member}`;
}

function formatStart({ plan }: Run): string {
  return plan.startsAt === undefined ? 'about to start' : `starts ${formatScheduledTime(plan.startsAt)}`;
}

/** `step 3 of 5: wait until LXD has taken the patch`; the verification is what comes after the last. */
function formatProgress(run: Run): string {
  const { stages } = run.plan;
  const at = getCurrentStageIndex(run);
  const stage = stages[at];
  if (stage === undefined) return 'the last step: make sure that all is well';
  return `step ${at + 1} of ${stages.length}: ${lowercaseFirst(formatStageTitle(run.plan, stage))}`;
}

/** What people noticed of an upgrade. */
export function formatMeasuredDowntime(run: Run): string | null {
  const ms = isEnded(run.state) ? measuredDowntime(run) : null;
  return ms === null ? null : `API downtime: ${formatDowntime(ms)}.`;
}

/** `m1, m2`; where members differ, or something needs a look, `m1 failed, m2 and m3 done`. */
export function formatStageMembers(steps: readonly StepRecord[]): string {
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
  pending: 'waiting',
  done: 'done',
};

/** `Approved by Ben and Cleo`, `Rejected by Ben: not now`; nothing where nobody decided. */
export function formatRunDecision({ approvals }: Run, before: string): string {
  const rejected = approvals.find(({ decision }) => decision === 'reject');
  if (rejected !== undefined) {
    return `${before}Rejected by ${rejected.describedAs}${rejected.reason === null ? '' : `: ${rejected.reason}`}`;
  }
  if (approvals.length === 0) return '';
  const reasons = approvals.flatMap(({ reason }) => (reason === null ? [] : [reason]));
  return `${before}Approved by ${listAll(approvals.map(({ describedAs }) => describedAs))}${reasons.length === 0 ? '' : `: ${reasons.join('; ')}`}`;
}

export function formatRunDuration(run: Run, now: number): string | null {
  if (run.startedAt === null) return null;
  return formatDuration((run.endedAt ?? now) - run.startedAt);
}

/** `402 → 387 on m1, m2, m3.`, once it is proved. */
export function formatRecordedCountChange(run: Run): string | null {
  if (run.state !== 'succeeded') return null;
  const before = new Set<number>();
  const after = new Set(run.plan.baseline.targets.map((target) => target.extensions));
  for (const { call } of run.plan.stages.flatMap((stage) => stage.steps)) {
    if (call.kind === 'write-patch') for (const count of call.patch.oldCounts) before.add(count);
  }
  if (before.size === 0 || after.size === 0) return null;
  const members = run.plan.baseline.targets.map(({ member }) => member);
  const where = run.plan.givenUp === undefined ? formatMembers(members) : `in the row of ${run.plan.givenUp.member}`;
  return `${[...before].join(', ')} → ${[...after].join(', ')} ${where}.`;
}

function formatMembers(members: readonly string[]): string {
  return members.length <= 6 ? `on ${listAll(members)}` : `on all ${members.length} members`;
}

export function formatRunsTitle(count: number): string {
  return count === 1 ? 'One run' : `${count} runs, the newest first`;
}

export const RUN_CARD = {
  appointed: (decided: string) =>
    `${decided}. Before it starts the members are looked at again. Nothing runs until then.`,
  untouched: () => 'No instance was touched.',
  footnote: (run: string, strategy: string, requester: string) => `${run} · ${strategy} · asked for by ${requester}`,
  output: (step: string, member: string) => `${step} on ${member}: last lines of its output`,
  askedBy: () => 'Asked for by',
  textsTitle: (run: string) => `${run}: what each step runs, exactly`,
  digest: (digest: string) => `Digest ${digest}. An approval covers these texts and nothing else.`,
  noneTitle: () => 'No runs yet',
  none: () => 'There has been no run yet.',
  stillToDo: () => 'Still to do. ',
  stopAsked: (person: string) => `${person} asked to stop; it stops after the step that is under way.`,
} as const;

export const BACKUP_TABLE = {
  kind: () => 'what it is',
  restorable: () => 'whole, of a stopped database',
  evidence: () => 'evidence, not restorable',
  pruned: () => 'removed by policy',
  places: () => 'Where they lie, and their hashes',
} as const;
