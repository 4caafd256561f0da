/** Forecasts how long a rolling reboot or a host update takes. */
import { indexBy } from '../common/group-by.ts';
import type { Plan } from '../plan/plan.ts';
import { MINUTE_MS } from '../time/units.ts';
import { getSubject } from './host-progress.ts';
import type { Run } from './run.ts';
import { listRunSteps } from './steps.ts';

/** The assumptions for a cluster without an earlier run. A server takes minutes to get through its firmware. */
const ASSUMED_INSTALLATION_MS = 3 * MINUTE_MS;
const ASSUMED_REBOOT_MS = 6 * MINUTE_MS;

export interface DurationForecast {
  readonly durationMs: number;
  /** The latest run on whose times it is based, or null if it rests on assumptions alone. */
  readonly basis: string | null;
}

/** `earlier` are the cluster's successful runs, newest first. Returns null for any other procedure. */
export function forecastDuration({ strategy, operation }: Plan, earlier: readonly Run[]): DurationForecast | null {
  if (operation === undefined || !('hosts' in operation.details)) return null;
  const { hosts, settleS } = operation.details;
  const runs = earlier.filter((run) => run.strategy === strategy);
  const installationMs = strategy === 'update-hosts' ? ASSUMED_INSTALLATION_MS : 0;
  const rebooting = hosts.filter(({ expected = 'reboot' }) => expected === 'reboot').length;
  const groups = [
    { count: rebooting, hasReboot: true, assumedMs: installationMs + ASSUMED_REBOOT_MS + settleS * 1000 },
    { count: hosts.length - rebooting, hasReboot: false, assumedMs: installationMs },
  ];
  const parts = groups
    .filter(({ count }) => count > 0)
    .map(({ count, hasReboot, assumedMs }) => {
      const run = runs.find((each) => findMedianTurnMs(each, hasReboot) !== undefined);
      return { run, durationMs: count * ((run && findMedianTurnMs(run, hasReboot)) ?? assumedMs) };
    });
  return {
    durationMs: parts.reduce((sum, { durationMs }) => sum + durationMs, 0),
    basis: runs.find((run) => parts.some((part) => part.run === run))?.id ?? null,
  };
}

/** The median is that of the hosts with, or without, a reboot. It leaves out a host on which the run was paused. */
function findMedianTurnMs(run: Run, hasReboot: boolean): number | undefined {
  const turns = [...indexBy(listRunSteps(run), getSubject)]
    .filter(([host, steps]) => host !== null && steps.some(({ call }) => call.kind === 'reboot') === hasReboot)
    .map(([, steps]) => (steps.at(-1)?.record.endedAt ?? 0) - (steps[0]?.record.startedAt ?? Infinity))
    .filter((durationMs) => durationMs >= 0);
  return turns.toSorted((a, b) => a - b)[Math.floor((turns.length - 1) / 2)];
}
