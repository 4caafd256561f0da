/** Every key that OpenSSH reads logs in: each form signs, and its own public half verifies. */
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { parsePrivateKey } from '../../../src/adapters/ssh/private-key.ts';
import { generateTestKey } from '../../support/ssh/keys.ts';

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const ed = generateKeyPairSync('ed25519').privateKey;
const own = generateTestKey();

function pem(key: KeyObject, type: 'pkcs1' | 'pkcs8' | 'sec1'): string {
  return key.export({ type, format: 'pem' }).toString();
}

describe('a private key', () => {
  test.each<[string, string, string]>([
    ['of OpenSSH', own.privateText, 'ssh-ed25519'],
    ['of OpenSSH, with its public half below', `${own.privateText}\n${own.publicText} me@here\n`, 'ssh-ed25519'],
    ['in PEM', pem(rsa, 'pkcs1'), 'ssh-rsa'],
    ['in PEM with blanks at the line ends', pem(rsa, 'pkcs1').replaceAll('\n', '  \n'), 'ssh-rsa'],
    ['in PEM with the line ends of Windows', pem(rsa, 'pkcs1').replaceAll('\n', '\r\n'), 'ssh-rsa'],
    ['in PEM without a last line end', pem(rsa, 'pkcs1').trimEnd(), 'ssh-rsa'],
    ['in PKCS#8, RSA', pem(rsa, 'pkcs8'), 'ssh-rsa'],
    [
      'in PKCS#8 with text before, as openssl pkcs12 writes it',
      `Bag Attributes\n    x: 1\n${pem(rsa, 'pkcs8')}`,
      'ssh-rsa',
    ],
    ['in PKCS#8, ECDSA', pem(ec, 'pkcs8'), 'ecdsa-sha2-nistp256'],
    ['in SEC 1', pem(ec, 'sec1'), 'ecdsa-sha2-nistp256'],
    ['in PKCS#8, Ed25519', pem(ed, 'pkcs8'), 'ssh-ed25519'],
    ['with a byte-order mark', `\ufeff${pem(rsa, 'pkcs8')}`, 'ssh-rsa'],
  ])('%s is read', (_, text, type) => {
    const key = parsePrivateKey(Buffer.from(text));
    if (key instanceof Error) throw key;
    expect([key.type, key.isPrivateKey()]).toEqual([type, true]);
    const signature = key.sign(Buffer.from('challenge'));
    if (signature instanceof Error) throw signature;
    expect(key.verify(Buffer.from('challenge'), signature)).toBe(true);
  });

  test('with a passphrase says so', () => {
    const locked = rsa.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }).toString();
    for (const text of [locked, generateTestKey('ed25519', 'x').privateText]) {
      const parsed = parsePrivateKey(Buffer.from(text));
      expect(parsed instanceof Error && parsed.message).toMatch(/passphrase|encrypted/i);
    }
  });

  test('that is cut, or none at all, is an error', () => {
    for (const text of ['', 'hello', pem(rsa, 'pkcs8').slice(0, 300), pem(rsa, 'pkcs8').replace(/M/g, '!')]) {
      expect(parsePrivateKey(Buffer.from(text)), text.slice(0, 40)).toBeInstanceOf(Error);
    }
  });
});
