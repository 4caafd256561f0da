/**
 * Tests the commands that run once and exit with several clusters, with a damaged installation, and beside a service.
 *
 * @covers src/cli/query
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { getConsoleSocketPaths } from '../../../src/adapters/console/socket.ts';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { loadConfig } from '../../../src/config/load.ts';
import { createLeaseClient } from '../../../src/engine/lease/client.ts';
import { META_KEYS } from '../../../src/ports/meta-keys.ts';
import { aDraft, RUN_A, T0 } from '../../support/contract/store-fixtures.ts';
import { CLI } from '../../support/runner/build.ts';
import { hashDirectory } from '../../support/system/directory-contents.ts';
import { createMemoryLog } from '../../support/ssh/system.ts';
import { useQueryShell } from '../../support/e2e/query-shell.ts';

const { home, environment, clusters, shell, query, writeConfig, addCluster } = useQueryShell();

describe.skipIf(process.platform !== 'linux')('with several clusters', () => {
  beforeAll(async () => {
    await Promise.all([addCluster('down', 'downgraded-all'), addCluster('odd', 'sudo-refused')]);
    writeConfig('all clusters.yaml', ['prod', 'odd', 'dark', 'down']);
  });
  const ALL = "--config 'all clusters.yaml'";

  test.each([
    ['status prod', 0, 'OK'],
    ['status odd', 1, 'WARNING'],
    ['status down', 2, 'CRITICAL'],
    ['status dark', 3, 'UNKNOWN'],
    ['status', 2, 'CRITICAL'],
    ['status --nosuch', 3, 'UNKNOWN'],
    ['status prod odd', 3, 'UNKNOWN'],
    ['status --since', 3, 'UNKNOWN'],
    ['check prod --to 5.21.3', 0, 'OK'],
    ['check down --to 5.21.3', 1, 'WARNING'],
    ['check prod --to 5.21.2', 2, 'CRITICAL'],
    ['check dark --to 5.21.3', 3, 'UNKNOWN'],
    ['check --to 5.21.3', 3, 'UNKNOWN'],
  ])('"lockstep %s" exits %i and starts with a summary', async (args, code, state) => {
    const result = await shell(`lockstep ${ALL} ${args} 2>&1`);
    expect(result).toMatchObject({ code, stdout: expect.stringMatching(new RegExp(`^${state}: \\S`)) });
    expect(result.stdout).not.toContain('/lxd ');
  });

  test.each([
    ['status', 2],
    ['explain', 0],
  ])('%s --json has the health of each cluster and the worst of them', async (command, code) => {
    const result = await query(`${command} ${ALL}`);
    expect(result).toMatchObject({ code, command, health: 'critical', error: null });
    expect(result.results.map(({ cluster, health }) => [cluster, health].join(' '))).toEqual([
      'prod ok',
      'odd warning',
      'dark unknown',
      'down critical',
    ]);
  });

  test('the suggested commands work in the shell', async () => {
    const { stdout } = await shell(`lockstep status down ${ALL} --data hints`);
    expect(stdout).not.toContain('Or: ');
    const [, doctor] = /Next: (.*)/.exec((await shell(`lockstep status odd ${ALL} --data hints`)).stdout) ?? [];
    expect(await shell(doctor)).toMatchObject({ code: 1, stdout: expect.stringMatching(/checks failed[^]*sudo/) });
    const [, console, line] = /Next: (.*), then type: (.*)/.exec(stdout) ?? [];
    const planned = await shell(`echo '${line}' | ${console} --json`);
    expect(planned.stdout).toContain('"kind":"plan"');

    const listed = await query(`runs down ${ALL} --data hints`);
    expect(listed).toMatchObject({ code: 0, health: null, results: [{ runs: [{ state: 'awaiting-approval' }] }] });
    expect((await query(`runs prod ${ALL} --data hints`)).results).toEqual([{ kind: 'runs', runs: [] }]);
    const before = hashDirectory(join(home, 'hints'));
    const { run } = listed.results[0].runs[0];
    for (const args of [`runs ${run}`, `runs ${run} --text`, `timeline ${run}`, 'timeline', 'status down --since 1h']) {
      const result = await shell(`lockstep ${args} ${ALL} --data hints`);
      expect(result.code, args).toBe(args.startsWith('status') ? 2 : 0);
      expect(result.stdout, args).not.toMatch(/(?:^|\s)\/lxd /);
    }
    const exported = await shell(`lockstep timeline down --format json ${ALL} --data hints`);
    expect(JSON.parse(exported.stdout).entries).not.toEqual([]);
    expect((await shell(`lockstep timeline down --format png ${ALL} --data hints | head -c 4`)).stdout).toContain(
      'PNG',
    );
    expect(hashDirectory(join(home, 'hints'))).toEqual(before);
  });

  test('roles do not hide a cluster', async () => {
    clusters.set(
      'closed',
      clusters.get('down')?.replace(/ +roles:[^]*/, '    roles: {viewers: [console:zoe]}\n') ?? '',
    );
    writeConfig('closed.yaml', ['closed']);
    expect(await query('status --config closed.yaml')).toMatchObject({ code: 2, results: [{ cluster: 'closed' }] });
  });
});

describe.skipIf(process.platform !== 'linux')('errors and the data directory', () => {
  test.each([
    ['explain prdo', 'unknown-cluster'],
    ['runs r000000', 'unknown-run'],
    ['timeline nosuch', 'unknown-cluster'],
    ['timeline --format md', 'bad-argument'],
    ['runs --config missing.yaml', 'config-invalid'],
  ])('"lockstep %s" exits 2 with one document', async (args, code) => {
    expect(await query(args)).toMatchObject({ code: 2, error: { code } });
  });

  test('a corrupt database does not prevent status, and is an error for runs', async () => {
    mkdirSync(join(home, 'corrupt'));
    writeFileSync(join(home, 'corrupt/lockstep.db'), 'not a database'.repeat(100));
    expect(await query('status --data corrupt')).toMatchObject({ code: 0, stderr: expect.stringContaining('corrupt') });
    expect(await query('runs --data corrupt')).toMatchObject({ code: 2, error: { code: 'data-corrupt' } });
  });

  test("status recognizes this installation's lock on the members by the database", async () => {
    const clock = createClock();
    const writer = openStore({ dataDir: join(home, 'own'), command: 'test', clock });
    const config = loadConfig({ cwd: home, env: environment, clusters: 'required' });
    if (!writer.ok || !config.ok) throw new Error('cannot set up the installation');
    await writer.value.setMeta(META_KEYS.installation, 'here-1');
    const timers = createTimers();
    const transport = createSshTransport({ clock, timers, log: createMemoryLog() });
    const locks = createLeaseClient({ transport, clock, timers, installation: 'here-1' });
    const [cluster] = config.value.clusters;
    const members = cluster.members.map(({ name }) => name);
    onTestFinished(async () => {
      await locks.release(cluster, members, RUN_A);
      await Promise.all([transport.close(), writer.value.close()]);
    });
    const claim = { cluster, members, run: RUN_A, by: 'alice', needMs: 1, findEndedRun: () => null };
    expect(await locks.acquire(claim)).toMatchObject({ kind: 'held' });
    expect((await query('status --data elsewhere')).stdout).toContain('"held-elsewhere"');
    expect((await query('status --data own')).stdout).not.toContain('"held-elsewhere"');
  });

  test('runs needs no write access, whether or not the database is in use', async () => {
    const dataDir = join(home, 'read-only');
    const writer = openStore({ dataDir, command: 'test', clock: { nowMs: () => T0 } });
    if (!writer.ok) throw new Error(writer.error.text);
    await writer.value.draftRun(aDraft());
    // Root ignores file modes unless it gives up this capability.
    const limit = process.getuid?.() === 0 ? 'setpriv --bounding-set -dac_override' : '';
    const readWithoutWriteAccess = async (): Promise<string> => {
      await shell('chmod -R a-w read-only');
      const { stdout } = await shell(`${limit} lockstep runs --data read-only --json`);
      await shell('chmod -R u+w read-only');
      return stdout;
    };
    expect(await readWithoutWriteAccess()).toContain('"run":"raaaaaa"');
    await writer.value.close();
    expect(await readWithoutWriteAccess()).toContain('"run":"raaaaaa"');
  });

  test('status exits 3 if it cannot write its output', async () => {
    expect(await shell('lockstep status > /dev/full')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('ENOSPC'),
    });
  });

  test('config validate lists every error, and needs no member', async () => {
    writeConfig('dark.yaml', ['dark']);
    expect(await shell('lockstep config validate dark.yaml')).toMatchObject({ code: 0 });
    writeConfig('bad.yaml', ['prod'], '    wacth: {}\n    descripton: x\n');
    const result = await shell('lockstep --config bad.yaml config validate --json');
    expect(result.code).toBe(2);
    expect(JSON.parse(result.stdout)).toMatchObject({ valid: false, problems: [{ line: 3 }, { line: 4 }] });
    chmodSync(join(home, 'dark.yaml'), 0o666);
    expect(await shell('lockstep config validate dark.yaml')).toMatchObject({ code: 2, stdout: '' });
  });
});

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

function startService(args: readonly string[], env: NodeJS.ProcessEnv): ChildProcess {
  const child = spawn(process.execPath, [CLI, 'start', ...args], { cwd: home, env: { ...environment, ...env } });
  onTestFinished(() => {
    child.kill('SIGKILL');
  });
  return child;
}

describe.skipIf(process.platform !== 'linux')('without a chat token', () => {
  test('the service warns once, monitors, serves metrics and consoles, and queries run beside it', async () => {
    writeConfig('served.yaml', ['prod'], '    watch: {every: 10s}\n    channels: {slack: C0123456789}\n');
    const port = await findFreePort();
    const paths = ['--config', 'served.yaml', '--data', 'served'];
    const service = startService(paths, { LOCKSTEP_METRICS_PORT: String(port) });
    let stderr = '';
    service.stderr?.setEncoding('utf8').on('data', (chunk: string) => (stderr += chunk));
    const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${port}${path}`);
    await expect
      .poll(async () => (await get('/metrics')).text(), { timeout: 120_000, interval: 250 })
      .toContain('lockstep_cluster_in_step{cluster="prod"} 1');
    expect((await get('/readyz')).status).toBe(200);
    expect(stderr.match(/warn/g)).toHaveLength(1);

    const [, attach] = /To attach a console: (.*)/.exec(stderr) ?? [];
    expect((await shell(`echo watch list | ${attach} --json`)).stdout).toContain('"on":true,"everySeconds":10');
    const results = await Promise.all(
      ['status', 'status', 'runs', 'timeline'].map((command) => query(`${command} ${paths.join(' ')}`)),
    );
    expect(results.map(({ code, stderr: warnings }) => [code, warnings])).toEqual(Array(4).fill([0, '']));
    expect(results[3]?.results[0]?.entries).not.toEqual([]);
    service.kill('SIGTERM');
    expect(await once(service, 'exit')).toEqual([0, null]);
  });

  test('the service opens an incident for an outage', async () => {
    await addCluster('watched', 'downgraded-all');
    writeConfig('watched.yaml', ['watched'], '    watch: {every: 10s}\n');
    const paths = '--config watched.yaml --data watched';
    startService(paths.split(' '), {});
    await expect
      .poll(async () => (await shell(`lockstep timeline ${paths} --json`)).stdout, { timeout: 120_000, interval: 1000 })
      .toContain('incident-opened');
  });

  test('a service without a metrics port completes a recovery that attached consoles request and approve', async () => {
    await addCluster('broken', 'downgraded-all');
    writeConfig('broken.yaml', ['broken']);
    const paths = '--config broken.yaml --data broken';
    const service = startService(paths.split(' '), {});
    const { socket } = getConsoleSocketPaths(join(home, 'broken'));
    await expect.poll(() => existsSync(socket), { timeout: 120_000 }).toBe(true);
    await shell(`echo 'recover broken' | lockstep console ${paths}`);
    const approved = await shell(`echo approve | lockstep console ${paths}`);
    expect(approved).toMatchObject({ code: 0, stderr: expect.stringContaining(`(PID ${service.pid})`) });
    expect(await query(`runs ${paths}`)).toMatchObject({ results: [{ runs: [{ state: 'succeeded' }] }] });
    expect(await query(`status ${paths}`)).toMatchObject({ code: 0 });
  });

  test('a standalone console that leaves a scheduled run behind says that nothing will start it', async () => {
    await addCluster('later', 'downgraded-all');
    writeConfig('later.yaml', ['later']);
    const console = 'lockstep console --config later.yaml --data later';
    const planned = await shell(`echo 'recover later --at 2h' | ${console}`);
    expect(planned.stderr).not.toContain('warning');
    const approved = await shell(`echo approve | ${console}`);
    expect(approved.code).toBe(0);
    expect(approved.stderr).toMatch(/warning: Run r\w+ on later is scheduled for .*\n.*lockstep start --config/);
  });
});
