/** `ok-to-stop`: reports whether a member may be evacuated and stopped now. */
import { defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { showOkToStop } from '../src/app/status/ok-to-stop-command.ts';

export const okToStop = defineCommand({
  name: 'ok-to-stop',
  summary: 'Check whether a member can be stopped: quorum, operations, instances, Ceph and OVN.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster of the member.'),
    member: requiredArgument({ kind: 'member' }, 'The member to check.'),
    restart: option({ kind: 'flag' }, 'Check only a restart of LXD, which keeps instances running.'),
  },
  help: { group: 'maintain', brief: 'Can a member be stopped?' },
  discordCommand: 'lxd-ops',
  role: 'view',
  examples: ['ok-to-stop prod m2', 'ok-to-stop prod m2 --restart'],
  synonyms: ['ok to stop', 'safe-to-stop', 'can-stop'],
  handle: (ctx, { cluster, member, restart }) => showOkToStop(ctx, cluster, member, restart ? 'daemon' : 'host'),
});
