/** Turns timeline entries into the events that `timeline` and the report show, one line each. */
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run } from '../../domain/run/run.ts';
import { orderTimeline, type OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatDuration } from '../../text/time.ts';
import { TIMELINE_CARD } from '../cards/timeline.ts';
import { formatEntryNumbers } from '../entries.ts';
import { formatEventLine, formatStateChange } from './lines.ts';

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

/** An alert has the time of the finding that it is about. */
function toFindingKey({ cluster, finding, members, happenedAt }: TimelineEntry): string {
  return JSON.stringify([cluster, finding, members, happenedAt]);
}

/** Returns one line per event. Members that one probe found in the same state share a line. */
export function listStoryEvents(entries: readonly TimelineEntry[], runs: readonly Run[]): readonly StoryEvent[] {
  const runsById = new Map(runs.map((run) => [run.id, run]));
  const groups = new Map<string, readonly [OrderedEntry, ...OrderedEntry[]]>();
  const alerts = new Set(entries.filter(({ kind }) => kind === 'watch-said').map(toFindingKey));
  const hasAlert = (entry: TimelineEntry): boolean =>
    entry.kind === 'finding-appeared' && alerts.has(toFindingKey(entry));
  for (const each of orderTimeline(entries).filter(({ entry }) => !isFolded(entry) && !hasAlert(entry))) {
    const { kind, cluster, state, finding, happenedAt, sequence } = each.entry;
    const isShared = kind === 'member-state' && each.correctedBy.length === 0;
    const key = isShared ? [cluster, state, finding, happenedAt].join() : String(sequence);
    const before = groups.get(key);
    groups.set(key, before === undefined ? [each] : [...before, each]);
  }
  const hasSeveralClusters = new Set(entries.flatMap(({ cluster }) => cluster ?? [])).size > 1;
  return [...groups.values()].map((group) => {
    const [{ entry }] = group;
    const line =
      entry.kind === 'member-state' && entry.state !== undefined
        ? formatStateChange(
            group.flatMap((each) => each.entry.member ?? []),
            entry,
          )
        : formatEventLine(entry, entry.run === null ? undefined : runsById.get(entry.run)) + formatQuote(entry);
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
