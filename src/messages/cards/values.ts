/** Formats the values that all cards share: times, durations, daemon phases, and run and step states. */
import type { Severity } from '../../domain/finding/finding.ts';
import type { DaemonStateData } from '../../domain/json-output.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { isScheduled, type Run, type RunState, type StepState } from '../../domain/run/run.ts';
import { formatDuration, formatScheduledTime } from '../time.ts';
import { getOperationMessages } from '../operations/index.ts';
import { formatOperationCommand } from '../../domain/message-params/operations.ts';

/** Formats the elapsed time of something in progress. Shows at least 1 s, never milliseconds. */
export function formatElapsed(ms: number): string {
  return formatDuration(Math.max(1000, ms));
}

/** Formats a timestamp as ISO 8601 in UTC, with milliseconds. */
export function isoTime(at: number): string {
  return new Date(at).toISOString();
}

/** Formats a timestamp as `2026-03-02 01:15:09Z`. */
export function shortTime(at: number): string {
  return `${isoTime(at).slice(0, 19).replace('T', ' ')}Z`;
}

/** Formats a timestamp as `04:55 UTC`, or as `03-01 23:50 UTC` if it is not on the same day as `now`. */
export function clockTime(at: number, now: number): string {
  const [day, hour] = [isoTime(at).slice(0, 10), isoTime(at).slice(11, 16)];
  return day === isoTime(now).slice(0, 10) ? `${hour} UTC` : `${day.slice(5)} ${hour} UTC`;
}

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

export const RUN_STATE_LABELS: Readonly<Record<RunState, string>> = {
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
  stale: 'stale, not run because conditions changed after the approval',
};

/** Shortens `5.21.3-75def3c` to `5.21.3`. A version without a release number is returned unchanged. */
export function shortVersion(version: string): string {
  return parseReleaseVersion(version) ?? version;
}

/** Returns the user-facing noun for a run. Every strategy except `upgrade` is a recovery. */
export function runNoun({ strategy, plan: { operation } }: Pick<Run, 'strategy' | 'plan'>): string {
  if (operation !== undefined) return getOperationMessages(operation).noun(operation);
  return strategy === 'upgrade' ? 'upgrade' : 'recovery';
}

/** Returns the command that creates a new plan of the same kind as this run. */
export function buildReplanCommand({ strategy, cluster, plan }: Pick<Run, 'strategy' | 'cluster' | 'plan'>): string {
  if (plan.operation !== undefined) return formatOperationCommand(cluster, plan.operation);
  return `${strategy === 'upgrade' ? 'upgrade' : 'recover'} ${cluster}`;
}

/** Formats the state of a run, including the start time if the run is scheduled. */
export function formatRunState(run: Pick<Run, 'state' | 'plan'>): string {
  return isScheduled(run)
    ? `approved, starts ${formatScheduledTime(run.plan.startsAt ?? 0)}`
    : RUN_STATE_LABELS[run.state];
}

/** Formats a downtime to the nearest second, with a minimum of 1 s. */
export function formatDowntime(ms: number): string {
  return formatElapsed(Math.max(1, Math.round(ms / 1000)) * 1000);
}
