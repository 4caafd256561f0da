/**
 * Tests the simulator as an SSH host. Scripts run under the real `sh` and must not affect the test machine.
 *
 * @covers src/simulator/host
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { loadConfig } from '../../src/config/load.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { ensureSimulator, stopSimulator } from '../../src/simulator/ensure.ts';
import { findUnprefixedPath } from '../../src/simulator/host/run-script.ts';
import { runSimulator, type Simulator } from '../../src/simulator/run.ts';
import type { ExecOutcome, Transport } from '../../src/ports/transport.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import { CLI } from '../support/runner/build.ts';
import ssh2 from 'ssh2';

const COMMON = '"$LOCKSTEP_ROOT/var/snap/lxd/common"';

let dir: string;
let simulator: Simulator;
let transport: Transport;

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'lockstep-host-'));
  simulator = await runSimulator({ scenario: 'healthy', dir, idleMs: 0 });
  transport = createSshTransport({ clock: createClock(), timers: createTimers(), log: SILENT_LOG });
});

afterAll(async () => {
  await transport.close();
  await simulator.close();
  expect(processesBelow(dir)).toEqual([]);
  rmSync(dir, { recursive: true, force: true });
});

function loadCluster(config: string): ClusterConfig {
  const loaded = loadConfig({ cwd: tmpdir(), env: {}, clustersPath: config, clusters: 'required' });
  const cluster = loaded.ok ? loaded.value.clusters[0] : undefined;
  if (cluster === undefined) throw new Error(`no cluster in ${config}`);
  return cluster;
}

async function run(script: string, member = 'm1', sudo = true): Promise<ExecOutcome> {
  const cluster = loadCluster(simulator.config);
  const found = cluster.members.find((one) => one.name === member);
  if (found === undefined) throw new Error(`no ${member}`);
  const target = { cluster: cluster.name, member: found, ssh: { ...cluster.ssh, sudo } };
  return transport.exec(target, { text: script, timeoutMs: 20_000 });
}

function readStdout(outcome: ExecOutcome): string {
  return 'stdout' in outcome ? Buffer.from(outcome.stdout).toString('latin1') : JSON.stringify(outcome);
}

/** Returns the PIDs of processes whose working directory is inside the folder. */
function processesBelow(folder: string): readonly string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
    } catch {
      return false;
    }
  });
}

/** Runs a command over SSH directly, without the `sh` wrapper that Lockstep's transport adds. */
function rawExec(script: string): Promise<{ readonly code: number | null; readonly signal: string | undefined }> {
  const cluster = loadCluster(simulator.config);
  const [member] = cluster.members;
  if (member === undefined) throw new Error('no member');
  const client = new ssh2.Client();
  return new Promise((resolve, reject) => {
    client.on('error', reject);
    client.on('ready', () => {
      client.exec(script, (error, channel) => {
        if (error !== undefined) reject(error);
        else
          channel.resume().on('exit', (code: number | null, signal?: string) => {
            client.end();
            resolve({ code, signal });
          });
      });
    });
    const privateKey = readFileSync(join(dir, 'keys/client'));
    client.connect({ host: member.host, port: member.port, username: 'ops', privateKey });
  });
}

describe('scripts', () => {
  test('preserves output bytes, separate streams and the exit code', async () => {
    const outcome = await run(`printf '\\000\\377\\012a'; printf 'oops' >&2; exit 37`);

    expect(outcome).toMatchObject({ kind: 'exited', code: 37 });
    expect(readStdout(outcome)).toBe('\u0000\u00ff\na');
    expect('stderr' in outcome && Buffer.from(outcome.stderr).toString()).toBe('oops');
  });

  test('reports termination by a signal', async () => {
    expect(await rawExec('kill -9 $$')).toEqual({ code: null, signal: 'SIGKILL' });
  });

  test('refuses to run a script with an LXD path that is not prefixed by a variable', async () => {
    const outcome = await run(`echo ran; cat /var/snap/lxd/common/state`);

    expect(outcome).toMatchObject({ kind: 'exited', code: 126 });
    expect(readStdout(outcome)).toBe('');
  });

  test.each([
    ['cat "$C/lxd/x"; ls "$LOCKSTEP_ROOT/var/snap/lxd"', true],
    ['S="${R}"/snap/lxd', true],
    ['R=${LOCKSTEP_ROOT:-}; C="$R/var/snap/lxd/common"', true],
    ['PATH="$PATH:/snap/bin"', true],
    ['rm -rf /snap/lxd/current', false],
    ['cat /var/snap/lxd/common/state', false],
    ['echo "$R" /var/snap/lxd', false],
  ])('%s: allowed %s', (script, allowed) => {
    expect(findUnprefixedPath(script) === null).toBe(allowed);
  });

  test('runs as root with sudo, and snapd denies access without it', async () => {
    expect(readStdout(await run('id -u'))).toBe('0\n');
    expect(readStdout(await run('id -u', 'm1', false))).toBe('1000\n');
    expect(await run('snap stop lxd', 'm1', false)).toMatchObject({ kind: 'exited', code: 1 });
  });

  test('a hanging command ends at its own timeout, and the member keeps responding', async () => {
    const stop = `systemctl stop snap.lxd.daemon.unix.socket; kill -TERM "$(cat ${COMMON}/lxd.pid)"; sleep 1`;

    expect(readStdout(await run(`${stop}; timeout 1 lxd waitready; echo $?; id -u`, 'm3'))).toBe('124\n0\n');
  });
});

describe('fake tools', () => {
  test('snap, systemctl and lxd report the state of the simulated member', async () => {
    const output = readStdout(
      await run('snap list lxd; systemctl is-active snap.lxd.daemon; lxd --version; uname -nm; hostname'),
    );

    expect(Buffer.from(output, 'latin1').toString()).toBe(
      [
        'Name  Version         Rev    Tracking     Publisher   Notes',
        'lxd   5.21.3-75def3c  32455  5.21/stable  canonical✓  held',
        'active',
        '5.21.3 LTS',
        'm1 x86_64',
        'm1',
        '',
      ].join('\n'),
    );
  });

  test('snap and systemctl print the same output as on a real host', async () => {
    const show = 'systemctl show -p UnitFileState --value snap.lxd.daemon.service snap.lxd.daemon.unix.socket';
    expect(readStdout(await run('snap changes lxd 2>&1', 'm2'))).toBe('no changes found\n');
    expect(readStdout(await run(`snap stop --disable lxd >/dev/null; ${show}`, 'm2'))).toBe('static\n\ndisabled\n');
    const started = readStdout(await run('snap start --enable lxd; snap services lxd', 'm2'));
    expect(started).toMatch(/^Started\.\n[^]*lxd\.daemon +enabled +active/);
  });

  test('curl over the Unix socket returns the same status and exit code as the real curl', async () => {
    const get = `curl -s -m 2 -o /dev/null -w '%{http_code}\\n' --unix-socket ${COMMON}/lxd/unix.socket`;

    expect(readStdout(await run(`${get} http://lxd/internal/ready; echo $?`))).toBe('200\n0\n');
    expect(readStdout(await run(`curl -sf --unix-socket /nowhere http://lxd/1.0; echo $?`))).toBe('7\n');
  });

  test('lxd sql reads the simulated database', async () => {
    expect(readStdout(await run(`lxd sql global "SELECT name, api_extensions FROM nodes WHERE id < 3"`))).toBe(
      '+------+----------------+\n| name | api_extensions |\n+------+----------------+\n| m1   | 402            |\n| m2   | 402            |\n+------+----------------+\n',
    );
  });

  test('the process table lists the daemon and the instances, and pgrep sees no host process', async () => {
    expect(readStdout(await run(`pgrep -fa '^\\[lxc monitor\\]' | cut -d' ' -f3-`))).toBe(
      'monitor] /var/snap/lxd/common/lxd/containers web1\nmonitor] /var/snap/lxd/common/lxd/containers db1\n',
    );
    expect(readStdout(await run('pgrep -c -x sh; pgrep -c -f node'))).toBe('0\n0\n');
    expect(readStdout(await run(`readlink "$LOCKSTEP_ROOT/proc/$(cat ${COMMON}/lxd.pid)/exe"`))).toBe(
      `${join(dir, 'members/m1/snap/lxd/32455/sbin/lxd')}\n`,
    );
  });

  test('SIGTERM from the shell stops the simulated daemon and leaves its instances running', async () => {
    const before = readStdout(await run(`pgrep -f '^\\[lxc monitor\\]'`, 'm2'));
    const script = `systemctl stop snap.lxd.daemon.unix.socket; kill -TERM "$(cat ${COMMON}/lxd.pid)"
n=0; until [ "$(cat ${COMMON}/state)" = shutdown ] || [ $n = 50 ]; do sleep 0.1; n=$((n + 1)); done
systemctl is-active snap.lxd.daemon; pgrep -f '^\\[lxc monitor\\]'`;

    expect(readStdout(await run(script, 'm2'))).toBe(`inactive\n${before}`);
  });

  test('kill cannot signal a host process', async () => {
    expect(readStdout(await run(`env kill -s KILL ${String(process.pid)}; echo $?`))).toBe('1\n');
  });
});

describe('lifecycle', () => {
  test('restores addresses, keys, instances and daemon state after a restart', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lockstep-again-'));
    const first = await runSimulator({ scenario: 'downgraded-all', dir: folder, idleMs: 0 });
    const pids = first.world.state.members.map((member) => member.instances.map(({ pid }) => pid));
    const knownHosts = readFileSync(join(folder, 'known_hosts'), 'utf8');
    await first.close();
    expect(existsSync(join(folder, 'rehearsal.json'))).toBe(false);

    const second = await runSimulator({ scenario: 'downgraded-all', dir: folder, idleMs: 0 });

    expect(second.info.members).toEqual(first.info.members);
    expect(second.world.state.members.map((member) => member.instances.map(({ pid }) => pid))).toEqual(pids);
    expect(readFileSync(join(folder, 'known_hosts'), 'utf8')).toBe(knownHosts);
    expect(second.world.state.members.every((member) => member.unit.restarts > 10)).toBe(true);
    await second.close();
    expect(processesBelow(folder)).toEqual([]);
    rmSync(folder, { recursive: true, force: true });
  });

  test('refuses to start a second simulator in the same directory', async () => {
    await expect(runSimulator({ scenario: 'healthy', dir })).rejects.toThrow('already running in');
  });

  test('exits when idle', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lockstep-idle-'));
    const idle = await runSimulator({ scenario: 'healthy', dir: folder, idleMs: 1 });

    await idle.ended;

    expect(existsSync(join(folder, 'rehearsal.json'))).toBe(false);
    rmSync(folder, { recursive: true, force: true });
  });

  test('reuses a running simulator process, and stops it together with its children', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lockstep-child-'));
    const command = [process.execPath, CLI];

    const started = await ensureSimulator({ dir: folder, scenario: 'healthy', command });
    const found = await ensureSimulator({ dir: folder, scenario: null, command });

    expect([started.started, found.started]).toEqual([true, false]);
    expect(found.pid).toBe(started.pid);
    expect(await stopSimulator(folder)).toBe(true);
    expect(existsSync(`/proc/${String(started.pid)}`) && isRunning(started.pid)).toBe(false);
    expect(processesBelow(folder)).toEqual([]);
    expect(await stopSimulator(folder)).toBe(false);
    rmSync(folder, { recursive: true, force: true });
  });
});

/** Treats a zombie that its parent has not reaped yet as exited. */
function isRunning(pid: number): boolean {
  return !execFileSync('sh', ['-c', `cat /proc/${String(pid)}/stat 2>/dev/null || echo gone`], {
    encoding: 'utf8',
  }).match(/\) Z |gone/);
}
