/** An incident on its card and in a list. */
import type { Incident } from '../../domain/incident/incident.ts';
import { formatDuration } from '../time.ts';

export function formatIncidentsTitle(count: number, open: number): string {
  return `${count === 1 ? 'One incident' : `${count} incidents, the newest first`}; ${open} open`;
}

export const INCIDENT_CARD = {
  mitigated: (incident: Incident) => `in step again, ${formatIncidentDuration(incident)}`,
  resolved: (incident: Incident) => `resolved, ${formatIncidentDuration(incident)}`,
  nobodyOnIt: (what: string) => `${what}. Nobody on it yet`,
  lead: (lead: string, { state }: Incident) => (state === 'resolved' ? `led by ${lead}` : `${lead} is on it`),
  none: () => 'There has been no incident yet.',
} as const;

/** Until its harm was over. One that was opened again had good time in between, so its span is no outage. */
function formatIncidentDuration({ opened, mitigated, resolved, reopens }: Incident): string {
  const duration = formatDuration((mitigated ?? resolved ?? opened).at - opened.at);
  return reopens === 0 ? `after ${duration}` : `${duration} after it first began`;
}
