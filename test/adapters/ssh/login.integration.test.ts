import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { startAgent } from '../../support/ssh/agent.ts';
import { useSshHarness } from '../../support/ssh/harness.ts';
import { generateTestKey } from '../../support/ssh/keys.ts';

const harness = useSshHarness();
const request = { text: 'true', timeoutMs: 7000 };

async function loginWith(keyPath: string) {
  const server = await harness.serve();
  const outcome = await harness.transport().exec(harness.world().target(server, { keyPath }), request);
  return { server, outcome, text: outcome.kind === 'auth-failed' ? outcome.text : '' };
}

describe('logging in with a key file', () => {
  test('fails with the user name and the next step when the member rejects the key', async () => {
    const { outcome, text, server } = await loginWith(
      harness.world().writeFile('wrong', generateTestKey().privateText),
    );
    expect(outcome.kind).toBe('auth-failed');
    expect(text).toMatch(/rejected the key .*wrong for user ubuntu.*authorized_keys/);
    expect(server.commands).toEqual([]);
  });

  test('reports a required second factor instead of a rejected key', async () => {
    const server = await harness.serve({ secondFactor: 'keyboard-interactive' });
    const outcome = await harness.transport().exec(harness.world().target(server), request);
    const text = outcome.kind === 'auth-failed' ? outcome.text : '';
    expect(text).toMatch(/accepted the key.* second factor \(keyboard-interactive\).*Match User ubuntu/);
    expect(text).not.toContain('rejected');
  });

  test('fails without connecting when the file does not exist', async () => {
    const { text, server } = await loginWith(join(harness.world().directory, 'absent'));
    expect(text).toMatch(/absent does not exist.*ssh-keygen/);
    expect(server.acceptedSockets()).toBe(0);
  });

  test.each([0o640, 0o604, 0o660, 0o666])(
    'refuses a file with mode %o, as OpenSSH does, and suggests chmod',
    async (mode) => {
      const path = harness.world().writeFile('open', harness.world().clientKey.privateText);
      chmodSync(path, mode);
      const { text, server } = await loginWith(path);
      expect(text).toMatch(/accessible to other users \(mode 0\d+\).*chmod 600/);
      expect(server.acceptedSockets()).toBe(0);
    },
  );

  test('fails and suggests ssh-agent when the key has a passphrase', async () => {
    const { text } = await loginWith(
      harness.world().writeFile('locked', generateTestKey('ed25519', 'secret').privateText),
    );
    expect(text).toMatch(/has a passphrase.*ssh-add.*agent: true/);
  });

  test('fails when the file does not contain a key', async () => {
    const { text } = await loginWith(harness.world().writeFile('junk', 'not a key\n'));
    expect(text).toMatch(/not a usable private key/);
  });

  test('fails when the file contains only a public key', async () => {
    const { text } = await loginWith(harness.world().writeFile('id.pub', `${generateTestKey().publicText}\n`));
    expect(text).toMatch(/no private key found/);
  });

  test.each(['ecdsa', 'rsa'] as const)('succeeds with a key of type %s', async (type) => {
    const key = generateTestKey(type);
    const server = await harness.serve({ authorizedKeys: [key] });
    const keyPath = harness.world().writeFile('key', key.privateText);
    expect(await harness.transport().exec(harness.world().target(server, { keyPath }), request)).toMatchObject({
      kind: 'exited',
    });
  });

  test('reloads the key after the file changes', async () => {
    const server = await harness.serve();
    const transport = harness.transport();
    const keyPath = harness.world().writeFile('key', generateTestKey().privateText);
    const target = harness.world().target(server, { keyPath });
    const refused = await transport.exec(target, request);
    writeFileSync(keyPath, harness.world().clientKey.privateText);
    const allowed = await transport.exec(target, request);
    expect([refused.kind, allowed.kind]).toEqual(['auth-failed', 'exited']);
  });
});

describe('logging in with ssh-agent', () => {
  const agentOnly = { keyPath: null, agent: true };

  test("succeeds when the accepted key is not the agent's first key", async () => {
    const server = await harness.serve();
    const socket = join(harness.world().directory, 'agent');
    const agent = await startAgent(socket, [generateTestKey(), harness.world().clientKey]);
    const outcome = await harness
      .transport({ agentSocket: socket })
      .exec(harness.world().target(server, agentOnly), request);
    await agent.close();
    expect(outcome).toMatchObject({ kind: 'exited' });
  });

  test('fails when the agent has no key that the member accepts', async () => {
    const server = await harness.serve();
    const socket = join(harness.world().directory, 'agent');
    const agent = await startAgent(socket, [generateTestKey()]);
    const outcome = await harness
      .transport({ agentSocket: socket })
      .exec(harness.world().target(server, agentOnly), request);
    await agent.close();
    expect(outcome).toMatchObject({ kind: 'auth-failed' });
    expect(outcome.kind === 'auth-failed' && outcome.text).toContain('ssh-add');
  });

  test('fails when the agent socket does not exist', async () => {
    const server = await harness.serve();
    const outcome = await harness
      .transport({ agentSocket: join(harness.world().directory, 'gone') })
      .exec(harness.world().target(server, agentOnly), request);
    expect(outcome).toMatchObject({ kind: 'auth-failed' });
    expect(outcome.kind === 'auth-failed' && outcome.text).toMatch(/Cannot use ssh-agent/);
  });

  test('fails without connecting when SSH_AUTH_SOCK is not set', async () => {
    const server = await harness.serve();
    const outcome = await harness.transport().exec(harness.world().target(server, agentOnly), request);
    expect(outcome.kind === 'auth-failed' && outcome.text).toContain('SSH_AUTH_SOCK');
    expect(server.acceptedSockets()).toBe(0);
  });
});
