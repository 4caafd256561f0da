/** An incident on its card and in a list. */

export function incidentsTitle(count: number, open: number): string {
  return `${count === 1 ? 'One incident' : `${count} incidents, the newest first`}; ${open} open`;
}

export const INCIDENT_CARD = {
  mitigated: (lasted: string) => `in step again, after ${lasted}`,
  nobodyOnIt: (what: string) => `${what}. Nobody on it yet`,
  onIt: (lead: string) => `${lead} is on it`,
  none: () => 'There has been no incident yet.',
} as const;
