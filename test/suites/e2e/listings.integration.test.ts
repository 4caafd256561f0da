/** `lockstep members`, `instances`, `warnings`, `operations` and `logs`: the built program on simulated clusters. */
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import type { JsonOutput } from '../../../src/json/data.ts';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import { DATA_SCHEMA } from '../../../src/json/data.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { run } from '../../support/e2e/cli.ts';

const folder = makeTemporaryDirectory();
afterAll(() => folder.remove());

async function start(scenario: string, access: AccessMode) {
  const simulator = await runSimulator({
    scenario,
    access,
    dir: join(folder.path, `${scenario}-${access}`),
    idleMs: 0,
  });
  onTestFinished(() => simulator.close());
  const lockstep = (line: string) =>
    run([...line.split(' '), '--config', simulator.config, '--data', join(folder.path, 'no-data')]);
  async function read<K extends JsonOutput['kind']>(kind: K, args: string, code = 0) {
    const result = await lockstep(`${kind} ${args} --json`);
    expect(result, result.stdout).toMatchObject({ code, stderr: '' });
    expect(result.stdout).not.toMatch(/\/lxd |simulated-secret/);
    const [{ health: _health, ...data }] = JSON.parse(result.stdout).results;
    return DATA_SCHEMA.parse(data) as Extract<JsonOutput, { kind: K }>;
  }
  return { lockstep, read, members: simulator.world.state.members };
}

describe.each(['read-only', 'restricted', 'shell'] as const)('with %s access', (access) => {
  test('a healthy cluster is listed', async () => {
    const { read, members } = await start('healthy', access);
    members[1]?.host.sessions.push({ pid: 5_999_999, app: 'lxc' });
    const roles = (await read('members', 'rehearsal')).members.map(({ role, status }) => `${role} ${status}`);
    expect(roles.toSorted()).toEqual(['leader online', 'voter online', 'voter online']);
    expect((await read('instances', 'm2')).instances).toMatchObject([
      { name: 'db2', state: 'running', lastRecorded: 'running', type: 'container' },
      { name: 'web2' },
    ]);
    expect(await read('warnings', 'rehearsal')).toMatchObject({ error: null, source: { kind: 'live' } });
    expect((await read('operations', 'rehearsal m2')).operations).toMatchObject([{ member: 'm2', class: 'websocket' }]);
    expect((await read('logs', 'm3 --since 30d')).lines.map(({ text }) => text)).toContain('=> Starting LXD');
  });
});

test('during an outage, the commands say what they know and start no daemon', async () => {
  const { lockstep, read, members } = await start('stopped-all', 'read-only');
  expect((await read('members', 'rehearsal')).members).toMatchObject([{ daemon: 'stopped', status: null }, {}, {}]);
  const { source, instances } = await read('instances', 'rehearsal');
  expect([source?.kind, instances.length]).toEqual(['disk', 6]);
  expect(await read('warnings', 'rehearsal')).toMatchObject({ error: null, source: { kind: 'disk' } });
  expect((await read('operations', 'rehearsal', 1)).error).toMatchObject({
    code: 'no-source',
    next: expect.stringContaining('lockstep explain rehearsal'),
  });
  const log = await lockstep('logs m1 --lines 2');
  expect(log).toMatchObject({ code: 0, stderr: expect.stringContaining('--lines') });
  expect(log.stdout).toMatch(/^(?:\d{4}-\S+Z \S+: .*\n){2}$/);
  expect(members.map(({ daemon }) => daemon)).toEqual([null, null, null]);
});

test('a log that cannot be read is an error with exit code 1, and a wrong name one with 2', async () => {
  const { lockstep } = await start('host-key-changed', 'shell');
  const results = await Promise.all(['logs m1', 'logs m2', 'logs m3'].map(lockstep));
  expect(results.filter(({ code }) => code !== 0)).toMatchObject([
    { code: 1, stdout: '', stderr: expect.stringMatching(/Cannot read the log.*\nNext: .*lockstep explain/) },
  ]);
  expect(await lockstep('logs m9')).toMatchObject({ code: 2, stderr: expect.stringContaining('m1, m2, m3') });
});

test("LXD's warning about an offline member is found by that member's name", async () => {
  const { read } = await start('partition', 'restricted');
  expect((await read('warnings', 'm3')).warnings).toMatchObject([{ type: 'Offline cluster member' }]);
});
