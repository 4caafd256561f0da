/** Text of the incident card and the incident list. */
import { shorten } from '../story/lines.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import type { Incident, Attribution } from '../../domain/incident/incident.ts';
import { toSingleLine, truncate } from '../../domain/common/truncate.ts';
import type { Run } from '../../domain/run/run.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatDuration, formatMinutes } from '../../text/time.ts';
import { runNoun } from './values.ts';

const MAX_NOTE_LENGTH = 140;

export function formatIncidentsTitle(count: number, open: number): string {
  return `${count === 1 ? '1 incident' : `${count} incidents, newest first`} (${open} unresolved)`;
}

export const INCIDENT_CARD = {
  mitigated: (incident: Incident) => `incident mitigated ${formatIncidentDuration(incident, incident.mitigated)}`,
  resolved: (incident: Incident) => `incident resolved ${formatIncidentDuration(incident, incident.resolved)}`,
  mitigation: (incident: Incident) => `It was mitigated ${formatIncidentDuration(incident, incident.mitigated)}.`,
  unassigned: (headline: string) => `${headline} (unassigned)`,
  resolution: (summary: string) => `Resolution: ${summary}`,
  unverified: (title: string) => `Not seen to end: ${title}`,
  moreProblems: (count: number) => `${count} more problems`,
  note: ({ actor, author, text, evidence }: TimelineEntry) =>
    `Note from ${toDisplayName(author ?? actor)}: “${truncate(toSingleLine(author === undefined ? text : (evidence ?? '')), MAX_NOTE_LENGTH)}”`,
  precededBy: (run: Run, { opened }: Incident) =>
    `This began ${formatMinutes(opened.at - (run.endedAt ?? 0))} after the ${runNoun(run)} (run ${run.id}).`,
  openedFor: (title: string) => `Opened for: ${title}`,
  footnote: ({ id, severity, lead }: Incident, run: string | null, openedAt: string) =>
    `${run === null ? '' : `Run ${run} · `}Incident ${id} · severity ${severity} · opened ${openedAt}${lead === null ? '' : ` · led by ${toDisplayName(lead)}`}`,
  none: (severity: string | null) => `No ${severity === null ? '' : `${severity} `}incidents have been recorded.`,
  columns: () => ['incident', 'cluster', 'state', 'severity', 'opened', 'lead', 'title'],
} as const;

/**
 * Formats the time from opening to mitigation or resolution. A reopened incident includes healthy periods, so its
 * duration is worded differently and does not read as downtime.
 */
function formatIncidentDuration({ opened, reopens }: Incident, end: Attribution | null): string {
  const duration = formatDuration((end ?? opened).at - opened.at);
  return reopens === 0 ? `after ${duration}` : `${duration} after it was first opened`;
}

export function formatIncidentTopic({ cluster, id, title }: Incident): string {
  return `${cluster} incident ${id}: ${shorten(title)}`;
}
