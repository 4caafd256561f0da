/** The comparison of running instances with the cluster's records, and the steps that follow from it. */
import { describe, expect, test } from 'vitest';
import { getPackaging } from '../../../../src/domain/observation/packaging.ts';
import { diagnoseWithText } from '../../../support/decisions/diagnosis.ts';
import { buildObservation, NOW, UNREACHABLE } from '../../../support/observation/observation.ts';
import {
  memberAddressAt,
  type MemberSpec,
  type ObservationSpec,
} from '../../../support/observation/observation-spec.ts';
import { explanationMessage, FULL_DEPTH } from '../../../../src/chat/views/explanation.ts';
import { FULL_DISK } from '../../../support/observation/faulty-observation.ts';
import { diagnose } from '../../../../src/advice/triage.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { formatShellCommand } from '../../../../src/text/shell-commands.ts';
import { assessHealth } from '../../../../src/domain/diagnosis/health.ts';
import { guardCopies } from '../../../../src/procedures/shared/evacuation.ts';
import { getDiagnosisContext } from '../../../../src/domain/diagnosis/diagnosis-context.ts';
import { createEndFinder } from '../../../../src/domain/diagnosis/problem-sources.ts';
import { execFileSync } from 'node:child_process';
import { SNAP_LXD } from '../../../../src/domain/observation/packaging.ts';

const MEMBERS = ['m1', 'm2', 'm3'];

interface State {
  /** Process names by member. One that starts with `vm` is a virtual machine. */
  readonly running: Record<string, readonly string[]>;
  /** Null for a member program that does not report the records. */
  readonly recorded: Record<string, readonly string[]> | null;
  readonly moving?: string;
  readonly changing?: string;
  readonly row?: ObservationSpec['row'];
  readonly members?: Record<string, Omit<MemberSpec, 'name'>>;
  readonly interrupted?: readonly string[];
  readonly isPaused?: true;
}

function observe({ running, recorded, moving, changing, row, members = {}, interrupted = [], isPaused }: State) {
  const records = MEMBERS.map((member) => ({
    member,
    names: recorded?.[member] ?? [],
    isMoving: member === moving,
    isChanging: member === changing,
  }));
  const specs = MEMBERS.map((name) => {
    const instances = (running[name] ?? []).map((one, index) => ({
      pid: 100 + index,
      name: one,
      ...(one.startsWith('vm') && { isVm: true }),
    }));
    return {
      name,
      ...members[name],
      facts: { instances: { running: instances }, ...(recorded && { records }), ...members[name]?.facts },
    };
  });
  return {
    ...buildObservation({ members: specs, row }),
    interrupted: interrupted.map((name) => ({ name, run: 'r000001', isPaused })),
  };
}

function diagnoseState(state: State) {
  return diagnoseWithText(observe(state));
}

function summarize(state: State): readonly string[] {
  return diagnoseState(state)
    .findings.filter(({ kind }) => kind.startsWith('instance-'))
    .map(({ severity, kind, says, members }) => [severity, kind, says.of ?? [], members].flat().join(' '));
}

function listSteps(state: State): readonly string[] {
  return diagnoseState(state).remediation.map(
    ({ action, members, isReady }) => `${action} ${members.join()}${isReady ? '' : ' later'}`,
  );
}

const SILENT = { heartbeatMs: NOW - 120_000 };
const TWICE = { running: { m1: ['web'], m3: ['web'] }, recorded: { m1: ['web'] } };

test.each<[string, State, readonly string[]]>([
  ['each instance on its member', { running: { m1: ['a'], m2: ['b'] }, recorded: { m1: ['a', 'off'], m2: ['b'] } }, []],
  [
    'equal names in two projects',
    { running: { m1: ['web'], m2: ['shop_web'] }, recorded: { m1: ['web'], m2: ['shop_web'] } },
    [],
  ],
  ['a live migration', { ...TWICE, moving: 'm3' }, ['warning instance-unverified moving m1 m3']],
  ['a second copy during a launch', { ...TWICE, changing: 'm1' }, ['critical instance-duplicated decided m3']],
  [
    'an instance that is recorded elsewhere, during a launch',
    { running: { m3: ['web'] }, recorded: { m1: ['web'] }, changing: 'm3' },
    ['critical instance-stray elsewhere m3'],
  ],
  [
    'an instance that was created after the records were read',
    { running: { m3: ['web'] }, recorded: {}, changing: 'm3' },
    [],
  ],
  [
    'a moved instance whose record has not followed yet',
    { running: { m3: ['web'] }, recorded: { m1: ['web'] }, moving: 'm1' },
    ['warning instance-unverified moving m3'],
  ],
  [
    'an evacuation in progress',
    { running: { m2: ['a'] }, recorded: { m2: ['a'] }, moving: 'm2', row: { m2: { state: 'evacuated' } } },
    [],
  ],
  [
    'a virtual machine that may be migrating, without records',
    { running: { m1: ['vm'], m3: ['vm'] }, recorded: null },
    ['warning instance-unverified unread m1 m3'],
  ],
  [
    'a host that is not in the cluster',
    { ...TWICE, row: { m3: null }, members: { m3: { facts: { clustered: false } } } },
    [],
  ],
  ['a second copy', TWICE, ['critical instance-duplicated decided m3']],
  [
    'a second copy during work on another member',
    { ...TWICE, moving: 'm2' },
    ['critical instance-duplicated decided m3'],
  ],
  [
    'a second copy on a member that died during a move',
    { ...TWICE, moving: 'm3', row: { m3: SILENT } },
    ['critical instance-duplicated decided m3'],
  ],
  [
    'a second copy on a silent member, without records',
    { ...TWICE, recorded: null, row: { m3: SILENT } },
    ['critical instance-duplicated decided m3'],
  ],
  [
    'two copies of which neither is recorded',
    { ...TWICE, recorded: { m2: ['web'] } },
    ['critical instance-duplicated undecided m1 m3'],
  ],
  [
    'an instance that is recorded elsewhere',
    { running: { m3: ['web'] }, recorded: { m1: ['web'] } },
    ['critical instance-stray elsewhere m3'],
  ],
  [
    'an instance without a record',
    { running: { m3: ['web'] }, recorded: {} },
    ['warning instance-stray unrecorded m3'],
  ],
  [
    'an instance on an evacuated member',
    { running: { m2: ['a'] }, recorded: { m2: ['a'] }, row: { m2: { state: 'evacuated' } } },
    ['warning instance-stray evacuated m2'],
  ],
])('%s', (_, state, expected) => {
  expect(summarize(state)).toEqual(expected);
});

test('one host that is configured twice has no second copies', () => {
  const members = { m3: { facts: { clusterAddress: memberAddressAt(0) } } };
  expect(summarize({ ...TWICE, members })).toEqual([]);
});

test('the second copy is stopped before its member is restored', () => {
  expect(listSteps({ ...TWICE, row: { m3: { state: 'evacuated' } } })).toEqual([
    'stop-instance-copy m3',
    'restore-member m3 later',
  ]);
});

test.for([
  ['a second copy is unmapped first, because an unmount would write to it', TWICE, ['force', 'umount']],
  [
    'the only copy is unmounted, which saves its data',
    { running: { m2: ['web'] }, recorded: { m1: ['web'] } },
    ['umount'],
  ],
] as const)('the volume of %s', ([, state, order]) => {
  const { run } = diagnoseState(state).remediation[0].commands.at(-1);
  const line = formatShellCommand(run, getPackaging({ packaging: 'deb-incus' }));
  // Once for the root volume, and once for the custom volumes.
  expect(line.match(/\b(?:force|umount)\b/g)).toEqual([...order, ...order]);
});

test('the root volume of a second copy is unmapped before the kill, which would write to it', () => {
  const [{ run }] = diagnoseState(TWICE).remediation[0].commands;
  const line = formatShellCommand(run, getPackaging({ packaging: 'deb-incus' }));
  expect(line.match(/cmdline|force|kill/g)).toEqual(['cmdline', 'force', 'kill']);
});

test('a member is not restored while a move may hide a second copy', () => {
  const state = { ...TWICE, moving: 'm1', row: { m3: { state: 'evacuated' } } };
  expect(listSteps(state)).toEqual(['wait m1,m3', 'restore-member m3 later']);
  const diagnosis = diagnoseState(state);
  // The plan is made, and its gate waits for the move.
  expect(guardCopies({ input: { diagnosis }, reached: [] })).toEqual([]);
  expect(guardCopies({ input: { diagnosis, gateWaitedMs: 60_000 }, reached: [] })).toMatchObject([
    { code: 'recover-first' },
  ]);
});

describe('a failed read of the records', () => {
  const FAILED = { facts: { failedParts: [{ part: 'records', reason: 'failed', text: 'HTTP status 000' }] } };
  const assess = (recorded, members) => assessHealth(diagnoseState({ running: {}, recorded, members }));

  test('is not healthy', () => {
    expect(assess(null, { m1: FAILED, m2: FAILED, m3: FAILED })).toBe('warning');
  });

  test('does not matter if another member has read them', () => {
    expect(assess({}, { m1: { facts: { ...FAILED.facts, records: undefined } } })).toBe('ok');
  });
});

test("a member's own records count if another member read them before a move", () => {
  const records = [{ member: 'm3', names: ['web'], isMoving: false }];
  const members = { m3: { facts: { records } } };
  expect(summarize({ running: { m3: ['web'] }, recorded: { m1: ['web'] }, members })).toEqual([]);
});

describe('an instance that runs where it is not recorded', () => {
  const STRAY = { running: { m2: ['vm1'] }, recorded: { m1: ['vm1'] }, interrupted: ['vm1'], isPaused: true };
  const listCommands = (state: State) =>
    diagnoseState(state).remediation[0].commands.map(({ member, run }) => `${run.of} ${member}`);

  test('gets its link before it is killed, so that no later start lacks it', () => {
    expect(summarize(STRAY)).toEqual(['critical instance-stray elsewhere m2']);
    expect(listCommands(STRAY)).toEqual(['link-instance m1', 'kill-instance m2', 'release-volumes m2']);
  });

  test('gets no command for a recorded member that is unreachable', () => {
    const { remediation } = diagnoseState({ ...STRAY, members: { m1: { reach: UNREACHABLE } } });
    expect(remediation[0].commands.map(({ member }) => member)).toEqual(['m2', 'm2']);
  });

  test('is explained first, with its own step and its name above the kill', () => {
    const diagnosis = diagnose(observe({ ...STRAY, members: { m2: FULL_DISK } }), RELEASES);
    const lines = explanationMessage('prod', diagnosis, FULL_DEPTH).blocks.map(
      (block) => `${block.kind} ${block.text ?? block.parts?.map((part) => part.text).join('')}`,
    );
    const kill = lines.findIndex((line) => line.includes('kill -9'));
    expect(lines.slice(0, kill).filter((line) => line.startsWith('heading'))).toEqual([
      expect.stringContaining('vm1 runs on m2, but the cluster records it on m1'),
    ]);
    expect(lines[kill - 1]).toContain('vm1 on m2');
  });
});

test('no command chooses between copies of which neither is recorded', () => {
  const [step] = diagnoseState({ ...TWICE, recorded: { m2: ['web'] } }).remediation;
  expect(step).toMatchObject({ action: 'stop-instance-copy', isManual: true, commands: [] });
  expect(step.choices.map(({ text }) => /kill (web on m\d)/.exec(text)[1])).toEqual(['web on m1', 'web on m3']);
});

test("an instance's name cannot add to the command that kills it", () => {
  const line = formatShellCommand({ of: 'kill-instance', name: "a';echo injected;'", pid: 7, isVm: false }, SNAP_LXD);
  const printArguments = `sudo() { printf '%s\\n' "$4"; return 1; }; ${line}; true`;
  expect(execFileSync('/bin/sh', ['-c', printArguments], { encoding: 'utf8', env: { PATH: '/nonexistent' } })).toBe(
    '/proc/7/cmdline\n',
  );
});

describe('an instance that a run has stopped', () => {
  const STOPPED = { running: {}, recorded: { m2: ['shop_web'] }, interrupted: ['shop_web'] };

  test('is started in its project', () => {
    const [{ commands }] = diagnoseState(STOPPED).remediation;
    expect(commands.map(({ member, run }) => `${member}: ${formatShellCommand(run, SNAP_LXD)}`)).toEqual([
      'm2: sudo /snap/bin/lxc start web --project shop',
    ]);
  });

  test('is reported while the run is paused, and is not started on an evacuated member', () => {
    expect(listSteps({ ...STOPPED, isPaused: true })).toEqual(['start-instance m2']);
    expect(listSteps({ ...STOPPED, isPaused: true, moving: 'm1' })).toEqual(['follow-run m2']);
    const evacuated = { ...STOPPED, isPaused: true, row: { m2: { state: 'evacuated' } } };
    expect(summarize(evacuated)).toEqual(['warning instance-left-stopped m2']);
    expect(diagnoseState(evacuated).remediation[0]).toMatchObject({ action: 'follow-run', commands: [] });
  });

  test.each<[string, Partial<State>]>([
    ['was deleted', { recorded: {} }],
    ['is started by the restore of its member', { row: { m2: { state: 'evacuated' } } }],
    ['may run on an unreachable member', { members: { m3: { reach: UNREACHABLE } } }],
  ])('is not reported if it %s', (_, change) => {
    expect(summarize({ ...STOPPED, ...change })).toEqual([]);
  });
});

test('counts all of 10,000 second copies, and lists commands for the first', () => {
  const names = Array.from({ length: 10_000 }, (_, index) => `c${index}`);
  const { findings, remediation } = diagnoseState({ running: { m1: names, m3: names }, recorded: { m1: names } });
  expect(findings[0].title).toBe('Multiple instances run on more than one member: 10000 instances, on m1 and m3');
  expect(remediation[0].commands).toHaveLength(50 + 1);
  expect(remediation[0].byHand[0].text).toMatch(/^Kill c0, c1, .*, c48 and c49 on m3,/);
});

test.each<[string, Partial<State>, string | null]>([
  ['runs where it is recorded', {}, 'cleared'],
  ['is recorded elsewhere', { recorded: { m1: ['c3'] } }, null],
  ['is on a member that is still evacuated', { row: { m3: { state: 'evacuated' } } }, null],
])('whether a stray instance that %s has ended, while an operation is listed', (_, state, end) => {
  const observation = observe({ running: { m3: ['c3'] }, recorded: { m3: ['c3'] }, moving: 'm3', ...state });
  const findEnd = createEndFinder(getDiagnosisContext(observation, RELEASES), diagnose(observation, RELEASES));
  expect(findEnd({ kind: 'instance-stray', member: 'm3', subject: 'c3' })).toBe(end);
});
