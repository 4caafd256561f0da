/** `timeline`: shows or exports the recorded events. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showTimeline } from '../src/app/timeline/timeline-command.ts';

export const timeline = defineCommand({
  name: 'timeline',
  summary: 'Show the history of findings, requests, approvals and changes.',
  params: {
    about: argument(
      { kind: 'text', placeholder: 'about' },
      'Cluster name, run ID or incident ID. Default: the incident of this thread, or the full timeline.',
    ),
    format: option(
      { kind: 'enum', values: ['md', 'json', 'csv', 'html', 'svg', 'png'] },
      'Export the timeline as a file in this format.',
    ),
  },
  role: 'view',
  examples: ['timeline prod', 'timeline r4k2x9a', 'timeline i4k2x9a', 'timeline i4k2x9a --format md'],
  suggestFor: ['log', 'logs', 'history', 'report'],
  handle: (ctx, { about, format }) => showTimeline(ctx, about, format),
});
