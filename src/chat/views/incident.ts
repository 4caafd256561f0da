/** The incident card, the reply to an incident command, the incident list, and their JSON data. */
import { declaresDead } from '../../domain/enums/operation-names.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import type { InstanceImpact } from '../../domain/message-params/impact.ts';
import { formatImpact, formatPastImpact } from '../../messages/impact.ts';
import type { IncidentData, IncidentsData } from '../../json/data.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Incident, Attribution } from '../../domain/incident/incident.ts';
import { isPending, type Run } from '../../domain/run/run.ts';
import { truncateSentences } from '../../text/grammar.ts';
import { heading, message, nextCommand, note, table, text, type Part, strong } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime, isoTime, shortTime } from '../../messages/cards/values.ts';
import { formatOutageHeadline, isOffline, type MemberStateEntry } from '../../messages/cards/headline.ts';
import { approvalCardBlocks, getPlanTone, type PlanView } from './plan.ts';
import { formatRunHeadline } from '../../messages/cards/run.ts';
import { progressBlocks, getRunTone } from './run.ts';
import { formatIncidentsTitle, INCIDENT_CARD } from '../../messages/cards/incident.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { SHARED_OUTAGE } from '../../messages/shared-outage.ts';
import { REMEDIATION_CARD } from '../../messages/remediation-steps.ts';
import type { SharedOutage } from '../../domain/watch/shared-outage.ts';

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
  /** The incident's first title, which an escalation replaces. */
  readonly openedFor?: string | undefined;
  /** The state of each member at the last probe. Empty before the first probe. */
  readonly memberStates: readonly MemberStateEntry[];
  /** The title of the most severe problem at the last probe. Null if there was none, or if that probe is outdated. */
  readonly problem: string | null;
  /** The title of the step that `status` would show. */
  readonly nextStep?: string | undefined;
  /** Set while the incident stands for several clusters. */
  readonly shared?: SharedOutage | undefined;
  /** The affected instances at the last probe, or null if that is outdated. */
  readonly impact: InstanceImpact | null;
  /** Every impact that was recorded during the incident. */
  readonly impacts: readonly InstanceImpact[];
  /** The runs of a resolved incident. */
  readonly runs: readonly Run[];
  /** The recovery run that is in progress or is waiting for an approval or an operator decision. */
  readonly run: Run | null;
  /** The run's approval details while it needs an approval, otherwise null. */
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
  if (view.shared !== undefined && run === null) return sharedOutageMessage(view, view.shared);
  const headline = formatIncidentHeadline(view, pkg);
  const title = `${incident.cluster}: ${headline}`;
  return message(
    title,
    run === null ? getCardTone(view) : view.plan !== null && isPending(run) ? getPlanTone(view.plan) : getRunTone(run),
    [
      heading(title),
      ...descriptionBlocks(view, headline, pkg),
      ...(run === null || isPending(run) ? [] : progressBlocks(run, view.now, MAX_EXPLANATION_LINES)),
      ...(view.plan === null ? [] : approvalCardBlocks(view.plan)),
      ...(view.nextStep === undefined ? [] : [stepBlock(view.nextStep)]),
      ...footerBlocks(view),
    ],
    actions,
  );
}

function sharedOutageMessage(view: IncidentView, outage: SharedOutage): Message {
  const title = SHARED_OUTAGE.title(outage);
  const blocks = [
    heading(title),
    text(SHARED_OUTAGE.scope(outage)),
    stepBlock(SHARED_OUTAGE.step(outage)),
    ...footerBlocks(view),
  ];
  return message(title, getTone(view.incident), blocks, view.actions);
}

function stepBlock(title: string): Block {
  return text(strong(REMEDIATION_CARD.now()), `${title}.`);
}

function formatIncidentHeadline(view: IncidentView, pkg: Packaging): string {
  const { incident, run } = view;
  if (run !== null) return formatRunHeadline(run);
  if (incident.state === 'resolved') return INCIDENT_CARD.resolved(incident);
  if (incident.state === 'mitigated') return INCIDENT_CARD.mitigated(incident);
  const problem = incident.origin === 'person' ? incident.title : (view.problem ?? incident.title);
  const headline = formatOutage(view, pkg) ?? truncateSentences(problem, MAX_HEADLINE_LENGTH);
  return incident.lead === null ? INCIDENT_CARD.unassigned(headline) : headline;
}

/** If members only fail to respond, the findings know more than their states do, such as that a host is down. */
function formatOutage({ memberStates }: IncidentView, pkg: Packaging): string | null {
  return memberStates.some(isOffline) ? formatOutageHeadline(memberStates, pkg) : null;
}

/** Maximum length of the incident title in the headline, in characters. A longer title is repeated in the body. */
const MAX_HEADLINE_LENGTH = 90;
/** Maximum length of the problem description, in characters: about four lines on a phone. */
const MAX_DESCRIPTION_LENGTH = 170;
/** Maximum lines of a run's explanation on the incident card. The run's own card in the thread shows more. */
const MAX_EXPLANATION_LINES = 3;

/**
 * Describes the current problem, the one that the incident began with if that differs, and the affected instances. It
 * omits what the headline says. Once a run has started, the problems make room for its progress.
 */
function descriptionBlocks(view: IncidentView, headline: string, pkg: Packaging): readonly Block[] {
  const { incident, run, problem, impact, impacts, openedFor = incident.title } = view;
  const hasStarted = run !== null && !isPending(run);
  // A plan that gives members up is long, and its problem says more than the members' states.
  const outage =
    view.plan !== null && problem !== null && declaresDead(view.plan.plan.strategy) ? null : formatOutage(view, pkg);
  const current = [outage, hasStarted ? null : problem]
    .flatMap((one) => (one === null || headline.includes(one) ? [] : [`${one.replace(/\.$/, '')}.`]))
    .join(' ');
  const isTitleShown = run !== null || openedFor === problem || headline.includes(openedFor);
  const instances =
    incident.state === 'resolved' ? formatPastImpact(impacts, view.runs) : impact && formatImpact(impact);
  return [
    truncateSentences(current, MAX_DESCRIPTION_LENGTH),
    isTitleShown ? '' : truncateSentences(INCIDENT_CARD.openedFor(openedFor), MAX_DESCRIPTION_LENGTH),
    incident.resolved === null || incident.mitigated === null ? '' : INCIDENT_CARD.mitigation(incident),
    instances ?? '',
  ].flatMap((line) => (line === '' ? [] : [text(line)]));
}

/** Builds the resolution summary, if there is one, and the footer: the IDs, severity, opening time and lead. */
function footerBlocks({ incident, run, now }: IncidentView): readonly Block[] {
  const { opened, summary, state } = incident;
  return [
    ...(summary === null || state !== 'resolved' ? [] : [text(INCIDENT_CARD.resolution(summary))]),
    note(INCIDENT_CARD.footnote(incident, run?.id ?? null, clockTime(opened.at, now))),
  ];
}

/**
 * Builds the reply to a user who changed an incident. `location` points to the incident card if it is in another
 * channel. `run` is the cluster's active run, which comes before any other next step.
 */
export function incidentAnswer(reply: string, incident: Incident, location: readonly Part[], run: Run | null): Message {
  const where = location.length === 0 ? [] : [text(...location)];
  return message(reply, getTone(incident), [
    text(reply),
    ...where,
    nextCommand(
      ...(run === null || incident.state === 'resolved'
        ? commandsAfterIncident(incident)
        : [`runs ${run.id}`, `timeline ${incident.id}`]),
    ),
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
        toDisplayName(each.lead ?? ''),
        each.title,
      ]),
    ),
    nextCommand(`timeline ${newest.id}`),
  ]);
}

/** A mitigated incident is not green while instances are still down. */
function getCardTone({ incident, impact }: IncidentView): Tone {
  return incident.state === 'mitigated' && (impact?.down.count ?? 0) > 0 ? 'warning' : getTone(incident);
}

function getTone({ state, severity }: Incident): Tone {
  if (state === 'resolved' || state === 'mitigated') return 'good';
  return severity === 'minor' ? 'warning' : 'danger';
}

function commandsAfterIncident({ state, id, cluster }: Incident): readonly string[] {
  switch (state) {
    case 'open':
      return [`incident ack ${id}`, `status ${cluster}`];
    case 'acknowledged':
      return [`status ${cluster}`, `timeline ${id}`];
    case 'mitigated':
      return [`incident resolve ${id}`, `timeline ${id}`];
    case 'resolved':
      return [`timeline ${id}`, `status ${cluster}`];
    default:
      return assertNever(state);
  }
}
