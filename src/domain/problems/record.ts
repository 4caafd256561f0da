/**
 * The one record of a cluster's problems. Only `advance.ts` changes it. The timeline, notifications, incidents,
 * availability and metrics read it. Times are epoch ms.
 */
import type { MemberName } from '../common/ids.ts';
import { toProblemKey, type KnownProblems, type KnownProblem } from '../observation/known-problems.ts';
import type { ProblemKind } from '../diagnosis/problem-sources.ts';
import { MINUTE_MS } from '../time/units.ts';
import { withoutSymptoms } from './symptoms.ts';

export interface OpenProblem extends KnownProblem<ProblemKind> {
  /** What its finding said beyond the short name in `title`. */
  readonly details?: string | undefined;
  /** Its title without the members of its finding whose problem began at another time. */
  readonly ownTitle?: string | undefined;
  /** Whether it warrants an incident, because it is critical or keeps a member offline. */
  readonly isAlert: boolean;
  /** Since when it has been that severe, accepted or not. Null if it is not. */
  readonly alertedAt: number | null;
  /** The start of the last probe before it appeared. Absent if there was none. */
  readonly after?: number | undefined;
  /** For a problem of the whole cluster, the members that last showed it. */
  readonly shownBy?: readonly MemberName[];
}

/** Problems of several members count as one event if they began and ended this close together. */
export const TOGETHER_MS = MINUTE_MS;

export const HEALTH_READINGS = ['healthy', 'unhealthy', 'unknown'] as const;

/** The time from the first to the last of consecutive probes with the same result. */
export interface HealthPeriod {
  readonly health: (typeof HEALTH_READINGS)[number];
  readonly from: number;
  readonly to: number;
}

export interface ProblemRecord extends KnownProblems<OpenProblem> {
  /** The last probe, or null if there was none. */
  readonly probe: { readonly startedAt: number; readonly endedAt: number } | null;
  /** The title of the last probe's all-clear, if it gave one and no problem is out of sight. */
  readonly allClear: string | null;
  /** When the alerts of the last day ended, by key. */
  readonly ended: Readonly<Record<string, number>>;
  /** See `InstanceImpact.unlisted`. */
  readonly unlisted: readonly string[];
  /** In the order of their probes. */
  readonly periods: readonly HealthPeriod[];
}

export const EMPTY_RECORD: ProblemRecord = {
  probe: null,
  problems: [],
  instances: [],
  sources: [],
  allClear: null,
  ended: {},
  unlisted: [],
  periods: [],
};

/** Returns the part of the record that the diagnosis reads. */
export function toKnownProblems(record: ProblemRecord): KnownProblems {
  const { problems, instances, sources, seenRunning, power, links, operations, probe, ended } = record;
  const isOutage = (key: string): boolean => /^(?:outage@|quorum-lost$)/.test(key);
  const times = [
    ...Object.entries(ended).flatMap(([key, at]) => (isOutage(key) ? at : [])),
    ...problems.flatMap((problem) =>
      isOutage(toProblemKey(problem)) ? (problem.lastSeenAt ?? probe?.endedAt ?? []) : [],
    ),
  ];
  return {
    problems,
    instances,
    sources,
    seenRunning,
    power,
    links,
    operations,
    ...(probe !== null && { probedAt: probe.endedAt, probeStartedAt: probe.startedAt }),
    ...(times.length > 0 && { lastOutageAt: Math.max(...times) }),
  };
}

/** Lists the open problems that are neither informational nor accepted, worst first. Those out of sight come last. */
export function listProblems({ problems }: Pick<ProblemRecord, 'problems'>): readonly OpenProblem[] {
  return problems.filter(({ kind, severity, accepted }) => kind !== 'outage' && severity !== 'info' && !accepted);
}

/** Lists the open problems that a run has left behind, and that nobody has accepted. */
export function listUndoneWork(record: Pick<ProblemRecord, 'problems'>): readonly OpenProblem[] {
  return listProblems(record).filter(({ kind }) => kind === 'work-undone' || kind === 'instance-left-stopped');
}

/** Lists the titles that people see, without the symptoms that another problem explains. */
export function listProblemTitles(record: Pick<ProblemRecord, 'problems'>): readonly string[] {
  return [...new Set(withoutSymptoms(listProblems(record)).map(({ title }) => title))];
}
