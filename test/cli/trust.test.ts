/** `lockstep trust` as it is typed for the first time: before there is a known_hosts. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { trustCommand } from '../../src/cli/trust.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';

const scratch = makeTemporaryDirectory();
afterEach(() => {
  vi.restoreAllMocks();
  scratch.remove();
});

/** A port where nobody listens any more. */
async function closedPort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

test('it does not warn that it has to be run', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  writeFileSync(join(scratch.path, 'key'), privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
  const config = join(scratch.path, 'clusters.yaml');
  const members = `members: [{name: m1, host: 127.0.0.1, port: ${await closedPort()}}]`;
  writeFileSync(config, `clusters: {prod: {${members}, ssh: {user: ops, key: key, knownHosts: known_hosts}}}\n`);
  const told = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  expect(await trustCommand(['prod', '--config', config])).toBe(1);
  expect(told.mock.calls.join('')).not.toContain('lockstep trust');
});
