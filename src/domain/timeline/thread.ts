/**
 * Selects the timeline entries that are posted in the thread of their run or incident: the events that a person who
 * joins late needs. Steps stay on the run's card.
 */
import { canonicalJson, sha256 } from '../common/canonical-json.ts';
import type { Platform } from '../common/person.ts';
import type { RefusalCode } from '../finding/refusal-codes.ts';
import type { EntryPayload } from './event-payloads.ts';
import { isByLockstep, type TimelineEntry, type TimelineKind } from './timeline.ts';

/**
 * A console already prints the reply to each command and each change of a card, so it gets fewer events than a chat. It
 * does get one line per step, because a pipe cannot redraw the run's card.
 */
type Audience = 'chat' | 'console' | 'all' | 'none';

export function isPostedInThread(entry: TimelineEntry, platform: Platform): boolean {
  if (entry.says?.some((payload) => 'isImplied' in payload) === true) return false;
  const rule = AUDIENCES[entry.kind] ?? 'none';
  const audience = typeof rule === 'string' ? rule : rule(entry, entry.says?.[0]);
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

type AudienceRule = Audience | ((entry: TimelineEntry, payload: EntryPayload | undefined) => Audience);

/** The alert, or the end of the run, already says what Lockstep did. */
const IF_BY_USER: AudienceRule = (entry) => (isByLockstep(entry) ? 'none' : 'chat');

const AUDIENCES: Readonly<Partial<Record<TimelineKind, AudienceRule>>> = {
  'incident-opened': IF_BY_USER,
  'incident-acknowledged': 'chat',
  'incident-lead': 'chat',
  'incident-worsened': (entry) => (isByLockstep(entry) ? 'none' : 'all'),
  'incident-deescalated': 'all',
  'incident-mitigated': IF_BY_USER,
  'incident-resolved': 'chat',
  'incident-reopened': 'chat',
  // The run's card says who requested it and why. Lockstep's own entries of this kind are reminders.
  'approval-asked': (entry) => (isByLockstep(entry) ? 'all' : 'none'),
  // In an incident, that card is in the thread too, and names the approvers.
  'approval-given': ({ incident }, payload) =>
    incident !== null && payload?.code === 'approved' && payload.glass === null ? 'console' : 'all',
  'approval-refused': (_, payload) =>
    payload?.code === 'refused' && lacksOnlyConfirmation(payload.reasons) ? 'none' : 'chat',
  rejected: 'all',
  expired: 'all',
  'run-started': (_, payload) => (payload?.code === 'starts' && payload.isScheduled === true ? 'all' : 'none'),
  'step-done': ({ member }) => (member === null ? 'console' : 'none'),
  'run-stale': 'all',
  'run-paused': 'all',
  'run-resumed': 'all',
  'run-ended': 'chat',
  'watch-said': getMonitoringAudience,
  note: getNoteAudience,
};

function getMonitoringAudience({ run }: TimelineEntry, payload: EntryPayload | undefined): Audience {
  // Reminders and the notices of a relapse and a return are posted in the channel itself.
  return run !== null || ['reminder', 'relapse', 'reachable'].includes(payload?.code ?? '') ? 'none' : 'all';
}

function getNoteAudience(entry: TimelineEntry, payload: EntryPayload | undefined): Audience {
  const { run, author } = entry;
  if (['starts-soon', 'start-blocked', 'start-possible'].includes(payload?.code ?? '')) return 'all';
  if (payload?.code === 'incident-summary' || payload?.code === 'incident-title')
    return isByLockstep(entry) ? 'none' : 'chat';
  if (payload?.code === 'incident-report') return 'chat';
  if (payload?.code === 'incident-report-reminder') return 'all';
  if (payload?.code === 'impact') return payload.isWorse ? 'chat' : 'none';
  // A note with an author quotes a message that is in the chat already.
  return payload === undefined && run === null && author === undefined ? 'all' : 'none';
}
