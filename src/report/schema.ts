/**
 * The JSON Schema (2020-12) of the JSON export, which is the contract for other programs. A test validates every export
 * against it. Removing a field or changing its meaning requires a new `version`.
 */
import { RUN_TYPES } from '../domain/common/operation-names.ts';
import { FINDING_KINDS } from '../domain/finding/finding-kinds.ts';
import { INCIDENT_ORIGINS, INCIDENT_SEVERITIES, INCIDENT_STATES } from '../domain/incident/incident.ts';
import { RUN_STATES, STEP_STATES } from '../domain/run/run.ts';
import { TIMELINE_KINDS } from '../domain/timeline/timeline.ts';
import { MEMBER_STATES } from '../domain/cluster/member-state.ts';

export const REPORT_FORMAT = 'lockstep-timeline';

type Schema = Readonly<Record<string, unknown>>;

const TEXT: Schema = { type: 'string' };
const TIME: Schema = { type: 'string', pattern: '^-?\\d{4,6}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z$' };
const COUNT: Schema = { type: 'integer', minimum: 0 };
const NUMBER: Schema = { type: 'integer', minimum: 1 };
const HASH: Schema = { type: 'string', pattern: '^[0-9a-f]{64}$' };
const RUN_ID: Schema = { type: 'string', pattern: '^r[0-9a-z]{6}$' };
const INCIDENT_ID: Schema = { type: 'string', pattern: '^i[0-9a-z]{6}$' };

const MILESTONE = strictObject({
  at: withDescription(TIME, 'When the action was taken.'),
  by: withDescription(TEXT, 'Who took the action, as displayed at that time.'),
});

const ENTRY = strictObject(
  {
    sequence: withDescription(NUMBER, 'Position of the entry in the hash chain, in order of recording.'),
    happenedAt: withDescription(
      TIME,
      'When the event happened or was first observed. Entries are sorted by this field.',
    ),
    recordedAt: withDescription(TIME, 'When the entry was recorded.'),
    kind: withDescription(oneOf(TIMELINE_KINDS), 'Type of the event.'),
    cluster: nullable(TEXT),
    run: nullable(RUN_ID),
    incident: nullable(INCIDENT_ID),
    member: nullable(TEXT),
    actor: withDescription(TEXT, 'Display name of the user who caused the event, or "lockstep".'),
    text: withDescription(TEXT, 'Description of the event in one or two sentences.'),
    evidence: withDescription(nullable(TEXT), 'Output from a member or a quoted message, at most 2 kB. Untrusted.'),
    hash: withDescription(HASH, 'SHA-256 over previousHash and the canonical form of the entry.'),
    previousHash: withDescription(
      HASH,
      'Hash of the previous entry in the chain. That entry may not be in this export.',
    ),
    lateMs: withDescription(
      nullable(COUNT),
      'Delay between the event and its recording in ms, or null if it was not recorded late.',
    ),
    correctedBy: withDescription(list(NUMBER), 'Sequence numbers of the entries that correct this one, oldest first.'),
  },
  {
    since: withDescription(
      TIME,
      'Time of the last observation before the event. Absent if the exact time of the event is known.',
    ),
    corrects: withDescription(NUMBER, 'Sequence number of the entry that this one corrects.'),
    state: withDescription(
      oneOf(MEMBER_STATES),
      'New state of the member. Set on member-state entries, and on step-done entries if the step observed the state.',
    ),
    finding: withDescription(
      oneOf(FINDING_KINDS),
      'Type of the finding. Set on finding-appeared and finding-cleared entries, and on the member-state entry of a member without a quorum.',
    ),
    members: withDescription(list(TEXT), 'Members affected by the finding.'),
    includes: withDescription(
      list(NUMBER),
      'Sequence numbers of the earlier entries that led to the incident, which are included in this export. Set on incident-opened and incident-reopened entries.',
    ),
    says: withDescription(
      list({ type: 'object', properties: { code: TEXT }, required: ['code'] }),
      'Structured form of the text: message codes with their parameters. Later versions may add codes.',
    ),
    author: withDescription(TEXT, 'Author of the chat message that a note quotes. Untrusted.'),
    link: withDescription(TEXT, 'Link to the quoted chat message. Untrusted.'),
    isWithheld: withDescription(
      { type: 'boolean' },
      "Set if the text was taken back and is left out, so that the hash does not match. An export in a shell on Lockstep's host has the text.",
    ),
  },
);

const SEGMENT = strictObject({
  state: oneOf(MEMBER_STATES),
  earliest: withDescription(
    TIME,
    'Time of the last observation before this state. The state began between "earliest" and "from".',
  ),
  from: withDescription(TIME, 'When this state was first observed.'),
  to: withDescription(TIME, 'When a different state was first observed, or the end of the range.'),
  sequence: withDescription(NUMBER, 'Sequence number of the entry that recorded this state.'),
});

const STEP = strictObject({
  id: TEXT,
  member: TEXT,
  state: oneOf(STEP_STATES),
  attempts: withDescription(COUNT, 'Number of times the step was sent to the member.'),
  startedAt: nullable(TIME),
  endedAt: nullable(TIME),
  exitCode: nullable({ type: 'integer' }),
  note: withDescription(nullable(TEXT), 'One-line summary of the result.'),
  output: withDescription(nullable(TEXT), 'End of the output of the step, at most 2 kB. Untrusted.'),
  command: withDescription(
    nullable(TEXT),
    'The command that was approved and sent to the member. In a run of Lockstep 0.1, a shell script.',
  ),
});

const RUN = strictObject({
  id: RUN_ID,
  cluster: TEXT,
  strategy: oneOf(RUN_TYPES),
  state: oneOf(RUN_STATES),
  digest: withDescription(HASH, 'SHA-256 of the plan and its commands. Approvals are bound to this digest.'),
  reason: nullable(TEXT),
  requestedBy: TEXT,
  createdAt: TIME,
  startedAt: nullable(TIME),
  endedAt: nullable(TIME),
  explanation: nullable(TEXT),
  approvals: list(strictObject({ by: TEXT, at: TIME, decision: oneOf(['approve', 'reject']), reason: nullable(TEXT) })),
  steps: list(STEP),
});

const INCIDENT = strictObject(
  {
    id: INCIDENT_ID,
    cluster: TEXT,
    title: TEXT,
    severity: oneOf(INCIDENT_SEVERITIES),
    state: oneOf(INCIDENT_STATES),
    lead: withDescription(nullable(TEXT), 'The incident lead, or null if none is assigned.'),
    origin: withDescription(
      oneOf(INCIDENT_ORIGINS),
      'What opened the incident: a user, a recovery request or monitoring.',
    ),
    opened: MILESTONE,
    acknowledged: nullable(MILESTONE),
    mitigated: nullable(MILESTONE),
    resolved: nullable(MILESTONE),
    reopens: withDescription(COUNT, 'Number of times the incident was reopened.'),
    summary: withDescription(
      nullable(TEXT),
      'Resolution summary, from the user who resolved the incident or saved its report, or from monitoring.',
    ),
    runs: list(RUN_ID),
  },
  {
    cause: withDescription(nullable(TEXT), 'The cause in the report. Null until a user has written one.'),
    followUps: list(strictObject({ text: TEXT, owner: nullable(TEXT) })),
    reportSaved: withDescription(nullable(MILESTONE), 'The last save of the report. Null while it is a draft.'),
  },
);

export const REPORT_SCHEMA: Schema = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'Lockstep timeline export',
  ...strictObject({
    format: { const: REPORT_FORMAT },
    version: { const: 1 },
    about: strictObject({
      kind: oneOf(['incident', 'run', 'cluster', 'everything']),
      name: withDescription(TEXT, 'Incident ID, run ID, cluster name, or "everything".'),
      cluster: withDescription(nullable(TEXT), 'Cluster name, or null if the export covers several clusters.'),
    }),
    madeAt: TIME,
    generator: withDescription(TEXT, 'Name and version of the program that generated the export.'),
    range: withDescription(
      nullable(strictObject({ from: TIME, to: TIME })),
      'From the first event to the last, or to madeAt if the subject is still ongoing. Null if there are no entries.',
    ),
    head: withDescription(
      nullable(strictObject({ sequence: NUMBER, hash: HASH })),
      'Last entry of the entire hash chain at the time of the export. Store it separately and check it with: lockstep audit verify --expect HASH.',
    ),
    incident: nullable(INCIDENT),
    members: withDescription(list(TEXT), 'Member names, in configuration order.'),
    lanes: withDescription(
      list(strictObject({ cluster: nullable(TEXT), member: TEXT, segments: list(SEGMENT) })),
      'State history of each member. The state is unknown for times that no segment covers.',
    ),
    outages: withDescription(
      list(
        strictObject({
          earliest: withDescription(TIME, 'Last time at which the outage was known not to have started.'),
          from: withDescription(TIME, 'When the outage was first observed.'),
          until: withDescription(
            TIME,
            'Last time at which the outage was known to be ongoing. It ended between "until" and "to".',
          ),
          to: withDescription(TIME, 'When the outage was observed to be over, or the end of the range.'),
          whole: { type: 'boolean' },
        }),
      ),
      'Periods in which at least one member was observed to be down. "whole" is true if no observed member was online.',
    ),
    runs: withDescription(list(RUN), 'Runs, oldest first.'),
    entries: list(ENTRY),
  }),
};

/** Builds an object schema that requires all of `properties`, allows `optional` and rejects any other property. */
function strictObject(
  properties: Readonly<Record<string, Schema>>,
  optional: Readonly<Record<string, Schema>> = {},
): Schema {
  return {
    type: 'object',
    properties: { ...properties, ...optional },
    required: Object.keys(properties),
    additionalProperties: false,
  };
}

function withDescription(schema: Schema, description: string): Schema {
  return { ...schema, description };
}

function nullable(schema: Schema): Schema {
  return { anyOf: [schema, { type: 'null' }] };
}

function list(items: Schema): Schema {
  return { type: 'array', items };
}

function oneOf(values: readonly string[]): Schema {
  return { type: 'string', enum: [...values] };
}
