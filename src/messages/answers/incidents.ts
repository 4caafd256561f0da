/** What is answered about incidents, and what stands on their buttons. */
import type { ClusterName, IncidentId } from '../../domain/common/ids.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import type { IncidentChange } from '../../domain/incident/incident-machine.ts';
import type { Incident, IncidentState } from '../../domain/incident/incident.ts';
import { didYouMean, quoteInput } from './parse-errors.ts';

type IncidentRef = Pick<Incident, 'id' | 'cluster' | 'state'>;

/** As a new trouble belongs to it. */
export function formatIncidentOpened(how: 'opened' | 'joined' | 'reopened', { id, cluster, title }: Incident): string {
  return {
    opened: `Opened ${id} on ${cluster}.`,
    joined: `${cluster} has an open incident already: ${id}, ${title}. What comes now belongs to it.`,
    reopened: `Opened ${id} again: what comes now belongs to it.`,
  }[how];
}

const CHANGE_MESSAGES: Readonly<Record<IncidentChange['kind'], string>> = {
  acknowledge: 'is acknowledged: you have it',
  mitigate: 'is mitigated',
  resolve: 'is resolved',
  reopen: 'is open again',
  lead: 'has a new lead',
  worsen: 'is worse than it was',
};

export function formatIncidentChanged(incident: IncidentId, change: IncidentChange['kind']): string {
  return `${incident} ${CHANGE_MESSAGES[change]}.`;
}

export function formatInvalidIncidentTransition({ id, state }: IncidentRef): string {
  return `${id} is ${state}: that can’t be done with it now.`;
}

export function formatOtherIncidentOpen(cluster: ClusterName, other: IncidentId): string {
  return `${cluster} has another open incident, ${other}; only one at a time.`;
}

export function formatNoteNotAddedTitle(): string {
  return 'Nothing noted';
}

/** `about`: an incident, a run or a cluster. `entry`: its number, where it is known. */
export function formatNoteAdded(about: string, entry: number | null): string {
  return `Noted in the timeline of ${about}${entry === null ? '' : ` as entry ${entry}`}.`;
}

export function formatEntryNotFound(incident: IncidentId, entry: number): string {
  return `There is no entry ${entry} in the timeline of ${incident}.`;
}

export function formatIncidentExpectsCluster(action: string, typed: string): string {
  return `incident ${action} takes a cluster, not ${quoteInput(typed)}.`;
}

export function formatOpenRequiresCluster(): string {
  return 'incident open needs the cluster that it is about.';
}

export function formatNoteRequiresText(): string {
  return 'incident note needs the words to keep.';
}

export function formatNoteExample(incident: IncidentId): string {
  return `incident note ${incident} "what happened"`;
}

export function buildResolveDialog({ id }: Pick<Incident, 'id'>): { readonly title: string; readonly label: string } {
  return { title: `Resolve ${id}`, label: 'What it was, and what helped' };
}

export function formatWhichIncidentTitle(): string {
  return 'Which incident?';
}

export function formatIncidentMentionedInText(named: string): string {
  return `You name ${named} among other words. Put the one that you mean first.`;
}

export function formatAmbiguousIncident(incidents: readonly IncidentRef[]): string {
  return `Several incidents fit: ${formatIncidentList(incidents)}.`;
}

export function formatAmbiguousIncidentPrefix(id: string, incidents: readonly IncidentRef[]): string {
  return `Several incidents begin with ${id}: ${formatIncidentList(incidents)}.`;
}

export function formatIncidentNotFound(id: string, suggestion: string | null): string {
  return `There is no incident ${id}.${didYouMean(suggestion)}`;
}

/** `group`: the cluster or the run that was named. */
export function formatNoMatchingIncident(
  states: readonly IncidentState[],
  newest: IncidentRef | undefined,
  group: string | undefined,
): string {
  const scope = group === undefined ? '' : ` of ${group}`;
  if (newest === undefined) return `There has been no incident${scope} yet.`;
  return `No incident${scope} is ${states.join(' or ')}; the newest, ${newest.id} on ${newest.cluster}, is ${newest.state}.`;
}

const MAX_LISTED = 8;

function formatIncidentList(incidents: readonly IncidentRef[]): string {
  return incidents
    .slice(0, MAX_LISTED)
    .map(({ id, cluster, state }) => `${id} (${cluster}, ${state})`)
    .join(', ');
}

export function formatMessageHasNoText(): Pick<Problem, 'text' | 'next'> {
  return {
    text: 'That message has no words, so nothing was noted.',
    next: unprefixedCommand('incident note <what it shows>'),
  };
}

export function formatMessageClusterUnknown(): Pick<Problem, 'text' | 'next'> {
  return {
    text: 'It is not clear which cluster this message is about.',
    next: 'Use it in the thread of a run or an incident, or in the channel of one cluster.',
  };
}

export function formatMessageAdded(author: string): string {
  return `Added a message of ${author}.`;
}

/** Behind a text that was cut. */
export function formatTruncationSuffix(count: number): string {
  return `… (${count} more characters)`;
}
