/** Publishes an alert: opens, joins or escalates the cluster's incident, and calls people if the alert is news. */
import { formatFindingName } from '../../advice/finding-advice.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { CHATS } from '../../domain/common/person.ts';
import { takeProblems } from '../../domain/incident/incident-record.ts';
import { type Incident, type IncidentSeverity, isMoreSevere } from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { isExplainedAlert } from '../../domain/problems/symptoms.ts';
import { getIncidentSeverity } from '../../domain/watch/severity.ts';
import type { SharedOutage } from '../../domain/watch/shared-outage.ts';
import { formatIncidentChange, formatRelapse, type Relapse } from '../../messages/incidents/alerts.ts';
import type { Writing } from '../../ports/store.ts';
import { truncateTitle } from '../../text/grammar.ts';
import {
  buildIncidentRequest,
  type IncidentDetails,
  isUnrelatedToLastIncident,
  MAX_TITLE_LENGTH,
} from '../incident/incidents.ts';
import { refreshIncidentCards } from '../problems/record-probe.ts';
import { updateIncidentRecord } from '../problems/stored-incident-record.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { loadPackaging } from '../status/run-history.ts';
import { buildAlertEntries, listAudibleAlerts, type Trouble } from './alert-entries.ts';
import { listNotificationAddresses, publishEntries, publishInChannel, showIncident } from './post-entries.ts';
import type { WatchDeps } from './watch-deps.ts';

const ACTOR = 'lockstep';

export function publishAlert(deps: Writing<WatchDeps>, cluster: ClusterConfig, notification: Trouble): void {
  const { alerts, shared, badSince } = notification;
  const pkg = loadPackaging(deps.store, cluster.name);
  const before = deps.store.findOpenIncident(cluster.name);
  const stored = loadRecord(deps.store, cluster.name);
  const { problems } = stored.record;
  const worst = alerts.find((alert) => !isExplainedAlert(alert, problems)) ?? alerts[0];
  if (worst === undefined) return;
  const title = formatFindingName(worst.finding, pkg);
  const outage = stored.headline?.isApiDown === true ? stored.headline.text : undefined;
  const headline = outage ?? title;
  const details: IncidentDetails = {
    title,
    severity: getIncidentSeverity(notification, stored.record.instances),
    origin: 'watch',
    because: { findings: alerts.map(({ kind }) => kind), since: badSince, headline },
    isUnrelated: isUnrelatedToLastIncident(deps.store, cluster.name, notification.problems),
  };
  const isFollower = shared !== undefined && shared.lead !== cluster.name;
  if (!isFollower) showIncident(deps, cluster);
  const joined = notification.isNew ? openIncident(deps, cluster, details, notification) : before;
  const incident = joined === null ? null : escalateIncident(deps, joined, details.severity, headline);
  // The card of a new incident mentions people, and so does the line that reports a reopening or an escalation.
  const isUnchanged = incident !== null && incident.state === before?.state && incident.severity === before.severity;
  const run = deps.store.findActiveRun(cluster.name);
  const audible = listAudibleAlerts(notification, isUnchanged && run?.incident === incident.id ? run : null);
  const calls = notification.isNew && isUnchanged && audible.length > 0;
  if (calls) requireNewAcknowledgment(deps, cluster.name);
  const relapse = incident && findRelapse(before, incident, { hasCalled: calls });
  const hasChanged = incident !== null && (relapse === 'reopened' || relapse === 'escalated');
  const change = hasChanged ? formatIncidentChange(incident, relapse, outage) : undefined;
  const context = { cluster, incident, problems, headline, audible, isFirst: before === null, change, calls };
  publishEntries(deps, cluster, buildAlertEntries(notification, context, pkg));
  if (incident === null) return;
  // A card that shows a run offers Acknowledge only after a call that the run does not answer.
  if (calls) refreshIncidentCards(deps, cluster.name);
  if (isFollower) return inheritAcknowledgment(deps, incident, shared);
  if (relapse === null) return;
  // The incident's card may have scrolled out of sight, and an edit notifies nobody.
  publishInChannel(
    deps,
    cluster,
    { code: 'relapse', since: badSince },
    formatRelapse(incident, relapse, headline, stored.next?.title),
  );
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

/** Call this before mentioning people about the cluster's incident, so that reminders follow unless a user answers. */
export function requireNewAcknowledgment({ store, tx, clock }: Writing<WatchDeps>, cluster: ClusterName): void {
  const incident = store.findOpenIncident(cluster);
  if (incident === null || incident.state === 'open') return;
  const attribution = { at: clock.nowMs(), by: ACTOR };
  tx.changeIncident({ incident: incident.id, change: { kind: 'unacknowledge' }, attribution });
}

/** The card of a shared outage can be acknowledged before each of its clusters has an incident. */
function inheritAcknowledgment(
  deps: Writing<WatchDeps>,
  { id, cluster }: Incident,
  { acknowledged }: SharedOutage,
): void {
  if (acknowledged?.clusters.includes(cluster) !== true) return;
  const attribution = { at: deps.clock.nowMs(), by: acknowledged.by };
  deps.tx.changeIncident({ incident: id, change: { kind: 'acknowledge' }, attribution });
}

/** Opens, joins or reopens an incident. A cluster without a channel gets one too, which is posted once it has a channel. */
function openIncident(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  details: IncidentDetails,
  { problems, shared }: Trouble,
): Incident {
  const addresses = listNotificationAddresses(deps, cluster);
  const hasChat = CHATS.some((platform) => deps.chats.has(platform));
  if (hasChat && addresses[0].platform === 'console' && deps.webhook === undefined) {
    deps.log.warn('monitoring detected a problem, but the cluster has no channel for alerts', {
      cluster: cluster.name,
    });
  }
  const request = buildIncidentRequest(deps, cluster, details, ACTOR, addresses);
  const isGrouped = shared !== undefined && shared.lead !== cluster.name;
  const { kind, incident } = deps.tx.openIncident(isGrouped ? { ...request, card: null, mirrors: [] } : request);
  updateIncidentRecord(deps, incident, (owned, record) => ({
    ...takeProblems(owned, record, problems),
    ...(kind === 'opened' && isGrouped && { isGrouped }),
  }));
  return incident;
}

/** Raises the severity of an open incident if a new alert is more severe, which makes it unacknowledged. */
export function escalateIncident(
  deps: Writing<WatchDeps>,
  incident: Incident,
  severity: IncidentSeverity,
  headline: string,
): Incident {
  if (!isMoreSevere(severity, incident.severity)) return incident;
  const change = { kind: 'worsen', severity, why: truncateTitle(headline, MAX_TITLE_LENGTH) } as const;
  const moment = { at: deps.clock.nowMs(), by: ACTOR };
  const changed = deps.tx.changeIncident({ incident: incident.id, change, attribution: moment });
  return changed.incident;
}
