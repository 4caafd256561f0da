/**
 * What the planner said beside the plan (is it the recommended one, why not the others), kept so that the approval card can be
 * rendered at any delivery. Written before the run is drafted; one without a run means nothing.
 */
import type { RunId } from '../../domain/base/ids.ts';
import type { UpgradeAside } from '../../words/cards/brief.ts';
import type { Alternative } from '../../domain/plan/plan.ts';
import type { Store } from '../../ports/store.ts';

export interface Recommendation {
  readonly recommended: boolean;
  readonly alternatives: readonly Alternative[];
  /** Only of an upgrade. */
  readonly upgrade?: UpgradeAside;
}

const NOTHING: Recommendation = { recommended: false, alternatives: [] };

export async function saveRecommendation(store: Store, run: RunId, said: Recommendation): Promise<void> {
  await store.setMeta(keyOf(run), JSON.stringify(said));
}

export async function findRecommendation(store: Store, run: RunId): Promise<Recommendation> {
  const text = await store.getMeta(keyOf(run));
  // Our own writing, read back from our own database.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by saveRecommendation alone
  return text === null ? NOTHING : (JSON.parse(text) as Recommendation);
}

function keyOf(run: RunId): string {
  return `offer:${run}`;
}
