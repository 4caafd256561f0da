/** `instances`: lists the instances and whether they run. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showInstances } from '../src/app/status/listing-commands.ts';
import { INSTANCE_STATES } from '../src/domain/listings/instances.ts';

export const instances = defineCommand({
  name: 'instances',
  summary: 'List the instances and whether they are running, even while LXD is down.',
  params: {
    cluster: argument({ kind: 'cluster' }, 'Cluster name. Default: all clusters.'),
    member: argument({ kind: 'member' }, 'Only the instances on this member.'),
    project: option({ kind: 'text', placeholder: '<project>' }, 'Only the instances in this project.'),
    name: option({ kind: 'text', placeholder: '<text>' }, 'Only the instances whose name contains this text.'),
    state: option({ kind: 'enum', values: INSTANCE_STATES }, 'Only the instances in this state.'),
  },
  help: { group: 'look', brief: 'What runs where' },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['instances prod', 'instances prod --state stopped', 'instances prod --name web'],
  synonyms: ['container', 'vm', 'workloads', 'instance', 'containers', 'vms', 'list instances', 'lxc list', 'lxc ls'],
  handle: (ctx, { cluster, ...filter }) => showInstances(ctx, cluster, filter),
});
