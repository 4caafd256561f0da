/** `recover`: probes the cluster, then posts a recovery plan for approval or explains why there is none. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { recover as draftRecovery } from '../src/app/run/recover.ts';
import { WINDOW_KEYWORD } from '../src/app/run/start-time.ts';
import { upgrade } from '../src/app/upgrade/upgrade-command.ts';
import { STRATEGIES } from '../src/domain/codes/strategy-names.ts';

export const recover = defineCommand({
  name: 'recover',
  summary: 'Looks again, plans the way back and asks for approval. Changes nothing by itself.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'which cluster.'),
    strategy: option({ kind: 'enum', values: STRATEGIES }, 'Another way than the recommended one.'),
    to: option(
      { kind: 'text', placeholder: '<version|revision>' },
      'With --strategy planned-downgrade or align-revision: where to.',
    ),
    of: option({ kind: 'run' }, 'With --strategy rollback: the run to undo.'),
    instances: option(
      { kind: 'enum', values: ['keep', 'stop'] },
      'Whether instances keep running (default) or may be stopped.',
    ),
    at: option(
      { kind: 'moment', or: [WINDOW_KEYWORD] },
      'Approved now, run then: a moment in UTC, or the next change window.',
    ),
    reason: option({ kind: 'text', placeholder: '"text"' }, 'Why; stands on the card and in the timeline.'),
    'take-over': option(
      { kind: 'flag' },
      'Also where another Lockstep holds the cluster whose host is gone; takes a break-glass approval.',
    ),
    'dry-run': option({ kind: 'flag' }, 'Show the plan, ask for nothing.'),
  },
  role: 'operate',
  form: ['cluster', 'strategy', 'reason'],
  examples: [
    'recover prod',
    'recover prod --dry-run',
    'recover prod --strategy align-revision --reason "after the refresh"',
    'recover prod --strategy planned-downgrade --to 5.21.2 --at "tue 02:00"',
    'recover prod --strategy unblock-dead-row --reason "m3 will not return"',
  ],
  suggestFor: ['fix', 'repair', 'heal', 'rollback', 'undo', 'draft'],
  handle: (ctx, values) => {
    const cluster = requireCluster(ctx.deps, values.cluster);
    // An upgrade has to stage the snap first, which the recovery flow does not do.
    if (values.strategy === 'upgrade' && !values['dry-run']) return upgrade(ctx, cluster, values);
    return draftRecovery(ctx, cluster, {
      strategy: values.strategy,
      to: values.to,
      of: values.of,
      instances: values.instances ?? 'keep',
      at: values.at,
      reason: values.reason,
      dryRun: values['dry-run'],
      takeOver: values['take-over'],
    });
  },
});
