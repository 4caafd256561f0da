/** Says in a few words why a run paused or was canceled. The text follows the word "because" in a heading. */
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { findStepCause } from './step.ts';

const CAUSES: Readonly<Partial<Record<RunEvent['code'], string>>> = {
  'start-missed': 'Lockstep was down at the scheduled time',
  'approvals-lapsed': 'its approval is no longer valid',
  'approval-expired': 'its approval expired',
  'needs-approval': 'it needs a new approval',
  'outside-window': 'it is outside the maintenance window',
  'other-version': 'Lockstep was updated after the approval',
  'other-code': 'Lockstep was updated after the approval',
  'needs-shell': 'its scripts need shell access',
  'digest-differs': 'the stored plan differs from the approved plan',
  'upgrade-not-done': 'its upgrade did not succeed',
  'rollout-held': 'the rollout has stopped',
  'other-run-open': 'another run had not ended',
  'not-configured': 'the cluster is no longer configured',
  'worker-lost': 'Lockstep had an internal error',
  'often-stopped': 'Lockstep kept stopping',
  'long-down': 'Lockstep was down for too long',
  restored: 'Lockstep was restored from a backup',
  'earlier-copy': "Lockstep's database may be an outdated copy",
  'unknown-traces': "Lockstep's database is an outdated copy",
  'held-by': 'another Lockstep installation has locked the cluster',
  'no-marker': 'its lock could not be acquired',
  'not-marked': 'its lock could not be acquired',
  'lock-rejected': 'its lock could not be acquired',
  silent: 'a member did not respond',
  'lease-expired': 'its lock expired',
  'lease-lost': 'its lock was lost',
  'marker-gone': 'its lock was lost',
  changed: 'the cluster has changed',
  misfit: 'the cluster has changed',
  'gate-closed': 'the next step is not safe yet',
  'update-reverted': "a host's update was reverted",
  'packages-unread': 'an updated host could not be checked',
  'not-in-step': 'the final verification failed',
  'end-missed': 'the final verification failed',
};

export function formatStaleCause([first]: readonly RunEvent[]): string {
  return (first === undefined ? undefined : CAUSES[first.code]) ?? 'the cluster has changed';
}

export interface PauseCause {
  readonly text: string;
  /** The members that the cause is about, unless the text names them. */
  readonly where?: string;
  /** The events that the text says in full. */
  readonly covers: readonly RunEvent[];
}

/** A longer cause stays in the body of the card. */
const MAX_CAUSE_LENGTH = 80;

/** Puts the reasons of a refused resume in its place, so that they come before those of the original pause. */
export function listPauseEvents(explanation: readonly RunEvent[]): readonly RunEvent[] {
  return explanation.flatMap((event) => (event.code === 'not-resumed' ? event.why : [event]));
}

/** Returns null if the events have no cause that fits a heading. */
export function findPauseCause(explanation: readonly RunEvent[], pkg: Packaging): PauseCause | null {
  const events = listPauseEvents(explanation);
  const [first] = events;
  if (first === undefined) return null;
  if (first.code === 'step-open') return findMissingHost(first, events) ?? findSharedStepCause(events, pkg);
  const text = CAUSES[first.code];
  const covers = events.filter(
    ({ code }) => (code === 'needs-approval' || code === 'end-missed') && CAUSES[code] === text,
  );
  return text === undefined ? null : { text, covers };
}

function findMissingHost(step: RunEvent<'step-open'>, events: readonly RunEvent[]): PauseCause | null {
  const host = events.find((event) => event.code === 'host-not-back' && event.member === step.member);
  if (host === undefined || step.note?.code !== 'limit') return null;
  const text = `${step.member} has not come back after ${formatDuration(step.note.seconds * 1000)}`;
  return { text, covers: [step, host] };
}

function findSharedStepCause(events: readonly RunEvent[], pkg: Packaging): PauseCause | null {
  const steps = events.filter((event) => event.code === 'step-open');
  const [text, ...others] = steps.map(({ note }) => findStepCause(note, pkg));
  if (text == null || text.length > MAX_CAUSE_LENGTH || others.some((other) => other !== text)) return null;
  return { text, where: listTruncated([...new Set(steps.map(({ member }) => member))]), covers: steps };
}

/** Formats a pause as `recovery paused on m1, because the connection was lost`. `name` may end with that member. */
export function formatPaused(name: string, { text, where }: PauseCause): string {
  const place = where === undefined || name.endsWith(` ${where}`) ? '' : ` on ${where}`;
  return `${name} paused${place}, because ${text}`;
}
