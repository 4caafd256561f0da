/** `timeline`: shows or exports the recorded events. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showTimeline } from '../src/app/timeline/timeline-command.ts';

export const timeline = defineCommand({
  name: 'timeline',
  summary: 'What is on record: what was found, who asked for what, who approved, what was done.',
  params: {
    about: argument(
      { kind: 'text', placeholder: 'about' },
      'A cluster, a run or an incident; without it the incident of this thread, or everything.',
    ),
    format: option({ kind: 'enum', values: ['md', 'json', 'csv', 'html', 'svg', 'png'] }, 'The whole of it as a file.'),
  },
  role: 'view',
  examples: ['timeline prod', 'timeline r4k2x9a', 'timeline i4k2x9a', 'timeline i4k2x9a --format md'],
  suggestFor: ['log', 'logs', 'history', 'report'],
  handle: (ctx, { about, format }) => showTimeline(ctx, about, format),
});
