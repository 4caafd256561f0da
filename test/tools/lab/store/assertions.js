/** Signs snapd's assertions. Keys and signatures are OpenPGP packets (RFC 4880) behind snapd's format byte. */
import { createHash, createPrivateKey, createPublicKey, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';

const FORMAT = 1;
const [SIGNATURE_PACKET, PUBLIC_KEY_PACKET] = [2, 6];
const [VERSION, RSA, SHA512, BINARY_SIGNATURE, CREATION_TIME] = [4, 1, 10, 0, 2];
/** snapd derives a key's ID from its packet, and gives every key this creation time. */
const CREATED_S = Date.UTC(2016, 0, 1) / 1000;

/** The time of every assertion. It is fixed, so that each start of the store signs the same bytes. */
export const TIMESTAMP = '2020-01-01T00:00:00Z';

function encodeNumber(value, bytes) {
  const buffer = Buffer.alloc(bytes);
  buffer.writeUIntBE(value, 0, bytes);
  return buffer;
}

function encodeInteger(bytes) {
  const digits = bytes.subarray(bytes.findIndex((byte) => byte !== 0));
  const bits = (digits.length - 1) * 8 + digits[0].toString(2).length;
  return Buffer.concat([encodeNumber(bits, 2), digits]);
}

/** The length has two octets, which is the form for 192 to 8,383 bytes. */
function encodePacket(tag, ...fields) {
  const body = Buffer.concat(fields);
  return Buffer.concat([Buffer.of(FORMAT, 0xc0 | tag), encodeNumber(body.length - 192 + (192 << 8), 2), body]);
}

function wrapBase64(bytes) {
  return bytes.toString('base64').replace(/.{76}(?=.)/g, '$&\n');
}

export function readKey(path) {
  const privateKey = createPrivateKey(readFileSync(path));
  const { n, e } = createPublicKey(privateKey).export({ format: 'jwk' });
  const integers = [n, e].map((text) => encodeInteger(Buffer.from(text, 'base64url')));
  const packet = encodePacket(
    PUBLIC_KEY_PACKET,
    Buffer.of(VERSION),
    encodeNumber(CREATED_S, 4),
    Buffer.of(RSA),
    ...integers,
  );
  return { privateKey, id: createHash('sha3-384').update(packet).digest('base64url'), body: wrapBase64(packet) };
}

/** Returns the signed part of an assertion. A header that starts with a line break is a list or a map. */
export function formatContent(headers, signer, body = '') {
  const all = { ...headers, ...(body && { 'body-length': body.length }), 'sign-key-sha3-384': signer.id };
  const lines = Object.entries(all).map(([name, value]) => `${name}:${/^\n/.test(value) ? '' : ' '}${value}`);
  return lines.join('\n') + (body && `\n\n${body}`);
}

export function signAssertion(headers, signer, body = '') {
  const content = formatContent(headers, signer, body);
  const subpackets = Buffer.concat([Buffer.of(5, CREATION_TIME), encodeNumber(CREATED_S, 4)]);
  const hashed = Buffer.concat([
    Buffer.of(VERSION, BINARY_SIGNATURE, RSA, SHA512),
    encodeNumber(subpackets.length, 2),
    subpackets,
  ]);
  const data = Buffer.concat([Buffer.from(content), hashed, Buffer.of(VERSION, 0xff), encodeNumber(hashed.length, 4)]);
  const hashStart = createHash('sha512').update(data).digest().subarray(0, 2);
  const signature = encodeInteger(sign('sha512', data, signer.privateKey));
  return `${content}\n\n${wrapBase64(encodePacket(SIGNATURE_PACKET, hashed, encodeNumber(0, 2), hashStart, signature))}\n`;
}

/** The headers with which the store's authority vouches for an account's key. */
export function describeKey(key, account, name) {
  return {
    type: 'account-key',
    'authority-id': 'canonical',
    'public-key-sha3-384': key.id,
    'account-id': account,
    name,
    since: TIMESTAMP,
  };
}
