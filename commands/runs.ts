/** `runs`: lists runs, or shows the details of one. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showRuns, showRunScripts } from '../src/app/run/show-runs.ts';

export const runs = defineCommand({
  name: 'runs',
  summary: 'Lists the runs, or shows one with its steps and the ends of their outputs.',
  params: {
    run: argument({ kind: 'run' }, 'Which run; without it the list.'),
    text: option({ kind: 'flag' }, 'The exact text of every step, in full.'),
  },
  role: 'view',
  examples: ['runs', 'runs r4k2x9a', 'runs r4k2x9a --text'],
  handle: (ctx, { run, text }) => (text ? showRunScripts(ctx, run) : showRuns(ctx, run)),
});
