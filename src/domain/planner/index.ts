/**
 * From a diagnosis to a plan or a refusal: pure. Owns the decision alone; each strategy has its rules. One that was named is planned or
 * refused, never replaced by another.
 */
import type { Baseline } from '../plan/baseline.ts';
import type { Plan } from '../plan/plan.ts';
import { type Strategy, RULES } from '../strategies/index.ts';
import { planFacts } from '../plan/plan-facts.ts';
import { notNow, type Reason } from '../strategies/shared/reasons.ts';
import { equalTargets } from '../strategies/shared/targets.ts';
import { viewOf, type PlannerView, type StrategyInput } from '../strategies/shared/view.ts';
import type { Verbs } from '../plan/step-type.ts';
import { noteLxcfs } from '../verification/lxcfs.ts';
import type { Answer } from './answer.ts';
import { startsOf } from './autostart.ts';
import { alternativesTo, recommendedOf } from './choose.ts';
import { asDiagnosed } from './diagnosed.ts';
import { wayAfterRefusal } from './next.ts';
import { numbered } from './steps.ts';

export interface PlanInput extends StrategyInput {
  /** Named by the operator, or null: the safest that fits. */
  readonly strategy: Strategy | null;
}

export function planRecovery(input: PlanInput, verbs: Verbs): Answer {
  const view = viewOf(input);
  const recommended = recommendedOf(view);
  const wanted = input.strategy ?? recommended;
  if (typeof input.to === 'string' && (input.strategy === null || !RULES[input.strategy].takesTarget)) {
    return refuse(view, [notNow({ of: 'target-not-taken' })], recommended);
  }
  if (wanted === null) return refuse(view, RULES['patch-in-place'].against(view), null);
  const reasons = RULES[wanted].against(view);
  if (reasons.length > 0) return refuse(view, reasons, recommended);
  return {
    kind: 'plan',
    plan: planOf(view, wanted, verbs),
    recommended: wanted === recommended,
    alternatives: alternativesTo(view, wanted),
  };
}

/** What the end of a run is held against: the plan's targets, and what lives on the members at this moment. */
export function baselineOf(input: PlanInput): Baseline {
  const view = viewOf(input);
  return baseline(view, input.strategy ?? recommendedOf(view));
}

function refuse(view: PlannerView, reasons: readonly Reason[], instead: Strategy | null): Answer {
  const way = wayAfterRefusal(view, { reasons, possible: instead, usual: RULES['patch-in-place'].against(view) });
  return {
    kind: 'refusal',
    cluster: view.input.cluster.name,
    reasons: asDiagnosed(view, reasons),
    next: { way, isFound: view.input.diagnosis.findings.some((finding) => finding.way === way) },
    alternatives: alternativesTo(view, null),
  };
}

function planOf(view: PlannerView, strategy: Strategy, verbs: Verbs): Plan {
  const { input } = view;
  const rules = RULES[strategy];
  const { keep, olderThanMs } = input.cluster.backups;
  const givenUp = rules.givenUp?.(view) ?? null;
  const stages = numbered(verbs, rules.stages(view));
  const healing = stages
    .flatMap(({ steps }) =>
      steps.map(({ call }) => (call.kind === 'healing-back' || call.kind === 'healing-off' ? call.thresholdS : null)),
    )
    .find((threshold) => threshold !== null);
  return {
    run: input.run,
    cluster: input.cluster.name,
    strategy,
    ...(typeof input.to === 'string' ? { to: input.to } : {}),
    ...(input.undo === undefined || input.undo === null ? {} : { undoes: input.undo }),
    ...(givenUp === null ? {} : { givenUp }),
    ...(rules.upgrade === undefined ? {} : { upgrade: rules.upgrade(view) }),
    ...(healing === undefined ? {} : { healingS: healing }),
    instancesPolicy: rules.heedsInstances ? input.instances : 'keep',
    stages,
    baseline: baseline(view, strategy),
    starts: startsOf(view, rules),
    ...rules.effects(view),
    around: { keep, olderThanMs },
    facts: planFacts(input.observation, input.diagnosis),
  };
}

function baseline(view: PlannerView, strategy: Strategy | null): Baseline {
  return {
    ...(strategy === null ? equalTargets(view) : RULES[strategy].targets(view)),
    instances: view.reached.map(({ member, facts }) => ({
      member,
      pids: facts.instances?.running.map(({ pid }) => pid) ?? [],
    })),
    lxcfs: view.reached.flatMap(({ member, facts }) => noteLxcfs(member, facts)),
    changes: view.reached.map(({ member, facts }) => ({ member, ids: facts.changes?.map(({ id }) => id) ?? [] })),
  };
}
