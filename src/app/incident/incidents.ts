/**
 * Opens, changes, annotates and lists incidents on behalf of users. Each change is one store transaction. The outbox
 * updates the incident card, and the user gets a short private reply.
 */
import type { Part } from '../../chat/build.ts';
import { incidentAnswer, incidentData } from '../../chat/views/incident.ts';
import { requireIncidentId, type ClusterName } from '../../domain/common/ids.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { formatPerson, toPrincipal } from '../../domain/common/person.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { lxdCommand } from '../../domain/common/rich-text.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { INCIDENT_TRANSITIONS, type IncidentChange } from '../../domain/incident/incident-machine.ts';
import {
  isMoreSevere,
  REOPEN_GRACE_MS,
  type Incident,
  type IncidentOrigin,
  type IncidentSeverity,
  isResolvedAutomatically,
} from '../../domain/incident/incident.ts';
import type { IncidentCause } from '../../domain/incident/lead-up.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import {
  formatAlsoChanged,
  formatIncidentChanged,
  formatIncidentOpened,
  formatIncidentState,
  formatInvalidIncidentTransition,
  formatNoteNotAddedTitle,
  formatOtherIncidentOpen,
  formatSeverityAfterOpen,
  formatSeverityChanged,
} from '../../messages/answers/incidents.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { formatFindingName } from '../../advice/finding-advice.ts';
import { formatDefaultIncidentTitle, formatRecoveryIncidentTitle } from '../../messages/incidents/lifecycle.ts';
import type { Address } from '../../ports/chat.ts';
import type { IncidentChangeResult, OpenIncidentRequest, Writing } from '../../ports/store.ts';
import { limitReplies } from '../context/audience.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { replyWithProblem, refuse } from '../context/error-replies.ts';
import { findRoleRefusal } from '../context/role-checks.ts';
import { listCardAddresses } from '../routing/card-addresses.ts';
import { findCardLink } from '../routing/card-link.ts';
import {
  isRecurrence,
  listUndismissed,
  takeProblems,
  warrantsIncident,
} from '../../domain/incident/incident-record.ts';
import { findLatestNote, saveLeadAccount } from './handover.ts';
import { type Note, storeNote } from './notes.ts';
import { INCIDENT_CARD } from '../../messages/cards/incident.ts';
import { changeFollowers } from './shared-card.ts';
import { findLastResolved, loadIncidentRecord, updateIncidentRecord } from '../problems/stored-incident-record.ts';
import { probeAndPostIncidentLog } from './incident-log.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { inspectCluster } from '../status/inspect-cluster.ts';
import { joinSentences, truncateTitle } from '../../text/grammar.ts';
import { listProblemTitles, type OpenProblem } from '../../domain/problems/record.ts';
import { formatRemaining } from '../../messages/incidents/endings.ts';
import { listCauseFindings } from '../../domain/problems/symptoms.ts';
import { REPORT_POLICY } from '../status/probe-cluster.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { findLastEdit } from '../../domain/incident/write-up.ts';
import { REPORT_FORM } from '../../messages/answers/report-form.ts';
import { MAX_FIELD_LENGTHS } from '../../domain/incident/write-up-text.ts';

export const MAX_TITLE_LENGTH = MAX_FIELD_LENGTHS.title;

export interface IncidentDetails {
  readonly title: string;
  readonly severity: IncidentSeverity;
  readonly origin: IncidentOrigin;
  /** The findings that caused the incident. Absent if a user opened it manually. */
  readonly because?: IncidentCause;
  /** None of its problems was part of the last incident, which therefore stays resolved. */
  readonly isUnrelated?: boolean;
  /** Routine work joins the incident, and adds no problem to it. */
  readonly isRoutine?: boolean;
}

export function isUnrelatedToLastIncident(
  store: AppDeps['store'],
  cluster: ClusterName,
  problems: readonly OpenProblem[],
): boolean {
  const last = findLastResolved(store, cluster);
  return last === undefined || !isRecurrence(loadIncidentRecord(store, last), problems);
}

/** Builds the store request that opens an incident on behalf of the user, or joins the cluster's open one. */
export function buildOpenIncidentRequest(
  ctx: CommandContext,
  cluster: ClusterConfig,
  details: IncidentDetails,
): OpenIncidentRequest {
  return buildIncidentRequest(ctx.deps, cluster, details, formatPerson(ctx.person), listCardAddresses(ctx, cluster));
}

/** The incident gets a card at each address, and the first one is its place. */
export function buildIncidentRequest(
  deps: Pick<AppDeps, 'ids' | 'clock'>,
  cluster: ClusterConfig,
  { title, severity, origin, because, isUnrelated = false }: IncidentDetails,
  by: string,
  [first, ...others]: readonly [Address, ...Address[]],
): OpenIncidentRequest {
  const { platform, channel, thread } = first;
  return {
    incident: {
      id: requireIncidentId(deps.ids.incidentId()),
      cluster: cluster.name,
      title: truncateTitle(title, MAX_TITLE_LENGTH),
      severity,
      origin,
      place: { platform, channel, thread },
      opened: { at: deps.clock.nowMs(), by },
    },
    graceMs: isUnrelated ? null : REOPEN_GRACE_MS,
    ...(because === undefined ? {} : { because }),
    card: { id: deps.ids.messageId(), address: { ...first, user: null } },
    mirrors: others.map((location) => ({ id: deps.ids.messageId(), address: location })),
  };
}

interface Opening {
  readonly title: string | null;
  readonly severity: IncidentSeverity | null;
}

/** The changed incident, and what to tell the user. */
interface Reply {
  readonly incident: Incident;
  readonly summary: string;
}

/**
 * Opens a new incident unless the cluster has an unresolved one. The requested severity can raise that of the
 * unresolved one, but does not lower it, because the user may not know about that incident.
 */
export async function openIncident(ctx: CommandContext, cluster: ClusterConfig, request: Opening): Promise<void> {
  const refusal = findRoleRefusal(ctx.person, 'operate', cluster);
  if (refusal !== null) return refuse(ctx, formatRefusedActionTitle('open-incident', cluster.name), refusal);
  const { incident, summary } = await ctx.deps.store.transaction((tx) =>
    storeOpening({ ...ctx, tx }, cluster, request),
  );
  ctx.deps.outbox.kick();
  const location = await findCardLink(ctx, { kind: 'incident', incident: incident.id });
  await replyWithIncident(ctx, summary, incident, location ?? []);
  await probeAndPostIncidentLog(ctx, cluster);
}

function storeOpening(ctx: Writing<CommandContext>, cluster: ClusterConfig, { title, severity }: Opening): Reply {
  const details = {
    title: title ?? formatDefaultIncidentTitle(cluster.name),
    severity: severity ?? 'major',
    origin: 'person',
    isUnrelated: true,
  } as const;
  const opened = ctx.tx.openIncident(buildOpenIncidentRequest(ctx, cluster, details));
  if (opened.kind !== 'opened') takeOutages(ctx, opened.incident, opened.kind);
  // A long title is truncated, and an open incident keeps its own, so a note has the text.
  if (title !== null && (opened.kind === 'joined' || title.length > MAX_TITLE_LENGTH)) {
    const about = { cluster: cluster.name, run: null, incident: opened.incident.id };
    storeNote(ctx, about, { text: title, agoMs: null, corrected: null });
  }
  const wanted = details.severity;
  const applies = isMoreSevere(wanted, opened.incident.severity);
  const differs = applies || (severity !== null && severity !== opened.incident.severity);
  const incident = applies ? storeSeverity(ctx, opened.incident, wanted, null) : opened.incident;
  const summary = formatIncidentOpened(opened.kind, incident);
  return { incident, summary: differs ? `${summary} ${formatSeverityAfterOpen(incident, wanted)}` : summary };
}

/** A new incident takes the outages at its first probe. One that is reopened without any is left to users. */
function takeOutages({ deps, tx }: Writing<CommandContext>, incident: Incident, how: 'joined' | 'reopened'): void {
  updateIncidentRecord({ ...deps, tx }, incident, (owned, record) => {
    const outages = how === 'joined' ? listUndismissed(owned, record) : record.problems.filter(warrantsIncident);
    const isLeftToUsers = owned.isLeftToUsers || (how === 'reopened' && outages.length === 0);
    return { ...takeProblems(owned, record, outages), isLeftToUsers };
  });
}

export async function changeSeverity(
  ctx: CommandContext,
  incident: Incident,
  severity: IncidentSeverity,
  why: string | null,
): Promise<void> {
  const title = formatRefusedActionTitle('change', incident.id);
  const refusal = findRoleRefusal(ctx.person, 'operate', requireCluster(ctx.deps, incident.cluster));
  if (refusal !== null) return refuse(ctx, title, refusal);
  if (severity === incident.severity) {
    const reasons = [
      { code: 'already-decided', text: `Incident ${incident.id} already has severity ${incident.severity}.` },
    ] as const;
    return refuse(ctx, title, { cluster: incident.cluster, reasons, next: lxdCommand(`timeline ${incident.id}`) });
  }
  const changed = await ctx.deps.store.transaction((tx) => storeSeverity({ ...ctx, tx }, incident, severity, why));
  await replyWithIncident(ctx, formatSeverityChanged(changed, incident.severity), changed);
}

function storeSeverity(
  { deps, tx, person }: Writing<CommandContext>,
  before: Incident,
  severity: IncidentSeverity,
  why: string | null,
): Incident {
  const { id } = before;
  const attribution = { at: deps.clock.nowMs(), by: formatPerson(person) };
  const { incident } = tx.changeIncident({
    incident: id,
    change: { kind: 'severity', severity, why },
    attribution,
  });
  deps.outbox.kick();
  return incident;
}

export async function showIncident(ctx: CommandContext, incident: Incident): Promise<void> {
  const location = await findCardLink(ctx, { kind: 'incident', incident: incident.id });
  const { store } = ctx.deps;
  const titles = incident.state === 'resolved' ? [] : listProblemTitles(loadRecord(store, incident.cluster).record);
  const note = findLatestNote(store, incident);
  const summary = joinSentences(
    `${formatIncidentState(incident).replace(/\.$/, '')}.`,
    titles.length === 0 ? null : formatRemaining(titles),
    note === undefined ? null : INCIDENT_CARD.note(note),
  );
  await replyWithIncident(ctx, summary, incident, location ?? []);
}

/** Every card of the incident shows the lead. */
const MAX_LEAD_LENGTH = 100;

function checkTextLength(change: IncidentChange): Problem | null {
  if (change.kind === 'lead') return checkLength('name of the lead', change.who, MAX_LEAD_LENGTH);
  return change.kind === 'resolve' ? checkLength('summary', change.summary ?? '', MAX_FIELD_LENGTHS.summary) : null;
}

function checkLength(name: string, { length }: string, limit: number): Problem | null {
  if (length <= limit) return null;
  return {
    code: 'bad-argument',
    text: `The ${name} is too long: ${length} characters, and the limit is ${limit}. Nothing was changed.`,
    next: 'Shorten it, and put the rest in a note.',
  };
}

interface ChangeOptions {
  /** It is set only if the change succeeds. */
  readonly severity?: IncidentSeverity | null;
  /** The user has named no incident, and so means all that its card stands for. */
  readonly meansCard: boolean;
}

export async function changeIncident(
  ctx: CommandContext,
  incident: Incident,
  change: IncidentChange,
  options: ChangeOptions,
): Promise<void> {
  const { severity = null } = options;
  const action = change.kind === 'acknowledge' && severity === null ? 'intervene' : 'operate';
  const refusal = findRoleRefusal(ctx.person, action, requireCluster(ctx.deps, incident.cluster));
  if (refusal !== null) return refuse(ctx, formatRefusedActionTitle('change', incident.id), refusal);
  const tooLong = checkTextLength(change);
  if (tooLong !== null) return replyWithProblem(ctx, tooLong);
  const isEnding = (change.kind === 'resolve' || change.kind === 'mitigate') && incident.state !== 'resolved';
  const remaining = isEnding ? await findRemaining(ctx, incident) : null;
  const stored = await ctx.deps.store.transaction((tx) =>
    storeChange({ ...ctx, tx }, incident, change, { ...options, remaining }),
  );
  ctx.deps.outbox.kick();
  if (stored.ok) return replyWithIncident(ctx, stored.value.summary, stored.value.incident);
  const changed = stored.error;
  const now = changed.incident;
  const text =
    changed.kind === 'held'
      ? formatOtherIncidentOpen(now.cluster, changed.holder.id)
      : formatInvalidIncidentTransition(now);
  await refuse(ctx, formatRefusedActionTitle('change', now.id), {
    cluster: now.cluster,
    reasons: [{ code: 'already-decided', text }],
    next: lxdCommand(`timeline ${changed.kind === 'held' ? changed.holder.id : now.id}`),
  });
}

function storeChange(
  ctx: Writing<CommandContext>,
  incident: Incident,
  change: IncidentChange,
  { severity = null, meansCard, remaining }: ChangeOptions & { readonly remaining: string | null },
): Result<Reply, IncidentChangeResult> {
  const effective = adaptToResolution(ctx, incident, change);
  const replaced = describeReplacedSummary(ctx, incident, change);
  const isShared = meansCard && INCIDENT_TRANSITIONS[change.kind].includes(incident.state);
  const others = isShared ? changeFollowers(ctx, incident, change) : [];
  const changed = ctx.tx.changeIncident({
    incident: incident.id,
    change: { ...effective, ...(remaining !== null && { remaining }) },
    attribution: { at: ctx.deps.clock.nowMs(), by: formatPerson(ctx.person) },
  });
  if (changed.kind !== 'changed') return err(changed);
  if (change.kind === 'reopen') takeOutages(ctx, changed.incident, 'reopened');
  const hasNewLead = change.kind === 'lead' || changed.incident.lead !== incident.lead;
  const remark = hasNewLead ? recordLead(ctx, changed.incident) : null;
  const summary = joinSentences(
    formatIncidentChanged(incident, effective.kind),
    formatAlsoChanged(others),
    replaced,
    remaining,
    remark,
  );
  return ok(applySeverity(ctx, { incident: changed.incident, summary }, severity));
}

/** Returns a remark if the lead cannot be mentioned, because the command named no account. */
function recordLead({ tx, person, mentioned = [] }: Writing<CommandContext>, incident: Incident): string | null {
  const [other = null] = mentioned.length === 1 ? mentioned : [];
  const principal = incident.lead === formatPerson(person) ? toPrincipal(person) : other;
  saveLeadAccount(tx, incident, principal);
  return principal === null && person.platform !== 'console'
    ? 'Alerts mention the lead only if you name them with an @-mention.'
    : null;
}

function describeReplacedSummary({ deps }: CommandContext, { id }: Incident, change: IncidentChange): string | null {
  if (change.kind !== 'resolve' || change.summary === null) return null;
  const entry = findLastEdit(deps.store.listTimeline({ incident: id }), 'summary');
  return entry === undefined ? null : REPORT_FORM.replaced('summary', entry);
}

/** Monitoring often resolves an incident before the person who fixed it can say how. An edited report takes a summary too. */
function adaptToResolution({ deps }: CommandContext, { id }: Incident, change: IncidentChange): IncidentChange {
  if (change.kind !== 'resolve' || change.summary === null) return change;
  const current = deps.store.findIncident(id);
  const takesSummary =
    current?.state === 'resolved' && (isResolvedAutomatically(current) || current.writeUp !== undefined);
  return takesSummary ? { kind: 'summarize', summary: change.summary } : change;
}

/** Probes once, so that a problem which has been repaired is news if it returns. Returns a sentence about the others. */
async function findRemaining(ctx: CommandContext, { cluster }: Incident): Promise<string | null> {
  const config = requireCluster(ctx.deps, cluster);
  // The first word of a summary can select the incident of another channel.
  const inspection = await inspectCluster(limitReplies(ctx, [config]), config, { ...REPORT_POLICY, maxAttempts: 1 });
  await inspection.closeProgress();
  const titles = listProblemTitles(loadRecord(ctx.deps.store, cluster).record);
  return titles.length === 0 ? null : formatRemaining(titles);
}

function applySeverity(ctx: Writing<CommandContext>, reply: Reply, severity: IncidentSeverity | null): Reply {
  const before = reply.incident.severity;
  if (severity === null || severity === before) return reply;
  const incident = storeSeverity(ctx, reply.incident, severity, null);
  return { incident, summary: `${reply.summary} ${formatSeverityChanged(incident, before)}` };
}

export async function addIncidentNote(
  ctx: CommandContext,
  incident: Incident,
  note: Note,
  severity: IncidentSeverity | null = null,
): Promise<void> {
  const role = severity === null ? 'intervene' : 'operate';
  const refusal = findRoleRefusal(ctx.person, role, requireCluster(ctx.deps, incident.cluster));
  if (refusal !== null) return refuse(ctx, formatNoteNotAddedTitle(), refusal);
  const reply = await ctx.deps.store.transaction((tx) => {
    const summary = storeNote({ ...ctx, tx }, { cluster: incident.cluster, run: null, incident: incident.id }, note);
    return applySeverity({ ...ctx, tx }, { incident, summary }, severity);
  });
  await replyWithIncident(ctx, reply.summary, reply.incident);
}

async function replyWithIncident(
  ctx: CommandContext,
  summary: string,
  incident: Incident,
  location: readonly Part[] = [],
): Promise<void> {
  const run = ctx.deps.store.findActiveRun(incident.cluster);
  const message = incidentAnswer(summary, incident, location, run);
  await ctx.replyPrivately({ message, data: incidentData(incident) });
}

/** Derives the incident's title and severity from the most severe finding. */
export function loadIncidentDetails(
  store: AppDeps['store'],
  cluster: ClusterName,
  diagnosis: Diagnosis,
): IncidentDetails {
  const { findings } = diagnosis;
  const [worst] = findings;
  const severity = worst?.severity === 'critical' ? 'critical' : worst?.severity === 'warning' ? 'major' : 'minor';
  const causes = findings.filter((each) => each.severity === worst?.severity && each.severity !== 'info');
  const because = { findings: causes.map(({ kind }) => kind), since: null };
  const { problems } = loadRecord(store, cluster).record;
  const named = listCauseFindings(diagnosis).find((finding) => findings.includes(finding)) ?? worst;
  const own = problems.filter((problem) => causes.some(({ kind }) => kind === problem.kind));
  return {
    title: named === undefined ? formatRecoveryIncidentTitle() : formatFindingName(named, getPackaging(diagnosis)),
    severity,
    origin: 'recover',
    because,
    isUnrelated: isUnrelatedToLastIncident(store, cluster, own),
  };
}
