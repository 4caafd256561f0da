/** Replies to `watch CLUSTER`, and to `watch` commands whose words do not fit together. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { richText, type RichText, unprefixedCommand } from '../../domain/common/rich-text.ts';
import type { TimeError } from '../../domain/time/duration.ts';
import { clockTime, formatTimeError } from '../../text/time.ts';
import { quoteInput } from './parse-errors.ts';

export function formatWatchActionFirst(): string {
  return 'Nothing was run. "watch" takes the action before the cluster.';
}

export function formatOnlyMuteEnds(): string {
  return 'Nothing was run, because the time would have no effect. Only "watch mute" ends at a given time.';
}

export function formatReasonNeedsOption(): string {
  return 'Nothing was run. "watch off" takes one cluster, and a reason needs --reason before it.';
}

export function formatNotMonitored(cluster: string): string {
  return `Monitoring is off for ${cluster}. To turn it on, type "watch on ${cluster}".`;
}

export function formatMuteCoversCluster(member: string, cluster: string): string {
  return `Nothing was muted. A mute always covers a whole cluster, so muting ${member} would silence all members of ${cluster}.`;
}

export function formatWatchNeedsCluster(action: string): string {
  return `watch ${action} requires a cluster name.`;
}

/**
 * Why the end time of a mute is invalid. `missing`: none was given. `over`: it is in the past. `unread`: it could not
 * be parsed.
 */
export type MuteEndError =
  | { readonly of: 'missing' | 'over' | 'too-long' | 'recurring' | 'backward' }
  /** The period is under way until `currentEnd`, but its next occurrence could be meant too. */
  | { readonly of: 'under-way'; readonly currentEnd: number; readonly from: number; readonly until: number }
  | { readonly of: 'unread'; readonly typed: string; readonly error: TimeError };

export function buildMuteEndProblem(cluster: string, error: MuteEndError): Pick<Problem, 'text' | 'next'> {
  return { text: formatMuteEndError(error), next: formatMuteHint(cluster, error) };
}

function formatMuteHint(cluster: string, error: MuteEndError): RichText {
  const mute = (period: string): RichText => unprefixedCommand(`watch mute ${cluster} ${period}`);
  if (error.of === 'under-way') {
    const next = `from ${clockTime(error.from)} to ${clockTime(error.until)}`;
    return richText`${mute(`until ${clockTime(error.currentEnd)}`)} or ${mute(next)}`;
  }
  const isUnreadPeriod = error.of === 'unread' && (error.error.of === 'range' || looksLikePeriod(error));
  return isUnreadPeriod || error.of === 'recurring' || error.of === 'backward'
    ? richText`For a period, ${mute('from sunday 02:00 to 04:00')}`
    : richText`${mute('2h')}, or 18:00 (UTC), or sat 06:00. A reason goes after --reason`;
}

function looksLikePeriod({ typed, error }: Extract<MuteEndError, { readonly of: 'unread' }>): boolean {
  return error.of === 'neither' && /\w\s*[-\u2013\u2014]\s*\w|\bfrom\b/i.test(typed.replace(/\d{4}-\d\d-\d\d/, ''));
}

export function formatMuteEndError(error: MuteEndError): string {
  switch (error.of) {
    case 'missing':
      return 'watch mute requires a duration or an end time.';
    case 'over':
      return 'That time is in the past.';
    case 'recurring':
      return 'A mute cannot repeat. Set one for the next window.';
    case 'backward':
      return 'The mute would end before it starts.';
    case 'under-way':
      return 'That period has already begun, so it could mean the rest of this one or the next one.';
    case 'too-long':
      return 'Alerts can be muted for at most 30 days.';
    case 'unread':
      return looksLikePeriod(error)
        ? `${quoteInput(error.typed)} is not a valid period: write "from START to END", with both times as in 22:00.`
        : `${quoteInput(error.typed)} ${formatTimeError(error.error)}.`;
    default:
      return assertNever(error);
  }
}

export function formatSplitWarningName(kind: string, subject: string): string {
  return `Nothing was accepted. A warning's name is one word, such as ${quoteInput(`${kind}:${subject}`)}.`;
}

export function formatUnlabeledReason(text: string): string {
  return `Nothing was accepted. ${quoteInput(text)} is not a duration or time, and a reason needs --reason before it.`;
}

export function formatTimeInReason(time: string): string {
  return `Nothing was accepted. ${quoteInput(time)} could be the end of the acceptance, or part of the reason.`;
}

export function formatEndChoice(withEnd: RichText, withoutEnd: RichText): RichText {
  return richText`${withEnd} or, for no end time, ${withoutEnd}`;
}
