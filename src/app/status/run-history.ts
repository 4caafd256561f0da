/**
 * Adds what earlier runs have left to every probe: the members that they declared dead, and the instances that they
 * stopped. An instance is forgotten once it has been seen running, so a later stop is not blamed on the run. It
 * also remembers the packaging, so that the texts name the right product while no member answers, and adds the open
 * problems.
 */
import * as z from 'zod';
import type { AppDeps } from '../context/deps.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { withDeclaredDead } from './declared-dead.ts';
import { PACKAGING_IDS, type ClusterObservation } from '../../domain/observation/observation.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { Run } from '../../domain/run/run.ts';
import { loadRunStart } from '../../engine/admission/start-record.ts';
import { listInterruptedInstances } from '../../domain/run/instance-outcome.ts';
import { groupCopies } from '../../domain/cluster/instances.ts';
import { isTransientStoreError, type Store } from '../../ports/store.ts';
import {
  findClusterPackaging,
  getPackaging,
  storePackaging,
  type HasPackaging,
  type Packaging,
} from '../../domain/observation/packaging.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { toKnownProblems } from '../../domain/problems/record.ts';
import { loadRecord } from '../problems/stored-record.ts';

type Deps = Pick<AppDeps, 'store' | 'releases' | 'log'>;

const MAX_AGE_MS = 7 * DAY_MS;

const RECORD = z.object({
  /** The newest run whose instances were added. */
  lastRun: z.string().nullable(),
  instances: z.array(z.object({ name: z.string(), run: z.string(), at: z.number() })),
});

const PACKAGING = z.object({ packaging: z.enum(PACKAGING_IDS) });

export function withRunHistory(prober: AppDeps['prober'], deps: Deps): AppDeps['prober'] {
  const inner = withDeclaredDead(prober, deps);
  return {
    async probe(cluster, options) {
      const observation = await addPackaging(deps, await inner.probe(cluster, options));
      return addKnownProblems(deps, await addInterrupted(deps, observation));
    },
  };
}

async function addKnownProblems({ store }: Deps, observation: ClusterObservation): Promise<ClusterObservation> {
  const { record, members } = await loadRecord(store, observation.cluster);
  return members === null ? observation : { ...observation, known: toKnownProblems(record) };
}

/** Returns the packaging that the cluster's last probe found. */
export async function loadPackaging(store: Pick<Store, 'getMeta'>, cluster: ClusterName | null): Promise<Packaging> {
  const stored = cluster === null ? null : await store.getMeta(META_KEYS.packaging(cluster));
  return getPackaging(PACKAGING.safeParse(parseJson(stored)).data ?? {});
}

async function addPackaging(deps: Deps, observation: ClusterObservation): Promise<ClusterObservation> {
  const before = storePackaging(await loadPackaging(deps.store, observation.cluster));
  const now = storePackaging(findClusterPackaging({ ...observation, ...before }));
  if (now.packaging !== before.packaging) await save(deps, META_KEYS.packaging(observation.cluster), now);
  return { ...observation, ...now };
}

/** Most runs move no instance, so their start record is not loaded. */
async function loadInterrupted({ store }: Deps, run: Run): Promise<readonly string[]> {
  if (listInterruptedInstances(run).length === 0) return [];
  return listInterruptedInstances(run, await loadRunStart(store, run));
}

/** Every plan starts with a probe, so each run is the newest one during some probe after its end. */
async function addInterrupted(deps: Deps, observation: ClusterObservation): Promise<ClusterObservation> {
  const key = META_KEYS.interruptedInstances(observation.cluster);
  const before = RECORD.safeParse(parseJson(await deps.store.getMeta(key))).data ?? { lastRun: null, instances: [] };
  const [run] = await deps.store.listRuns({ cluster: observation.cluster, limit: 1 });
  const at = run?.endedAt ?? Infinity;
  const isNew = run !== undefined && run.id !== before.lastRun && at <= observation.startedAt;
  const names = run !== undefined && (isNew || run.state === 'paused') ? await loadInterrupted(deps, run) : [];
  const added = isNew ? names.map((name) => ({ name, run: run.id, at })) : [];
  // A paused run may still start its instances, so they are not stored.
  const paused = run?.state === 'paused' ? names.map((name) => ({ name, run: run.id })) : [];
  if (before.instances.length + added.length + paused.length === 0) return observation;
  const running = groupCopies(observation.members);
  const instances = [...new Map([...before.instances, ...added].map((one) => [one.name, one])).values()].filter(
    (one) => !running.has(one.name) && observation.endedAt - one.at < MAX_AGE_MS,
  );
  if (added.length > 0 || instances.length !== before.instances.length) {
    await save(deps, key, { lastRun: added[0]?.run ?? before.lastRun, instances });
  }
  const all = [...instances, ...paused.map((one) => ({ ...one, isPaused: true as const }))];
  const interrupted = [...new Map(all.map((one) => [one.name, one])).values()];
  return interrupted.length === 0 ? observation : { ...observation, interrupted };
}

/** If this fails, the next probe comes to the same result. */
async function save({ store, log }: Deps, key: string, record: z.infer<typeof RECORD> | HasPackaging): Promise<void> {
  if (store.isReadOnly === true) return;
  try {
    await store.setMeta(key, JSON.stringify(record));
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    log.warn('failed to update what is known about a cluster', { key, code: error.problem.code });
  }
}
