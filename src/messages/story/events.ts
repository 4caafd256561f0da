/** Turns timeline entries into the events that `timeline` and the report show, one line each. */
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run } from '../../domain/run/run.ts';
import { orderTimeline, type OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import { isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { MEMBER_STATES } from '../../domain/cluster/member-state.ts';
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

const FOLDED_CODES: ReadonlySet<string> = new Set([
  'still-waits',
  'relapse',
  'reminder',
  'more-of-kind',
  'incident-unacknowledged',
  'incident-report-reminder',
]);

function isFolded(entry: TimelineEntry): boolean {
  if (isByLockstep(entry) && entry.says?.[0]?.code === 'incident-title') return true;
  return FOLDED_KINDS.has(entry.kind) || getEntryPayloads(entry).some(({ code }) => FOLDED_CODES.has(code));
}

/** An alert is dated like its finding, but by a later probe. They are matched in adjacent time slots of this length. */
const ALERT_DELAY_MS = 60_000;

function toFindingKey({ cluster, finding, members }: TimelineEntry): string {
  return JSON.stringify([cluster, finding, members]);
}

/** The steps of one stage see their members change within this time. */
const SAME_CHANGE_MS = 10_000;
/** One refresh of all members can be seen by two successive probes of monitoring. */
const SAME_REFRESH_MS = 90_000;

type Group = [OrderedEntry, ...OrderedEntry[]];

/** Whether two members reached the same state, or had the same change of revision. */
function isSameChange(one: OrderedEntry, other: OrderedEntry): boolean {
  const toKey = ({ entry: { kind, cluster, member, text, sequence }, correctedBy }: OrderedEntry): string =>
    (kind === 'member-state' || kind === 'revision-changed') && correctedBy.length === 0
      ? [cluster, text.slice(member?.length)].join()
      : String(sequence);
  return toKey(one) === toKey(other);
}

/** Groups the same change of several members, if one probe found it or nothing else happened in between. */
function groupEntries(ordered: readonly OrderedEntry[]): readonly Group[] {
  const groups: Group[] = [];
  let simultaneous: Group[] = [];
  for (const each of ordered) {
    const { happenedAt, kind } = each.entry;
    const windowMs = kind === 'revision-changed' ? SAME_REFRESH_MS : SAME_CHANGE_MS;
    simultaneous = simultaneous.filter(([first]) => first.entry.happenedAt === happenedAt).slice(-MEMBER_STATES.length);
    const recent = groups.slice(-1).filter(([first]) => happenedAt - first.entry.happenedAt <= windowMs);
    const group = [...simultaneous, ...recent].find(([first]) => isSameChange(first, each));
    if (group !== undefined) {
      group.push(each);
      continue;
    }
    const added: Group = [each];
    groups.push(added);
    simultaneous.push(added);
  }
  return groups;
}

/** Returns one line per event. A finding that monitoring announced is shown as that alert. Only a list numbers the notes. */
export function listStoryEvents(
  entries: readonly TimelineEntry[],
  runs: readonly Run[],
  form: 'list' | 'report' = 'list',
): readonly StoryEvent[] {
  const runsById = new Map(runs.map((run) => [run.id, run]));
  const toSlot = (entry: TimelineEntry, offset: number): string =>
    `${toFindingKey(entry)} ${Math.floor(entry.happenedAt / ALERT_DELAY_MS) + offset}`;
  const alerts = new Set(entries.flatMap((entry) => (entry.kind === 'watch-said' ? [toSlot(entry, 0)] : [])));
  const hasAlert = (entry: TimelineEntry): boolean =>
    entry.kind === 'finding-appeared' && [-1, 0, 1].some((offset) => alerts.has(toSlot(entry, offset)));
  const groups = groupEntries(orderTimeline(entries).filter(({ entry }) => !isFolded(entry) && !hasAlert(entry)));
  const hasSeveralClusters = new Set(entries.flatMap(({ cluster }) => cluster ?? [])).size > 1;
  return groups.map((group) => {
    const [{ entry }] = group;
    const members = [...new Set(group.flatMap((each) => each.entry.member ?? []))].toSorted((a, b) =>
      a.localeCompare(b, 'en', { numeric: true }),
    );
    const line =
      formatMemberChange(members, entry) ??
      formatEventLine(entry, entry.run === null ? undefined : runsById.get(entry.run)) + formatQuote(entry);
    const cluster = hasSeveralClusters && entry.cluster !== null ? `${entry.cluster}: ` : '';
    const annotations = form === 'list' ? formatAnnotations(entry, group[0]) : '';
    return { entry, at: entry.happenedAt, line: cluster + line + annotations };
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
