/** `warnings`: lists the warnings that LXD itself has raised. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showWarnings } from '../src/app/status/listing-commands.ts';

export const warnings = defineCommand({
  name: 'warnings',
  summary: "List LXD's own warnings, most serious first.",
  params: {
    cluster: argument({ kind: 'cluster' }, 'Cluster name. Default: all clusters.'),
    member: argument({ kind: 'member' }, 'Only the warnings of this member.'),
    all: option({ kind: 'flag' }, 'Include acknowledged warnings.'),
  },
  help: { group: 'look', brief: "LXD's own warnings" },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['warnings prod', 'warnings prod --all'],
  synonyms: ['warning', 'list warnings', 'lxc warning list', 'lxc warning ls'],
  handle: (ctx, { cluster, member, all }) => showWarnings(ctx, cluster, { member, all }),
});
