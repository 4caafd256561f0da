/** Online members lose their API temporarily. With `--instances stop`, their instances are shut down too. */
import { memberNames } from '../../diagnosis/text.ts';
import type { PlanEffects } from '../../plan/effects.ts';
import type { InstanceImpactParams } from '../../message-params/plan.ts';
import { listRunningInstanceCounts, buildCommonWarnings } from '../shared/effects.ts';
import { buildPatchEffects } from '../shared/patch-effects.ts';
import { inPhase, type PlannerContext } from '../shared/view.ts';
import { countInstancesToStop } from './preconditions.ts';

export function buildStopPatchStartEffects(context: PlannerContext): PlanEffects {
  return {
    outage: { code: 'restarted', serving: memberNames(inPhase(context, 'serving')), all: memberNames(context.reached) },
    instances: buildInstanceImpact(context),
    instancesStopped: countInstancesToStop(context) ?? 0,
    ...buildPatchEffects(context),
    warnings: buildCommonWarnings(context, { isStopped: true }),
  };
}

function buildInstanceImpact(context: PlannerContext): InstanceImpactParams {
  const running = listRunningInstanceCounts(context);
  const stopped = countInstancesToStop(context) ?? 0;
  if (stopped === 0) return { code: 'kept', running };
  return { code: 'shut-down', running, stopped, on: memberNames(inPhase(context, 'serving')) };
}
