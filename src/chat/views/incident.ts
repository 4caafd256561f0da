/** The incident card, the reply to an incident command, the incident list, and their JSON data. */
import type { IncidentData, IncidentsData } from '../../domain/json-output.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Incident, Attribution } from '../../domain/incident/incident.ts';
import { isPending, type Run } from '../../domain/run/run.ts';
import { truncateSentences } from '../../text/grammar.ts';
import { heading, message, nextCommand, note, table, text, type Part } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime, isoTime, shortTime } from '../../messages/cards/values.ts';
import { formatOutageHeadline, type MemberStateEntry } from '../../messages/cards/headline.ts';
import { consequenceBlocks, approvalBlocks, type PlanView } from './plan.ts';
import { summarizeLosses } from '../../messages/cards/plan-summary.ts';
import { formatRunHeadline } from '../../messages/cards/run.ts';
import { progressBlocks, getRunTone } from './run.ts';
import { formatIncidentsTitle, INCIDENT_CARD } from '../../messages/cards/incident.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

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
  /** The state of each member at the last probe. Empty before the first probe. */
  readonly memberStates: readonly MemberStateEntry[];
  /** The recovery run that is in progress or is waiting for an approval or an operator decision. */
  readonly run: Run | null;
  /** The run's approval details while it is awaiting approval, otherwise null. */
  readonly plan: PlanView | null;
  readonly now: number;
  /** Buttons for the current next steps. */
  readonly actions: readonly Action[];
}

/**
 * Builds the incident card: what is wrong, who leads the incident and who must act. The card is edited in place, and
 * its thread has the details.
 */
export function incidentMessage(view: IncidentView, pkg: Packaging): Message {
  const { incident, run, actions } = view;
  const title = `${incident.cluster}: ${formatIncidentHeadline(view, pkg)}`;
  return message(
    title,
    run === null ? getTone(incident) : getRunTone(run),
    [
      heading(title),
      ...descriptionBlocks(view, pkg),
      ...(run === null ? [] : runBlocks(view, run)),
      ...footerBlocks(view),
    ],
    actions,
  );
}

function formatIncidentHeadline({ incident, run, memberStates }: IncidentView, pkg: Packaging): string {
  if (run !== null) return formatRunHeadline(run);
  if (incident.state === 'resolved') return INCIDENT_CARD.resolved(incident);
  const down = formatOutageHeadline(memberStates, pkg);
  if (incident.state === 'mitigated') return down ?? INCIDENT_CARD.mitigated(incident);
  const headline = down ?? truncateSentences(incident.title, MAX_HEADLINE_LENGTH);
  return incident.lead === null ? INCIDENT_CARD.unassigned(headline) : headline;
}

/** Maximum length of the incident title in the headline, in characters. A longer title is repeated in the body. */
const MAX_HEADLINE_LENGTH = 90;

/**
 * Describes the problem, omitting what the headline already says. Once a run has started, the title is omitted to leave
 * room for its progress.
 */
function descriptionBlocks({ incident, run, memberStates }: IncidentView, pkg: Packaging): readonly Block[] {
  const down = formatOutageHeadline(memberStates, pkg);
  if (run !== null && !isPending(run)) return down === null ? [] : [text(`${down}.`)];
  // What the plan would destroy matters more than the problem that it solves.
  if (run !== null && summarizeLosses(run.plan).length > 0) return [];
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

/** Maximum length of the problem description, in characters: about four lines on a phone. */
const MAX_DESCRIPTION_LENGTH = 170;

/** Maximum lines of a run's explanation on the incident card. The run's own card in the thread shows more. */
const MAX_EXPLANATION_LINES = 3;

function runBlocks({ plan, now }: IncidentView, run: Run): readonly Block[] {
  if (plan === null) return progressBlocks(run, now, MAX_EXPLANATION_LINES);
  return consequenceBlocks(plan.plan, plan.upgrade, approvalBlocks(plan));
}

/** Builds the resolution summary, if there is one, and the footer: incident ID, severity, opening time and lead. */
function footerBlocks({ incident, now }: IncidentView): readonly Block[] {
  const { opened, summary } = incident;
  return [
    ...(summary === null ? [] : [text(INCIDENT_CARD.resolution(summary))]),
    note(INCIDENT_CARD.footnote(incident, clockTime(opened.at, now))),
  ];
}

interface IncidentAnswerOptions {
  /** Points to the incident card if it is in another channel. */
  readonly location: readonly Part[];
  /** False for a read-only cluster. */
  readonly canRecover: boolean;
}

/** Builds the reply to a user who changed an incident. */
export function incidentAnswer(
  reply: string,
  incident: Incident,
  { location, canRecover }: IncidentAnswerOptions,
): Message {
  const where = location.length === 0 ? [] : [text(...location)];
  return message(reply, getTone(incident), [
    text(reply),
    ...where,
    nextCommand(...commandsAfterIncident(incident, canRecover ? 'recover' : 'explain')),
  ]);
}

export function incidentsMessage(
  incidents: readonly Incident[],
  cluster: string | null,
  severity: Incident['severity'] | null = null,
): Message {
  const [newest] = incidents;
  if (newest === undefined) {
    const reply = INCIDENT_CARD.none(severity);
    return message(reply, 'neutral', [text(reply), nextCommand(`incident open ${cluster ?? '<cluster>'} <title>`)]);
  }
  const open = incidents.filter(({ state }) => state !== 'resolved').length;
  const title = formatIncidentsTitle(incidents.length, open);
  return message(title, open > 0 ? 'warning' : 'neutral', [
    heading(title),
    table(
      INCIDENT_CARD.columns(),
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

function commandsAfterIncident({ state, id, cluster }: Incident, remedy: 'recover' | 'explain'): readonly string[] {
  switch (state) {
    case 'open':
      return [`incident ack ${id}`, `${remedy} ${cluster}`];
    case 'acknowledged':
      return [`${remedy} ${cluster}`, `timeline ${id}`];
    case 'mitigated':
      return [`incident resolve ${id}`, `timeline ${id}`];
    case 'resolved':
      return [`timeline ${id}`, `status ${cluster}`];
    default:
      return assertNever(state);
  }
}
