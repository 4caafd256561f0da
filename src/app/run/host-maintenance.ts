/** Implements `reboot` and `update-hosts`, which share their options. */
import { requireMemberName } from '../../domain/common/ids.ts';
import type { EvacuationMode } from '../../domain/plan/operations/evacuation.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { replyWithProblem } from '../context/error-replies.ts';
import { parseEvacuationOptions } from './evacuation-mode.ts';
import { type OperationValues, requestOperation } from './operation.ts';

interface HostMaintenanceValues extends OperationValues, Readonly<Record<EvacuationMode, boolean>> {
  readonly cluster: string;
  readonly members: readonly string[] | null;
}

export function requestHostMaintenance(
  ctx: CommandContext,
  name: 'reboot' | 'update-hosts',
  values: HostMaintenanceValues,
  ownOptions: { readonly needed?: true; readonly security?: true },
): Promise<void> {
  const mode = parseEvacuationOptions(name, values);
  if (!mode.ok) return replyWithProblem(ctx, mode.error);
  const members = (values.members ?? []).map(requireMemberName);
  const options = { ...ownOptions, ...mode.value };
  return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), { name, members, options }, values);
}
