/** `incident`: opens, updates, annotates and lists incidents. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { handleIncident } from '../src/app/incident/incident-command.ts';
import { argument, defineCommand, option, requiredArgument, restOfLine } from '../src/app/parser/command-definition.ts';
import { INCIDENT_SEVERITIES } from '../src/domain/incident/incident.ts';

export const incident = defineCommand({
  name: 'incident',
  summary: 'Open, update, resolve or list incidents. Changes require the operator role.',
  params: {
    act: requiredArgument(
      { kind: 'enum', values: ['open', 'ack', 'mitigate', 'resolve', 'reopen', 'lead', 'note', 'list'] },
      'The action to perform.',
    ),
    incident: argument(
      { kind: 'incident' },
      'Incident ID. Default: the incident of this thread, or the only one that matches.',
      { with: 'act', of: ['ack', 'mitigate', 'resolve', 'reopen', 'lead', 'note'] },
    ),
    cluster: argument({ kind: 'cluster' }, 'Cluster name (open and list only).', {
      with: 'act',
      of: ['open', 'list'],
    }),
    text: restOfLine('text', 'The title, incident lead, note or summary, depending on the action.'),
    severity: option({ kind: 'enum', values: INCIDENT_SEVERITIES }, 'Incident severity (open only). Default: major.'),
    ago: option({ kind: 'duration' }, 'How long ago the event happened, such as 20m (note only).'),
    corrects: option({ kind: 'int', min: 1, max: 999_999_999 }, 'Number of the timeline entry to correct (note only).'),
  },
  role: 'view',
  examples: [
    'incident open prod "no member responds" --severity critical',
    'incident ack',
    'incident note "the rack was moved" --ago 20m',
    'incident resolve i4k2x9a "refresh was reverted"',
    'incident list',
  ],
  suggestFor: ['note', 'ack', 'resolve'],
  isDecision: ({ act }) => act !== 'list' && act !== 'note',
  handle: (ctx, { cluster, ...values }) =>
    handleIncident(ctx, { ...values, cluster: cluster === null ? null : requireCluster(ctx.deps, cluster) }),
});
