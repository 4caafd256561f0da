/** Turns a change of the record of problems into timeline entries: one per finding, however many subjects it has. */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import { isWorseImpact } from '../../domain/incident/incident-impact.ts';
import { formatImpactChange, formatProblemEnd } from '../../messages/probe-changes.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { formatFindingTitle } from '../../advice/finding-advice.ts';
import { buildOwnEntry, type NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { OpenProblem, ProblemRecord } from '../../domain/problems/record.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { summarizeImpact } from '../../domain/problems/instances.ts';
import type { EndedProblem } from '../../domain/problems/advance.ts';
import { toProblemKey } from '../../domain/observation/known-problems.ts';
import { listAccepted, hasExpired } from '../../domain/problems/acceptance.ts';
import { ACCEPTANCE_TEXT } from '../../messages/acceptance.ts';

export interface ProbeInterval {
  readonly cluster: ClusterName;
  /** End times of this probe and of the previous one, in ms since the epoch. */
  readonly at: number;
  readonly since: number | null;
}

export function buildEndedEntries(
  interval: ProbeInterval,
  before: ProblemRecord,
  ended: readonly EndedProblem[],
): readonly NewTimelineEntry[] {
  const toFindingKey = ({ kind, title }: OpenProblem): string => `${kind} ${title}`;
  const sizes = new Map(
    groupBy(before.problems, toFindingKey).flatMap((group) => group.map((one) => [toFindingKey(one), group.length])),
  );
  return groupBy(ended, (one) => `${one.end} ${toFindingKey(one)}`).flatMap((group) => {
    const [first] = group;
    // An outage has the entries of its member's state.
    if (first === undefined || first.kind === 'outage') return [];
    const isWhole = sizes.get(toFindingKey(first)) === group.length;
    const text = formatProblemEnd(first, isWhole ? [] : group);
    return {
      ...buildOwnEntry(interval.cluster, 'finding-cleared', interval.at, text),
      ...sinceField({ since: first.lastSeenAt ?? interval.since }),
      finding: first.kind,
      members: [...new Set(group.flatMap(({ member, shownBy = [] }) => member ?? shownBy))],
      ...(first.end !== 'cleared' && { says: [{ code: 'problem-closed', reason: first.end } as const] }),
    };
  });
}

/** Says why warnings that are still open are no longer accepted. */
export function buildLapsedEntries(
  { cluster, at }: ProbeInterval,
  before: ProblemRecord,
  after: ProblemRecord,
): readonly NewTimelineEntry[] {
  const accepted = before.problems.filter((one) => one.accepted !== undefined);
  if (accepted.length === 0) return [];
  const unaccepted = new Set(after.problems.filter((one) => one.accepted === undefined).map(toProblemKey));
  return listAccepted(accepted.filter((one) => unaccepted.has(toProblemKey(one)))).map((warning) =>
    buildOwnEntry(
      cluster,
      'note',
      at,
      ACCEPTANCE_TEXT.lapsed(warning.name, hasExpired(warning, at) ? 'expired' : 'worse'),
    ),
  );
}

export function buildAppearedEntry(interval: ProbeInterval, finding: Finding, pkg: Packaging): NewTimelineEntry {
  return {
    ...buildOwnEntry(interval.cluster, 'finding-appeared', interval.at, formatFindingTitle(finding, pkg)),
    ...dateFinding(finding, interval),
    finding: finding.kind,
    members: finding.members,
  };
}

/**
 * How much older than the end of a probe a log line can be and still have been missed by it. The log is read earlier in
 * the probe, and is dated by the member's clock.
 */
const LOG_TOLERANCE_MS = 60_000;

/**
 * Dates a finding by its earliest log line, or otherwise to the interval between the previous probe and this one. Log
 * lines from before the previous probe are ignored, because they belong to an earlier occurrence.
 */
export function dateFinding(
  { evidence }: Pick<Finding, 'evidence'>,
  interval: Pick<ProbeInterval, 'at' | 'since'>,
): Pick<NewTimelineEntry, 'happenedAt' | 'since'> {
  const from = interval.since === null ? Number.NEGATIVE_INFINITY : interval.since - LOG_TOLERANCE_MS;
  const logged = evidence.flatMap(({ source, at }) => (source === 'log' && at !== null && at >= from ? [at] : []));
  if (logged.length > 0) return { happenedAt: Math.min(interval.at, ...logged) };
  return { happenedAt: interval.at, ...sinceField(interval) };
}

export function buildImpactEntries(
  interval: ProbeInterval,
  earlier: ProblemRecord,
  record: ProblemRecord,
): readonly NewTimelineEntry[] {
  const [before, now] = [summarizeImpact(earlier), summarizeImpact(record)];
  if (canonicalJson(before) === canonicalJson(now)) return [];
  const hasNewAlert = record.problems.some(({ alertedAt }) => alertedAt === interval.at);
  const event = { code: 'impact', ...now, isWorse: isWorseImpact(before, now) } as const;
  // Instances that keep running are no news by themselves. The alert for their member names them.
  const isMinor = event.isWorse && !isWorseImpact({ ...before, unmanaged: now.unmanaged }, now);
  const says = [hasNewAlert || isMinor ? ({ ...event, isImplied: true } as const) : event];
  const entry = buildOwnEntry(interval.cluster, 'note', interval.at, formatImpactChange(now));
  return [{ ...entry, ...sinceField(interval), says }];
}

function sinceField({ since }: Pick<ProbeInterval, 'since'>): { readonly since?: number } {
  return since === null ? {} : { since };
}
