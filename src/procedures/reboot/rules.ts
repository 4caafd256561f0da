/**
 * The operation `reboot` evacuates, reboots and restores one member at a time. With `--needed`, its plan has every named
 * host, and the run skips those on which no reboot is due.
 */
import { memberNames } from '../../domain/common/ids.ts';
import type { RebootExpectation } from '../../domain/plan/operations/evacuation.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { ProcedureRules, Suggestion } from '../procedure.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import type { Reason } from '../shared/reasons.ts';
import { buildRebootStages, ifRebootDue, withRebootProtection } from '../shared/reboot-stages.ts';
import {
  checkRebootDue,
  describeHosts,
  guardHosts,
  guardReadings,
  ROLLING_REBOOT_RULES,
  selectHosts,
  suggestForHosts,
} from '../shared/rolling-reboot.ts';
import type { StageDraft } from '../shared/stage-drafts.ts';

type RebootRequest = OperationRequest<'reboot'>;

export const reboot: ProcedureRules<'reboot'> = {
  ...ROLLING_REBOOT_RULES,
  findBlockers,
  suggest,
  stages: buildStages,
  details: (context, request) => describeHosts(context, request, (host) => forecastReboot(context, request, host)),
};

function forecastReboot(
  context: PlannerContext,
  { options }: RebootRequest,
  host: ReachedMember,
): RebootExpectation | undefined {
  return options.needed ? checkRebootDue(context, host) : undefined;
}

function suggest(context: PlannerContext, request: RebootRequest, reasons: readonly Reason[]): Suggestion | null {
  const says = reasons[0]?.says;
  if (says?.of !== 'kernel-unknown') return suggestForHosts(context, request, reasons, findBlockers);
  const command = { ...buildNextCommand('reboot', context.input.cluster.name), members: says.members };
  return { hint: 'by-name', command };
}

function findBlockers(context: PlannerContext, request: RebootRequest): readonly Reason[] {
  const unread = guardReadings(context, request);
  if (unread.length > 0) return unread;
  const unneeded = guardNeed(context, request);
  if (unneeded.length > 0) return unneeded;
  return guardHosts(context, request, (host) => forecastReboot(context, request, host));
}

/** Refuses `--needed` for an immediate start if no host is due. */
function guardNeed(context: PlannerContext, request: RebootRequest): readonly Reason[] {
  const { isScheduled, approved } = context.input;
  if (!request.options.needed || isScheduled || approved !== undefined) return [];
  const hosts = context.reached.filter((host) => selectHosts(context, request).includes(host));
  if (hosts.some((host) => checkRebootDue(context, host) === 'reboot')) return [];
  const unknown = memberNames(hosts.filter((host) => checkRebootDue(context, host) === 'unknown'));
  return unknown.length === 0
    ? [{ code: 'nothing-to-do', says: { of: 'no-reboot-needed', members: memberNames(hosts) } }]
    : [{ code: 'unknown-version', says: { of: 'kernel-unknown', members: unknown } }];
}

function buildStages(context: PlannerContext, request: RebootRequest): readonly StageDraft[] {
  const { options } = request;
  const isConditional = options.needed === true;
  const hosts = selectHosts(context, request);
  const stages = withRebootProtection(
    context,
    hosts.flatMap((host) => buildRebootStages(context, host, { options, isConditional })),
  );
  return isConditional ? ifRebootDue(hosts, stages) : stages;
}
