/** An incident on its card and in a list. */
import type { Incident } from '../../domain/incident/incident.ts';
import { describeDuration } from '../spans.ts';

export function incidentsTitle(count: number, open: number): string {
  return `${count === 1 ? 'One incident' : `${count} incidents, the newest first`}; ${open} open`;
}

export const INCIDENT_CARD = {
  mitigated: (incident: Incident) => `in step again, ${lastedWords(incident)}`,
  resolved: (incident: Incident) => `resolved, ${lastedWords(incident)}`,
  nobodyOnIt: (what: string) => `${what}. Nobody on it yet`,
  lead: (lead: string, { state }: Incident) => (state === 'resolved' ? `led by ${lead}` : `${lead} is on it`),
  none: () => 'There has been no incident yet.',
} as const;

/** Until its harm was over. One that was opened again had good time in between, so its span is no outage. */
function lastedWords({ opened, mitigated, resolved, reopens }: Incident): string {
  const span = describeDuration((mitigated ?? resolved ?? opened).at - opened.at);
  return reopens === 0 ? `after ${span}` : `${span} after it first began`;
}
