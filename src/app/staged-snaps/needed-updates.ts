/** Knows which runs still need the directory in which a member has staged their updates. */
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import { OPEN_STATES } from '../../domain/run/run.ts';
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

export function listRunsWithUpdates(store: Store, cluster: ClusterName): readonly RunId[] {
  const open = store.listRuns({ cluster, states: OPEN_STATES }).filter(({ strategy }) => strategy === 'update-hosts');
  const unstored = [...(requested.get(store) ?? [])].filter(([, name]) => name === cluster);
  return [...new Set([...open.map(({ id }) => id), ...unstored.map(([run]) => run)])];
}
