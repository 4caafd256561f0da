/** Words a timeline entry as one short line, such as "Ben approved the recovery". The exports have the full text. */
import { truncate } from '../../domain/common/truncate.ts';
import type { EntryPayload } from '../../domain/message-params/event-payloads.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { BREAK_GLASS_PREFIX, type MemberState, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { inflect, listTruncated, splitSentences } from '../../text/grammar.ts';
import type { Run } from '../../domain/run/run.ts';
import { runNoun } from '../cards/values.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import { formatDuration } from '../../text/time.ts';

/** About two lines on a phone. What a user wrote may be longer. */
const MAX_EVENT_LENGTH = 80;
const MAX_QUOTE_LENGTH = 240;

const STATE_WORDS: Readonly<Record<MemberState, string>> = {
  serving: 'online',
  waiting: 'not ready',
  'crash-looping': 'crash-looping',
  stopped: 'stopped',
  patched: 'patched',
  unreachable: 'unreachable',
  unknown: 'in an unknown state',
};

export function formatStateChange(members: readonly string[], state: MemberState): string {
  return `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} ${STATE_WORDS[state]}`;
}

/** `ownRun` is the entry's run, if it has one that is still stored. */
export function formatEventLine(entry: TimelineEntry, ownRun: Run | undefined): string {
  const noun = ownRun === undefined ? undefined : runNoun(ownRun);
  const run = noun === undefined ? `run ${entry.run ?? ''}` : `the ${noun}`;
  const who = formatActor(entry.actor);
  const payloads = getEntryPayloads(entry);
  const line = payloads.map((payload) => formatPayload(payload, who, run)).find((one) => one !== null);
  if (line !== undefined) return line;
  if (entry.kind === 'note' && entry.actor !== 'lockstep') return `${who}: ${truncate(entry.text, MAX_QUOTE_LENGTH)}`;
  const summary = shorten(
    noun === undefined ? entry.text : entry.text.replace(`Run ${entry.run ?? ''}`, `The ${noun}`),
  );
  return entry.actor === 'lockstep' ? summary : `${who}: ${summary}`;
}

/** A console user is recorded with the OS user, which the exports show. */
function formatActor(actor: string): string {
  return actor === 'lockstep' ? 'Lockstep' : toDisplayName(actor);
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

function formatPayload(payload: EntryPayload, who: string, run: string): string | null {
  if ('incident' in payload) return formatIncidentEvent(payload, who);
  if (payload.code === 'approval-asked') return `${who} requested ${run} (${payload.run})${quote(payload.why)}`;
  if (payload.code === 'approved' || payload.code === 'reapproved') {
    const dead = payload.dead === undefined ? '' : ` and confirmed ${listTruncated(payload.dead)} as dead`;
    const line = `${who} approved ${run}${payload.code === 'reapproved' ? ' again' : ''}${dead}`;
    return payload.glass === null ? line : `${BREAK_GLASS_PREFIX}: ${line}${quote(payload.glass)}`;
  }
  if (payload.code === 'rejected') return `${who} rejected ${run}${quote(payload.why)}`;
  if (payload.code === 'refused') return `${who} was not allowed to decide on ${run}`;
  if (payload.code === 'abort-asked') return `${who} asked to abort ${run}`;
  if (payload.code === 'starts') return `${capitalize(run)} started`;
  if (payload.code === 'resumed') {
    const actor = formatActor(payload.by);
    return payload.verdict === 'retry' ? `${actor} resumed ${run}` : `${actor} marked a step of ${run} as done`;
  }
  if (payload.code === 'ended' && payload.as === 'succeeded')
    return `${capitalize(run)} succeeded after ${formatDuration(payload.seconds * 1000)}`;
  return null;
}

function formatIncidentEvent(event: Extract<EntryPayload, { incident: string }>, who: string): string {
  if (event.code === 'incident-opened')
    return `${who} opened incident ${event.incident} (${event.severity}): ${shorten(event.title)}`;
  if (event.code === 'incident-lead') return `${formatActor(event.who)} leads the incident`;
  // Lockstep's own reason repeats the event before it.
  const why = who === 'Lockstep' ? '' : quote(event.why);
  if ('severity' in event) return `${who} set the severity to ${event.severity}${why}`;
  const verb = event.code.replace('incident-', '');
  return who === 'Lockstep' ? `The incident was ${verb}` : `${who} ${verb} the incident${why}`;
}
