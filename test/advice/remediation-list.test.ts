/** The order of the remediation list where several faults meet, and the commands of its steps. */
import { failedStart, journal } from '../support/observation/member-logs.ts';
import { advanceBy, withLastingProblems } from '../support/decisions/problem-record.ts';
import { draftAbortChanges } from '../../src/advice/shared/step-drafts.ts';
import { buildStatusContext } from '../support/decisions/by-hand.ts';
import { findPerformingCommand } from '../../src/domain/remediation/remediation-step.ts';
import { diagnoseWithText } from '../support/decisions/diagnosis.ts';
import { describe, expect, test } from 'vitest';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { formatNextCommand } from '../../src/domain/remediation/next-command.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { formatShellCommand } from '../../src/text/shell-commands.ts';
import {
  BUSY_SNAPD,
  combineFaults,
  DAMAGED_DATABASE,
  FULL_DISK,
  LEFTOVER_PATCH,
  OTHER_CERTIFICATE,
  SILENT_DATABASE,
} from '../support/observation/faulty-observation.ts';
import type { MemberSpec, ObservationSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, logLine, NOW, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll, downgradedOne, getPlannedRefusalCodes, planAndFormat } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

type Faults = Readonly<Record<string, Omit<MemberSpec, 'name'>>>;

const STOPPED = { daemon: 'stopped' } as const;

function observe(faults: Faults, spec: Partial<ObservationSpec> = {}): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({}, faults), ...spec });
}

/** One line per step, such as `start-daemon m2 (needs free-disk)`. */
function listSteps(observation: ClusterObservation): readonly string[] {
  return diagnose(observation, RELEASES).remediation.map(({ action, members, needs }) => {
    const unmet = needs.filter(({ isMet }) => !isMet).map(({ need }) => need);
    return `${action} ${members.join()}${unmet.length === 0 ? '' : ` (needs ${unmet.join()})`}`;
  });
}

function listFirstCommands(observation: ClusterObservation): readonly string[] {
  const commands = diagnose(observation, RELEASES).remediation[0]?.commands ?? [];
  return commands.map(({ member, run }) => `${member}$ ${formatShellCommand(run, SNAP_LXD)}`);
}

test('a healthy cluster has no steps', () => {
  expect(listSteps(observe({}))).toEqual([]);
});

describe('a step follows the steps that establish its needs', () => {
  const silentAndFull = observe({
    m1: SILENT_DATABASE,
    m2: combineFaults(SILENT_DATABASE, FULL_DISK),
    m3: SILENT_DATABASE,
  });

  test.each<[string, ClusterObservation, readonly string[]]>([
    [
      'a reload needs free disk',
      withLastingProblems(silentAndFull),
      ['free-disk-space m2', 'reload-daemon m1,m2,m3 (needs free-disk)'],
    ],
    [
      'a start needs free disk',
      observe({ m2: combineFaults(STOPPED, FULL_DISK) }),
      ['free-disk-space m2', 'start-daemon m2 (needs free-disk)'],
    ],
    [
      'a start would apply a leftover patch',
      observe({ m2: combineFaults(STOPPED, LEFTOVER_PATCH) }),
      ['remove-leftover m2', 'start-daemon m2 (needs no-leftovers)'],
    ],
    [
      'a restore needs the daemon',
      observe({ m2: STOPPED }, { row: { m2: { state: 'evacuated' } } }),
      ['start-daemon m2', 'restore-member m2 (needs daemon)'],
    ],
    [
      'a recovery needs its guards to pass',
      downgradedAll({ m2: FULL_DISK }),
      ['free-disk-space m2', 'recover m1,m2,m3 (needs recovery-checks)'],
    ],
  ])('%s', (_name, observation, expected) => {
    expect(listSteps(observation)).toEqual(expected);
  });

  test('a refusal starts with the finding behind the first step, and says nothing about a patch', () => {
    expect(getPlannedRefusalCodes(planAndFormat(silentAndFull))).toEqual(['disk-low', 'probe-incomplete']);
  });

  test('no finding and no refusal starts with the reload while a disk is full', () => {
    const planned = planAndFormat(silentAndFull);
    const texts = [
      ...diagnoseWithText(silentAndFull).findings.map(({ next }) => next),
      planned.kind === 'refusal' ? planned.refusal.next : '',
    ];
    for (const text of texts) expect(text).toMatch(/^Free up disk space/);
  });
});

test('a fault on another member does not hold a step back', () => {
  expect(listSteps(observe({ m2: STOPPED, m3: FULL_DISK }))).toEqual(['free-disk-space m3', 'start-daemon m2']);
});

test('two findings that call for the same start share one step', () => {
  const [step, ...rest] = diagnose(observe({ m2: STOPPED, m3: STOPPED }, { source: 'disk' }), RELEASES).remediation;
  expect(step).toMatchObject({
    action: 'start-daemon',
    members: ['m2', 'm3'],
    findings: [{ kind: 'quorum-lost' }, { kind: 'daemon-down' }],
  });
  expect(rest).toEqual([]);
});

test('a failed unit is reset before it is started', () => {
  expect(listFirstCommands(observe({ m2: { daemon: 'failed' } }))).toEqual([
    expect.stringMatching(/^m2\$ sudo systemctl reset-failed .* && sudo systemctl start /),
  ]);
});

test('no refresh is planned or advised on a member whose snap change the plan would not end', () => {
  const observation = downgradedOne({ m3: BUSY_SNAPD });
  expect(getPlannedRefusalCodes(planAndFormat(observation, { strategy: 'align-revision' }))).toContain(
    'refresh-in-progress',
  );
  expect(listSteps(observation)).toEqual(['abort-snap-change m3', 'change-version m3 (needs idle-snapd)']);
  expect(listFirstCommands(observation)).toEqual([
    'm3$ sudo snap abort 88',
    'm3$ sudo systemctl stop snap.lxd.activate.service',
  ]);
});

test('a snapd that does not answer is restarted instead of awaited', () => {
  const observation = downgradedOne({ m3: { facts: { changes: null } } });
  expect(listSteps(observation)[0]).toBe('restart-snapd m3');
  expect(listFirstCommands(observation)).toEqual(['m3$ sudo systemctl restart snapd']);
});

test('a snap start that waits for the daemon is ended by a kill, because its failure would shut the instances down', () => {
  const changes = [
    { id: '7', status: 'Doing', summary: 'Running service command', spawn: null, begun: NOW - 7_200_000 },
  ];
  const { remediation } = diagnose(observe({ m2: { daemon: 'waiting', facts: { changes } } }), RELEASES);
  const draft = draftAbortChanges(buildStatusContext(observe({ m2: { daemon: 'waiting', facts: { changes } } })), [
    'm2',
  ]);
  expect(draft.commands).toEqual([{ member: 'm2', run: { of: 'kill' } }]);
  expect(JSON.stringify(remediation.map(({ commands }) => commands))).not.toMatch(/abort-change|stop-activation/);
});

test.each([
  [2, 'wait-for-snapd m3'],
  [300, 'abort-snap-change m3'],
])('a refresh that began %i s ago on a member that is down gets the step %s', (seconds, step) => {
  const begun = downgradedOne().endedAt - seconds * 1000;
  const changes = [{ id: '7', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null, begun }];
  expect(listSteps(downgradedOne({ m3: { facts: { changes } } }))[0]).toBe(step);
});

describe('a damaged database copy', () => {
  test.each(['m1', 'm2'])(
    'on %s is backed up and discarded between a stop and a start while a majority is online',
    (name) => {
      const [{ commands }] = diagnose(observe({ [name]: DAMAGED_DATABASE }), RELEASES).remediation;
      const own = commands.filter(({ member }) => member === name).flatMap(({ run }) => run.commands ?? [run]);
      expect(own.map(({ of }) => of)).toEqual(['stop', 'back-up-database', 'discard-database', 'start', 'await-ready']);
    },
  );

  test('is left alone until the majority is back', () => {
    const steps = listSteps(observe({ m2: DAMAGED_DATABASE, m3: STOPPED }, { source: 'disk' }));
    expect(steps[0]).toBe('start-daemon m3');
    expect(steps.join()).not.toContain('reset-database-copy');
  });
});

test('a release that fails on all members is changed before the failed units are started', () => {
  const [line] = DAMAGED_DATABASE.facts?.log ?? [];
  const said = 'failed to open cluster database: driver: bad connection';
  const log = [{ ...line, pattern: 'daemon_start_failed', severity: 'fatal', text: `Error: ${said}`, said }];
  const changes = [
    { id: '7', status: 'Done', summary: 'Refresh "lxd" snap', spawn: null, begun: NOW - 60_000, ended: NOW - 50_000 },
  ];
  const broken = { daemon: 'failed', kept: ['5.0.1'], facts: { log, changes } } as const;
  expect(listSteps(observe({ m1: broken, m2: broken, m3: broken }))).toEqual([
    'change-version m1,m2,m3',
    'start-daemon m1,m2,m3 (needs startable)',
  ]);
});

test('a missed certificate renewal is copied from an online member, and the waiting daemon is replaced', () => {
  const current = { facts: { clusterCertificate: 'a'.repeat(64) } };
  expect(listFirstCommands(observe({ m1: current, m2: OTHER_CERTIFICATE, m3: current }))).toEqual([
    expect.stringMatching(/^null\$ ssh \S+ sudo tar .* cluster.crt cluster.key \| ssh \S+ sudo tar /),
    expect.stringMatching(/^m2\$ sudo kill -9 /),
  ]);
});

test.each<[string, Faults, readonly (string | null)[]]>([
  ['recover for the first step', { m2: STOPPED }, ['recover prod']],
  ['restart for a later step', { m2: STOPPED, m3: FULL_DISK }, [null, 'restart prod m2']],
  ['nothing for a step that is not ready', { m2: combineFaults(STOPPED, FULL_DISK) }, [null, null]],
])('Lockstep offers %s', (_name, faults, expected) => {
  const { remediation } = diagnose(observe(faults), RELEASES);
  expect(remediation.map(findPerformingCommand).map((command) => command && formatNextCommand(command))).toEqual(
    expected,
  );
});

test('output from a member cannot add to a shell command', () => {
  expect(formatShellCommand({ of: 'switch-channel', channel: "a'; reboot #" }, SNAP_LXD)).toBe(
    String.raw`sudo snap switch lxd --channel='a'\''; reboot #'`,
  );
});

test.for([
  ['database is locked', 'start-daemon'],
  ['no such table: nodes', 'fix-startup-failure'],
])('after a patch has failed with "%s", the first step is %s', ([error, action]) => {
  const log = journal(...failedStart(30, `Failed applying patch "db_json_columns": ${error}`));
  const members = threeMemberSpecs({}, { m1: { daemon: 'failed', facts: { log } } });
  expect(diagnoseWithText(buildObservation({ members })).remediation[0].action).toBe(action);
});

describe('a member that version skew has left failed is started once the counts are right', () => {
  const log = [logLine('behind_fatal', 'fatal', "this node's version is behind, please upgrade")];
  const failed = { m3: { daemon: 'failed', facts: { log } } } as const;
  const start = { action: 'start-daemon', members: ['m3'], isReady: true };

  test('although the end of the skew cannot be verified before', () => {
    const members = threeMemberSpecs({}, failed);
    const { record } = advanceBy(buildObservation({ members, rows: 333 }));
    const corrected = { ...buildObservation({ members }), startedAt: NOW + 1, endedAt: NOW + 2 };
    expect(advanceBy(corrected, record).diagnosis.remediation[0]).toMatchObject(start);
  });

  test('although another member is short of space', () => {
    const disk = { freeBytes: 2 ** 30, totalBytes: 2 ** 36 };
    const members = threeMemberSpecs({}, { ...failed, m1: { facts: { disk } } });
    const { findings, remediation } = diagnoseWithText(buildObservation({ members }));
    expect(findings.map(({ kind }) => kind)).toContain('space-low');
    expect(remediation[0]).toMatchObject(start);
  });
});

test('version skew is diagnosed, and its repair refused, while snapd answers on no member', () => {
  const { members, ...rest } = downgradedAll();
  const observation = { ...rest, members: members.map((one) => ({ ...one, facts: { ...one.facts, snap: null } })) };
  expect(diagnoseWithText(observation).findings[0].kind).toBe('stale-counter');
  expect(getPlannedRefusalCodes(planAndFormat(observation))).toEqual(['probe-incomplete']);
});
