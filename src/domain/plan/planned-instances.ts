/** What an evacuation, a restore, a reboot or a host update is planned to do to each instance, for its owner. */
import { toProcessName } from '../cluster/instances.ts';
import type { Fate, InstanceFate } from '../maintenance/stop-results.ts';
import type { InstanceRef } from '../observation/maintenance-facts.ts';
import type { RebootExpectation, RestoreTypes, ReturningInstance } from './operations/evacuation.ts';
import type { Plan } from './plan.ts';

/** Public names. `always`: the host reboots whether or not that is due. */
export const REBOOT_FORECASTS = ['always', 'expected', 'not-expected', 'unknown'] as const;
export type RebootForecast = (typeof REBOOT_FORECASTS)[number];

export interface PlannedInstance extends InstanceRef {
  /** Where the instance was when it was listed. */
  readonly member: string;
  /** `started`: a restore starts it where it is. */
  readonly fate: Fate['kind'] | 'started';
  /** Null if the plan reboots no host. Otherwise the fate applies only if the instance's host reboots. */
  readonly reboot: RebootForecast | null;
}

const FORECASTS: Readonly<Record<RebootExpectation, RebootForecast>> = {
  reboot: 'expected',
  'no-reboot': 'not-expected',
  unknown: 'unknown',
};

export function toRebootForecast(expected: RebootExpectation | undefined): RebootForecast {
  return expected === undefined ? 'always' : FORECASTS[expected];
}

/** Returns null for a procedure whose plan does not list the instances. */
export function listPlannedInstances({ operation }: Pick<Plan, 'operation'>): readonly PlannedInstance[] | null {
  if (operation === undefined) return null;
  const { details } = operation;
  const [member = ''] = operation.members;
  if ('fates' in details) return describeFates(details.fates, member, null);
  if ('returning' in details) return describeRestore(details, member);
  if (!('hosts' in details)) return null;
  return details.hosts.flatMap((host) => describeFates(host.fates, host.member, toRebootForecast(host.expected)));
}

/** Whether the approval covers whatever runs on the plan's hosts by then, so that its count is an estimate. */
export function coversLaterInstances(plan: Plan): boolean {
  return listPlannedInstances(plan) !== null;
}

function describeFates(
  fates: readonly InstanceFate[],
  member: string,
  reboot: RebootForecast | null,
): readonly PlannedInstance[] {
  return fates.map(({ project, name, fate }) => ({ project, name, member, fate: fate.kind, reboot }));
}

const RETURN_FATES: Readonly<Record<ReturningInstance['how'], Fate['kind']>> = {
  restarted: 'migrated',
  live: 'live-migrated',
  stopped: 'moved',
};

function describeRestore(
  { returning, starting, evacuatesFirst = [] }: RestoreTypes['details'],
  member: string,
): readonly PlannedInstance[] {
  const started = new Set(starting.map(toProcessName));
  const evacuated = evacuatesFirst.filter((instance) => !started.has(toProcessName(instance)));
  return [
    ...returning.map(({ project, name, from, how }) => ({
      project,
      name,
      member: from,
      fate: RETURN_FATES[how],
      reboot: null,
    })),
    ...starting.map(({ project, name }) => ({ project, name, member, fate: 'started', reboot: null }) as const),
    ...describeFates(evacuated, member, null),
  ];
}
