/**
 * Builds the exact parts of a report other than the timeline: its milestones and the members' downtime. The
 * functions are pure and return plain text that the caller must escape.
 */
import { formatDuration } from '../../text/time.ts';
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { findFirstFault, getDetectionTime } from '../../domain/incident/post-mortem.ts';
import {
  isDowntime,
  measureGaps,
  type Swimlane,
  type Outage,
  buildSwimlanes,
  getOutageDuration,
  findOutages,
  getMemberDowntime,
} from '../../domain/incident/swimlanes.ts';
import { getStepTraits } from '../../domain/plan/step-table.ts';
import { getStepKind, isSkipped } from '../../domain/run/steps.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import {
  formatTimestamp,
  formatDurationRange,
  listIncidentMilestones,
  formatReportRange,
  formatReportRunSummary,
  STATE_LABELS,
} from './common.ts';
import type { LabeledValue } from './blocks.ts';

export function listReportFacts(subject: ReportSubject): readonly LabeledValue[] {
  const { incident, cluster, runs } = subject;
  const first: readonly LabeledValue[] =
    incident === null
      ? [['Cluster', cluster ?? 'multiple']]
      : [
          ['Cluster', incident.cluster],
          ['Severity', incident.severity],
          ['State', incident.state],
          ['Lead', incident.lead === null ? 'unassigned' : toVisibleLine(incident.lead)],
          ...listIncidentMilestones(incident),
          ...listResponseTimes(subject, incident),
        ];
  return [
    ...first,
    ['Timeline', formatReportRange(subject)],
    ...runs.map((run): LabeledValue => [`Run ${run.id}`, `${run.strategy}: ${formatReportRunSummary(run)}`]),
  ];
}

function listResponseTimes(
  subject: ReportSubject,
  { opened, mitigated, resolved, reopens }: Incident,
): readonly LabeledValue[] {
  const fault = findFirstFault(subject, opened.at);
  const detection = fault === undefined ? null : getDetectionTime(subject, fault);
  const unknown = fault === undefined ? 'no finding preceded the incident' : 'the cluster was not monitored beforehand';
  const start = fault === undefined ? 'opening' : 'detection';
  const end = mitigated ?? resolved;
  const took = formatDuration((end?.at ?? subject.madeAt) - Math.min(fault?.recordedAt ?? opened.at, opened.at));
  const until = `${reopens === 0 ? '' : 'the last '}${mitigated === null ? 'resolution' : 'mitigation'}`;
  return [
    ['Time to detect', detection === null ? `unknown, because ${unknown}` : formatDurationRange(detection)],
    ['Time to repair', end === null ? `not finished ${took} after ${start}` : `${took}, from ${start} to ${until}`],
  ];
}

export interface Impact {
  readonly sentences: readonly string[];
  readonly members: readonly { readonly member: string; readonly out: string; readonly states: string }[];
}

export function buildReportImpact(subject: ReportSubject): Impact {
  const lanes = buildSwimlanes(subject);
  const outages = findOutages(lanes);
  const totalOutages = outages.filter((outage) => outage.whole);
  const formatTotal = (list: readonly Outage[]): string => formatDurationRange(getOutageDuration(list, subject.gaps));
  // LXD may have kept running on a member that Lockstep could not reach.
  const wasUnreachable = lanes.some(({ segments }) =>
    segments.some((segment) => segment.state === 'unreachable' && isDowntime(segment)),
  );
  const unrelated = lanes
    .filter(({ segments }) => segments.some(({ isUnrelated }) => isUnrelated))
    .map(
      ({ member }) =>
        `${member} was out of service or unreachable before this incident or for a planned reboot, which is not counted.`,
    );
  const restarted = listRestartedMembers(subject);
  const out = wasUnreachable ? 'out of service or unreachable' : 'out of service';
  const sentences =
    outages.length === 0
      ? [restarted.size === 0 ? 'No member downtime was observed.' : UNMEASURED_RESTARTS]
      : [
          `At least one member was ${out} for ${formatTotal(outages)}.`,
          totalOutages.length === 0
            ? 'No probe found all members out of service at the same time.'
            : `All observed members were ${out} for ${formatTotal(totalOutages)}.${wasUnreachable ? '' : ' The cluster could not be managed during that time.'}`,
        ];
  return {
    sentences: [...sentences, ...unrelated, ...listUnobserved(subject, outages)],
    members: lanes.map((lane) => ({
      member: subject.cluster === null ? `${lane.cluster ?? '?'}/${lane.member}` : lane.member,
      out: lane.segments.every(({ state }) => state === 'unknown')
        ? 'not observed'
        : formatMemberDowntime(subject, lane, restarted),
      states: formatStateHistory(subject, lane),
    })),
  };
}

/** The state before the period has the time of the last probe that saw it, if that is earlier. */
function formatStateHistory(subject: ReportSubject, { segments }: Swimlane): string {
  const states = segments.map(({ state, from }, index) => {
    const seenAt = index === 0 ? Math.min(from, segments[1]?.earliest ?? from) : from;
    return `${STATE_LABELS[state]} ${formatTimestamp(seenAt, subject)}`;
  });
  return states.join(' → ');
}

const UNMEASURED_RESTARTS =
  "The run restarted the members' daemons between two probes, so no probe saw their downtime.";

function listRestartedMembers({ run }: ReportSubject): ReadonlySet<string> {
  const done = run?.steps.filter((step) => step.state === 'done' && !isSkipped(step)) ?? [];
  return new Set(done.filter((step) => getStepTraits(getStepKind(step)).stopsDaemon).map(({ member }) => member));
}

function formatMemberDowntime({ gaps }: ReportSubject, lane: Swimlane, restarted: ReadonlySet<string>): string {
  if (lane.segments.some(isDowntime)) return formatDurationRange(getMemberDowntime(lane, gaps));
  if (lane.segments.some(({ isUnrelated }) => isUnrelated)) return 'not counted';
  if (restarted.has(lane.member)) return 'not measured';
  return lane.segments.at(-1)?.state === 'unknown' ? 'unknown' : 'none observed';
}

/** Says which time the durations do not cover. */
function listUnobserved(subject: ReportSubject, outages: readonly Outage[]): readonly string[] {
  const [first, last] = [outages[0], outages.at(-1)];
  const gapMs = subject.range === null ? 0 : measureGaps(subject.gaps, subject.range);
  return [
    ...(first?.isStartObserved === false
      ? [
          `The outage had already begun when it was first observed in this period, at ${formatTimestamp(first.from, subject)}.`,
        ]
      : []),
    ...(last?.isEndObserved === false
      ? [
          `The outage had not ended when it was last observed in this period, at ${formatTimestamp(last.until, subject)}.`,
        ]
      : []),
    ...(gapMs > 0
      ? [`There was no probe for ${formatDuration(gapMs)}, so the state during that time is unknown.`]
      : []),
  ];
}
