/**
 * How values read: times, durations, lists, daemon phases, run and step states, strategies. One place, so that every card says
 * the same thing in the same words. Pure.
 */
import type { Strategy } from '../../domain/codes/strategy-names.ts';
import type { Severity } from '../../domain/finding/finding.ts';
import type { DaemonStateData } from '../../domain/json-output.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { isScheduled, type Run, type RunState, type StepState } from '../../domain/run/run.ts';
import { formatDuration, formatScheduledTime } from '../time.ts';

/** A span that goes on: nobody needs its milliseconds. */
export function formatElapsed(ms: number): string {
  return formatDuration(Math.max(1000, ms));
}

/** ISO-8601 UTC with ms. */
export function isoTime(at: number): string {
  return new Date(at).toISOString();
}

/** `2026-03-02 01:15:09Z` */
export function shortTime(at: number): string {
  return `${isoTime(at).slice(0, 19).replace('T', ' ')}Z`;
}

/** `04:55Z`, and the day where it is not that of `now`: `03-01 23:50Z`. */
export function clockTime(at: number, now: number): string {
  const [day, hour] = [isoTime(at).slice(0, 10), isoTime(at).slice(11, 16)];
  return day === isoTime(now).slice(0, 10) ? `${hour}Z` : `${day.slice(5)} ${hour}Z`;
}

/** A value for a table cell: unknown is a question mark, never a guess. */
export function orUnknown(value: string | number | null): string {
  return value === null ? '?' : String(value);
}

export const SEVERITY_SYMBOLS: Readonly<Record<Severity, string>> = { critical: '✗', warning: '!', info: '·' };

export const DAEMON_LABELS: Readonly<Record<DaemonStateData, string>> = {
  serving: '✓ serving',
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
  'awaiting-approval': 'waits for approval',
  approved: 'approved, about to start',
  running: 'running',
  paused: 'paused: a person has to decide',
  succeeded: 'succeeded',
  accepted: 'accepted on a person’s word, no success',
  failed: 'failed before anything was changed',
  'rolled-back': 'rolled back',
  aborted: 'aborted',
  rejected: 'rejected',
  expired: 'expired: nobody approved in time',
  superseded: 'superseded by a newer plan',
  stale: 'stale: the facts changed after the approval, nothing was done',
};

/** `5.21.3` of `5.21.3-75def3c`; as it is where it names no release. */
export function shortVersion(version: string): string {
  return parseReleaseVersion(version) ?? version;
}

/** What a run is to people: most mend a cluster, and one brings a newer LXD. */
export function runNoun({ strategy }: { readonly strategy: Strategy }): 'recovery' | 'upgrade' {
  return strategy === 'upgrade' ? 'upgrade' : 'recovery';
}

/** What asks for another plan of that kind. */
export function buildReplanCommand({
  strategy,
  cluster,
}: {
  readonly strategy: Strategy;
  readonly cluster: string;
}): string {
  return `${strategy === 'upgrade' ? 'upgrade' : 'recover'} ${cluster}`;
}

/** How it stands; one that was approved for later, until when it waits. */
export function formatRunState(run: Pick<Run, 'state' | 'plan'>): string {
  return isScheduled(run)
    ? `approved, starts ${formatScheduledTime(run.plan.startsAt ?? 0)}`
    : RUN_STATE_LABELS[run.state];
}

/** To the nearest second. */
export function formatDowntime(ms: number): string {
  return formatElapsed(Math.max(1, Math.round(ms / 1000)) * 1000);
}
