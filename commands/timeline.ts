/** `timeline`: shows or exports the recorded events. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showTimeline } from '../src/app/timeline/timeline-command.ts';

export const timeline = defineCommand({
  name: 'timeline',
  summary: 'Show the history of findings, requests, approvals and changes.',
  params: {
    about: argument(
      { kind: 'text', placeholder: 'about' },
      'Cluster, member, run ID or incident ID. Default: the subject of this thread, or everything.',
    ),
    since: option({ kind: 'duration', orSince: true }, 'Show only a duration, such as 1h, or since a given time.'),
    format: option(
      { kind: 'enum', values: ['md', 'json', 'csv', 'html', 'svg', 'png'], aliases: { markdown: 'md' } },
      'Export the timeline as a file in this format.',
    ),
  },
  help: { group: 'incidents', brief: 'What happened, and who did it' },
  discordCommand: 'lxd',
  role: 'view',
  examples: [
    'timeline prod',
    'timeline prod --since 1h',
    'timeline r4k2x9a',
    'timeline i4k2x9a',
    'timeline i4k2x9a --format md',
  ],
  synonyms: [
    'history',
    'audit',
    'audit log',
    'events',
    'activity',
    'changes',
    ['report', 'timeline --format md'],
    ['export', 'timeline --format md'],
    ['postmortem', 'timeline incident --format md'],
    ['post-mortem', 'timeline incident --format md'],
  ],
  handle: (ctx, { about, since, format }) => showTimeline(ctx, about, format, since),
});
