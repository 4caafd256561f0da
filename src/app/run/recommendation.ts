/**
 * What the planner said beside the plan (is it the recommended one, why not the others), kept so that the approval card can be
 * rendered at any delivery. Written before the run is drafted; one without a run means nothing.
 */
import { z } from 'zod';
import type { RunId } from '../../domain/common/ids.ts';
import type { UpgradeAside } from '../../messages/cards/brief.ts';
import type { Alternative } from '../../domain/plan/plan.ts';
import { STRATEGIES } from '../../domain/strategies/index.ts';
import type { Store } from '../../ports/store.ts';
import { parseJson } from '../../domain/common/json.ts';
import { MEMBER, readableItems } from '../context/stored.ts';

export interface Recommendation {
  readonly recommended: boolean;
  readonly alternatives: readonly Alternative[];
  /** Only of an upgrade. */
  readonly upgrade?: UpgradeAside;
}

const SESSION = z.object({ member: MEMBER, user: z.string(), command: z.string() });
const RECOMMENDATION = z.object({
  recommended: z.boolean(),
  alternatives: readableItems(z.object({ strategy: z.enum(STRATEGIES), possible: z.boolean(), why: z.string() })),
  upgrade: z.object({ sessions: z.array(SESSION), lastGapMs: z.number().nullable() }).exactOptional(),
});

const NOTHING: Recommendation = { recommended: false, alternatives: [] };

export async function saveRecommendation(store: Store, run: RunId, said: Recommendation): Promise<void> {
  await store.setMeta(keyOf(run), JSON.stringify(said));
}

export async function findRecommendation(store: Store, run: RunId): Promise<Recommendation> {
  return RECOMMENDATION.safeParse(parseJson(await store.getMeta(keyOf(run)))).data ?? NOTHING;
}

function keyOf(run: RunId): string {
  return `offer:${run}`;
}
