/** Monitoring's alerts, warnings and reminders. */
import { findLastCommand } from '../domain/remediation/remediation-step.ts';
import { assertNever } from '../domain/common/assert-never.ts';
import type { Problem } from '../domain/common/problem.ts';
import { richTextToString } from '../domain/common/rich-text.ts';
import type { WatchEvent } from '../domain/timeline/event-payloads.ts';
import type { Alert } from '../domain/watch/assessment.ts';
import type { StuckRefresh, WatchNotification } from '../domain/watch/notifications.ts';
import { formatFindingCause, formatFindingTitle, formatPlainFindingTitle } from '../advice/finding-advice.ts';
import {
  capitalize,
  inflect,
  joinSentences,
  listAll,
  lowercaseFirst,
  splitSentences,
  listTruncated,
} from '../text/grammar.ts';
import { formatAdvice, formatStepOrder } from './remediation-steps.ts';
import { formatDuration, formatMinutes } from '../text/time.ts';
import { type Run, toActiveRun } from '../domain/run/run.ts';
import { formatRunName } from './actions.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import { FLAPPING_HOLD_MS, FLAPPING_STARTS } from '../domain/watch/notice-lifecycle.ts';
import { formatInstanceNames } from '../text/instance-names.ts';
import { formatFixed } from './report/problems.ts';
import { runNoun } from './cards/values.ts';
import type { ProblemRow } from '../domain/incident/problem-rows.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { InstanceImpact } from '../domain/cluster/impact.ts';
import { isNote } from '../domain/finding/checks.ts';
import { SHARED_OUTAGE } from './shared-outage.ts';

type NotificationOfKind<K extends WatchNotification['kind']> = Extract<WatchNotification, { readonly kind: K }>;

/** Returns the one-line title of an alert. */
export function formatAlertTitle({ alerts: [first], stuck }: NotificationOfKind<'trouble'>, pkg: Packaging): string {
  if (stuck !== null) return formatStalledUpgrade(stuck);
  return first === undefined ? 'Cluster is unhealthy' : formatFindingTitle(first.finding, pkg);
}

/** Describes a stalled upgrade, such as `m2 and m3 have been waiting for m1 for 14 min`. */
function formatStalledUpgrade({ waiting, waitingFor, forMs }: StuckRefresh): string {
  const others = waitingFor.length === 0 ? 'the other members' : listAll(waitingFor);
  const minutes = formatDuration(Math.floor(forMs / 60_000) * 60_000);
  return `${listAll(waiting)} ${waiting.length === 1 ? 'has' : 'have'} been waiting for ${others} for ${minutes}`;
}

type AlertCircumstances = Pick<NotificationOfKind<'trouble'>, 'stuck' | 'isFlapping' | 'isWorse' | 'shared'>;

const FLAPPING_NOTICE = `This is flapping: it has appeared ${FLAPPING_STARTS} times within an hour, and is not reported again for now, unless it lasts for ${formatDuration(FLAPPING_HOLD_MS)}.`;

function formatAlertParts(
  { kind, finding, next, steps }: Alert,
  { stuck, isFlapping, isWorse, shared }: AlertCircumstances,
  pkg: Packaging,
) {
  const flapping = isFlapping ? ` ${FLAPPING_NOTICE}` : '';
  if (shared !== undefined) {
    const action = richTextToString(formatAdvice(next && { ...next, text: SHARED_OUTAGE.step(shared) }, pkg));
    return {
      title: `${SHARED_OUTAGE.title(shared)}.${flapping}`,
      order: '',
      cause: SHARED_OUTAGE.scope(shared),
      action,
    };
  }
  const order = formatStepOrder(steps ?? [], pkg);
  const first = stuck === null || kind !== 'upgrade-waiting' ? '' : `${formatStalledUpgrade(stuck)}. `;
  return {
    title: `${first}${formatFindingTitle(finding, pkg)}.${isWorse ? ' This has become worse.' : flapping}`,
    order: order === null ? '' : `${order} `,
    cause: formatFindingCause(finding, pkg),
    action: richTextToString(formatAdvice(next, pkg)),
  };
}

export function formatAlert(alert: Alert, circumstances: AlertCircumstances, pkg: Packaging): string {
  const { title, order, cause, action } = formatAlertParts(alert, circumstances, pkg);
  return `${title} ${order}${cause} ${action}`;
}

/** Cuts the cause to its first sentence. `explain` has the rest. */
export function formatBriefAlert(
  alert: Alert,
  circumstances: AlertCircumstances,
  pkg: Packaging,
): NonNullable<WatchEvent['brief']> {
  const { title, order, cause, action } = formatAlertParts(alert, circumstances, pkg);
  return { problem: joinSentences(title, splitSentences(cause)[0] ?? null), next: `${order}${action}` };
}

/**
 * Formats an early warning. An available update that no member would install automatically is not labeled as a warning.
 */
export function formatEarlyWarning(cluster: string, warning: Alert, pkg: Packaging): string {
  if (isNote(warning))
    return `${cluster} (note): ${formatPlainFindingTitle(warning.finding, pkg)}. ${formatFindingCause(warning.finding, pkg)}`;
  const isAvailableUpdate = warning.severity === 'info' && findLastCommand(warning.next)?.name === 'upgrade';
  return `${cluster}${isAvailableUpdate ? '' : ' (early warning)'}: ${formatAlert(warning, { stuck: null, isFlapping: false, isWorse: false }, pkg)}`;
}

export function formatMoreOfKind(cluster: string, count: number, command: string): string {
  return `${cluster} has ${count} more problems of the same kind. To see them: ${command}`;
}

const MAX_REMAINING = 3;

export function formatAlertResolved(
  { remaining, accepted }: NotificationOfKind<'over'>,
  repair: string | null = null,
): string {
  if (accepted.length > 0)
    return joinSentences(
      `The alert has ended without a repair, because an operator accepted ${listTruncated(accepted)}.`,
      remaining.length === 0 ? null : formatRemaining(remaining),
    );
  if (remaining.length === 0)
    return joinSentences('The cluster is healthy again, as two probes have confirmed.', repair);
  return joinSentences('The problems that raised the alert have ended.', repair, formatRemaining(remaining));
}

export function formatRemaining(titles: readonly string[]): string {
  const more = titles.length > MAX_REMAINING ? [`and ${titles.length - MAX_REMAINING} more`] : [];
  return `Still open: ${[...titles.slice(0, MAX_REMAINING), ...more].join('; ')}.`;
}

const MAX_REPAIRS = 2;

/** Says what has ended the incident's problems. */
export function formatRepair(rows: readonly ProblemRow[]): string | null {
  const repaired = rows.filter(({ run }) => run !== null);
  const runs = [...new Set(repaired.flatMap(({ run }) => run ?? []))];
  const others = rows.filter(({ run }) => run === null);
  const removed = others.filter(({ end }) => end?.reason === 'member-removed').flatMap(({ members }) => members);
  const names = [...new Set(removed)];
  const hasRest = others.some(({ end }) => end?.reason !== 'member-removed');
  const formatRun = (run: Run): string =>
    `the ${run.state === 'succeeded' || run.state === 'accepted' ? '' : 'unfinished '}${runNoun(run)}`;
  const formatPart = (run: Run): string =>
    `${capitalize(formatRun(run))} fixed ${formatFixed(repaired.filter((row) => row.run === run))}.`;
  const sentences = joinSentences(
    ...(others.length === 0 && runs.length > 0
      ? [`The alert ended after ${listAll(runs.map(formatRun))}.`]
      : runs.slice(-MAX_REPAIRS).map(formatPart)),
    names.length === 0
      ? null
      : `${listTruncated(names)} ${inflect(names.length, 'is', 'are')} no longer checked, after a removal from the cluster or from clusters.yaml.`,
    hasRest
      ? `${runs.length + names.length === 0 ? 'The cause' : 'The rest'} went away by itself or was fixed outside Lockstep.`
      : null,
  );
  return sentences === '' ? null : sentences;
}

export function formatAlertMitigated({ down, unknown }: InstanceImpact): string {
  const still =
    down.count > 0
      ? `${formatInstanceNames(down)} ${inflect(down.count, 'is', 'are')} still down`
      : `${formatInstanceNames(unknown)} may still be down`;
  return `The alert has ended, but ${still}, so the incident is not resolved yet.`;
}

export type Relapse = 'reopened' | 'escalated' | 'unacknowledged';

export function formatRelapse({ cluster, id, severity }: Incident, relapse: Relapse, title: string): string {
  const change = {
    reopened: 'was reopened',
    escalated: `is now ${severity}`,
    unacknowledged: 'has a new alert',
  }[relapse];
  return `${cluster}: incident ${id} ${change}, and continues in its thread. ${title}.`;
}

export function formatPartialRecovery(members: readonly string[], titles: readonly string[]): string {
  return joinSentences(
    members.length === 0 ? null : `${listAll(members)} ${inflect(members.length, 'is', 'are')} online again.`,
    ...titles.map((title) => `This alert has ended: ${title}.`),
    'Other alerts are still firing.',
  );
}

export function formatRecordingFailed(cluster: string, { text, next }: Problem): string {
  return `${cluster}: Lockstep cannot write to its own database, so it cannot open incidents or start runs. It keeps monitoring and reports here. ${text} Next: ${richTextToString(next)}`;
}

export function formatRecordingWorks(cluster: string): string {
  return `${cluster}: Lockstep can write to its database again. The timeline may lack what happened in between.`;
}

/** Words a notification as a message of its own, for when there can be no incident. */
export function formatUnrecorded(cluster: string, notification: WatchNotification, pkg: Packaging): string {
  switch (notification.kind) {
    case 'trouble':
      return `${cluster}: ${notification.alerts.map((alert) => formatBriefAlert(alert, notification, pkg).problem).join(' ')} Next: status ${cluster}`;
    case 'warning':
      return notification.warnings.map((warning) => formatEarlyWarning(cluster, warning, pkg)).join(' ');
    case 'back':
      return `${cluster}: ${formatPartialRecovery(notification.members, notification.titles)}`;
    case 'mitigated':
      return `${cluster}: ${formatAlertMitigated(notification.impact)}`;
    case 'over':
      return `${cluster}: ${formatAlertResolved(notification)}`;
    default:
      return assertNever(notification);
  }
}

export function formatPauseReminder(cluster: string, run: Run, pausedMs: number): string {
  const name = lowercaseFirst(formatRunName(toActiveRun(run)));
  const minutes = formatDuration(Math.floor(pausedMs / 60_000) * 60_000);
  return `${cluster}: ${name} has been paused for ${minutes}. What it has changed stays so, and no other run can start until it is resumed or aborted. See why it paused: runs ${run.id}`;
}

export function formatAlertReminder(
  { id, severity }: Incident,
  waiting: readonly Incident[],
  titles: readonly string[],
  waitingMs: number,
): string {
  const clusters = listTruncated(waiting.map(({ cluster }) => cluster));
  return joinSentences(
    `${clusters}: the ${severity} incident has not been acknowledged for ${formatMinutes(waitingMs)}.`,
    ...[...new Set(titles)].slice(0, MAX_REMINDER_TITLES).map((title) => `${title}.`),
    waiting.length === 1 ? `To stop these reminders: incident ack ${id}` : null,
  );
}

const MAX_REMINDER_TITLES = 2;
