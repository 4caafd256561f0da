/** What the service says of itself, and what is said to whoever attaches to it or reloads it. */
import { formatRunExplanation } from '../runs/run.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { isScheduled, type Run, type RunState } from '../../domain/run/run.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Hint } from '../hint.ts';

export function formatNoChatConfigured(): Hint {
  return {
    text: 'No chat is configured: there is no token in the environment or in .env.',
    next: 'Set SLACK_BOT_TOKEN and SLACK_APP_TOKEN, or DISCORD_BOT_TOKEN; or use "lockstep console".',
  };
}

interface StartupParams {
  readonly version: string;
  readonly clusters: readonly string[];
}

export function formatServiceStarting({ version, clusters }: StartupParams, dataDir: string): string {
  return `Lockstep ${version}; clusters: ${clusters.join(', ')}; data: ${dataDir}`;
}

/** `as`: its name there; `reason`: why it is not connected yet. */
export function formatChatConnectionStatus(
  platform: string,
  started: { readonly kind: 'ready'; readonly as: string } | { readonly kind: 'not-yet'; readonly reason: string },
): string {
  return started.kind === 'ready'
    ? `${platform}: connected as ${started.as}.`
    : `${platform}: not connected yet, and tried again until it works. ${started.reason}`;
}

/** `cause`: of an error that nobody caught; null where the database can't be written. */
export function formatOrphanedRunError(cause: string | null): Hint {
  const reason = cause ?? 'a run has no worker, and the database can not be written';
  return {
    text: `a run can not go on in this process: ${reason}`,
    next: 'lockstep doctor. Started again, Lockstep takes the run up.',
  };
}

export function formatShuttingDown(): string {
  return 'Ending: nothing new is taken, and what is under way finishes its step. A second signal ends at once.';
}

/** For systemd, which shows one line. */
export function formatShutdownStatus(): string {
  return 'Ending: what is under way finishes its step.';
}

const RUN_STATE_LABELS: Readonly<Partial<Record<RunState, string>>> = {
  approved: 'at work',
  running: 'at work',
  paused: 'paused',
  'awaiting-approval': 'waiting for approval',
};
const SCHEDULED_LABEL = 'approved for later';
const LABEL_ORDER = ['at work', 'paused', 'waiting for approval', SCHEDULED_LABEL];

type RunSchedule = Parameters<typeof isScheduled>[0];

export function formatActiveRuns(runs: readonly RunSchedule[]): string {
  const labels = runs.map((run) => (isScheduled(run) ? SCHEDULED_LABEL : RUN_STATE_LABELS[run.state]));
  const parts = LABEL_ORDER.flatMap((what) => {
    const count = labels.filter((one) => one === what).length;
    return count === 0 ? [] : [`${count} ${count === 1 ? 'run' : 'runs'} ${what}`];
  });
  return parts.length === 0 ? 'Nothing is under way.' : `${parts.join(', ')}.`;
}

/** For whoever watches from outside. */
export function formatEventLoopStalled(seconds: number): string {
  return `The service's loop has not turned for ${seconds} s.`;
}

export function formatServiceNotReady(): string {
  return 'Starting, or waiting for its data.';
}

export function formatMethodNotAllowed(): string {
  return 'This is only read.';
}

export function formatEndpointError(): string {
  return 'This could not be read; the log says why.';
}

export function formatChatTimeoutHint(seconds: number): string {
  return `No answer within ${seconds} s: let this host reach it, or name the way out in HTTPS_PROXY.`;
}

/** What of a new configuration waits for the next start. */
export type RestartOnlySetting = 'slack' | 'discord' | 'data' | 'log-level' | 'metrics' | 'proxy';

const RESTART_ONLY_LABELS: Readonly<Record<RestartOnlySetting, string>> = {
  slack: 'the settings of Slack',
  discord: 'the settings of Discord',
  data: 'LOCKSTEP_DATA',
  'log-level': 'LOCKSTEP_LOG_LEVEL',
  metrics: 'LOCKSTEP_METRICS_PORT and LOCKSTEP_METRICS_HOST',
  proxy: 'HTTPS_PROXY and NO_PROXY',
};

export function formatReloaded(
  clusters: readonly string[],
  needsRestart: readonly RestartOnlySetting[],
): readonly string[] {
  return [
    `Reloaded. Clusters: ${clusters.join(', ')}.`,
    ...(needsRestart.length === 0
      ? []
      : [
          `Counts from the next start of Lockstep: ${needsRestart.map((what) => RESTART_ONLY_LABELS[what]).join(', ')}.`,
        ]),
  ];
}

/** `failed`: something in Lockstep itself, and not in the configuration. */
export function formatReloadFailed(failed: boolean): string {
  return failed
    ? 'Not reloaded: something went wrong, and the log says what.'
    : 'Not reloaded: the configuration from before still counts.';
}

export function formatRemovedClusterInUse({ id, state }: Pick<Run, 'id' | 'state'>): Hint {
  return {
    text: `This cluster is gone, and its run ${id} is ${state === 'approved' ? 'scheduled' : state}.`,
    next: `Put it back, and take it out when the run has ended. To end the run now: abort ${id}`,
  };
}

/** After a reload under which a scheduled run can no longer start. */
export function formatScheduledRunCanceled(run: Run): string {
  return `The scheduled run ${run.id} on ${run.cluster} is cancelled. ${formatRunExplanation(run) ?? ''}`;
}

interface ServiceProcess {
  readonly pid: number;
  readonly host: string;
  readonly command: string;
}

/** Why the service did not take a reload. `error`: the code of the system. */
export type ReloadError =
  | { readonly of: 'none' }
  | { readonly of: 'other'; readonly holder: ServiceProcess }
  | { readonly of: 'silent'; readonly holder: ServiceProcess }
  | { readonly of: 'not-told'; readonly holder: ServiceProcess; readonly error: string };

export function formatReloadError(dataDir: string, failure: ReloadError): Hint {
  if (failure.of === 'none') {
    return { text: `No service uses ${dataDir}.`, next: 'Name its data directory with --data DIR, or start it.' };
  }
  const { pid, host, command } = failure.holder;
  const who = `process ${pid} on ${host} (${command})`;
  switch (failure.of) {
    case 'other':
      return { text: `${dataDir} is used by ${who}, which can't reload.`, next: 'End it and start it anew.' };
    case 'silent':
      return { text: `The service, ${who}, has not answered for 30 s.`, next: 'Look into its log.' };
    case 'not-told':
      return {
        text: `The service, ${who}, can't be told (${failure.error}).`,
        next:
          failure.error === 'EPERM'
            ? 'Type this as the user of the service, or as root.'
            : 'Type this on its own host.',
      };
    default:
      return assertNever(failure);
  }
}

/** `command`: what starts a console of its own. */
export function formatServiceNotRunning(dataDir: string, command: string): Pick<Problem, 'text' | 'next'> {
  return { text: `The service that has its data in ${dataDir} does not run.`, next: `Start it, or type ${command}` };
}

export function formatAttachHint(command: string): string {
  return `A Lockstep service is running here. Next: ${command} attaches to it.`;
}
