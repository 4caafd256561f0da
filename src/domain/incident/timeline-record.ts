/**
 * Reads problems and instances from timeline entries, for what has no stored record: an incident of Lockstep 0.5.0 or
 * earlier, a run or a cluster. Entries have no subjects, and name only the first instances.
 */
import { getProblemTraits } from '../finding/finding-kinds.ts';
import { IMPACT_GROUPS } from '../cluster/impact.ts';
import { isHealthyKind } from '../finding/finding.ts';
import { toProblemKey } from '../observation/known-problems.ts';
import type { TimelineEntry } from '../timeline/timeline.ts';
import { findImpact } from './incident-impact.ts';
import { EMPTY_INCIDENT_RECORD, type IncidentRecord, type OwnedProblem } from './incident-record.ts';
import { endStretch, takeInstances, type OwnedInstance } from './instance-downtime.ts';

/** `entries` are in sequence order. */
export function readTimelineRecord(entries: readonly TimelineEntry[]): IncidentRecord {
  const impacts = entries.flatMap((entry) => findImpact(entry) ?? []);
  const lastLoss = impacts.findLast(({ unlisted, down, unknown }) => unlisted || down.count + unknown.count > 0);
  return {
    ...EMPTY_INCIDENT_RECORD,
    isFromTimeline: true,
    problems: readProblems(entries),
    instances: readInstances(entries),
    unlisted: lastLoss?.unlisted ?? [],
    isPartial: impacts.some((impact) =>
      IMPACT_GROUPS.some((group) => impact[group].count > impact[group].names.length),
    ),
  };
}

function readProblems(entries: readonly TimelineEntry[]): readonly OwnedProblem[] {
  const alerted = new Set(
    entries.filter(({ says }) => says?.some(({ code }) => code === 'trouble')).map(({ finding }) => finding),
  );
  const ended: OwnedProblem[] = [];
  const open = new Map<string, OwnedProblem & { readonly cluster: string | null }>();
  const close = (key: string, { happenedAt: at, since, says }: TimelineEntry): void => {
    const problem = open.get(key);
    const reason = says?.find((payload) => payload.code === 'problem-closed')?.reason ?? 'cleared';
    if (problem !== undefined) ended.push({ ...problem, end: { at, lastSeenAt: since ?? problem.from, reason } });
    open.delete(key);
  };
  for (const entry of entries) {
    const { kind, cluster, finding, members = [], happenedAt: from, text: title } = entry;
    if (finding === undefined || (kind !== 'finding-appeared' && kind !== 'finding-cleared')) continue;
    if (isHealthyKind(finding)) {
      for (const [key, problem] of open)
        if (kind === 'finding-appeared' && problem.cluster === cluster) close(key, entry);
      continue;
    }
    const { isFault, isClusterWide } = getProblemTraits(finding);
    for (const member of members.length === 0 || isClusterWide ? [null] : members) {
      const id = { kind: finding, member, subject: null };
      const key = `${cluster} ${toProblemKey(id)}`;
      if (kind === 'finding-cleared') close(key, entry);
      else if (!open.has(key) && (isFault || alerted.has(finding)))
        open.set(key, { ...id, cluster, wasAlert: true, from, end: null, title, titledAt: from });
    }
  }
  return [...ended, ...open.values()];
}

function readInstances(entries: readonly TimelineEntry[]): readonly OwnedInstance[] {
  let instances: readonly OwnedInstance[] = [];
  for (const entry of entries) {
    const impact = findImpact(entry);
    if (impact === undefined) continue;
    const { happenedAt: at, since } = entry;
    const affected = IMPACT_GROUPS.flatMap((condition) =>
      impact[condition].names.map((label) => ({
        name: label.replace('/', '_'),
        member: '',
        condition,
        since: at,
        after: since,
      })),
    );
    const conditions = new Map(affected.map(({ name, condition }) => [name, condition]));
    const continued = instances.map((instance) => {
      const { name, current } = instance;
      if (current === null || conditions.get(name) === current.condition) return instance;
      const isConfirmed = current.condition === 'unknown' && conditions.get(name) === 'down';
      if (isConfirmed) return { ...instance, current: { ...current, condition: 'down' as const } };
      return endStretch(instance, { condition: current.condition, until: since ?? at, to: at });
    });
    instances = takeInstances(continued, affected);
  }
  return instances;
}
