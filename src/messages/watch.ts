/** Monitoring's warnings and reminders, and what it says while it cannot record anything. */
import { formatFindingCause, formatFindingTitle, formatPlainFindingTitle } from '../advice/finding-advice.ts';
import { assertNever } from '../domain/common/assert-never.ts';
import type { Problem } from '../domain/common/problem.ts';
import { richTextToString } from '../domain/common/rich-text.ts';
import { isNote } from '../domain/finding/checks.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import { findLastCommand } from '../domain/remediation/remediation-step.ts';
import { toActiveRun } from '../domain/run/active-run.ts';
import type { Run } from '../domain/run/run.ts';
import type { WatchEvent } from '../domain/timeline/event-payloads.ts';
import type { Alert } from '../domain/watch/assessment.ts';
import type { WatchNotification } from '../domain/watch/notifications.ts';
import { joinSentences, listAll, listTruncated, lowercaseFirst, toSentence } from '../text/grammar.ts';
import { formatDuration, formatMinutes } from '../text/time.ts';
import { formatRunName } from './actions.ts';
import { formatAlert } from './incidents/alerts.ts';
import { formatAlertMitigated, formatAlertResolved, formatPartialRecovery } from './incidents/endings.ts';
import { formatAdvice } from './remediation-steps.ts';

/**
 * Formats an early warning. An available update that no member would install automatically is not labeled as a warning.
 */
export function formatEarlyWarning(cluster: string, warning: Alert, pkg: Packaging): string {
  if (isNote(warning))
    return `${cluster} (note): ${formatPlainFindingTitle(warning.finding, pkg)}. ${formatFindingCause(warning.finding, pkg)}`;
  const isAvailableUpdate = warning.severity === 'info' && findLastCommand(warning.next)?.name === 'upgrade';
  return `${cluster}${isAvailableUpdate ? '' : ' (early warning)'}: ${formatAlert(warning, pkg)}`;
}

/** The short form of an update that no member installs by itself. The timeline has the revisions and the holds. */
export function formatUpdateOffer(
  cluster: string,
  { finding, next, severity }: Alert,
  pkg: Packaging,
): WatchEvent['brief'] {
  if (finding.kind !== 'newer-in-channel' || severity !== 'info' || finding.says.release === null) return undefined;
  const { release, raisesSchema, behind } = finding.says;
  const installed = listAll([...new Set(behind.map(({ has }) => has.release ?? 'an unknown version'))]);
  const schema =
    raisesSchema === null ? 'Whether it changes the schema is unknown.' : SCHEMA_EFFECTS[`${raisesSchema}`];
  return {
    problem: `LXD ${release} is available for ${cluster}, which runs ${installed}. ${schema}`,
    next: richTextToString(formatAdvice(next, pkg)),
  };
}

const SCHEMA_EFFECTS = { true: 'It upgrades the schema irreversibly.', false: 'The schema does not change.' } as const;

export function formatMoreOfKind(cluster: string, count: number, command: string): string {
  return `${cluster} has ${count} more problems of the same kind. To see them: ${command}`;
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
      return `${cluster}: ${notification.alerts.map(({ finding }) => toSentence(formatFindingTitle(finding, pkg))).join(' ')} Next: status ${cluster}`;
    case 'warning':
      return notification.warnings.map((warning) => formatEarlyWarning(cluster, warning, pkg)).join(' ');
    case 'back':
      return `${cluster}: ${formatPartialRecovery(notification.members, notification)}`;
    case 'mitigated':
      return `${cluster}: ${formatAlertMitigated(notification)}`;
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
    ...[...new Set(titles)].slice(0, MAX_REMINDER_TITLES).map(toSentence),
    waiting.length === 1 ? `To stop these reminders: incident ack ${id}` : null,
  );
}

const MAX_REMINDER_TITLES = 2;
