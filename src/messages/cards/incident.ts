/** Text of the incident card and the incident list. */
import { formatRunName } from '../actions.ts';
import { shorten } from '../story/lines.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import type { Incident, Attribution } from '../../domain/incident/incident.ts';
import { toSingleLine, truncate } from '../../domain/common/truncate.ts';
import type { AffectedInstance } from '../../domain/observation/known-problems.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import { listMovedInstances } from '../../domain/run/host-progress.ts';
import type { Run } from '../../domain/run/run.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { FLAPPING_HOLD_MS } from '../../domain/watch/notice-lifecycle.ts';
import { joinSentences, lowercaseFirst, quoteOutput, toSentence } from '../../text/grammar.ts';
import { formatDuration, formatMinutes } from '../../text/time.ts';
import { formatMoves } from '../runs/verification.ts';
import { runNoun } from './values.ts';

const MAX_NOTE_LENGTH = 140;
/** The report has the whole summary. */
const MAX_SUMMARY_LENGTH = 300;

export function formatIncidentsTitle(count: number, open: number): string {
  return `${count === 1 ? '1 incident' : `${count} incidents, newest first`} (${open} unresolved)`;
}

export const INCIDENT_CARD = {
  olderOmitted: () => "Older resolved incidents are not listed. An export of their cluster's timeline has them.",
  mitigated: (incident: Incident) => `incident mitigated ${formatIncidentDuration(incident, incident.mitigated)}`,
  resolved: (incident: Incident) => `incident resolved ${formatIncidentDuration(incident, incident.resolved)}`,
  mitigation: (incident: Incident) => `It was mitigated ${formatIncidentDuration(incident, incident.mitigated)}.`,
  followRun(run: ActiveRun) {
    const name = lowercaseFirst(formatRunName(run));
    return run.isPaused
      ? `Open the paused ${name}, which says how to continue`
      : `Change nothing by hand until ${name} has ended or paused`;
  },
  continueRun: ({ id, needs }: ActiveRun) => `${needs === 'new-plan' ? 'Abort' : 'Resume'} run ${id}`,
  lostQuorum: () => 'The cluster lost its quorum.',
  ending: () => 'the problem is gone for now',
  flapping: () =>
    `Find out why it keeps coming back. The incident stays open until it has been gone for ${formatDuration(FLAPPING_HOLD_MS)}.`,
  awaitConfirmation: () => 'Nothing to do. The incident ends when two probes have confirmed the recovery.',
  resolveRecovered: () => 'Press Resolve, because the cluster has recovered.',
  resolveYourself: () => 'Press Resolve when this is over. Lockstep does not resolve this incident itself.',
  checkStatus: () => 'Press Status to check the cluster.',
  resolution: (summary: string) => `Resolution: ${truncate(summary.replace(/\s+/g, ' '), MAX_SUMMARY_LENGTH)}`,
  unverified: (title: string) => `${title} (could not be checked again)`,
  note: ({ actor, author, text, evidence }: TimelineEntry) =>
    `Note from ${toDisplayName(author ?? actor)}: “${truncate(toSingleLine(author === undefined ? text : (evidence ?? '')), MAX_NOTE_LENGTH)}”`,
  pastProblems: (titles: readonly string[]) =>
    titles.length === 1
      ? [`What was wrong: ${toSentence(titles.join())}`]
      : ['What was wrong:', ...titles.map((title) => `• ${title}`)],
  footnote: (incident: Incident, run: string | null, openedAt: string) =>
    `${run === null ? '' : `Run ${run} · `}Incident ${incident.id} · severity ${incident.severity} · opened ${openedAt}${formatLead(incident)}`,
  none: (severity: string | null) => `No ${severity === null ? '' : `${severity} `}incidents have been recorded.`,
  columns: () => ['incident', 'cluster', 'state', 'severity', 'opened', 'lead', 'title'],
} as const;

/** Says what a run has to do with an incident that began during it, or soon after it. */
export function formatRelatedRun(run: Run, { opened }: Incident, affected: readonly AffectedInstance[]): string {
  const reason = run.reason === null ? '' : `: ${quoteOutput(toSingleLine(run.reason))}`;
  const name = `the ${runNoun(run)} (run ${run.id}, by ${toDisplayName(run.requesterDescribedAs)}${reason})`;
  if (run.endedAt !== null && run.endedAt <= opened.at)
    return `This began ${formatMinutes(opened.at - run.endedAt)} after ${name}.`;
  const moved = listMovedInstances(run, affected);
  return joinSentences(
    `This began during ${name}${run.state === 'paused' ? ', which is now paused' : ''}.`,
    moved.length === 0 ? null : `That run had moved ${formatMoves(moved)}.`,
  );
}

function formatLead({ lead, state, acknowledged }: Incident): string {
  const isCalledAgain = state === 'open' && acknowledged !== null;
  if (lead !== null) return ` · led by ${toDisplayName(lead)}${isCalledAgain ? ' · new alert' : ''}`;
  return state === 'resolved' ? '' : ' · unassigned';
}

/**
 * Formats the time from opening to mitigation or resolution. A reopened incident includes healthy periods, so its
 * duration is worded differently and does not read as downtime.
 */
function formatIncidentDuration({ opened, reopens }: Incident, end: Attribution | null): string {
  const duration = formatDuration((end ?? opened).at - opened.at);
  return reopens === 0 ? `after ${duration}` : `${duration} after it was first opened`;
}

export function formatIncidentTopic({ cluster, id, title }: Incident): string {
  return `${cluster} incident ${id}: ${shorten(title)}`;
}
