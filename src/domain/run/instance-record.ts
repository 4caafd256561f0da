/**
 * What has happened to each instance during a run: the changes between the run's probes, each with its cause. The
 * verification, the cards and the reports all read this record. Times are epoch ms.
 *
 * Invariant: changes are only appended. If a later probe explains a stop differently, that is another change.
 */
import { indexBy } from '../common/group-by.ts';

/**
 * - `step`: an evacuation, a restore or a rescue of this run.
 * - `user`: a request to the daemon, or a shutdown from inside the instance.
 * - `host`: the host has rebooted, or its daemon has started the instance by itself.
 */
export const CHANGE_CAUSES = ['step', 'user', 'host', 'unknown'] as const;
export type ChangeCause = (typeof CHANGE_CAUSES)[number];

/** A `moved` instance has kept running. Any other move is a stop and a start. */
export const CHANGE_KINDS = ['stopped', 'started', 'moved', 'deleted'] as const;

export interface RecordedChange {
  /** The process name. */
  readonly name: string;
  /** Where the instance has ended, or where it has begun to run. */
  readonly member: string;
  readonly kind: (typeof CHANGE_KINDS)[number];
  readonly cause: ChangeCause;
  /** It happened after `after`, and by `by`. */
  readonly after: number;
  readonly by: number;
  /** The stop may have been a live migration. */
  readonly mayBeLive?: true;
}

export interface InstanceProcess {
  readonly name: string;
  readonly member: string;
  readonly pid: number;
}

export interface RunInstanceRecord {
  /** When the last probe began. */
  readonly probedAt: number;
  /** This and `running` are from the last probe that read each host. */
  readonly bootIds: Readonly<Record<string, string | null>>;
  readonly running: readonly InstanceProcess[];
  /** Oldest first. */
  readonly changes: readonly RecordedChange[];
}

/** One instance's changes, oldest first. */
export type InstanceHistory = readonly RecordedChange[];

export function groupHistories({ changes }: Pick<RunInstanceRecord, 'changes'>): ReadonlyMap<string, InstanceHistory> {
  return indexBy(changes, ({ name }) => name);
}

export function beginsProcess({ kind }: RecordedChange): boolean {
  return kind === 'started' || kind === 'moved';
}

/** Lists the changes since the instance last ran. There are none if it runs. */
export function listOpenStops(history: InstanceHistory = []): InstanceHistory {
  return history.slice(history.findLastIndex(beginsProcess) + 1);
}

/** Whether the instance does not run because a user has stopped it. */
export function isStoppedByUser(history: InstanceHistory = []): boolean {
  const last = history.at(-1);
  return last?.kind === 'stopped' && last.cause === 'user';
}

/** Whether a step has stopped the instance, and it has not run since. */
export function isStoppedByStep(history: InstanceHistory = []): boolean {
  return listOpenStops(history).some(({ cause }) => cause === 'step');
}
