/**
 * The CRC-32 of dqlite's raft log: polynomial 0x04C11DB7, most significant bit first, starting at zero. POSIX `cksum`
 * uses the same one. It is linear, so the checksum of a file follows from the checksums and lengths of its pieces.
 */
const POLYNOMIAL = 0x04c11db7;

function multiplyByX(value: number): number {
  return ((value << 1) ^ (value >>> 31 === 1 ? POLYNOMIAL : 0)) >>> 0;
}

function multiply(one: number, other: number): number {
  let product = 0;
  for (let bit = 31; bit >= 0; bit -= 1) product = (multiplyByX(product) ^ ((other >>> bit) & 1 ? one : 0)) >>> 0;
  return product;
}

function appendByte(crc: number, byte: number): number {
  let next = (crc ^ (byte << 24)) >>> 0;
  for (let bit = 0; bit < 8; bit += 1) next = multiplyByX(next);
  return next;
}

/** Continues a checksum with 32-bit little-endian words. */
export function appendWords(crc: number, words: readonly number[]): number {
  let next = crc;
  for (const word of words) for (let shift = 0; shift < 32; shift += 8) next = appendByte(next, (word >>> shift) & 255);
  return next;
}

/** Continues a checksum with `length` unseen bytes whose own checksum is `pieceCrc`. That of zeros is 0. */
export function appendPiece(crc: number, pieceCrc: number, length: number): number {
  let shifted = crc;
  // Multiplies by x to the power of 8 * length, by repeated squaring.
  for (let rest = length, power = 0x100; rest > 0; rest = Math.floor(rest / 2), power = multiply(power, power)) {
    if (rest % 2 === 1) shifted = multiply(shifted, power);
  }
  return (shifted ^ pieceCrc) >>> 0;
}

/** Returns what `cksum` prints for a file with this checksum and length. */
export function toCksum(crc: number, length: number): number {
  let next = crc;
  for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) next = appendByte(next, rest % 256);
  return ~next >>> 0;
}
