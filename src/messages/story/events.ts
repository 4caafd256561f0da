/** Turns timeline entries into the events that `timeline` and the report show, one line each. */
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run } from '../../domain/run/run.ts';
import { orderTimeline, type OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatDuration } from '../../text/time.ts';
import { TIMELINE_CARD } from '../cards/timeline.ts';
import { formatEntryNumbers } from '../entries.ts';
import { formatEventLine, formatMemberChange } from './lines.ts';

export interface StoryEvent {
  /** The entry that the line is about, or the first of them. */
  readonly entry: TimelineEntry;
  readonly at: number;
  readonly line: string;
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

/** An alert is dated like its finding, but by a later probe. They are matched in adjacent time slots of this length. */
const ALERT_DELAY_MS = 60_000;

function toFindingKey({ cluster, finding, members }: TimelineEntry): string {
  return JSON.stringify([cluster, finding, members]);
}

/** Members that one probe found in the same state, or with the same change of revision, have the same key. */
function toGroupKey({ entry, correctedBy }: OrderedEntry): string {
  const { kind, cluster, member, text, happenedAt, sequence } = entry;
  const isShared = (kind === 'member-state' || kind === 'revision-changed') && correctedBy.length === 0;
  return isShared ? [cluster, happenedAt, text.slice(member?.length)].join() : String(sequence);
}

/** Returns one line per event. A finding that monitoring announced is shown as that alert. */
export function listStoryEvents(entries: readonly TimelineEntry[], runs: readonly Run[]): readonly StoryEvent[] {
  const runsById = new Map(runs.map((run) => [run.id, run]));
  const toSlot = (entry: TimelineEntry, offset: number): string =>
    `${toFindingKey(entry)} ${Math.floor(entry.happenedAt / ALERT_DELAY_MS) + offset}`;
  const alerts = new Set(entries.flatMap((entry) => (entry.kind === 'watch-said' ? [toSlot(entry, 0)] : [])));
  const hasAlert = (entry: TimelineEntry): boolean =>
    entry.kind === 'finding-appeared' && [-1, 0, 1].some((offset) => alerts.has(toSlot(entry, offset)));
  const groups = new Map<string, readonly [OrderedEntry, ...OrderedEntry[]]>();
  for (const each of orderTimeline(entries).filter(({ entry }) => !isFolded(entry) && !hasAlert(entry))) {
    const before = groups.get(toGroupKey(each));
    groups.set(toGroupKey(each), before === undefined ? [each] : [...before, each]);
  }
  const hasSeveralClusters = new Set(entries.flatMap(({ cluster }) => cluster ?? [])).size > 1;
  return [...groups.values()].map((group) => {
    const [{ entry }] = group;
    const members = group.flatMap((each) => each.entry.member ?? []);
    const line =
      formatMemberChange(members, entry) ??
      formatEventLine(entry, entry.run === null ? undefined : runsById.get(entry.run)) + formatQuote(entry);
    const cluster = hasSeveralClusters && entry.cluster !== null ? `${entry.cluster}: ` : '';
    return { entry, at: entry.happenedAt, line: cluster + line + formatAnnotations(entry, group[0]) };
  });
}

/** `listed` is given in a list, where a user's note has its number, which a correction needs. */
export function formatAnnotations(entry: TimelineEntry, listed?: OrderedEntry): string {
  const { lateMs = null, correctedBy = [] } = listed ?? {};
  const isUserNote = listed !== undefined && entry.kind === 'note' && entry.actor !== 'lockstep';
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
