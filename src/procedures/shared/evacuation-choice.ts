/**
 * Decides when the requester must choose between stopping instances on local storage and moving them. A move copies the
 * disk, which the daemons can lose if a user moves the same instance meanwhile, so no request moves one by default.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { hasLocalDisk, isMoved } from '../../domain/maintenance/instance-fate.ts';
import type { InstanceFate } from '../../domain/maintenance/stop-results.ts';
import type { InstanceRef } from '../../domain/observation/maintenance-facts.ts';
import {
  type EvacuationOptions,
  findEvacuationMode,
  withEvacuationMode,
} from '../../domain/plan/operations/evacuation.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { Suggestion } from '../procedure.ts';
import { assessHost, findWorkload, isSameInstance } from './evacuation.ts';
import type { PlannerContext } from './planner-context.ts';
import { type Reason, refuseIf } from './reasons.ts';

/** An evacuation can last for days, so stopping an instance that could move is no default either. */
export function guardLocalInstances(
  context: PlannerContext,
  member: MemberName,
  options: EvacuationOptions,
): readonly Reason[] {
  if (findEvacuationMode(options) !== null) return [];
  const instances = listLocalMoves(context, member).map(toRef);
  const choices = [selectStopMode(context, [member]), 'move-instances'] as const;
  return refuseIf(instances.length > 0, 'choice-required', { of: 'stop-or-move', member, instances, choices });
}

/** Stopping an instance that is set up for live migration would be an outage that its owner does not expect. */
export function guardLiveMigrations(
  context: PlannerContext,
  member: MemberName,
  options: EvacuationOptions,
): readonly Reason[] {
  if (findEvacuationMode(options) !== null) return [];
  const instances = listLocalMoves(context, member)
    .filter(({ fate }) => fate.kind === 'live-migrated')
    .map(toRef);
  const choices = ['stop-local', 'move-instances'] as const;
  return refuseIf(instances.length > 0, 'choice-required', { of: 'stop-or-move-live', member, instances, choices });
}

/** A restore moves back every instance that an evacuation has displaced. */
export function guardReturningDisks(
  context: PlannerContext,
  member: MemberName,
  options: EvacuationOptions,
  code: 'choice-required' | 'recover-first',
): readonly Reason[] {
  if (findEvacuationMode(options) === 'move-instances') return [];
  const instances = (findWorkload(context, member)?.displaced ?? [])
    .filter((instance) => isOnLocalStorage(context, instance.location, instance))
    .map(toRef);
  return refuseIf(instances.length > 0, code, { of: 'copies-back', member, instances, choices: ['move-instances'] });
}

/** Offers to stop as few instances in place as it takes for the refused request to be planned. */
export function suggestStopInPlace<R extends OperationRequest<'evacuate' | 'reboot' | 'update-hosts'>>(
  context: PlannerContext,
  request: R,
  findBlockers: (context: PlannerContext, request: R) => readonly Reason[],
): Suggestion | null {
  const members = request.members.length > 0 ? request.members : context.reached.map(({ member }) => member);
  const planned = [...new Set([selectStopMode(context, members), 'stop-instances'] as const)]
    .map((mode) => ({ ...request, options: withEvacuationMode(request.options, mode) }))
    .find((candidate) => findBlockers(context, candidate).length === 0);
  if (planned === undefined) return null;
  return { hint: 'stop-in-place', command: { ...planned, cluster: context.input.cluster.name } };
}

/** The two options differ only if an instance on shared storage would move. */
function selectStopMode(context: PlannerContext, members: readonly MemberName[]): 'stop-instances' | 'stop-local' {
  const fates = members.flatMap((member) => assessHost(context, member, { 'stop-local': true }).fates ?? []);
  return fates.some(({ fate }) => isMoved(fate)) ? 'stop-local' : 'stop-instances';
}

function listLocalMoves(context: PlannerContext, member: MemberName): readonly InstanceFate[] {
  const { fates } = assessHost(context, member, { 'move-instances': true });
  return (fates ?? []).filter((instance) => isMoved(instance.fate) && isOnLocalStorage(context, member, instance));
}

function isOnLocalStorage(context: PlannerContext, location: string, ref: InstanceRef): boolean {
  const workload = findWorkload(context, location);
  const instance = workload?.instances.find((candidate) => isSameInstance(candidate, ref));
  return workload !== null && instance !== undefined && hasLocalDisk(instance, workload);
}

function toRef({ project, name }: InstanceRef): InstanceRef {
  return { project, name };
}
