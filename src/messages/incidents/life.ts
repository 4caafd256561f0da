/** What becomes of an incident. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { EntrySays } from '../../domain/message-params/entry.ts';
import type { IncidentSays } from '../../domain/message-params/incident.ts';

export function isOfIncident(says: EntrySays): says is IncidentSays {
  return says.code.startsWith('incident-');
}

export function incidentWords(says: IncidentSays): string {
  const { incident } = says;
  switch (says.code) {
    case 'incident-opened':
      return `Opened ${incident} (${says.severity}): ${says.title}`;
    case 'incident-acknowledged':
      return `Acknowledged ${incident}${because(says.why)}`;
    case 'incident-mitigated':
      return `${incident} is mitigated${because(says.why)}`;
    case 'incident-resolved':
      return `${incident} is resolved${because(says.why)}`;
    case 'incident-reopened':
      return `Opened ${incident} again${because(says.why)}`;
    case 'incident-lead':
      return `${says.who} leads ${incident}.`;
    case 'incident-worsened':
      return `${incident} is ${says.severity} now${because(says.why)}`;
    default:
      return assertNever(says);
  }
}

function because(why: string | null): string {
  return why === null ? '.' : `: ${why}`;
}
