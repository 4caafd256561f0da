/**
 * Node.js reads `NODE_EXTRA_CA_CERTS` only at startup, so the request is sent by a child process.
 *
 * @covers src/adapters/http
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../support/runner/build.ts';
import { createHttp2Front } from '../../support/system/http2-front.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { TLS } from '../../support/system/tls.ts';

const SCRIPT = `import(process.argv[1])
  .then(({ fetchResponse }) => fetchResponse(process.argv[2]))
  .then(({ status }) => console.log(status), ({ cause }) => console.log(cause.code))`;

test('trusts a private certificate authority only if NODE_EXTRA_CA_CERTS names it', async () => {
  const listener = await createHttp2Front().listen(async (_, response) => void response.writeHead(204).end());
  onTestFinished(() => listener.close());
  const folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  const certificate = join(folder.path, 'ca.pem');
  writeFileSync(certificate, TLS.cert);
  const args = ['-e', SCRIPT, join(ROOT, 'dist/src/adapters/http/client.js'), listener.url('http')];
  const send = async (env: NodeJS.ProcessEnv) => (await promisify(execFile)(process.execPath, args, { env })).stdout;

  expect(await send({ NODE_EXTRA_CA_CERTS: certificate })).toBe('204\n');
  expect(await send({})).toBe('DEPTH_ZERO_SELF_SIGNED_CERT\n');
});
