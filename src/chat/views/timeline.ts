/** The timeline card, and the message that accompanies an export. */
import { toIsoDate } from '../../domain/time/parse-time.ts';
import { listStoryEvents } from '../../messages/story/events.ts';
import { dropRepetitions } from '../../messages/story/repetitions.ts';
import type { Run } from '../../domain/run/run.ts';
import type { TimelineData } from '../../json/data.ts';
import { orderTimeline } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { plural } from '../../text/grammar.ts';
import { compactFields, heading, message, mono, nextCommand, note, strong, text, time } from '../build.ts';
import type { Block, Message } from '../message.ts';
import { formatDay, isoTime } from '../../text/time.ts';
import { TIMELINE_CARD } from '../../messages/cards/timeline.ts';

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
  /** The runs that the entries refer to. */
  readonly runs: readonly Run[];
  readonly next: string;
  readonly now: number;
  /** File name of the timeline chart, or null if there is no chart. */
  readonly chartFile?: string | null;
}

const MAX_EVENTS = 30;

export function timelineMessage(view: TimelineView): Message {
  const title = TIMELINE_CARD.title(view.about);
  const events = listStoryEvents(view.entries, view.runs);
  if (events.length === 0) {
    return message(title, 'neutral', [text(TIMELINE_CARD.empty(view.about)), nextCommand(view.next)]);
  }
  const shown = dropRepetitions(events.slice(-MAX_EVENTS));
  const days = [...new Set(shown.map(({ at }) => toIsoDate(at)))];
  return message(title, 'neutral', [
    heading(title),
    ...chartBlocks(view),
    ...days.flatMap((day) => [
      text(strong(TIMELINE_CARD.day(formatDay(Date.parse(day), view.now)))),
      compactFields(
        shown.filter(({ at }) => toIsoDate(at) === day).map(({ at, line }) => [isoTime(at).slice(11, 16), line]),
      ),
    ]),
    note(TIMELINE_CARD.more(view.isPartial || events.length > MAX_EVENTS)),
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
  /** Null if the file is yet to be written. */
  readonly bytes: number | null;
  readonly entries: number;
  /** Total number of entries. The file may contain only the newest ones. */
  readonly all: number;
  readonly range: { readonly from: number; readonly to: number } | null;
  /** The last entry of the whole hash chain. */
  readonly head: { readonly sequence: number; readonly hash: string } | null;
  readonly isImage: boolean;
  /** The file is the report of one incident, which is for readers and not for an audit. */
  readonly isReport?: boolean;
  readonly next: string;
  readonly now: number;
}

export function fileMessage(view: FileView): Message {
  const { about, format, file, bytes, entries, all, range, head, isImage, next } = view;
  const isReport = view.isReport === true;
  const title = isReport
    ? TIMELINE_CARD.report(about)
    : TIMELINE_CARD.exported(about, format, plural(entries, 'entry', 'entries'));
  const period =
    range === null || isReport
      ? []
      : [text(TIMELINE_CARD.from(), time(range.from, view.now), TIMELINE_CARD.to(), time(range.to, view.now), '.')];
  const chain = head === null || isReport ? [] : [note(TIMELINE_CARD.head(head.sequence, head.hash))];
  return message(title, 'neutral', [
    heading(title),
    ...(isImage ? [{ kind: 'image', alt: TIMELINE_CARD.chart(about), file } as const] : []),
    ...period,
    text(mono(file), bytes === null ? '.' : `, ${formatSize(bytes)}.`),
    ...(entries < all ? [text(TIMELINE_CARD.newest(entries, all))] : []),
    ...chain,
    nextCommand(next),
  ]);
}

function formatSize(bytes: number): string {
  return bytes < 10_240 ? `${bytes} bytes` : `${Math.round(bytes / 1024)} KiB`;
}
