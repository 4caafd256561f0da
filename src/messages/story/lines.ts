/**
 * Words a timeline entry as one line, such as "Ada asked to start LXD on m1". The thread, `timeline` and the report all
 * use these lines. The exports have the stored text, with digests and full identities.
 */
import { removesFailedJoin } from '../../domain/plan/plan.ts';
import { formatMeasuredDowntime } from '../runs/downtime.ts';
import { formatInstanceOutcome } from '../runs/verification.ts';
import { formatInstanceFate } from '../impact.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';
import { truncate } from '../../domain/common/truncate.ts';
import type { EntryPayload, IncidentEvent, RunEvent } from '../../domain/timeline/event-payloads.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run } from '../../domain/run/run.ts';
import { listAffectedMembers } from '../../domain/run/steps.ts';
import { lacksOnlyConfirmation } from '../../domain/timeline/thread.ts';
import { BREAK_GLASS_PREFIX, isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { capitalize, inflect, listTruncated, splitSentences, truncateTitle } from '../../text/grammar.ts';
import { formatDuration, clockTime } from '../../text/time.ts';
import { formatRunAction } from '../cards/values.ts';
import { formatSharedRevisionChange } from '../probe-changes.ts';
import { formatRunFacts, isRunEvent } from '../runs/run.ts';
import { findPauseCause, formatPaused } from '../runs/stop-cause.ts';

/** About two lines on a phone. What a user wrote may be longer. */
const MAX_EVENT_LENGTH = 80;
const MAX_QUOTE_LENGTH = 240;

interface Subjects {
  /** The entry's actor. */
  readonly who: string;
  /** The entry's run, as in `the run to remove m3`. */
  readonly what: string;
  /** The same before it has started, as in `the plan to remove m3`. */
  readonly plan: string;
  readonly run: Run | undefined;
  /** The time of the entry. */
  readonly now: number;
}

/** `run` is the entry's run, if it has one that is still stored. `maxNoteLength` limits the text of a user's note. */
export function formatEventLine(
  entry: TimelineEntry,
  run: Run | undefined,
  maxNoteLength: number = MAX_QUOTE_LENGTH,
): string {
  const who = isByLockstep(entry) ? 'Lockstep' : toDisplayName(entry.actor);
  const id = `run ${entry.run ?? ''}`;
  const what = run === undefined ? id : `the run to ${formatRunAction(run, 'base')}`;
  const plan = run === undefined ? id : `the plan to ${formatRunAction(run, 'base')}`;
  const [payload, ...rest] = getEntryPayloads(entry);
  const line =
    payload === undefined
      ? null
      : formatPayload(entry, payload, rest.filter(isRunEvent), { who, what, plan, run, now: entry.happenedAt });
  if (line !== null) return line;
  if (entry.kind === 'finding-cleared') return entry.text.replace(/(?<=: ).*/s, shorten);
  if (entry.kind === 'note' && !isByLockstep(entry)) return `${who}: ${toOneLine(entry.text, maxNoteLength)}`;
  const isBeforeStart = entry.kind === 'approval-asked' || entry.kind === 'expired';
  const summary = shorten(entry.text.replace(capitalize(id), capitalize(isBeforeStart ? plan : what)));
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
  if (payload.code === 'watch-changed') return entry.text;
  if (payload.code === 'impact' || payload.code === 'over') return entry.text.replace(/\.$/, '');
  return isRunEvent(payload) ? formatRunLine(payload, subjects, details) : null;
}

export function formatDetected(problem: string): string {
  return `Detected: ${problem}`;
}

type LineFormatter<C extends RunEvent['code']> = (
  event: RunEvent<C>,
  subjects: Subjects,
  details: readonly RunEvent[],
) => string;

/** An entry with any other code is shown as the first sentence of its stored text. */
const RUN_LINES: { readonly [C in RunEvent['code']]?: LineFormatter<C> } = {
  'plan-refused': ({ strategy = 'recover', reasons }, { who }) =>
    reasons.includes('nothing-to-do')
      ? `${who} requested "${strategy}", which had nothing to do`
      : `Lockstep refused ${who}'s request for "${strategy}"`,
  'approval-asked': ({ why }, { who, what, run }) =>
    `${who} ${run === undefined ? `requested ${what}` : `asked to ${formatRunAction(run, 'base')}`}${quote(why)}`,
  unplanned: (event) => formatDetails([event], undefined),
  approved: formatApproval,
  reapproved: formatApproval,
  rejected: ({ why }, { who, plan }) => `${who} rejected ${plan}${quote(why)}`,
  refused: (event, subjects) =>
    `${subjects.who} tried to ${formatAttempt(event, subjects)}, but ${formatDenial(event)}`,
  scheduled: ({ at }, { what }) => `${capitalize(what)} is scheduled for ${clockTime(at)}`,
  starts: (_, { what, run }) => capitalize(run === undefined ? `${what} started` : formatRunAction(run, 'ongoing')),
  'start-blocked': ({ at }, { what, run, now }, details) =>
    joinLine(`As things stand, ${what} will not start at ${clockTime(at, now)}`, formatDetails(details, run)),
  'start-possible': ({ at }, { what, now }) => `${capitalize(what)} can start at ${clockTime(at, now)} after all`,
  'taken-up': (_, { what }) => `Lockstep restarted and continues ${what}`,
  resumed: ({ by, verdict, steps }, { what }) =>
    `${toDisplayName(by)} ${verdict === 'retry' ? `resumed ${what}${steps.length === 0 ? '' : ' with a retry'}` : `marked a step of ${what} as done`}`,
  about: (_, { what, run }, details) => joinLine(`${capitalize(what)} is still paused`, formatCause(details, run)),
  'abort-asked': (_, { who, what }) => `${who} asked to abort ${what}`,
  'ended-at-rest': (_, { who, what }) => `${who} aborted ${what}`,
  stands({ as }, { what, plan, run }, details) {
    const by = details.find((one) => one.code === 'aborted')?.by ?? null;
    if (by !== null) return `${toDisplayName(by)} aborted ${what}`;
    const cause = as === 'paused' ? findPauseCause(details, getPackaging(run?.plan ?? {})) : null;
    if (cause?.covers.some(({ code }) => code === 'step-open') === true) return formatPaused(capitalize(what), cause);
    const subject = as === 'stale' || as === 'never-started' ? plan : what;
    return joinLine(`${capitalize(subject)} ${RUN_STATES[as]}`, formatCause(details, run));
  },
  ended({ as, seconds }, { what, run }, details) {
    const open = details.find((one) => one.code === 'not-in-step');
    const took = formatDuration(seconds * 1000);
    return joinLine(
      capitalize(
        as === 'succeeded' && run !== undefined
          ? `${formatRunAction(run, 'past')} (took ${took})`
          : `${what} ${as === 'succeeded' ? as : 'was marked as complete'} after ${took}`,
      ),
      formatReturn(run),
      run === undefined ? null : formatMeasuredDowntime(run),
      run === undefined ? null : formatInstanceFate(run),
      ...details.flatMap((one) => (one.code === 'instances' ? formatInstanceOutcome(one) : [])),
      ...details.flatMap((one) => (one.code === 'window-closed' ? formatDetails([one], run) : [])),
      open === undefined || open.isHealthy === true ? null : 'The cluster is not healthy yet',
      open === undefined ? null : shorten(open.title),
    );
  },
};

function formatRunLine<C extends RunEvent['code']>(
  event: RunEvent<C>,
  subjects: Subjects,
  details: readonly RunEvent[],
): string | null {
  return Object.hasOwn(RUN_LINES, event.code) ? (RUN_LINES[event.code]?.(event, subjects, details) ?? null) : null;
}

function formatApproval(
  { code, dead, glass }: RunEvent<'approved' | 'reapproved'>,
  { who, plan, run }: Subjects,
): string {
  const confirmed =
    dead === undefined || (run !== undefined && removesFailedJoin(run.plan))
      ? ''
      : ` and confirmed ${listTruncated(dead)} as dead`;
  const line = `${who} approved ${plan}${code === 'reapproved' ? ' again' : ''}${confirmed}`;
  return glass === null ? line : `${BREAK_GLASS_PREFIX}: ${line}${quote(glass)}`;
}

function formatAttempt({ act }: RunEvent<'refused'>, { what, plan }: Subjects): string {
  if (act === 'vouch') return `mark a step as done in ${what}`;
  return `${act} ${act === 'approve' || act === 'reject' ? plan : what}`;
}

function formatDenial({ reasons }: RunEvent<'refused'>): string {
  if (lacksOnlyConfirmation(reasons))
    return `did not ${reasons.includes('confirm-dead') ? 'type the right member names' : 'give the required confirmation'}`;
  if (reasons.includes('not-allowed')) return 'is not allowed to';
  if (reasons.includes('own-approval')) return 'is its requester';
  if (reasons.includes('accounts-unlinked')) return 'could not be identified as another person';
  return reasons.includes('outside-change-window') ? 'the maintenance window is closed' : 'was refused';
}

const RUN_STATES: Readonly<Record<RunEvent<'stands'>['as'], string>> = {
  paused: 'paused',
  stale: 'was canceled',
  failed: 'failed',
  aborted: 'was aborted',
  'aborted-before-start': 'was aborted before its first step',
  'never-started': 'was approved but never started',
  accepted: 'was marked as complete (not verified)',
  'rolled-back': 'was rolled back',
};

function formatDetails(details: readonly RunEvent[], run: Run | undefined): string {
  return richTextToString(formatRunFacts(details, getPackaging(run?.plan ?? {})));
}

/** Returns the first reason for a run's state. Its card has the rest. */
function formatCause(details: readonly RunEvent[], run: Run | undefined): string | null {
  const gate = details[0]?.code === 'gate-closed' ? details[0].reasons[0]?.text : undefined;
  const [first] = splitSentences(gate ?? formatDetails(details, run));
  return first === undefined ? null : truncateTitle(first, MAX_QUOTE_LENGTH);
}

/** A run that ends during an incident has verified the members that it waited for. A restart names them itself. */
function formatReturn(run: Run | undefined): string | null {
  const members = run?.incident == null ? [] : [...new Set(listAffectedMembers(run, 'await-ready'))];
  if (run === undefined || run.strategy === 'restart' || members.length === 0) return null;
  return `${getPackaging(run.plan).product} is back on ${listTruncated(members)}`;
}

function formatIncidentEvent(entry: TimelineEntry, event: IncidentEvent, who: string): string {
  if (event.code === 'incident-opened')
    return joinLine(`${who} opened a ${event.severity} incident`, shorten(event.title));
  if (event.code === 'incident-lead') return `${toDisplayName(event.who)} leads the incident`;
  if (event.code === 'incident-unacknowledged') return 'The incident must be acknowledged again';
  if (event.code === 'incident-title') return `${who} gave the incident a new title${quote(event.title)}`;
  if (event.code === 'incident-summary') return `${who} summarized the incident${quote(event.why)}`;
  if (event.code === 'incident-report') return `${who} saved the report${quote(event.title ?? null)}`;
  if (event.code === 'incident-report-reminder') return entry.text;
  const verb = event.code.replace('incident-', '');
  if (!isByLockstep(entry)) {
    const action = 'severity' in event ? `set the severity to ${event.severity}` : `${verb} the incident`;
    return `${who} ${action}${quote(event.why)}${'remaining' in event ? `. ${event.remaining}` : ''}`;
  }
  if (event.code === 'incident-resolved' && event.why !== null) return joinLine('The incident is resolved', event.why);
  // The end of the run, just before, is the reason for a mitigation.
  const why = event.why === null || event.code === 'incident-mitigated' ? null : shorten(event.why);
  const state = 'severity' in event && event.code !== 'incident-reopened' ? `now ${event.severity}` : verb;
  return joinLine(`The incident is ${state}`, why);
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

/** Words a change that `members` share with the entry's member. Returns null for any other kind of entry. */
export function formatMemberChange(members: readonly string[], entry: TimelineEntry): string | null {
  const { kind, state, finding } = entry;
  if (kind === 'revision-changed') return formatSharedRevisionChange(members, entry);
  if (kind !== 'member-state' || state === undefined) return null;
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

/** A line break in a user's text could pass for the start of another event. */
function toOneLine(text: string, maxLength: number): string {
  return truncate(text.replaceAll(/\s+/g, ' '), maxLength);
}

function quote(text: string | null): string {
  return text === null ? '' : `: “${toOneLine(text, MAX_QUOTE_LENGTH)}”`;
}

/** Returns the first sentence, or only its lead if the rest follows a colon outside parentheses and is too long. */
export function shorten(text: string): string {
  const sentence = (splitSentences(text)[0] ?? text).replace(/\.$/, '');
  const lead = /^(.{20,}?)(?<!\((?:early warning|note)\)|\([^()]*): /.exec(sentence)?.[1] ?? sentence;
  return truncateTitle(sentence.length <= MAX_EVENT_LENGTH ? sentence : lead, 2 * MAX_EVENT_LENGTH);
}
