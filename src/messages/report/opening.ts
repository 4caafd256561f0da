/** The opening of a report: what people have noted, five sentences about its incident, and the key events. The caller escapes the text. */
import { isHealthyKind } from '../../domain/finding/finding.ts';
import { listDowntimes } from '../../domain/incident/instance-downtime.ts';
import { findImpact } from '../../domain/incident/incident-impact.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { findFirstFault, getDetectionTime, mayExplainIncident, listCauses } from '../../domain/incident/post-mortem.ts';
import { listWorstProblems, type ReportSubject } from '../../domain/incident/report-subject.ts';
import {
  buildSwimlanes,
  findOutages,
  getOutageDuration,
  isDownState,
  isDowntime,
  type Outage,
} from '../../domain/incident/swimlanes.ts';
import { NO_IMPACT } from '../../domain/cluster/impact.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run, RunState } from '../../domain/run/run.ts';
import { type TimelineEntry, type TimelineKind, isByLockstep } from '../../domain/timeline/timeline.ts';
import { MEMBER_STATES } from '../../domain/cluster/member-state.ts';
import { getMessages } from '../../procedures/index.ts';
import { inflect, listAll, listTruncated, lowercaseFirst, plural, quoteOutput } from '../../text/grammar.ts';
import { formatDuration, shortTime } from '../../text/time.ts';
import { clockTime, runNoun } from '../cards/values.ts';
import { formatImpact, formatInstanceFate, formatStillDown } from '../impact.ts';
import { listStoryEvents, type StoryEvent } from '../story/events.ts';
import { formatDurationRange, STATE_LABELS } from './common.ts';
import { formatFixed, listDowntimeClauses } from './problems.ts';
import type { LabeledValue } from './sections.ts';
import { toSingleLine } from '../../domain/common/truncate.ts';

/** Returns nothing for a report that is not about an incident. */
export function buildPostMortem(subject: ReportSubject): readonly LabeledValue[] {
  const { incident } = subject;
  if (incident === null) return [];
  const sentence = (...clauses: readonly (string | false)[]): string => `${clauses.filter(Boolean).join('; ')}.`;
  const notes = listPeoplesNotes(subject);
  return [
    ...(notes.length === 0 ? [] : [['Notes', sentence(...notes)] as const]),
    ['What happened', sentence(formatOpening(subject, incident), formatState(incident))],
    ['Impact', sentence(formatDowntime(subject), ...listInstanceClauses(subject, incident))],
    ['Cause', sentence(...listCauseClauses(subject))],
    ['Fix', sentence(...listFixClauses(subject, incident)).replace(/^t/, 'T')],
    ['Duration', sentence(...listDurationClauses(subject, incident))],
  ];
}

const MAX_NOTES = 6;

/** Lists summaries and notes, and then reasons, each newest first. A note that was corrected is left out. */
function listPeoplesNotes({ entries }: ReportSubject): readonly string[] {
  const written = entries.flatMap(({ entry, correctedBy }) =>
    isByLockstep(entry) || correctedBy.length > 0 ? [] : entry,
  );
  const isReason = ({ kind }: TimelineEntry): boolean => kind !== 'note' && kind !== 'incident-resolved';
  const notes = written
    .toReversed()
    .toSorted((a, b) => Number(isReason(a)) - Number(isReason(b)))
    .flatMap((entry) => {
      const words = findOwnWords(entry);
      return words === null ? [] : `${formatName(entry.author ?? entry.actor)}: ${quoteOutput(toSingleLine(words))}`;
    });
  return notes.length > MAX_NOTES
    ? [...notes.slice(0, MAX_NOTES), `the log has ${notes.length - MAX_NOTES} more`]
    : notes;
}

function findOwnWords({ kind, says: [payload] = [], author, evidence, text }: TimelineEntry): string | null {
  if (payload !== undefined) return 'why' in payload && typeof payload.why === 'string' ? payload.why : null;
  if (kind !== 'note') return null;
  return author === undefined ? text : evidence;
}

function formatName(actor: string): string {
  return actor === 'lockstep' ? 'Lockstep' : toDisplayName(actor);
}

function formatOpening(subject: ReportSubject, { opened, severity, cluster }: Incident): string {
  const lanes = buildSwimlanes(subject);
  const found = MEMBER_STATES.filter(isDownState).flatMap((state) => {
    const members = lanes
      .filter(({ segments }) => {
        const segment = segments.findLast(({ from }) => from <= opened.at);
        return segment?.state === state && isDowntime(segment);
      })
      .map(({ member }) => member);
    const verb = inflect(members.length, 'was', 'were');
    const last = subject.states.findLast(({ member, happenedAt }) => member === members[0] && happenedAt <= opened.at);
    const label = last?.finding === 'quorum-lost' ? 'without a quorum' : STATE_LABELS[state];
    return members.length === 0 ? [] : [`${listTruncated(members)} ${verb} found ${label}`];
  });
  const time = `${shortTime(opened.at).slice(0, 10)} at ${clockTime(opened.at, opened.at)}`;
  const after = found.length === 0 ? '' : `, after ${listAll(found)}`;
  const payloads = subject.entries.flatMap(({ entry }) => entry.says ?? []);
  const first = payloads.find((payload) => payload.code === 'incident-opened')?.severity ?? severity;
  const later = first === severity ? '' : `; it later became ${severity}`;
  return `On ${time}, ${formatName(opened.by)} opened this ${first} incident on ${cluster}${after}${later}`;
}

function formatState({ opened, mitigated, resolved, reopens }: Incident): string {
  const reopened = reopens === 0 ? '' : `was reopened ${reopens === 1 ? 'once' : `${reopens} times`} and `;
  if (resolved === null) return `it ${reopened}is ${mitigated === null ? '' : 'mitigated but '}not resolved yet`;
  const by = resolved.by === 'lockstep' ? 'by Lockstep' : `by ${formatName(resolved.by)}`;
  return `it ${reopened}was resolved at ${clockTime(resolved.at, opened.at)} ${by}`;
}

function formatDowntime(subject: ReportSubject): string {
  const lanes = buildSwimlanes(subject);
  const related = lanes.flatMap(({ segments }) => segments.filter(({ isUnrelated }) => isUnrelated !== true));
  const states = new Set(related.map(({ state }) => state));
  if ([...states].every((state) => state === 'unknown')) return 'Downtime is unknown, because no member was observed';
  const outages = findOutages(lanes);
  if (outages.length === 0) return 'No probe found the API down';
  const total = outages.filter(({ whole }) => whole);
  const isAllKnown = !states.has('unknown') && lanes.every(({ segments }) => segments.length > 0);
  const down = lanes.filter(({ segments }) => segments.some(isDowntime));
  const measure = (counted: readonly Outage[]): string => formatDurationRange(getOutageDuration(counted, subject.gaps));
  const onAll = `on all ${isAllKnown ? '' : 'observed '}members for ${measure(total)}`;
  const onSome =
    total.length > 0
      ? `on at least one for ${measure(outages)}`
      : `on ${down.length > 1 ? 'at least one of' : 'only'} ${listTruncated(down.map(({ member }) => member))} for ${measure(outages)}`;
  const where = total.length === 0 ? onSome : measure(total) === measure(outages) ? onAll : `${onAll}, and ${onSome}`;
  const end = outages.at(-1)?.isEndObserved === false ? ', and was not seen to return everywhere' : '';
  return `The API was down${states.has('unreachable') ? ' or unreachable' : ''} ${where}${end}`;
}

function listInstanceClauses(subject: ReportSubject, { resolved }: Incident): readonly (string | false)[] {
  const { entries, runs, record, knownUntil } = subject;
  const { instances, unlisted, isPartial } = record;
  const fates = runs.flatMap((run) => formatInstanceFate(run)?.slice(0, -1) ?? []);
  const clauses = [
    ...listDowntimeClauses(subject),
    ...(unlisted.length === 0
      ? []
      : [lowercaseFirst(formatImpact({ ...NO_IMPACT, unlisted }, 'past')?.slice(0, -1) ?? '')]),
    ...fates,
  ];
  if (clauses.length === 0) {
    const wasProbed = subject.onset !== null || entries.some(({ entry }) => findImpact(entry) !== undefined);
    return [wasProbed ? 'no instance was found to be affected' : 'the effect on instances was not recorded'];
  }
  const downtimes = listDowntimes(instances, knownUntil);
  return [
    ...clauses,
    isPartial === true && 'more instances were affected than the timeline names',
    resolved === null &&
      downtimes.some(({ isOngoing }) => isOngoing) &&
      'instances were still affected at the last probe',
    resolved !== null && (formatStillDown(downtimes)?.slice(0, -1) ?? false),
  ];
}

const MAX_CAUSES = 3;

function listCauseClauses(subject: ReportSubject): readonly (string | false)[] {
  const causes = listCauses(subject);
  // The first versions of Lockstep did not record which finding an entry is about.
  const titles =
    subject.problems.length > 0
      ? listWorstProblems(subject).map(({ title }) => title)
      : causes.filter(mayExplainIncident).map(({ text }) => text);
  const faults = [...new Set(titles.map(quoteOutput))];
  const more = faults.length > MAX_CAUSES ? [plural(faults.length - MAX_CAUSES, 'more problem')] : [];
  const later = subject.entries.find(({ entry }) => mayExplainIncident(entry))?.entry;
  const none =
    later === undefined
      ? 'no recorded finding explains the incident'
      : `a later probe found ${quoteOutput(later.text)}`;
  const [change, ...changes] = causes.filter(({ kind }) => kind === 'revision-changed');
  const others = [...new Set(changes.flatMap(({ member }) => (member === change?.member ? [] : (member ?? []))))];
  return [
    faults.length > 0
      ? `Lockstep found ${listAll([...faults.slice(0, MAX_CAUSES), ...more])}`
      : `Not established: ${none}`,
    change !== undefined && change.text.replace(/\.$/, ''),
    others.length > 0 && `the revision also changed on ${listTruncated(others)}`,
  ];
}

const MAX_RUNS = 3;
const RUN_OUTCOMES: Readonly<Partial<Record<RunState, string>>> = {
  'awaiting-approval': 'is awaiting approval',
  running: 'is still running',
  paused: 'is paused',
  succeeded: 'succeeded',
  accepted: 'was marked as complete without verification',
  failed: 'failed',
  'rolled-back': 'was rolled back',
  aborted: 'was aborted',
};

function listFixClauses(
  subject: ReportSubject,
  { opened, mitigated, resolved }: Incident,
): readonly (string | false)[] {
  const runs = subject.runs.filter(
    ({ startedAt, endedAt }) => endedAt === null || (startedAt !== null && endedAt >= opened.at),
  );
  const outcomes = [
    runs
      .slice(-MAX_RUNS)
      .map((run) => formatRunOutcome(subject, run))
      .join('; then '),
    runs.length > MAX_RUNS && `the log has ${plural(runs.length - MAX_RUNS, 'earlier run')}`,
  ];
  const end = mitigated ?? resolved;
  if (end === null) return ['Not fixed yet', ...outcomes];
  const since = subject.entries.findLast(({ entry }) => entry.kind === 'incident-reopened')?.entry.happenedAt ?? 0;
  const others = subject.problems.filter(({ run }) => run === null).length;
  if (runs.some((run) => isCompleted(run) && (run.endedAt ?? 0) >= since && !hasFixedNothing(subject, run)))
    return [
      ...outcomes,
      others > 0 &&
        others < subject.problems.length &&
        `no run fixed the other ${others === 1 ? 'problem' : plural(others, 'problem')}`,
    ];
  const code = mitigated === null ? 'incident-resolved' : 'incident-mitigated';
  const said = subject.entries.flatMap(({ entry }) => entry.says ?? []).findLast((payload) => payload.code === code);
  const why =
    said !== undefined && 'incident' in said && 'why' in said && said.why !== null ? `: ${quoteOutput(said.why)}` : '';
  const how =
    end.by === 'lockstep'
      ? 'monitoring saw the problem end'
      : `${formatName(end.by)} marked it as ${mitigated === null ? 'resolved' : 'mitigated'}${why}`;
  const without = runs.some((run) => isCompleted(run) && hasFixedNothing(subject, run))
    ? 'a repair by Lockstep'
    : 'a successful run';
  return [...outcomes, `the incident ended without ${without}${since > 0 ? ' after it was reopened' : ''}`, how];
}

function isCompleted({ state }: Run): boolean {
  return state === 'succeeded' || state === 'accepted';
}

function hasFixedNothing({ problems, record }: ReportSubject, run: Run): boolean {
  return record.isFromTimeline !== true && problems.length > 0 && problems.every((row) => row.run !== run);
}

function formatCredit(subject: ReportSubject, run: Run): string {
  const fixed = listWorstProblems(subject).filter((row) => row.run === run);
  if (fixed.length > 0) return `, and fixed ${formatFixed(fixed)}`;
  return isCompleted(run) && hasFixedNothing(subject, run) ? ', but fixed none of the problems' : '';
}

function formatRunOutcome(subject: ReportSubject, run: Run): string {
  const { entries } = subject;
  const own = entries.map(({ entry }) => entry).filter((entry) => entry.run === run.id);
  const approvals = [
    ...run.approvals.filter(({ decision }) => decision === 'approve'),
    ...own.flatMap((entry) =>
      getEntryPayloads(entry).flatMap((said) =>
        'glass' in said ? [{ describedAs: entry.actor, reason: said.glass }] : [],
      ),
    ),
  ];
  const names = approvals.map(
    ({ describedAs, reason }) => formatName(describedAs) + (reason === null ? '' : ' (break-glass)'),
  );
  const approved = names.length === 0 ? '' : `, approved by ${listAll([...new Set(names)])},`;
  const method = run.plan.operation === undefined ? getMessages({ name: run.strategy }).label : undefined;
  const pauses = run.state === 'paused' ? 0 : own.filter(({ kind }) => kind === 'run-paused').length;
  const outcome = `${RUN_OUTCOMES[run.state] ?? 'has not started'}${pauses === 0 ? '' : ` after ${plural(pauses, 'pause')}`}`;
  return `the ${runNoun(run)} (${method === undefined ? '' : `${method}, `}run ${run.id})${approved} ${outcome}${formatCredit(subject, run)}`;
}

function listDurationClauses(
  subject: ReportSubject,
  { opened, mitigated, resolved, reopens }: Incident,
): readonly string[] {
  const fault = findFirstFault(subject, opened.at);
  const detection = fault === undefined ? null : getDetectionTime(subject, fault);
  const unknown = fault === undefined ? 'no finding preceded the incident' : 'the cluster was not monitored beforehand';
  const start = fault === undefined ? 'opening' : 'detection';
  const end = mitigated ?? resolved;
  const took = formatDuration((end?.at ?? subject.madeAt) - Math.min(fault?.recordedAt ?? opened.at, opened.at));
  const until = `${reopens === 0 ? '' : 'the last '}${mitigated === null ? 'resolution' : 'mitigation'}`;
  return [
    detection === null
      ? `Detection time is unknown, because ${unknown}`
      : `Detection took ${formatDurationRange(detection)}`,
    end === null ? `repair is not finished ${took} after ${start}` : `repair took ${took}, from ${start} to ${until}`,
  ];
}

const MAX_KEY_EVENTS = 12;
/** Most important first. Any other kind ranks last, as does a warning. */
const KEY_KINDS: readonly (readonly TimelineKind[])[] = [
  [
    'incident-opened',
    'incident-reopened',
    'incident-resolved',
    'approval-given',
    'run-paused',
    'run-stale',
    'run-ended',
  ],
  ['watch-said', 'incident-lead'],
  ['incident-acknowledged', 'approval-asked', 'run-resumed'],
  ['note'],
  ['incident-mitigated', 'incident-worsened', 'rejected', 'expired', 'revision-changed'],
  ['finding-appeared', 'member-state'],
];

/** Keeps the first event, the last, the first fault and the most important others. Ties go to those nearest to an end. */
export function selectKeyEvents({ entries, runs }: ReportSubject): { events: readonly StoryEvent[]; omitted: number } {
  const all = listStoryEvents(
    entries.map(({ entry }) => entry),
    runs,
  );
  const events = all.filter(({ entry }) => !isHealthyKind(entry.finding) && !isOwnNote(entry));
  const detected = events.find(({ entry }) =>
    mayExplainIncident(entry.kind === 'watch-said' ? { ...entry, kind: 'finding-appeared' } : entry),
  );
  // The opening of the incident by monitoring would repeat the detection.
  const isRepetition = ({ entry }: StoryEvent): boolean =>
    detected?.entry.kind === 'watch-said' && entry.kind === 'incident-opened' && isByLockstep(entry);
  const distinct = events.filter((event) => !isRepetition(event));
  const ranked = distinct.map((event, index) => {
    const distance = Math.min(index, distinct.length - 1 - index);
    const isWarning = event.entry.says?.some(({ code }) => code === 'warning' || code === 'offer') === true;
    const tier = isWarning ? -1 : KEY_KINDS.findIndex((kinds) => kinds.includes(event.entry.kind));
    const rank = tier === -1 ? KEY_KINDS.length : tier;
    return { event, distance, rank: distance === 0 || event === detected ? -1 : rank };
  });
  const kept = ranked.toSorted((a, b) => a.rank - b.rank || a.distance - b.distance).slice(0, MAX_KEY_EVENTS);
  return {
    events: ranked.filter((one) => kept.includes(one)).map(({ event }) => event),
    omitted: all.length - kept.length,
  };
}

/** Lockstep's own notes hold log excerpts, housekeeping, and the impact, which has its own sentence. */
function isOwnNote({ kind, actor }: TimelineEntry): boolean {
  return kind === 'note' && actor === 'lockstep';
}
