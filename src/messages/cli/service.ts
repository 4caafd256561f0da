/** Status messages of the service, and replies to `lockstep reload` and to consoles that try to attach. */
import type { Hint } from '../../text/hint.ts';
import { formatRunExplanation } from '../runs/run.ts';
import { isScheduled, type Run, type RunState } from '../../domain/run/run.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { listTruncated } from '../../text/grammar.ts';
import { formatSeconds } from '../../text/time.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

/** `consoleCommand` is the shell command that attaches a console to this service. */
export function formatNoChatWarning(consoleCommand: string): string {
  return (
    'No chat token is set, so no alerts or approval requests are posted. Monitoring and metrics still work. ' +
    `To use chat, set SLACK_BOT_TOKEN and SLACK_APP_TOKEN, or DISCORD_BOT_TOKEN. To attach a console: ${consoleCommand}`
  );
}

export function formatNoChannelWarning(clusters: readonly string[]): string {
  return `No channel is set for ${listTruncated(clusters)}, so no plans are posted in chat, and only users with a role get replies. Add channels in clusters.yaml.`;
}

interface StartupParams {
  readonly version: string;
  readonly clusters: readonly string[];
}

export function formatServiceStarting({ version, clusters }: StartupParams, dataDir: string): string {
  return `Lockstep ${version}; clusters: ${clusters.join(', ')}; data: ${dataDir}`;
}

/** `as` is the bot's name on the platform. `reason` explains why the connection is not up yet. */
export function formatChatConnectionStatus(
  platform: string,
  started: { readonly kind: 'ready'; readonly as: string } | { readonly kind: 'not-yet'; readonly reason: string },
): string {
  return started.kind === 'ready'
    ? `${platform}: connected as ${started.as}.`
    : `${platform}: not connected yet, will keep retrying. ${started.reason}`;
}

/** `cause` is the message of an uncaught error, or null if the database cannot be written. */
export function formatOrphanedRunError(cause: string | null): Hint {
  const reason = cause ?? 'the run has no worker and the database is not writable';
  return {
    text: `this process cannot continue a run: ${reason}`,
    next: 'Run "lockstep doctor". Lockstep recovers the run when it is restarted.',
  };
}

/** Returns the one-line shutdown status for systemd. */
export function formatShutdownStatus(): string {
  return 'Shutting down: runs in progress are finishing their current step.';
}

const RUN_STATE_LABELS: Readonly<Partial<Record<RunState, string>>> = {
  approved: 'in progress',
  running: 'in progress',
  paused: 'paused',
  'awaiting-approval': 'awaiting approval',
};
const SCHEDULED_LABEL = 'scheduled';
const LABEL_ORDER = ['in progress', 'paused', 'awaiting approval', SCHEDULED_LABEL];

type RunSchedule = Parameters<typeof isScheduled>[0];

export function formatActiveRuns(runs: readonly RunSchedule[]): string {
  const labels = runs.map((run) => (isScheduled(run) ? SCHEDULED_LABEL : RUN_STATE_LABELS[run.state]));
  const parts = LABEL_ORDER.flatMap((what) => {
    const count = labels.filter((one) => one === what).length;
    return count === 0 ? [] : [`${count} ${count === 1 ? 'run' : 'runs'} ${what}`];
  });
  return parts.length === 0 ? 'No active runs.' : `${parts.join(', ')}.`;
}

/** Returns the health check response for a stalled event loop. */
export function formatEventLoopStalled(seconds: number): string {
  return `The event loop has been stalled for ${formatSeconds(seconds)}.`;
}

/** Settings that a reload cannot apply, by their name in the configuration. They take effect at the next restart. */
export const RESTART_ONLY_SETTINGS = [
  'slack',
  'discord',
  'dataDir',
  'logLevel',
  'metrics',
  'proxy',
  'webhookUrl',
  'webhookExtraEvents',
  'heartbeatUrl',
] as const;
type RestartOnlySetting = (typeof RESTART_ONLY_SETTINGS)[number];

const RESTART_ONLY_LABELS: Readonly<Record<RestartOnlySetting, string>> = {
  slack: 'the Slack settings',
  discord: 'the Discord settings',
  dataDir: 'LOCKSTEP_DATA',
  logLevel: 'LOCKSTEP_LOG_LEVEL',
  metrics: 'LOCKSTEP_METRICS_PORT and LOCKSTEP_METRICS_HOST',
  proxy: 'HTTPS_PROXY and NO_PROXY',
  webhookUrl: 'LOCKSTEP_WEBHOOK_URL',
  webhookExtraEvents: 'LOCKSTEP_WEBHOOK_EXTRA_EVENTS',
  heartbeatUrl: 'LOCKSTEP_HEARTBEAT_URL',
};

export function formatReloaded(
  clusters: readonly string[],
  needsRestart: readonly RestartOnlySetting[],
): readonly string[] {
  return [
    `Configuration reloaded. Clusters: ${clusters.join(', ')}.`,
    ...(needsRestart.length === 0
      ? []
      : [
          `Restart Lockstep to apply the changes to ${needsRestart.map((what) => RESTART_ONLY_LABELS[what]).join(', ')}.`,
        ]),
  ];
}

/** `failed` is true for an internal error and false for an invalid configuration. */
export function formatReloadFailed(failed: boolean): string {
  return failed
    ? 'Reload failed because of an internal error. See the log for details.'
    : 'Reload failed. The previous configuration is still in effect.';
}

export function formatRemovedClusterInUse({ id, state }: Pick<Run, 'id' | 'state'>): Hint {
  return {
    text: `This cluster was removed from the configuration, but its run ${id} is still ${state === 'approved' ? 'scheduled' : state}.`,
    next: `Add the cluster back, and remove it after the run has ended. To end the run now: abort ${id}`,
  };
}

/** Reports a scheduled run that was canceled because the reloaded configuration does not allow it to start. */
export function formatScheduledRunCanceled(run: Run): string {
  const pkg = getPackaging(run.plan);
  return `The scheduled run ${run.id} on ${run.cluster} was canceled. ${formatRunExplanation(run, pkg) ?? ''}`;
}

interface ServiceProcess {
  readonly pid: number;
  readonly host: string;
  readonly command: string;
}

/** Why a reload request did not reach the service or got no reply. `error` is the system error code, such as EPERM. */
export type ReloadError =
  | { readonly of: 'none' }
  | { readonly of: 'other'; readonly holder: ServiceProcess }
  | { readonly of: 'silent'; readonly holder: ServiceProcess }
  | { readonly of: 'not-told'; readonly holder: ServiceProcess; readonly error: string };

export function formatReloadError(dataDir: string, failure: ReloadError): Hint {
  if (failure.of === 'none') {
    return {
      text: `No running service is using ${dataDir}.`,
      next: 'Start the service, or specify its data directory with --data DIR.',
    };
  }
  const { pid, host, command } = failure.holder;
  const who = `process ${pid} on ${host} (${command})`;
  switch (failure.of) {
    case 'other':
      return {
        text: `${dataDir} is in use by ${who}, which does not support reloading.`,
        next: 'Restart that process.',
      };
    case 'silent':
      return { text: `The service, ${who}, did not respond within 30 s.`, next: 'Check the service log.' };
    case 'not-told':
      return {
        text: `Cannot send the reload signal to the service, ${who}: ${failure.error}.`,
        next:
          failure.error === 'EPERM'
            ? 'Run this command as the service user or as root.'
            : 'Run this command on the host of the service.',
      };
    default:
      return assertNever(failure);
  }
}

export function formatAttachHint(command: string): string {
  return `A Lockstep service is running on this host. To attach to it, run: ${command}`;
}
