/**
 * Checks that Lockstep can use the private key formats that OpenSSH reads: each key signs a challenge, and its public
 * key verifies the signature.
 */
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { parsePrivateKey } from '../../../src/adapters/ssh/private-key.ts';
import { generateTestKey } from '../../support/ssh/keys.ts';

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const ed = generateKeyPairSync('ed25519').privateKey;
const openSshKey = generateTestKey();

function pem(key: KeyObject, type: 'pkcs1' | 'pkcs8' | 'sec1'): string {
  return key.export({ type, format: 'pem' }).toString();
}

describe('parsing a private key', () => {
  test.each<[string, string, string]>([
    ['in OpenSSH format', openSshKey.privateText, 'ssh-ed25519'],
    [
      'in OpenSSH format, followed by its public key',
      `${openSshKey.privateText}\n${openSshKey.publicText} me@here\n`,
      'ssh-ed25519',
    ],
    ['in PEM', pem(rsa, 'pkcs1'), 'ssh-rsa'],
    ['in PEM with trailing spaces', pem(rsa, 'pkcs1').replaceAll('\n', '  \n'), 'ssh-rsa'],
    ['in PEM with Windows line endings', pem(rsa, 'pkcs1').replaceAll('\n', '\r\n'), 'ssh-rsa'],
    ['in PEM without a final newline', pem(rsa, 'pkcs1').trimEnd(), 'ssh-rsa'],
    ['in PKCS#8, RSA', pem(rsa, 'pkcs8'), 'ssh-rsa'],
    [
      'in PKCS#8 with leading text, as openssl pkcs12 writes it',
      `Bag Attributes\n    x: 1\n${pem(rsa, 'pkcs8')}`,
      'ssh-rsa',
    ],
    ['in PKCS#8, ECDSA', pem(ec, 'pkcs8'), 'ecdsa-sha2-nistp256'],
    ['in SEC 1', pem(ec, 'sec1'), 'ecdsa-sha2-nistp256'],
    ['in PKCS#8, Ed25519', pem(ed, 'pkcs8'), 'ssh-ed25519'],
    ['with a byte-order mark', `\ufeff${pem(rsa, 'pkcs8')}`, 'ssh-rsa'],
  ])('accepts a key %s', (_, text, type) => {
    const key = parsePrivateKey(Buffer.from(text));
    if (key instanceof Error) throw key;
    expect([key.type, key.isPrivateKey()]).toEqual([type, true]);
    const signature = key.sign(Buffer.from('challenge'));
    if (signature instanceof Error) throw signature;
    expect(key.verify(Buffer.from('challenge'), signature)).toBe(true);
  });

  test('reports that a key is protected by a passphrase', () => {
    const encrypted = rsa.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }).toString();
    for (const text of [encrypted, generateTestKey('ed25519', 'x').privateText]) {
      const parsed = parsePrivateKey(Buffer.from(text));
      expect(parsed instanceof Error && parsed.message).toMatch(/passphrase|encrypted/i);
    }
  });

  test('returns an error for a truncated or invalid key', () => {
    for (const text of ['', 'hello', pem(rsa, 'pkcs8').slice(0, 300), pem(rsa, 'pkcs8').replace(/M/g, '!')]) {
      expect(parsePrivateKey(Buffer.from(text)), text.slice(0, 40)).toBeInstanceOf(Error);
    }
  });
});
