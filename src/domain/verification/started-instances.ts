/**
 * Lists instances that are running after a run but were not before it, because LXD autostarts them when it becomes
 * ready. This is informational and never fails verification.
 */
import type { ClusterObservation } from '../observation/observation.ts';
import type { Plan } from '../plan/plan.ts';
import type { StartedInstances } from '../message-params/run-details.ts';

const MAX_NAMES = 10;
/** LXD's limit on instance names. It is enforced here because the names come from the process table. */
const MAX_NAME_LENGTH = 63;

export function listStartedInstances(
  { baseline: { instances }, instancesStopped, stages }: Pick<Plan, 'baseline' | 'instancesStopped' | 'stages'>,
  observation: ClusterObservation,
): readonly StartedInstances[] {
  // The baseline has only PIDs, so an instance that the run has stopped or moved would look new.
  const moves = stages.some(({ steps }) =>
    steps.some(({ call }) => call.kind === 'evacuate' || call.kind === 'restore'),
  );
  if (instancesStopped > 0 || moves) return [];
  return observation.members.flatMap(({ member, facts }) => {
    const before = instances.find((one) => one.member === member)?.pids;
    if (before === undefined) return [];
    const names = (facts?.instances?.running ?? []).filter(({ pid }) => !before.includes(pid)).map(({ name }) => name);
    const shown = names.slice(0, MAX_NAMES).map((name) => name.slice(0, MAX_NAME_LENGTH));
    return names.length === 0 ? [] : [{ member, names: shown, all: names.length }];
  });
}
