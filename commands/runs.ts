/** `runs`: lists runs, or shows the details of one. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showRuns, showRunScripts } from '../src/app/run/show-runs.ts';
import { toReadingPlace, UNBOUND } from '../src/app/context/place.ts';
import { visibleClusters } from '../src/app/context/role-checks.ts';

export const runs = defineCommand({
  name: 'runs',
  summary: 'List recent runs, or show one run with its steps and their last lines of output.',
  params: {
    run: argument({ kind: 'run', or: ['cluster', 'last'] }, 'Run ID, cluster or "last". Omit to list recent runs.'),
    text: option({ kind: 'flag' }, 'Show the exact command of every step.'),
  },
  help: { group: 'decide', brief: 'Recent runs, or one in detail' },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['runs', 'runs prod', 'runs last', 'runs r4k2x9a --text'],
  synonyms: [
    'plans',
    'jobs',
    'pending',
    'approvals',
    'progress',
    'run',
    ['last run', 'runs last'],
    ['latest run', 'runs last'],
  ],
  handle: (ctx, { run, text }) => {
    const show = text ? showRunScripts : showRuns;
    const clusters = visibleClusters(ctx.person, ctx.deps.clusters).filter(({ name }) => name === run);
    if (clusters.length > 0) return show({ ...ctx, place: UNBOUND, deps: { ...ctx.deps, clusters } }, null);
    return show({ ...ctx, place: toReadingPlace(ctx.place) }, run ?? ctx.place.run);
  },
});
