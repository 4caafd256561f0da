/** `incident`: opens, updates, annotates, shows and lists incidents. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { handleIncident, INCIDENT_ACTIONS, validateIncident } from '../src/app/incident/incident-command.ts';
import { argument, defineCommand, option, requiredArgument, restOfLine } from '../src/app/parser/command-definition.ts';
import { INCIDENT_SEVERITIES } from '../src/domain/incident/incident.ts';

const ACTION_ALIASES = {
  new: 'open',
  create: 'open',
  declare: 'open',
  start: 'open',
  acknowledge: 'ack',
  acknowledged: 'ack',
  mitigated: 'mitigate',
  close: 'resolve',
  closed: 'resolve',
  resolved: 'resolve',
  end: 'resolve',
  're-open': 'reopen',
  assign: 'lead',
  owner: 'lead',
  take: 'lead',
  rename: 'title',
  comment: 'note',
  update: 'note',
  sev: 'severity',
  priority: 'severity',
  escalate: 'severity',
  status: 'show',
  info: 'show',
  get: 'show',
  ls: 'list',
};

const SEVERITY_ALIASES = {
  crit: 'critical',
  sev1: 'critical',
  p1: 'critical',
  high: 'major',
  sev2: 'major',
  p2: 'major',
  low: 'minor',
  sev3: 'minor',
  p3: 'minor',
};

export const incident = defineCommand({
  name: 'incident',
  summary: 'Open, update, resolve or list incidents. Approvers can acknowledge them and add notes.',
  params: {
    act: requiredArgument(
      { kind: 'enum', values: INCIDENT_ACTIONS, aliases: ACTION_ALIASES, fallback: 'show' },
      'The action to perform.',
    ),
    incident: argument(
      { kind: 'incident' },
      'Incident ID. Default: the incident of this thread, or the only one that matches.',
      { with: 'act', of: INCIDENT_ACTIONS.filter((action) => action !== 'open' && action !== 'list') },
    ),
    cluster: argument({ kind: 'cluster' }, 'Cluster name (open, severity, show and list).', {
      with: 'act',
      of: ['open', 'severity', 'show', 'list'],
    }),
    severity: {
      ...option(
        { kind: 'enum', values: INCIDENT_SEVERITIES, aliases: SEVERITY_ALIASES },
        'The severity to set. Default for open: major. With list, the severity to look for.',
        { with: 'act', of: INCIDENT_ACTIONS.filter((action) => action !== 'show') },
      ),
      asArgument: { with: 'act', of: ['severity'] },
    },
    text: restOfLine('text', 'The title, incident lead, note, reason or summary, depending on the action.'),
    ago: option({ kind: 'duration' }, 'How long ago the event happened, such as 20m (note only).', {
      with: 'act',
      of: ['note'],
    }),
    corrects: option(
      { kind: 'int', min: 1, max: 999_999_999 },
      'Number of the timeline entry to correct (note only).',
      {
        with: 'act',
        of: ['note'],
      },
    ),
  },
  help: { group: 'incidents', brief: 'Open, update or resolve one' },
  discordCommand: 'lxd',
  role: 'view',
  examples: [
    'incident open prod "no member responds" --severity critical',
    'incident ack',
    'incident severity critical "instances are affected too"',
    'incident note "the rack was moved" --ago 20m',
    'incident resolve i4k2x9a "refresh was reverted"',
    'incident list',
  ],
  synonyms: [
    ['incidents', 'incident list'],
    ['oncall', 'incident list'],
    ['on-call', 'incident list'],
    ['who is on call', 'incident list'],
    ['whos on call', 'incident list'],
    ...['open', 'declare', 'create', 'new', 'start'].flatMap((verb) =>
      [`${verb} incident`, `${verb} an incident`].map((phrase) => [phrase, 'incident open'] as const),
    ),
    ...[
      'ack',
      'acknowledge',
      'mitigate',
      'mitigated',
      'resolve',
      'resolved',
      'close',
      'reopen',
      'assign',
      'lead',
    ].flatMap((verb) =>
      [verb, `${verb} incident`, `${verb} the incident`].map((phrase) => [phrase, `incident ${verb}`] as const),
    ),
    ...['note', 'comment', 'severity', 'escalate'].map((verb) => [verb, `incident ${verb}`] as const),
    ['set severity', 'incident severity'],
    ['add note', 'incident note'],
  ],
  threadActions: ['ack', 'acknowledge', 'note'],
  isReadOnly: ({ act }) => act === 'list' || act === 'show',
  isDecision: ({ act }) => act !== 'list' && act !== 'show' && act !== 'note',
  validate: validateIncident,
  handle: (ctx, { cluster, ...values }) =>
    handleIncident(ctx, { ...values, cluster: cluster === null ? null : requireCluster(ctx.deps, cluster) }),
});
