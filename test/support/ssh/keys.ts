/** Throwaway SSH keys for tests, in the formats that key files and servers require. */
import ssh2 from 'ssh2';
import { assertNever } from '../../../src/domain/common/assert-never.ts';

export type TestKeyType = 'ed25519' | 'ecdsa' | 'rsa';

export interface TestKey {
  /** OpenSSH private key text, as in `id_ed25519`. */
  readonly privateText: string;
  /** The public key in SSH wire format, as a server presents it. */
  readonly publicBlob: Buffer;
  /** The public key as `type base64`, the format used in `authorized_keys` and known_hosts. */
  readonly publicText: string;
}

export function generateTestKey(type: TestKeyType = 'ed25519', passphrase?: string): TestKey {
  const encryption = passphrase === undefined ? {} : { passphrase, cipher: 'aes256-cbc', rounds: 1 };
  const pair = generateUsablePair(type, encryption, passphrase);
  const [name, encoded] = pair.public.split(' ');
  if (name === undefined || encoded === undefined) throw new Error('key generation gave no public key');
  return {
    privateText: pair.private,
    publicBlob: Buffer.from(encoded, 'base64'),
    publicText: `${name} ${encoded}`,
  };
}

let rsa: TestKey | undefined;

/** Returns a cached RSA key, because generating one takes longer than most tests. */
export function getSharedRsaKey(): TestKey {
  rsa ??= generateTestKey('rsa');
  return rsa;
}

/**
 * Retries until the key pair is valid. When generating keys, ssh2 1.17 drops leading zero bytes from an ed25519 public
 * key, so one key in 256 is malformed. Only generation is affected.
 */
function generateUsablePair(type: TestKeyType, encryption: object, passphrase?: string): KeyPair {
  for (;;) {
    const pair = generatePair(type, encryption);
    const parsedKeys = [ssh2.utils.parseKey(pair.private, passphrase), ssh2.utils.parseKey(pair.public)];
    if (!parsedKeys.some((parsed) => parsed instanceof Error)) return pair;
  }
}

interface KeyPair {
  readonly private: string;
  readonly public: string;
}

function generatePair(type: TestKeyType, encryption: object): KeyPair {
  switch (type) {
    case 'ed25519':
      return ssh2.utils.generateKeyPairSync('ed25519', encryption);
    case 'ecdsa':
      return ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256, ...encryption });
    case 'rsa':
      return ssh2.utils.generateKeyPairSync('rsa', { bits: 2048, ...encryption });
    default:
      return assertNever(type);
  }
}
