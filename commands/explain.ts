/**
 * `explain`: shows the full diagnosis, with the cause, the evidence, the effect of the next restart and the
 * remediation.
 */
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';
import { explain as explainClusters } from '../src/app/status/status-command.ts';

export const explain = defineCommand({
  name: 'explain',
  summary: "Explain a cluster's problems: the cause, its effect, the next step and the evidence.",
  params: { cluster: argument({ kind: 'cluster' }, 'Cluster name. Default: all clusters.') },
  help: { group: 'look', brief: 'Cause and evidence of each problem' },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['explain prod'],
  synonyms: [
    'why',
    'reason',
    'cause',
    'root cause',
    'details',
    'describe',
    'diagnose',
    'diagnosis',
    'findings',
    'problems',
    'triage',
    'troubleshoot',
  ],
  handle: (ctx, { cluster }) => explainClusters(ctx, cluster),
});
