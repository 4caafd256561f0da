/** `incident`: opens, updates, annotates and lists incidents. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { handleIncident } from '../src/app/incident/incident-command.ts';
import { argument, defineCommand, option, requiredArgument, restOfLine } from '../src/app/parser/command-definition.ts';
import { INCIDENT_SEVERITIES } from '../src/domain/incident/incident.ts';

export const incident = defineCommand({
  name: 'incident',
  summary: 'What is wrong with a cluster, from open to resolved. Everybody may list; changing one takes an operator.',
  params: {
    act: requiredArgument(
      { kind: 'enum', values: ['open', 'ack', 'mitigate', 'resolve', 'reopen', 'lead', 'note', 'list'] },
      'what to do.',
    ),
    incident: argument(
      { kind: 'incident' },
      'Which incident; without it the one of this thread, or the only one that fits.',
      { with: 'act', of: ['ack', 'mitigate', 'resolve', 'reopen', 'lead', 'note'] },
    ),
    cluster: argument({ kind: 'cluster' }, 'With open and list: which cluster.', {
      with: 'act',
      of: ['open', 'list'],
    }),
    text: restOfLine('text', 'The title, who leads, the note, or the summary.'),
    severity: option({ kind: 'enum', values: INCIDENT_SEVERITIES }, 'With open; major without it.'),
    ago: option({ kind: 'duration' }, 'With note: how long ago it happened.'),
    corrects: option({ kind: 'int', min: 1, max: 999_999_999 }, 'With note: the number of the entry that it corrects.'),
  },
  role: 'view',
  examples: [
    'incident open prod "no member answers" --severity critical',
    'incident ack',
    'incident note "the rack was moved" --ago 20m',
    'incident resolve i4k2x9a "refresh was taken back"',
    'incident list',
  ],
  suggestFor: ['note', 'ack', 'resolve'],
  isDecision: ({ act }) => act !== 'list' && act !== 'note',
  handle: (ctx, { cluster, ...values }) =>
    handleIncident(ctx, { ...values, cluster: cluster === null ? null : requireCluster(ctx.deps, cluster) }),
});
