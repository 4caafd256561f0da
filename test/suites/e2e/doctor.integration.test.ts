/** Tests `lockstep doctor` as a user runs it: the built program, on a simulated cluster and against a real sshd. */
import { exec } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parseDocument } from 'yaml';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { runSimulator, type Simulator } from '../../../src/simulator/run.ts';
import { DATA_SCHEMA } from '../../../src/json/data.ts';
import { generateTestKey } from '../../support/ssh/keys.ts';
import { findSshdSkipReason, startSshd } from '../../support/ssh/sshd.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { run } from '../../support/e2e/cli.ts';

const folder = makeTemporaryDirectory();
afterAll(() => folder.remove());

function write(name: string, text: string): string {
  const path = join(folder.path, name);
  writeFileSync(path, text, { mode: 0o600 });
  return path;
}

function doctor(config: string, data: string, ...args: readonly string[]) {
  return run(['doctor', ...args, '--config', config, '--data', join(folder.path, data)]);
}

/** Parses all of standard output as one document, and returns the checks that failed. */
function listFailures(stdout: string) {
  return DATA_SCHEMA.parse(JSON.parse(stdout)).checks.filter(({ state }) => state === 'fail');
}

describe.skipIf(process.platform !== 'linux')('on a simulated cluster', () => {
  let simulator: Simulator;
  /** A real cluster's configuration for the simulator's members, with a channel and somebody to mention in it. */
  let alerting: string;
  beforeAll(async () => {
    simulator = await runSimulator({ scenario: 'healthy', dir: join(folder.path, 'simulator'), idleMs: 0 });
    const document = parseDocument(readFileSync(simulator.config, 'utf8'));
    document.setIn(['clusters', 'rehearsal', 'channels'], { slack: 'C0123456789' });
    document.setIn(['clusters', 'rehearsal', 'notify'], ['slack:U01ALICE']);
    alerting = write('alerting.yaml', String(document));
  });
  afterAll(() => simulator.close());

  test('passes while another process holds the data directory, and ends with a shell command', async () => {
    const store = openStore({ dataDir: join(folder.path, 'held'), command: 'test', clock: { nowMs: () => 0 } }).value;
    onTestFinished(() => store.close());
    const { code, stdout, stderr } = await doctor(alerting, 'held', 'rehearsal');
    expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(/✓ {2}database/);
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /Next: (?:npx )?lockstep status rehearsal --config \S+ --data \S+ $/,
    );
  });

  test('fails if an alert would reach nobody, except in the trial', async () => {
    expect((await doctor(simulator.config, 'new')).code).toBe(0);
    const { code, stdout } = await doctor(
      write('silent.yaml', readFileSync(simulator.config, 'utf8')),
      'new',
      '--json',
    );
    expect([code, listFailures(stdout)]).toMatchObject([1, [{ id: 'alerts', target: 'rehearsal' }]]);
  });

  test('fails for a database that it cannot read, and still checks the members', async () => {
    mkdirSync(join(folder.path, 'corrupt'));
    write('corrupt/lockstep.db', 'not a database'.repeat(100));
    const { code, stdout } = await doctor(alerting, 'corrupt', '--json');
    expect([code, listFailures(stdout)]).toMatchObject([1, [{ id: 'database' }]]);
    expect(JSON.parse(stdout).checks).toContainEqual(expect.objectContaining({ id: 'members', state: 'ok' }));
  });

  test('exits 2 for an unknown cluster and suggests the right one', async () => {
    const { code, stderr } = await doctor(simulator.config, 'new', 'rehersal');
    expect([code, stderr]).toEqual([2, expect.stringContaining('lockstep doctor rehearsal --config')]);
  });

  test('reports an invalid configuration in the JSON document', async () => {
    const config = write('invalid.yaml', `${readFileSync(simulator.config, 'utf8')}nosuch: 1\n`);
    const { code, stdout } = await doctor(config, 'new', '--json');
    expect(code).toBe(2);
    expect(listFailures(stdout)).toContainEqual(
      expect.objectContaining({ id: 'config', next: expect.stringContaining('nosuch') }),
    );
  });
});

describe.skipIf(findSshdSkipReason() !== null)('against a real sshd', () => {
  async function configure(name: string, config: readonly string[]): Promise<string> {
    const key = generateTestKey('ed25519');
    const sshd = await startSshd({ authorizedKeys: [key], hostKeys: [generateTestKey('ed25519')], config });
    onTestFinished(() => sshd.close());
    const ssh = {
      user: sshd.user,
      key: write(`${name} key`, key.privateText),
      knownHosts: write(`${name}-hosts`, sshd.knownHostsText()),
    };
    const members = [{ name: 'm1', host: sshd.host, port: sshd.port }];
    const alerts = { channels: { slack: 'C0123456789' }, notify: ['slack:U01ALICE'] };
    return write(`${name}.yaml`, JSON.stringify({ clusters: { prod: { members, ssh, ...alerts } } }));
  }

  test('shows that a second factor is required, and does not ask for the key to be added', async () => {
    const config = await configure('factor', [
      'AuthenticationMethods publickey,password',
      'PasswordAuthentication yes',
    ]);
    const { code, stdout } = await doctor(config, 'new', '--json');
    expect([code, listFailures(stdout)]).toMatchObject([
      1,
      [{ id: 'login', detail: expect.stringContaining('second factor') }],
    ]);
    expect(stdout).not.toContain('authorized_keys');
  });

  test('prints an ssh command that logs in where the built-in client cannot', async () => {
    const config = await configure('umac', ['Ciphers aes256-ctr', 'MACs umac-128-etm@openssh.com']);
    const { code, stdout } = await doctor(config, 'new');
    expect([code, stdout]).toEqual([1, expect.stringMatching(/MAC/)]);
    const command = /^ +(ssh .*)$/m.exec(stdout)?.[1];
    expect(command).toContain('@127.0.0.1');
    expect((await promisify(exec)(`${command} echo logged in`)).stdout).toBe('logged in\n');
  });
});
