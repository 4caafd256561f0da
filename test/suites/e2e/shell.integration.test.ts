/** Runs the shell commands that go through the service, as separate processes of the built CLI. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseOutputLines, run, runWith } from '../../support/e2e/cli.ts';
import { openSimulatedConsole, startService } from '../../support/e2e/simulated-console.ts';

/** With a copy of its configuration in another directory, the simulator passes for a real cluster. */
async function openAsRealCluster() {
  const simulated = await openSimulatedConsole('restricted', 'healthy');
  const config = join(simulated.dataDir, 'clusters.yaml');
  const text = readFileSync(simulated.config, 'utf8').replace('[console:bob]', '[console:no-such-login, "*"]');
  writeFileSync(config, text, { mode: 0o600 });
  return { ...simulated, config };
}

describe.skipIf(process.platform !== 'linux')('commands at the shell', () => {
  test.each(['the console', 'a service'])('outside the simulator, %s takes no name but the login', async (host) => {
    const cluster = await openAsRealCluster();
    if (host === 'a service') await startService(cluster);
    const args = ['console', '--json', '--config', cluster.config, '--data', cluster.dataDir, '--as', 'alice'];
    const result = await run(args, 'whoami', 'unhold rehearsal', '/as bob', 'approve');
    const data = parseOutputLines(result).map((line) => line.data);
    const { name } = data.find((one) => one?.kind === 'whoami');
    expect(result.stderr).toMatch(new RegExp(`--as alice is ignored.* You are ${name}, your login`));
    expect(data).toContainEqual(expect.objectContaining({ kind: 'problem', code: 'bad-argument' }));
    expect(data.find((one) => one?.kind === 'refusal')).toMatchObject({ reasons: [{ code: 'own-approval' }] });
  });

  test('a script that approves with --as is refused, and the service and the checks say why', async () => {
    const cluster = await openAsRealCluster();
    const service = await startService(cluster);
    expect((await run(['unhold', 'rehearsal', '--data', cluster.dataDir, '--as', 'alice'])).code).toBe(0);
    const approval = await run(['approve', '--data', cluster.dataDir, '--as', 'bob', '--json']);
    expect([approval.code, JSON.parse(approval.stdout).results[0].reasons[0].code]).toEqual([1, 'own-approval']);
    const warning = /This host has no login for .*console:no-such-login/;
    expect((await run(['config', 'validate', '--config', cluster.config, '--json'])).stdout).toMatch(warning);
    expect((await run(['doctor', '--config', cluster.config, '--data', cluster.dataDir, '--json'])).stdout).toMatch(
      warning,
    );
    service.child.kill('SIGTERM');
    expect((await service.ended).stderr).toMatch(warning);
  });

  test('incident report saves its options, with a line for each follow-up', async () => {
    const cluster = await openSimulatedConsole('restricted', 'healthy');
    await startService(cluster);
    const incident = (...args: readonly string[]) =>
      run(['incident', ...args, '--data', cluster.dataDir, '--as', 'alice']);
    await incident('open', 'rehearsal', 'power loss');
    await incident('resolve');
    const cause = 'The rack\'s "A" strip tripped.\nWhy?';
    const saved = await incident(
      'report',
      '--cause',
      cause,
      '--follow-up',
      '@Ada: label it',
      '--follow-up=- test',
      '--json',
    );
    const followUps = [
      { text: 'label it', owner: 'Ada' },
      { text: 'test', owner: null },
    ];
    expect([saved.code, JSON.parse(saved.stdout).results]).toMatchObject([0, [{ cause, followUps }]]);
    expect((await incident('report')).stdout).toContain('label it (@Ada)');
    const refused = await incident('report', '--title', 'word '.repeat(50));
    expect(refused.code).toBe(2);
    expect(refused.stdout + refused.stderr).toContain('word word');
  });

  test('the console uses the service that LOCKSTEP_DATA names, and never the simulator in its place', async () => {
    const cluster = await openSimulatedConsole('restricted', 'healthy');
    const service = await startService(cluster);
    const openConsole = () => runWith({ LOCKSTEP_DATA: cluster.dataDir }, ['console', '--as', 'alice'], 'whoami');
    expect(await openConsole()).toMatchObject({ code: 0, stderr: expect.stringContaining(`PID ${service.child.pid}`) });
    service.child.kill('SIGKILL');
    await service.ended;
    expect(await openConsole()).toMatchObject({ code: 2, stdout: '' });
    expect(existsSync(join(cluster.dataDir, 'rehearsal'))).toBe(false);
  });

  test('status uses the connections of a service with the same configuration, and otherwise its own', async () => {
    const cluster = await openSimulatedConsole('restricted', 'healthy');
    const paths = ['--config', cluster.config, '--data', cluster.dataDir];
    const refused = await run(['restart', 'rehearsal', ...paths]);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining(paths.join(' ')) });

    const service = await startService(cluster);
    const other = `${cluster.config}.other.yaml`;
    const knownHosts = cluster.config.replace(/clusters\.yaml$/, 'known_hosts');
    expect((await run(['status', ...paths])).code).toBe(0);
    writeFileSync(other, readFileSync(cluster.config, 'utf8').replace('known_hosts', 'known_hosts.empty'));
    writeFileSync(`${knownHosts}.empty`, '');
    expect((await run(['status', '--config', other, '--data', cluster.dataDir])).code).toBe(3);
    // A new connection would now be refused, because the host keys are unknown.
    const hostKeys = readFileSync(knownHosts);
    writeFileSync(knownHosts, '');
    expect((await run(['status', ...paths])).code).toBe(0);
    writeFileSync(knownHosts, hostKeys);

    const mismatch = await run(['restart', 'rehearsal', '--config', other, '--data', cluster.dataDir, '--json']);
    expect([mismatch.code, JSON.parse(mismatch.stdout).error.code]).toEqual([2, 'no-service']);

    service.child.kill('SIGSTOP');
    expect((await run(['status', ...paths])).code).toBe(0);
  });
});
