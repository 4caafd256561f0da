/** Publishes an alert: opens, joins or escalates the cluster's incident, and calls people if the alert is news. */
import { truncate } from '../../domain/common/truncate.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { listDownHosts } from '../../domain/diagnosis/health.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import { takeProblems } from '../../domain/incident/incident-record.ts';
import { type Incident, type IncidentSeverity, isMoreSevere } from '../../domain/incident/incident.ts';
import type { WatchEvent } from '../../domain/timeline/event-payloads.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { Run } from '../../domain/run/run.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Alert } from '../../domain/watch/assessment.ts';
import type { WatchNotification } from '../../domain/watch/notifications.ts';
import { isStoppedForPausedRun } from '../../domain/watch/run-scope.ts';
import type { SharedOutage } from '../../domain/watch/shared-outage.ts';
import { formatEvidence, formatEvidenceSource } from '../../messages/evidence.ts';
import { formatAlert, formatAlertTitle, formatBriefAlert, formatRelapse, type Relapse } from '../../messages/watch.ts';
import { truncateTitle } from '../../text/grammar.ts';
import {
  buildIncidentRequest,
  type IncidentDetails,
  isUnrelatedToLastIncident,
  MAX_TITLE_LENGTH,
} from '../incident/incidents.ts';
import { dateFinding } from '../problems/record-entries.ts';
import { refreshIncidentCards } from '../problems/record-probe.ts';
import { updateIncidentRecord } from '../problems/stored-incident-record.ts';
import { loadPackaging } from '../status/run-history.ts';
import {
  buildEntry,
  buildPayload,
  listNotificationAddresses,
  publishEntries,
  publishInChannel,
  showIncident,
} from './post-entries.ts';
import type { WatchDeps } from './watch-deps.ts';

const ACTOR = 'lockstep';
const MAX_EVIDENCE_LENGTH = 2_000;
const MAX_EVIDENCE_LINES = 6;

type Trouble = Extract<WatchNotification, { readonly kind: 'trouble' }>;

export async function publishAlert(deps: WatchDeps, cluster: ClusterConfig, notification: Trouble): Promise<void> {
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
  const callingIndex = notification.isNew && isUnchanged ? implied.indexOf(false) : -1;
  if (callingIndex !== -1) await requireNewAcknowledgment(deps, cluster.name);
  const entries = notification.alerts.map((alert, index): NewTimelineEntry => {
    const { finding } = alert;
    const lead = index === 0 ? notification : { ...notification, isFlapping: false };
    const payload: WatchEvent = {
      ...buildPayload('trouble', alert),
      since: notification.badSince,
      ...(getFindingTraits(alert.kind).watch !== 'urgent' && { brief: formatBriefAlert(alert, lead, pkg) }),
      ...(index === callingIndex && { mentions: true }),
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
  // A card that shows a run offers Acknowledge only after a call that the run does not answer.
  if (callingIndex !== -1) await refreshIncidentCards(deps.store, cluster.name);
  if (isFollower) return inheritAcknowledgment(deps, incident, shared);
  const relapse = findRelapse(before, incident, { hasCalled: callingIndex !== -1 });
  if (relapse === null) return;
  // The incident's card may have scrolled out of sight, and an edit notifies nobody.
  const line = formatRelapse(incident, relapse, details.title);
  await publishInChannel(deps, cluster, { code: 'relapse', since: interval.at }, line);
}

/** Returns what the channel must hear of an incident that it knows already. `before` is the unresolved incident. */
function findRelapse(
  before: Incident | null,
  { reopens, severity }: Incident,
  { hasCalled }: { readonly hasCalled: boolean },
): Relapse | null {
  if (reopens > (before?.reopens ?? 0)) return 'reopened';
  if (before === null) return null;
  if (isMoreSevere(severity, before.severity)) return 'escalated';
  return hasCalled && before.state === 'acknowledged' && severity !== 'minor' ? 'unacknowledged' : null;
}

/** Call this before mentioning people about the cluster's incident, so that reminders follow unless somebody answers. */
export async function requireNewAcknowledgment({ store, clock }: WatchDeps, cluster: ClusterName): Promise<void> {
  const incident = await store.findOpenIncident(cluster);
  if (incident === null || incident.state === 'open') return;
  const attribution = { at: clock.nowMs(), by: ACTOR };
  await store.changeIncident({ incident: incident.id, change: { kind: 'unacknowledge' }, attribution });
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
function isImplied(alert: Alert, { alerts: [first], isNew }: Trouble, run: Run | null): boolean {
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

/** Opens, joins or reopens an incident. Returns null if the cluster has no channel to post it in. */
async function openIncident(
  deps: WatchDeps,
  cluster: ClusterConfig,
  details: IncidentDetails,
  { problems, shared }: Trouble,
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
 * Raises the severity of an open incident if a new alert is more severe. That makes it unacknowledged, and its timeline
 * entry mentions the users in the cluster's `notify` setting again.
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

function getIncidentSeverity({ alerts, anyServes }: Trouble): IncidentSeverity {
  if (!anyServes) return 'critical';
  const isHostDown = listDownHosts({ findings: alerts.map(({ finding }) => finding) }).length > 0;
  const areSeveralOut = new Set(alerts.flatMap(({ members }) => members)).size > 1;
  return isHostDown || areSeveralOut || alerts.some(({ severity }) => severity === 'critical') ? 'major' : 'minor';
}

function formatEvidenceLines({ evidence }: Finding, pkg: Packaging): string | null {
  const lines = evidence
    .slice(0, MAX_EVIDENCE_LINES)
    .map((one) => `${one.member} [${formatEvidenceSource(one, pkg)}] ${formatEvidence(one, pkg)}`);
  return lines.length === 0 ? null : truncate(lines.join('\n'), MAX_EVIDENCE_LENGTH);
}
