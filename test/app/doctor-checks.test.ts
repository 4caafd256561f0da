/** The checks that `doctor` reports for a member: which ones passed, which one failed and how to fix it. */
import { describe, expect, test } from 'vitest';
import { runDoctorChecks } from '../../src/app/status/doctor-checks.ts';
import { doctorData } from '../../src/chat/views/doctor.ts';
import { err, ok } from '../../src/domain/common/result.ts';
import type { ClusterObservation, Reachability } from '../../src/domain/observation/observation.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { withProgram } from '../support/observation/program.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';

async function check(observation: ClusterObservation, cluster = aCluster()) {
  const prober = { probe: () => Promise.resolve(observation) };
  const deps = { localChecks: () => Promise.resolve([]), prober, releases: RELEASES };
  return doctorData(await runDoctorChecks(deps, [cluster], () => undefined)).checks;
}

test('names what is still being checked', async () => {
  const lines: string[] = [];
  const observation = buildObservation({ members: threeMemberSpecs({}) });
  const prober = { probe: () => new Promise((resolve) => setImmediate(resolve, observation)) };
  const deps = { localChecks: () => Promise.resolve([]), prober, releases: RELEASES };
  await runDoctorChecks(deps, [aCluster()], (line) => lines.push(line));
  expect(lines).toEqual(["Checking Lockstep's host and prod", 'Checking prod']);
});

async function listProblems(observation: ClusterObservation, cluster = aCluster()) {
  return (await check(observation, cluster)).filter(({ state }) => state !== 'ok');
}

function withM2(reach: Reachability): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({}, { m2: { reach } }) });
}

const HEALTHY = buildObservation({ members: threeMemberSpecs({}) });
const SETUP_ON_M2 = 'lockstep member-setup prod | ssh ADMIN@10.0.0.2 sudo sh';

async function listM2Checks(reach: Reachability): Promise<readonly string[]> {
  const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { reach } }) });
  const checks = await check(observation);
  return checks.filter(({ target }) => target.endsWith('/m2')).map(({ id, state }) => `${id} ${state}`);
}

test('names a curl that cannot connect to a working daemon', async () => {
  const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { facts: { isCurlBlocked: true } } }) });
  expect(await listProblems(observation)).toMatchObject([
    { target: 'prod/m2', id: 'commands', state: 'fail', next: expect.stringContaining('AppArmor') },
  ]);
});

test('fails for a host that unattended-upgrades may reboot, and warns if that is unknown', async () => {
  const observation = buildObservation({ members: threeMemberSpecs({ facts: { aptStamp: 'stamp' } }) });
  const readings = { m1: ok(true), m2: ok(null), m3: err('E: Syntax error') };
  const deps = {
    localChecks: async () => [],
    prober: { probe: async () => observation },
    maintenance: { readAutomaticReboot: async (_cluster, { name }) => readings[name] },
    releases: RELEASES,
  };
  const checks = await runDoctorChecks(deps, [aCluster()], () => undefined);
  expect(checks.filter(({ id }) => id === 'automatic-reboot')).toMatchObject([
    { target: 'prod/m1', state: 'fail', next: expect.stringContaining('Automatic-Reboot') },
    { target: 'prod/m3', state: 'warn', detail: 'E: Syntax error' },
  ]);
});

describe('a member that cannot be probed', () => {
  test.each([
    [{ kind: 'unreachable', text: '' }, ['reachable fail']],
    [{ kind: 'host-key-refused', reason: 'unknown', text: '' }, ['host-key fail']],
    [{ kind: 'auth-failed', text: '' }, ['login fail']],
    [{ kind: 'program-missing', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'program fail']],
    [{ kind: 'program-refused', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'access fail']],
    [{ kind: 'sudo-refused', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'sudo fail']],
    [{ kind: 'garbled', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'answer fail']],
    [{ kind: 'timed-out', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'answer fail']],
    [{ kind: 'slow', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'answer fail']],
    [{ kind: 'lost', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'answer fail']],
  ] as const)('lists the checks up to the first failure for %o', async (reach, expected) => {
    expect(await listM2Checks(reach)).toEqual(expected);
  });

  test.each([
    ['auth-failed', 'the jump host bastion:22 rejected the key /keys/lockstep for user ubuntu.'],
    ['auth-failed', 'm2 (10.0.0.2:2231) accepted the key but requires a second factor (password).'],
    ['unreachable', 'the SSH handshake with m2 failed (no matching key exchange algorithm)'],
  ] as const)('shows the error of %s and an ssh command with the same settings: %s', async (kind, text) => {
    const base = aCluster();
    const members = base.members.map((member) => ({ ...member, port: 2231 }));
    const cluster = { ...base, members, ssh: { ...base.ssh, jump: 'bastion' } };
    const [problem, ...others] = await listProblems(withM2({ kind, text }), cluster);
    expect(others).toEqual([]);
    expect(problem.detail).toBe(text);
    expect(problem.command).toMatch(/^ssh .*-i \/keys\/lockstep .*ubuntu@bastion.* -p 2231 ubuntu@10\.0\.0\.2$/);
    expect(problem.next).toBe(`To test the connection with the same settings, run: ${problem.command}`);
  });

  test.each([
    ['program-missing', SETUP_ON_M2],
    ['program-refused', 'lockstep update-program'],
    ['sudo-refused', SETUP_ON_M2],
  ] as const)('suggests the command that fixes %s in restricted mode', async (kind, command) => {
    const observation = withProgram(withM2({ kind, text: 'the error' }));
    expect(await listProblems(observation, aCluster({ access: 'restricted' }))).toMatchObject([
      { target: 'prod/m2', state: 'fail', detail: 'the error', command },
    ]);
  });

  test('names the setting if the key is forced although the access mode is shell', async () => {
    expect(await listProblems(withM2({ kind: 'program-refused', text: 'lockstep-member: no' }))).toMatchObject([
      { id: 'access', state: 'fail', next: expect.stringContaining('Set ssh.access to read-only or restricted') },
    ]);
  });
});

describe('the root check', () => {
  test.each([
    ['shell', false, 'Set sudo: true'],
    ['shell', true, 'sudoers rule'],
    ['restricted', false, SETUP_ON_M2],
  ] as const)('fails for another user in %s mode with sudo: %s', async (access, sudo, advice) => {
    const base = aCluster({ access });
    const cluster = { ...base, ssh: { ...base.ssh, sudo } };
    expect(await listProblems(withProgram(HEALTHY, {}, { m2: { uid: 1000 } }), cluster)).toMatchObject([
      { id: 'sudo', target: 'prod/m2', state: 'fail', next: expect.stringContaining(advice) },
    ]);
  });

  test('does not pass if nothing shows that the probe ran as root', async () => {
    const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { facts: { leftovers: null } } }) });
    expect(await listProblems(observation)).toMatchObject([{ id: 'sudo', target: 'prod/m2', state: 'warn' }]);
  });
});

describe('the access checks', () => {
  test.each([
    ['shell', null, 'shell, allows any command'],
    ['read-only', [], 'read-only'],
    ['restricted', ['snap', 'service'], 'restricted, allows service and snap'],
  ] as const)('pass and report the policy in %s mode', async (access, groups, detail) => {
    const checks = await check(withProgram(HEALTHY, { groups, isForced: access !== 'shell' }), aCluster({ access }));
    expect(checks.filter(({ state }) => state !== 'ok')).toEqual([]);
    expect(checks.filter(({ id }) => id === 'access').map((one) => one.detail)).toEqual([detail, detail, detail]);
  });

  test.each([
    ['an outdated program', 'restricted', { isCurrent: false }, 'program', 'warn', 'lockstep update-program'],
    ['an outdated program', 'read-only', { isCurrent: false }, 'program', 'warn', 'lockstep update-program'],
    ['an unreported program', 'restricted', null, 'program', 'fail', 'lockstep update-program'],
    ['a key that is not forced', 'read-only', { isForced: false }, 'forced-command', 'fail', SETUP_ON_M2],
    ['a key that is not forced', 'restricted', { isForced: false }, 'forced-command', 'fail', SETUP_ON_M2],
    ['an allowed group', 'read-only', { groups: ['snap'] }, 'access', 'warn', '--allow watch'],
    [
      'no allowed group',
      'restricted',
      { groups: [] },
      'access',
      'warn',
      'lockstep init --name prod --add-groups service,database',
    ],
  ] as const)('report %s in %s mode', async (_name, access, m2, id, state, advice) => {
    const observation = withProgram(HEALTHY, access === 'read-only' ? { groups: [] } : {}, { m2 });
    expect(await listProblems(observation, aCluster({ access }))).toMatchObject([
      { id, target: 'prod/m2', state, next: expect.stringContaining(advice) },
    ]);
  });
});

describe('the member list check', () => {
  test('fails with the lines to add if members are missing', async () => {
    const observation = { ...HEALTHY, members: HEALTHY.members.slice(0, 1) };
    const [problem] = await listProblems(observation, aCluster({ members: ['m1'] }));
    expect(problem).toMatchObject({ id: 'members', target: 'prod', state: 'fail' });
    expect(problem.next.split('\n').slice(1)).toEqual(['- {name: m2, host: 10.0.0.2}', '- {name: m3, host: 10.0.0.3}']);
  });

  test('fails with the right names, and nothing to add, if the names are wrong', async () => {
    const members = HEALTHY.members.map((one) => ({ ...one, member: `x${one.member}` }));
    const [problem] = await listProblems({ ...HEALTHY, members }, aCluster({ members: ['xm1', 'xm2', 'xm3'] }));
    expect(problem).toMatchObject({ id: 'members', state: 'fail', detail: expect.stringContaining('xm3 is named m3') });
    expect(problem.next).not.toContain('{name');
  });

  test('warns if the list cannot be read', async () => {
    const observation = buildObservation({ members: threeMemberSpecs({}), rows: null });
    expect(await listProblems(observation)).toMatchObject([{ id: 'members', state: 'warn' }]);
  });

  test('does not pass on a nodes table from disk that predates the other members', async () => {
    const [m1] = HEALTHY.members;
    const nodes = { ...m1.facts.nodes, source: 'disk', rows: m1.facts.nodes.rows.slice(0, 1) };
    const facts = { ...m1.facts, ready: 'not-ready', api: null, clusterList: null, nodes };
    const observation = { ...HEALTHY, configured: HEALTHY.configured.slice(0, 1), members: [{ ...m1, facts }] };
    expect(await listProblems(observation, aCluster({ members: ['m1'] }))).toMatchObject([{ id: 'members' }]);
  });

  test('fails for a standalone server', async () => {
    const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { facts: { clustered: false } } }) });
    expect(await listProblems(observation)).toMatchObject([{ id: 'members', state: 'fail' }]);
  });
});

describe('the check for required commands on a member', () => {
  const commandChecks = async (facts: { readonly lacks: readonly string[] | null }) => {
    const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { facts } }) });
    const checks = await check(observation);
    return checks.filter(({ id, target }) => id === 'commands' && target.endsWith('/m2'));
  };

  test('passes if all commands are installed', async () => {
    expect(await commandChecks({ lacks: [] })).toMatchObject([{ state: 'ok', next: null }]);
  });

  test('fails with one line that lists the packages to install if required commands are missing', async () => {
    expect(await commandChecks({ lacks: ['flock', 'sqlite3'] })).toMatchObject([
      {
        state: 'fail',
        next: expect.stringMatching(
          /: flock, sqlite3 \(.*database tables.*\)\. Run on m2: sudo apt-get install -y util-linux sqlite3$/,
        ) as string,
      },
    ]);
  });

  test('warns if a missing command has a fallback', async () => {
    expect(await commandChecks({ lacks: ['curl'] })).toMatchObject([
      { state: 'warn', next: expect.stringContaining('slower') as string },
    ]);
  });

  test('is omitted if the commands on the member were not checked', async () => {
    expect(await commandChecks({ lacks: null })).toEqual([]);
  });
});

describe('the snap store check', () => {
  test.each([
    [undefined, null],
    [{ opensAt: Date.parse('2026-11-23T05:10:00Z') }, 'An upgrade blocked access until 05:10 UTC.'],
    [{ opensAt: null, isKeptByUpgrade: true }, 'An upgrade did not finish.'],
    [{ opensAt: null }, 'sudo snap unset system store.access'],
  ])('warns only if snap store access is blocked: %o', async (storeClosed, next) => {
    const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { facts: { storeClosed } } }) });
    const checks = await check(observation);
    expect(checks.filter(({ id }) => id === 'store')).toMatchObject(
      next === null ? [] : [{ target: 'prod/m2', state: 'warn', next: expect.stringContaining(next) }],
    );
  });
});
