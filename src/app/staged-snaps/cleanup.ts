/**
 * Tracks the files staged on members for an upgrade or a host update, and removes them after a rejection, expiry, abort,
 * refused plan or crash of Lockstep. They are removed only when no open run needs them and this process is not staging.
 */
import * as z from 'zod';
import type { ClusterName } from '../../domain/common/ids.ts';
import { STAGING_TYPES, type StagingType } from '../../domain/common/operation-names.ts';
import type { StepGroup } from '../../domain/plan/step-groups.ts';
import { stagingInterruptedMessage } from '../../chat/views/staging.ts';
import { OPEN_STATES } from '../../domain/run/run.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import { skipIfInterrupted } from '../context/interruption.ts';
import { listRunsWithUpdates } from './needed-updates.ts';
import { parseJson } from '../../domain/common/json.ts';
import { STORED_PLATFORM } from '../context/stored-schemas.ts';
import { acceptsGroup } from '../../domain/policy/member-access.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster-config.ts';

type Deps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'stager' | 'prober' | 'log' | 'chats'>;

/** The files that the requests of one type stage on a cluster's members. */
export interface StagedFiles {
  readonly cluster: ClusterName;
  readonly type: StagingType;
}

/** How long staged files are kept without a run, so that the operator can remove an obstacle and need not download again. */
export const STAGED_RETENTION_MS = 30 * 60_000;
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
  files: StagedFiles,
  work: () => Promise<T>,
): Promise<T> {
  return runExclusively(store, files.cluster, async () => {
    await retainStagedFiles(store, files, 0);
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
  files: StagedFiles,
  location: CardLocation | null,
): Promise<void> {
  await store.setMeta(getKeys(files).card, location === null ? CLEARED : JSON.stringify(location));
}

async function finalizeOrphanedCard({ store, chats }: Deps, files: StagedFiles): Promise<void> {
  const location = CARD_LOCATION.safeParse(parseJson(store.getMeta(getKeys(files).card)));
  if (!location.success) return;
  const { address, id } = location.data;
  const rendered = { message: stagingInterruptedMessage(files.cluster, files.type), data: null };
  const delivery = await chats.get(address.platform)?.edit(address, id, rendered);
  if (delivery?.kind !== 'retry') await saveStagingCard(store, files, null);
}

/**
 * Keeps a cluster's staged files until `until` (ms since the epoch), so that a repeated request can reuse them.
 */
export async function retainStagedFiles(
  store: Pick<Store, 'setMeta'>,
  files: StagedFiles,
  until: number,
): Promise<void> {
  await store.setMeta(getKeys(files).until, String(until));
}

/** Removes staged files that are not needed anymore. Safe to call at any time and as often as needed. */
export async function cleanUpStagedFiles(deps: Deps): Promise<void> {
  for (const cluster of deps.clusters) {
    if (getOperations(deps.store).has(cluster.name)) continue;
    await runExclusively(deps.store, cluster.name, async () => {
      for (const type of STAGING_TYPES) await skipIfInterrupted(cleanUpCluster(deps, cluster, type));
    });
  }
}

async function cleanUpCluster(deps: Deps, cluster: ClusterConfig, type: StagingType): Promise<void> {
  const { store, clock, stager, log } = deps;
  const files = { cluster: cluster.name, type };
  if (stager === undefined || !isCleanupDue(deps, files)) return;
  await finalizeOrphanedCard(deps, files);
  const members = await listPermittedMembers(deps, cluster, type === 'upgrade' ? 'snap' : 'packages');
  const skipped = cluster.members.filter((member) => !members.includes(member)).map(({ name }) => name);
  const keep = type === 'upgrade' ? [] : listRunsWithUpdates(store, cluster.name);
  const failed = members.length === 0 ? [] : await stager.unstage({ ...cluster, members }, type, keep);
  const remaining = [...skipped, ...failed];
  if (remaining.length > 0)
    log.info('staged files remain on some members; will retry', { cluster: cluster.name, left: remaining.join(', ') });
  if (type === 'update-hosts') await store.setMeta(META_KEYS.updatesKept(cluster.name), keep.join());
  await store.setMeta(getKeys(files).until, remaining.length === 0 ? CLEARED : String(clock.nowMs() + RETRY_DELAY_MS));
}

/** An open upgrade needs all of its type's files. Host updates have a directory for each run. */
function isCleanupDue({ store, clock }: Deps, files: StagedFiles): boolean {
  const { cluster, type } = files;
  const until = store.getMeta(getKeys(files).until);
  const kept = type === 'upgrade' ? CLEARED : (store.getMeta(META_KEYS.updatesKept(cluster)) ?? CLEARED);
  if (until === null || (until === CLEARED ? kept === CLEARED : clock.nowMs() < Number(until))) return false;
  const open = store.listRuns({ cluster, states: OPEN_STATES }).filter(({ strategy }) => strategy === type);
  if (type === 'upgrade') return open.length === 0;
  // A member removes nothing while it installs.
  if (open.some(({ state }) => state === 'running')) return false;
  const needed: readonly string[] = listRunsWithUpdates(store, cluster);
  return until !== CLEARED || kept.split(',').some((run) => !needed.includes(run));
}

/** Returns the members that would accept the removal of staged files. Their access may have changed since staging. */
async function listPermittedMembers(
  { prober }: Deps,
  cluster: ClusterConfig,
  group: StepGroup,
): Promise<readonly Member[]> {
  if (cluster.ssh.access === 'shell') return cluster.members;
  if (cluster.ssh.access === 'read-only') return [];
  const { members } = await prober.probe(cluster);
  return cluster.members.filter(({ name }) => members.some((one) => one.member === name && acceptsGroup(one, group)));
}

function getKeys({ cluster, type }: StagedFiles): { readonly until: string; readonly card: string } {
  return type === 'upgrade'
    ? { until: META_KEYS.stagedUntil(cluster), card: META_KEYS.stagingCard(cluster) }
    : { until: META_KEYS.updatesStagedUntil(cluster), card: META_KEYS.updatesStagingCard(cluster) };
}

const CLEARED = '';
