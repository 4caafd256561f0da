/**
 * Strict schemas for the `data` of outgoing messages: exact keys, closed unions, and null for unknown values. They are
 * written from the JSON contract instead of derived from the types, so that a mistake in either one is caught. Tests
 * validate the JSON output that they capture against these schemas.
 */
import { z } from 'zod';
import { CHECK_IDS } from '../../src/domain/enums/check-ids.ts';
import { NEEDS, REMEDIATION_ACTIONS } from '../../src/domain/enums/remediation-actions.ts';
import { REFUSAL_CODES } from '../../src/domain/enums/refusal-codes.ts';
import { RUN_TYPES } from '../../src/domain/enums/operation-names.ts';
import { STRATEGIES } from '../../src/domain/enums/strategy-names.ts';
import { PROBLEM_CODES } from '../../src/domain/common/problem.ts';
import { FINDING_KINDS } from '../../src/domain/finding/finding-kinds.ts';
import { INCIDENT_ORIGINS, INCIDENT_SEVERITIES, INCIDENT_STATES } from '../../src/domain/incident/incident.ts';
import { RUN_STATES, STEP_STATES } from '../../src/domain/run/run.ts';
import { MEMBER_STATES, TIMELINE_KINDS } from '../../src/domain/timeline/timeline.ts';

const text = z.string().min(1);
const timestamp = z.string().regex(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/);
const count = z.int().min(0);
const runId = z.string().regex(/^r[0-9a-z]{6}$/);
const severity = z.enum(['info', 'warning', 'critical']);
const strategy = z.enum(RUN_TYPES);
const names = z.array(text);
const findingFields = { kind: z.enum(FINDING_KINDS), severity, members: names, title: text };

const checks = z.array(
  z.strictObject({
    member: text,
    results: z
      .array(
        z.strictObject({
          check: z.enum(CHECK_IDS),
          state: z.enum(['passed', 'failed', 'unknown', 'blocked']),
          findings: z.array(z.enum(FINDING_KINDS)),
          blockedBy: z.strictObject({ check: z.enum(CHECK_IDS), member: text }).nullable(),
        }),
      )
      .length(CHECK_IDS.length),
  }),
);

const remediation = z.array(
  z.strictObject({
    action: z.enum(REMEDIATION_ACTIONS),
    members: names,
    title: text,
    ready: z.boolean(),
    optional: z.boolean(),
    manual: z.boolean(),
    findings: z.array(z.enum(FINDING_KINDS)),
    needs: z.array(z.strictObject({ need: z.enum(NEEDS), members: names, met: z.boolean() })),
    commands: z.array(z.strictObject({ member: text.nullable(), command: text })),
    lockstep: text.nullable(),
    instructions: text,
  }),
);

const status = z.strictObject({
  kind: z.literal('status'),
  cluster: text,
  findings: z.array(z.strictObject(findingFields)).min(1),
  rows: z.strictObject({ source: z.enum(['live', 'disk']), member: text, at: timestamp }).nullable(),
  members: z.array(
    z.strictObject({
      name: text,
      reachable: z.boolean(),
      version: text.nullable(),
      revision: z
        .string()
        .regex(/^x?\d+$/)
        .nullable(),
      extensions: count.nullable(),
      schema: count.nullable(),
      row: z.strictObject({ schema: count, apiExtensions: count }).nullable(),
      daemon: z.enum(['serving', 'waiting', 'crash-looping', 'stopped', 'unknown']),
      instances: count.nullable(),
    }),
  ),
  checks,
  remediation,
});

const explanation = z.strictObject({
  kind: z.literal('explanation'),
  cluster: text,
  findings: z
    .array(
      z.strictObject({
        ...findingFields,
        cause: text,
        evidence: z.array(
          z.strictObject({
            member: text,
            source: z.enum(['log', 'row', 'binary', 'api', 'snap', 'ssh']),
            at: timestamp.nullable(),
            text,
          }),
        ),
        extensionsMissing: names,
        next: text,
      }),
    )
    .min(1),
  checks,
  remediation,
});

const upgradePreview = z.strictObject({
  kind: z.literal('upgrade-preview'),
  cluster: text,
  version: text.nullable(),
  channel: text.nullable(),
  hold: z.boolean().nullable(),
  members: z.array(z.strictObject({ name: text, revision: text, download: z.boolean() })).min(1),
});

const check = z.strictObject({
  kind: z.literal('check'),
  cluster: text,
  to: text,
  verdict: z.enum(['safe', 'unsafe', 'unknown']),
  count: count.nullable(),
  schema: count.nullable(),
  fixedIn: text.nullable(),
  order: names,
  reasons: z.array(text).min(1),
});

const okToStop = z.strictObject({
  kind: z.literal('ok-to-stop'),
  cluster: text,
  member: text,
  scope: z.enum(['host', 'daemon']),
  verdict: z.enum(['yes', 'no', 'unknown']),
  reasons: z.array(
    z.strictObject({
      check: z.enum(['quorum', 'operations', 'instances', 'ceph', 'ovn', 'host']),
      code: z.enum([
        'unknown',
        'quorum',
        'only-voter',
        'operations',
        'ephemeral',
        'evacuation-crash',
        'not-live',
        'has-backups',
        'delete-protected',
        'start-protected',
        'not-stateful',
        'local-volume',
        'no-target',
        'disabled-at-boot',
        'left-running',
        'target-unavailable',
        'ceph',
        'ceph-unclean',
        'ovn',
        'inhibitor',
      ]),
      text,
    }),
  ),
  notes: z.array(text),
  quorum: z.strictObject({ voters: count, remaining: count, needed: count }).nullable(),
  instances: z
    .array(
      z.strictObject({
        project: text,
        name: text,
        fate: z.enum([
          'live-migrated',
          'migrated',
          'stopped',
          'left-running',
          'deleted',
          'moved',
          'unaffected',
          'unknown',
        ]),
        text,
      }),
    )
    .nullable(),
  needsReboot: z.boolean().nullable(),
});

const plan = z.strictObject({
  kind: z.literal('plan'),
  run: runId.nullable(),
  cluster: text,
  strategy,
  digest: z.string().regex(/^[0-9a-f]{64}$/),
  expiresAt: timestamp.nullable(),
  startsAt: timestamp.nullable(),
  recommended: z.boolean(),
  alternatives: z.array(z.strictObject({ strategy: z.enum(STRATEGIES), possible: z.boolean(), why: text })),
  steps: z
    .array(z.strictObject({ id: text, member: text, text, effect: z.enum(['read', 'idempotent', 'once']) }))
    .min(1),
  starts: z
    .array(
      z.strictObject({
        member: text,
        instances: z.array(text),
        more: z.int().nonnegative(),
        cut: z.boolean(),
        isFromDump: z.literal(true).optional(),
      }),
    )
    .nullable(),
});

const refusal = z.strictObject({
  kind: z.literal('refusal'),
  cluster: text.nullable(),
  reasons: z
    .array(z.strictObject({ code: z.enum(REFUSAL_CODES), text, named: z.array(text).min(1).optional() }))
    .min(1),
  next: text,
  remediation: remediation.optional(),
});

const runFields = { run: runId, cluster: text, strategy, state: z.enum(RUN_STATES) };
const run = z.strictObject({
  kind: z.literal('run'),
  ...runFields,
  startsAt: timestamp.nullable(),
  steps: z.array(z.strictObject({ id: text, member: text, state: z.enum(STEP_STATES) })).min(1),
  instances: z
    .strictObject({
      differing: z.array(
        z.strictObject({
          name: text,
          planned: z.strictObject({ isRunning: z.boolean(), on: z.array(text) }),
          recordedOn: text.nullable(),
          runsOn: z.array(text),
        }),
      ),
      stopped: z.array(text),
      unread: z.array(text),
    })
    .nullable(),
  backups: z
    .array(
      z.strictObject({
        member: text,
        path: text,
        bytes: z.int(),
        sha256: text,
        restorable: z.boolean(),
        at: text.nullable(),
        prunedAt: text.nullable(),
      }),
    )
    .optional(),
  outputs: z.array(z.strictObject({ id: text, member: text, text: z.string().nullable() })).optional(),
});

const runs = z.strictObject({
  kind: z.literal('runs'),
  runs: z.array(z.strictObject({ ...runFields, at: timestamp })),
});

const doctor = z.strictObject({
  kind: z.literal('doctor'),
  checks: z
    .array(
      z.strictObject({
        id: text,
        target: text,
        state: z.enum(['ok', 'warn', 'fail']),
        detail: text.nullable(),
        next: text.nullable(),
        command: text.nullable(),
      }),
    )
    .min(1),
});

const problem = z.strictObject({ kind: z.literal('problem'), code: z.enum(PROBLEM_CODES), text, next: text });

const help = z.strictObject({
  kind: z.literal('help'),
  commands: z.array(z.strictObject({ name: text, usage: text, summary: text })).min(1),
});

const whoami = z.strictObject({
  kind: z.literal('whoami'),
  principal: text,
  name: text,
  groups: z.array(text),
  clusters: z.array(z.strictObject({ cluster: text, roles: z.array(text) })),
});

const version = z.strictObject({ kind: z.literal('version'), version: text });

const incidentId = z.string().regex(/^i[0-9a-z]{6}$/);
const incidentFields = {
  incident: incidentId,
  cluster: text,
  title: text,
  severity: z.enum(INCIDENT_SEVERITIES),
  state: z.enum(INCIDENT_STATES),
  lead: text.nullable(),
  origin: z.enum(INCIDENT_ORIGINS),
  openedAt: timestamp,
  openedBy: text,
  acknowledgedAt: timestamp.nullable(),
  acknowledgedBy: text.nullable(),
  mitigatedAt: timestamp.nullable(),
  mitigatedBy: text.nullable(),
  resolvedAt: timestamp.nullable(),
  resolvedBy: text.nullable(),
  reopens: count,
  summary: text.nullable(),
  runs: z.array(runId),
};
const incident = z.strictObject({ kind: z.literal('incident'), ...incidentFields });
const incidents = z.strictObject({
  kind: z.literal('incidents'),
  incidents: z.array(z.strictObject(incidentFields)),
});

const timeline = z.strictObject({
  kind: z.literal('timeline'),
  entries: z.array(
    z.strictObject({
      sequence: z.int().min(1),
      happenedAt: timestamp,
      since: timestamp.nullable(),
      recordedAt: timestamp,
      kind: z.enum(TIMELINE_KINDS),
      cluster: text.nullable(),
      run: runId.nullable(),
      incident: incidentId.nullable(),
      member: text.nullable(),
      actor: text,
      text,
      state: z.enum(MEMBER_STATES).nullable(),
      finding: z.enum(FINDING_KINDS).nullable(),
      members: names.nullable(),
      corrects: z.int().min(1).nullable(),
      correctedBy: z.array(z.int().min(1)),
      includes: z.array(z.int().min(1)).nullable(),
      author: text.nullable(),
      link: text.nullable(),
      hash: z.string().regex(/^[0-9a-f]{64}$/),
    }),
  ),
});

const watch = z.strictObject({
  kind: z.literal('watch'),
  clusters: z.array(
    z.strictObject({
      cluster: text,
      on: z.boolean(),
      everySeconds: z.number().positive().nullable(),
      setBy: text.nullable(),
      mutedUntil: timestamp.nullable(),
      scheduledMute: z.strictObject({ from: timestamp, until: timestamp }).nullable(),
      lastProbeAt: timestamp.nullable(),
      lastLookAt: timestamp.nullable(),
      inTrouble: z.boolean(),
      flaps: count,
      incident: incidentId.nullable(),
    }),
  ),
});

const listingSource = z.strictObject({ kind: z.enum(['live', 'disk']), member: text, at: timestamp.nullable() });
const readError = z.strictObject({
  code: z.enum(['no-source', 'not-online', 'ssh-failed', 'program-missing', 'program-outdated', 'failed']),
  member: text.nullable(),
  text,
  next: text,
});
const listingFields = {
  cluster: text,
  source: listingSource.nullable(),
  error: readError.nullable(),
  truncated: z.boolean(),
};

const members = z.strictObject({
  kind: z.literal('members'),
  cluster: text,
  source: listingSource.nullable(),
  members: z.array(
    z.strictObject({
      name: text,
      configured: z.boolean(),
      reachable: z.boolean(),
      daemon: z.enum(['serving', 'waiting', 'crash-looping', 'stopped', 'unknown']),
      address: text.nullable(),
      role: z.enum(['leader', 'voter', 'stand-by', 'spare']).nullable(),
      status: z.enum(['online', 'offline', 'evacuated', 'pending', 'blocked']).nullable(),
      heartbeatAgeSeconds: count.nullable(),
      version: text.nullable(),
      revision: text.nullable(),
      instances: count.nullable(),
    }),
  ),
});

const instances = z.strictObject({
  kind: z.literal('instances'),
  ...listingFields,
  unknownMembers: names,
  instances: z.array(
    z.strictObject({
      member: text,
      project: text,
      name: text,
      type: z.enum(['container', 'virtual-machine']).nullable(),
      state: z.enum(['running', 'stopped', 'unknown']),
      lastRecorded: z.enum(['running', 'stopped']).nullable(),
    }),
  ),
});

const warnings = z.strictObject({
  kind: z.literal('warnings'),
  ...listingFields,
  warnings: z.array(
    z.strictObject({
      id: text,
      member: text.nullable(),
      project: text.nullable(),
      type: text,
      status: z.enum(['new', 'acknowledged']),
      severity: text.nullable(),
      entity: text.nullable(),
      count,
      firstSeenAt: timestamp.nullable(),
      lastSeenAt: timestamp.nullable(),
      message: z.string(),
    }),
  ),
});

const operations = z.strictObject({
  kind: z.literal('operations'),
  ...listingFields,
  unknownMembers: names,
  tokens: count,
  operations: z.array(
    z.strictObject({
      id: text,
      member: text,
      class: text,
      description: text,
      status: text,
      createdAt: timestamp.nullable(),
      mayCancel: z.boolean(),
      resources: names,
      error: text.nullable(),
    }),
  ),
});

const logs = z.strictObject({
  kind: z.literal('logs'),
  cluster: text,
  member: text,
  error: readError.nullable(),
  truncated: z.enum(['lines', 'size', 'time']).nullable(),
  lines: z.array(z.strictObject({ at: timestamp, program: text, text: z.string(), count, firstAt: timestamp })),
});

export const DATA_SCHEMA = z.discriminatedUnion('kind', [
  status,
  explanation,
  check,
  okToStop,
  members,
  instances,
  warnings,
  operations,
  logs,
  upgradePreview,
  plan,
  refusal,
  run,
  runs,
  doctor,
  problem,
  help,
  whoami,
  version,
  incident,
  incidents,
  timeline,
  watch,
]);

/** One line of console output in `--json` mode. */
export const LINE_SCHEMA = z.strictObject({
  at: timestamp,
  kind: z.enum(['post', 'edit']),
  id: text,
  thread: text.nullable(),
  to: z.strictObject({ channel: text, user: text.nullable() }),
  message: z.strictObject({
    summary: text,
    tone: z.enum(['good', 'info', 'warning', 'danger', 'neutral']),
    blocks: z.array(z.looseObject({ kind: text })),
    actions: z.array(
      z.strictObject({
        label: text,
        n: z.int().min(1),
        style: z.enum(['primary', 'danger', 'plain']),
        confirm: z.strictObject({ title: text, text }).nullable(),
        ask: z.strictObject({ title: text, label: text, required: z.boolean() }).nullable(),
      }),
    ),
  }),
  data: DATA_SCHEMA.nullable(),
});
