/**
 * Publishes monitoring notifications: opens an incident with its explanation, posts a warning or ends an incident.
 * Everything goes through Lockstep's database and the outbox.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { isNote } from '../../domain/finding/checks.ts';
import { findLastCommand, findPerformingCommand, hasShellCommands } from '../../domain/remediation/remediation-step.ts';
import { formatNextCommand } from '../../domain/remediation/next-command.ts';
import { listProblemRows } from '../../domain/incident/problem-rows.ts';
import type { WatchEvent } from '../../domain/timeline/event-payloads.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { isAcceptable, nameWarnings } from '../../domain/problems/acceptance.ts';
import type { ProblemRecord } from '../../domain/problems/record.ts';
import type { Run } from '../../domain/run/run.ts';
import { listAffectedMembers } from '../../domain/run/steps.ts';
import { MINUTE_MS } from '../../domain/time/units.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Alert } from '../../domain/watch/assessment.ts';
import type { WatchNotification } from '../../domain/watch/notifications.ts';
import { formatUnchecked } from '../../messages/cards/status.ts';
import { formatFindingText } from '../../advice/finding-advice.ts';
import { getCommandLabel } from '../button-tokens/command-button.ts';
import { formatBriefStep, formatStepWithButton, REMEDIATION_CARD } from '../../messages/remediation-steps.ts';
import {
  formatAlertMitigated,
  formatAlertResolved,
  formatPartialRecovery,
  formatRecurrence,
} from '../../messages/incidents/endings.ts';
import { formatEarlyWarning, formatUpdateOffer } from '../../messages/watch.ts';
import { isExplainedAlert } from '../../domain/problems/symptoms.ts';
import type { Writing } from '../../ports/store.ts';
import { joinSentences, splitSentences, toSentence } from '../../text/grammar.ts';
import { loadIncidentRecord } from '../problems/stored-incident-record.ts';
import { loadRecord, type StoredRecord } from '../problems/stored-record.ts';
import { withdrawRepairPlan } from '../run/pending-approvals.ts';
import { loadPackaging } from '../status/run-history.ts';
import { buildEntry, buildPayload, publishEntries, showIncident } from './post-entries.ts';
import { publishAlert } from './publish-alert.ts';
import type { WatchDeps } from './watch-deps.ts';

const ACTOR = 'lockstep';
/** Number of recent runs to search for those that repaired the cluster. */
const RECENT_RUNS = 10;

type NotificationOfKind<K extends WatchNotification['kind']> = Extract<WatchNotification, { readonly kind: K }>;

export function publishNotification(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  notification: WatchNotification,
): void {
  switch (notification.kind) {
    case 'trouble':
      publishAlert(deps, cluster, notification);
      break;
    case 'warning':
      showIncident(deps, cluster);
      publishWarnings(deps, cluster, notification);
      break;
    case 'back':
      publishReturn(deps, cluster, notification);
      break;
    case 'mitigated':
      showIncident(deps, cluster);
      publishMitigation(deps, cluster, notification);
      break;
    case 'over':
      publishAllClear(deps, cluster, notification);
      break;
    default:
      return assertNever(notification);
  }
  deps.outbox.kick();
}

function publishWarnings(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  { warnings, since }: NotificationOfKind<'warning'>,
): void {
  const pkg = loadPackaging(deps.store, cluster.name);
  const open = deps.store.findOpenIncident(cluster.name);
  const now = deps.clock.nowMs();
  const stored = loadRecord(deps.store, cluster.name);
  const { problems } = stored.record;
  const entries = warnings.map((warning): NewTimelineEntry => {
    const code = findLastCommand(warning.next)?.name === 'upgrade' ? 'offer' : 'warning';
    const { severity } = warning.finding;
    const acceptable = warning.conditions.filter(
      (one) => one.level === 'warning' && isAcceptable({ ...one, severity }),
    );
    const brief = code === 'offer' ? formatUpdateOffer(cluster.name, warning, pkg) : undefined;
    const payload: WatchEvent = {
      ...(isNote(warning) ? { code } : buildPayload(code, warning)),
      since,
      ...(warning.severity === 'info' && { isInformational: true }),
      ...(code === 'warning' && !isNote(warning) && buildWarningCard(cluster, warning, stored, pkg)),
      ...(brief && { brief }),
      ...(isExplainedAlert(warning, problems) && { isImplied: true }),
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
  publishEntries(deps, cluster, entries);
}

const TOGETHER_MS = 2 * MINUTE_MS;

/** Such a warning is about a member that has an alert, or has appeared with one, so its step must not compete with the alert's. */
function accompaniesAlert({ members }: Alert, { problems, probe }: ProblemRecord): boolean {
  return problems.some(
    ({ isAlert, member, alertedAt }) =>
      isAlert &&
      ((member !== null && members.includes(member)) || (probe?.endedAt ?? 0) - (alertedAt ?? 0) < TOGETHER_MS),
  );
}

function buildWarningCard(
  { name }: ClusterConfig,
  warning: Alert,
  stored: StoredRecord,
  pkg: Packaging,
): Pick<WatchEvent, 'card'> {
  const { finding, next } = warning;
  if (next === null) return {};
  const step = formatBriefStep(next, pkg);
  const isSecond = step !== stored.next?.title && accompaniesAlert(warning, stored.record);
  const command = isSecond ? null : findPerformingCommand(next);
  const line = command === null ? `explain ${name}` : formatNextCommand(command);
  const button = { label: getCommandLabel(line), showsCommands: command === null };
  const hasCommands = hasShellCommands(next);
  const { name: title, details, cause } = formatFindingText(finding, pkg);
  return {
    card: {
      headline: `${name}: ${title}`,
      cause: joinSentences(details === undefined ? null : toSentence(details), splitSentences(cause)[0] ?? null),
      step: isSecond
        ? REMEDIATION_CARD.afterIncident(step)
        : formatStepWithButton(step, command === null && !hasCommands ? undefined : button),
      command: line,
    },
  };
}

function publishReturn(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  notification: NotificationOfKind<'back'>,
): void {
  const { members, titles, goodSince } = notification;
  const [run] = deps.store.listRuns({ cluster: cluster.name, limit: 1 });
  // The end of a run names the members that it has brought back. A member that was removed has not returned.
  const reported =
    run !== undefined && hasReportedReturn(run, goodSince) ? listAffectedMembers(run, 'await-ready') : [];
  const online = Object.entries(loadRecord(deps.store, cluster.name).members?.states ?? {}).flatMap(
    ([member, state]) =>
      state === 'serving' && members.includes(member) && !reported.some((one) => one === member) ? member : [],
  );
  if (online.length + titles.length === 0) return;
  const prefix = deps.store.findOpenIncident(cluster.name) === null ? `${cluster.name}: ` : '';
  const line = `${prefix}${formatPartialRecovery(online, notification)}`;
  publishImprovement(deps, cluster, goodSince, line);
}

/** One improvement is announced once, even if it both brings members back and mitigates or ends the incident. */
function publishImprovement(deps: Writing<WatchDeps>, cluster: ClusterConfig, goodSince: number, line: string): void {
  const said = deps.store.listTimeline({ cluster: cluster.name, kind: 'watch-said', from: goodSince });
  if (said.some(({ says }) => says?.[0]?.code === 'over' && says[0].since === goodSince)) return;
  const entry = buildEntry(cluster, null, { code: 'over', since: goodSince }, line);
  publishEntries(deps, cluster, [{ ...entry, happenedAt: goodSince }]);
}

/** Monitoring sees what a run has repaired within this time. */
const RUN_ECHO_MS = 2 * MINUTE_MS;

function hasReportedReturn({ state, incident, endedAt }: Run, goodSince: number): boolean {
  return state === 'succeeded' && incident !== null && Math.abs(goodSince - (endedAt ?? 0)) <= RUN_ECHO_MS;
}

/** An incident that is left to users only gets a note. */
function publishMitigation(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  notification: NotificationOfKind<'mitigated'>,
): void {
  const incident = deps.store.findOpenIncident(cluster.name);
  if (incident === null) return;
  const why = formatAlertMitigated(notification);
  publishImprovement(deps, cluster, notification.goodSince, why);
  if (incident.state === 'mitigated' || loadIncidentRecord(deps.store, incident).isLeftToUsers) return;
  const attribution = { at: deps.clock.nowMs(), by: ACTOR };
  deps.tx.changeIncident({ incident: incident.id, change: { kind: 'mitigate', why }, attribution });
}

/** Resolves the incident. One that is left to users only gets a note. */
function publishAllClear(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  notification: NotificationOfKind<'over'>,
): void {
  const incident = deps.store.findOpenIncident(cluster.name);
  if (incident === null) return;
  const owned = loadIncidentRecord(deps.store, incident);
  const runs = deps.store.listRuns({ cluster: cluster.name, limit: RECENT_RUNS });
  const rows = listProblemRows(owned, runs.toReversed(), deps.clock.nowMs());
  const summary = joinSentences(
    formatAlertResolved(notification, rows),
    formatRecurrence(incident),
    ...notification.unchecked.map(formatUnchecked),
  );
  if (!owned.isLeftToUsers) {
    const moment = { at: deps.clock.nowMs(), by: ACTOR };
    deps.tx.changeIncident({
      incident: incident.id,
      change: { kind: 'resolve', summary },
      attribution: moment,
    });
    withdrawRepairPlan(deps, cluster.name);
    return;
  }
  publishImprovement(deps, cluster, notification.goodSince, summary);
}
