/** `reboot`: posts a plan to evacuate, reboot and restore one member at a time. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { replyWithProblem } from '../src/app/context/error-replies.ts';
import { argument, defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { parseEvacuationOptions } from '../src/app/run/evacuation-mode.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { EVACUATION_MODE_OPTIONS, OPERATION_OPTIONS } from './operation-options.ts';

export const reboot = defineCommand({
  name: 'reboot',
  summary: 'Evacuate, reboot and restore one member at a time, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster to reboot.'),
    members: argument({ kind: 'members' }, 'The members to reboot. Default: all.'),
    needed: option({ kind: 'flag' }, 'Reboot only hosts that have a new kernel or /var/run/reboot-required.'),
    ...EVACUATION_MODE_OPTIONS,
    'include-new-instances': option(
      { kind: 'flag' },
      'Also reboot if more instances run by then. The approver confirms that.',
    ),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: 'Reboot one member at a time' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: [
    'reboot prod',
    'reboot prod --needed --at window --include-new-instances',
    'reboot prod m2 m3 --move-instances',
  ],
  synonyms: ['rolling reboot'],
  handle(ctx, values) {
    const mode = parseEvacuationOptions('reboot', values);
    if (!mode.ok) return replyWithProblem(ctx, mode.error);
    const members = (values.members ?? []).map(requireMemberName);
    const options = {
      ...(values.needed && ({ needed: true } as const)),
      ...mode.value,
      ...(values['include-new-instances'] && ({ 'include-new-instances': true } as const)),
    };
    return requestOperation(
      ctx,
      requireCluster(ctx.deps, values.cluster),
      { name: 'reboot', members, options },
      values,
    );
  },
});
