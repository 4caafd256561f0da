/** Decides whether a host may reboot in a run, and whether it is expected to. */
import { type HostUpdates, isLoadedAtBoot, needsRebootFor } from '../../domain/plan/operations/host-updates.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { checkRebootDue, type HostForecast, isBound, staysUp } from '../shared/rolling-reboot.ts';

type UpdateRequest = OperationRequest<'update-hosts'>;

/** Returns undefined before staging. */
export function findUpdates({ input }: PlannerContext, { member }: ReachedMember): HostUpdates | undefined {
  const approved = input.approved?.operation?.details;
  if (approved !== undefined && 'updates' in approved) return approved.updates.find((host) => host.member === member);
  const staged = input.updates?.get(member);
  return staged?.ok === true ? staged.value : undefined;
}

/** Only staging shows which outdated services a restart renews, so none counts before that. */
export function forecastReboot(context: PlannerContext, { options }: UpdateRequest, host: ReachedMember): HostForecast {
  const updates = findUpdates(context, host);
  const isNeeded = updates?.packages.some(needsRebootFor) === true;
  if (options['no-reboot'] || (options.only !== undefined && !isNeeded)) return 'excluded';
  if (staysUp(context, host.member)) return 'no-reboot';
  if (isNeeded) return 'reboot';
  return checkRebootDue(
    context,
    host,
    (service) => updates === undefined || (updates.restarts ?? []).includes(service),
  );
}

/** Whether the host reboots if that is due at its turn. An approved plan keeps its answer. */
export function mayReboot(context: PlannerContext, request: UpdateRequest, host: ReachedMember): boolean {
  if (context.input.approved !== undefined) return !staysUp(context, host.member);
  return !isBound(context, request, forecastReboot(context, request, host));
}

export function getsBootPackage(context: PlannerContext, host: ReachedMember): boolean {
  return findUpdates(context, host)?.packages.some(isLoadedAtBoot) === true;
}
