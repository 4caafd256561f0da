/** Implements `reboot` and `update-hosts`, which share their options. */
import { requireMemberName } from '../../domain/common/ids.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import { EVACUATION_MODES, type EvacuationMode } from '../../domain/plan/operations/evacuation.ts';
import type { UpdateOptions } from '../../domain/plan/operations/host-updates.ts';
import { listCommonNames, parsePackageNames } from '../../domain/plan/operations/package-names.ts';
import { listAll } from '../../text/grammar.ts';
import { formatPackageNamesError } from '../../text/package-names.ts';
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
  ownOptions: { readonly needed?: true } & UpdateOptions,
): Promise<void> {
  const mode = parseEvacuationOptions(name, values);
  if (!mode.ok) return replyWithProblem(ctx, mode.error);
  const members = (values.members ?? []).map(requireMemberName);
  const options = { ...ownOptions, ...mode.value };
  return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), { name, members, options }, values);
}

interface HostUpdateValues extends HostMaintenanceValues {
  readonly security: boolean;
  readonly only: string | null;
  readonly except: string | null;
  readonly 'no-reboot': boolean;
}

export function requestHostUpdate(ctx: CommandContext, values: HostUpdateValues): Promise<void> {
  const refuse = (reason: string): Promise<void> =>
    replyWithProblem(ctx, {
      code: 'bad-argument',
      text: `Nothing was run, because ${reason}.`,
      next: unprefixedCommand('help update-hosts'),
    });
  const lists: { only?: string; except?: string } = {};
  for (const option of ['only', 'except'] as const) {
    const typed = values[option];
    if (typed === null) continue;
    const names = parsePackageNames(typed);
    if (!names.ok) return refuse(`--${option} ${formatPackageNamesError(names.error)}`);
    lists[option] = names.value.join();
  }
  const common = listCommonNames(lists.only ?? '', lists.except ?? '');
  if (common.length > 0) return refuse(`--only and --except both name ${listAll(common)}`);
  const mode = EVACUATION_MODES.find((name) => values[name]);
  if (values['no-reboot'] && mode !== undefined) return refuse(`--${mode} has no effect with --no-reboot`);
  return requestHostMaintenance(ctx, 'update-hosts', values, {
    ...(values.security && { security: true }),
    ...lists,
    ...(values['no-reboot'] && { 'no-reboot': true }),
  });
}
