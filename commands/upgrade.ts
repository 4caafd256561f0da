/** `upgrade`: stages a snap revision on every member, then requests approval to switch all members to it together. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { WINDOW_KEYWORD } from '../src/app/run/start-time.ts';
import { previewUpgrade, upgrade as upgradeCluster } from '../src/app/upgrade/upgrade-command.ts';

export const upgrade = defineCommand({
  name: 'upgrade',
  summary: 'Lays another LXD ready on every member, and asks for approval to change all of them in one act.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'which cluster.'),
    to: option(
      { kind: 'text', placeholder: '<version|revision|channel>' },
      'Where to; without it the newest of the channel that the members track.',
    ),
    at: option(
      { kind: 'moment', or: [WINDOW_KEYWORD] },
      'Approved now, run then: a moment in UTC, or the next change window.',
    ),
    reason: option({ kind: 'text', placeholder: '"text"' }, 'Why; stands on the card and in the timeline.'),
    'dry-run': option({ kind: 'flag' }, 'Show the target and the channel. Downloads nothing.'),
  },
  role: 'operate',
  form: ['cluster', 'to', 'at', 'reason'],
  examples: [
    'upgrade prod',
    'upgrade prod --to 5.21.4',
    'upgrade prod --to 6/stable --dry-run',
    'upgrade prod --at "tue 02:00" --reason "monthly update"',
  ],
  suggestFor: ['update', 'refresh'],
  handle: (ctx, { cluster: name, 'dry-run': isDryRun, ...request }) => {
    const cluster = requireCluster(ctx.deps, name);
    return isDryRun ? previewUpgrade(ctx, cluster, request.to) : upgradeCluster(ctx, cluster, request);
  },
});
