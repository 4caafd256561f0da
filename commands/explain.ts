/**
 * `explain`: shows the full diagnosis, with the cause, the evidence, the effect of the next restart and the
 * remediation.
 */
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';
import { explain as explainClusters } from '../src/app/status/status-command.ts';

export const explain = defineCommand({
  name: 'explain',
  summary: 'Says why: the cause, the evidence, the API extensions by name, what each member does next, what to do.',
  params: { cluster: argument({ kind: 'cluster' }, 'Which cluster; without it every one.') },
  role: 'view',
  examples: ['explain prod'],
  suggestFor: ['why', 'reason', 'cause'],
  handle: (ctx, { cluster }) => explainClusters(ctx, cluster),
});
