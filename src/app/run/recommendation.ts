/**
 * Stores the planner's notes on a plan (whether it is recommended, and the alternatives), so that the approval card can
 * be rendered at any time. The record is written before the run, and is ignored if the run is never created.
 */
import * as z from 'zod';
import { isHostMaintenance } from '../../domain/common/operation-names.ts';
import { STRATEGIES } from '../../domain/common/strategy-names.ts';
import type { RunId } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { Alternative, Plan } from '../../domain/plan/plan.ts';
import { type DurationForecast, forecastDuration } from '../../domain/run/duration-forecast.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store, Transaction } from '../../ports/store.ts';
import { STORED_MEMBER, lenientArray } from '../context/stored-schemas.ts';
import type { RolloutCardContext, UpgradeCardContext } from '../../procedures/procedure.ts';

export interface Recommendation {
  readonly recommended: boolean;
  readonly alternatives: readonly Alternative[];
  /** Present only for upgrades. */
  readonly upgrade?: UpgradeCardContext;
  readonly rollout?: RolloutCardContext | undefined;
  readonly duration?: DurationForecast | null | undefined;
}

const SESSION = z.object({
  member: STORED_MEMBER,
  user: z.string(),
  command: z.string(),
  isUnchecked: z.literal(true).exactOptional(),
});
const RECOMMENDATION = z.object({
  recommended: z.boolean(),
  alternatives: lenientArray(z.object({ strategy: z.enum(STRATEGIES), possible: z.boolean(), why: z.string() })),
  upgrade: z
    .object({
      sessions: z.array(SESSION),
      lastGapMs: z.number().nullable(),
      lastWaitMs: z.number().nullable().exactOptional(),
    })
    .exactOptional(),
  rollout: z.object({ after: z.string().exactOptional(), warnings: z.array(z.string()) }).exactOptional(),
  duration: z.object({ durationMs: z.number(), basis: z.string().nullable() }).nullable().exactOptional(),
});

const NO_RECOMMENDATION: Recommendation = { recommended: false, alternatives: [] };

/** How many of a cluster's successful runs are searched for the times of its hosts. */
const MAX_TIMED_RUNS = 10;

export function loadDurationForecast(store: Store, plan: Plan): DurationForecast | null {
  if (!isHostMaintenance(plan.strategy)) return null;
  return forecastDuration(
    plan,
    store.listRuns({ cluster: plan.cluster, states: ['succeeded'], limit: MAX_TIMED_RUNS }),
  );
}

export function saveRecommendation(tx: Transaction, run: RunId, recommendation: Recommendation): void {
  tx.setMeta(META_KEYS.recommendation(run), JSON.stringify(recommendation));
}

export function findRecommendation(store: Store, run: RunId): Recommendation {
  return RECOMMENDATION.safeParse(parseJson(store.getMeta(META_KEYS.recommendation(run)))).data ?? NO_RECOMMENDATION;
}
