/** The timeline as a card, and one entry as a line in a run's thread. */
import type { TimelineData } from '../../domain/json-output.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { orderTimeline, type OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatTimelineEntry } from '../../messages/runs/run.ts';
import { formatEntryNumbers } from '../../messages/entries.ts';
import { truncateSentences, plural } from '../../messages/grammar.ts';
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
import { formatDuration } from '../../messages/time.ts';
import { isoTime, shortTime } from '../../messages/cards/values.ts';
import { TIMELINE_CARD } from '../../messages/cards/timeline.ts';
import { joinRichText, richTextToString } from '../../domain/common/rich-text.ts';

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
  /** `prod`, `r4k2x9a`, `i4k2x9a`, or `everything`. */
  readonly about: string;
  /** In the order of their numbers; shown by when they happened. */
  readonly entries: readonly TimelineEntry[];
  /** Entries that were left out at the beginning. */
  readonly omitted: number;
  readonly next: string;
  /** Name of the file that shows it as a picture; null where there is none. */
  readonly picture?: string | null;
}

export function timelineMessage(view: TimelineView): Message {
  const title = `Timeline of ${view.about}: ${plural(view.entries.length, 'entry', 'entries')}`;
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
    table(['', 'when', 'after', 'who', 'what'], buildRows(shown)),
    ...durationNote(ordered),
    ...routineNote(view.entries.length - shown.length),
    note(TIMELINE_CARD.endsAt(last.sequence, last.hash.slice(0, 12))),
    nextCommand(view.next),
  ]);
}

function chartBlocks({ about, picture = null }: TimelineView): readonly Block[] {
  return picture === null ? [] : [{ kind: 'image', alt: TIMELINE_CARD.picture(about), file: picture }];
}

export interface FileView {
  readonly about: string;
  /** `Markdown`, `an HTML page`. */
  readonly format: string;
  readonly file: string;
  readonly bytes: number;
  readonly entries: number;
  /** How many there are; only the newest may be in the file. */
  readonly all: number;
  readonly range: { readonly from: number; readonly to: number } | null;
  /** Of the whole chain. */
  readonly head: { readonly sequence: number; readonly hash: string } | null;
  readonly isImage: boolean;
  readonly next: string;
}

export function fileMessage(view: FileView): Message {
  const { about, format, file, bytes, entries, all, range, head, isImage, next } = view;
  const title = TIMELINE_CARD.exported(about, format, plural(entries, 'entry', 'entries'));
  const period = range === null ? [] : [text('From ', time(range.from), ' to ', time(range.to), '.')];
  const size = bytes < 10_240 ? `${bytes} bytes` : `${Math.round(bytes / 1024)} KiB`;
  const chain = head === null ? [] : [note(TIMELINE_CARD.head(head.sequence, head.hash))];
  return message(title, 'neutral', [
    heading(title),
    ...(isImage ? [{ kind: 'image', alt: TIMELINE_CARD.picture(about), file } as const] : []),
    ...period,
    text(mono(file), `, ${size}.`),
    ...(entries < all ? [text(TIMELINE_CARD.newest(entries, all))] : []),
    ...chain,
    nextCommand(next),
  ]);
}

/** What went as planned on one member; the stage's own entry stands for it. */
function isRoutine(entry: TimelineEntry): boolean {
  return entry.member !== null && (entry.kind === 'step-started' || entry.kind === 'step-done');
}

interface Group {
  readonly entries: readonly OrderedEntry[];
}

/** What one look saw of several members, or of several findings, is one row. */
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

/** Less than a second is no distance that anybody reads. */
function formatGap(before: number | null, at: number): string {
  return before === null || at - before < 1000 ? '' : `+${formatDuration(at - before)}`;
}

function formatGroup(entries: readonly OrderedEntry[]): string {
  return entries.map((each) => `${truncateCell(formatEntryText(each.entry))}${formatAnnotations(each)}`).join(' · ');
}

/** What an explanation says in full stands in the thread, and in every file. */
const MAX_CELL_LENGTH = 240;

function truncateCell(content: string): string {
  return content.length > MAX_CELL_LENGTH ? `${content.slice(0, MAX_CELL_LENGTH - 1).toWellFormed()}…` : content;
}

/** When it was really known, and what became of it later. */
function formatAnnotations({ entry, lateMs, correctedBy }: OrderedEntry): string {
  const annotations = [
    ...(entry.since === undefined ? [] : [TIMELINE_CARD.notSoYet(formatDuration(entry.happenedAt - entry.since))]),
    ...(entry.includes === undefined ? [] : [TIMELINE_CARD.ledTo(formatEntryNumbers(entry.includes))]),
    ...(lateMs === null ? [] : [`recorded ${formatDuration(lateMs)} later`]),
    ...(entry.corrects === undefined ? [] : [`corrects ${entry.corrects}`]),
    ...(correctedBy.length === 0 ? [] : [`corrected by ${correctedBy.join(', ')}`]),
  ];
  return annotations.length === 0 ? '' : ` (${annotations.join('; ')})`;
}

/** How long the incident and each run took, where their ends are in the list. */
function durationNote(ordered: readonly OrderedEntry[]): readonly Block[] {
  const at = (kind: TimelineEntry['kind'], run: string | null): number | undefined =>
    ordered.find(({ entry }) => entry.kind === kind && (run === null || entry.run === run))?.entry.happenedAt;
  const runs = new Set(ordered.flatMap(({ entry }) => (entry.run === null ? [] : [entry.run])));
  const took = [...runs].flatMap((run) => {
    const [from, to] = [at('run-started', run), at('run-ended', run)];
    return from === undefined || to === undefined ? [] : [`run ${run} took ${formatDuration(to - from)}`];
  });
  const incidents = new Set(ordered.flatMap(({ entry }) => (entry.incident === null ? [] : [entry.incident])));
  const [opened, mitigatedAt] = [at('incident-opened', null), at('incident-mitigated', null)];
  const whole =
    incidents.size !== 1 || opened === undefined || mitigatedAt === undefined || mitigatedAt < opened
      ? []
      : [TIMELINE_CARD.mitigated([...incidents][0] ?? '', formatDuration(mitigatedAt - opened))];
  const durations = [...whole, ...took];
  return durations.length === 0 ? [] : [note(`${durations.join('; ')}.`)];
}

function routineNote(count: number): readonly Block[] {
  if (count === 0) return [];
  return [note(TIMELINE_CARD.stepsHidden(plural(count, 'entry', 'entries')))];
}

function formatEntryText(entry: TimelineEntry): string {
  return `${entry.text}${formatQuote(entry)}`;
}

/** The message that a note is about. */
function formatQuote({ author, evidence }: TimelineEntry): string {
  return author === undefined || evidence === null ? '' : ` “${firstLine(evidence)}”`;
}

function firstLine(evidence: string): string {
  const line = evidence.split('\n', 1)[0] ?? '';
  return line.length > 120 ? `${line.slice(0, 119)}…` : line;
}

/** One line in the thread of a card, which says the rest; the timeline has all of it. */
export function milestoneMessage(entry: TimelineEntry): Message {
  const line = truncateSentences(
    `${richTextToString(formatTimelineEntry(entry).told)}${formatQuote(entry)}`,
    MAX_MILESTONE_LENGTH,
  );
  return message(line, getTone(entry), [isBreakGlassApproval(entry) ? text(strong(line)) : text(line)]);
}

/** Two lines of a phone, in characters. */
const MAX_MILESTONE_LENGTH = 80;

/** Of what has no card: all that is to be said of it, and the next act. */
export function entryMessage(entry: TimelineEntry, actions: readonly Action[] = []): Message {
  const { told: first, next } = formatTimelineEntry(entry);
  const content = joinRichText([first, formatQuote(entry)]);
  const plainText = richTextToString(content);
  const blocks = [
    text(time(entry.happenedAt), '  ', ...(isBreakGlassApproval(entry) ? [strong(plainText)] : richTextParts(content))),
    ...(entry.evidence === null || entry.evidence.trim() === '' ? [] : [code(entry.evidence)]),
    ...(next === null ? [] : [nextStepBlock(next)]),
  ];
  return message(truncateSentences(plainText, MAX_SUMMARY_LENGTH), getTone(entry), blocks, actions);
}

/** In characters; longer words are told by their first sentence where a line has to stand for the whole. */
const MAX_SUMMARY_LENGTH = 140;

/** Somebody broke the glass. */
function isBreakGlassApproval(entry: TimelineEntry): boolean {
  return getEntryPayloads(entry).some((payload) => payload.code === 'approved' && payload.glass !== null);
}

function getTone(entry: TimelineEntry): Tone {
  return isBreakGlassApproval(entry) || entry.kind === 'run-paused' ? 'danger' : 'neutral';
}
