/** Formats the values that all cards share: daemon phases, and run and step states. */
import { readAchievedProcedure } from '../../domain/run/instance-outcome.ts';
import type { RunType } from '../../domain/common/operation-names.ts';
import type { Severity } from '../../domain/finding/finding.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { formatRequestCommand } from '../../domain/plan/operations/requests.ts';
import { readProcedure } from '../../domain/plan/plan.ts';
import { isScheduled, type Run, type RunState, type StepState } from '../../domain/run/run.ts';
import type { DaemonStateData } from '../../json/data.ts';
import type { FollowUp } from '../../procedures/procedure.ts';
import { getMessages } from '../../procedures/index.ts';
import { clockTime } from '../../text/time.ts';
import { type VerbForms, VERBS } from '../../text/verbs.ts';

/** Formats a value for a table cell. An unknown value is shown as `?`. */
export function orUnknown(value: string | number | null): string {
  return value === null ? '?' : String(value);
}

export const SEVERITY_SYMBOLS: Readonly<Record<Severity, string>> = { critical: '✗', warning: '!', info: '·' };

export const DAEMON_LABELS: Readonly<Record<DaemonStateData, string>> = {
  serving: '✓ online',
  waiting: '… waiting',
  'crash-looping': '✗ crash-looping',
  stopped: '■ stopped',
  unknown: '? unknown',
};

export const STEP_LABELS: Readonly<Record<StepState, string>> = {
  pending: '·',
  started: '▸ running',
  done: '✓ done',
  failed: '✗ failed',
  unknown: '? unknown',
};

const RUN_STATE_LABELS: Readonly<Record<RunState, string>> = {
  drafted: 'drafted',
  'awaiting-approval': 'awaiting approval',
  approved: 'approved, about to start',
  running: 'running',
  paused: 'paused, needs an operator decision',
  succeeded: 'succeeded',
  accepted: 'marked as complete (not verified)',
  failed: 'failed before anything was changed',
  'rolled-back': 'rolled back',
  aborted: 'aborted',
  rejected: 'rejected',
  expired: 'expired without approval',
  superseded: 'superseded by a newer plan',
  stale: 'stale, not run because conditions changed after it was planned',
};

export function runNoun({ plan }: Pick<Run, 'plan'>): string {
  const procedure = readProcedure(plan);
  return getMessages(procedure).noun(procedure, getPackaging(plan), plan);
}

/** Says what a run does, as in `start LXD on m1`, `starting LXD on m1` or `started LXD on m1`. */
export function formatRunAction(run: Run | Pick<Run, 'plan'>, form: keyof VerbForms): string {
  const { plan } = run;
  const procedure = form === 'past' && 'steps' in run ? readAchievedProcedure(run) : readProcedure(plan);
  const { verb, object } = getMessages(procedure).action(procedure, getPackaging(plan), plan);
  return `${VERBS[verb][form]} ${object}`;
}

export function formatStrategySummary(name: RunType): string {
  return getMessages({ name }).summary;
}

/** Names a plan's procedure in a card's footer, as in `database patch`. */
export function formatPlanLabel(plan: Run['plan']): string {
  const { strategy: name } = plan;
  return name === 'upgrade' ? runNoun({ plan }) : (getMessages({ name }).label ?? name);
}

/** Names a procedure where there is no room for its summary, as in `database patch (patch-in-place)`. */
export function formatStrategyName(name: RunType): string {
  const { label } = getMessages({ name });
  return label === undefined ? name : `${label} (${name})`;
}

/** Like `formatStrategyName`, but tells a downgrade from an upgrade. */
export function formatRunType(plan: Run['plan']): string {
  return plan.strategy === 'upgrade' ? runNoun({ plan }) : formatStrategyName(plan.strategy);
}

/** Returns the command that creates a new plan of the same kind as this run. `at` replaces its start time. */
export function buildReplanCommand({ cluster, plan, endedAt }: Run, at: string | null = null): string {
  const procedure = readProcedure(plan);
  const command = getMessages(procedure).replanCommand?.(cluster) ?? formatRequestCommand(cluster, procedure);
  if (at !== null) return `${command} --at ${at}`;
  if (plan.startsAt === undefined) return command;
  return `${command} --at ${(endedAt ?? 0) >= plan.startsAt ? '<time>' : `"${clockTime(plan.startsAt)}"`}`;
}

/** Formats the state of a run, including the start time if the run is scheduled. */
export function formatRunState(run: Pick<Run, 'state' | 'plan' | 'createdAt'>): string {
  return isScheduled(run)
    ? `approved, starts ${clockTime(run.plan.startsAt ?? 0, run.createdAt)}`
    : RUN_STATE_LABELS[run.state];
}

export function findFollowUp({ cluster, state, plan }: Run): FollowUp | undefined {
  if (state !== 'succeeded' && state !== 'accepted') return undefined;
  const procedure = readProcedure(plan);
  return getMessages(procedure).followUp?.(cluster, procedure, getPackaging(plan));
}
