/** `incident`: opens, updates, annotates, shows and lists incidents. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { handleIncident, INCIDENT_ACTIONS, validateIncident } from '../src/app/incident/incident-command.ts';
import { editsReport } from '../src/app/incident/report-command.ts';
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

const REPORT_TEXT = { kind: 'text', placeholder: '"text"' } as const;
const ONLY_REPORT = { with: 'act', of: ['report'], isUnknownOtherwise: true } as const;

export const incident = defineCommand({
  name: 'incident',
  summary: 'Open, update, resolve or list incidents, or edit a report. Approvers can acknowledge and add notes.',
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
    cluster: argument({ kind: 'cluster' }, 'Cluster name (open, severity, report, show and list).', {
      with: 'act',
      of: ['open', 'severity', 'report', 'show', 'list'],
    }),
    severity: {
      ...option(
        { kind: 'enum', values: INCIDENT_SEVERITIES, aliases: SEVERITY_ALIASES },
        'The severity to set. Default for open: major. With list, the severity to look for.',
        { with: 'act', of: INCIDENT_ACTIONS.filter((action) => action !== 'show' && action !== 'report') },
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
      'Number of the timeline entry to correct. What a user wrote there is taken back (note only).',
      {
        with: 'act',
        of: ['note'],
      },
    ),
    title: option(REPORT_TEXT, 'The title of the report (report only).', ONLY_REPORT),
    summary: option(REPORT_TEXT, 'What users noticed and what fixed it, or "none" (report only).', ONLY_REPORT),
    cause: option(REPORT_TEXT, 'Why it happened, or "none" (report only).', ONLY_REPORT),
    'follow-up': option(
      { ...REPORT_TEXT, isRepeatable: true },
      'Adds a follow-up as "TEXT (@OWNER)". Repeat it for each. "none" removes the earlier ones (report only).',
      ONLY_REPORT,
    ),
    save: option({ kind: 'flag' }, 'Save the draft as it is (report only).', ONLY_REPORT),
  },
  help: { group: 'incidents', brief: 'Open, update or resolve one' },
  discordCommand: 'lxd',
  role: 'view',
  examples: [
    'incident open prod "no member responds" --severity critical',
    'incident ack',
    'incident severity critical "instances are affected too"',
    'incident note "the rack was moved" --ago 20m',
    'incident note --corrects 12',
    'incident resolve i4k2x9a "refresh was reverted"',
    'incident report --cause "a power strip tripped" --follow-up "Label the power strips (@Ada)"',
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
  isReadOnly: ({ act, ...options }) => act === 'list' || act === 'show' || (act === 'report' && !editsReport(options)),
  isDecision: ({ act }) => act !== 'list' && act !== 'show' && act !== 'note' && act !== 'report',
  validate: validateIncident,
  handle: (ctx, { cluster, ...values }) =>
    handleIncident(ctx, { ...values, cluster: cluster === null ? null : requireCluster(ctx.deps, cluster) }),
});
