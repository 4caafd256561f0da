/**
 * The JSON export's schema (JSON Schema 2020-12), documented field by field: what programs may rely on. A test holds every export
 * against it. A change that takes a field away, or gives it another meaning, raises `version`.
 */
import { STRATEGIES } from '../domain/codes/strategy-names.ts';
import { FINDING_KINDS } from '../domain/finding/finding-kinds.ts';
import { INCIDENT_ORIGINS, INCIDENT_SEVERITIES, INCIDENT_STATES } from '../domain/incident/incident.ts';
import { RUN_STATES, STEP_STATES } from '../domain/run/run.ts';
import { MEMBER_STATES, TIMELINE_KINDS } from '../domain/timeline/timeline.ts';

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
  at: withDescription(TIME, 'When it was done.'),
  by: withDescription(TEXT, 'Who did it, as described then.'),
});

const ENTRY = strictObject(
  {
    sequence: withDescription(NUMBER, 'Its number in the chain; the order of recording.'),
    happenedAt: withDescription(TIME, 'When it happened, or was first seen to be so. Entries stand in this order.'),
    recordedAt: withDescription(TIME, 'When it was written down.'),
    kind: withDescription(oneOf(TIMELINE_KINDS), 'What it is.'),
    cluster: nullable(TEXT),
    run: nullable(RUN_ID),
    incident: nullable(INCIDENT_ID),
    member: nullable(TEXT),
    actor: withDescription(TEXT, 'Who: a person as described, or lockstep.'),
    text: withDescription(TEXT, 'One or two sentences.'),
    evidence: withDescription(nullable(TEXT), 'Remote output or a quotation, at most 2 kB. Not to be trusted.'),
    hash: withDescription(HASH, 'SHA-256 over previousHash and the canonical form of the entry.'),
    previousHash: withDescription(
      HASH,
      'Hash of the entry before it in the chain, which need not be part of this export.',
    ),
    lateMs: withDescription(nullable(COUNT), 'How long after it happened it was recorded; null when it is not late.'),
    correctedBy: withDescription(list(NUMBER), 'Numbers of the entries that correct it, oldest first.'),
  },
  {
    since: withDescription(
      TIME,
      'Last moment at which it was seen not to be so yet. Absent when the moment itself is known.',
    ),
    corrects: withDescription(NUMBER, 'Number of the entry that this one corrects.'),
    state: withDescription(
      oneOf(MEMBER_STATES),
      'What the member does from then on: of member-state, and of step-done where the step saw it.',
    ),
    finding: withDescription(oneOf(FINDING_KINDS), 'Of finding-appeared and finding-cleared.'),
    members: withDescription(list(TEXT), 'Members that a finding is about.'),
    includes: withDescription(
      list(NUMBER),
      'Of incident-opened and incident-reopened: numbers of the entries that were on record before it and led to it. They are part of this export.',
    ),
    says: withDescription(
      list({ type: 'object', properties: { code: TEXT }, required: ['code'] }),
      'What the text says, as codes with their values. A later version may add some.',
    ),
    author: withDescription(TEXT, 'Who wrote the message that a note quotes. Not to be trusted.'),
    link: withDescription(TEXT, 'Where that message stands. Not to be trusted.'),
  },
);

const SEGMENT = strictObject({
  state: oneOf(MEMBER_STATES),
  earliest: withDescription(TIME, 'Last moment at which it was seen not to be so yet; it began between this and from.'),
  from: withDescription(TIME, 'First moment at which it was seen so.'),
  to: withDescription(TIME, 'When something else was seen, or the end of the range.'),
  sequence: withDescription(NUMBER, 'Entry that tells it.'),
});

const STEP = strictObject({
  id: TEXT,
  member: TEXT,
  state: oneOf(STEP_STATES),
  attempts: withDescription(COUNT, 'How often it was sent.'),
  startedAt: nullable(TIME),
  endedAt: nullable(TIME),
  exitCode: nullable({ type: 'integer' }),
  note: withDescription(nullable(TEXT), 'What became of it, in one line.'),
  output: withDescription(nullable(TEXT), 'Tail of its output, at most 2 kB. Not to be trusted.'),
  command: withDescription(nullable(TEXT), 'The text that was approved and sent to the member.'),
});

const RUN = strictObject({
  id: RUN_ID,
  cluster: TEXT,
  strategy: oneOf(STRATEGIES),
  state: oneOf(RUN_STATES),
  digest: withDescription(HASH, 'SHA-256 of the plan and its texts: what was approved.'),
  reason: nullable(TEXT),
  requestedBy: TEXT,
  createdAt: TIME,
  startedAt: nullable(TIME),
  endedAt: nullable(TIME),
  explanation: nullable(TEXT),
  approvals: list(strictObject({ by: TEXT, at: TIME, decision: oneOf(['approve', 'reject']), reason: nullable(TEXT) })),
  steps: list(STEP),
});

const INCIDENT = strictObject({
  id: INCIDENT_ID,
  cluster: TEXT,
  title: TEXT,
  severity: oneOf(INCIDENT_SEVERITIES),
  state: oneOf(INCIDENT_STATES),
  lead: withDescription(nullable(TEXT), 'Who leads; null while nobody does.'),
  origin: withDescription(oneOf(INCIDENT_ORIGINS), 'Who opened it: a person, a recovery, or the watch.'),
  opened: MILESTONE,
  acknowledged: nullable(MILESTONE),
  mitigated: nullable(MILESTONE),
  resolved: nullable(MILESTONE),
  reopens: withDescription(COUNT, 'How often it was opened again.'),
  summary: withDescription(nullable(TEXT), 'What a person said of it at the end.'),
  runs: list(RUN_ID),
});

export const REPORT_SCHEMA: Schema = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'A timeline as Lockstep exports it',
  ...strictObject({
    format: { const: REPORT_FORMAT },
    version: { const: 1 },
    about: strictObject({
      kind: oneOf(['incident', 'run', 'cluster', 'everything']),
      name: withDescription(TEXT, 'Id of the incident or the run, name of the cluster, or everything.'),
      cluster: withDescription(nullable(TEXT), 'Null when it is about several.'),
    }),
    madeAt: TIME,
    generator: withDescription(TEXT, 'Lockstep and its version.'),
    range: withDescription(
      nullable(strictObject({ from: TIME, to: TIME })),
      'From the first thing that happened to the last, or to madeAt while it goes on; null without entries.',
    ),
    head: withDescription(
      nullable(strictObject({ sequence: NUMBER, hash: HASH })),
      'Last entry of the whole chain when this was made, to be kept elsewhere: lockstep audit verify --expect HASH.',
    ),
    incident: nullable(INCIDENT),
    members: withDescription(list(TEXT), 'In configuration order.'),
    lanes: withDescription(
      list(strictObject({ cluster: nullable(TEXT), member: TEXT, segments: list(SEGMENT) })),
      'What each member did over time. Nothing is said of times that no segment covers.',
    ),
    outages: withDescription(
      list(
        strictObject({
          earliest: withDescription(TIME, 'Last moment at which it had not begun yet.'),
          from: withDescription(TIME, 'First moment at which it was seen to be so.'),
          until: withDescription(TIME, 'Last moment at which it was still so; it ended between this and to.'),
          to: withDescription(TIME, 'When it was seen to be over, or the end of the range.'),
          whole: { type: 'boolean' },
        }),
      ),
      'Times in which at least one member was seen not to serve; whole when none of those that were seen served.',
    ),
    runs: withDescription(list(RUN), 'Oldest first.'),
    entries: list(ENTRY),
  }),
};

/** Every one of `properties`, perhaps some of `optional`, nothing else. */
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
