/**
 * Returns what a person has written about an incident, and Lockstep's draft for the rest. The draft has only what the
 * record shows, and leaves the story to the lead. The caller escapes the text.
 */
import type { ProblemKind } from '../../domain/diagnosis/problem-sources.ts';
import {
  hasEditedSummary,
  hasUserTitle,
  type Incident,
  isResolvedAutomatically,
} from '../../domain/incident/incident.ts';
import { listDowntimes } from '../../domain/incident/instance-downtime.ts';
import { findStart, listCauses } from '../../domain/incident/post-mortem.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { listProblemSeries } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { buildSwimlanes, findOutages, getOutageDuration, isDowntime } from '../../domain/incident/swimlanes.ts';
import type { WriteUp } from '../../domain/incident/write-up.ts';
import type { Run } from '../../domain/run/run.ts';
import { isByLockstep } from '../../domain/timeline/timeline.ts';
import { capitalize, inflect, joinSentences, listAll, listTruncated, plural } from '../../text/grammar.ts';
import { formatRunAction } from '../cards/values.ts';
import { listStoryEvents } from '../story/events.ts';
import { formatActor } from './common.ts';
import { isOutageCertain } from './impact.ts';
import { listStorageFailures } from './instances.ts';
import { shortenTitle } from './problems.ts';
import { formatMinute, formatRoundedRange } from './rounding.ts';

export function buildWriteUp(subject: ReportSubject, incident: Incident): WriteUp {
  const { summary, writeUp } = incident;
  return {
    title: hasUserTitle(incident) ? incident.title : shortenTitle(incident.title),
    summary: hasEditedSummary(incident)
      ? (summary ?? '')
      : (findUserSummary(subject, incident) ?? draftSummary(subject, incident)),
    cause: writeUp?.cause ?? draftCause(subject, incident),
    followUps: writeUp?.followUps ?? [],
  };
}

/** Monitoring also sets the summary when it resolves an incident. The first versions of Lockstep stored no payloads. */
function findUserSummary({ entries }: ReportSubject, incident: Incident): string | null {
  const payloads = entries.flatMap(({ entry }) => (isByLockstep(entry) ? [] : (entry.says ?? [])));
  const written = payloads.flatMap((payload) =>
    payload.code === 'incident-summary' || payload.code === 'incident-resolved' ? (payload.why ?? []) : [],
  );
  const isOwn = payloads.length === 0 && !isResolvedAutomatically(incident);
  return written.at(-1) ?? (isOwn ? incident.summary : null);
}

/** It is in the past tense, so there is none until the problems have ended. */
function draftSummary(subject: ReportSubject, { mitigated, resolved }: Incident): string {
  if (mitigated === null && resolved === null) return '';
  const repairs = new Set(listProblemSeries(subject).flatMap(({ last }) => last.run ?? []));
  const effects = [...listServiceEffect(subject), ...listInstanceEffect(subject)];
  const occasion = subject.problems[0]?.kind === 'stale-counter' ? 'after a downgrade, ' : '';
  return joinSentences(
    effects.length === 0 ? null : `${capitalize(occasion + effects.join(', and '))}.`,
    ...subject.runs.filter((run) => repairs.has(run) && run.state === 'succeeded').map(formatRepair),
  );
}

function listServiceEffect(subject: ReportSubject): readonly string[] {
  const lanes = buildSwimlanes(subject);
  const outages = findOutages(lanes).filter(({ whole }) => whole);
  if (outages.length > 0 && isOutageCertain(subject, lanes, outages)) {
    const length = formatRoundedRange(getOutageDuration(outages, subject.gaps));
    return [`the cluster could not be managed${length === null ? '' : ` for ${length}`}`];
  }
  const count = lanes.filter(({ segments }) => segments.some(isDowntime)).length;
  return count === 0
    ? []
    : [`${count} of ${plural(lanes.length, 'member')} ${inflect(count, 'was', 'were')} unavailable`];
}

function listInstanceEffect(subject: ReportSubject): readonly string[] {
  const { instances, unlisted } = subject.record;
  const downtimes = listDowntimes(instances, subject.knownUntil);
  const count = downtimes.filter(({ condition }) => condition === 'down').length;
  if (count > 0) return [`${plural(count, 'instance')} ${inflect(count, 'was', 'were')} down`];
  if (listStorageFailures(subject).length > 0) return ['the storage of some instances had a fault'];
  const haveRun = downtimes.length > 0 && downtimes.every(({ condition }) => condition === 'unmanaged');
  if (!haveRun || unlisted.length > 0) return [];
  const wasCutOff = subject.record.problems.some(({ host }) => host === 'kept-running');
  return [`the instances kept running${wasCutOff ? ', although users may have been unable to reach some' : ''}`];
}

function formatRepair(run: Run): string {
  const approvers = run.approvals.map(({ describedAs }) => formatActor(describedAs));
  const approval = approvers.length === 0 ? '' : `, with the approval of ${listAll(approvers)}`;
  const requester = formatActor(run.requesterDescribedAs);
  const keepsDowngrade = run.strategy === 'patch-in-place' || run.strategy === 'stop-patch-start';
  if (!keepsDowngrade) return `${requester} ${formatRunAction(run, 'past')}${approval}.`;
  return `${requester} corrected the cluster database${approval}. The cluster works again, on the older version.`;
}

const MAX_CAUSES = 3;

function draftCause(subject: ReportSubject, incident: Incident): string {
  const changes = listCauses(subject).filter(({ kind }) => kind === 'revision-changed');
  const worst = listProblemSeries(subject).slice(0, MAX_CAUSES);
  const problems = worst.map(({ first }) => first).toSorted((a, b) => a.from - b.from);
  const sentences = [
    ...listStoryEvents(changes, []).map(({ line }) => `${line}.`),
    ...problems.map((row) => describeCause(subject, row, findStart(subject, incident))),
  ];
  return joinSentences(...new Set(sentences));
}

/** The findings that name their own cause. Any other is quoted with its time, because its title is in the present tense. */
const EXPLANATIONS: Readonly<Partial<Record<ProblemKind, string>>> = {
  'stale-counter':
    'After the downgrade, the cluster database still recorded the features (API extensions) of the newer version, so the older daemons refused to start.',
  'schema-newer': 'A newer version had migrated the cluster database, which the older daemons could not read.',
};

function describeCause(subject: ReportSubject, row: ProblemRow, start: number): string {
  const { kind, members, from, end } = row;
  const own = subject.record.problems.filter(
    (problem) =>
      problem.kind === kind &&
      problem.from >= from &&
      problem.from <= (end?.at ?? Infinity) &&
      members.includes(problem.member ?? ''),
  );
  const hosts = listTruncated(members);
  if (own.some(({ host }) => host === 'restarted'))
    return `${hosts} went down and later restarted. Lockstep does not know why.`;
  if (own.some(({ host }) => host === 'kept-running'))
    return `${hosts} could not be reached over the network, but did not restart. Lockstep does not know why.`;
  return EXPLANATIONS[kind] ?? `At ${formatMinute(from, start)}, Lockstep found: “${findDiagnosis(subject, row)}”.`;
}

/** Returns the title with what followed it when the problem appeared, such as `: 1 MiB of 200 MiB free`. */
function findDiagnosis({ entries }: ReportSubject, { title }: ProblemRow): string {
  const name = shortenTitle(title);
  const appeared = entries.find(({ entry }) => entry.kind === 'finding-appeared' && entry.text.startsWith(`${name}: `));
  const text = appeared?.entry.text.replace(/\.$/, '') ?? name;
  // A quoted error is evidence, and stays in the log.
  return text.includes('“') ? name : text;
}
