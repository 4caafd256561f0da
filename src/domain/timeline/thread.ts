/**
 * Selects the timeline entries that are posted in the thread of their run or incident: the events that a person who
 * joins late needs. Steps stay on the run's card.
 */
import { canonicalJson, sha256 } from '../common/canonical-json.ts';
import type { Platform } from '../common/person.ts';
import type { RefusalCode } from '../enums/refusal-codes.ts';
import type { EntryPayload } from '../message-params/event-payloads.ts';
import { isByLockstep, type TimelineEntry } from './timeline.ts';

/**
 * A console already prints the reply to each command and each change of a card, so it gets fewer events than a chat. It
 * does get one line per step, because a pipe cannot redraw the run's card.
 */
type Audience = 'chat' | 'console' | 'all' | 'none';

export function isPostedInThread(entry: TimelineEntry, platform: Platform): boolean {
  const audience = getAudience(entry);
  return audience === 'all' || audience === (platform === 'console' ? 'console' : 'chat');
}

/** Entries with the same key are posted once per thread, so that repeated clicks on a denied button do not flood it. */
export function getThreadKey({ kind, actor, says = [], sequence }: TimelineEntry): string {
  return kind === 'approval-refused' ? `r${sha256(canonicalJson([actor, says])).slice(0, 12)}` : `t${sequence}`;
}

const CONFIRMATIONS: ReadonlySet<RefusalCode> = new Set(['confirm-dead', 'confirm-stop', 'break-glass-required']);

/** Whether an approval was refused only for a missing or mistyped confirmation. */
export function lacksOnlyConfirmation(reasons: readonly RefusalCode[]): boolean {
  return reasons.every((reason) => CONFIRMATIONS.has(reason));
}

function getAudience(entry: TimelineEntry): Audience {
  const [payload] = entry.says ?? [];
  switch (entry.kind) {
    case 'approval-given':
    case 'rejected':
    case 'expired':
    case 'run-stale':
    case 'run-paused':
    case 'run-resumed':
    case 'incident-worsened':
    case 'incident-deescalated':
      return 'all';
    case 'run-ended':
    case 'incident-acknowledged':
    case 'incident-lead':
    case 'incident-reopened':
    case 'incident-resolved':
      return 'chat';
    // The alert, or the end of the run, already says so.
    case 'incident-opened':
    case 'incident-mitigated':
      return isByLockstep(entry) ? 'none' : 'chat';
    case 'approval-asked':
      return isByLockstep(entry) ? 'all' : 'chat';
    case 'approval-refused':
      return payload?.code === 'refused' && lacksOnlyConfirmation(payload.reasons) ? 'none' : 'chat';
    case 'run-started':
      return payload?.code === 'starts' && payload.isScheduled === true ? 'all' : 'none';
    case 'step-done':
      return entry.member === null ? 'console' : 'none';
    // The reminder of a paused run is posted in the channel itself.
    case 'watch-said':
      return entry.run === null ? 'all' : 'none';
    case 'note':
      return getNoteAudience(entry, payload);
    default:
      return 'none';
  }
}

function getNoteAudience({ run, author }: TimelineEntry, payload: EntryPayload | undefined): Audience {
  if (payload?.code === 'starts-soon') return 'all';
  if (payload?.code === 'impact') return payload.isWorse ? 'chat' : 'none';
  // A note with an author quotes a message that is in the chat already.
  return payload === undefined && run === null && author === undefined ? 'all' : 'none';
}
