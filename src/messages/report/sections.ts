/**
 * What a report says besides its entries, as values: summary, impact, detection, what helped, what is left to do. Pure. Markdown and
 * HTML show the same sentences; all of them are plain text that the format has still to escape.
 */
import { formatDuration } from '../time.ts';
import type { OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { formatExcludedFollowUp, formatPlan } from '../plans/index.ts';
import { buildSwimlanes, getOutageDuration, findOutages, getMemberDowntime } from '../../domain/incident/swimlanes.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import {
  isOneDay,
  formatDurationRange,
  listIncidentMilestones,
  formatReportRange,
  formatReportRunSummary,
  formatReportEntryText,
} from './common.ts';
import { shortTime } from '../cards/values.ts';

export type LabeledValue = readonly [label: string, value: string];

export function buildReportSummary(subject: ReportSubject): readonly LabeledValue[] {
  const { incident, cluster, runs } = subject;
  const first: readonly LabeledValue[] =
    incident === null
      ? [['Cluster', cluster ?? 'several']]
      : [
          ['Cluster', incident.cluster],
          ['Severity', incident.severity],
          ['State', incident.state],
          ['Led by', incident.lead === null ? 'nobody' : toVisibleLine(incident.lead)],
          ...listIncidentMilestones(incident),
          ...(incident.summary === null ? [] : [['In short', toVisibleLine(incident.summary)] as const]),
        ];
  return [
    ...first,
    ['On record', formatReportRange(subject)],
    ...runs.map((run): LabeledValue => [`Run ${run.id}`, `${run.strategy}: ${formatReportRunSummary(run)}`]),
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
  const sentences =
    outages.length === 0
      ? ['No member was seen not to serve.']
      : [
          `At least one member was seen not to serve for ${formatDurationRange(getOutageDuration(outages))}.`,
          totalOutages.length === 0
            ? 'At no time did every member fail at once.'
            : `No member that was seen served for ${formatDurationRange(getOutageDuration(totalOutages))}: nobody could manage the cluster then.`,
        ];
  const instanceImpact = subject.runs
    .filter(({ startedAt }) => startedAt !== null)
    .map(({ id, plan }) => `Instances in run ${id}, as its plan said: ${toVisibleLine(formatPlan(plan).instances)}`);
  return {
    sentences: [...sentences, ...instanceImpact],
    members: lanes.map((lane) => ({
      member: subject.cluster === null ? `${lane.cluster ?? '?'}/${lane.member}` : lane.member,
      out: formatDurationRange(getMemberDowntime(lane)),
      states: lane.segments.map(({ state, from }) => `${state} ${formatTimestamp(from, subject)}`).join(', '),
    })),
  };
}

/** Without the date where all of it is of one day. */
function formatTimestamp(at: number, { range }: ReportSubject): string {
  return isOneDay(range) ? shortTime(at).slice(11) : shortTime(at);
}

export function buildReportDetection({ entries, incident }: ReportSubject): readonly string[] {
  const opened = incident === null ? [] : [`Opened by ${ORIGIN_LABELS[incident.origin]}.`];
  const first = entries.find(({ entry }) => entry.kind === 'finding-appeared' && entry.finding !== 'in-step');
  if (first === undefined) return [...opened, 'No finding is on record.'];
  const { entry } = first;
  const between = entry.since === undefined ? '' : `, not before ${shortTime(entry.since)}`;
  const late =
    incident === null || incident.opened.at < entry.happenedAt
      ? ''
      : ` (the incident was opened ${formatDuration(incident.opened.at - entry.happenedAt)} later)`;
  return [
    ...opened,
    `First finding, at ${shortTime(entry.happenedAt)}${between} (entry ${entry.sequence}): ${formatReportEntryText(entry)}${late}`,
  ];
}

const ORIGIN_LABELS = { person: 'a person', recover: 'a recovery that was asked for', watch: 'the watch' } as const;

export function buildReportResolution({ runs, entries }: ReportSubject): readonly string[] {
  const succeeded = runs.filter(({ state }) => state === 'succeeded');
  const cleared = entries.filter(({ entry }) => entry.kind === 'finding-cleared');
  return [
    ...succeeded.map(
      (run) =>
        `Run ${run.id} (${run.strategy}) ended verified${run.endedAt === null ? '' : ` at ${shortTime(run.endedAt)}`}.`,
    ),
    ...(cleared.length === 0 ? [] : [formatClearedFindings(cleared)]),
  ];
}

function formatClearedFindings(cleared: readonly OrderedEntry[]): string {
  const last = cleared.at(-1)?.entry;
  const when = last === undefined ? '' : `, the last at ${shortTime(last.happenedAt)} (entry ${last.sequence})`;
  return `${cleared.length === 1 ? 'One finding was' : `${cleared.length} findings were`} seen to be gone${when}.`;
}

/** What the record itself says is not done; people add theirs. */
export function listOpenItems(subject: ReportSubject): readonly string[] {
  const { incident, runs } = subject;
  const open = runs.filter(({ endedAt, state }) => endedAt === null && state !== 'rejected');
  const accepted = runs.filter(({ state }) => state === 'accepted');
  const excludedMembers = runs.flatMap(({ state, plan }) =>
    (state === 'succeeded' || state === 'accepted') && plan.givenUp !== undefined
      ? [toVisibleLine(formatExcludedFollowUp(plan.givenUp))]
      : [],
  );
  const membersDown = buildSwimlanes(subject).flatMap((lane) => {
    const last = lane.segments.at(-1);
    return last === undefined || last.state === 'serving' ? [] : [`${lane.member} was last seen ${last.state}.`];
  });
  return [
    ...(incident !== null && incident.state !== 'resolved'
      ? [`${incident.id} is ${incident.state}, not resolved.`]
      : []),
    ...open.map(({ id, state }) => `Run ${id} is ${state}.`),
    ...accepted.map(({ id }) => `Run ${id} ended on a person's word, which is no success: see what its card says.`),
    ...excludedMembers,
    ...membersDown,
  ];
}
