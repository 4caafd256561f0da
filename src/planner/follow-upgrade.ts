/**
 * Adapts a reboot to the version that a scheduled upgrade will install before it. At its start the reboot is planned
 * again like any run, and must come out the same.
 */
import { getStoredFacts } from '../domain/plan/plan-facts.ts';
import type { Run } from '../domain/run/run.ts';
import type { Baseline } from '../domain/plan/baseline.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import type { PlanFact } from '../domain/plan/plan-params.ts';
import type { Plan } from '../domain/plan/plan.ts';

/** The facts that an upgrade changes, and whose new values its plan does not have. */
const VERSION_FACTS: ReadonlySet<PlanFact['of']> = new Set([
  'build',
  'extension-names',
  'channel',
  'stop-ends-crashed',
]);

export function followUpgrade(reboot: Plan, { id, plan: upgrade }: Pick<Run, 'id' | 'plan'>): Plan {
  const installs = upgrade.stages.flatMap(({ steps }) => steps);
  const revisions = new Map(
    installs.flatMap(({ member, call }) => (call.kind === 'install-staged' ? [[member, call.revision] as const] : [])),
  );
  const expectRevision = (step: PlanStep): PlanStep => {
    const revision = revisions.get(step.member);
    return step.call.kind === 'await-online' && revision !== undefined
      ? { ...step, call: { ...step.call, revision } }
      : step;
  };
  const { targets, databaseSchema } = upgrade.baseline;
  return {
    ...reboot,
    follows: id,
    stages: reboot.stages.map((stage) => ({ ...stage, steps: stage.steps.map(expectRevision) })),
    baseline: { ...reboot.baseline, targets, databaseSchema },
    facts: getStoredFacts(reboot)
      .filter(({ of }) => !VERSION_FACTS.has(of))
      .map((fact) => expectCounts(fact, upgrade.baseline)),
  };
}

function expectCounts(fact: PlanFact, { targets, databaseSchema }: Baseline): PlanFact {
  if (fact.of === 'database-schema') return { ...fact, is: databaseSchema };
  const target = targets.find(({ member }) => member === fact.about);
  if (target === undefined) return fact;
  if (fact.of === 'row')
    return { ...fact, is: { ...fact.is, schema: target.schema, apiExtensions: target.extensions } };
  return fact.of === 'extensions' || fact.of === 'schema' ? { ...fact, is: target[fact.of] } : fact;
}
