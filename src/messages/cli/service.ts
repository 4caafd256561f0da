/** What the service says of itself, and what is said to whoever attaches to it or reloads it. */
import { explanationWords } from '../runs/run.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { isAppointed, type Run, type RunState } from '../../domain/run/run.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Advice } from '../advice.ts';

export function noChat(): Advice {
  return {
    text: 'No chat is configured: there is no token in the environment or in .env.',
    next: 'Set SLACK_BOT_TOKEN and SLACK_APP_TOKEN, or DISCORD_BOT_TOKEN; or use "lockstep console".',
  };
}

interface Started {
  readonly version: string;
  readonly clusters: readonly string[];
}

export function startingWords({ version, clusters }: Started, dataDir: string): string {
  return `Lockstep ${version}; clusters: ${clusters.join(', ')}; data: ${dataDir}`;
}

/** `as`: its name there; `reason`: why it is not connected yet. */
export function chatWords(
  platform: string,
  started: { readonly kind: 'ready'; readonly as: string } | { readonly kind: 'not-yet'; readonly reason: string },
): string {
  return started.kind === 'ready'
    ? `${platform}: connected as ${started.as}.`
    : `${platform}: not connected yet, and tried again until it works. ${started.reason}`;
}

/** `cause`: of an error that nobody caught; null where the database can't be written. */
export function strandedAdvice(cause: string | null): Advice {
  const why = cause ?? 'a run has no worker, and the database can not be written';
  return {
    text: `a run can not go on in this process: ${why}`,
    next: 'lockstep doctor. Started again, Lockstep takes the run up.',
  };
}

export function endingWords(): string {
  return 'Ending: nothing new is taken, and what is under way finishes its step. A second signal ends at once.';
}

/** For systemd, which shows one line. */
export function endingStatus(): string {
  return 'Ending: what is under way finishes its step.';
}

const WORK: Readonly<Partial<Record<RunState, string>>> = {
  approved: 'at work',
  running: 'at work',
  paused: 'paused',
  'awaiting-approval': 'waiting for approval',
};
const LATER_RUN = 'approved for later';
const IN_ORDER = ['at work', 'paused', 'waiting for approval', LATER_RUN];

type Standing = Parameters<typeof isAppointed>[0];

export function underWayWords(runs: readonly Standing[]): string {
  const all = runs.map((run) => (isAppointed(run) ? LATER_RUN : WORK[run.state]));
  const parts = IN_ORDER.flatMap((what) => {
    const count = all.filter((one) => one === what).length;
    return count === 0 ? [] : [`${count} ${count === 1 ? 'run' : 'runs'} ${what}`];
  });
  return parts.length === 0 ? 'Nothing is under way.' : `${parts.join(', ')}.`;
}

/** For whoever watches from outside. */
export function stillWords(seconds: number): string {
  return `The service's loop has not turned for ${seconds} s.`;
}

export function notReadyWords(): string {
  return 'Starting, or waiting for its data.';
}

export function onlyReadWords(): string {
  return 'This is only read.';
}

export function notReadWords(): string {
  return 'This could not be read; the log says why.';
}

export function silentChatWords(seconds: number): string {
  return `No answer within ${seconds} s: let this host reach it, or name the way out in HTTPS_PROXY.`;
}

/** What of a new configuration waits for the next start. */
export type Later = 'slack' | 'discord' | 'data' | 'log-level' | 'metrics' | 'proxy';

const LATER: Readonly<Record<Later, string>> = {
  slack: 'the settings of Slack',
  discord: 'the settings of Discord',
  data: 'LOCKSTEP_DATA',
  'log-level': 'LOCKSTEP_LOG_LEVEL',
  metrics: 'LOCKSTEP_METRICS_PORT and LOCKSTEP_METRICS_HOST',
  proxy: 'HTTPS_PROXY and NO_PROXY',
};

export function reloadedLines(clusters: readonly string[], later: readonly Later[]): readonly string[] {
  return [
    `Reloaded. Clusters: ${clusters.join(', ')}.`,
    ...(later.length === 0
      ? []
      : [`Counts from the next start of Lockstep: ${later.map((what) => LATER[what]).join(', ')}.`]),
  ];
}

/** `failed`: something in Lockstep itself, and not in the configuration. */
export function notReloadedWords(failed: boolean): string {
  return failed
    ? 'Not reloaded: something went wrong, and the log says what.'
    : 'Not reloaded: the configuration from before still counts.';
}

export function clusterInUse({ id, state }: Pick<Run, 'id' | 'state'>): Advice {
  return {
    text: `This cluster is gone, and its run ${id} is ${state === 'approved' ? 'scheduled' : state}.`,
    next: `Put it back, and take it out when the run has ended. To end the run now: abort ${id}`,
  };
}

/** After a reload under which a scheduled run can no longer start. */
export function scheduleCancelledWords(run: Run): string {
  return `The scheduled run ${run.id} on ${run.cluster} is cancelled. ${explanationWords(run) ?? ''}`;
}

interface Holder {
  readonly pid: number;
  readonly host: string;
  readonly command: string;
}

/** Why the service did not take a reload. `error`: the code of the system. */
export type ReloadFault =
  | { readonly of: 'none' }
  | { readonly of: 'other'; readonly holder: Holder }
  | { readonly of: 'silent'; readonly holder: Holder }
  | { readonly of: 'not-told'; readonly holder: Holder; readonly error: string };

export function reloadFault(dataDir: string, fault: ReloadFault): Advice {
  if (fault.of === 'none') {
    return { text: `No service uses ${dataDir}.`, next: 'Name its data directory with --data DIR, or start it.' };
  }
  const { pid, host, command } = fault.holder;
  const who = `process ${pid} on ${host} (${command})`;
  switch (fault.of) {
    case 'other':
      return { text: `${dataDir} is used by ${who}, which can't reload.`, next: 'End it and start it anew.' };
    case 'silent':
      return { text: `The service, ${who}, has not answered for 30 s.`, next: 'Look into its log.' };
    case 'not-told':
      return {
        text: `The service, ${who}, can't be told (${fault.error}).`,
        next:
          fault.error === 'EPERM' ? 'Type this as the user of the service, or as root.' : 'Type this on its own host.',
      };
    default:
      return assertNever(fault);
  }
}

/** `command`: what starts a console of its own. */
export function notRunning(dataDir: string, command: string): Pick<Problem, 'text' | 'next'> {
  return { text: `The service that has its data in ${dataDir} does not run.`, next: `Start it, or type ${command}` };
}

export function serviceHereWords(command: string): string {
  return `A Lockstep service is running here. Next: ${command} attaches to it.`;
}
