/**
 * What may become of an incident, and what each change writes down. Pure; every change passes through here, so that what isn't
 * written here can't happen. A change that is refused leaves the incident as it is.
 *
 * `mitigated` means that the harm is over, `resolved` that the matter is closed. Opening it again forgets who acknowledged and
 * mitigated it the last time: the timeline keeps that.
 */
import { assertNever } from '../common/assert-never.ts';
import { incidentEntry, type Incident, type IncidentSeverity, type IncidentState, type Moment } from './incident.ts';
import { err, ok, type Result } from '../common/result.ts';
import type { IncidentSays } from '../message-params/incident.ts';
import type { UntoldEntry } from '../timeline/timeline.ts';

export type IncidentChange =
  /** `why` is a sentence for the timeline, or null. */
  | { readonly kind: 'acknowledge'; readonly why?: string | null }
  | { readonly kind: 'mitigate'; readonly why: string | null }
  | { readonly kind: 'resolve'; readonly summary: string | null }
  /** `title`: what it is called from now on, where it is another trouble than the first. */
  | { readonly kind: 'reopen'; readonly why: string | null; readonly title?: string }
  | { readonly kind: 'lead'; readonly who: string }
  /** More than it was: whoever is called by an incident is called again. */
  | { readonly kind: 'worsen'; readonly severity: IncidentSeverity; readonly why: string };

/** The states in which each change may be made. */
export const INCIDENT_CHANGES: Readonly<Record<IncidentChange['kind'], readonly IncidentState[]>> = {
  acknowledge: ['open'],
  mitigate: ['open', 'acknowledged'],
  resolve: ['open', 'acknowledged', 'mitigated'],
  reopen: ['mitigated', 'resolved'],
  lead: ['open', 'acknowledged', 'mitigated'],
  worsen: ['open', 'acknowledged'],
};

export interface Changed {
  readonly incident: Incident;
  readonly entry: UntoldEntry;
}

export function applyChange(
  incident: Incident,
  change: IncidentChange,
  moment: Moment,
): Result<Changed, { readonly from: IncidentState; readonly change: IncidentChange['kind'] }> {
  if (!INCIDENT_CHANGES[change.kind].includes(incident.state))
    return err({ from: incident.state, change: change.kind });
  return ok(changed(incident, change, moment));
}

function changed(incident: Incident, change: IncidentChange, moment: Moment): Changed {
  const { id } = incident;
  const entry = (says: IncidentSays): UntoldEntry => incidentEntry(incident, moment, says);
  switch (change.kind) {
    case 'acknowledge':
      return {
        incident: { ...incident, state: 'acknowledged', acknowledged: moment, lead: incident.lead ?? moment.by },
        entry: entry({ code: 'incident-acknowledged', incident: id, why: change.why ?? null }),
      };
    case 'mitigate':
      return {
        incident: { ...incident, state: 'mitigated', mitigated: moment },
        entry: entry({ code: 'incident-mitigated', incident: id, why: change.why }),
      };
    case 'resolve':
      return {
        incident: { ...incident, state: 'resolved', resolved: moment, summary: change.summary ?? incident.summary },
        entry: entry({ code: 'incident-resolved', incident: id, why: change.summary }),
      };
    case 'reopen':
      return {
        incident: {
          ...incident,
          title: change.title ?? incident.title,
          state: 'open',
          acknowledged: null,
          mitigated: null,
          resolved: null,
          reopens: incident.reopens + 1,
        },
        entry: entry({ code: 'incident-reopened', incident: id, why: change.why }),
      };
    case 'lead':
      return {
        incident: { ...incident, lead: change.who },
        entry: entry({ code: 'incident-lead', incident: id, who: change.who }),
      };
    case 'worsen':
      return {
        incident: { ...incident, severity: change.severity },
        entry: entry({ code: 'incident-worsened', incident: id, severity: change.severity, why: change.why }),
      };
    default:
      return assertNever(change);
  }
}
