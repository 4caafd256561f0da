/** Replies to `incident` commands and to adding a chat message as a note, and the text of the resolve dialog. */
import { toDisplayName } from '../../domain/common/person.ts';
import type { ClusterName, IncidentId } from '../../domain/common/ids.ts';
import type { IncidentChange } from '../../domain/incident/incident-machine.ts';
import type { Incident, IncidentSeverity, IncidentState } from '../../domain/incident/incident.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { WriteUpField } from '../../domain/incident/write-up.ts';
import { inflect, listTruncated } from '../../text/grammar.ts';
import { FIELD_LABELS } from './report-form.ts';
import { formatTimelineSubject } from '../cards/timeline.ts';

type IncidentRef = Pick<Incident, 'id' | 'cluster' | 'state'>;

/** Reports whether a new problem opened an incident, joined the open one or reopened an earlier one. */
export function formatIncidentOpened(how: 'opened' | 'joined' | 'reopened', { id, cluster, title }: Incident): string {
  return {
    opened: `Opened incident ${id} on ${cluster}.`,
    joined: `${cluster} already has an open incident: ${id} (${title}). New events are added to that incident.`,
    reopened: `Reopened incident ${id} on ${cluster}. New events are added to it.`,
  }[how];
}

const CHANGE_MESSAGES: Readonly<Record<IncidentChange['kind'], string>> = {
  acknowledge: 'is acknowledged',
  mitigate: 'is mitigated',
  resolve: 'is resolved',
  summarize: 'was already resolved, and now has your summary',
  reopen: 'is reopened',
  rename: 'has a new title',
  title: 'has a new title',
  report: 'has a saved report',
  lead: 'has a new lead',
  worsen: 'now has a higher severity',
  severity: 'has a new severity',
  unacknowledge: 'is unacknowledged again',
};

export function formatIncidentChanged({ id, cluster }: IncidentRef, change: IncidentChange['kind']): string {
  return `Incident ${id} on ${cluster} ${CHANGE_MESSAGES[change]}.`;
}

/** `clusters` are the others of a shared outage. */
export function formatAlsoChanged(clusters: readonly string[]): string | null {
  if (clusters.length === 0) return null;
  return `So ${inflect(clusters.length, 'is the incident', 'are the incidents')} on ${listTruncated(clusters)}.`;
}

export function formatIncidentState({ id, cluster, state, severity, lead, title }: Incident): string {
  return `Incident ${id} on ${cluster} is ${state} (severity ${severity}, ${lead === null ? 'unassigned' : `led by ${toDisplayName(lead)}`}): ${title}`;
}

export function formatSeverityChanged({ id, cluster, severity }: Incident, before: IncidentSeverity): string {
  return `Changed the severity of incident ${id} on ${cluster} from ${before} to ${severity}.`;
}

/** Says whether the severity that `incident open` requested was applied to the existing incident. */
export function formatSeverityAfterOpen({ id, severity }: Incident, requested: IncidentSeverity): string {
  return severity === requested
    ? `Its severity is now ${severity}.`
    : `Its severity stays ${severity}. To lower it, type "incident severity ${id} ${requested}".`;
}

export function formatInvalidIncidentTransition({ id, cluster, state }: IncidentRef): string {
  return `This action is not available while incident ${id} on ${cluster} is ${state}.`;
}

export function formatOtherIncidentOpen(cluster: ClusterName, other: IncidentId): string {
  return `${cluster} already has another open incident, ${other}. A cluster can have only one open incident.`;
}

export function formatNoteNotAddedTitle(): string {
  return 'Note not added';
}

interface NoteSubject extends Pick<TimelineEntry, 'run' | 'incident'> {
  readonly cluster: ClusterName;
}

/** `entry` is the note's sequence number, or null if it is unknown. */
export function formatNoteAdded({ cluster, run, incident }: NoteSubject, entry: number | null): string {
  const kind = incident === null ? (run === null ? 'cluster' : 'run') : 'incident';
  const subject = formatTimelineSubject(kind, incident ?? run ?? cluster);
  const about = kind === 'cluster' ? subject : `${subject} on ${cluster}`;
  return `Added the note to the timeline of ${about}${entry === null ? '' : ` as entry ${entry}`}.`;
}

export const TAKEN_BACK = {
  entry: () => 'Took back a text.',
  reply: (sequence: number) =>
    `Took back the text of entry ${sequence}. Lockstep removes it from its messages, and deletes the timelines and reports with it that it has posted.`,
  already: (sequence: number) => `The text of entry ${sequence} has already been taken back.`,
  impossible: (sequence: number) =>
    `Entry ${sequence} cannot be taken back, because it is neither a note nor the text of an incident command.`,
  inUse: (sequence: number, field: WriteUpField) =>
    `Nothing was taken back, because the report still has the text of entry ${sequence} in its ${FIELD_LABELS[field].toLowerCase()}. Replace it there first, and then enter this command again.`,
} as const;

export function buildResolveDialog({ id }: Pick<Incident, 'id'>): { readonly title: string; readonly label: string } {
  return { title: `Resolve incident ${id}`, label: 'What was the cause, and what fixed it?' };
}

export function formatWhichIncidentTitle(): string {
  return 'Which incident?';
}

export function formatIncidentMentionedInText(named: string): string {
  return `Your text mentions incident ${named}. Put the ID of the incident you mean before the text.`;
}

export function formatAmbiguousIncident(incidents: readonly IncidentRef[]): string {
  return `Several incidents match: ${formatIncidentList(incidents)}.`;
}

export function formatAmbiguousIncidentPrefix(id: string, incidents: readonly IncidentRef[]): string {
  return `Several incident IDs start with ${id}: ${formatIncidentList(incidents)}.`;
}

export function formatPlaceName(kind: 'thread' | 'channel', clusters: readonly string[]): string {
  return clusters.length === 0 ? `this ${kind}` : clusters.join(' or ');
}

/** `group` is the cluster or run that the command names or implies, if any. */
export function formatNoMatchingIncident(
  states: readonly IncidentState[],
  newest: IncidentRef | undefined,
  group: string | undefined,
): string {
  const scope = group === undefined ? '' : ` for ${group}`;
  if (newest === undefined) return `No incidents have been recorded${scope} yet.`;
  const isAnyUnresolved = states.includes('open') && states.includes('mitigated');
  const missing = isAnyUnresolved ? `No unresolved incident${scope}` : `No incident${scope} is ${states.join(' or ')}`;
  return `${missing}. The latest incident, ${newest.id} on ${newest.cluster}, is ${newest.state}.`;
}

const MAX_LISTED = 8;

function formatIncidentList(incidents: readonly IncidentRef[]): string {
  return incidents
    .slice(0, MAX_LISTED)
    .map(({ id, cluster, state }) => `${id} (${cluster}, ${state})`)
    .join(', ');
}

/** Returns the suffix for truncated text. */
export function formatTruncationSuffix(count: number): string {
  return `… (${count} more characters)`;
}
