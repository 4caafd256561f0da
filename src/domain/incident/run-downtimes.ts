/** Reads from a run's record how long its steps have kept each instance down, for the run's report and for its incident's. */
import { groupHistories, type InstanceHistory, type RunInstanceRecord } from '../run/instance-record.ts';
import type { Run } from '../run/run.ts';
import { endStretch, type OwnedInstance } from './instance-downtime.ts';
import { buildDowntime, joinDowntimes, listOutages, type Outage, overlaps } from './join-downtimes.ts';

export function listRunDowntimes(record: Pick<RunInstanceRecord, 'changes'>): readonly OwnedInstance[] {
  const downtimes = [...groupHistories(record)].map(([name, history]) => measureDowntime(name, history));
  return downtimes.filter(({ current, totals }) => current !== null || totals.length > 0);
}

/** A step's stop lasts until the instance starts, or until a user stops or deletes it. */
function measureDowntime(name: string, history: InstanceHistory): OwnedInstance {
  let instance: OwnedInstance = { name, current: null, totals: [] };
  for (const { member, kind, cause, after, by, mayBeLive } of history) {
    const { current } = instance;
    if (current === null && kind === 'stopped' && cause === 'step') {
      const condition = mayBeLive ? 'unknown' : 'down';
      instance = { ...instance, current: { member, condition, after, from: by, isByStep: true } };
    } else if (current !== null && (kind !== 'stopped' || cause === 'user')) {
      instance = endStretch(instance, { condition: current.condition, until: after, to: by });
    }
  }
  return instance;
}

export interface RecordedRun {
  readonly run: Pick<Run, 'startedAt' | 'endedAt'>;
  readonly record: RunInstanceRecord;
}

/**
 * Adds to an incident's instances the time for which its runs have kept them down since `from`. Monitoring does not count
 * what a run has stopped, or counts it only once the run has halted. Of a run that began before the incident, a later
 * interruption that has ended was planned, unless monitoring has counted it too.
 */
export function addRunDowntimes(
  owned: readonly OwnedInstance[],
  runs: readonly RecordedRun[],
  from: number,
): readonly OwnedInstance[] {
  const all = new Map(owned.map((instance) => [instance.name, instance]));
  const ordered = runs.toSorted((a, b) => a.record.probedAt - b.record.probedAt);
  for (const [index, recorded] of ordered.entries()) {
    const later = groupHistories({ changes: ordered.slice(index + 1).flatMap(({ record }) => record.changes) });
    const isEarlier = (recorded.run.startedAt ?? Infinity) < from;
    for (const measured of listRunDowntimes(recorded.record)) {
      const { name } = measured;
      const known = all.get(name) ?? { name, current: null, totals: [] };
      const seen = listOutages(known);
      const outages = listOutages(measured).flatMap((outage) => {
        if (outage.to === Infinity) return [findEnd(outage, recorded, known, later.get(name))];
        const isPlanned = isEarlier && (outage.after ?? outage.from) > from;
        return !isPlanned || seen.some((other) => overlaps(outage, other)) ? [outage] : [];
      });
      const counted = outages.filter(({ to, isEndUnknown }) => to >= from || isEndUnknown);
      if (counted.length > 0) all.set(name, joinDowntimes(known, buildDowntime(name, counted)));
    }
  }
  return [...all.values()];
}

/** Ends an outage that outlasts the run's last probe with what a later run or the incident has seen. */
function findEnd(
  outage: Outage,
  { run, record }: RecordedRun,
  known: OwnedInstance,
  [next]: InstanceHistory = [],
): Outage {
  if (next?.kind === 'started') return { ...outage, until: next.after, to: next.by };
  // Monitoring counts what a run has left stopped from its next probe on, so an outage that began later is another one.
  const rest = listOutages(known).find(
    ({ after, to }) => to >= record.probedAt && (after ?? -Infinity) <= (run.endedAt ?? Infinity),
  );
  if (rest !== undefined) return { ...outage, until: rest.until, to: rest.to };
  const isRunning = known.current?.condition === 'unmanaged' || known.current?.condition === 'duplicated';
  if (run.endedAt === null && !isRunning) return outage;
  return { ...outage, until: record.probedAt, to: record.probedAt, isEndUnknown: true };
}
