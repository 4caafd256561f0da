/** `runs`: lists runs, or shows the details of one. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showRuns, showRunScripts } from '../src/app/run/show-runs.ts';

export const runs = defineCommand({
  name: 'runs',
  summary: 'List recent runs, or show one run with its steps and their last lines of output.',
  params: {
    run: argument({ kind: 'run' }, 'Run ID. Omit to list recent runs.'),
    text: option({ kind: 'flag' }, 'Show the exact command of every step.'),
  },
  role: 'view',
  examples: ['runs', 'runs r4k2x9a', 'runs r4k2x9a --text'],
  handle: (ctx, { run, text }) => (text ? showRunScripts(ctx, run) : showRuns(ctx, run)),
});
