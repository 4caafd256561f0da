/** What an entry shows after its user's text has been taken back. */
import type { IncidentEvent } from '../domain/timeline/event-payloads.ts';
import type { TimelineEntry } from '../domain/timeline/timeline.ts';
import { formatIncidentEvent, isIncidentEvent } from './incidents/lifecycle.ts';

const PLACEHOLDER = '[taken back]';

/** The link goes too, because it leads to the message that the note has quoted. */
export function withholdText({ link: _link, ...entry }: TimelineEntry): TimelineEntry {
  const withheld = { ...entry, text: PLACEHOLDER, evidence: null, isWithheld: true } as const;
  const event = entry.says?.find(isIncidentEvent);
  if (event === undefined) return withheld;
  const payload = withholdEventText(event);
  const text = formatIncidentEvent(payload);
  return { ...withheld, text: payload.code === 'incident-report' ? text + PLACEHOLDER : text, says: [payload] };
}

function withholdEventText(event: IncidentEvent): IncidentEvent {
  const { code, incident } = event;
  if (code === 'incident-report') return { code, incident, edited: event.edited };
  return { ...event, ...('title' in event && { title: PLACEHOLDER }), ...('why' in event && { why: PLACEHOLDER }) };
}
