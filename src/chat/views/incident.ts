/** An incident as a card, as the answer to a change of it, and the list of them; with their data. */
import type { IncidentData, IncidentsData } from '../../domain/json-output.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Incident, Attribution } from '../../domain/incident/incident.ts';
import { isPending, type Run } from '../../domain/run/run.ts';
import { truncateSentences } from '../../messages/grammar.ts';
import { heading, message, nextCommand, note, table, text, type Part } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime, isoTime, shortTime } from '../../messages/cards/values.ts';
import { formatOutageHeadline, type MemberStateEntry } from '../../messages/cards/headline.ts';
import { approvalBlocks, type PlanView } from './plan.ts';
import { formatRunHeadline } from '../../messages/cards/run.ts';
import { progressBlocks, getRunTone } from './run.ts';
import { formatIncidentsTitle, INCIDENT_CARD } from '../../messages/cards/incident.ts';

export function incidentData(incident: Incident): IncidentData {
  return { kind: 'incident', ...incidentFields(incident) };
}

export function incidentsData(incidents: readonly Incident[]): IncidentsData {
  return { kind: 'incidents', incidents: incidents.map(incidentFields) };
}

function incidentFields(incident: Incident): Omit<IncidentData, 'kind'> {
  const { id, cluster, title, severity, state, lead, origin, reopens, summary, runs } = incident;
  return {
    incident: id,
    cluster,
    title,
    severity,
    state,
    lead,
    origin,
    openedAt: isoTime(incident.opened.at),
    openedBy: incident.opened.by,
    acknowledgedAt: toIsoTime(incident.acknowledged),
    acknowledgedBy: incident.acknowledged?.by ?? null,
    mitigatedAt: toIsoTime(incident.mitigated),
    mitigatedBy: incident.mitigated?.by ?? null,
    resolvedAt: toIsoTime(incident.resolved),
    resolvedBy: incident.resolved?.by ?? null,
    reopens,
    summary,
    runs,
  };
}

function toIsoTime(event: Attribution | null): string | null {
  return event === null ? null : isoTime(event.at);
}

export interface IncidentView {
  readonly incident: Incident;
  /** What each member did at the last look; empty before the first. */
  readonly memberStates: readonly MemberStateEntry[];
  /** The recovery that is under way or waits for somebody. */
  readonly run: Run | null;
  /** What has to be known to approve it, while it waits for that. */
  readonly plan: PlanView | null;
  readonly now: number;
  /** For what is needed now. */
  readonly actions: readonly Action[];
}

/** The one place to look: what is wrong, who is on it, what is needed of whom. Edited as things go; its thread has the rest. */
export function incidentMessage(view: IncidentView): Message {
  const { incident, run, actions } = view;
  const title = `${incident.cluster}: ${formatIncidentHeadline(view)}`;
  return message(
    title,
    run === null ? getTone(incident) : getRunTone(run),
    [heading(title), ...descriptionBlocks(view), ...(run === null ? [] : runBlocks(view, run)), footerNote(view)],
    actions,
  );
}

function formatIncidentHeadline({ incident, run, memberStates }: IncidentView): string {
  if (run !== null) return formatRunHeadline(run);
  if (incident.state === 'resolved') return INCIDENT_CARD.resolved(incident);
  const down = formatOutageHeadline(memberStates);
  if (incident.state === 'mitigated') return down ?? INCIDENT_CARD.mitigated(incident);
  const headline = down ?? truncateSentences(incident.title, MAX_HEADLINE_LENGTH);
  return incident.lead === null ? INCIDENT_CARD.nobodyOnIt(headline) : headline;
}

/** In characters; the whole title stands below. */
const MAX_HEADLINE_LENGTH = 90;

/** What it is about, as far as the first line does not say it. Under way, how it goes counts more. */
function descriptionBlocks({ incident, run, memberStates }: IncidentView): readonly Block[] {
  const down = formatOutageHeadline(memberStates);
  if (run !== null && !isPending(run)) return down === null ? [] : [text(`${down}.`)];
  const isInHeadline = run === null && down === null && incident.state !== 'mitigated' && incident.state !== 'resolved';
  if (isInHeadline && incident.title.length <= MAX_HEADLINE_LENGTH) return [];
  return [
    text(
      truncateSentences(
        run === null || down === null ? incident.title : `${down}. ${incident.title}`,
        MAX_DESCRIPTION_LENGTH,
      ),
    ),
  ];
}

/** In characters: four lines of a phone. */
const MAX_DESCRIPTION_LENGTH = 170;

/** Lines: its own card in the thread has more of it. */
const MAX_EXPLANATION_LINES = 3;

function runBlocks({ plan, now }: IncidentView, run: Run): readonly Block[] {
  return plan === null ? progressBlocks(run, now, MAX_EXPLANATION_LINES) : approvalBlocks(plan);
}

/** What it was, who is on it, how bad, since when. */
function footerNote({ incident, now }: IncidentView): Block {
  const { lead, severity, opened, summary, id } = incident;
  const parts = [
    summary,
    lead === null ? null : INCIDENT_CARD.lead(lead, incident),
    `${severity}, since ${clockTime(opened.at, now)}`,
    id,
  ];
  return note(parts.filter((part) => part !== null).join(' · '));
}

/** What a person is told who changed it; the card says the rest, and `place` where it stands if that is elsewhere. */
export function incidentAnswer(reply: string, incident: Incident, location: readonly Part[] = []): Message {
  const where = location.length === 0 ? [] : [text(...location)];
  return message(reply, getTone(incident), [text(reply), ...where, nextCommand(...commandsAfterIncident(incident))]);
}

export function incidentsMessage(incidents: readonly Incident[], cluster: string | null): Message {
  const [newest] = incidents;
  if (newest === undefined) {
    const reply = INCIDENT_CARD.none();
    return message(reply, 'neutral', [text(reply), nextCommand(`incident open ${cluster ?? '<cluster>'} <title>`)]);
  }
  const open = incidents.filter(({ state }) => state !== 'resolved').length;
  const title = formatIncidentsTitle(incidents.length, open);
  return message(title, open > 0 ? 'warning' : 'neutral', [
    heading(title),
    table(
      ['incident', 'cluster', 'state', 'severity', 'opened', 'lead', 'title'],
      incidents.map((each) => [
        each.id,
        each.cluster,
        each.state,
        each.severity,
        shortTime(each.opened.at),
        each.lead ?? '',
        each.title,
      ]),
    ),
    nextCommand(`timeline ${newest.id}`),
  ]);
}

function getTone({ state, severity }: Incident): Tone {
  if (state === 'resolved' || state === 'mitigated') return 'good';
  return severity === 'minor' ? 'warning' : 'danger';
}

function commandsAfterIncident({ state, id, cluster }: Incident): readonly string[] {
  switch (state) {
    case 'open':
      return [`incident ack ${id}`, `recover ${cluster}`];
    case 'acknowledged':
      return [`recover ${cluster}`, `timeline ${id}`];
    case 'mitigated':
      return [`incident resolve ${id}`, `timeline ${id}`];
    case 'resolved':
      return [`timeline ${id}`, `status ${cluster}`];
    default:
      return assertNever(state);
  }
}
