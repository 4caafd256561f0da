/** The incident card, the reply to an incident command, the incident list, and their JSON data. */
import { declaresDead } from '../../domain/common/operation-names.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import type { InstanceImpact } from '../../domain/cluster/impact.ts';
import { formatImpact, formatPastImpact } from '../../messages/impact.ts';
import type { IncidentData, IncidentsData } from '../../json/data.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { IncidentRecord } from '../../domain/incident/incident-record.ts';
import type { OpenProblem } from '../../domain/problems/record.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { hasUserTitle, type Incident, type Attribution } from '../../domain/incident/incident.ts';
import { isPending, type Run } from '../../domain/run/run.ts';
import { truncateSentences, truncateTitle } from '../../text/grammar.ts';
import { heading, message, nextCommand, note, table, text, type Part, strong } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime } from '../../messages/cards/values.ts';
import { isoTime, shortTime } from '../../text/time.ts';
import { formatOutageHeadline, isOffline } from '../../messages/cards/headline.ts';
import type { MemberStateEntry } from '../../domain/diagnosis/member-states.ts';
import { approvalCardBlocks, getPlanTone, type PlanView } from './plan.ts';
import { formatRunHeadline } from '../../messages/cards/run.ts';
import { progressBlocks, getRunTone } from './run.ts';
import { formatIncidentsTitle, INCIDENT_CARD } from '../../messages/cards/incident.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { SHARED_OUTAGE } from '../../messages/shared-outage.ts';
import { REMEDIATION_CARD } from '../../messages/remediation-steps.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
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
  /** The open problems at the last probe, worst first. Empty if that probe is outdated. */
  readonly problems: readonly OpenProblem[];
  /** The title of the step that `status` would show. */
  readonly nextStep?: string | undefined;
  readonly latestNote?: TimelineEntry | undefined;
  /** The run that ended shortly before the incident opened. */
  readonly precededBy?: Run | undefined;
  /** Set while the incident stands for several clusters. */
  readonly shared?: SharedOutage | undefined;
  /** The affected instances at the last probe, or null if that is outdated. */
  readonly impact: InstanceImpact | null;
  readonly owned: IncidentRecord;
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
    getCardTone(view),
    [
      heading(title),
      ...descriptionBlocks(view, headline, pkg),
      ...handoverBlocks(view),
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

/** The note stays beside a plan, because it may warn against it. */
function handoverBlocks({ incident, run, precededBy, latestNote }: IncidentView): readonly Block[] {
  if (incident.state === 'resolved') return [];
  return [
    ...(precededBy === undefined || run !== null ? [] : [text(INCIDENT_CARD.precededBy(precededBy, incident))]),
    ...(latestNote === undefined ? [] : [text(INCIDENT_CARD.note(latestNote))]),
  ];
}

function stepBlock(title: string): Block {
  return text(strong(REMEDIATION_CARD.now()), `${title}.`);
}

function formatIncidentHeadline(view: IncidentView, pkg: Packaging): string {
  const { incident, run } = view;
  if (run !== null) return formatRunHeadline(run);
  if (incident.state === 'resolved') return INCIDENT_CARD.resolved(incident);
  // A user can mark an incident as mitigated while its alert still fires.
  const isPremature = incident.mitigated?.by !== 'lockstep' && view.problems.some(({ isAlert }) => isAlert);
  if (incident.state === 'mitigated' && !isPremature) return INCIDENT_CARD.mitigated(incident);
  const problem = hasUserTitle(incident) ? incident.title : (view.problems[0]?.title ?? incident.title);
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

/** The other problems are counted. */
const MAX_PROBLEMS = 4;
const MAX_PROBLEM_LENGTH = 90;

/**
 * Lists the open problems, the one that the incident began with if that differs, and the affected instances. It omits
 * what the headline says. Once a run has started, the problems make room for its progress.
 */
function descriptionBlocks(view: IncidentView, headline: string, pkg: Packaging): readonly Block[] {
  const { incident, run, problems, impact, owned } = view;
  const openedFor = hasUserTitle(incident) ? incident.title : (view.openedFor ?? incident.title);
  const hasStarted = run !== null && !isPending(run);
  // A plan that gives members up is long, and its worst problem says more than the members' states.
  const isLongPlan = view.plan !== null && problems.length > 0 && declaresDead(view.plan.plan.strategy);
  const outage = isLongPlan ? null : formatOutage(view, pkg);
  const listed = hasStarted
    ? []
    : listProblemLines(isLongPlan ? problems.slice(0, 1) : problems).filter((line) => !headline.includes(line));
  const current = [...(outage === null || headline.includes(outage) ? [] : [outage]), ...listed];
  const isTitleShown =
    run !== null || problems.some(({ title }) => title === openedFor) || headline.includes(openedFor);
  const instances = incident.state === 'resolved' ? formatPastImpact(owned, view.runs) : impact && formatImpact(impact);
  return [
    ...(listed.length > 1
      ? fitProblems(listed)
      : [truncateSentences(current.map(endSentence).join(' '), MAX_DESCRIPTION_LENGTH)]),
    isTitleShown
      ? ''
      : truncateSentences(incident.isRetitled ? openedFor : INCIDENT_CARD.openedFor(openedFor), MAX_DESCRIPTION_LENGTH),
    incident.resolved === null || incident.mitigated === null ? '' : INCIDENT_CARD.mitigation(incident),
    instances ?? '',
  ].flatMap((line) => (line === '' ? [] : [text(line)]));
}

function listProblemLines(problems: readonly OpenProblem[]): readonly string[] {
  return groupBy(problems, ({ title }) => title).map((group) => {
    const title = group[0]?.title ?? '';
    return group.every(({ lastSeenAt }) => lastSeenAt !== null) ? INCIDENT_CARD.unverified(title) : title;
  });
}

function fitProblems(lines: readonly string[]): readonly string[] {
  const shown = lines.length > MAX_PROBLEMS ? lines.slice(0, MAX_PROBLEMS - 1) : lines;
  const more = shown.length < lines.length ? [INCIDENT_CARD.moreProblems(lines.length - shown.length)] : [];
  return [...shown.map((line) => truncateTitle(line, MAX_PROBLEM_LENGTH)), ...more].map((line) => `• ${line}`);
}

function endSentence(line: string): string {
  return `${line.replace(/\.$/, '')}.`;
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

/** The card has the color of its worst problem, except while it shows the progress of a run. */
function getCardTone({ incident, run, plan, problems, impact }: IncidentView): Tone {
  if (run !== null && !isPending(run)) return getRunTone(run);
  if (problems.some(({ isAlert }) => isAlert)) return 'danger';
  if (run !== null) return plan === null ? getRunTone(run) : getPlanTone(plan);
  const isAffected = problems.length > 0 || (impact !== null && impact.down.count + impact.unknown.count > 0);
  return incident.state === 'mitigated' && isAffected ? 'warning' : getTone(incident);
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
