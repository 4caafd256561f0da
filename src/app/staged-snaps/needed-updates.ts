/** Knows which runs still need the directory in which a member has staged their updates. */
import { type ClusterName, requireRunId, type RunId } from '../../domain/common/ids.ts';
import { OPEN_STATES, type Run } from '../../domain/run/run.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';

/** The runs that are being staged or planned, and are not stored yet. */
const requested = new WeakMap<Store, Map<RunId, ClusterName>>();

export async function whileRequesting(
  store: Store,
  { cluster, run }: { readonly cluster: ClusterName; readonly run: RunId },
  work: () => Promise<void>,
): Promise<void> {
  const runs = requested.get(store) ?? new Map<RunId, ClusterName>();
  requested.set(store, runs.set(run, cluster));
  await work().finally(() => runs.delete(run));
}

/** Returns the run whose remaining hosts are yet to be requested for the next maintenance window. */
export function findRunWithHostsLeft(store: Store, cluster: ClusterName): Run | null {
  const id = store.getMeta(META_KEYS.runWithHostsLeft(cluster));
  return id === null || id === '' ? null : store.findRun(requireRunId(id));
}

export function listRunsWithUpdates(store: Store, cluster: ClusterName): readonly RunId[] {
  const runs = [...store.listRuns({ cluster, states: OPEN_STATES }), findRunWithHostsLeft(store, cluster) ?? []].flat();
  const stored = runs.flatMap(({ id, plan: { operation } }) =>
    operation !== undefined && 'updates' in operation.details
      ? operation.details.updates.map(({ stagedBy = id }) => stagedBy)
      : [],
  );
  const unstored = [...(requested.get(store) ?? [])].filter(([, name]) => name === cluster);
  return [...new Set([...stored, ...unstored.map(([run]) => run)])];
}
