/** What people wrote during an incident, for the report's summary: notes, reasons and the resolution summary. */
import { toSingleLine, truncate } from '../../domain/common/truncate.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import type { Run } from '../../domain/run/run.ts';
import { isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatRunAction } from '../cards/values.ts';
import { formatActor } from './common.ts';

/** One or more sentences, and the time by which they are ordered (epoch ms). */
export interface TimedText {
  readonly at: number;
  readonly text: string;
}

export interface Note {
  readonly at: number;
  /** Such as `Ada wrote` or `Ben rejected the plan to restart LXD on m1`. */
  readonly lead: string;
  readonly words: string;
  readonly isSummary: boolean;
  /** It was given with a request or a decision. */
  readonly isReason: boolean;
}

const MAX_NOTES = 6;
const MAX_NOTE_LENGTH = 400;

/**
 * Prefers summaries to notes, notes to reasons, and the newer to the older. A note that was corrected is left out, as is
 * what `listFixes` quotes with the incident's end.
 */
export function selectNotes(subject: ReportSubject): { readonly notes: readonly Note[]; readonly omitted: number } {
  const quoted = [findEndEntry(subject, 'mitigated'), findEndEntry(subject, 'resolved')];
  const all = subject.entries.flatMap(({ entry, correctedBy }) =>
    isByLockstep(entry) || correctedBy.length > 0 || quoted.includes(entry) ? [] : (toNote(entry, subject.runs) ?? []),
  );
  const distinct = [...new Map(all.map((note) => [`${note.lead} ${note.words}`, note])).values()];
  const kept = distinct
    .toReversed()
    .toSorted((a, b) => Number(b.isSummary) - Number(a.isSummary) || Number(a.isReason) - Number(b.isReason))
    .slice(0, MAX_NOTES);
  return { notes: distinct.filter((note) => kept.includes(note)), omitted: distinct.length - kept.length };
}

/** Returns the entry with which the incident reached this state, unless it was reopened since. */
function findEndEntry(
  { entries, incident }: ReportSubject,
  state: 'mitigated' | 'resolved',
): TimelineEntry | undefined {
  if (incident?.[state] == null) return undefined;
  return entries.findLast(({ entry }) => entry.kind === `incident-${state}`)?.entry;
}

/** Returns what was written with that entry. The first versions of Lockstep kept a summary only with the incident. */
export function findEndWords(subject: ReportSubject, state: 'mitigated' | 'resolved'): string | null {
  const entry = findEndEntry(subject, state);
  if (entry?.says !== undefined) return findOwnWords(entry);
  const summary = state === 'resolved' ? (subject.incident?.summary ?? null) : null;
  return subject.entries.some((each) => findOwnWords(each.entry) === summary) ? null : summary;
}

function toNote(entry: TimelineEntry, runs: readonly Run[]): Note | null {
  const words = findOwnWords(entry);
  if (words === null) return null;
  const run = runs.find(({ id }) => id === entry.run);
  return {
    at: entry.happenedAt,
    lead: `${formatActor(entry.author ?? entry.actor)} ${formatDeed(entry, run)}`,
    words,
    isSummary: entry.says?.[0]?.code === 'incident-summary',
    isReason: entry.kind !== 'note' && entry.kind !== 'incident-resolved',
  };
}

function formatDeed({ kind, says }: TimelineEntry, run: Run | undefined): string {
  if (says?.[0]?.code === 'incident-summary') return 'summarized the incident';
  if (run !== undefined && kind === 'approval-asked') return `asked to ${formatRunAction(run, 'base')}`;
  if (run !== undefined && kind === 'rejected') return `rejected the plan to ${formatRunAction(run, 'base')}`;
  return 'wrote';
}

function findOwnWords({ kind, says: [payload] = [], author, evidence, text }: TimelineEntry): string | null {
  if (payload !== undefined) return 'why' in payload && typeof payload.why === 'string' ? payload.why : null;
  if (kind !== 'note') return null;
  return author === undefined ? text : evidence;
}

/** `time` is null where the note already stands after its time. */
export function formatNote({ lead, words }: Pick<Note, 'lead' | 'words'>, time: string | null): string {
  const quote = truncate(toSingleLine(words), MAX_NOTE_LENGTH);
  return `${lead}${time === null ? '' : ` at ${time}`}: “${quote}”${/[.!?…]$/.test(quote) ? '' : '.'}`;
}
