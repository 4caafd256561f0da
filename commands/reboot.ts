/** `reboot`: posts a plan to evacuate, reboot and restore one member at a time. */
import { argument, defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestHostMaintenance } from '../src/app/run/host-maintenance.ts';
import { EVACUATION_MODE_OPTIONS, OPERATION_OPTIONS } from './operation-options.ts';

export const reboot = defineCommand({
  name: 'reboot',
  summary: 'Evacuate, reboot and restore one member at a time, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster to reboot.'),
    members: argument({ kind: 'members' }, 'The members to reboot. Default: all.'),
    needed: option({ kind: 'flag' }, 'Reboot only the hosts on which a reboot is due when the run reaches them.'),
    ...EVACUATION_MODE_OPTIONS,
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: 'Reboot one member at a time' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['reboot prod', 'reboot prod --needed --at window', 'reboot prod m2 m3 --move-instances'],
  synonyms: ['rolling reboot'],
  handle: (ctx, values) => requestHostMaintenance(ctx, 'reboot', values, values.needed ? { needed: true } : {}),
});
