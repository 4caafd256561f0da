/** The report's table of what is still open, as far as the record shows it. */
import { toInstanceGroup } from '../../domain/cluster/impact.ts';
import { toInstanceLabel } from '../../domain/cluster/instances.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';
import { listDowntimes } from '../../domain/incident/instance-downtime.ts';
import { listRemovedMembers } from '../../domain/incident/post-mortem.ts';
import { listProblemSeries } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { buildSwimlanes, isDowntime } from '../../domain/incident/swimlanes.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { isByLockstep } from '../../domain/timeline/timeline.ts';
import { formatExcludedFollowUp } from '../../procedures/shared/effect-messages.ts';
import { capitalize } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { findFollowUp, formatRunAction, formatRunState } from '../cards/values.ts';
import { readRemaining } from '../incidents/endings.ts';
import { listLackingInstances } from '../runs/comparison.ts';
import { formatRunFacts } from '../runs/run.ts';
import { type Block, type LabeledValue, table } from './blocks.ts';
import { STATE_LABELS } from './common.ts';
import { listStorageFailures } from './instances.ts';
import { formatRowTitle, shortenTitle } from './problems.ts';
import { listHostLeftovers } from './run-changes.ts';

export function buildOpenItemTable(subject: ReportSubject): readonly Block[] {
  const { incident, run, runs } = subject;
  return table(
    ['What', 'State'],
    [
      ...(incident === null || incident.state === 'resolved' ? [] : [['The incident', 'Not resolved yet']]),
      ...listOpenProblems(subject),
      ...listMissingMembers(subject),
      ...listMissingInstances(subject),
      ...listStorageFailures(subject).map(({ users }) => [`The data of ${users}`, 'Not checked by Lockstep']),
      ...runs.flatMap(listRunItems),
      ...(run === null ? [] : [...listRunExplanation(run), ...listHostLeftovers(run)]),
    ],
  );
}

/** The cluster can have other problems than the incident's, so the end of those is no all-clear. */
function listOpenProblems(subject: ReportSubject): readonly LabeledValue[] {
  const { incident, entries, record } = subject;
  if (incident === null) return [];
  const resolution = entries.findLast(({ entry }) => entry.kind === 'incident-resolved')?.entry;
  const [payload] = resolution?.says ?? [];
  const why = payload?.code === 'incident-resolved' ? (payload.why ?? '') : '';
  const others =
    incident.resolved !== null && resolution !== undefined && isByLockstep(resolution) ? readRemaining(why) : [];
  const atResolution = 'Still open when the incident was resolved';
  const resolvedState = record.isFromTimeline === true ? 'The timeline does not show its end' : atResolution;
  const own = listProblemSeries(subject).flatMap(({ last }): readonly LabeledValue[] => {
    const title = formatRowTitle({ ...last, title: shortenTitle(last.title) });
    if (last.end === null) return [[title, incident.resolved === null ? 'Not fixed yet' : resolvedState]];
    return last.end.reason === 'accepted' ? [[title, 'Accepted, and not fixed']] : [];
  });
  return [...own, ...others.map((title): LabeledValue => [title, atResolution])];
}

function listMissingMembers(subject: ReportSubject): readonly LabeledValue[] {
  const removed = listRemovedMembers(subject.runs);
  const named =
    subject.incident === null ? [] : subject.problems.flatMap(({ end, members }) => (end === null ? members : []));
  return buildSwimlanes(subject).flatMap(({ cluster, member, segments }): readonly LabeledValue[] => {
    const last = segments.findLast(({ state }) => state !== 'unknown');
    if (
      last === undefined ||
      !isDowntime(last) ||
      named.includes(member) ||
      removed.includes(`${cluster ?? ''}/${member}`)
    )
      return [];
    return [[`Member ${member}`, `Last seen ${STATE_LABELS[last.state]}`]];
  });
}

function listMissingInstances({ record, knownUntil, incident, run }: ReportSubject): readonly LabeledValue[] {
  if (incident === null && run === null) return [];
  const affected = listDowntimes(record.instances, knownUntil).filter(({ isOngoing }) => isOngoing);
  const states = [
    [affected.filter(({ condition }) => condition === 'down' || condition === 'unknown'), 'Not seen running again'],
    [affected.filter(({ condition }) => condition === 'duplicated'), 'Last seen running on more than one member'],
  ] as const;
  return states
    .filter(([instances]) => instances.length > 0)
    .map(([instances, state]) => [
      formatInstanceNames(toInstanceGroup(instances.map(({ name }) => toInstanceLabel(name)))),
      state,
    ]);
}

function listRunItems(run: Run): readonly LabeledValue[] {
  const { id, state, endedAt, plan } = run;
  const what = `The run to ${formatRunAction(run, 'base')} (${id})`;
  const followUp = findFollowUp(run);
  const isCompleted = state === 'succeeded' || state === 'accepted';
  const states = [
    ...(endedAt === null && state !== 'rejected' ? [capitalize(formatRunState(run))] : []),
    ...(state === 'accepted' ? ['Marked as complete without verification'] : []),
    ...(isCompleted && plan.givenUp !== undefined ? [formatExcludedFollowUp(plan.givenUp)] : []),
    ...(followUp === undefined ? [] : [`Follow-up: ${richTextToString(followUp.text)}`]),
  ];
  const lacking = listLackingInstances(run, Infinity);
  return [
    ...states.map((text): LabeledValue => [what, text]),
    ...lacking.map((text): LabeledValue => ['Instances that are not as before', text]),
  ];
}

/** These leave nothing to do. */
const SETTLED_EVENTS: ReadonlySet<RunEvent['code']> = new Set([
  'rebooted-for',
  'instances-repaired',
  'instances-changed',
]);

/** Says why the run has not ended as planned, and what it has left changed. */
function listRunExplanation({ explanation, plan }: Run): readonly LabeledValue[] {
  const open = (explanation ?? []).filter(({ code }) => !SETTLED_EVENTS.has(code));
  const facts = richTextToString(formatRunFacts(open, getPackaging(plan)));
  return facts === '' ? [] : [['What the run has reported', facts]];
}
