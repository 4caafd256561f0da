/**
 * Tracks the files staged on members for an upgrade, and removes them after a rejection, expiry, abort, refused plan or
 * crash of Lockstep. They are removed only when no active run needs them and this process is not staging.
 */
import * as z from 'zod';
import type { ClusterName } from '../../domain/common/ids.ts';
import { stagingInterruptedMessage } from '../../chat/views/staging.ts';
import { OPEN_STATES } from '../../domain/run/run.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import { parseJson } from '../../domain/common/json.ts';
import { STORED_PLATFORM } from '../context/stored-schemas.ts';
import { acceptsGroup } from '../../domain/policy/member-access.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster-config.ts';

type Deps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'stager' | 'prober' | 'log' | 'chats'>;

/** Delay before staged files are cleaned up again on members that did not respond or do not allow it. */
const RETRY_DELAY_MS = 10 * 60_000;

/**
 * The staging or cleanup in progress, per store and cluster. Only one of them can work on a cluster's members at a
 * time.
 */
const inProgress = new WeakMap<object, Map<ClusterName, Promise<unknown>>>();

function getOperations(store: object): Map<ClusterName, Promise<unknown>> {
  const operations = inProgress.get(store) ?? new Map<ClusterName, Promise<unknown>>();
  inProgress.set(store, operations);
  return operations;
}

async function runExclusively<T>(store: object, cluster: ClusterName, work: () => Promise<T>): Promise<T> {
  const busy = getOperations(store);
  while (busy.has(cluster)) await busy.get(cluster)?.catch(() => undefined);
  const working = work().finally(() => busy.delete(cluster));
  busy.set(cluster, working);
  return working;
}

/**
 * Runs `work`, which stages files, after any cleanup in progress, and blocks cleanup until it finishes. The staging is
 * recorded in Lockstep's database before the first member is contacted.
 */
export function whileStaging<T>(
  { store }: Pick<Deps, 'store'>,
  cluster: ClusterName,
  work: () => Promise<T>,
): Promise<T> {
  return runExclusively(store, cluster, async () => {
    await retainStagedFiles(store, cluster, 0);
    return work();
  });
}

const CARD_LOCATION = z.object({
  address: z.object({
    platform: STORED_PLATFORM,
    channel: z.string(),
    user: z.string().nullable(),
    thread: z.string().nullable(),
  }),
  id: z.string(),
});
type CardLocation = z.infer<typeof CARD_LOCATION>;

/**
 * Stores the location of the card that shows staging progress, so that a later process can finalize the card after a
 * crash. Pass null once the card shows its final state.
 */
export async function saveStagingCard(
  store: Pick<Store, 'setMeta'>,
  cluster: ClusterName,
  location: CardLocation | null,
): Promise<void> {
  await store.setMeta(META_KEYS.stagingCard(cluster), location === null ? CLEARED : JSON.stringify(location));
}

async function finalizeOrphanedCard({ store, chats }: Deps, cluster: ClusterName): Promise<void> {
  const location = CARD_LOCATION.safeParse(parseJson(await store.getMeta(META_KEYS.stagingCard(cluster))));
  if (!location.success) return;
  const { address, id } = location.data;
  const rendered = { message: stagingInterruptedMessage(cluster), data: null };
  const delivery = await chats.get(address.platform)?.edit(address, id, rendered);
  if (delivery?.kind !== 'retry') await saveStagingCard(store, cluster, null);
}

/**
 * Keeps a cluster's staged files until `until` (ms since the epoch), so that a repeated upgrade request can reuse them.
 */
export async function retainStagedFiles(
  store: Pick<Store, 'setMeta'>,
  cluster: ClusterName,
  until: number,
): Promise<void> {
  await store.setMeta(META_KEYS.stagedUntil(cluster), String(until));
}

/** Removes staged files that are not needed anymore. Safe to call at any time and as often as needed. */
export async function cleanUpStagedFiles(deps: Deps): Promise<void> {
  for (const cluster of deps.clusters) {
    if (getOperations(deps.store).has(cluster.name)) continue;
    await runExclusively(deps.store, cluster.name, () => cleanUpCluster(deps, cluster));
  }
}

async function cleanUpCluster(deps: Deps, cluster: ClusterConfig): Promise<void> {
  const { store, clock, stager, log } = deps;
  const until = await store.getMeta(META_KEYS.stagedUntil(cluster.name));
  if (stager === undefined || until === null || until === CLEARED || clock.nowMs() < Number(until)) return;
  const open = await store.listRuns({ cluster: cluster.name, states: OPEN_STATES });
  if (open.some(({ strategy }) => strategy === 'upgrade')) return;
  await finalizeOrphanedCard(deps, cluster.name);
  const members = await listPermittedMembers(deps, cluster);
  const skipped = cluster.members.filter((member) => !members.includes(member)).map(({ name }) => name);
  const remaining = [...skipped, ...(members.length === 0 ? [] : await stager.unstage({ ...cluster, members }))];
  if (remaining.length > 0)
    log.info('staged files remain on some members; will retry', { cluster: cluster.name, left: remaining.join(', ') });
  await store.setMeta(
    META_KEYS.stagedUntil(cluster.name),
    remaining.length === 0 ? CLEARED : String(clock.nowMs() + RETRY_DELAY_MS),
  );
}

/** Returns the members that would accept the removal of staged files. Their access may have changed since staging. */
async function listPermittedMembers({ prober }: Deps, cluster: ClusterConfig): Promise<readonly Member[]> {
  if (cluster.ssh.access === 'shell') return cluster.members;
  if (cluster.ssh.access === 'read-only') return [];
  const { members } = await prober.probe(cluster);
  return cluster.members.filter(({ name }) => members.some((one) => one.member === name && acceptsGroup(one, 'snap')));
}

const CLEARED = '';
