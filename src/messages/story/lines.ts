/**
 * Words a timeline entry as one line, such as "Ben approved the recovery". The thread, `timeline` and the report all
 * use these lines. The exports have the stored text, with digests and full identities.
 */
import { formatInstanceFate } from '../impact.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';
import { truncate } from '../../domain/common/truncate.ts';
import type { EntryPayload, IncidentEvent, RunEvent } from '../../domain/message-params/event-payloads.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run } from '../../domain/run/run.ts';
import { listAffectedMembers } from '../../domain/run/steps.ts';
import { lacksOnlyConfirmation } from '../../domain/timeline/thread.ts';
import { BREAK_GLASS_PREFIX, isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { inflect, listTruncated, lowercaseFirst, splitSentences } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { runNoun } from '../cards/values.ts';
import { formatRunEventsForCard, isRunEvent } from '../runs/run.ts';

/** About two lines on a phone. What a user wrote may be longer. */
const MAX_EVENT_LENGTH = 80;
const MAX_QUOTE_LENGTH = 240;

interface Subjects {
  /** The entry's actor. */
  readonly who: string;
  /** The entry's run, as in `the removal of m3`. */
  readonly what: string;
  readonly run: Run | undefined;
}

/** `run` is the entry's run, if it has one that is still stored. `maxNoteLength` limits the text of a user's note. */
export function formatEventLine(
  entry: TimelineEntry,
  run: Run | undefined,
  maxNoteLength: number = MAX_QUOTE_LENGTH,
): string {
  const who = isByLockstep(entry) ? 'Lockstep' : toDisplayName(entry.actor);
  const what = run === undefined ? `run ${entry.run ?? ''}` : `the ${runNoun(run)}`;
  const [payload, ...rest] = getEntryPayloads(entry);
  const line =
    payload === undefined ? null : formatPayload(entry, payload, rest.filter(isRunEvent), { who, what, run });
  if (line !== null) return line;
  if (entry.kind === 'note' && !isByLockstep(entry)) return `${who}: ${truncate(entry.text, maxNoteLength)}`;
  const summary = shorten(entry.text.replace(`Run ${entry.run ?? ''}`, capitalize(what)));
  return isByLockstep(entry) ? summary : `${who}: ${summary}`;
}

function formatPayload(
  entry: TimelineEntry,
  payload: EntryPayload,
  details: readonly RunEvent[],
  subjects: Subjects,
): string | null {
  if ('incident' in payload) return formatIncidentEvent(entry, payload, subjects.who);
  if (payload.code === 'trouble') return formatDetected(shorten(entry.text));
  if (payload.code === 'impact') return entry.text.replace(/\.$/, '');
  if (!isRunEvent(payload)) return null;
  return formatDecision(payload, subjects) ?? formatProgress(payload, details, subjects);
}

export function formatDetected(problem: string): string {
  return `Detected: ${problem}`;
}

function formatDecision(event: RunEvent, { who, what }: Subjects): string | null {
  switch (event.code) {
    case 'approval-asked':
      return `${who} requested ${what}${quote(event.why)}`;
    case 'approved':
    case 'reapproved': {
      const dead = event.dead === undefined ? '' : ` and confirmed ${listTruncated(event.dead)} as dead`;
      const line = `${who} approved ${what}${event.code === 'reapproved' ? ' again' : ''}${dead}`;
      return event.glass === null ? line : `${BREAK_GLASS_PREFIX}: ${line}${quote(event.glass)}`;
    }
    case 'rejected':
      return `${who} rejected ${what}${quote(event.why)}`;
    case 'refused':
      if (event.reasons.includes('confirm-dead') && lacksOnlyConfirmation(event.reasons))
        return `${who} tried to approve ${what}, but did not type the right member names`;
      return `${who} tried to ${event.act === 'vouch' ? 'mark a step as done in' : event.act} ${what}, but ${formatDenial(event)}`;
    case 'plan-refused':
      return `Lockstep refused ${who}'s request for "${event.strategy ?? 'recover'}"`;
    case 'abort-asked':
      return `${who} asked to abort ${what}`;
    case 'ended-at-rest':
      return `${who} aborted ${what}`;
    case 'resumed':
      return `${toDisplayName(event.by)} ${event.verdict === 'retry' ? `resumed ${what}` : `marked a step of ${what} as done`}`;
    default:
      return null;
  }
}

function formatDenial({ reasons }: RunEvent<'refused'>): string {
  if (lacksOnlyConfirmation(reasons)) return 'did not give the required confirmation';
  if (reasons.includes('not-allowed')) return 'is not allowed to';
  if (reasons.includes('own-approval')) return 'is its requester';
  return reasons.includes('outside-change-window') ? 'the maintenance window is closed' : 'was refused';
}

const RUN_STATES: Readonly<Record<RunEvent<'stands'>['as'], string>> = {
  paused: 'paused',
  stale: 'was stopped',
  failed: 'failed',
  aborted: 'was aborted',
  'aborted-before-start': 'was aborted before its first step',
  'never-started': 'was approved but never started',
  accepted: 'was marked as complete (not verified)',
  'rolled-back': 'was rolled back',
};

function formatProgress(event: RunEvent, details: readonly RunEvent[], subjects: Subjects): string | null {
  const { what, run } = subjects;
  switch (event.code) {
    case 'starts':
      return `${capitalize(what)} started`;
    case 'taken-up':
      return `Lockstep restarted and continues ${what}`;
    case 'stands': {
      const by = details.find((one) => one.code === 'aborted')?.by ?? null;
      if (by !== null) return `${toDisplayName(by)} aborted ${what}`;
      return joinLine(`${capitalize(what)} ${RUN_STATES[event.as]}`, formatCause(details, run));
    }
    case 'about':
      return joinLine(`${capitalize(what)} is still paused`, formatCause(details, run));
    case 'ended': {
      const result = `${capitalize(what)} ${event.as === 'succeeded' ? 'succeeded' : 'was marked as complete'}`;
      const open = details.find((one) => one.code === 'not-in-step');
      return joinLine(
        formatReturn(run),
        `${result} after ${formatDuration(event.seconds * 1000)}`,
        run === undefined ? null : formatInstanceFate(run),
        open === undefined ? null : `Still open: ${shorten(open.title)}`,
      );
    }
    default:
      return null;
  }
}

/** Returns the first reason for a run's state. Its card has the rest. */
function formatCause(details: readonly RunEvent[], run: Run | undefined): string | null {
  const text = richTextToString(formatRunEventsForCard(details, getPackaging(run?.plan ?? {})));
  const [first] = splitSentences(text);
  return first === undefined ? null : truncate(first, MAX_QUOTE_LENGTH);
}

/** A run that ends during an incident has verified the members that it waited for. */
function formatReturn(run: Run | undefined): string | null {
  const members = run?.incident == null ? [] : [...new Set(listAffectedMembers(run, 'await-ready'))];
  if (run === undefined || members.length === 0) return null;
  return `${getPackaging(run.plan).product} is back on ${listTruncated(members)}`;
}

function formatIncidentEvent(entry: TimelineEntry, event: IncidentEvent, who: string): string {
  if (event.code === 'incident-opened') return `${who} opened a ${event.severity} incident: ${shorten(event.title)}`;
  if (event.code === 'incident-lead') return `${toDisplayName(event.who)} leads the incident`;
  const verb = event.code.replace('incident-', '');
  if (!isByLockstep(entry)) {
    const action = 'severity' in event ? `set the severity to ${event.severity}` : `${verb} the incident`;
    return `${who} ${action}${quote(event.why)}`;
  }
  // The end of the run, just before, is the reason for a mitigation.
  const why =
    event.why === null || event.code === 'incident-mitigated' ? '' : `: ${lowercaseFirst(shorten(event.why))}`;
  return `The incident is ${'severity' in event ? `now ${event.severity}` : verb}${why}`;
}

const STATE_WORDS: Readonly<Record<NonNullable<TimelineEntry['state']>, string>> = {
  serving: 'online',
  waiting: 'not ready',
  'crash-looping': 'crash-looping',
  stopped: 'stopped',
  patched: 'patched',
  unreachable: 'unreachable',
  unknown: 'in an unknown state',
};

export function formatStateChange(members: readonly string[], { state = 'unknown', finding }: TimelineEntry): string {
  const predicate =
    finding === 'quorum-lost'
      ? inflect(members.length, 'has no quorum', 'have no quorum')
      : `${inflect(members.length, 'is', 'are')} ${STATE_WORDS[state]}`;
  return `${listTruncated(members)} ${predicate}`;
}

/** A line of one sentence has no period. */
function joinLine(...all: readonly (string | null)[]): string {
  const sentences = all.flatMap((one) => one?.replace(/\.$/, '') ?? []);
  return sentences.join('. ') + (sentences.length > 1 ? '.' : '');
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function quote(text: string | null): string {
  return text === null ? '' : `: “${truncate(text, MAX_QUOTE_LENGTH)}”`;
}

/** Returns the first sentence, or only its lead if the rest follows a colon and is too long. */
function shorten(text: string): string {
  const sentence = (splitSentences(text)[0] ?? text).replace(/\.$/, '');
  const lead = /^(.{20,}?): /.exec(sentence)?.[1] ?? sentence;
  return truncate(sentence.length <= MAX_EVENT_LENGTH ? sentence : lead, 2 * MAX_EVENT_LENGTH);
}
