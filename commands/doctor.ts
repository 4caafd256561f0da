/** `doctor`: checks Lockstep's own prerequisites, locally and on the members. */
import { doctor as examineAll } from '../src/app/watch/doctor-command.ts';
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';

export const doctor = defineCommand({
  name: 'doctor',
  summary: "Check SSH, host keys, sudo, clocks, disk space and Lockstep's database, and suggest fixes.",
  params: { cluster: argument({ kind: 'cluster' }, 'Cluster name. Default: all clusters.') },
  help: { group: 'look', brief: "Check Lockstep's setup" },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['doctor', 'doctor prod'],
  synonyms: ['debug', 'selftest', 'self-test'],
  handle: (ctx, { cluster }) => examineAll(ctx, cluster),
});
