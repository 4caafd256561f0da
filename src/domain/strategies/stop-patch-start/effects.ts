/** Whoever serves is without an API for a while, and with `--instances stop` without instances. */
import { namesOf } from '../../diagnosis/text.ts';
import type { PlanEffects } from '../../plan/effects.ts';
import type { InstancesSays } from '../../message-params/plan.ts';
import { runningOn, warningsOf } from '../shared/effects.ts';
import { patchEffects } from '../shared/patch-effects.ts';
import { inPhase, type PlannerView } from '../shared/view.ts';
import { instancesThatStop } from './preconditions.ts';

export function effects(view: PlannerView): PlanEffects {
  return {
    outage: { code: 'restarted', serving: namesOf(inPhase(view, 'serving')), all: namesOf(view.reached) },
    instances: restartedInstances(view),
    instancesStopped: instancesThatStop(view) ?? 0,
    ...patchEffects(view),
    warnings: warningsOf(view, { isStopped: true }),
  };
}

function restartedInstances(view: PlannerView): InstancesSays {
  const running = runningOn(view);
  const stopped = instancesThatStop(view) ?? 0;
  if (stopped === 0) return { code: 'kept', running };
  return { code: 'shut-down', running, stopped, on: namesOf(inPhase(view, 'serving')) };
}
