/** Records what monitoring says on the timeline, and gives it its messages in the cluster's channels. */
import { groupBy } from '../../domain/common/group-by.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { findLastCommand } from '../../domain/remediation/remediation-step.ts';
import { formatNextCommand } from '../../domain/remediation/next-command.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { WatchEvent } from '../../domain/timeline/event-payloads.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { buildOwnEntry, type NewTimelineEntry, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Alert } from '../../domain/watch/assessment.ts';
import { formatMoreOfKind } from '../../messages/watch.ts';
import type { Address } from '../../ports/chat.ts';
import type { Store, Writing } from '../../ports/store.ts';
import { CONSOLE_ADDRESS, listChannelAddresses } from '../routing/card-addresses.ts';
import type { WatchDeps } from './watch-deps.ts';

/** The most messages that one probe causes for one kind of finding. */
const MAX_MESSAGES = 4;

/** Returns the cluster's channels, or the console if it has none, and each attached console that shows alerts. */
export function listNotificationAddresses(
  { chats }: Pick<WatchDeps, 'chats'>,
  cluster: ClusterConfig,
): readonly [Address, ...Address[]] {
  const [first, ...others] = listChannelAddresses(chats, cluster);
  return [first ?? CONSOLE_ADDRESS, ...others, ...(chats.get('console')?.listWatchers?.() ?? [])];
}

/** Gives the cluster's unresolved incident its cards, if the card of a shared outage has stood for it so far. */
export function showIncident(deps: Writing<WatchDeps>, cluster: ClusterConfig): void {
  const incident = findHiddenIncident(deps.store, cluster.name);
  if (incident === null) return;
  const subject = { kind: 'incident', incident: incident.id } as const;
  for (const address of listNotificationAddresses(deps, cluster))
    deps.tx.addCard({ id: deps.ids.messageId(), subject, address, parent: null });
}

/** Gives a console that has just attached the cards of the unresolved incidents. */
export async function showOpenIncidents({ store, clusters, ids, outbox }: WatchDeps, address: Address): Promise<void> {
  for (const { name } of clusters) {
    const incident = store.findOpenIncident(name);
    // An incident that gets a card no longer counts as shown by the card of a shared outage.
    if (incident === null || findHiddenIncident(store, name) !== null) continue;
    const subject = { kind: 'incident', incident: incident.id } as const;
    await store.addCard({ id: ids.messageId(), subject, address, parent: null });
  }
  outbox.kick();
}

export function findHiddenIncident(store: Store, cluster: ClusterName): Incident | null {
  const incident = store.findOpenIncident(cluster);
  if (incident === null) return null;
  return store.listCards({ kind: 'incident', incident: incident.id }).length === 0 ? incident : null;
}

/** Posts at the top level, even while the cluster has an incident. */
export function publishInChannel(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  payload: WatchEvent,
  line: string,
): void {
  const entry = { ...buildEntry(cluster, null, payload, line), happenedAt: deps.clock.nowMs() };
  for (const added of deps.tx.appendTimeline([entry], entry.happenedAt)) postEntry(deps, cluster, added);
}

/** The entries go to the thread of the open incident, or else to the channels. */
export function publishEntries(
  deps: Writing<WatchDeps>,
  cluster: ClusterConfig,
  entries: readonly NewTimelineEntry[],
): void {
  for (const entry of deps.tx.appendTimeline(limitMessages(entries), deps.clock.nowMs())) {
    if (entry.incident === null && !isImplied(entry)) postEntry(deps, cluster, entry);
  }
}

/** Of many problems of one kind, the first few get a message and the others are counted. The timeline has them all. */
function limitMessages(entries: readonly NewTimelineEntry[]): readonly NewTimelineEntry[] {
  const kinds = groupBy(
    entries.filter((entry) => !isImplied(entry)),
    ({ finding }) => finding ?? '',
  );
  const excess = kinds.filter(({ length }) => length > MAX_MESSAGES).map((kind) => kind.slice(MAX_MESSAGES - 1));
  const hidden = new Set(excess.flat());
  return [...entries.map((entry) => (hidden.has(entry) ? toImplied(entry) : entry)), ...excess.flatMap(buildCount)];
}

function findWatchEvent({ says = [] }: NewTimelineEntry): WatchEvent | undefined {
  return says.find((one): one is WatchEvent => ['trouble', 'warning', 'offer'].includes(one.code));
}

function isImplied(entry: NewTimelineEntry): boolean {
  return findWatchEvent(entry)?.isImplied === true;
}

function toImplied(entry: NewTimelineEntry): NewTimelineEntry {
  const event = findWatchEvent(entry);
  return event === undefined ? entry : { ...entry, says: [{ ...event, isImplied: true }] };
}

function buildCount(hidden: readonly NewTimelineEntry[]): readonly NewTimelineEntry[] {
  const [first] = hidden;
  if (first?.cluster == null) return [];
  const advises = `explain ${first.cluster}`;
  const line = formatMoreOfKind(first.cluster, hidden.length, advises);
  const says = [{ code: 'more-of-kind', since: findWatchEvent(first)?.since ?? first.happenedAt, advises }] as const;
  const { incident, finding } = first;
  return [
    {
      ...buildOwnEntry(first.cluster, 'watch-said', first.happenedAt, line),
      incident,
      says,
      ...(finding && { finding }),
    },
  ];
}

/** Posts the entry as a top-level message in each of the cluster's channels. */
export function postEntry(deps: Writing<WatchDeps>, cluster: ClusterConfig, entry: TimelineEntry): void {
  return postEntryAt(deps, listNotificationAddresses(deps, cluster), entry);
}

export function postEntryAt(
  { tx }: Writing<WatchDeps>,
  addresses: readonly Address[],
  { sequence }: TimelineEntry,
): void {
  const subject = { kind: 'timeline-entry', sequence } as const;
  for (const address of addresses) {
    // Each attached console has a channel of its own.
    const place = address.platform === 'console' ? address.channel : address.platform;
    tx.addCard({ id: `watch-t${sequence}-${place}`, subject, address, parent: null });
  }
}

export function buildPayload(code: WatchEvent['code'], { next }: Alert): WatchEvent {
  const command = findLastCommand(next);
  return command === null ? { code } : { code, advises: formatNextCommand(command) };
}

export function buildEntry(
  cluster: ClusterConfig,
  incident: Incident | null,
  payload: WatchEvent,
  text: string,
): NewTimelineEntry {
  return { ...buildOwnEntry(cluster.name, 'watch-said', 0, text), incident: incident?.id ?? null, says: [payload] };
}
