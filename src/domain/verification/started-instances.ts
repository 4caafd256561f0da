/**
 * Lists instances that are running after a run but were not before it, because LXD autostarts them when it becomes
 * ready. This is informational and never fails verification.
 */
import type { ClusterObservation } from '../observation/observation.ts';
import type { Baseline } from '../plan/baseline.ts';
import type { StartedInstances } from '../message-params/run-details.ts';

const MAX_NAMES = 10;
/** LXD's limit on instance names. It is enforced here because the names come from the process table. */
const MAX_NAME_LENGTH = 63;

export function listStartedInstances(
  { instances }: Baseline,
  observation: ClusterObservation,
): readonly StartedInstances[] {
  return observation.members.flatMap(({ member, facts }) => {
    const before = instances.find((one) => one.member === member)?.pids ?? [];
    const names = (facts?.instances?.running ?? []).filter(({ pid }) => !before.includes(pid)).map(({ name }) => name);
    const shown = names.slice(0, MAX_NAMES).map((name) => name.slice(0, MAX_NAME_LENGTH));
    return names.length === 0 ? [] : [{ member, names: shown, all: names.length }];
  });
}
