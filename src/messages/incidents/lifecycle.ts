/** Timeline messages for the lifecycle of an incident, and default incident titles. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { IncidentEvent, EntryPayload } from '../../domain/timeline/event-payloads.ts';
import { toWriteUpText } from '../../domain/incident/write-up-text.ts';
import { formatLabeledFields, REPORT_FORM } from '../answers/report-form.ts';

export function isIncidentEvent(event: EntryPayload): event is IncidentEvent {
  return event.code.startsWith('incident-');
}

export function formatIncidentEvent(event: IncidentEvent): string {
  const { incident } = event;
  switch (event.code) {
    case 'incident-opened':
      return `Opened incident ${incident} (severity ${event.severity}): ${event.headline === undefined ? '' : `${event.headline}. Cause: `}${event.title}`;
    case 'incident-acknowledged':
      return `Acknowledged incident ${incident}${formatReasonSuffix(event.why)}`;
    case 'incident-unacknowledged':
      return `Incident ${incident} has a new alert, and must be acknowledged again.`;
    case 'incident-mitigated':
      return `Incident ${incident} was mitigated${formatReasonSuffix(event.why)}`;
    case 'incident-resolved':
      return `Incident ${incident} was resolved${formatReasonSuffix(event.why)}${event.remaining === undefined ? '' : ` ${event.remaining}`}`;
    case 'incident-reopened':
      return `Reopened incident ${incident}${formatReasonSuffix(event.why)}`;
    case 'incident-summary':
      return `Summary of incident ${incident}: ${event.why}`;
    case 'incident-title':
      return `New title of incident ${incident}: ${event.title}`;
    case 'incident-report':
      return `${formatReportSaved(incident)}\n${formatLabeledFields(toWriteUpText({ ...EMPTY_FIELDS, ...event }))}`;
    case 'incident-report-reminder':
      return REPORT_FORM.reminder(incident);
    case 'incident-lead':
      return `${event.who} is now the lead of incident ${incident}.`;
    case 'incident-worsened':
      return `Incident ${incident} was escalated to severity ${event.severity}${formatReasonSuffix(event.why)}`;
    case 'incident-deescalated':
      return `Incident ${incident} was de-escalated to severity ${event.severity}${formatReasonSuffix(event.why)}`;
    default:
      return assertNever(event);
  }
}

const EMPTY_FIELDS = { title: '', summary: '', cause: '', followUps: [] } as const;

export function formatReportSaved(incident: string): string {
  return `Saved the report of incident ${incident}.`;
}

function formatReasonSuffix(reason: string | null): string {
  return reason === null ? '.' : `: ${reason}`;
}

/** Default titles for incidents that were opened without one. */
export function formatRecoveryIncidentTitle(): string {
  return 'Recovery requested';
}

export function formatDefaultIncidentTitle(cluster: string): string {
  return `Unspecified problem on ${cluster}`;
}

export const REMOVED_CLUSTER = {
  resolution: (cluster: string) => `The cluster ${cluster} is no longer in the configuration, so its state is unknown.`,
  incidentResolved: (cluster: string, incident: string) =>
    `Resolved incident ${incident}, because ${cluster} is no longer in the configuration.`,
  wasUnmonitored: (cluster: string) =>
    `Monitoring was off for ${cluster}. If you renamed it, it is monitored until you enter "watch off" with its new name.`,
} as const;
