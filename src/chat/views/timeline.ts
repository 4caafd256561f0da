/** The timeline card, the message that accompanies an export, and single entries posted to a thread. */
import { truncate } from '../../domain/common/truncate.ts';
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
  table,
  text,
  time,
  richTextParts,
} from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { formatDuration } from '../../text/time.ts';
import { isoTime, shortTime } from '../../messages/cards/values.ts';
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
  /** Number of earlier entries that were omitted. */
  readonly omitted: number;
  readonly next: string;
  /** File name of the timeline chart, or null if there is no chart. */
  readonly chartFile?: string | null;
}

export function timelineMessage(view: TimelineView): Message {
  const title = TIMELINE_CARD.title(view.about, plural(view.entries.length, 'entry', 'entries'));
  const last = view.entries.at(-1);
  if (last === undefined) {
    return message(title, 'neutral', [text(TIMELINE_CARD.empty(view.about)), nextCommand(view.next)]);
  }
  const ordered = orderTimeline(view.entries);
  const shown = ordered.filter(({ entry }) => !isRoutine(entry));
  return message(title, 'neutral', [
    heading(title),
    ...chartBlocks(view),
    ...(view.omitted > 0 ? [note(TIMELINE_CARD.omitted(view.omitted))] : []),
    table(TIMELINE_CARD.columns(), buildRows(shown)),
    ...durationNote(ordered),
    ...routineNote(view.entries.length - shown.length),
    note(TIMELINE_CARD.endsAt(last.sequence, last.hash.slice(0, 12))),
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

/** Returns true for a step that started or finished normally on one member. The entry for its stage covers it. */
function isRoutine(entry: TimelineEntry): boolean {
  return entry.member !== null && (entry.kind === 'step-started' || entry.kind === 'step-done');
}

interface Group {
  readonly entries: readonly OrderedEntry[];
}

/** Groups the member states or cleared findings from a single probe, so that they share one row. */
function groupEntries(ordered: readonly OrderedEntry[]): readonly Group[] {
  const groups: OrderedEntry[][] = [];
  for (const each of ordered) {
    const group = groups.at(-1);
    const before = group?.at(-1)?.entry;
    if (group !== undefined && before !== undefined && isSameProbe(before, each)) group.push(each);
    else groups.push([each]);
  }
  return groups.map((entries) => ({ entries }));
}

function isSameProbe(before: TimelineEntry, { entry, correctedBy }: OrderedEntry): boolean {
  const grouped = entry.kind === 'member-state' || entry.kind === 'finding-cleared';
  return grouped && correctedBy.length === 0 && before.kind === entry.kind && before.happenedAt === entry.happenedAt;
}

function buildRows(ordered: readonly OrderedEntry[]): readonly (readonly string[])[] {
  let before: number | null = null;
  return groupEntries(ordered).flatMap(({ entries }) => {
    const [first] = entries;
    if (first === undefined) return [];
    const { entry } = first;
    const numbers =
      entries.length === 1 ? String(entry.sequence) : `${entry.sequence}…${entries.at(-1)?.entry.sequence ?? ''}`;
    const row = [
      numbers,
      shortTime(entry.happenedAt),
      formatGap(before, entry.happenedAt),
      entry.actor,
      formatGroup(entries),
    ];
    before = entry.happenedAt;
    return [row];
  });
}

/** Formats the time since the previous row. Gaps of less than a second are omitted. */
function formatGap(before: number | null, at: number): string {
  return before === null || at - before < 1000 ? '' : `+${formatDuration(at - before)}`;
}

function formatGroup(entries: readonly OrderedEntry[]): string {
  return entries
    .map((each) => `${truncate(formatEntryText(each.entry), MAX_CELL_LENGTH)}${formatAnnotations(each)}`)
    .join(' · ');
}

/** Maximum length of an entry in the table, in characters. The thread and the exports have the full text. */
const MAX_CELL_LENGTH = 240;

/** Formats an entry's annotations: timing uncertainty, related entries, late recording and corrections. */
function formatAnnotations({ entry, lateMs, correctedBy }: OrderedEntry): string {
  const annotations = [
    ...(entry.since === undefined
      ? []
      : [TIMELINE_CARD.happenedWithin(formatDuration(entry.happenedAt - entry.since))]),
    ...(entry.includes === undefined ? [] : [TIMELINE_CARD.ledTo(formatEntryNumbers(entry.includes))]),
    ...(lateMs === null ? [] : [TIMELINE_CARD.recordedLater(formatDuration(lateMs))]),
    ...(entry.corrects === undefined ? [] : [TIMELINE_CARD.corrects(entry.corrects)]),
    ...(correctedBy.length === 0 ? [] : [TIMELINE_CARD.correctedBy(formatEntryNumbers(correctedBy))]),
  ];
  return annotations.length === 0 ? '' : ` (${annotations.join('; ')})`;
}

/** Reports the duration of the incident and of each run whose start and end are both in the list. */
function durationNote(ordered: readonly OrderedEntry[]): readonly Block[] {
  const at = (kind: TimelineEntry['kind'], run: string | null): number | undefined =>
    ordered.find(({ entry }) => entry.kind === kind && (run === null || entry.run === run))?.entry.happenedAt;
  const runs = new Set(ordered.flatMap(({ entry }) => (entry.run === null ? [] : [entry.run])));
  const took = [...runs].flatMap((run) => {
    const [from, to] = [at('run-started', run), at('run-ended', run)];
    return from === undefined || to === undefined ? [] : [TIMELINE_CARD.runTook(run, formatDuration(to - from))];
  });
  const incidents = new Set(ordered.flatMap(({ entry }) => (entry.incident === null ? [] : [entry.incident])));
  const [opened, mitigatedAt] = [at('incident-opened', null), at('incident-mitigated', null)];
  const whole =
    incidents.size !== 1 || opened === undefined || mitigatedAt === undefined || mitigatedAt < opened
      ? []
      : [TIMELINE_CARD.mitigated([...incidents][0] ?? '', formatDuration(mitigatedAt - opened))];
  const durations = [...whole, ...took];
  return durations.length === 0 ? [] : [note(durations.join(' '))];
}

function routineNote(count: number): readonly Block[] {
  if (count === 0) return [];
  return [note(TIMELINE_CARD.stepsHidden(plural(count, 'entry', 'entries')))];
}

function formatEntryText(entry: TimelineEntry): string {
  return `${entry.text}${formatQuote(entry)}`;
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
