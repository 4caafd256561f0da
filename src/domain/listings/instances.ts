/**
 * Lists a cluster's instances. LXD's database says which instances exist, and each member's process table says which
 * of them run, so the states are current even while LXD is down.
 */
import { decideInstanceState, findFailures } from '../cluster/instance-state.ts';
import { fromProcessName, toProcessName } from '../cluster/instances.ts';
import type { InstanceRef } from '../observation/maintenance-facts.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { InstanceRecord } from './records.ts';

export const INSTANCE_STATES = ['running', 'stopped', 'unknown'] as const;
type InstanceState = (typeof INSTANCE_STATES)[number];

export interface ListedInstance extends Omit<InstanceRecord, 'type'> {
  /** Null for an instance that runs, but is not among the records. */
  readonly type: InstanceRecord['type'] | null;
  /** `unknown` if the member's process table was not read. A frozen instance counts as running. */
  readonly state: InstanceState;
  /** It does not run, and the daemon has logged that it crashed or did not start again. */
  readonly hasFailed: boolean;
}

export interface InstanceFilter {
  readonly member: string | null;
  readonly project: string | null;
  /** A part of the name, in any case. */
  readonly name: string | null;
  readonly state: InstanceState | null;
}

/** Returns the instances that may be affected by an outage first, and then all others by member, project and name. */
export function listInstances(
  observation: ClusterObservation,
  records: readonly InstanceRecord[],
  filter: InstanceFilter,
): readonly ListedInstance[] {
  const byName = new Intl.Collator('en', { numeric: true });
  return mergeWithProcesses(observation, records)
    .filter((instance) => matches(instance, filter))
    .toSorted(
      (a, b) =>
        Number(isAffected(b)) - Number(isAffected(a)) ||
        byName.compare(a.member, b.member) ||
        byName.compare(a.project, b.project) ||
        byName.compare(a.name, b.name),
    );
}

/** Whether the instance is not known to run, although nobody has stopped it. */
export function isAffected({ state, lastRecorded, hasFailed }: ListedInstance): boolean {
  const decided = decideInstanceState({ record: lastRecorded, hasProcess: state === 'running', hasFailed });
  return decided === 'missing' || decided === 'failed';
}

/** A process counts for more than a record, which may be older than the instance's last move. */
function mergeWithProcesses(
  observation: ClusterObservation,
  records: readonly InstanceRecord[],
): readonly ListedInstance[] {
  const { members } = observation;
  const failures = findFailures(observation);
  const recorded = new Map(records.map((record) => [formatKey(record), record]));
  const running = members.flatMap(({ member, facts }) =>
    [...new Set(facts?.instances?.running.map(({ name }) => name))].map((process): ListedInstance => {
      const id = fromProcessName(process);
      const { type = null, lastRecorded = null } = recorded.get(formatKey(id)) ?? {};
      return { member, ...id, type, state: 'running', lastRecorded, hasFailed: false };
    }),
  );
  const runningKeys = new Set(running.map(formatKey));
  const probed = new Set<string>(members.flatMap(({ member, facts }) => (facts?.instances == null ? [] : [member])));
  const others = records
    .filter((record) => !runningKeys.has(formatKey(record)))
    .map(
      (record): ListedInstance => ({
        ...record,
        state: probed.has(record.member) ? 'stopped' : 'unknown',
        hasFailed: failures.has(toProcessName(record)),
      }),
    );
  return [...running, ...others];
}

function formatKey({ project, name }: InstanceRef): string {
  return `${project}/${name}`;
}

function matches(instance: ListedInstance, { member, project, name, state }: InstanceFilter): boolean {
  return (
    (member === null || instance.member === member) &&
    (project === null || instance.project === project) &&
    (state === null || instance.state === state) &&
    (name === null || instance.name.toLowerCase().includes(name.toLowerCase()))
  );
}
