/**
 * Instances that run at the end and did not before: LXD starts them by itself when it becomes ready. Information, never a failure
 * (recovery rules, "After").
 */
import type { ClusterObservation } from '../observation/observation.ts';
import type { Baseline } from '../plan/baseline.ts';
import type { StartedOn } from '../message-params/end.ts';

const MOST_NAMES = 10;
/** LXD's own limit. Names come from a process table. */
const LONGEST_NAME = 63;

export function startedSince({ instances }: Baseline, observation: ClusterObservation): readonly StartedOn[] {
  return observation.members.flatMap(({ member, facts }) => {
    const before = instances.find((one) => one.member === member)?.pids ?? [];
    const names = (facts?.instances?.running ?? []).filter(({ pid }) => !before.includes(pid)).map(({ name }) => name);
    const shown = names.slice(0, MOST_NAMES).map((name) => name.slice(0, LONGEST_NAME));
    return names.length === 0 ? [] : [{ member, names: shown, all: names.length }];
  });
}
