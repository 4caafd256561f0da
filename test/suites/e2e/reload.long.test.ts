/**
 * Tests `lockstep reload` against a process that locks the data directory as the service does.
 *
 * @covers src/cli/service/reload*
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { launch, run } from '../../support/e2e/cli.ts';
import { bundleScript } from '../../support/system/bundle-script.ts';

const SERVICE = fileURLToPath(new URL('../../support/e2e/reloading-process.ts', import.meta.url));
const yaml = (name: string, key = 'key'): string => `clusters:
  ${name}:
    members: [{name: m1, host: 127.0.0.1}]
    ssh: {user: ops, ${key}: key, knownHosts: known_hosts}
`;

let home = '';
const pathTo = (name: string): string => join(home, name);
const reload = () => run(['reload', '--data', pathTo('data')]);

beforeEach(() => {
  const folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  home = folder.path;
  mkdirSync(pathTo('data'));
  writeFileSync(pathTo('known_hosts'), '');
  const key = '-----BEGIN RSA PRIVATE KEY-----\nMIIE\n-----END RSA PRIVATE KEY-----\n';
  writeFileSync(pathTo('key'), key, { mode: 0o600 });
  writeFileSync(pathTo('clusters.yaml'), yaml('prod'));
});

async function startService(...more: readonly string[]) {
  const program = [bundleScript(SERVICE)];
  const service = launch([pathTo('data'), pathTo('clusters.yaml'), ...more], null, program);
  onTestFinished(() => void service.child.kill('SIGKILL'));
  await service.printed(/^ready$/m);
  return service;
}

test('reports an accepted configuration, and exits with 2 for a rejected one', async () => {
  const service = await startService();
  writeFileSync(pathTo('clusters.yaml'), yaml('stage'));
  expect(await reload()).toMatchObject({ code: 0, stdout: 'Configuration reloaded. Clusters: stage.\n' });
  await service.printed(/^reconfigured$/m);
  writeFileSync(pathTo('clusters.yaml'), yaml('stage', 'kye'));
  const refused = await reload();
  expect(refused).toMatchObject({ code: 2, stdout: '' });
  expect(refused.stderr).toMatch(/clusters\.yaml:4: error: .*kye/);
  expect(refused.stderr).toContain('previous configuration is still in effect');
  writeFileSync(pathTo('clusters.yaml'), yaml('prod'));
  expect(await reload()).toMatchObject({ code: 0, stdout: 'Configuration reloaded. Clusters: prod.\n' });
  service.child.kill('SIGTERM');
  expect((await service.ended).stdout).toMatch(/ended\n$/);
});

test('does not signal a process that cannot reload, because the signal would terminate it', async () => {
  const service = await startService('old');
  const { code, stderr } = await reload();
  expect({ code, stderr }).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('does not support reloading') as string,
  });
  expect(service.child.exitCode).toBeNull();
});

test('reports that no service is running and creates no lock database', async () => {
  const { code, stderr } = await reload();
  expect({ code, stderr }).toMatchObject({ code: 2, stderr: expect.stringContaining('No running service') as string });
  expect(existsSync(pathTo('data/lock.db'))).toBe(false);
});
