/**
 * Takes whole runs through the service with shell commands, as separate processes of the built CLI.
 *
 * @covers src/cli/console/service-command.ts src/cli/help/service-syntax.ts
 * @covers src/cli/query/service-prober.ts src/cli/service/service.ts
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { CLI } from '../../support/runner/build.ts';
import { launch, run, type RunningProcess } from '../../support/e2e/cli.ts';
import { openSimulatedConsole, startService } from '../../support/e2e/simulated-console.ts';

/** Returns the arguments of the first command that the output suggests for this subcommand. */
function findSuggested(output: string, name: string): string[] {
  const line = new RegExp(`(?:lockstep|cli\\.js) (${name} .*)`).exec(output.replaceAll(/\n +(?![A-Z ])/g, ' '))?.[1];
  expect(line, output).toBeDefined();
  return line?.split(' ') ?? [];
}

describe.skipIf(process.platform !== 'linux')('commands at the shell', () => {
  test('one user requests a reboot and waits, and only another can approve it', {
    timeout: 300_000,
  }, async () => {
    const cluster = await openSimulatedConsole('restricted', 'reboot-required');
    appendFileSync(cluster.config, '    reboot: {settleTime: 0s}\n');
    await startService(cluster);
    const request = ['reboot', 'rehearsal', '--needed', '--wait', '--as', 'alice', '--data', cluster.dataDir];
    const requester = launch(request, '');
    let output = '';
    requester.child.stdout.on('data', (chunk) => (output += chunk));
    await requester.printed(/ reject r\w{6}/);
    const approve = findSuggested(output, 'approve');

    const own = await run([...approve, '--as', 'alice', '--json']);
    expect(own.code).toBe(1);
    expect(JSON.parse(own.stdout).results[0].reasons[0].code).toBe('own-approval');

    const approved = await run([...approve, '--as', 'bob', '--wait', '--json']);
    expect(approved.code, approved.stderr).toBe(0);
    expect(JSON.parse(approved.stdout)).toMatchObject({
      command: 'approve',
      results: [{ state: 'succeeded' }],
      error: null,
    });
    expect(approved.stderr).toMatch(/Step \d+ of \d+ done: Reboot m3/);
    expect(await requester.ended).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/Step \d+ of \d+ done: Reboot m3/),
    });
    expect(
      cluster.world.state.members.map(({ impact }) => impact.some(({ event }) => event === 'reboot-requested')),
    ).toEqual([true, false, true]);

    const again = await run([...request, '--json']);
    expect([again.code, JSON.parse(again.stdout).results[0].reasons[0].code]).toEqual([0, 'nothing-to-do']);
  });

  test('runs shows the plan of a host update after its packages', { timeout: 300_000 }, async () => {
    const cluster = await openSimulatedConsole('restricted', 'updates-pending');
    await startService(cluster);
    const paths = ['--config', cluster.config, '--data', cluster.dataDir];
    await run(['update-hosts', 'rehearsal', '--only', 'sudo', '--only', 'curl', '--as', 'alice', ...paths]);
    const { stdout } = await run(['runs', 'last', ...paths]);
    expect(stdout).toMatch(/install +curl .*install +sudo .*sha256:.*Requested by.*Instances.* approve r\w{6}/s);
  });

  test('the exit code of --wait is the outcome', { timeout: 300_000 }, async () => {
    const cluster = await openSimulatedConsole('restricted', 'evacuation-fails');
    const service = await startService(cluster);
    const as = (person: string, line: string) => [...line.split(' '), '--as', person, '--data', cluster.dataDir];
    const request = async (line: string): Promise<RunningProcess> => {
      const requester = launch(as('alice', `${line} --wait`), '');
      await requester.printed(/ reject r\w{6}/);
      return requester;
    };

    const rejected = await request('evacuate rehearsal m2 --move-instances');
    expect((await run([...as('bob', 'reject'), `it's "late" now`])).code).toBe(0);
    expect(await rejected.ended).toMatchObject({ code: 1, stdout: expect.stringContaining(`it's "late" now`) });

    const interrupted = await request('evacuate rehearsal m2 --move-instances');
    interrupted.child.kill('SIGINT');
    const { code, stdout, stderr } = await interrupted.ended;
    expect(code).toBe(130);
    const follower = launch(findSuggested(stderr, 'wait'), '');
    const approved = await run([...findSuggested(stdout, 'approve'), '--as', 'bob']);
    expect(approved).toMatchObject({ code: 0, stderr: expect.stringContaining('continues in the service') });
    expect(approved.stdout).not.toContain('abort');
    expect((await follower.ended).code).toBe(3);
    const aborted = await run(as('alice', 'abort --wait'));
    expect(aborted.code).toBe(0);

    const [name, ...args] = findSuggested(aborted.stdout, 'restore\\S*');
    const orphaned = await request(`${name} ${args.slice(0, 3).join(' ').replace(/\.$/, '')}`);
    service.child.kill('SIGKILL');
    expect(await orphaned.ended).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('The service has stopped'),
    });
  });

  test('watch accept names the warnings to choose from', async () => {
    const cluster = await openSimulatedConsole('restricted', 'member-stopped');
    await startService(cluster);
    const answer = await run(['watch', 'accept', 'rehearsal', '--as', 'alice', '--data', cluster.dataDir]);
    expect(answer).toMatchObject({ code: 2, stderr: expect.stringContaining('daemon-down:m3') });
  });

  test.each([
    ['healthy', { recover: 0, upgrade: 0, hold: 0, 'upgrade --to 5.21.3': 0, 'unhold --dry-run': 0 }],
    ['certificate-expiring', { recover: 1, upgrade: 0 }],
  ])(
    'in %s, --wait exits with 0 exactly if there is nothing to do',
    { timeout: 120_000 },
    async (scenario, expected) => {
      const cluster = await openSimulatedConsole('restricted', scenario);
      await startService(cluster);
      const codes: Record<string, number | null> = {};
      for (const line of Object.keys(expected))
        codes[line] = (
          await run([...line.split(' '), 'rehearsal', '--wait', '--as', 'alice', '--data', cluster.dataDir])
        ).code;
      expect(codes).toEqual(expected);
    },
  );

  test('an upgrade that is aborted during the download exits with 1', { timeout: 120_000 }, async () => {
    const cluster = await openSimulatedConsole('restricted', 'upgrade-due');
    await startService(cluster);
    const options = ['--wait', '--json', '--as', 'alice', '--data', cluster.dataDir];
    // The members run in this process, so the download cannot proceed until the abort has returned.
    let abortCode: number | null | undefined;
    cluster.onReceived('m1', 'lockstep-member stage', () => {
      abortCode ??= spawnSync(process.execPath, [CLI, 'abort', '--staging', 'rehearsal', ...options]).status;
    });
    const { code, stdout } = await run(['upgrade', 'rehearsal', ...options]);
    expect([abortCode, code]).toEqual([0, 1]);
    expect(JSON.parse(stdout).results).toMatchObject([{ kind: 'refusal', reasons: [{ code: 'not-staged' }] }]);
  });
});
