/** Builds the plan of any procedure from its rules. */
import type { MemberName } from '../domain/common/ids.ts';
import type { StepParams } from '../domain/plan/step-kinds.ts';
import type { Baseline } from '../domain/plan/baseline.ts';
import type { Plan } from '../domain/plan/plan.ts';
import { STEP_TABLE } from '../domain/plan/step-table.ts';
import type { StepTraits } from '../domain/plan/step-type.ts';
import type { PlanStage, PlanStep } from '../domain/plan/step.ts';
import {
  type PlannerContext,
  type ReachedMember,
  type StrategyInput,
  buildPlannerContext,
} from '../procedures/shared/planner-context.ts';
import { buildLinkWarnings } from '../procedures/shared/plan-stops.ts';
import { predictShutdownWait } from '../procedures/shared/shutdown.ts';
import type { StageDraft } from '../procedures/shared/stage-drafts.ts';
import { captureLxcfs } from '../domain/verification/lxcfs.ts';
import type { PlanEffects } from '../domain/plan/effects.ts';
import type { ProcedureRequest } from '../domain/plan/operations/requests.ts';
import { collectFactsOf } from '../domain/plan/plan-facts.ts';
import { getRules } from '../procedures/index.ts';
import { isOperation } from '../domain/common/operation-names.ts';
import { predictAutostarts } from './autostart.ts';
import { withCurrentSchema } from '../procedures/shared/targets.ts';
import { storePackaging } from '../domain/observation/packaging.ts';

/** An operation describes its impact from its details, but every stored plan has these fields. */
const NO_EFFECTS: PlanEffects = {
  outage: '',
  instances: '',
  instancesStopped: 0,
  irreversible: [],
  rollback: '',
  warnings: [],
};

/** Requires that the request has no blockers. */
export function buildPlan(context: PlannerContext, request: ProcedureRequest): Plan {
  const { input } = context;
  const rules = getRules(request);
  const stored = storeRequest(context, request);
  const drafts = rules.stages(context, request);
  const stages = numberStages(drafts);
  const effects = { ...NO_EFFECTS, ...rules.effects?.(context, request) };
  const { instancesPolicy = 'keep', ...fields } = rules.fields?.(context, request) ?? {};
  const { keep, olderThanMs } = input.cluster.backups;
  return {
    run: input.run,
    cluster: input.cluster.name,
    strategy: request.name,
    ...storePackaging(context.pkg),
    ...stored,
    ...fields,
    ...findHealingChange(stages),
    ...predictShutdownWait(context, drafts),
    ...findStaleEntries(context, request.members),
    instancesPolicy,
    stages,
    baseline: buildBaseline(context, request),
    starts: predictAutostarts(context, rules.startedMembers?.(context, request) ?? []),
    ...effects,
    warnings: [...effects.warnings, ...buildLinkWarnings(context, drafts)],
    around: { keep, olderThanMs },
    facts: collectFactsOf(stored, input),
  };
}

/** The counterpart of `readProcedure`. */
function storeRequest(context: PlannerContext, request: ProcedureRequest): Pick<Plan, 'operation' | 'to' | 'undoes'> {
  const { to = null, undo = null } = context.input;
  const { name, members, options } = request;
  const rules = getRules(request);
  const details = rules.details(context, request);
  if (!isOperation(name) || details === null)
    return { ...(to === null ? {} : { to }), ...(undo === null ? {} : { undoes: undo }) };
  const skipped = rules.skippedMembers?.(context, request) ?? [];
  return { operation: { name, members, options, details, ...(skipped.length === 0 ? {} : { skipped }) } };
}

/**
 * Builds the baseline for verification from the probe that admitted the run: each member's expected API extension count
 * and schema version, plus the processes and snapd changes currently on the members.
 */
export function captureBaseline(input: StrategyInput, request: ProcedureRequest): Baseline {
  return buildBaseline(buildPlannerContext(input), request);
}

function buildBaseline(context: PlannerContext, request: ProcedureRequest): Baseline {
  return {
    ...(getRules(request).targets?.(context, request) ?? withCurrentSchema(context, [])),
    instances: context.reached.flatMap(({ member, facts: { instances } }) =>
      instances === null ? [] : [{ member, pids: instances.running.map(({ pid }) => pid) }],
    ),
    lxcfs: context.reached.flatMap(({ member, facts }) => captureLxcfs(member, facts)),
    changes: context.reached.flatMap(({ member, facts: { changes } }) =>
      changes === null ? [] : [{ member, ids: changes.map(({ id }) => id) }],
    ),
  };
}

/** Returns the stale entries that the run ignores. It keeps probing those in `named`, which it is about. */
function findStaleEntries(
  context: PlannerContext,
  named: readonly MemberName[],
): { readonly staleEntries?: readonly MemberName[] } {
  const staleEntries = context.staleEntries.map(({ member }) => member).filter((name) => !named.includes(name));
  return staleEntries.length === 0 ? {} : { staleEntries };
}

/** Returns the original `cluster.healing_threshold` if the stages change it. */
function findHealingChange(stages: readonly PlanStage[]): Pick<Plan, 'healingS'> {
  const [healingS] = stages
    .flatMap(({ steps }) => steps)
    .flatMap(({ call }) => (call.kind === 'healing-back' || call.kind === 'healing-off' ? [call.thresholdS] : []));
  return healingS === undefined ? {} : { healingS };
}

/**
 * Converts stage drafts to numbered stages, dropping empty stages first. Each step gets its retry semantics and timeout
 * from its step type.
 */
function numberStages(drafts: readonly StageDraft[]): readonly PlanStage[] {
  return drafts
    .filter(({ members }) => members.length > 0)
    .map(({ members, paramsFor, after, gate, ifRebootDue }, index) => ({
      steps: members.map((member) => buildStep(index + 1, member, paramsFor(member))),
      ...(after === undefined ? {} : { after }),
      ...(gate === undefined ? {} : { gate }),
      ...(ifRebootDue === undefined ? {} : { ifRebootDue }),
    }));
}

function buildStep(stage: number, member: ReachedMember, params: StepParams): PlanStep {
  const stepType: StepTraits = STEP_TABLE[params.kind];
  return {
    id: `${stage}-${params.kind}`,
    member: member.member,
    call: params,
    effect: stepType.effect,
    timeoutMs: stepType.timeoutMs(params, member),
  };
}
