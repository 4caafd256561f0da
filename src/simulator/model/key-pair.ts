/**
 * Creates self-signed certificates with any validity period. A key is derived from its certificate's serial number, so
 * that a scenario is reproducible. No simulated member serves TLS, so these keys protect nothing.
 */
import { createHash, createPrivateKey, createPublicKey, sign } from 'node:crypto';

/** A certificate and its private key, both as PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

export interface KeyPairOptions {
  /** From 1 to 127. */
  readonly serial: number;
  readonly notBefore: number;
  readonly notAfter: number;
}

const SUBJECT = 'simulated-cluster';
const TAGS = { integer: 2, bits: 3, octets: 4, oid: 6, text: 12, time: 24, sequence: 48, set: 49 } as const;
/** The context-specific tags of RFC 5280. */
const FIELDS = { version: 0xa0, extensions: 0xa3, dnsName: 0x82 } as const;
const OIDS = {
  ed25519: '2b6570',
  commonName: '550403',
  subjectAltName: '551d11',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
} as const;

/** Encodes one DER value of less than 64 KiB. */
function encode(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(contents);
  const { length } = body;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...size]), body]);
}

const sequence = (...contents: readonly Uint8Array[]): Buffer => encode(TAGS.sequence, ...contents);
const integer = (value: number): Buffer => encode(TAGS.integer, Buffer.from([value]));
const oid = (name: keyof typeof OIDS): Buffer => encode(TAGS.oid, Buffer.from(OIDS[name], 'hex'));
const time = (atMs: number): Buffer =>
  encode(TAGS.time, Buffer.from(new Date(atMs).toISOString().replaceAll(/[-:T]|\.\d+/g, '')));

function formatPem(label: string, der: Buffer): string {
  return `-----BEGIN ${label}-----\n${der.toString('base64').replaceAll(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;
}

export function createKeyPair({ serial, notBefore, notAfter }: KeyPairOptions): KeyPair {
  const algorithm = sequence(oid('ed25519'));
  const seed = createHash('sha256').update(integer(serial)).digest();
  const pkcs8 = sequence(integer(0), algorithm, encode(TAGS.octets, encode(TAGS.octets, seed)));
  const key = createPrivateKey({ key: pkcs8, format: 'der', type: 'pkcs8' });
  const name = sequence(encode(TAGS.set, sequence(oid('commonName'), encode(TAGS.text, Buffer.from(SUBJECT)))));
  const extensions = sequence(
    sequence(oid('extendedKeyUsage'), encode(TAGS.octets, sequence(oid('serverAuth')))),
    sequence(oid('subjectAltName'), encode(TAGS.octets, sequence(encode(FIELDS.dnsName, Buffer.from(SUBJECT))))),
  );
  const signed = sequence(
    encode(FIELDS.version, integer(2)),
    integer(serial),
    algorithm,
    name,
    sequence(time(notBefore), time(notAfter)),
    name,
    createPublicKey(key).export({ format: 'der', type: 'spki' }),
    encode(FIELDS.extensions, extensions),
  );
  const certificate = sequence(signed, algorithm, encode(TAGS.bits, Buffer.from([0]), sign(null, signed, key)));
  return { certificate: formatPem('CERTIFICATE', certificate), key: formatPem('PRIVATE KEY', pkcs8) };
}
