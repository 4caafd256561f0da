/** The title of a report, and the line below it with its date and times. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { hasUserTitle, type Incident } from '../../domain/incident/incident.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { findStart } from '../../domain/incident/post-mortem.ts';
import { measureRows } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { buildSwimlanes, findOutages, getMemberDowntime, getOutageDuration } from '../../domain/incident/swimlanes.ts';
import type { Run } from '../../domain/run/run.ts';
import { MINUTE_MS, type DurationRange } from '../../domain/time/units.ts';
import { formatRunHeadline } from '../cards/run.ts';
import { shortenTitle } from './problems.ts';
import { formatDate, formatMinuteRange, formatRoundedDuration, formatRoundedRange, isNarrow } from './rounding.ts';

export function formatReportTitle(subject: ReportSubject): string {
  const { kind, name, incident, run } = subject;
  switch (kind) {
    case 'incident':
      return incident === null ? `Report for incident ${name}` : formatIncidentTitle(subject, incident);
    case 'run':
      return run === null ? `Report for run ${name}` : `${run.cluster}: ${toVisibleLine(formatRunHeadline(run))}`;
    case 'cluster':
      return `Report for cluster ${name}`;
    case 'everything':
      return 'Full timeline report';
    default:
      return assertNever(kind);
  }
}

function formatIncidentTitle(subject: ReportSubject, incident: Incident): string {
  const { title } = incident;
  if (hasUserTitle(incident)) return `${incident.cluster}: ${toVisibleLine(title)}`;
  const shown = shortenTitle(title);
  return `${incident.cluster}: ${shown} (${formatLength(subject, incident, shown)})`;
}

/**
 * The title is in the present tense, so the length says whether it is over. A duration is read as that of the problem in
 * the title, so any other says that it is the incident's.
 */
function formatLength(subject: ReportSubject, incident: Incident, title: string): string {
  const { mitigated, resolved } = incident;
  const rows = subject.problems.filter((row) => shortenTitle(row.title) === title);
  const length = rows.length > 0 && spansIncident(subject, rows) ? measureProblem(subject, rows) : null;
  const own = length !== null && (isNarrow(length) || length.most === Infinity) ? formatRoundedRange(length) : null;
  if (own !== null)
    return resolved === null && rows.some(({ end }) => end === null) ? `${own} so far` : `lasted ${own}`;
  const start = findStart(subject, incident);
  if (resolved === null) return `incident open for ${formatRoundedDuration(subject.madeAt - start)}`;
  if (mitigated !== null && resolved.at - mitigated.at >= MINUTE_MS)
    return `mitigated after ${formatRoundedDuration(mitigated.at - start)}`;
  return `incident lasted ${formatRoundedDuration(resolved.at - start)}`;
}

/** Whether the other problems add too little time to these to show in a rounded figure. */
function spansIncident(subject: ReportSubject, rows: readonly ProblemRow[]): boolean {
  return measureRows(subject, subject.problems).least - measureRows(subject, rows).least < 2 * MINUTE_MS;
}

/** Prefers the downtime that the problem has caused if that is about as long, so that the title and "Impact" have one figure. */
function measureProblem(subject: ReportSubject, rows: readonly ProblemRow[]): DurationRange {
  const own = measureRows(subject, rows);
  const lanes = buildSwimlanes(subject);
  const ownLanes = lanes.filter(({ member }) => rows.some(({ members }) => members.includes(member)));
  const totalOutages = findOutages(lanes).filter(({ whole }) => whole);
  const downtimes = [
    ...ownLanes.map((lane) => getMemberDowntime(lane, subject.gaps)),
    getOutageDuration(totalOutages, subject.gaps),
  ];
  const isAlike = ({ least, most }: DurationRange): boolean =>
    least > 0 && Math.abs(least - own.least) < MINUTE_MS && (most === Infinity) === (own.most === Infinity);
  return downtimes.find(isAlike) ?? own;
}

/** Returns a line such as `23 Nov 2026, 04:07 to 05:14 UTC · Severity: critical · Incident i4k2x9a`. */
export function formatIncidentDateline(subject: ReportSubject, incident: Incident): string {
  const { id, severity, resolved } = incident;
  const payloads = subject.entries.flatMap(({ entry }) => entry.says ?? []);
  const first = payloads.find((payload) => payload.code === 'incident-opened')?.severity ?? severity;
  const change = first === severity ? '' : ` (at first ${first})`;
  const period = formatPeriod(findStart(subject, incident), resolved?.at ?? null);
  return `${period} · Severity: ${severity}${change} · Incident ${id}`;
}

export function formatRunDateline({ id, createdAt, startedAt, endedAt }: Run): string {
  const period = startedAt === null ? `Requested on ${formatDate(createdAt)}` : formatPeriod(startedAt, endedAt);
  return `${period} · Run ${id}`;
}

function formatPeriod(from: number, to: number | null): string {
  return `${formatDate(from)}, ${formatMinuteRange(from, to, from)} UTC`;
}
