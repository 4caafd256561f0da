/** Turns the request for an operation into a plan or a refusal. The rules are defined by each operation. */
import type { MemberName } from '../common/ids.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import type { FindingRemediation } from '../finding/finding.ts';
import type { AccessProblem } from '../message-params/member-access.ts';
import type { OperationRequest, PlannedOperation } from '../message-params/operations.ts';
import { getOperationRules } from '../operations/index.ts';
import type { Baseline } from '../plan/baseline.ts';
import { collectOperationFacts } from '../plan/plan-facts.ts';
import type { Plan } from '../plan/plan.ts';
import type { StepTraitsByKind } from '../plan/step-type.ts';
import type { StageGate } from '../plan/step.ts';
import { type ClusterAccess, findAccessProblems } from '../policy/member-access.ts';
import { buildPlannerContext, type PlannerContext, type StrategyInput } from '../strategies/shared/planner-context.ts';
import type { Reason } from '../strategies/shared/reasons.ts';
import { withCurrentSchema } from '../strategies/shared/targets.ts';
import { listSteps, toAccessReason } from './access.ts';
import { buildBaseline, findHealingChange, findStaleEntries, numberStages } from './assemble.ts';
import { predictAutostarts } from './autostart.ts';
import type { PlannerResult } from './planner-result.ts';
import { selectRefusalRemediation } from './refusal-remediation.ts';

export interface OperationInput extends StrategyInput {
  readonly cluster: StrategyInput['cluster'] & ClusterAccess;
}

export function planOperation(
  input: OperationInput,
  request: OperationRequest,
  stepTypes: StepTraitsByKind,
): PlannerResult {
  const context = buildPlannerContext(input);
  const rules = getOperationRules(request);
  const removed = guardRemovedMembers(context, request);
  const blockers = removed.length > 0 ? removed : rules.findBlockers(context, request);
  const steps = blockers.length === 0 ? listSteps(rules.stages(context, request)) : null;
  const skipped = rules.skippedMembers?.(context, request) ?? [];
  const { observation } = context.input;
  const members = observation.members.filter(({ member }) => !skipped.includes(member));
  const problems = findAccessProblems(input.cluster, { ...observation, members }, steps);
  if (blockers.length + problems.length === 0) {
    return { kind: 'plan', plan: buildPlan(context, request, stepTypes), recommended: false, alternatives: [] };
  }
  const way = suggestNextStep(context, request, blockers, problems);
  return {
    kind: 'refusal',
    cluster: input.cluster.name,
    reasons: [...problems.map(toAccessReason), ...blockers],
    next: { way, isFromFinding: input.diagnosis.findings.some((finding) => finding.way === way) },
    alternatives: [],
  };
}

/** A member that has left the cluster can be named only as dead. */
function guardRemovedMembers({ input }: PlannerContext, { name, members }: OperationRequest): readonly Reason[] {
  if (name === 'remove' || name === 'recover-quorum') return [];
  return input.diagnosis.findings
    .filter((finding) => finding.kind === 'stale-entry' && finding.members.some((member) => members.includes(member)))
    .map((finding) => ({ code: 'inventory-mismatch', says: { of: 'finding', finding, as: 'sentence' } }));
}

/** The cluster's state comes first, so that no one grants access for a plan that would still be refused. */
function suggestNextStep(
  context: PlannerContext,
  request: OperationRequest,
  reasons: readonly Reason[],
  problems: readonly AccessProblem[],
): FindingRemediation {
  const cluster = context.input.cluster.name;
  if (reasons.length === 0) {
    return { act: { of: 'grant-access', problems }, command: buildNextCommand('doctor', cluster) };
  }
  const suggested = getOperationRules(request).suggest?.(context, request, reasons) ?? null;
  if (suggested !== null) return suggested;
  if (reasons.every(({ code }) => code === 'nothing-to-do')) {
    return { act: { of: 'nothing' }, command: buildNextCommand('status', cluster) };
  }
  return selectRefusalRemediation(context, { reasons, possible: null, defaultBlockers: [] });
}

function buildPlan(context: PlannerContext, request: OperationRequest, stepTypes: StepTraitsByKind): Plan {
  const { input } = context;
  const { name, members, options } = request;
  const rules = getOperationRules(request);
  const stages = numberStages(stepTypes, rules.stages(context, request));
  const skipped = rules.skippedMembers?.(context, request) ?? [];
  const details = rules.details(context, request);
  const { keep, olderThanMs } = input.cluster.backups;
  return {
    run: input.run,
    cluster: input.cluster.name,
    strategy: name,
    operation: { name, members, options, details, ...(skipped.length === 0 ? {} : { skipped }) },
    ...findHealingChange(stages),
    ...findStaleEntries(context, members),
    instancesPolicy: 'keep',
    stages,
    baseline: buildOperationBaseline(context, request),
    starts: predictAutostarts(context, rules.startedMembers?.(context, request) ?? []),
    // The impact of an operation is described from its details.
    outage: '',
    instances: '',
    rollback: '',
    irreversible: [],
    instancesStopped: rules.instancesStopped?.(context, request) ?? 0,
    warnings: rules.warnings?.(context, request) ?? [],
    around: { keep, olderThanMs },
    facts: collectOperationFacts(input.observation, input.diagnosis),
  };
}

/** Builds the baseline for verification from the probe that admitted the run. */
export function captureOperationBaseline(input: StrategyInput, request: OperationRequest): Baseline {
  return buildOperationBaseline(buildPlannerContext(input), request);
}

function buildOperationBaseline(context: PlannerContext, request: OperationRequest): Baseline {
  const targets = getOperationRules(request).targets?.(context, request);
  return buildBaseline(context, targets ?? withCurrentSchema(context, []));
}

/** Returns why the gate is closed, or an empty list if the step may be sent. */
export function checkStageGate(
  input: StrategyInput,
  operation: PlannedOperation,
  gate: StageGate,
  stepMember: MemberName,
): readonly Reason[] {
  const { checkGate } = getOperationRules(operation);
  if (checkGate === undefined) throw new Error(`operation ${operation.name} has no gates`);
  return checkGate(buildPlannerContext(input), gate, operation, stepMember);
}
