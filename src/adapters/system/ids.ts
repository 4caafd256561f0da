/** Generates random identifiers: short ones for users to type, and long ones that must be unguessable. */
import { randomBytes, randomInt } from 'node:crypto';
import type { Ids } from '../../ports/system.ts';

const ALPHABET = '0123456789abcdefghijklmnopqrstuvwxyz';

export function createIds(): Ids {
  return {
    runId: () => `r${generateShortId(6)}`,
    incidentId: () => `i${generateShortId(6)}`,
    /**
     * Generates the token that identifies a button's action: 192 bits in 32 characters, short enough for a button ID on
     * every chat platform.
     */
    token: () => randomBytes(24).toString('base64url'),
    messageId: () => `m${randomBytes(12).toString('hex')}`,
  };
}

/**
 * Generates a short ID with at least two digits, so that an ID and an ordinary word are never mistaken for each other,
 * even with one character mistyped.
 */
function generateShortId(length: number): string {
  const id = Array.from({ length }, () => ALPHABET.charAt(randomInt(ALPHABET.length))).join('');
  return /\d.*\d/.test(id) ? id : generateShortId(length);
}
