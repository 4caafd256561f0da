/** The incident card, the reply to an incident command, the incident list, and their JSON data. */
import { declaresDead } from '../../domain/common/operation-names.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import { type InstanceImpact, NO_IMPACT } from '../../domain/cluster/impact.ts';
import { formatImpact, formatPastImpact } from '../../messages/impact.ts';
import type { IncidentData, IncidentsData } from '../../json/data.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { type IncidentRecord, listOpenProblems } from '../../domain/incident/incident-record.ts';
import type { OpenProblem } from '../../domain/problems/record.ts';
import { listProblemRows, sortByHarm } from '../../domain/incident/problem-rows.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { hasUserTitle, type Incident, type Attribution } from '../../domain/incident/incident.ts';
import { isPending, type Run } from '../../domain/run/run.ts';
import { joinSentences, toSentence, truncateSentences } from '../../text/grammar.ts';
import { heading, message, nextCommand, note, table, text, type Part } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime, isoTime } from '../../text/time.ts';
import type { Headline } from '../../messages/cards/headline.ts';
import { listProblemLines, omitNamedInstances, type ProblemText } from '../../messages/cards/problem-lines.ts';
import { type AffectedInstance, toProblemKey } from '../../domain/observation/known-problems.ts';
import { FLAPPING_STARTS } from '../../domain/watch/notice-lifecycle.ts';
import { approvalCardBlocks, getPlanTone, type PlanView } from './plan.ts';
import { formatRunHeadline } from '../../messages/cards/run.ts';
import { nowBlock } from './remediation.ts';
import { progressBlocks, getRunTone } from './run.ts';
import { formatIncidentsTitle, formatRelatedRun, INCIDENT_CARD } from '../../messages/cards/incident.ts';
import { SHARED_OUTAGE } from '../../messages/shared-outage.ts';
import { formatLaterSteps, formatStepWithButton, type StepButton } from '../../messages/remediation-steps.ts';
import { MINUTE_MS } from '../../domain/time/units.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { SharedOutage } from '../../domain/watch/shared-outage.ts';

export function incidentData(incident: Incident): IncidentData {
  return { kind: 'incident', ...incidentFields(incident) };
}

export function incidentsData(incidents: readonly Incident[]): IncidentsData {
  return { kind: 'incidents', incidents: incidents.map(incidentFields) };
}

function incidentFields(incident: Incident): Omit<IncidentData, 'kind'> {
  const { id, cluster, title, severity, state, lead, origin, reopens, summary, writeUp, runs } = incident;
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
    cause: writeUp?.cause || null,
    followUps: writeUp?.followUps ?? [],
    reportSavedAt: toIsoTime(writeUp?.saved ?? null),
    reportSavedBy: writeUp?.saved?.by ?? null,
    runs,
  };
}

function toIsoTime(event: Attribution | null): string | null {
  return event === null ? null : isoTime(event.at);
}

interface NextSteps {
  readonly title: string;
  readonly later?: readonly string[] | undefined;
  readonly button?: StepButton | undefined;
}

export interface IncidentView {
  readonly incident: Incident;
  /** The cluster's headline at the last probe. Absent if that probe is outdated, or found no problem. */
  readonly headline?: Headline | undefined;
  /** The open problems at the last probe, worst first. Empty if that probe is outdated. */
  readonly problems: readonly OpenProblem[];
  /** The titles of the steps that `status` would show. */
  readonly next?: NextSteps | undefined;
  readonly latestNote?: TimelineEntry | undefined;
  /** The run during or shortly after which the incident opened, and the instances that it may have moved. */
  readonly related?: { readonly run: Run; readonly affected: readonly AffectedInstance[] } | undefined;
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
export function incidentMessage(view: IncidentView): Message {
  const { incident, run, actions } = view;
  if (view.shared !== undefined && run === null) return sharedOutageMessage(view, view.shared);
  const title = `${incident.cluster}: ${formatIncidentHeadline(view)}`;
  return message(
    title,
    getCardTone(view),
    [
      heading(title),
      ...descriptionBlocks(view),
      ...handoverBlocks(view),
      ...(run === null || isPending(run) ? [] : progressBlocks(run, view.now, MAX_EXPLANATION_LINES)),
      ...(view.plan === null ? [] : approvalCardBlocks(view.plan)),
      ...nowBlocks(view),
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
    nowBlock(`${SHARED_OUTAGE.step(outage)}.`),
    ...footerBlocks(view),
  ];
  return message(title, getTone(view.incident), blocks, view.actions);
}

/** The note stays beside a plan, because it may warn against it. */
function handoverBlocks({ incident, run, related, latestNote }: IncidentView): readonly Block[] {
  if (incident.state === 'resolved') return [];
  return [
    ...(related === undefined || run !== null ? [] : [text(formatRelatedRun(related.run, incident, related.affected))]),
    ...(latestNote === undefined ? [] : [text(INCIDENT_CARD.note(latestNote))]),
  ];
}

/** A card that shows a run has that run's line instead. */
function nowBlocks(view: IncidentView): readonly Block[] {
  const { incident, run, next } = view;
  if (run !== null || incident.state === 'resolved') return [];
  const advice =
    next === undefined
      ? formatIdleAdvice(view)
      : joinSentences(`${formatStepWithButton(next.title, next.button)}.`, formatLaterSteps(next.later ?? []));
  return [nowBlock(advice)];
}

function formatIdleAdvice({ incident, owned, problems, impact }: IncidentView): string {
  if (owned.isLeftToUsers || owned.problems.length === 0) return INCIDENT_CARD.resolveYourself();
  const isAffected = impact === null || impact.down.count + impact.unknown.count > 0;
  if (!hasNoProblemLeft(owned) || problems.length > 0 || isAffected) return INCIDENT_CARD.checkStatus();
  if (countOccurrences(owned) >= FLAPPING_STARTS) return INCIDENT_CARD.flapping();
  // The cluster of any other incident may not be monitored.
  return incident.origin === 'watch' ? INCIDENT_CARD.awaitConfirmation() : INCIDENT_CARD.resolveRecovered();
}

/** Returns how often the most frequent of the incident's problems has occurred. */
function countOccurrences({ problems }: IncidentRecord): number {
  return groupBy(problems, toProblemKey).reduce((most, { length }) => Math.max(most, length), 0);
}

function formatIncidentHeadline(view: IncidentView): string {
  const { incident, run, owned, problems } = view;
  // Without its plan, a request is left to the run's own card, which has the same headline.
  if (run !== null && (view.plan !== null || !isPending(run))) return formatRunHeadline(run);
  if (incident.state === 'resolved') return INCIDENT_CARD.resolved(incident);
  // A user can mark an incident as mitigated while its alert still fires.
  const isPremature = incident.mitigated?.by !== 'lockstep' && problems.some(({ isAlert }) => isAlert);
  if (incident.state === 'mitigated' && !isPremature) return INCIDENT_CARD.mitigated(incident);
  const headline = selectHeadline(view);
  if (hasUserTitle(incident) && headline?.isApiDown !== true)
    return truncateSentences(incident.title, MAX_HEADLINE_LENGTH);
  // A user who has reopened the incident on a healthy cluster does not think that the problem is gone.
  const isEnding = hasNoProblemLeft(owned) && !owned.isLeftToUsers;
  if (isEnding && !problems.some(({ isAlert }) => isAlert)) return INCIDENT_CARD.ending();
  return headline?.text ?? truncateSentences(incident.title, MAX_HEADLINE_LENGTH);
}

function hasNoProblemLeft(owned: IncidentRecord): boolean {
  return owned.problems.length > 0 && listOpenProblems(owned).length === 0;
}

/** The cluster's headline can be about an outage that a user has dismissed, which is not this incident's. */
function selectHeadline({ headline, owned, problems: [worst] }: IncidentView): Headline | undefined {
  if (headline?.isApiDown === true) return headline;
  if (worst === undefined) return undefined;
  const isOwn = headline !== undefined && Object.keys(owned.dismissed).length === 0 && worst.lastSeenAt === null;
  return isOwn ? headline : { text: formatProblem(worst).title, isApiDown: false };
}

/** Maximum length of the incident title in the headline, in characters. A longer title is repeated in the body. */
const MAX_HEADLINE_LENGTH = 90;
/** Maximum length of the incident title in the body, in characters: about four lines on a phone. */
const MAX_TITLE_LENGTH = 170;
/** Maximum lines of a run's explanation on the incident card. The run's own card in the thread shows more. */
const MAX_EXPLANATION_LINES = 3;

/**
 * Lists the open problems and the affected instances, and omits what the heading says. Once a run has started, the
 * cluster's headline stands for the problems, to make room for the run's progress.
 */
function descriptionBlocks(view: IncidentView): readonly Block[] {
  const { incident, run, owned } = view;
  // A plan has its own line for the instances that still run.
  const impact = view.plan === null ? view.impact : view.impact && { ...view.impact, unmanaged: NO_IMPACT.unmanaged };
  const shown = formatIncidentHeadline(view);
  const hasStarted = run !== null && !isPending(run);
  const listed = hasStarted ? view.problems.filter(({ title }) => title === view.headline?.text) : view.problems;
  const lines = hasStarted ? listOutageLine(view) : listCurrentLines(view, shown);
  const isTitleNeeded =
    shown !== incident.title && (hasUserTitle(incident) || (run === null && view.problems.length === 0));
  const instances =
    incident.state === 'resolved'
      ? formatPastImpact(owned, view.runs)
      : impact && formatImpact(omitNamedInstances(impact, listed));
  const titles = hasUserTitle(incident) ? [incident.title] : listPastProblems(view);
  return [
    ...(isTitleNeeded ? titles.map((title) => truncateSentences(title, MAX_TITLE_LENGTH)) : []),
    ...lines,
    ...(wasMitigatedEarlier(incident) ? [INCIDENT_CARD.mitigation(incident)] : []),
    ...(instances === null ? [] : [instances]),
  ].map((line) => text(line));
}

function wasMitigatedEarlier({ mitigated, resolved }: Incident): boolean {
  return resolved !== null && mitigated !== null && resolved.at - mitigated.at >= MINUTE_MS;
}

const MAX_PAST_PROBLEMS = 3;

function listPastProblems({ incident, owned, now }: IncidentView): readonly string[] {
  const rows = listProblemRows(owned, [], now);
  const titles = [...new Set([incident.title, ...sortByHarm(rows, 1, now).map(({ title }) => title)])].slice(
    0,
    MAX_PAST_PROBLEMS,
  );
  // A quorum that was lost only on the way into these problems, as during a downgrade, adds nothing.
  const onset = rows[0]?.from ?? 0;
  const isQuorumOmitted =
    owned.problems.some(({ kind, end }) => kind === 'quorum-lost' && (end?.lastSeenAt ?? now) >= onset) &&
    rows.every(({ kind }) => kind !== 'quorum-lost');
  return [...INCIDENT_CARD.pastProblems(titles), ...(isQuorumOmitted ? [INCIDENT_CARD.lostQuorum()] : [])];
}

/** A run whose verification has failed names the fault itself. */
function listOutageLine(view: IncidentView): readonly string[] {
  const isOut = view.problems.some(({ isAlert, lastSeenAt }) => isAlert && lastSeenAt === null);
  const headline = isOut ? selectHeadline(view) : undefined;
  const isNamed = view.run?.explanation?.some((one) => one.code === 'not-in-step' && one.title === headline?.text);
  return headline === undefined || isNamed === true ? [] : [toSentence(headline.text)];
}

function listCurrentLines(view: IncidentView, shown: string): readonly string[] {
  const { problems, plan } = view;
  const headline = selectHeadline(view);
  // A plan that gives members up is long, and leaves room only for the worst problem.
  const listed = plan !== null && declaresDead(plan.plan.strategy) ? problems.slice(0, 1) : problems;
  // An approver needs to know what is wrong, and `explain` has the figures.
  const texts = listed.map(formatProblem).map((problem) => (plan === null ? problem : { title: problem.title }));
  if (headline?.text === shown) return listProblemLines(headline, texts);
  const lines = listProblemLines({ text: shown }, texts);
  return headline?.isApiDown === true ? [toSentence(headline.text), ...lines] : lines;
}

function formatProblem({ title, details, lastSeenAt }: OpenProblem): ProblemText {
  return lastSeenAt === null ? { title, details } : { title: INCIDENT_CARD.unverified(title) };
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

export interface IncidentList {
  readonly incidents: readonly Incident[];
  readonly hasOlder: boolean;
}

export function incidentsMessage(
  { incidents, hasOlder }: IncidentList,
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
        clockTime(each.opened.at),
        toDisplayName(each.lead ?? ''),
        each.title,
      ]),
    ),
    ...(hasOlder ? [text(INCIDENT_CARD.olderOmitted())] : []),
    nextCommand(`timeline ${newest.id}`),
  ]);
}

/** The card has the color of its worst problem, except while it shows the progress of a run. */
function getCardTone({ incident, run, plan, problems, impact, owned }: IncidentView): Tone {
  if (run !== null && !isPending(run)) return getRunTone(run);
  if (problems.some(({ isAlert }) => isAlert)) return 'danger';
  if (run !== null) return plan === null ? getRunTone(run) : getPlanTone(plan);
  const isAffected = problems.length > 0 || (impact !== null && impact.down.count + impact.unknown.count > 0);
  if (incident.state === 'mitigated') return isAffected ? 'warning' : 'good';
  return incident.state !== 'resolved' && hasNoProblemLeft(owned) ? 'warning' : getTone(incident);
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
