/** The first use of `lockstep trust`, before a known_hosts file exists. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { trustCommand } from '../../../src/cli/admin/trust-command.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const scratch = makeTemporaryDirectory();
afterEach(() => {
  vi.restoreAllMocks();
  scratch.remove();
});

/** Returns a loopback port on which nothing is listening. */
async function closedPort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

test('lockstep trust does not print the warning that tells the user to run lockstep trust', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  writeFileSync(join(scratch.path, 'key'), privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  const config = join(scratch.path, 'clusters.yaml');
  const members = `members: [{name: m1, host: 127.0.0.1, port: ${await closedPort()}}]`;
  writeFileSync(config, `clusters: {prod: {${members}, ssh: {user: ops, key: key, knownHosts: known_hosts}}}\n`);
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  expect(await trustCommand(['prod', '--config', config])).toBe(1);
  expect(stderr.mock.calls.join('')).not.toContain('lockstep trust');
});
