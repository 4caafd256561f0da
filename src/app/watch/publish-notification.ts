/**
 * Publishes monitoring notifications: opens an incident with its explanation, posts a warning or ends an incident.
 * Everything goes through Lockstep's database and the outbox, and repeating a notification has no effect.
 */
import type { Alert } from '../../domain/watch/assessment.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import { CHATS } from '../../domain/common/person.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { listDownHosts } from '../../domain/diagnosis/health.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import { formatNextCommand } from '../../domain/finding/remediation.ts';
import { findLastCommand, findPerformingCommand } from '../../domain/finding/remediation-step.ts';
import { isMoreSevere, REOPEN_GRACE_MS, type Incident, type IncidentSeverity } from '../../domain/incident/incident.ts';
import type { WatchEvent } from '../../domain/message-params/event-payloads.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { buildOwnEntry, type NewTimelineEntry, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { WatchNotification } from '../../domain/watch/decide.ts';
import { formatEvidence, formatEvidenceSource } from '../../messages/evidence.ts';
import { formatFindingCause, formatPlainFindingTitle } from '../../messages/findings/index.ts';
import { formatBriefStep } from '../../messages/remediation-steps.ts';
import {
  formatAlert,
  formatAlertResolved,
  formatAlertTitle,
  formatBriefAlert,
  formatEarlyWarning,
  formatPartialRecovery,
  formatAlertMitigated,
  formatRelapse,
  formatRepair,
} from '../../messages/watch.ts';
import type { Address } from '../../ports/chat.ts';
import type { Store } from '../../ports/store.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { takeProblems } from '../../domain/incident/incident-record.ts';
import { listProblemRows } from '../../domain/incident/problem-rows.ts';
import type { Run } from '../../domain/run/run.ts';
import { isStoppedForPausedRun } from '../../domain/watch/run-scope.ts';
import type { SharedOutage } from '../../domain/watch/shared-outage.ts';
import { loadIncidentRecord, updateIncidentRecord } from '../problems/stored-incident-record.ts';
import {
  buildIncidentRequest,
  MAX_TITLE_LENGTH,
  type IncidentDetails,
  isUnrelatedToLastIncident,
} from '../incident/incidents.ts';
import { listChannelAddresses } from '../routing/card-addresses.ts';
import { withdrawRepairPlan } from '../run/pending-approvals.ts';
import type { WatchDeps } from './watch-deps.ts';
import { loadPackaging } from '../status/run-history.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { joinSentences, splitSentences, truncateTitle } from '../../text/grammar.ts';
import { dateFinding } from '../problems/record-entries.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { formatUnchecked } from '../../messages/cards/status.ts';
import { nameWarnings, isAcceptable } from '../../domain/problems/acceptance.ts';
import { isNote } from '../../domain/finding/checks.ts';

const ACTOR = 'lockstep';
const MAX_EVIDENCE_LENGTH = 2_000;
const MAX_EVIDENCE_LINES = 6;
/** Number of recent timeline entries to search for a duplicate of a notification. */
const DEDUPE_WINDOW = 200;
/** Number of recent runs to search for those that repaired the cluster. */
const RECENT_RUNS = 10;

type NotificationOfKind<K extends WatchNotification['kind']> = Extract<WatchNotification, { readonly kind: K }>;

export async function publishNotification(
  deps: WatchDeps,
  cluster: ClusterConfig,
  notification: WatchNotification,
): Promise<void> {
  switch (notification.kind) {
    case 'trouble':
      await publishAlert(deps, cluster, notification);
      break;
    case 'warning':
      await showIncident(deps, cluster);
      await publishWarnings(deps, cluster, notification);
      break;
    case 'back':
      await publishReturn(deps, cluster, notification);
      break;
    case 'mitigated':
      await showIncident(deps, cluster);
      await publishMitigation(deps, cluster, notification);
      break;
    case 'over':
      await publishAllClear(deps, cluster, notification);
      break;
    default:
      return assertNever(notification);
  }
  deps.outbox.kick();
}

/** Returns the cluster's channels. Without any, it is the console if there is a webhook or no chat platform. */
export function listNotificationAddresses(
  { chats, webhook }: Pick<WatchDeps, 'chats' | 'webhook'>,
  cluster: ClusterConfig,
): readonly Address[] {
  const addresses = listChannelAddresses(chats, cluster);
  if (addresses.length > 0 || (webhook === undefined && CHATS.some((platform) => chats.has(platform))))
    return addresses;
  return [{ platform: 'console', channel: 'console', user: null, thread: null }];
}

/** Gives the cluster's unresolved incident its cards, if the card of a shared outage has stood for it so far. */
export async function showIncident(deps: WatchDeps, cluster: ClusterConfig): Promise<void> {
  const incident = await findHiddenIncident(deps.store, cluster.name);
  if (incident === null) return;
  const subject = { kind: 'incident', incident: incident.id } as const;
  for (const address of listNotificationAddresses(deps, cluster))
    await deps.store.addCard({ id: deps.ids.messageId(), subject, address, parent: null });
}

export async function findHiddenIncident(store: Store, cluster: ClusterName): Promise<Incident | null> {
  const incident = await store.findOpenIncident(cluster);
  if (incident === null) return null;
  return (await store.listCards({ kind: 'incident', incident: incident.id })).length === 0 ? incident : null;
}

async function publishAlert(
  deps: WatchDeps,
  cluster: ClusterConfig,
  notification: NotificationOfKind<'trouble'>,
): Promise<void> {
  const pkg = await loadPackaging(deps.store, cluster.name);
  const before = await deps.store.findOpenIncident(cluster.name);
  const details: IncidentDetails = {
    title: formatAlertTitle(notification, pkg),
    severity: getIncidentSeverity(notification),
    origin: 'watch',
    because: { findings: notification.alerts.map(({ kind }) => kind), since: notification.badSince },
    isUnrelated: await isUnrelatedToLastIncident(deps.store, cluster.name, notification.problems),
  };
  const { shared } = notification;
  const isFollower = shared !== undefined && shared.lead !== cluster.name;
  if (!isFollower) await showIncident(deps, cluster);
  const joined = notification.isNew ? await openIncident(deps, cluster, details, notification) : before;
  const incident = joined === null ? null : await escalateIncident(deps, joined, details);
  // An incident that opens, reopens or escalates mentions people itself.
  const isUnchanged = incident !== null && incident.state === before?.state && incident.severity === before.severity;
  const interval = { at: notification.badSince, since: notification.lastGood };
  const run = await deps.store.findActiveRun(cluster.name);
  const ownRun = isUnchanged && run?.incident === incident.id ? run : null;
  const implied = notification.alerts.map((alert) => isImplied(alert, notification, ownRun));
  const entries = notification.alerts.map((alert, index): NewTimelineEntry => {
    const { finding } = alert;
    const lead = index === 0 ? notification : { ...notification, isFlapping: false };
    const payload: WatchEvent = {
      ...buildPayload('trouble', alert),
      since: notification.badSince,
      ...(getFindingTraits(alert.kind).watch !== 'urgent' && { brief: formatBriefAlert(alert, lead, pkg) }),
      ...(index === implied.indexOf(false) && notification.isNew && isUnchanged && { mentions: true }),
      ...(implied[index] === true && { isImplied: true }),
    };
    return {
      ...buildEntry(cluster, incident, payload, formatAlert(alert, { ...lead, shared: undefined }, pkg)),
      // During a longer incident, log lines can be from an earlier outage.
      ...(before === null ? dateFinding(finding, interval) : { happenedAt: interval.at }),
      finding: alert.kind,
      members: alert.members,
      evidence: formatEvidenceLines(finding, pkg),
    };
  });
  await publishEntries(deps, cluster, entries);
  if (incident === null) return;
  if (isFollower) return inheritAcknowledgment(deps, incident, shared);
  if (incident.reopens === (before?.reopens ?? 0)) return;
  // The incident's card may have scrolled out of sight, and an edit notifies nobody.
  await publishInChannel(
    deps,
    cluster,
    { code: 'relapse', since: interval.at },
    formatRelapse(incident, details.title),
  );
}

/** The card of a shared outage can be acknowledged before each of its clusters has an incident. */
async function inheritAcknowledgment(
  deps: WatchDeps,
  { id, cluster }: Incident,
  { acknowledged }: SharedOutage,
): Promise<void> {
  if (acknowledged?.clusters.includes(cluster) !== true) return;
  const attribution = { at: deps.clock.nowMs(), by: acknowledged.by };
  await deps.store.changeIncident({ incident: id, change: { kind: 'acknowledge' }, attribution });
}

/** Whether the first alert, or the pause of the incident's run, already says what this alert would. */
function isImplied(alert: Alert, { alerts: [first], isNew }: NotificationOfKind<'trouble'>, run: Run | null): boolean {
  // A pause mentions nobody, so a member that worked before must still call people. None did before a quorum recovery.
  const wasOut = !isNew || run?.strategy === 'recover-quorum';
  if (wasOut && isStoppedForPausedRun(alert.finding, run)) return true;
  if (first === undefined || alert === first) return false;
  const { kind, members, next } = alert;
  // The step of the first alert, such as a lost quorum, is to bring these very hosts back.
  if (kind === 'member-unreachable') return next !== null && next === first.next;
  // A member that is known to be down cannot be read.
  const isUnread = getFindingTraits(kind).inconclusive === true && first.kind === 'daemon-down';
  return isUnread && members.every((member) => first.members.includes(member));
}

/** Posts at the top level, even while the cluster has an incident. */
export async function publishInChannel(
  deps: WatchDeps,
  cluster: ClusterConfig,
  payload: WatchEvent,
  line: string,
): Promise<void> {
  const entry = { ...buildEntry(cluster, null, payload, line), happenedAt: deps.clock.nowMs() };
  for (const added of await appendOnce(deps, [entry])) await postEntry(deps, cluster, added);
}

/** Opens, joins or reopens an incident. Returns null if the cluster has no channel to post it in. */
async function openIncident(
  deps: WatchDeps,
  cluster: ClusterConfig,
  details: IncidentDetails,
  { problems, shared }: NotificationOfKind<'trouble'>,
): Promise<Incident | null> {
  const [primary, ...others] = listNotificationAddresses(deps, cluster);
  if (primary === undefined) {
    deps.log.warn('monitoring detected a problem, but the cluster has no channel for alerts', {
      cluster: cluster.name,
    });
    return null;
  }
  const request = buildIncidentRequest(deps, cluster, details, ACTOR, [primary, ...others]);
  const isGrouped = shared !== undefined && shared.lead !== cluster.name;
  const { kind, incident } = await deps.store.openIncident(
    isGrouped ? { ...request, card: null, mirrors: [] } : request,
  );
  await updateIncidentRecord(deps.store, incident, (owned, record) => ({
    ...takeProblems(owned, record, problems),
    ...(kind === 'opened' && isGrouped && { isGrouped }),
  }));
  return incident;
}

/**
 * Raises the severity of an open incident if a new alert is more severe. The resulting timeline entry mentions the
 * users in the cluster's `notify` setting again.
 */
async function escalateIncident(
  deps: WatchDeps,
  incident: Incident,
  { title, severity }: IncidentDetails,
): Promise<Incident> {
  if (!isMoreSevere(severity, incident.severity)) return incident;
  const change = { kind: 'worsen', severity, why: truncateTitle(title, MAX_TITLE_LENGTH) } as const;
  const moment = { at: deps.clock.nowMs(), by: ACTOR };
  const changed = await deps.store.changeIncident({ incident: incident.id, change, attribution: moment });
  return changed.incident;
}

function getIncidentSeverity({ alerts, anyServes }: NotificationOfKind<'trouble'>): IncidentSeverity {
  if (!anyServes) return 'critical';
  const isHostDown = listDownHosts({ findings: alerts.map(({ finding }) => finding) }).length > 0;
  return isHostDown || alerts.some(({ severity }) => severity === 'critical') ? 'major' : 'minor';
}

async function publishWarnings(
  deps: WatchDeps,
  cluster: ClusterConfig,
  { warnings, since }: NotificationOfKind<'warning'>,
): Promise<void> {
  const pkg = await loadPackaging(deps.store, cluster.name);
  const open = await deps.store.findOpenIncident(cluster.name);
  const now = deps.clock.nowMs();
  const entries = warnings.map((warning): NewTimelineEntry => {
    const code = findLastCommand(warning.next)?.name === 'upgrade' ? 'offer' : 'warning';
    const { severity } = warning.finding;
    const acceptable = warning.conditions.filter(
      (one) => one.level === 'warning' && isAcceptable({ ...one, severity }),
    );
    const payload: WatchEvent = {
      ...(isNote(warning) ? { code } : buildPayload(code, warning)),
      since,
      ...(warning.severity === 'info' ? { isInformational: true } : buildWarningCard(cluster, warning, pkg)),
      ...(acceptable.length > 0 && {
        acceptable: nameWarnings(acceptable)
          .slice(0, 2)
          .map(({ id }) => id),
      }),
    };
    return {
      ...buildEntry(cluster, open, payload, formatEarlyWarning(cluster.name, warning, pkg)),
      happenedAt: now,
      finding: warning.kind,
      members: warning.members,
    };
  });
  await publishEntries(deps, cluster, entries);
}

function buildWarningCard({ name }: ClusterConfig, { finding, next }: Alert, pkg: Packaging): Pick<WatchEvent, 'card'> {
  if (next === null) return {};
  const command = findPerformingCommand(next);
  return {
    card: {
      headline: `${name}: ${formatPlainFindingTitle(finding, pkg)}`,
      cause: splitSentences(formatFindingCause(finding, pkg))[0] ?? '',
      step: formatBriefStep(next, pkg),
      command: command === null ? `explain ${name}` : formatNextCommand(command),
    },
  };
}

async function publishReturn(
  deps: WatchDeps,
  cluster: ClusterConfig,
  { members, titles, goodSince }: NotificationOfKind<'back'>,
): Promise<void> {
  // A member that was removed from the cluster has not returned.
  const online = Object.entries((await loadRecord(deps.store, cluster.name)).members?.states ?? {}).flatMap(
    ([member, state]) => (state === 'serving' && members.includes(member) ? member : []),
  );
  if (online.length + titles.length === 0) return;
  const prefix = (await deps.store.findOpenIncident(cluster.name)) === null ? `${cluster.name}: ` : '';
  const line = `${prefix}${formatPartialRecovery(online, titles)}`;
  const entry = buildEntry(cluster, null, { code: 'over', since: goodSince }, line);
  await publishEntries(deps, cluster, [{ ...entry, happenedAt: goodSince }]);
}

/** The entries go to the thread of the open incident, or else to the channels. */
async function publishEntries(
  deps: WatchDeps,
  cluster: ClusterConfig,
  entries: readonly NewTimelineEntry[],
): Promise<void> {
  for (const entry of await appendOnce(deps, entries)) {
    if (entry.incident === null) await postEntry(deps, cluster, entry);
  }
}

/** Posts the entry as a top-level message in each of the cluster's channels. */
export async function postEntry(deps: WatchDeps, cluster: ClusterConfig, { sequence }: TimelineEntry): Promise<void> {
  const subject = { kind: 'timeline-entry', sequence } as const;
  for (const address of listNotificationAddresses(deps, cluster)) {
    await deps.store.addCard({ id: `watch-t${sequence}-${address.platform}`, subject, address, parent: null });
  }
}

/** An incident that is left to users only gets a note. */
async function publishMitigation(
  deps: WatchDeps,
  cluster: ClusterConfig,
  { impact, goodSince }: NotificationOfKind<'mitigated'>,
): Promise<void> {
  const incident = await deps.store.findOpenIncident(cluster.name);
  if (incident === null) return;
  const why = formatAlertMitigated(impact);
  await appendOnce(deps, [
    { ...buildEntry(cluster, incident, { code: 'over', since: goodSince }, why), happenedAt: goodSince },
  ]);
  if (incident.state === 'mitigated' || (await loadIncidentRecord(deps.store, incident)).isLeftToUsers) return;
  const attribution = { at: deps.clock.nowMs(), by: ACTOR };
  await deps.store.changeIncident({ incident: incident.id, change: { kind: 'mitigate', why }, attribution });
}

/** Resolves the incident. One that is left to users only gets a note. */
async function publishAllClear(
  deps: WatchDeps,
  cluster: ClusterConfig,
  notification: NotificationOfKind<'over'>,
): Promise<void> {
  const incident = await deps.store.findOpenIncident(cluster.name);
  if (incident === null) return;
  const owned = await loadIncidentRecord(deps.store, incident);
  const runs = await deps.store.listRuns({ cluster: cluster.name, limit: RECENT_RUNS });
  const rows = listProblemRows(owned, runs.toReversed(), deps.clock.nowMs());
  const summary = joinSentences(
    formatAlertResolved(notification, formatRepair(rows)),
    ...notification.unchecked.map(formatUnchecked),
  );
  if (!owned.isLeftToUsers) {
    const moment = { at: deps.clock.nowMs(), by: ACTOR };
    await deps.store.changeIncident({
      incident: incident.id,
      change: { kind: 'resolve', summary },
      attribution: moment,
    });
    await withdrawRepairPlan(deps, cluster.name);
    return;
  }
  const note: NewTimelineEntry = {
    ...buildEntry(cluster, incident, { code: 'over', since: notification.goodSince }, summary),
    happenedAt: notification.goodSince,
  };
  await appendOnce(deps, [note]);
}

function buildPayload(code: WatchEvent['code'], { next }: Alert): WatchEvent {
  const command = findLastCommand(next);
  return command === null ? { code } : { code, advises: formatNextCommand(command) };
}

function buildEntry(
  cluster: ClusterConfig,
  incident: Incident | null,
  payload: WatchEvent,
  text: string,
): NewTimelineEntry {
  return { ...buildOwnEntry(cluster.name, 'watch-said', 0, text), incident: incident?.id ?? null, says: [payload] };
}

function formatEvidenceLines({ evidence }: Finding, pkg: Packaging): string | null {
  const lines = evidence
    .slice(0, MAX_EVIDENCE_LINES)
    .map((one) => `${one.member} [${formatEvidenceSource(one, pkg)}] ${formatEvidence(one, pkg)}`);
  return lines.length === 0 ? null : truncate(lines.join('\n'), MAX_EVIDENCE_LENGTH);
}

/**
 * Appends the entries, except those that an earlier process recorded before it could save its state. Returns both the
 * existing and the new entries.
 */
async function appendOnce(
  { store, clock }: WatchDeps,
  entries: readonly NewTimelineEntry[],
): Promise<readonly TimelineEntry[]> {
  const [first] = entries;
  if (first?.cluster == null) return [];
  const recent = await store.listTimeline({ cluster: first.cluster, limit: DEDUPE_WINDOW });
  const findExisting = (entry: NewTimelineEntry): TimelineEntry | undefined =>
    recent.find(
      (each) => Math.abs(clock.nowMs() - each.recordedAt) < REOPEN_GRACE_MS && dedupeKey(each) === dedupeKey(entry),
    );
  const missing = entries.filter((entry) => findExisting(entry) === undefined);
  const added = missing.length === 0 ? [] : await store.appendTimeline(missing, clock.nowMs());
  return [...entries.flatMap((entry) => findExisting(entry) ?? []), ...added];
}

/** Returns a deduplication key that does not depend on the entry's wording. */
function dedupeKey({ kind, says, finding, members }: NewTimelineEntry): string {
  const events = says?.map((one) => [one.code, 'since' in one ? one.since : null]);
  return canonicalJson({ kind, events, finding, members });
}
