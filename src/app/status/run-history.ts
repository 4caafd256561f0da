/**
 * Adds what earlier runs have left to every probe: the members that they declared dead, and their undone work. It also
 * remembers the packaging, so that the texts name the right product while no member answers, and adds the open problems
 * and the failed updates.
 */
import * as z from 'zod';
import type { AppDeps } from '../context/deps.ts';
import { addFailedUpdates } from './failed-updates.ts';
import { addUndoneWork } from './undone-work.ts';
import { withDeclaredDead } from './declared-dead.ts';
import { PACKAGING_IDS, type ClusterObservation } from '../../domain/observation/observation.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { parseJson } from '../../domain/common/json.ts';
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

const PACKAGING = z.object({ packaging: z.enum(PACKAGING_IDS) });

export function withRunHistory(prober: AppDeps['prober'], deps: Deps): AppDeps['prober'] {
  const inner = withDeclaredDead(prober, deps);
  return {
    async probe(cluster, options) {
      const observation = await addPackaging(deps, await inner.probe(cluster, options));
      return addFailedUpdates(deps, cluster, addKnownProblems(deps, await addUndoneWork(deps, observation)));
    },
  };
}

function addKnownProblems({ store }: Deps, observation: ClusterObservation): ClusterObservation {
  const { record, members } = loadRecord(store, observation.cluster);
  return members === null ? observation : { ...observation, known: toKnownProblems(record) };
}

/** Returns the packaging that the cluster's last probe found. */
export function loadPackaging(store: Pick<Store, 'getMeta'>, cluster: ClusterName | null): Packaging {
  const stored = cluster === null ? null : store.getMeta(META_KEYS.packaging(cluster));
  return getPackaging(PACKAGING.safeParse(parseJson(stored)).data ?? {});
}

async function addPackaging(deps: Deps, observation: ClusterObservation): Promise<ClusterObservation> {
  const before = storePackaging(loadPackaging(deps.store, observation.cluster));
  const now = storePackaging(findClusterPackaging({ ...observation, ...before }));
  if (now.packaging !== before.packaging) await save(deps, META_KEYS.packaging(observation.cluster), now);
  return { ...observation, ...now };
}

/** If this fails, the next probe comes to the same result. */
async function save({ store, log }: Deps, key: string, record: HasPackaging): Promise<void> {
  if (store.isReadOnly === true) return;
  try {
    await store.setMeta(key, JSON.stringify(record));
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    log.warn('failed to update what is known about a cluster', { key, code: error.problem.code });
  }
}
