import { chmodSync, lstatSync, readFileSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { appendKnownHosts } from '../../../src/adapters/ssh/append-known-hosts.ts';
import { useSshHarness } from '../../support/ssh/harness.ts';
import { generateTestKey, getSharedRsaKey } from '../../support/ssh/keys.ts';

const harness = useSshHarness();
const ed = generateTestKey();
const other = generateTestKey();
const rsa = getSharedRsaKey();
const m1 = { host: 'm1', port: 22, key: ed.publicBlob };

function writeHostsFile(text: string): string {
  return harness.world().writeFile('hosts', text);
}

describe('appending to known_hosts', () => {
  test('creates a missing file with mode 0600 and a missing directory with mode 0700', async () => {
    const directory = join(harness.world().directory, 'new');
    const path = join(directory, 'known_hosts');
    expect(await appendKnownHosts(path, [m1])).toEqual({ ok: true, value: { added: 1, alreadyKnown: 0 } });
    expect(readFileSync(path, 'utf8')).toBe(`m1 ${ed.publicText}\n`);
    expect([statSync(path).mode & 0o777, statSync(directory).mode & 0o777]).toEqual([0o600, 0o700]);
    expect(readdirSync(directory)).toEqual(['known_hosts']);
  });

  test('preserves the existing bytes and the file mode, and adds a missing final newline', async () => {
    const before = `# mine\nbroken line\r\nm2 ${rsa.publicText}`;
    const path = writeHostsFile(before);
    chmodSync(path, 0o644);
    await appendKnownHosts(path, [m1, { host: 'M1', port: 2222, key: rsa.publicBlob }]);
    const expected = `${before}\nm1 ${ed.publicText}\n[m1]:2222 ${rsa.publicText}\n`;
    expect(readFileSync(path, 'utf8')).toBe(expected);
    expect(statSync(path).mode & 0o777).toBe(0o644);
  });

  test('does not write a key twice', async () => {
    const path = writeHostsFile(`m1 ${ed.publicText}\n`);
    expect(await appendKnownHosts(path, [m1, m1])).toEqual({ ok: true, value: { added: 0, alreadyKnown: 2 } });
    expect(readFileSync(path, 'utf8')).toBe(`m1 ${ed.publicText}\n`);
  });

  test('adds a key of another type next to the known key', async () => {
    const path = writeHostsFile(`m1 ${rsa.publicText}\n`);
    expect(await appendKnownHosts(path, [m1])).toMatchObject({ ok: true, value: { added: 1 } });
  });

  test.each([
    ['a different key of the same type', `m1 ${other.publicText}\n`],
    ['a revocation of the key', `@revoked * ${ed.publicText}\n`],
  ])('writes nothing and suggests ssh-keygen -R if the file contains %s', async (_, before) => {
    const path = writeHostsFile(before);
    const result = await appendKnownHosts(path, [{ host: 'm2', port: 22, key: rsa.publicBlob }, m1]);
    expect(result).toMatchObject({ ok: false, error: { kind: 'conflict', host: 'm1' } });
    expect(!result.ok && result.error.text).toContain("ssh-keygen -R 'm1'");
    expect(readFileSync(path, 'utf8')).toBe(before);
  });

  test('writes through a symbolic link without replacing it', async () => {
    const real = writeHostsFile('');
    const link = join(harness.world().directory, 'link');
    symlinkSync(real, link);
    await appendKnownHosts(link, [m1]);
    expect([lstatSync(link).isSymbolicLink(), readFileSync(real, 'utf8')]).toEqual([true, `m1 ${ed.publicText}\n`]);
  });

  test.each(['m1\nevil', 'a b', '*', 'm1,m2', '!m1', '|1|x', '#', '@revoked'])(
    'rejects the host name %j, which would not be parsed as a single literal name',
    async (host) => {
      const path = writeHostsFile('');
      expect(await appendKnownHosts(path, [{ ...m1, host }])).toMatchObject({
        ok: false,
        error: { kind: 'unwritable' },
      });
      expect(readFileSync(path, 'utf8')).toBe('');
    },
  );

  test('returns an error when the path is not writable', async () => {
    const path = join(writeHostsFile('a file'), 'known_hosts');
    expect(await appendKnownHosts(path, [m1])).toMatchObject({ ok: false, error: { kind: 'unwritable' } });
  });
});
