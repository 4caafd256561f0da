/**
 * The service while something else has its data directory. Nothing is connected to: that comes after the directory.
 *
 * @module-tag long
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openStore } from '../../src/adapters/sqlite/open-store.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { launch, type Running } from './cli.ts';

const CLI = fileURLToPath(new URL('../../dist/src/cli.js', import.meta.url));
const CLUSTERS = `clusters:
  prod:
    members: [{name: m1, host: 127.0.0.1}]
    ssh: {user: ops, agent: true, knownHosts: known_hosts}
`;
const home = makeTemporaryDirectory();
let holder: ReturnType<typeof openStore>;

beforeAll(async () => {
  writeFileSync(join(home.path, 'clusters.yaml'), CLUSTERS);
  writeFileSync(join(home.path, 'known_hosts'), '');
  writeFileSync(
    join(home.path, 'env'),
    `DISCORD_BOT_TOKEN=${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}\nSSH_AUTH_SOCK=/none\n`,
  );
  holder = openStore({ dataDir: home.path, command: 'a console', clock: { nowMs: () => 0 } });
  if (!holder.ok) throw new Error(holder.error.text);
});

afterAll(async () => {
  if (holder.ok) await holder.value.close();
  home.remove();
});

function start(...more: readonly string[]): Running {
  const args = ['start', '--config', join(home.path, 'clusters.yaml'), '--data', home.path, ...more];
  const running = launch(args, '', [`--env-file=${join(home.path, 'env')}`, CLI]);
  onTestFinished(() => {
    running.child.kill('SIGKILL');
  });
  return running;
}

test('it ends with 2 and says who has the directory', async () => {
  const ended = await start().ended;
  expect(ended.code, ended.stderr).toBe(2);
  expect(ended.stderr).toContain('in use by process');
});

test('with --wait it says so and waits, until it is told to end', async () => {
  const { child, ended } = start('--wait');
  if (child.stderr === null) throw new Error('the child has no standard error');
  const [said] = (await once(child.stderr, 'data')) as [string];
  expect(said).toMatch(/^lockstep: waiting: .* in use by process \d+/);
  child.kill('SIGTERM');
  expect((await ended).code).toBe(0);
});
