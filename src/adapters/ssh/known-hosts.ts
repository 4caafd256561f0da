/**
 * Reads a known_hosts file and says whether a presented key is the host's: fail-closed, as `sshd(8)` describes the format.
 * Owns parsing, name matching and the verdict; opens no connection and writes nothing (`known-hosts-file.ts` reads the file,
 * `append-known-hosts.ts` writes). Certificate authorities are not supported: their lines never vouch for a plain key.
 */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { readTextFile } from '../../domain/common/text-file.ts';

type KnownHostsMarker = 'revoked' | 'cert-authority';

export interface KnownHostsEntry {
  /** 1-based line number in the file. */
  readonly line: number;
  readonly marker: KnownHostsMarker | null;
  /** The names field as written: a comma list of patterns, or one hashed name. */
  readonly names: string;
  readonly keyType: string;
  /** The public key in SSH wire format. */
  readonly key: Buffer;
}

export interface KnownHosts {
  readonly entries: readonly KnownHostsEntry[];
  /** Lines that are neither blank, nor comment, nor a valid entry, such as half a key. They vouch for nothing. */
  readonly malformed: readonly Pick<KnownHostsEntry, 'line' | 'names'>[];
}

export type HostKeyVerdict =
  | { readonly kind: 'known'; readonly line: number }
  /** `otherTypes`: the host has keys here, but none of the presented type. */
  | { readonly kind: 'unknown'; readonly otherTypes: readonly string[] }
  | { readonly kind: 'changed'; readonly line: number }
  | { readonly kind: 'revoked'; readonly line: number };

const HASH_MAGIC = '|1|';
const BASE64 = /^[A-Za-z0-9+/]+={0,2}$/;

export function parseKnownHosts(bytes: Uint8Array): KnownHosts {
  const entries: KnownHostsEntry[] = [];
  const malformed: Pick<KnownHostsEntry, 'line' | 'names'>[] = [];
  for (const [index, raw] of readTextFile(bytes).text.split('\n').entries()) {
    const line = raw.replace(/^[ \t]+/, '');
    if (line === '' || line.startsWith('#')) continue;
    const entry = parseEntry(line, index + 1);
    if (entry === undefined) malformed.push({ line: index + 1, names: /^(?:@\S+[ \t]+)?(\S*)/.exec(line)?.[1] ?? '' });
    else entries.push(entry);
  }
  return { entries, malformed };
}

function parseEntry(line: string, number: number): KnownHostsEntry | undefined {
  const fields = line.split(/[ \t]+/);
  let marker: KnownHostsMarker | null = null;
  if (fields[0]?.startsWith('@') === true) {
    const word = fields.shift();
    if (word === '@revoked') marker = 'revoked';
    else if (word === '@cert-authority') marker = 'cert-authority';
    else return undefined;
  }
  const [names, keyType, encoded] = fields;
  if (names === undefined || names === '' || keyType === undefined || encoded === undefined) return undefined;
  if (!BASE64.test(encoded)) return undefined;
  const key = Buffer.from(encoded, 'base64');
  return keyTypeOf(key) === keyType && isWhole(key) ? { line: number, marker, names, keyType, key } : undefined;
}

/** A key is a row of fields, each behind its length, up to its end (RFC 4253, 6.6). A mail program may have cut it. */
function isWhole(key: Buffer): boolean {
  let at = 0;
  while (at + 4 <= key.length) at += 4 + key.readUInt32BE(at);
  return at === key.length;
}

/** The type name inside a wire-format public key, or undefined when it isn't one. */
export function keyTypeOf(key: Uint8Array): string | undefined {
  const bytes = Buffer.from(key.buffer, key.byteOffset, key.byteLength);
  if (bytes.length < 5) return undefined;
  const length = bytes.readUInt32BE(0);
  if (length === 0 || length > 64 || bytes.length <= 4 + length) return undefined;
  return bytes.toString('latin1', 4, 4 + length);
}

/** The name under which OpenSSH files a host: bare for port 22, else `[host]:port`; lower case. */
export function knownHostsName(host: string, port: number): string {
  const lower = host.toLowerCase();
  return port === 22 ? lower : `[${lower}]:${port}`;
}

/** Whether an entry speaks about `name` (as `knownHostsName` gives it). A negated pattern that matches excludes the whole line. */
function matchesEntry(entry: Pick<KnownHostsEntry, 'names'>, name: string): boolean {
  if (entry.names.startsWith('|')) return matchesHashed(entry.names, name);
  let matched = false;
  for (const pattern of entry.names.split(',')) {
    const negated = pattern.startsWith('!');
    if (!matchesPattern((negated ? pattern.slice(1) : pattern).toLowerCase(), name)) continue;
    if (negated) return false;
    matched = true;
  }
  return matched;
}

function matchesHashed(hashed: string, name: string): boolean {
  if (!hashed.startsWith(HASH_MAGIC)) return false;
  const [salt, hash, rest] = hashed.slice(HASH_MAGIC.length).split('|');
  if (salt === undefined || hash === undefined || rest !== undefined) return false;
  if (!BASE64.test(salt) || !BASE64.test(hash)) return false;
  const expected = Buffer.from(hash, 'base64');
  const actual = createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest();
  return expected.length === actual.length && timingSafeEqual(expected, actual);
}

/** `*` any run, `?` any one character. Linear: a hostile pattern must not be able to hang the check. */
function matchesPattern(pattern: string, name: string): boolean {
  let p = 0;
  let n = 0;
  let star = -1;
  let resume = 0;
  while (n < name.length) {
    if (p < pattern.length && pattern[p] === '*') {
      star = p;
      p += 1;
      resume = n;
    } else if (p < pattern.length && (pattern[p] === '?' || pattern[p] === name[n])) {
      p += 1;
      n += 1;
    } else if (star >= 0) {
      p = star + 1;
      resume += 1;
      n = resume;
    } else return false;
  }
  while (p < pattern.length && pattern[p] === '*') p += 1;
  return p === pattern.length;
}

/** The first line that speaks about this host and can't be read, or null. */
export function malformedFor(known: KnownHosts, host: string, port: number): number | null {
  const name = knownHostsName(host, port);
  return known.malformed.find((entry) => matchesEntry(entry, name))?.line ?? null;
}

/** Entries about one host, in file order. */
export function entriesFor(known: KnownHosts, host: string, port: number): readonly KnownHostsEntry[] {
  const name = knownHostsName(host, port);
  const index = indexOf(known);
  const asked = index.asked.get(name);
  if (asked !== undefined) return asked;
  const isOf = (entry: KnownHostsEntry): boolean => matchesEntry(entry, name);
  const hashed = [...index.hashed].filter(isOf);
  // It is the hash of one name, and so of no other host.
  for (const entry of hashed) index.hashed.delete(entry);
  const found = [...(index.named.get(name) ?? []), ...index.patterns.filter(isOf), ...hashed];
  found.sort((a, b) => a.line - b.line);
  index.asked.set(name, found);
  return found;
}

/** Every line read for every member is, with thousands of both, what a start spends its time on. */
interface Index {
  /** Lines with plain names alone, under each of them. */
  readonly named: ReadonlyMap<string, readonly KnownHostsEntry[]>;
  readonly patterns: readonly KnownHostsEntry[];
  /** Those of which nobody has found out yet whose they are. */
  readonly hashed: Set<KnownHostsEntry>;
  readonly asked: Map<string, readonly KnownHostsEntry[]>;
}

const indexes = new WeakMap<KnownHosts, Index>();

function indexOf(known: KnownHosts): Index {
  const made = indexes.get(known);
  if (made !== undefined) return made;
  const named = new Map<string, KnownHostsEntry[]>();
  const isHashed = ({ names }: KnownHostsEntry): boolean => names.startsWith('|');
  const isPattern = (entry: KnownHostsEntry): boolean => !isHashed(entry) && /[*?!]/.test(entry.names);
  for (const entry of known.entries) {
    if (isHashed(entry) || isPattern(entry)) continue;
    for (const name of new Set(entry.names.toLowerCase().split(','))) {
      const same = named.get(name);
      if (same === undefined) named.set(name, [entry]);
      else same.push(entry);
    }
  }
  const index: Index = {
    named,
    patterns: known.entries.filter(isPattern),
    hashed: new Set(known.entries.filter(isHashed)),
    asked: new Map(),
  };
  indexes.set(known, index);
  return index;
}

/**
 * The verdict on a presented key, given the entries about its host. A revocation of that very key wins over everything; a key
 * of the same type that differs is a change; keys of other types alone leave it unknown, as in OpenSSH.
 */
export function judgeHostKey(entries: readonly KnownHostsEntry[], key: Uint8Array): HostKeyVerdict {
  const presented = Buffer.from(key.buffer, key.byteOffset, key.byteLength);
  const same = entries.filter((entry) => entry.key.equals(presented));
  const revoked = same.find((entry) => entry.marker === 'revoked');
  if (revoked !== undefined) return { kind: 'revoked', line: revoked.line };
  const plain = same.find((entry) => entry.marker === null);
  if (plain !== undefined) return { kind: 'known', line: plain.line };
  const type = keyTypeOf(presented);
  const other = entries.filter((entry) => entry.marker === null);
  const changed = other.find((entry) => entry.keyType === type);
  if (changed !== undefined) return { kind: 'changed', line: changed.line };
  return { kind: 'unknown', otherTypes: [...new Set(other.map((entry) => entry.keyType))] };
}

/** `SHA256:` and unpadded base64, as OpenSSH prints it. */
export function fingerprintOf(key: Uint8Array): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}
