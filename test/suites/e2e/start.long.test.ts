/**
 * Tests `lockstep start` while another process has locked the data directory. The service makes no connections, because
 * it opens the directory first.
 *
 * @covers src/adapters/sqlite/directory-lock.ts src/cli/service/start-command.ts
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { launch, type RunningProcess } from '../../support/e2e/cli.ts';

const CLI = fileURLToPath(new URL('../../../dist/src/cli.js', import.meta.url));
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

function start(...more: readonly string[]): RunningProcess {
  const args = ['start', '--config', join(home.path, 'clusters.yaml'), '--data', home.path, ...more];
  const running = launch(args, '', [`--env-file=${join(home.path, 'env')}`, CLI]);
  onTestFinished(() => {
    running.child.kill('SIGKILL');
  });
  return running;
}

test('exits with 2 and names the process that has locked the data directory', async () => {
  const result = await start().ended;
  expect(result.code, result.stderr).toBe(2);
  expect(result.stderr).toContain('in use by process');
});

test('with --wait, reports the lock and waits until it receives SIGTERM', async () => {
  const { child, ended } = start('--wait');
  if (child.stderr === null) throw new Error('the child has no standard error');
  const [output] = (await once(child.stderr, 'data')) as [string];
  expect(output).toMatch(/^lockstep: waiting: .* in use by process \d+/);
  child.kill('SIGTERM');
  expect((await ended).code).toBe(0);
});
