/**
 * The results that scripts read with `--json`, which are a public contract. This one definition gives their types,
 * deploy/schema/output.json, and the schema against which tests validate all output. Import only types from it, so
 * that it costs nothing at startup.
 */
import { z } from 'zod';
import { CHECK_IDS } from '../domain/finding/check-ids.ts';
import { NEEDS, REMEDIATION_ACTIONS } from '../domain/remediation/remediation-actions.ts';
import { REFUSAL_CODES } from '../domain/finding/refusal-codes.ts';
import { RUN_TYPES } from '../domain/common/operation-names.ts';
import { STRATEGIES } from '../domain/common/strategy-names.ts';
import { PROBLEM_CODES } from '../domain/common/problem.ts';
import { FINDING_KINDS } from '../domain/finding/finding-kinds.ts';
import { INCIDENT_ORIGINS, INCIDENT_SEVERITIES, INCIDENT_STATES } from '../domain/incident/incident.ts';
import { UPDATE_OBSTACLES } from '../domain/observation/host-updates.ts';
import { LEFT_OUT_REASONS } from '../domain/plan/operations/host-updates.ts';
import { REBOOT_FORECASTS } from '../domain/plan/planned-instances.ts';
import { RUN_STATES, STEP_STATES } from '../domain/run/run.ts';
import { CAPABILITIES, UNJUDGED_REASONS } from '../domain/timeline/host-comparison.ts';
import { TIMELINE_KINDS } from '../domain/timeline/timeline.ts';
import { MEMBER_STATES } from '../domain/cluster/member-state.ts';
import { UNKNOWN_UPDATES_REASONS } from '../domain/diagnosis/host-updates.ts';

export const text = z.string().min(1);
export const timestamp = z
  .string()
  .regex(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/)
  .meta({ id: 'Timestamp' });
const count = z.int().min(0);
const runId = z.string().regex(/^r[0-9a-z]{6}$/);
const severity = z.enum(['info', 'warning', 'critical']);
const strategy = z.enum(RUN_TYPES).meta({ id: 'RunType' });
const findingKind = z.enum(FINDING_KINDS).meta({ id: 'FindingKind' });
const checkId = z.enum(CHECK_IDS).meta({ id: 'CheckId' });
export const problemCode = z.enum(PROBLEM_CODES).meta({ id: 'ProblemCode' });
const daemonState = z.enum(['serving', 'waiting', 'crash-looping', 'stopped', 'unknown']);
const names = z.array(text);
const findingFields = {
  kind: findingKind,
  severity,
  members: names,
  title: text,
  accepted: z.literal(true).optional().describe('A warning that is informational because an operator has accepted it.'),
};

const checks = z
  .array(
    z.strictObject({
      member: text,
      results: z
        .array(
          z.strictObject({
            check: checkId,
            state: z.enum(['passed', 'failed', 'unknown', 'blocked']),
            findings: z.array(findingKind).describe('The findings that explain a failed or unknown check.'),
            blockedBy: z.strictObject({ check: checkId, member: text }).nullable(),
          }),
        )
        .length(CHECK_IDS.length)
        .describe('One result per check, in dependency order.'),
    }),
  )
  .meta({ id: 'Checks' });

const remediation = z
  .array(
    z.strictObject({
      action: z.enum(REMEDIATION_ACTIONS),
      members: names,
      title: text,
      ready: z.boolean().describe('Every need is met. Always true for the first step.'),
      optional: z.boolean().describe('The cluster works without this step. Optional steps come last.'),
      manual: z.boolean().describe('The step takes a person. Its commands usually only show the problem.'),
      findings: z.array(findingKind),
      needs: z
        .array(z.strictObject({ need: z.enum(NEEDS), members: names, met: z.boolean() }))
        .describe('members are those on which the need is not met.'),
      commands: z
        .array(z.strictObject({ member: text.nullable(), command: text }))
        .describe(
          'Lines for sh, in order. If member is null, run the line on a machine that can log in to the members.',
        ),
      lockstep: text
        .nullable()
        .describe('The Lockstep command that performs the step. commands are then the alternative.'),
      instructions: text,
    }),
  )
  .meta({ id: 'Remediation' });

const obstacle = z.enum(UPDATE_OBSTACLES).nullable().describe('Why update-hosts cannot install it. Null if it can.');
const securityUpdates = z.array(z.strictObject({ name: text, obstacle })).meta({ id: 'SecurityUpdates' });

const updateCount = z
  .strictObject({ total: count.describe('Includes the security updates.'), security: count })
  .meta({ id: 'UpdateCount' });

const unusedKernel = z
  .strictObject({ running: text, installed: text })
  .meta({ id: 'UnusedKernel', description: 'The last boot has passed over a newer kernel than the running one.' });

const hostStatus = z.strictObject({
  member: text,
  updates: z
    .strictObject({ host: updateCount, cluster: updateCount, held: updateCount })
    .nullable()
    .describe('Null if unknown. update-hosts installs those in host, and leaves out the others.'),
  securityUpdates: securityUpdates.nullable().describe('Null if unknown.'),
  updatesUnknown: z.enum(UNKNOWN_UPDATES_REASONS).nullable().describe('Why updates is null.'),
  listsDate: timestamp.nullable().describe("The date of the host's package lists of the security suite."),
  securityUpdatesSince: timestamp.nullable().describe('When Lockstep first saw the oldest security update that waits.'),
  needsReboot: z.boolean().nullable().describe('Whether a reboot is due.'),
  rebootDueSince: timestamp.nullable(),
  outdatedServices: names.describe('The services that run a replaced library or program.'),
  unusedKernel: unusedKernel.nullable(),
});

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
      extensions: count.nullable().describe('The API extension count of the installed binary.'),
      schema: count.nullable(),
      row: z
        .strictObject({ schema: count, apiExtensions: count })
        .nullable()
        .describe('What the cluster database records.'),
      daemon: daemonState,
      instances: count.nullable(),
    }),
  ),
  hosts: z.array(hostStatus).describe('The pending updates of each member.'),
  nextUpdateAt: timestamp.nullable().describe('The next start in the update schedule. Null without one.'),
  checks,
  remediation,
  unchecked: z
    .array(z.enum(['ceph', 'ovn', 'instances', 'pools']))
    .optional()
    .describe('What the cluster uses and Lockstep could not check. Absent if there is nothing.'),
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
  channel: text.nullable().describe('Null if the channel does not change.'),
  hold: z.boolean().nullable().describe('Null if the version is unknown before the download.'),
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

const EVACUATION_FATES = [
  'live-migrated',
  'migrated',
  'stopped',
  'left-running',
  'deleted',
  'moved',
  'unaffected',
  'unknown',
] as const;

const okToStop = z.strictObject({
  kind: z.literal('ok-to-stop'),
  cluster: text,
  member: text,
  scope: z.enum(['host', 'daemon']).describe('daemon with --restart.'),
  verdict: z.enum(['yes', 'no', 'unknown']).describe('unknown if the only reasons are checks that could not be made.'),
  reasons: z.array(
    z.strictObject({
      check: z.enum(['quorum', 'operations', 'instances', 'ceph', 'ovn', 'host']),
      code: z.enum([
        'unknown',
        'quorum',
        'only-voter',
        'links',
        'operations',
        'ephemeral',
        'evacuation-crash',
        'not-live',
        'not-refreshable',
        'has-backups',
        'delete-protected',
        'start-protected',
        'not-stateful',
        'local-volume',
        'no-target',
        'disabled-at-boot',
        'left-running',
        'misplaced',
        'target-unavailable',
        'target-without-vms',
        'resources-unavailable',
        'half-upgraded',
        'ceph',
        'ceph-flags',
        'ceph-unclean',
        'ovn',
        'inhibitor',
        'pool-failed',
        'zfs-module-missing',
        'zfs-tools-missing',
        'packages-unfinished',
        'initrd-missing',
        'kernel-failed',
        'packages-failed',
        'frozen',
        'no-space',
      ]),
      text,
    }),
  ),
  notes: z.array(text),
  quorum: z
    .strictObject({ voters: count, remaining: count, needed: count })
    .nullable()
    .describe('remaining counts the other voters that are online and connected to each other.'),
  instances: z
    .array(
      z.strictObject({
        project: text,
        name: text,
        fate: z.enum(EVACUATION_FATES),
        text,
      }),
    )
    .nullable()
    .describe('What an evacuation would do to each instance. Also null with --restart.'),
  needsReboot: z.boolean().nullable().describe('Whether a reboot is due.'),
});

const rebootForecast = z
  .enum(REBOOT_FORECASTS)
  .meta({ id: 'RebootForecast', description: 'Except with always, the host reboots only if that is due at its turn.' });

const fates = z
  .array(
    z.strictObject({
      project: text,
      name: text,
      member: text.describe('Where the instance was at the request.'),
      fate: z.enum([...EVACUATION_FATES, 'started']),
      reboot: rebootForecast.nullable().describe('Null for evacuate and restore.'),
    }),
  )
  .nullable()
  .meta({
    id: 'Fates',
    description: 'What is planned for each instance. Null except for evacuate, restore, reboot and update-hosts.',
  });

const plannedHost = { member: text, reboot: rebootForecast };
const HOSTS_NOTE = 'Present only for reboot and update-hosts, in the order of the run.';

const hostUpdates = z
  .array(
    z.strictObject({
      member: text,
      packages: z.array(
        z.strictObject({
          name: text,
          from: text.nullable().describe('The installed version. Null for a new dependency.'),
          version: text,
          sha256: z.string().regex(/^[0-9a-f]{64}$/),
          security: z.boolean(),
        }),
      ),
      leftOut: z.array(
        z.strictObject({ name: text, security: z.boolean(), reason: z.enum(LEFT_OUT_REASONS), obstacle }),
      ),
      removals: names.describe('The packages of the old kernels that go before a new one is installed.'),
      restarts: names.describe('The services that are expected to be restarted, unless the host reboots.'),
      failedSources: names.describe('The sources that could not be fetched, so their updates are unknown.'),
      hasSecuritySource: z
        .boolean()
        .describe('If false, apt lacks the security suite of the distribution, so security updates may be missing.'),
    }),
  )
  .meta({ id: 'HostUpdates', description: 'The packages that the approval of update-hosts covers.' });

const nameListFields = { count, names: names.describe('Has fewer than count if the list is long.') };
const nameList = z.strictObject(nameListFields).meta({ id: 'NameList' });

const hostResult = z.strictObject({
  reboot: z
    .enum(['done', 'not-due', 'not-decidable', 'not-planned', 'window-closed', 'excluded'])
    .nullable()
    .describe(
      'Null until the host has rebooted, or its reboot was skipped. not-decidable: it may have been due. not-planned: it is due, but the plan announced none. window-closed: the maintenance window ended first. excluded: --no-reboot or --only has ruled it out.',
    ),
  restarted: names.describe('The services that were restarted.'),
  installation: z
    .strictObject({
      installed: count,
      present: nameList.describe('Approved packages that already had their version or a later one.'),
      skipped: nameList.describe('Approved packages that apt has held or kept back since.'),
      kept: nameList.describe("The packages' versions of the changed configuration files that were kept."),
      removed: nameList.describe('The packages of the old kernels that were purged.'),
    })
    .nullable()
    .describe('Null unless the host has reported a finished installation.'),
  pending: z
    .strictObject({ ...nameListFields, security: count, securityUpdates, failedSources: names })
    .nullable()
    .describe('The updates that are pending after the run. Null if they were not counted.'),
  reverted: z
    .strictObject({ kernel: text.nullable(), packages: names })
    .nullable()
    .describe('The new kernel that the host was taken off, and the packages that were downgraded or removed since.'),
  unusedKernel: unusedKernel.nullable().describe('Null until the run has been verified.'),
});

const plan = z.strictObject({
  kind: z.literal('plan'),
  run: runId.nullable().describe('Null with --dry-run.'),
  cluster: text,
  strategy,
  digest: z.string().regex(/^[0-9a-f]{64}$/),
  expiresAt: timestamp.nullable(),
  startsAt: timestamp.nullable().describe('Null if the run starts on approval.'),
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
        more: count.describe('The number of further instances that are known but not listed.'),
        cut: z.boolean().describe("The probe's list was truncated, so there may be more."),
        isFromDump: z.literal(true).optional().describe('The list is from a database dump, which may be outdated.'),
      }),
    )
    .nullable()
    .describe('The instances that LXD will start when it becomes ready.'),
  fates,
  hosts: z.array(z.strictObject(plannedHost)).optional().describe(HOSTS_NOTE),
  updates: hostUpdates.optional(),
});

const refusal = z.strictObject({
  kind: z.literal('refusal'),
  cluster: text.nullable(),
  reasons: z
    .array(
      z.strictObject({
        code: z.enum(REFUSAL_CODES),
        text,
        named: z.array(text).min(1).optional().describe('The principals who are authorized for the refused action.'),
      }),
    )
    .min(1),
  next: text,
  remediation: remediation.optional().describe("Present if a plan was refused because of the cluster's state."),
});

const capability = z.enum(CAPABILITIES);
const comparison = z.strictObject({
  compared: count.describe('The instances that ran before and after.'),
  lacking: count.describe('How many of them lack something that they had.'),
  losses: z
    .array(z.strictObject({ label: text, lacks: z.array(capability), addresses: z.array(text), ports: z.array(text) }))
    .describe('The first ten of those, with the addresses and ports that they have lost.'),
  fault: z.strictObject({ capability, lacking: count, had: count }).nullable().describe('Set if the host is at fault.'),
  unjudged: z.array(z.strictObject({ reason: z.enum(UNJUDGED_REASONS), names: z.array(text), count })),
});

const runFields = { run: runId, cluster: text, strategy, state: z.enum(RUN_STATES) };
const run = z.strictObject({
  kind: z.literal('run'),
  ...runFields,
  startsAt: timestamp.nullable().describe('Null if the run starts on approval.'),
  steps: z.array(z.strictObject({ id: text, member: text, state: z.enum([...STEP_STATES, 'skipped']) })).min(1),
  fates,
  hosts: z
    .array(z.strictObject({ ...plannedHost, result: hostResult }))
    .optional()
    .describe(HOSTS_NOTE),
  updates: hostUpdates.optional().describe('Present only for runs RUN.'),
  comparisons: z
    .array(z.strictObject({ member: text, ...comparison.shape }))
    .optional()
    .describe("How each member's instances compare with their state before the run. Absent until one was compared."),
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
    .nullable()
    .describe(
      'What the members showed when the run paused or ended. stopped have no process on any member that was read, and unread are the other members.',
    ),
  upgrade: z
    .strictObject({
      downtimeMs: count.nullable().describe('How long no member served the API.'),
      waitMs: count.nullable().describe('How long upgraded members waited for the others, including the downtime.'),
    })
    .optional()
    .describe('Present only for an upgrade. A time is null if there was no such phase, or if it was not measured.'),
  backups: z
    .array(
      z.strictObject({
        member: text,
        path: text,
        bytes: z.int(),
        sha256: text,
        restorable: z.boolean().describe('False if the daemon may have been running during the backup.'),
        at: text.nullable(),
        prunedAt: text.nullable(),
      }),
    )
    .optional()
    .describe('Like outputs, present only for runs RUN.'),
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
        detail: text.nullable().describe('What the check found.'),
        next: text.nullable(),
        command: text.nullable().describe('The shell command that next ends with.'),
      }),
    )
    .min(1),
});

const problem = z.strictObject({ kind: z.literal('problem'), code: problemCode, text, next: text });

const help = z.strictObject({
  kind: z.literal('help'),
  commands: z.array(z.strictObject({ name: text, usage: text, summary: text })).min(1),
});

const whoami = z.strictObject({
  kind: z.literal('whoami'),
  principal: text.describe('The ID to use in roles.'),
  name: text,
  groups: z.array(text),
  clusters: z.array(
    z.strictObject({ cluster: text, roles: z.array(text).describe('viewer, operator, approver or break-glass.') }),
  ),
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
  cause: text.nullable().describe('From the report. Null until a user has written one.'),
  followUps: z.array(z.strictObject({ text, owner: text.nullable() })),
  reportSavedAt: timestamp.nullable().describe('Null while the report is a draft.'),
  reportSavedBy: text.nullable(),
  runs: z.array(runId),
};
const incident = z.strictObject({ kind: z.literal('incident'), ...incidentFields });
const incidents = z.strictObject({
  kind: z.literal('incidents'),
  incidents: z.array(z.strictObject(incidentFields)).describe('Newest first.'),
});

const timeline = z.strictObject({
  kind: z.literal('timeline'),
  entries: z
    .array(
      z.strictObject({
        sequence: z.int().min(1),
        happenedAt: timestamp,
        since: timestamp
          .nullable()
          .describe('For a change that a probe detected, when the previous state was last observed.'),
        recordedAt: timestamp,
        kind: z.enum(TIMELINE_KINDS),
        cluster: text.nullable(),
        run: runId.nullable(),
        incident: incidentId.nullable(),
        member: text.nullable(),
        actor: text,
        text,
        state: z.enum(MEMBER_STATES).nullable(),
        finding: findingKind.nullable(),
        members: names.nullable(),
        corrects: z.int().min(1).nullable(),
        correctedBy: z.array(z.int().min(1)),
        includes: z
          .array(z.int().min(1))
          .nullable()
          .describe('For an entry that opens an incident, the earlier entries that led up to it.'),
        author: text.nullable(),
        link: text.nullable(),
        hash: z.string().regex(/^[0-9a-f]{64}$/),
      }),
    )
    .describe('The newest 100, sorted by when they happened.'),
});

const watch = z.strictObject({
  kind: z.literal('watch'),
  clusters: z.array(
    z.strictObject({
      cluster: text,
      on: z.boolean(),
      everySeconds: z.number().positive().nullable(),
      setBy: text.nullable().describe('Who overrode the configured setting.'),
      offReason: text.nullable().describe('Why a user turned monitoring off.'),
      mutedUntil: timestamp.nullable(),
      scheduledMute: z
        .strictObject({ from: timestamp, until: timestamp })
        .nullable()
        .describe('A mute that has not started yet.'),
      mutedBy: text.nullable().describe('Who set the current or the scheduled mute.'),
      muteReason: text.nullable(),
      lastProbeAt: timestamp.nullable(),
      inTrouble: z.boolean().describe('An alert was sent and has not cleared.'),
      flaps: count.describe('The number of suspected problems that a second probe did not confirm.'),
      incident: incidentId.nullable(),
      accepted: z.array(
        z.strictObject({ warning: text, by: text, reason: text, at: timestamp, until: timestamp.nullable() }),
      ),
    }),
  ),
});

const listingSource = z.strictObject({
  kind: z.enum(['live', 'disk']),
  member: text,
  at: timestamp.nullable().describe('The records from disk are as old as this.'),
});
const readError = z.strictObject({
  code: z.enum(['no-source', 'not-online', 'ssh-failed', 'program-missing', 'program-outdated', 'failed']),
  member: text.nullable(),
  text,
  next: text,
});
const listingFields = {
  cluster: text,
  source: listingSource.nullable(),
  error: readError.nullable().describe('If this is set, an empty list means unknown.'),
  truncated: z.boolean().describe('Records are missing, because of a limit or because they could not be parsed.'),
};

const members = z.strictObject({
  kind: z.literal('members'),
  cluster: text,
  source: listingSource.nullable(),
  members: z.array(
    z.strictObject({
      name: text,
      configured: z.boolean().describe('False if clusters.yaml lacks the member.'),
      reachable: z.boolean(),
      daemon: daemonState,
      address: text.nullable(),
      role: z.enum(['leader', 'voter', 'stand-by', 'spare']).nullable(),
      status: z
        .enum(['online', 'offline', 'evacuated', 'pending', 'blocked'])
        .nullable()
        .describe("The cluster's own view. Null unless the source is live."),
      heartbeatAgeSeconds: count.nullable(),
      version: text.nullable(),
      revision: text.nullable(),
      instances: count.nullable().describe('The number of running instances.'),
    }),
  ),
});

const instances = z.strictObject({
  kind: z.literal('instances'),
  ...listingFields,
  unknownMembers: names.describe('The members whose instances have the state unknown.'),
  instances: z.array(
    z.strictObject({
      member: text,
      project: text,
      name: text,
      type: z
        .enum(['container', 'virtual-machine'])
        .nullable()
        .describe('Null for an instance that runs without a record.'),
      state: z
        .enum(['running', 'stopped', 'unknown'])
        .describe("From the member's process table. A frozen instance counts as running."),
      lastRecorded: z.enum(['running', 'stopped']).nullable().describe("The state in LXD's database."),
      hasFailed: z.boolean().describe('It does not run, and LXD has logged that it crashed or did not start again.'),
    }),
  ),
});

const warnings = z.strictObject({
  kind: z.literal('warnings'),
  ...listingFields,
  warnings: z.array(
    z.strictObject({
      id: text,
      member: text
        .nullable()
        .describe('The member that raised the warning. For an offline member, that is the leader.'),
      project: text.nullable(),
      type: text,
      status: z.enum(['new', 'acknowledged']),
      severity: text.nullable().describe('Like entity, null if the source is a dump.'),
      entity: text.nullable().describe('The API path of what the warning is about.'),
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
  unknownMembers: names.describe('The members whose operations are missing, because they are not online.'),
  tokens: count.describe('The number of unused tokens, which are not listed.'),
  operations: z.array(
    z.strictObject({
      id: text,
      member: text,
      class: text,
      description: text,
      status: text,
      createdAt: timestamp.nullable(),
      mayCancel: z.boolean(),
      resources: names.describe('The API paths of up to 20 things that the operation works on.'),
      error: text.nullable(),
    }),
  ),
});

const logs = z.strictObject({
  kind: z.literal('logs'),
  cluster: text,
  member: text,
  error: readError.nullable(),
  truncated: z.enum(['lines', 'size', 'time']).nullable().describe('The limit that left out older lines.'),
  lines: z
    .array(z.strictObject({ at: timestamp, program: text, text: z.string(), count, firstAt: timestamp }))
    .describe('Oldest first. Of a repetition, only the last occurrence is listed, with count and firstAt.'),
});

export const DOCTOR_SCHEMA = doctor.meta({ id: 'DoctorData' });

export const DATA_SCHEMA = z
  .discriminatedUnion('kind', [
    status.meta({ id: 'StatusData' }),
    explanation.meta({ id: 'ExplanationData' }),
    check.meta({ id: 'CheckData' }),
    okToStop.meta({ id: 'OkToStopData' }),
    members.meta({ id: 'MembersData' }),
    instances.meta({ id: 'InstancesData' }),
    warnings.meta({ id: 'WarningsData' }),
    operations.meta({ id: 'OperationsData' }),
    logs.meta({ id: 'LogsData' }),
    upgradePreview.meta({ id: 'UpgradePreviewData' }),
    plan.meta({ id: 'PlanData' }),
    refusal.meta({ id: 'RefusalData' }),
    run.meta({ id: 'RunData' }),
    runs.meta({ id: 'RunsData' }),
    DOCTOR_SCHEMA,
    problem.meta({ id: 'ProblemData' }),
    help.meta({ id: 'HelpData' }),
    whoami.meta({ id: 'IdentityData' }),
    version.meta({ id: 'VersionData' }),
    incident.meta({ id: 'IncidentData' }),
    incidents.meta({ id: 'IncidentsData' }),
    timeline.meta({ id: 'TimelineData' }),
    watch.meta({ id: 'WatchData' }),
  ])
  .meta({ id: 'Data' });

type DeepReadonly<T> = T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> } : T;
export type Infer<Schema> = DeepReadonly<z.infer<Schema>>;

export type JsonOutput = Infer<typeof DATA_SCHEMA>;
export type StatusData = Infer<typeof status>;
export type ExplanationData = Infer<typeof explanation>;
export type CheckData = Infer<typeof check>;
export type OkToStopData = Infer<typeof okToStop>;
export type MembersData = Infer<typeof members>;
export type InstancesData = Infer<typeof instances>;
export type WarningsData = Infer<typeof warnings>;
export type OperationsData = Infer<typeof operations>;
export type LogsData = Infer<typeof logs>;
export type UpgradePreviewData = Infer<typeof upgradePreview>;
export type PlanData = Infer<typeof plan>;
export type RefusalData = Infer<typeof refusal>;
export type RunData = Infer<typeof run>;
export type RunsData = Infer<typeof runs>;
export type DoctorData = Infer<typeof doctor>;
export type ProblemData = Infer<typeof problem>;
export type HelpData = Infer<typeof help>;
export type IdentityData = Infer<typeof whoami>;
export type VersionData = Infer<typeof version>;
export type IncidentData = Infer<typeof incident>;
export type IncidentsData = Infer<typeof incidents>;
export type TimelineData = Infer<typeof timeline>;
export type WatchData = Infer<typeof watch>;
export type DaemonStateData = Infer<typeof daemonState>;
export type MemberChecksData = Infer<typeof checks>[number];
export type RemediationStepData = Infer<typeof remediation>[number];
export type BackupData = NonNullable<RunData['backups']>[number];
export type ReadErrorData = Infer<typeof readError>;
export type ListingData = Pick<InstancesData, keyof typeof listingFields>;
