/**
 * The access modes `restricted` and `read-only` on real daemons, with real sshd, sudo and logger. Members allow only the
 * step groups that a strategy needs, and every result is verified on the members.
 *
 * @covers commands/recover.ts src/cli/member-setup src/lxd/*refresh* src/lxd/*sql* src/lxd/member/core
 * @covers src/procedures/recover
 */
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { StepGroup } from '../../../src/domain/plan/step-groups.ts';
import type { Strategy } from '../../../src/domain/common/strategy-names.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { DATABASE, REVISIONS, type Revision } from '../../tools/lab/machines.ts';
import type { ScenarioName } from '../../tools/lab/scenarios.ts';
import { allDaemonsReady, readHealingThreshold, readNodeRows, setHealing } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectClusterRecovered, expectHealthyStatus } from '../../support/lab/assertions.ts';
import {
  cleanUpTest,
  listLockstepFiles,
  newDirectory,
  readImpact,
  readMemberPids,
  readWorkloadPids,
  writeConfig,
} from '../../support/lab/cluster.ts';
import {
  type ConsoleOptions,
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  listData,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { MEMBERS } from '../../support/lab/expected.ts';
import { readMemberLog, startSyslog } from '../../support/lab/syslog.ts';

type Client = 'node-ssh' | 'openssh';

const ALL = ['m1', 'm2', 'm3'];
const POLICY_FILE = '/etc/lockstep/member.conf';
const APPROVE = ['/as bob', 'approve', 'status lab'];

let lab: Lab;
let config: string;
let data: string;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

async function begin(scenario: ScenarioName, client: Client, groups: readonly StepGroup[]): Promise<void> {
  data = newDirectory();
  await lab.scenario(scenario);
  const members = MEMBERS[scenario].filter(({ reachable }) => reachable).map(({ name }) => name);
  config = await withClient(await setUpAccess(lab, 'restricted', { groups, members }), client);
  await Promise.all(members.map((member) => startSyslog(lab, member)));
}

/** Copies a configuration and sets its SSH client. OpenSSH gets an empty configuration instead of this machine's. */
async function withClient(path: string, client: Client): Promise<string> {
  if (client === 'node-ssh') return path;
  const settings = `    ssh:\n      client: openssh\n      config: ${JSON.stringify(await writeConfig(''))}\n`;
  return writeConfig((await readFile(path, 'utf8')).replace('    ssh:\n', settings));
}

function asUser(as: string, ...commands: readonly string[]): ConsoleOptions {
  return { config, data, as, commands };
}

function onEachMember(command: string): Promise<readonly string[]> {
  return Promise.all(ALL.map((member) => lab.must(member, command)));
}

function listRefusalCodes(end: ConsoleResult): readonly string[] {
  return requireLastData(end, 'refusal').reasons.map(({ code }) => code);
}

async function expectSucceeded(end: ConsoleResult, strategy: Strategy, revision: Revision): Promise<void> {
  const report = `${formatConsoleResult(end)}\n${getRunCardJson(end)}`;
  expect(requireLastData(end, 'run'), report).toMatchObject({ strategy, state: 'succeeded' });
  expect(end.code).toBe(0);
  expectHealthyStatus(end, REVISIONS[revision].extensions);
  await expectClusterRecovered(lab, REVISIONS[revision].extensions);
  expect(await onEachMember('readlink /snap/lxd/current')).toEqual(ALL.map(() => revision));
}

/** Asserts that each member logged exactly its approved changes, each with the run ID and the approver. */
async function expectChangesLogged(end: ConsoleResult, members = ALL, approver = 'console:bob'): Promise<void> {
  const { run, steps } = requireLastData(end, 'plan');
  for (const member of members) {
    const log = await readMemberLog(lab, member);
    const changes = steps.filter((step) => step.member === member && step.effect !== 'read');
    const logged = log
      .filter((line) => line.includes(`:${run} `))
      .map((line) => line.replace(/ lock=[^ :]+:/, ' lock=:'));
    expect(logged, member).toEqual(
      changes.map(({ text }) => `${text.replace('lockstep-member ', '')} lock=:${run} approver=${approver}`),
    );
    expect(log.filter((line) => line.startsWith('denied: '))).toEqual([]);
  }
}

/** While all members change their version, the last old daemons have no leader, so the snap's stop script kills them. */
async function readImpactOnInstances(): Promise<readonly string[]> {
  return (await readImpact(lab)).filter((event) => !event.includes('daemon-killed'));
}

interface StrategyCase {
  readonly scenario: ScenarioName;
  readonly request: string;
  readonly client: Client;
  readonly groups: readonly StepGroup[];
  readonly revision: Revision;
}

/** The other two strategies need more than one request, and have their own tests below. */
const CASES: Readonly<Record<Exclude<Strategy, 'rollback' | 'unblock-dead-row'>, StrategyCase>> = {
  'sql-live': {
    scenario: 'stale-while-serving',
    request: 'recover lab',
    client: 'openssh',
    groups: ['database'],
    revision: '501',
  },
  'patch-in-place': {
    scenario: 'downgraded-all',
    request: 'recover lab',
    client: 'node-ssh',
    groups: ['database'],
    revision: '501',
  },
  'stop-patch-start': {
    scenario: 'downgraded-all',
    request: 'recover lab --strategy stop-patch-start --instances keep',
    client: 'openssh',
    groups: ['service', 'database'],
    revision: '501',
  },
  'align-revision': {
    scenario: 'downgraded-one',
    request: 'recover lab',
    client: 'node-ssh',
    groups: ['snap'],
    revision: '502',
  },
  'planned-downgrade': {
    scenario: 'upgraded',
    request: 'recover lab --strategy planned-downgrade --to 5.0.1',
    client: 'node-ssh',
    groups: ['database', 'snap'],
    revision: '501',
  },
  upgrade: {
    scenario: 'newer-in-channel',
    request: 'upgrade lab',
    client: 'openssh',
    groups: ['snap'],
    revision: '502',
  },
};

describe('strategies in restricted mode', () => {
  test.each(Object.keys(CASES) as (keyof typeof CASES)[])('%s succeeds and logs every change', async (strategy) => {
    const { scenario, request, client, groups, revision } = CASES[strategy];
    await begin(scenario, client, groups);
    const heals = strategy === 'sql-live';
    if (heals) await setHealing(lab, 'm1', 300);
    const pids = await readWorkloadPids(lab);
    const end = await runConsole(asUser('alice', request, ...APPROVE));
    await expectSucceeded(end, strategy, revision);
    expect(await readWorkloadPids(lab)).toEqual(pids);
    expect(await (strategy === 'upgrade' ? readImpactOnInstances() : readImpact(lab))).toEqual([]);
    expect(await readHealingThreshold(lab, 'm1')).toBe(heals ? '300' : '');
    expect(
      await onEachMember('snap get system store.access 2>/dev/null; ls -A /var/lib/lockstep 2>/dev/null; true'),
    ).toEqual(['', '', '']);
    await expectChangesLogged(end);
  });

  test('rollback upgrades the members again after a patch, and logs every change', async () => {
    await begin('downgraded-all', 'node-ssh', ['database', 'snap']);
    const pids = await readWorkloadPids(lab);
    const patched = await runConsole(asUser('alice', 'recover lab', ...APPROVE));
    await expectSucceeded(patched, 'patch-in-place', '501');
    const request = `recover lab --strategy rollback --of ${requireLastData(patched, 'run').run}`;
    const end = await runConsole(asUser('alice', request, ...APPROVE));
    await expectSucceeded(end, 'rollback', '502');
    expect(await readWorkloadPids(lab)).toEqual(pids);
    expect(await readImpactOnInstances()).toEqual([]);
    await expectChangesLogged(end);
  });

  test('unblock-dead-row survives a SIGKILL, and logs the break-glass approver', async () => {
    const survivors = ['m1', 'm2'];
    await begin('dead-row', 'openssh', ['database']);
    const pids = await readMemberPids(lab, survivors);
    const request = 'recover lab --strategy unblock-dead-row';
    const approval = asUser('alice', request, '/as carol', 'approve --break-glass "m3 is dead"');
    const killed = await (await holdConsole(approval, { failpoint: 'after-exec', step: 'write-patch' })).kill();
    const end = await runConsole(asUser('alice'));
    expect(requireLastData(end, 'run'), formatConsoleResult(end)).toMatchObject({
      strategy: 'unblock-dead-row',
      state: 'succeeded',
    });
    expect(await readNodeRows(lab, 'm1')).toEqual(ALL.map((name) => ({ name, schema: 60, extensions: 313 })));
    expect(await allDaemonsReady(lab, survivors)).toBe(true);
    expect(await readMemberPids(lab, survivors)).toEqual(pids);
    expect(await readImpact(lab)).toEqual([]);
    await expectChangesLogged(killed, survivors, 'break-glass:console:carol');
  });
});

describe('a member that does not allow the run', () => {
  test('is named before approval with the command that allows the group, and that group is enough', async () => {
    await begin('downgraded-all', 'openssh', ['database']);
    await setUpAccess(lab, 'restricted', { groups: ['snap'], members: ['m2'] });
    const refused = await runConsole(asUser('alice', 'recover lab', 'runs'));
    expect(listRefusalCodes(refused)).toEqual(['group-not-allowed']);
    expect(requireLastData(refused, 'runs').runs).toEqual([]);
    expect(await listLockstepFiles(lab)).toEqual([]);

    const { reasons, next } = requireLastData(refused, 'refusal');
    expect(reasons[0].text).toMatch(/^m2 does not allow/);
    expect(next).toContain('lockstep init --name lab --add-groups database');
    await setUpAccess(lab, 'restricted', { groups: ['database', 'snap'], members: ['m2'] });
    await expectSucceeded(await runConsole(asUser('alice', 'recover lab', ...APPROVE)), 'patch-in-place', '501');
  });

  test.each([
    {
      fault: 'the group is removed',
      client: 'node-ssh',
      command: `sed -i 's/^allow database$/allow snap/' ${POLICY_FILE}`,
      advice: '--add-groups database',
    },
    {
      fault: 'the program is outdated',
      client: 'openssh',
      command: `sed -i 's/^CODE_HASH=.*/CODE_HASH=${'0'.repeat(64)}/' /usr/local/bin/lockstep-member`,
      advice: 'lockstep update-program',
    },
  ] as const)('changes nothing if $fault after approval, and continues once it is fixed', async (testCase) => {
    await begin('downgraded-all', testCase.client, ['database']);
    const point = { failpoint: 'after-intent', step: 'write-patch' } as const;
    const held = await holdConsole(asUser('alice', 'recover lab', '/as bob', 'approve'), point);
    await onEachMember(testCase.command);
    const paused = await held.release();
    const { run, state } = requireLastData(paused, 'run');
    expect(state, formatConsoleResult(paused)).toBe('paused');
    expect(getRunCardJson(paused)).toContain(testCase.advice);
    expect((await listLockstepFiles(lab)).filter((path) => path.includes(DATABASE))).toEqual([]);
    for (const member of ALL) {
      expect((await readMemberLog(lab, member)).filter((line) => line.startsWith('write-patch '))).toEqual([]);
    }
    const unchanged = await runConsole(asUser('alice', 'status lab'));
    expect(requireLastData(unchanged, 'status').members).toEqual(MEMBERS['downgraded-all']);

    await setUpAccess(lab, 'restricted', { groups: ['database'] });
    await expectSucceeded(
      await runConsole(asUser('alice', `resume ${run} retry`, 'status lab')),
      'patch-in-place',
      '501',
    );
  });
});

describe('read-only mode', () => {
  /** Leaves out what changes between two probes of a crash loop: times, log text, heartbeats and whose dump is newest. */
  async function diagnose(path: string): Promise<unknown> {
    const commands = ['status lab', 'explain lab'];
    const end = await runConsole({ config: path, data: newDirectory(), as: 'alice', commands });
    const findings = requireLastData(end, 'explanation').findings.filter(({ kind }) => kind !== 'heartbeat-stale');
    return {
      members: requireLastData(end, 'status').members,
      findings: findings.map(({ next: _next, evidence, ...finding }) => ({
        ...finding,
        evidence: evidence.map(({ member, source, text }) =>
          source === 'log'
            ? { member, source, isBehind: text.includes('version is behind') }
            : { source, text: text.replace(/(?<=on-disk dump) on m\d/, '') },
        ),
      })),
    };
  }

  test('diagnoses a full outage like shell mode with both clients, and refuses to recover', async () => {
    await lab.scenario('downgraded-all');
    const readOnly = await setUpAccess(lab, 'read-only');
    await Promise.all(ALL.map((member) => startSyslog(lab, member)));
    const expected = await diagnose(lab.configPath);
    expect(expected).toMatchObject({
      members: MEMBERS['downgraded-all'],
      findings: [{ kind: 'stale-counter', severity: 'critical', members: ALL }],
    });
    expect(await diagnose(readOnly)).toEqual(expected);
    expect(await diagnose(await withClient(readOnly, 'openssh'))).toEqual(expected);

    const commands = ['recover lab', 'upgrade lab', 'runs'];
    const end = await runConsole({ config: readOnly, data: newDirectory(), as: 'alice', commands });
    expect(listData(end, 'refusal').map(({ reasons }) => reasons[0]?.code)).toEqual(['read-only', 'read-only']);
    expect(requireLastData(end, 'runs').runs).toEqual([]);
    expect(await listLockstepFiles(lab)).toEqual([]);
    expect(await Promise.all(ALL.map((member) => readMemberLog(lab, member)))).toEqual([[], [], []]);
  });
});

/** Commands, unknown steps and malformed arguments are covered by access.qualification.test.ts. */
describe.each(['read-only', 'restricted'] as const)('with the OpenSSH client, a %s key', (mode) => {
  let host: string;

  beforeAll(async () => {
    await lab.reset();
    await setUpAccess(lab, mode, { members: ['m1'] });
    host = lab.members[0]?.host ?? '';
  });

  function connect(program: string, user: string, args: readonly string[], input = '') {
    const options = ['BatchMode=yes', 'IdentitiesOnly=yes', `UserKnownHostsFile=${lab.knownHosts}`, `User=${user}`];
    const argv = ['-F', 'none', '-i', lab.key, ...options.flatMap((option) => ['-o', option]), ...args];
    return spawnSync(program, argv, { input, encoding: 'utf8', timeout: 120_000 });
  }

  // Each test first succeeds as the administrator, which shows that sshd itself permits the request.
  test('gets no shell and no terminal', () => {
    expect(connect('ssh', 'ops', ['-T', host, 'sh'], 'id\n').stdout).toContain('uid=');
    expect(connect('ssh', 'lockstep-member', ['-T', host], 'id\n')).toMatchObject({ status: 64, stdout: '' });
    expect(connect('ssh', 'ops', ['-tt', host, 'tty']).stdout).toContain('/dev/pts/');
    const login = connect('ssh', 'lockstep-member', ['-tt', host], 'id\n');
    expect(login).toMatchObject({ status: 255, stdout: '' });
    expect(login.stderr).toContain('PTY allocation request failed');
  });

  test('cannot use sftp', () => {
    const list = (user: string) => connect('sftp', user, ['-b', '-', host], 'ls /etc/hostname\n');
    expect(list('ops').status).toBe(0);
    expect(list('lockstep-member')).toMatchObject({ status: 255, stdout: '' });
    // sshd discards a subsystem's error output, so only the exit code shows that the program refused it.
    expect(connect('ssh', 'lockstep-member', ['-s', host, 'sftp'])).toMatchObject({ status: 64, stdout: '' });
  });

  test('cannot forward a port in either direction', () => {
    const local = ['-W', `${host}:22`, host];
    expect(connect('ssh', 'ops', local).stdout).toContain('SSH-2.0');
    const refused = connect('ssh', 'lockstep-member', local);
    expect(refused).toMatchObject({ status: 255, stdout: '' });
    expect(refused.stderr).toContain('administratively prohibited');

    const remote = ['-o', 'ExitOnForwardFailure=yes', '-R', `2222:${host}:22`, host];
    expect(connect('ssh', 'ops', [...remote, 'true']).status).toBe(0);
    const listening = connect('ssh', 'lockstep-member', [
      ...remote.with(3, `2223:${host}:22`),
      'lockstep-member version',
    ]);
    expect(listening.status).toBe(255);
    expect(listening.stderr).toContain('remote port forwarding failed');
  });
});
