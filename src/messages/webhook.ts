/** Text of the webhook's events, and of its check in `doctor`. */
import type { Incident } from '../domain/incident/incident.ts';
import type { Run } from '../domain/run/run.ts';
import type { TimelineEntry } from '../domain/timeline/timeline.ts';
import { formatEventLine } from './story/lines.ts';

export const WEBHOOK_TEXT = {
  unreachable: (code: string) => `The receiver cannot be reached (${code}).`,
  refused: (status: number) => `The receiver answered with HTTP ${status}.`,
  test: () => 'This is a test event from lockstep doctor.',
  check: () => 'Check LOCKSTEP_WEBHOOK_URL and the receiver. Lockstep follows no redirect.',
} as const;

export function formatWebhookText(entry: TimelineEntry, incident: Incident | null, run: Run | undefined): string {
  const isAboutIncident = entry.kind.startsWith('incident-');
  const line = (isAboutIncident ? entry.text : formatEventLine(entry, run)).replace(/\.$/, '');
  const subject = entry.kind === 'incident-resolved' && incident !== null ? ` It was: ${incident.title}.` : '';
  const command = entry.run === null ? `status ${entry.cluster}` : `runs ${entry.run}`;
  const next = entry.kind === 'incident-resolved' ? '' : ` Next: lockstep ${command}`;
  return `${entry.cluster}: ${line}.${subject}${next}`;
}
