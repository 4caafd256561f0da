/** Builds the timeline entries of a probe's alerts. Each alert gets one, and one of them is the reply that stands for all. */
import { truncate } from '../../domain/common/truncate.ts';
import { getFindingTraits } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { OpenProblem } from '../../domain/problems/record.ts';
import { isExplainedAlert } from '../../domain/problems/symptoms.ts';
import type { Run } from '../../domain/run/run.ts';
import type { WatchEvent } from '../../domain/timeline/event-payloads.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Alert } from '../../domain/watch/assessment.ts';
import type { WatchNotification } from '../../domain/watch/notifications.ts';
import { isStoppedForPausedRun } from '../../domain/watch/run-scope.ts';
import { formatEvidence, formatEvidenceSource } from '../../messages/evidence.ts';
import { formatAlert, formatAlertReply } from '../../messages/incidents/alerts.ts';
import { listLaterStepTitles } from '../../messages/remediation-steps.ts';
import { toSentence } from '../../text/grammar.ts';
import { dateFinding } from '../problems/record-entries.ts';
import { buildEntry, buildPayload } from './post-entries.ts';

const MAX_EVIDENCE_LENGTH = 2_000;
const MAX_EVIDENCE_LINES = 6;

export type Trouble = Extract<WatchNotification, { readonly kind: 'trouble' }>;

export interface AlertContext {
  readonly cluster: ClusterConfig;
  readonly incident: Incident | null;
  /** The cluster's open problems, and its headline. */
  readonly problems: readonly OpenProblem[];
  readonly headline: string;
  /** The alerts that the incident's paused run does not account for. */
  readonly audible: readonly Alert[];
  /** The cluster had no unresolved incident. */
  readonly isFirst: boolean;
  /** See `WatchEvent.change`. */
  readonly change: string | undefined;
  /** The alerts mention people, although they have not changed the incident. */
  readonly calls: boolean;
}

/** Leaves out the alerts that the pause of the incident's run has already reported. */
export function listAudibleAlerts({ alerts, isNew }: Trouble, run: Run | null): readonly Alert[] {
  // The outage of a member that worked before the run needs its own alert. No member worked before a quorum recovery.
  const wasOut = !isNew || run?.strategy === 'recover-quorum';
  return alerts.filter(({ finding }) => !wasOut || !isStoppedForPausedRun(finding, run));
}

export function buildAlertEntries(
  notification: Trouble,
  context: AlertContext,
  pkg: Packaging,
): readonly NewTimelineEntry[] {
  const { cluster, incident, problems, audible, isFirst, change, calls } = context;
  const causes = audible.filter((alert) => !isExplainedAlert(alert, problems));
  const mustSpeak = isFirst || change !== undefined || calls;
  const lead = causes[0] ?? (mustSpeak ? audible[0] : undefined);
  const interval = { at: notification.badSince, since: notification.lastGood };
  return notification.alerts.map((alert): NewTimelineEntry => {
    const isLead = alert === lead;
    const advised = isLead && !isUrgent(alert) ? { ...alert, next: notification.steps[0] ?? alert.next } : alert;
    const payload: WatchEvent = {
      ...buildPayload('trouble', advised),
      since: notification.badSince,
      ...(isLead && { ...(change !== undefined && { change }), ...(calls && { mentions: true }) }),
      ...(isLead && !isUrgent(alert) && buildReply(notification, { ...context, causes, lead: advised }, pkg)),
      ...(!isLead && !hasOwnMessage(alert, lead, causes) && { isImplied: true }),
    };
    return {
      ...buildEntry(cluster, incident, payload, formatAlert(advised, pkg, isLead ? notification : undefined)),
      // During a longer incident, log lines can be from an earlier outage.
      ...(isFirst ? dateFinding(alert.finding, interval) : { happenedAt: interval.at }),
      finding: alert.kind,
      members: alert.members,
      evidence: formatEvidenceLines(alert.finding, pkg),
    };
  });
}

/** Such an alert is posted in full, because its damage grows while people look for the rest. */
function isUrgent({ kind }: Alert): boolean {
  return getFindingTraits(kind).watch === 'urgent';
}

/** An urgent alert has no room for others. */
function hasOwnMessage(alert: Alert, lead: Alert | undefined, causes: readonly Alert[]): boolean {
  return causes.includes(alert) && (isUrgent(alert) || (lead !== undefined && isUrgent(lead)));
}

function buildReply(
  notification: Trouble,
  context: AlertContext & { readonly causes: readonly Alert[]; readonly lead: Alert },
  pkg: Packaging,
): Pick<WatchEvent, 'brief' | 'later'> {
  const { lead, isFirst, change, headline } = context;
  const causes = context.causes.filter((alert) => !isUrgent(alert));
  const followsCard = isFirst && change === undefined;
  const brief = formatAlertReply({ notification, causes, lead, followsCard }, pkg);
  const isOwnStep = lead.next?.findings.includes(lead.finding) === true;
  const later = followsCard && isOwnStep ? [] : listLaterStepTitles(notification.steps, pkg);
  const needsHeadline = causes.length === 0 && change?.includes(headline) !== true;
  return {
    brief: needsHeadline ? { ...brief, problem: `${toSentence(headline)} ${brief.problem}`.trim() } : brief,
    ...(later.length > 0 && { later }),
  };
}

function formatEvidenceLines({ evidence }: Finding, pkg: Packaging): string | null {
  const lines = evidence
    .slice(0, MAX_EVIDENCE_LINES)
    .map((one) => `${one.member} [${formatEvidenceSource(one, pkg)}] ${formatEvidence(one, pkg)}`);
  return lines.length === 0 ? null : truncate(lines.join('\n'), MAX_EVIDENCE_LENGTH);
}
