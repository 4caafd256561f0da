/**
 * Makes one of Lockstep's operations the command of a step, if it would be planned now. A step that only a refused
 * operation can do gets that refusal's reasons instead, which say what to do.
 */
import { listLiving } from '../../domain/cluster/history.ts';
import { declaresDead } from '../../domain/enums/operation-names.ts';
import { findRequest, findRequiredStep, type RemediationStep } from '../../domain/finding/remediation-step.ts';
import { buildNextCommand } from '../../domain/finding/remediation.ts';
import type { ProcedureRequest } from '../../domain/message-params/operations.ts';
import { findBlockers, getRules } from '../../procedures/index.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import { findFirstStepOperation } from './first-step.ts';
import type { StepDraft } from './step-drafts.ts';

export type ListedStep = RemediationStep & Pick<StepDraft, 'operations'>;

export function offerOperations(context: PlannerContext, steps: readonly ListedStep[]): readonly RemediationStep[] {
  return steps.map((step) => (step.isReady ? withStepsByHand(context, offerOperation(context, step, steps)) : step));
}

function offerOperation(context: PlannerContext, step: ListedStep, steps: readonly ListedStep[]): RemediationStep {
  if (findRequest(step) !== null) return step;
  // `recover` plans the operation for the first step by itself.
  const viaRecover = step === findRequiredStep(steps) ? findFirstStepOperation(steps) : null;
  const routine = viaRecover ?? findFirstStepOperation([{ ...step, isOptional: false }]);
  const candidates = routine === null ? (step.operations ?? []) : [routine];
  const request = candidates.find((one) => listBlockers(context, one).length === 0);
  if (request === undefined) {
    const [refused] = step.commands.length === 0 && step.action !== 'reach-host' ? candidates : [];
    return refused === undefined ? step : { ...step, refused: listBlockers(context, refused).map(({ says }) => says) };
  }
  const { name, members } = request;
  const cluster = context.input.cluster.name;
  const command =
    viaRecover === null ? { ...buildNextCommand(name, cluster), members } : buildNextCommand('recover', cluster);
  if (!declaresDead(name)) return { ...step, lockstep: { role: 'performs', command, request } };
  const isDecided = !listLiving(context.members).some(({ member }) => members.includes(member));
  return { ...step, lockstep: { role: isDecided ? 'typed' : 'last-resort', command, request } };
}

function withStepsByHand(context: PlannerContext, step: RemediationStep): RemediationStep {
  const request = findRequest(step);
  const isPlannable = request !== null && listBlockers(context, request).length === 0;
  const byHand = isPlannable ? (getRules(request).byHand?.(context, request) ?? []) : [];
  if (byHand.length === 0) return step;
  if (step.lockstep.role === 'last-resort') return { ...step, lockstep: { ...step.lockstep, byHand } };
  const isManual = byHand.some(({ commands }) => commands.length === 0);
  return { ...step, byHand, commands: byHand.flatMap(({ commands }) => commands), isManual };
}

/** A status probe does not read everything that an operation needs, so these reasons are left to the request. */
const READ_ON_REQUEST: ReadonlySet<string> = new Set([
  'removal-not-read',
  'quorum-log-unread',
  'quorum-identity-unread',
  'resync-no-source',
]);

function listBlockers(context: PlannerContext, request: ProcedureRequest): readonly Reason[] {
  return findBlockers(context, request).filter(
    ({ says }) => !READ_ON_REQUEST.has(says.of) && (says.of !== 'stop-blocked' || says.blocker.kind !== 'unknown'),
  );
}
