/**
 * Failures during a recovery: members that do not match the configuration, power and network loss during a run, and a
 * killed Lockstep process. The reported outcome must be accurate in each case: healthy and verified, or paused with the
 * reason.
 *
 * @covers commands/resume.ts src/domain/verification src/engine/execution src/probe
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { readFile } from 'node:fs/promises';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { cleanUpTest, newDirectory, writeConfig, listLockstepFiles } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  formatConsoleResult,
  holdConsole,
  requireLastData,
  getRunCardJson,
  runConsole,
} from '../../support/lab/console.ts';
import {
  expectClusterRecovered,
  expectExplained,
  expectHealthyStatus,
  readExplanation,
} from '../../support/lab/assertions.ts';

let lab: Lab;
let data: string;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

async function begin(...scenario: Parameters<Lab['scenario']>): Promise<void> {
  data = newDirectory();
  await lab.scenario(...scenario);
}

function consoleOptions(as: string, ...commands: readonly string[]): Parameters<typeof runConsole>[0] {
  return { config: lab.configPath, data, as, commands };
}

function recovery(): Parameters<typeof runConsole>[0] {
  return consoleOptions('alice', 'recover lab', '/as bob', 'approve', 'status lab');
}

/**
 * Asserts that the run has this state, and that the timeline has a `verified` entry if and only if the run succeeded.
 */
async function expectRecordedState(run: string, state: string): Promise<void> {
  const asked = await runConsole(consoleOptions('alice', 'timeline lab', `runs ${run}`));
  const entries = requireLastData(asked, 'timeline').entries.filter((entry) => entry.run === run);
  expect(entries.some(({ kind }) => kind === 'verified')).toBe(state === 'succeeded');
  expect(requireLastData(asked, 'run').state).toBe(state);
}

describe('a configuration that does not match the cluster', () => {
  const line = (name: string, host: string, port = 22): string =>
    `      - {name: ${name}, host: ${host}, port: ${port}}`;

  /** Returns the lab's configuration with a different member list. */
  function withMembers(...members: readonly string[]): string {
    const lines = lab.clustersYaml.split('\n');
    const own = lines.filter((text) => text.includes('{name: m'));
    const at = lines.findIndex((text) => text === own[0]);
    return [...lines.slice(0, at), ...members, ...lines.slice(at + own.length)].join('\n');
  }

  async function runWithConfig(config: string): Promise<ConsoleResult> {
    const path = await writeConfig(config);
    return runConsole({ config: path, data: newDirectory(), as: 'alice', commands: ['status lab', 'recover lab'] });
  }

  async function expectRefused(end: ConsoleResult, finding = 'inventory-mismatch'): Promise<void> {
    const { findings } = requireLastData(end, 'status');
    expect(
      findings.map(({ kind }) => kind),
      formatConsoleResult(end),
    ).toContain(finding);
    expect(requireLastData(end, 'refusal').reasons.map(({ code }) => code)).toContain('inventory-mismatch');
    expect(end.lines.filter((each) => each.data?.kind === 'plan')).toEqual([]);
    expect(await listLockstepFiles(lab)).toEqual([]);
  }

  test('changes nothing if a member is missing, two are swapped, or a host is listed twice', async () => {
    await begin('downgraded-all');
    const [m1, m2, m3] = lab.members.map(({ host }) => host);
    if (m1 === undefined || m2 === undefined || m3 === undefined) throw new Error('the lab must have three members');
    await expectRefused(await runWithConfig(withMembers(line('m1', m1), line('m2', m2))));
    const swapped = withMembers(line('m1', m2), line('m2', m1), line('m3', m3));
    await expectRefused(await runWithConfig(swapped));

    const twice = withMembers(line('m1', m1), line('m2', m2), line('m3', m1));
    const refused = await runWithConfig(twice);
    expect(refused.code).toBe(2);
    expect(refused.lines).toEqual([]);
    expect(refused.stderr).toMatch(/clusters\.yaml:7: error: .*\b5\b/);

    // A second port on the same host, which can only be detected by probing the host.
    const port = 2222;
    await lab.must(
      'm1',
      `sed 's/:22$/:${port}/' /lab/sshd_config > /lab/second_sshd && /usr/sbin/sshd -f /lab/second_sshd`,
    );
    const [key] = (await readFile(lab.knownHosts, 'utf8')).split('\n').filter((text) => text.startsWith(`${m1} `));
    const known = await writeConfig(
      `${await readFile(lab.knownHosts, 'utf8')}${key?.replace(m1, `[${m1}]:${port}`) ?? ''}\n`,
    );
    const hidden = withMembers(line('m1', m1), line('m2', m2), line('m3', m1, port)).replace(lab.knownHosts, known);
    await expectRefused(await runWithConfig(hidden));

    // Names and addresses match, but the host has another cluster certificate.
    const lxd = '/var/snap/lxd/common/lxd';
    await lab.must('m2', `cp -p ${lxd}/cluster.crt ${lxd}/kept.crt && cp ${lxd}/server.crt ${lxd}/cluster.crt`);
    const foreign = await runWithConfig(lab.clustersYaml);
    await lab.must('m2', `mv ${lxd}/kept.crt ${lxd}/cluster.crt`);
    await expectRefused(foreign, 'certificate-mismatch');
    expect(requireLastData(foreign, 'status').findings).toContainEqual(
      expect.objectContaining({ kind: 'certificate-mismatch', members: ['m2'] }),
    );
  });
});

describe('during a run', () => {
  test("pauses instead of reporting success when a power cut stops a member's instances", async () => {
    await begin('downgraded-all');
    const held = await holdConsole(recovery(), { failpoint: 'after-outcome', step: 'write-patch' });
    await lab.powerCycle('m2');
    const end = await held.release();
    const run = requireLastData(end, 'run');
    expect(run.state, formatConsoleResult(end)).toBe('paused');
    expect(end.code).toBe(1);
    expectExplained(data, { code: 'instances-ended', member: 'm2', ended: 1, all: 1 });
    expect(readExplanation(data)).not.toContainEqual(expect.objectContaining({ code: 'heartbeat' }));
    await expectRecordedState(run.run, 'paused');
    expect(await lab.instances('m2')).toEqual(['c2']);
  });

  test('pauses when a member is disconnected, and completes on retry after it is reconnected', async () => {
    await begin('downgraded-all');
    const held = await holdConsole(recovery(), { failpoint: 'after-intent', step: 'write-patch' });
    await lab.partition('m3');
    const end = await held.release();
    const run = requireLastData(end, 'run');
    expect(run.state, formatConsoleResult(end)).toBe('paused');
    expect(end.code).toBe(1);
    expect(getRunCardJson(end)).toMatch(/m3/);
    await expectRecordedState(run.run, 'paused');

    await lab.heal('m3');
    const resumed = await runConsole(consoleOptions('alice', `resume ${run.run} retry`, 'status lab'));
    expect(requireLastData(resumed, 'run').state, formatConsoleResult(resumed)).toBe('succeeded');
    expect(resumed.code).toBe(0);
    await expectRecordedState(run.run, 'succeeded');
    expectHealthyStatus(resumed);
    await expectClusterRecovered(lab, 313);
  });
});

test('a member whose login works but whose probe times out is overloaded, until ssh.timeout is raised', async () => {
  await begin('healthy');
  await lab.slow('m3', 22);
  const slow = await runConsole(consoleOptions('alice', 'status lab'));
  expect(requireLastData(slow, 'status').findings, formatConsoleResult(slow)).toMatchObject([
    { kind: 'probe-incomplete', members: ['m3'], title: 'm3 is overloaded or slow' },
  ]);
  const config = await writeConfig(lab.clustersYaml.replace('timeout: 10s', 'timeout: 30s'));
  expectHealthyStatus(await runConsole({ ...consoleOptions('alice', 'status lab'), config }), 318);
  await lab.slow('m3', 0);
});
