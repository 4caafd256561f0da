/** What becomes of an incident. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { IncidentEvent, EntryPayload } from '../../domain/message-params/event-payloads.ts';

export function isIncidentEvent(event: EntryPayload): event is IncidentEvent {
  return event.code.startsWith('incident-');
}

export function formatIncidentEvent(event: IncidentEvent): string {
  const { incident } = event;
  switch (event.code) {
    case 'incident-opened':
      return `Opened ${incident} (${event.severity}): ${event.title}`;
    case 'incident-acknowledged':
      return `Acknowledged ${incident}${formatReasonSuffix(event.why)}`;
    case 'incident-mitigated':
      return `${incident} is mitigated${formatReasonSuffix(event.why)}`;
    case 'incident-resolved':
      return `${incident} is resolved${formatReasonSuffix(event.why)}`;
    case 'incident-reopened':
      return `Opened ${incident} again${formatReasonSuffix(event.why)}`;
    case 'incident-lead':
      return `${event.who} leads ${incident}.`;
    case 'incident-worsened':
      return `${incident} is ${event.severity} now${formatReasonSuffix(event.why)}`;
    default:
      return assertNever(event);
  }
}

function formatReasonSuffix(reason: string | null): string {
  return reason === null ? '.' : `: ${reason}`;
}

/** What an incident is called where nobody gave it a title. */
export function formatRecoveryIncidentTitle(): string {
  return 'A recovery was asked for';
}

export function formatDefaultIncidentTitle(cluster: string): string {
  return `Something is wrong with ${cluster}`;
}
