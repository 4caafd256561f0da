/**
 * What was laid ready on members for an upgrade, remembered until it is gone there: after a rejection, an expiry, an abort, a refused plan,
 * and after a Lockstep that died in between. Owns when it may go: no open run needs it, and nobody here is at work with it.
 */
import { z } from 'zod';
import type { ClusterName } from '../../domain/common/ids.ts';
import { brokenOffMessage } from '../../chat/views/staging.ts';
import type { Store } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import { parseJson } from '../../domain/common/json.ts';
import { PLATFORM } from '../context/stored.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';

type Deps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'stager' | 'log' | 'chats'>;

/** Members that did not answer are asked again so much later, in ms. */
const AGAIN_MS = 10 * 60_000;

/** Per store and cluster: the staging or clean-up in progress. Only one of them works on the members at a time. */
const underWay = new WeakMap<object, Map<ClusterName, Promise<unknown>>>();

function underWayIn(store: object): Map<ClusterName, Promise<unknown>> {
  const known = underWay.get(store) ?? new Map<ClusterName, Promise<unknown>>();
  underWay.set(store, known);
  return known;
}

async function exclusively<T>(store: object, cluster: ClusterName, work: () => Promise<T>): Promise<T> {
  const busy = underWayIn(store);
  while (busy.has(cluster)) await busy.get(cluster)?.catch(() => undefined);
  const working = work().finally(() => busy.delete(cluster));
  busy.set(cluster, working);
  return working;
}

/** Waits for a clean-up in progress. The staging is recorded before the first member is asked, and nothing is removed during `work`. */
export function whileStaging<T>(
  { store }: Pick<Deps, 'store'>,
  cluster: ClusterName,
  work: () => Promise<T>,
): Promise<T> {
  return exclusively(store, cluster, async () => {
    await keepStaged(store, cluster, 0);
    return work();
  });
}

const PLACE = z.object({
  address: z.object({
    platform: PLATFORM,
    channel: z.string(),
    user: z.string().nullable(),
    thread: z.string().nullable(),
  }),
  id: z.string(),
});
type Place = z.infer<typeof PLACE>;

/** The card that shows how far it is, so that it does not stand still for ever where its Lockstep died; null once it says the end. */
export async function keepCard(
  store: Pick<Store, 'setMeta'>,
  cluster: ClusterName,
  place: Place | null,
): Promise<void> {
  await store.setMeta(cardKeyOf(cluster), place === null ? GONE : JSON.stringify(place));
}

async function endCard({ store, chats }: Deps, cluster: ClusterName): Promise<void> {
  const place = PLACE.safeParse(parseJson(await store.getMeta(cardKeyOf(cluster))));
  if (!place.success) return;
  const { address, id } = place.data;
  const rendered = { message: brokenOffMessage(cluster), data: null };
  const delivery = await chats.get(address.platform)?.edit(address, id, rendered);
  if (delivery?.kind !== 'retry') await keepCard(store, cluster, null);
}

/** `until`: ms UTC, for whoever asks again within that time. */
export async function keepStaged(store: Pick<Store, 'setMeta'>, cluster: ClusterName, until: number): Promise<void> {
  await store.setMeta(keyOf(cluster), String(until));
}

/** Takes away what nobody needs any more. Safe to call at any time, and often. */
export async function tidyStaged(deps: Deps): Promise<void> {
  for (const cluster of deps.clusters) {
    if (underWayIn(deps.store).has(cluster.name)) continue;
    await exclusively(deps.store, cluster.name, () => tidyCluster(deps, cluster));
  }
}

async function tidyCluster(deps: Deps, cluster: ClusterConfig): Promise<void> {
  const { store, clock, stager, log } = deps;
  const until = await store.getMeta(keyOf(cluster.name));
  if (stager === undefined || until === null || until === GONE || clock.nowMs() < Number(until)) return;
  if ((await store.findActiveRun(cluster.name))?.strategy === 'upgrade') return;
  await endCard(deps, cluster.name);
  const left = await stager.unstage(cluster);
  if (left.length > 0)
    log.info('what was staged could not be removed yet', { cluster: cluster.name, left: left.join(', ') });
  await store.setMeta(keyOf(cluster.name), left.length === 0 ? GONE : String(clock.nowMs() + AGAIN_MS));
}

const GONE = '';

function cardKeyOf(cluster: ClusterName): string {
  return `staging-card:${cluster}`;
}

function keyOf(cluster: ClusterName): string {
  return `staged:${cluster}`;
}
