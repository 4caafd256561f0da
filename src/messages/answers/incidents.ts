/** What is answered about incidents, and what stands on their buttons. */
import type { ClusterName, IncidentId } from '../../domain/common/ids.ts';
import type { IncidentChange } from '../../domain/incident/incident-machine.ts';
import type { Incident, IncidentState } from '../../domain/incident/incident.ts';
import { didYouMean, typedWord } from './lines.ts';

type Named = Pick<Incident, 'id' | 'cluster' | 'state'>;

/** As a new trouble belongs to it. */
export function openedWords(how: 'opened' | 'joined' | 'reopened', { id, cluster, title }: Incident): string {
  return {
    opened: `Opened ${id} on ${cluster}.`,
    joined: `${cluster} has an open incident already: ${id}, ${title}. What comes now belongs to it.`,
    reopened: `Opened ${id} again: what comes now belongs to it.`,
  }[how];
}

const DONE: Readonly<Record<IncidentChange['kind'], string>> = {
  acknowledge: 'is acknowledged: you have it',
  mitigate: 'is mitigated',
  resolve: 'is resolved',
  reopen: 'is open again',
  lead: 'has a new lead',
  worsen: 'is worse than it was',
};

export function incidentChangedWords(incident: IncidentId, change: IncidentChange['kind']): string {
  return `${incident} ${DONE[change]}.`;
}

export function notNowWords({ id, state }: Named): string {
  return `${id} is ${state}: that can’t be done with it now.`;
}

export function otherIncidentOpenWords(cluster: ClusterName, other: IncidentId): string {
  return `${cluster} has another open incident, ${other}; only one at a time.`;
}

export function nothingNotedTitle(): string {
  return 'Nothing noted';
}

/** `about`: an incident, a run or a cluster. `entry`: its number, where it is known. */
export function notedWords(about: string, entry: number | null): string {
  return `Noted in the timeline of ${about}${entry === null ? '' : ` as entry ${entry}`}.`;
}

export function noEntryWords(incident: IncidentId, entry: number): string {
  return `There is no entry ${entry} in the timeline of ${incident}.`;
}

export function takesClusterWords(act: string, typed: string): string {
  return `incident ${act} takes a cluster, not ${typedWord(typed)}.`;
}

export function openNeedsClusterWords(): string {
  return 'incident open needs the cluster that it is about.';
}

export function noteNeedsWords(): string {
  return 'incident note needs the words to keep.';
}

export function noteExample(incident: IncidentId): string {
  return `incident note ${incident} "what happened"`;
}

export function resolveAsk({ id }: Pick<Incident, 'id'>): { readonly title: string; readonly label: string } {
  return { title: `Resolve ${id}`, label: 'What it was, and what helped' };
}

export function whichIncidentTitle(): string {
  return 'Which incident?';
}

export function incidentNamedLaterWords(named: string): string {
  return `You name ${named} among other words. Put the one that you mean first.`;
}

export function severalIncidentsFitWords(incidents: readonly Named[]): string {
  return `Several incidents fit: ${listed(incidents)}.`;
}

export function severalIncidentsBeginWords(id: string, incidents: readonly Named[]): string {
  return `Several incidents begin with ${id}: ${listed(incidents)}.`;
}

export function noSuchIncidentWords(id: string, near: string | null): string {
  return `There is no incident ${id}.${didYouMean(near)}`;
}

/** `group`: the cluster or the run that was named. */
export function noIncidentFitsWords(
  fits: readonly IncidentState[],
  newest: Named | undefined,
  group: string | undefined,
): string {
  const ofGroup = group === undefined ? '' : ` of ${group}`;
  if (newest === undefined) return `There has been no incident${ofGroup} yet.`;
  return `No incident${ofGroup} is ${fits.join(' or ')}; the newest, ${newest.id} on ${newest.cluster}, is ${newest.state}.`;
}

const MOST = 8;

function listed(incidents: readonly Named[]): string {
  return incidents
    .slice(0, MOST)
    .map(({ id, cluster, state }) => `${id} (${cluster}, ${state})`)
    .join(', ');
}
