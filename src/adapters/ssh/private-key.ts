/**
 * The text of a private key file → the key, for every form that OpenSSH reads: its own, PEM, and PKCS#8 as openssl and Terraform write
 * it, with blanks at the line ends, text around it, or the public key below. ssh2 knows the first two, and only when nothing else is
 * in the file.
 */
import { createPrivateKey, type KeyObject } from 'node:crypto';
import ssh2, { type ParsedKey } from 'ssh2';
import { readTextFile } from '../../domain/common/text-file.ts';

const BLOCK = /-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----[\s\S]*?-----END \1-----/;

/** An error of ssh2, or of OpenSSL, says why it is none. */
export function parsePrivateKey(bytes: Uint8Array): ParsedKey | Error {
  const { text } = readTextFile(bytes);
  const [block, label] = BLOCK.exec(text) ?? [];
  if (block === undefined) return firstOf(ssh2.utils.parseKey(text));
  const pem = block
    .split('\n')
    .map((line) => line.trim())
    .join('\n');
  if (label === 'ENCRYPTED PRIVATE KEY') return new Error('it is encrypted with a passphrase');
  try {
    return firstOf(ssh2.utils.parseKey(label === 'PRIVATE KEY' ? fromPkcs8(createPrivateKey(pem)) : `${pem}\n`));
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

function firstOf(parsed: ReturnType<typeof ssh2.utils.parseKey>): ParsedKey | Error {
  if (parsed instanceof Error) return parsed;
  const keys: readonly ParsedKey[] = Array.isArray(parsed) ? parsed : [parsed];
  return keys[0] ?? new Error('it holds no key');
}

/** In the older form that ssh2 knows of that type. */
function fromPkcs8(key: KeyObject): string {
  if (key.asymmetricKeyType === 'rsa') return key.export({ type: 'pkcs1', format: 'pem' }).toString();
  if (key.asymmetricKeyType === 'ec') return key.export({ type: 'sec1', format: 'pem' }).toString();
  if (key.asymmetricKeyType === 'ed25519') return ed25519File(key);
  throw new Error(`a key of the type ${key.asymmetricKeyType ?? 'unknown'}`);
}

/** PEM has no form of its own for them: https://github.com/openssh/openssh-portable/blob/master/PROTOCOL.key */
function ed25519File(key: KeyObject): string {
  const { d = '', x = '' } = key.export({ format: 'jwk' });
  const type = field(Buffer.from('ssh-ed25519'));
  const open = Buffer.from(x, 'base64url');
  const secret = Buffer.concat([Buffer.from(d, 'base64url'), open]);
  const none = Buffer.from('none');
  const inner = Buffer.concat([Buffer.alloc(8), type, field(open), field(secret), field(Buffer.alloc(0))]);
  const padding = Buffer.from(Array.from({ length: (8 - (inner.length % 8)) % 8 }, (_, at) => at + 1));
  const file = Buffer.concat([
    Buffer.from('openssh-key-v1\0'),
    ...[none, none, Buffer.alloc(0)].map(field),
    Buffer.from([0, 0, 0, 1]),
    field(Buffer.concat([type, field(open)])),
    field(Buffer.concat([inner, padding])),
  ]);
  return `-----BEGIN OPENSSH PRIVATE KEY-----\n${file.toString('base64')}\n-----END OPENSSH PRIVATE KEY-----\n`;
}

/** Behind its length. */
function field(bytes: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}
