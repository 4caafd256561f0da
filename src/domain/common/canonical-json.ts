/**
 * Canonical JSON (sorted keys, no whitespace) and SHA-256. Digests, fingerprints and the timeline's hash chain depend
 * on this format, so it must never change: stored hashes are compared with hashes computed later. Keys whose value is
 * undefined are omitted. Values that JSON cannot represent (NaN, functions) throw, because they would otherwise hash
 * like a different value.
 */
import { hash } from 'node:crypto';

export function canonicalJson(value: unknown): string {
  if (value === null || typeof value === 'boolean' || typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) throw new Error('cannot serialize a non-finite number as canonical JSON');
    return JSON.stringify(value);
  }
  if (Array.isArray(value)) return `[${value.map((item: unknown) => canonicalJson(item ?? null)).join(',')}]`;
  if (typeof value === 'object') return canonicalObject(value);
  throw new Error(`cannot serialize a value of type ${typeof value} as canonical JSON`);
}

function canonicalObject(value: object): string {
  const items = new Map<string, unknown>(Object.entries(value));
  const pairs: string[] = [];
  for (const key of [...items.keys()].sort()) {
    const item = items.get(key);
    if (item !== undefined) pairs.push(`${JSON.stringify(key)}:${canonicalJson(item)}`);
  }
  return `{${pairs.join(',')}}`;
}

/** Returns the hex SHA-256 of the UTF-8 encoded text. */
export function sha256(text: string): string {
  return hash('sha256', text, 'hex');
}
