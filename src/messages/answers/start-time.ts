/** Why a run can't be planned for that moment. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { momentWords, spanFaultWords } from '../spans.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { AccessSays } from '../../domain/message-params/access.ts';
import type { MomentFault } from '../../domain/time/duration-errors.ts';
import { accessWords } from '../access.ts';
import { typedWord } from './lines.ts';

export type StartFault =
  | { readonly of: 'unread'; readonly typed: string; readonly fault: MomentFault }
  | { readonly of: 'over' | 'passed' | 'too-far'; readonly at: number }
  | { readonly of: 'no-window'; readonly cluster: ClusterName }
  | { readonly of: 'outside'; readonly at: number; readonly window: AccessSays };

export function startFaultWords(fault: StartFault): string {
  switch (fault.of) {
    case 'unread':
      return `${typedWord(fault.typed)} ${spanFaultWords(fault.fault)}.`;
    case 'over':
      return `${momentWords(fault.at)} is over.`;
    case 'passed':
      return `The start time, ${momentWords(fault.at)}, passed while the plan was being prepared.`;
    case 'too-far':
      return `${momentWords(fault.at)} is more than 30 days ahead.`;
    case 'no-window':
      return `Cluster ${fault.cluster} has no change window.`;
    case 'outside':
      return `${momentWords(fault.at)} is outside of the change window. ${accessWords(fault.window)}`;
    default:
      return assertNever(fault);
  }
}

export function otherStartWords(isOutside: boolean): string {
  return isOutside
    ? 'Name a moment within it, or take the next one with --at window.'
    : 'Name a moment in UTC, as in --at "tue 02:00".';
}

export function laterStartWords(): string {
  return 'Choose a later time, or leave out --at to start on approval.';
}
