/** Runs the shell commands that go through the service, as separate processes of the built CLI. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseOutputLines, run, runWith } from '../../support/e2e/cli.ts';
import { openSimulatedConsole, startService } from '../../support/e2e/simulated-console.ts';

describe.skipIf(process.platform !== 'linux')('commands at the shell', () => {
  test('the console takes its default name from SUDO_USER, with or without a service', async () => {
    const cluster = await openSimulatedConsole('restricted', 'healthy');
    const osUser = userInfo().username;
    const args = ['console', '--json', '--config', cluster.config, '--data', cluster.dataDir];
    const recordedAs = async (SUDO_USER: string) => {
      const result = await runWith({ SUDO_USER }, args, 'watch off rehearsal', 'watch list');
      return JSON.stringify(parseOutputLines(result)).match(/console:[\w.-]+ \(OS user[^)]*\)/)?.[0];
    };
    expect(await recordedAs('alice')).toBe(`console:alice (OS user ${osUser}, sudo by alice)`);
    await startService(cluster);
    expect(await recordedAs('alice')).toBe(`console:alice (OS user ${osUser}, sudo by alice)`);
    expect(await recordedAs('dana@example.com')).toBe(
      `console:${osUser} (OS user ${osUser}, sudo by dana@example.com)`,
    );
    expect(await recordedAs('alice)\n<!here>')).toBe(`console:${osUser} (OS user ${osUser})`);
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
