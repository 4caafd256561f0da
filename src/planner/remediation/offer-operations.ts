/**
 * Offers Lockstep's own operation for a step, if it would be planned now. The shell commands stay as the alternative.
 * An operation that gives members up is only named in the instructions: as a step's command, it would get a button.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import type { Finding, FindingRemediation } from '../../domain/finding/finding.ts';
import { findRequiredStep, type RemediationStep } from '../../domain/finding/remediation-step.ts';
import { buildNextCommand, type NamedOperation } from '../../domain/finding/remediation.ts';
import type { NextCommand } from '../../domain/message-params/actions.ts';
import type { FindingData } from '../../domain/message-params/finding-params.ts';
import type { OperationRequest } from '../../domain/message-params/operations.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { findFirstStepOperation } from './first-step.ts';
import type { RemediationList } from './remediation-list.ts';
import { isDeclaredDead, listLiving } from '../../domain/cluster/history.ts';
import { findBlockers } from '../../procedures/index.ts';

export function offerOperations(context: PlannerContext, list: RemediationList): RemediationList {
  const named = new Map(list.findings.map((finding) => [finding, nameOperation(context, finding, list.steps)]));
  const steps = list.steps.map((step) => {
    const [operation] = list.findings.flatMap((finding) => (resolves(step, finding) ? (named.get(finding) ?? []) : []));
    if (operation === undefined || !step.isReady || (operation.kind === 'next' && step.action === 'fence-member')) {
      return offerRoutineOperation(context, step, list.steps);
    }
    const lockstep = operation.kind === 'repair' ? operation.command : step.lockstep;
    return { ...step, lockstep, way: withOperation(step.way, operation) };
  });
  const findings = list.findings.map((finding) => ({
    ...finding,
    way: withOperation(finding.way, named.get(finding)),
  }));
  return { steps, findings };
}

function resolves(step: RemediationStep, { kind, members }: Finding): boolean {
  const isAboutMembers = kind === 'quorum-lost' || members.some((member) => step.members.includes(member));
  return step.findings.includes(kind) && isAboutMembers;
}

function withOperation(way: FindingRemediation, operation: NamedOperation | null | undefined): FindingRemediation {
  return operation === null || operation === undefined ? way : { ...way, operation };
}

function offerRoutineOperation(
  context: PlannerContext,
  step: RemediationStep,
  steps: readonly RemediationStep[],
): RemediationStep {
  if (!step.isReady || step.lockstep !== null) return step;
  // `recover` plans the operation for the first step by itself.
  const viaRecover = step === findRequiredStep(steps) ? findFirstStepOperation(steps) : null;
  const request = viaRecover ?? findRoutineOperation(step);
  const command = request === null ? null : findCommand(context, request);
  if (command === null) return step;
  return { ...step, lockstep: viaRecover === null ? command : buildNextCommand('recover', command.cluster) };
}

function findRoutineOperation(step: RemediationStep): OperationRequest | null {
  if (step.action === 'hold-refreshes') return { name: 'hold', members: [], options: {} };
  return findFirstStepOperation([{ ...step, isOptional: false }]);
}

function nameOperation(
  context: PlannerContext,
  finding: Finding,
  steps: readonly RemediationStep[],
): NamedOperation | null {
  const repair = findRepair(finding);
  if (repair !== null) {
    const step = steps.find((one) => resolves(one, finding));
    const command = step?.isReady === true ? findCommand(context, repair) : null;
    return command === null ? null : { kind: 'repair', command, members: finding.members };
  }
  const isRecoveryDue = steps.some((step) => step.action === 'recover-quorum' && resolves(step, finding));
  const request = findLastResort(context, finding) ?? (isRecoveryDue ? buildQuorumRecovery(context, []) : null);
  const command = request === null ? null : findCommand(context, request);
  if (request === null || command === null) return null;
  const isDecided = !listLiving(context.members).some(({ member }) => request.members.includes(member));
  return { kind: isDecided ? 'next' : 'last-resort', command, members: request.members };
}

const RENEWAL: OperationRequest = { name: 'renew-certificate', members: [], options: {} };

/** Returns the operation that replaces the finding's manual procedure. */
function findRepair(finding: FindingData): OperationRequest | null {
  if (finding.kind === 'raft-damaged' && finding.says.majority.length > 0) {
    return { name: 'resync', members: finding.members.slice(0, 1), options: {} };
  }
  if (finding.kind === 'certificate-mismatch' && finding.says.of === 'file') {
    return finding.members.length === 1 ? { ...RENEWAL, members: finding.members } : RENEWAL;
  }
  const isExpiry = finding.kind === 'certificate-expiring' || finding.kind === 'certificate-expired';
  return isExpiry && finding.says.certificate === 'cluster' ? RENEWAL : null;
}

/** Returns the operation that gives up the members whose loss the finding reports. */
function findLastResort(context: PlannerContext, finding: FindingData): OperationRequest | null {
  if (finding.kind !== 'quorum-lost') {
    const [member] = listLostMembers(finding);
    return member === undefined ? null : { name: 'remove', members: [member], options: {} };
  }
  const { says } = finding;
  if (says.of !== 'missing' || says.survivor === null) return null;
  return buildQuorumRecovery(context, says.erased);
}

/** Every member must be either a survivor or dead, whether or not it is a voter. */
function buildQuorumRecovery(context: PlannerContext, erased: readonly MemberName[]): OperationRequest | null {
  const members = context.members
    .filter((one) => !one.reachable || erased.includes(one.member) || isDeclaredDead(one))
    .map(({ member }) => member);
  return members.length === 0 ? null : { name: 'recover-quorum', members, options: {} };
}

function listLostMembers(finding: FindingData): readonly MemberName[] {
  if (finding.kind === 'member-unreachable') {
    const { heard, answering } = finding.says;
    return heard.flatMap(({ member, isLost }) =>
      isLost && answering?.members.includes(member) !== true ? [member] : [],
    );
  }
  const isLost =
    finding.kind === 'declared-dead' ||
    finding.kind === 'dead-row-blocks' ||
    (finding.kind === 'lxd-missing' && finding.says.isListed);
  return isLost ? finding.members : [];
}

/** A status probe does not read everything that an operation needs, so these reasons are left to the request. */
const READ_ON_REQUEST: ReadonlySet<string> = new Set([
  'removal-not-read',
  'quorum-log-unread',
  'quorum-identity-unread',
  'resync-no-source',
]);

/** Returns the command that requests the operation, or null if it would be refused. */
function findCommand(context: PlannerContext, request: OperationRequest): NextCommand | null {
  const isPlannable = findBlockers(context, request).every(
    ({ says }) => READ_ON_REQUEST.has(says.of) || (says.of === 'stop-blocked' && says.blocker.kind === 'unknown'),
  );
  if (!isPlannable) return null;
  const { name, members } = request;
  return { ...buildNextCommand(name, context.input.cluster.name), members };
}
