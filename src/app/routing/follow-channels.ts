/**
 * Brings the cards that were never posted to their cluster's current channel.
 *
 * Invariant: a card changes its channel only in the outbox, after the old channel has refused it. A post that is in
 * progress, or whose response was lost, is therefore not repeated in another channel.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { isPending, OPEN_STATES, type Run } from '../../domain/run/run.ts';
import type { Address } from '../../ports/chat.ts';
import type { Card, CardSubject, Store } from '../../ports/store.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { AppDeps } from '../context/deps.ts';
import { listChannelAddresses } from './card-addresses.ts';

type Deps = Pick<AppDeps, 'store' | 'clusters' | 'chats' | 'outbox'>;

/** Returns the cluster's channel on the card's platform, unless the card's subject already has a card there. */
export function findNewAddress(deps: Deps, card: Card): Address | null {
  if (!isUnpostedRoot(card)) return null;
  const cluster = findCluster(deps, findClusterName(deps.store, card.subject) ?? '');
  if (cluster === undefined) return null;
  const address = listChannelAddresses(deps.chats, cluster).find(({ platform }) => platform === card.address.platform);
  if (address === undefined) return null;
  return findCardIn(deps.store.listCards(card.subject), address) === undefined ? address : null;
}

/**
 * Call it at the start and after a reload. Retries the unposted cards of unresolved incidents and open runs, and adds
 * their cards on each platform on which they have none. Also renders each plan again, because its approvers and its
 * buttons depend on the configuration.
 */
export async function queueMissingCards(deps: Deps): Promise<void> {
  for (const cluster of deps.clusters) await queueClusterCards(deps, cluster);
  for (const run of deps.store.listRuns({ states: OPEN_STATES }).filter(isPending))
    await refreshPlanCards(deps.store, run);
  deps.outbox.kick();
}

/** The card of the run's incident shows the plan too. */
async function refreshPlanCards(store: Store, { id, incident }: Run): Promise<void> {
  const ofIncident = incident === null ? [] : store.listCards({ kind: 'incident', incident });
  for (const card of [...store.listCards({ kind: 'run', run: id }), ...ofIncident]) await store.touchCard(card.id);
}

async function queueClusterCards({ store, chats }: Deps, cluster: ClusterConfig): Promise<void> {
  const addresses = listChannelAddresses(chats, cluster);
  if (addresses.length === 0) return;
  const incident = store.findOpenIncident(cluster.name);
  if (incident !== null) {
    await queueCards(store, { kind: 'incident', incident: incident.id }, { id: incident.id, addresses, parents: [] });
    // Reminders, and the mentions after a shared outage, are posted outside the incident's thread.
    for (const { sequence } of store.listTimeline({ incident: incident.id, kind: 'watch-said' }))
      await retryUnposted(store, store.listCards({ kind: 'timeline-entry', sequence }));
  }
  for (const run of store.listRuns({ cluster: cluster.name, states: OPEN_STATES })) {
    const parents = run.incident === null ? [] : store.listCards({ kind: 'incident', incident: run.incident });
    await queueCards(store, { kind: 'run', run: run.id }, { id: run.id, addresses, parents });
  }
}

interface Placement {
  /** The ID of the incident or run. A new card's ID is derived from it, so that concurrent calls add one card. */
  readonly id: string;
  readonly addresses: readonly Address[];
  /** A new card goes into the thread of the one in its channel. */
  readonly parents: readonly Card[];
}

async function queueCards(store: Store, subject: CardSubject, { id, addresses, parents }: Placement): Promise<void> {
  const cards = store.listCards(subject);
  // An incident without any card is shown by the card of a shared outage.
  if (cards.length === 0) return;
  await retryUnposted(store, cards);
  for (const address of addresses) {
    if (cards.some((card) => card.address.platform === address.platform && card.address.user === null)) continue;
    const parent = findCardIn(parents, address)?.id ?? null;
    await store.addCard({ id: `${id}-${address.platform}`, subject, address, parent });
  }
}

async function retryUnposted(store: Store, cards: readonly Card[]): Promise<void> {
  for (const { id } of cards.filter(isUnpostedRoot)) await store.requeueCard(id);
}

function isUnpostedRoot({ externalId, parent, address }: Card): boolean {
  return externalId === null && parent === null && address.user === null;
}

function findCardIn(cards: readonly Card[], { platform, channel }: Address): Card | undefined {
  return cards.find(
    ({ address }) => address.platform === platform && address.channel === channel && address.user === null,
  );
}

function findClusterName(store: Store, subject: CardSubject): ClusterName | null {
  switch (subject.kind) {
    case 'run':
      return store.findRun(subject.run)?.cluster ?? null;
    case 'incident':
      return store.findIncident(subject.incident)?.cluster ?? null;
    case 'timeline-entry':
      return store.findTimelineEntry(subject.sequence)?.cluster ?? null;
    default:
      return assertNever(subject);
  }
}
