/** What the watch says by itself, and what is answered to whoever turns it on, off or quiet. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { Problem } from '../domain/common/problem.ts';
import { unprefixedCommand, richText } from '../domain/common/rich-text.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { TimeError } from '../domain/time/duration.ts';
import type { Alert } from '../domain/watch/assessment.ts';
import type { StuckRefresh, WatchNotification } from '../domain/watch/decide.ts';
import { quoteInput } from './answers/parse-errors.ts';
import { formatFindingCause, formatRemediationText, formatFindingTitle } from './findings/index.ts';
import { listAll } from './grammar.ts';
import { formatDuration, formatTimeError } from './time.ts';

type NotificationOfKind<K extends WatchNotification['kind']> = Extract<WatchNotification, { readonly kind: K }>;

/** What it is called in one line. */
export function formatAlertTitle({ troubles: [first], stuck }: NotificationOfKind<'trouble'>): string {
  if (stuck !== null) return formatStalledUpgrade(stuck);
  return first === undefined ? 'Out of step' : formatFindingTitle(first.finding);
}

/** `m2 and m3 have been waiting for m1 for 14 min` */
function formatStalledUpgrade({ waiting, waitingFor, forMs }: StuckRefresh): string {
  const others = waitingFor.length === 0 ? 'the others' : listAll(waitingFor);
  const minutes = formatDuration(Math.floor(forMs / 60_000) * 60_000);
  return `${listAll(waiting)} ${waiting.length === 1 ? 'has' : 'have'} been waiting for ${others} for ${minutes}`;
}

export function formatAlert({ kind, finding }: Alert, stuck: StuckRefresh | null): string {
  const first = stuck === null || kind !== 'upgrade-waiting' ? '' : `${formatStalledUpgrade(stuck)}. `;
  return `${first}${formatFindingTitle(finding)}. ${formatFindingCause(finding)} ${formatRemediationText(finding)}`;
}

/** What comes to no member by itself is an offer, and no trouble ahead. */
export function formatEarlyWarning(cluster: string, warning: Alert): string {
  const isAvailableUpdate = warning.severity === 'info' && warning.finding.way.command?.name === 'upgrade';
  return `${cluster}${isAvailableUpdate ? '' : ', before it becomes trouble'}: ${formatAlert(warning, null)}`;
}

export function formatAlertResolved(
  { runs, title }: Incident,
  { badSince, goodSince }: NotificationOfKind<'over'>,
): string {
  const duration = badSince === null ? '' : ` after ${formatDuration(goodSince - badSince)} out of step`;
  const runsNote = runs.length === 0 ? '' : ` Runs meanwhile: ${runs.join(', ')}.`;
  return `Every member serves and is in step again${duration}; seen twice. ${title}.${runsNote}`;
}

export function formatMonitoringState(cluster: string, isOn: boolean): string {
  return isOn ? `${cluster} is watched.` : `${cluster} is not watched any more.`;
}

/** `until`: that moment, as it is shown. */
export function formatMuted(cluster: string, leftMs: number, until: string): string {
  return `The watch says nothing of ${cluster} for ${formatDuration(leftMs)}, until ${until}; it goes on looking, and what it sees is on record.`;
}

export function formatWatchNeedsCluster(action: string): string {
  return `watch ${action} needs the cluster that it is about.`;
}

/** Why a silence can't end then; `missing`: no end was given. */
export type MuteEndError =
  | { readonly of: 'missing' | 'over' | 'too-long' }
  | { readonly of: 'unread'; readonly typed: string; readonly fault: TimeError };

export function buildMuteEndProblem(cluster: string, error: MuteEndError): Pick<Problem, 'text' | 'next'> {
  return {
    text: formatMuteEndError(error),
    next: richText`${unprefixedCommand(`watch mute ${cluster} 2h`)}, or 18:00 (UTC), or 2026-11-23T18:00Z`,
  };
}

function formatMuteEndError(error: MuteEndError): string {
  switch (error.of) {
    case 'missing':
      return 'watch mute needs its end.';
    case 'over':
      return 'That moment is over.';
    case 'too-long':
      return 'A silence lasts 30 days at most.';
    case 'unread':
      return `${quoteInput(error.typed)} ${formatTimeError(error.fault)}.`;
    default:
      return assertNever(error);
  }
}
