/** `status`: posts one health card per cluster, with an explanation in its thread if there are findings. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showStatus } from '../src/app/status/status-command.ts';

export const status = defineCommand({
  name: 'status',
  summary: 'Reads every member and says how the cluster stands; explains what is wrong in the thread.',
  params: {
    cluster: argument({ kind: 'cluster' }, 'Which cluster; without it every one.'),
    since: option(
      { kind: 'duration', orSince: true },
      'Also show what the timeline holds of that span, such as 7d, or since a moment.',
    ),
  },
  role: 'view',
  examples: ['status', 'status prod', 'status prod --since 7d'],
  suggestFor: ['look', 'health', 'state', 'ps'],
  handle: (ctx, { cluster, since }) => showStatus(ctx, cluster, since),
});
