/** Why a run can't be planned for that moment. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { AccessDenialParams } from '../../domain/message-params/access.ts';
import type { TimeError } from '../../domain/time/duration.ts';
import { formatAccessDenied } from '../access.ts';
import { formatScheduledTime, formatTimeError } from '../time.ts';
import { quoteInput } from './parse-errors.ts';

export type StartTimeError =
  | { readonly of: 'unread'; readonly typed: string; readonly fault: TimeError }
  | { readonly of: 'over' | 'passed' | 'too-far'; readonly at: number }
  | { readonly of: 'no-window'; readonly cluster: ClusterName }
  | { readonly of: 'outside'; readonly at: number; readonly window: AccessDenialParams };

export function formatStartTimeError(error: StartTimeError): string {
  switch (error.of) {
    case 'unread':
      return `${quoteInput(error.typed)} ${formatTimeError(error.fault)}.`;
    case 'over':
      return `${formatScheduledTime(error.at)} is over.`;
    case 'passed':
      return `The start time, ${formatScheduledTime(error.at)}, passed while the plan was being prepared.`;
    case 'too-far':
      return `${formatScheduledTime(error.at)} is more than 30 days ahead.`;
    case 'no-window':
      return `Cluster ${error.cluster} has no change window.`;
    case 'outside':
      return `${formatScheduledTime(error.at)} is outside of the change window. ${formatAccessDenied(error.window)}`;
    default:
      return assertNever(error);
  }
}

export function formatStartTimeHint(isOutside: boolean): string {
  return isOutside
    ? 'Name a moment within it, or take the next one with --at window.'
    : 'Name a moment in UTC, as in --at "tue 02:00".';
}

export function formatLaterStartHint(): string {
  return 'Choose a later time, or leave out --at to start on approval.';
}
