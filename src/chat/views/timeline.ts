/** The timeline card, the message that accompanies an export, and single entries posted to a thread. */
import { toIsoDate } from '../../domain/time/parse-time.ts';
import { formatEventLine, formatStateChange } from '../../messages/cards/timeline-events.ts';
import type { TimelineData } from '../../domain/json-output.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { orderTimeline, type OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatTimelineEntry } from '../../messages/runs/run.ts';
import { formatEntryNumbers } from '../../messages/entries.ts';
import { truncateSentences, plural } from '../../text/grammar.ts';
import {
  code,
  heading,
  message,
  mono,
  nextCommand,
  nextStepBlock,
  note,
  strong,
  fields,
  text,
  time,
  richTextParts,
} from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { formatDuration } from '../../text/time.ts';
import { isoTime } from '../../messages/cards/values.ts';
import { TIMELINE_CARD } from '../../messages/cards/timeline.ts';
import { joinRichText, richTextToString } from '../../domain/common/rich-text.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export function timelineData(entries: readonly TimelineEntry[]): TimelineData {
  return {
    kind: 'timeline',
    entries: orderTimeline(entries).map(({ entry, correctedBy }) => ({
      sequence: entry.sequence,
      happenedAt: isoTime(entry.happenedAt),
      since: entry.since === undefined ? null : isoTime(entry.since),
      recordedAt: isoTime(entry.recordedAt),
      kind: entry.kind,
      cluster: entry.cluster,
      run: entry.run,
      incident: entry.incident,
      member: entry.member,
      actor: entry.actor,
      text: entry.text,
      state: entry.state ?? null,
      finding: entry.finding ?? null,
      members: entry.members ?? null,
      corrects: entry.corrects ?? null,
      correctedBy,
      includes: entry.includes ?? null,
      author: entry.author ?? null,
      link: entry.link ?? null,
      hash: entry.hash,
    })),
  };
}

export interface TimelineView {
  /** The subject from `formatTimelineSubject`, or null for the full timeline. */
  readonly about: string | null;
  /** Entries in sequence order. The card shows them in chronological order. */
  readonly entries: readonly TimelineEntry[];
  /** Whether there are earlier entries than these. */
  readonly isPartial: boolean;
  /** What each run did, such as `recovery`, by run ID. */
  readonly nouns: ReadonlyMap<string, string>;
  readonly next: string;
  /** File name of the timeline chart, or null if there is no chart. */
  readonly chartFile?: string | null;
}

const MAX_EVENTS = 30;

export function timelineMessage(view: TimelineView): Message {
  const title = TIMELINE_CARD.title(view.about);
  const events = listEvents(view);
  if (events.length === 0) {
    return message(title, 'neutral', [text(TIMELINE_CARD.empty(view.about)), nextCommand(view.next)]);
  }
  const shown = events.slice(-MAX_EVENTS);
  const days = [...new Set(shown.map(({ at }) => toIsoDate(at)))];
  return message(title, 'neutral', [
    heading(title),
    ...chartBlocks(view),
    ...days.flatMap((day) => [
      text(strong(TIMELINE_CARD.day(day))),
      fields(shown.filter(({ at }) => toIsoDate(at) === day).map(({ at, line }) => [isoTime(at).slice(11, 16), line])),
    ]),
    note(TIMELINE_CARD.more(view.isPartial || shown.length < events.length)),
    nextCommand(view.next),
  ]);
}

function chartBlocks({ about, chartFile = null }: TimelineView): readonly Block[] {
  return chartFile === null ? [] : [{ kind: 'image', alt: TIMELINE_CARD.chart(about), file: chartFile }];
}

export interface FileView {
  readonly about: string | null;
  /** Display name of the export format, such as `Markdown` or `an HTML page`. */
  readonly format: string;
  readonly file: string;
  readonly bytes: number;
  readonly entries: number;
  /** Total number of entries. The file may contain only the newest ones. */
  readonly all: number;
  readonly range: { readonly from: number; readonly to: number } | null;
  /** The last entry of the whole hash chain. */
  readonly head: { readonly sequence: number; readonly hash: string } | null;
  readonly isImage: boolean;
  readonly next: string;
}

export function fileMessage(view: FileView): Message {
  const { about, format, file, bytes, entries, all, range, head, isImage, next } = view;
  const title = TIMELINE_CARD.exported(about, format, plural(entries, 'entry', 'entries'));
  const period =
    range === null ? [] : [text(TIMELINE_CARD.from(), time(range.from), TIMELINE_CARD.to(), time(range.to), '.')];
  const size = bytes < 10_240 ? `${bytes} bytes` : `${Math.round(bytes / 1024)} KiB`;
  const chain = head === null ? [] : [note(TIMELINE_CARD.head(head.sequence, head.hash))];
  return message(title, 'neutral', [
    heading(title),
    ...(isImage ? [{ kind: 'image', alt: TIMELINE_CARD.chart(about), file } as const] : []),
    ...period,
    text(mono(file), `, ${size}.`),
    ...(entries < all ? [text(TIMELINE_CARD.newest(entries, all))] : []),
    ...chain,
    nextCommand(next),
  ]);
}

/** The entries that the start, pause or end of their run stands for. */
const FOLDED_KINDS: ReadonlySet<TimelineEntry['kind']> = new Set([
  'plan-drafted',
  'step-started',
  'step-done',
  'step-failed',
  'step-unknown',
  'verified',
]);

function isFolded(entry: TimelineEntry): boolean {
  return FOLDED_KINDS.has(entry.kind) || getEntryPayloads(entry).some((payload) => payload.code === 'still-waits');
}

/** Returns one line per event. Members that one probe found in the same state share a line. */
function listEvents({ entries, nouns }: TimelineView): readonly { readonly at: number; readonly line: string }[] {
  const groups = new Map<string, readonly [OrderedEntry, ...OrderedEntry[]]>();
  for (const each of orderTimeline(entries).filter(({ entry }) => !isFolded(entry))) {
    const { kind, cluster, state, happenedAt, sequence } = each.entry;
    const isShared = kind === 'member-state' && each.correctedBy.length === 0;
    const key = isShared ? [cluster, state, happenedAt].join() : String(sequence);
    const before = groups.get(key);
    groups.set(key, before === undefined ? [each] : [...before, each]);
  }
  const hasSeveralClusters = new Set(entries.flatMap(({ cluster }) => cluster ?? [])).size > 1;
  const events = [...groups.values()].map((group) => {
    const [{ entry }] = group;
    const line =
      entry.kind === 'member-state' && entry.state !== undefined
        ? formatStateChange(
            group.flatMap((each) => each.entry.member ?? []),
            entry.state,
          )
        : formatEventLine(entry, nouns.get(entry.run ?? '')) + formatQuote(entry);
    const cluster = hasSeveralClusters && entry.cluster !== null ? `${entry.cluster}: ` : '';
    return { at: entry.happenedAt, line: cluster + line + formatAnnotations(group[0]) };
  });
  // A finding and the alert about it have the same first words.
  return events.filter(({ at, line }, index) => line !== events[index - 1]?.line || at !== events[index - 1]?.at);
}

/** A user's note has its number, which a correction needs. */
function formatAnnotations({ entry, lateMs, correctedBy }: OrderedEntry): string {
  const isUserNote = entry.kind === 'note' && entry.actor !== 'lockstep';
  const annotations = [
    ...(isUserNote || correctedBy.length > 0 ? [formatEntryNumbers([entry.sequence])] : []),
    ...(isUserNote && lateMs !== null ? [TIMELINE_CARD.recordedLater(formatDuration(lateMs))] : []),
    ...(entry.corrects === undefined ? [] : [TIMELINE_CARD.corrects(entry.corrects)]),
    ...(correctedBy.length === 0 ? [] : [TIMELINE_CARD.correctedBy(formatEntryNumbers(correctedBy))]),
  ];
  return annotations.length === 0 ? '' : ` (${annotations.join('; ')})`;
}

/** Quotes the first line of the chat message that a note refers to. */
function formatQuote({ author, evidence }: TimelineEntry): string {
  return author === undefined || evidence === null ? '' : ` “${firstLine(evidence)}”`;
}

function firstLine(evidence: string): string {
  const line = evidence.split('\n', 1)[0] ?? '';
  return line.length > 120 ? `${line.slice(0, 119)}…` : line;
}

/** Builds a one-line update for a card's thread. The timeline has the full entry. */
export function milestoneMessage(entry: TimelineEntry, pkg: Packaging): Message {
  const line = truncateSentences(
    `${richTextToString(formatTimelineEntry(entry, pkg).sentences)}${formatQuote(entry)}`,
    MAX_MILESTONE_LENGTH,
  );
  return message(line, getTone(entry), [isBreakGlassApproval(entry) ? text(strong(line)) : text(line)]);
}

/** Maximum length of a thread update, in characters: about two lines on a phone. */
const MAX_MILESTONE_LENGTH = 80;

/** Builds the message for an entry that has no card: its full text, evidence and next step. */
export function entryMessage(entry: TimelineEntry, pkg: Packaging, actions: readonly Action[] = []): Message {
  const { sentences: first, next } = formatTimelineEntry(entry, pkg);
  const content = joinRichText([first, formatQuote(entry)]);
  const plainText = richTextToString(content);
  const blocks = [
    text(time(entry.happenedAt), '  ', ...(isBreakGlassApproval(entry) ? [strong(plainText)] : richTextParts(content))),
    ...(entry.evidence === null || entry.evidence.trim() === '' ? [] : [code(entry.evidence)]),
    ...(next === null ? [] : [nextStepBlock(next)]),
  ];
  return message(truncateSentences(plainText, MAX_SUMMARY_LENGTH), getTone(entry), blocks, actions);
}

/** Maximum length of the notification summary, in characters. Longer text is cut at a sentence boundary. */
const MAX_SUMMARY_LENGTH = 140;

/** Returns true for a break-glass approval, which is highlighted. */
function isBreakGlassApproval(entry: TimelineEntry): boolean {
  return getEntryPayloads(entry).some((payload) => payload.code === 'approved' && payload.glass !== null);
}

function getTone(entry: TimelineEntry): Tone {
  return isBreakGlassApproval(entry) || entry.kind === 'run-paused' ? 'danger' : 'neutral';
}
