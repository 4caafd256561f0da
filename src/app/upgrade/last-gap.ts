/** For how long nobody answered at the last upgrade of a cluster. */
import type { ClusterName } from '../../domain/base/ids.ts';
import { gapOf } from '../../domain/run/gap.ts';
import type { Store } from '../../ports/store.ts';

const MOST_LOOKED_AT = 50;

/** In ms; null where none was measured. */
export async function findLastGap(store: Pick<Store, 'listRuns'>, cluster: ClusterName): Promise<number | null> {
  const runs = await store.listRuns({ cluster, states: ['succeeded'], limit: MOST_LOOKED_AT });
  const gaps = runs.filter(({ strategy }) => strategy === 'upgrade').map(gapOf);
  return gaps.find((gap) => gap !== null) ?? null;
}
