/**
 * The timeline's hash chain: each entry's hash covers the entry and the previous hash. Verification detects an entry
 * that was modified, removed or inserted. A truncated tail or an older copy of the whole timeline is still a valid
 * chain, and can be detected only with a head hash stored elsewhere.
 */
import { canonicalJson, sha256 } from '../common/canonical-json.ts';
import { pickExtras, type TimelineEntry } from './timeline.ts';

/** The previous hash of the first entry. */
export const GENESIS_HASH = '0'.repeat(64);

export type UnhashedEntry = Omit<TimelineEntry, 'hash' | 'previousHash'>;

/** Returns the hex SHA-256 of the previous hash and the canonical JSON of all other fields. */
export function computeEntryHash(previousHash: string, entry: UnhashedEntry): string {
  return sha256(`${previousHash}\n${toCanonicalEntry(entry)}`);
}

/**
 * Equivalent to `canonicalJson` of the hashed fields, but uses a single `JSON.stringify` call because every append
 * waits for it. The keys below must stay sorted. Undefined fields are omitted.
 */
export function toCanonicalEntry(entry: UnhashedEntry): string {
  const { author, corrects, finding, includes, link, members, says, since, state } = pickExtras(entry);
  return JSON.stringify({
    actor: entry.actor,
    author,
    cluster: entry.cluster,
    corrects,
    evidence: entry.evidence,
    finding,
    happenedAt: entry.happenedAt,
    incident: entry.incident,
    includes,
    kind: entry.kind,
    link,
    member: entry.member,
    members,
    recordedAt: entry.recordedAt,
    run: entry.run,
    says: says === undefined ? undefined : sortKeys(says),
    sequence: entry.sequence,
    since,
    state,
    text: entry.text,
  });
}

/** Returns a copy of the value with its keys sorted. */
function sortKeys(value: unknown): unknown {
  return JSON.parse(canonicalJson(value));
}

export type ChainVerdict =
  | { readonly kind: 'intact'; readonly entries: number; readonly head: string }
  | {
      readonly kind: 'broken';
      /** The sequence number of the first invalid entry. */
      readonly sequence: number;
      readonly reason: 'gap' | 'previous-hash' | 'hash';
    };

/** A position in the hash chain, used as the predecessor of the first entry to verify. */
export interface ChainLink {
  readonly sequence: number;
  readonly hash: string;
}

export const GENESIS: ChainLink = { sequence: 0, hash: GENESIS_HASH };

/** Verifies the hash chain, oldest entry first, from the beginning or from the entry that follows `after`. */
export function verifyChain(entries: Iterable<TimelineEntry>, after: ChainLink = GENESIS): ChainVerdict {
  let head = after.hash;
  let { sequence } = after;
  for (const entry of entries) {
    sequence += 1;
    const broken = findBreak(entry, sequence, head);
    if (broken !== undefined) return { kind: 'broken', sequence, reason: broken };
    head = entry.hash;
  }
  return { kind: 'intact', entries: sequence, head };
}

function findBreak(
  entry: TimelineEntry,
  sequence: number,
  previous: string,
): 'gap' | 'previous-hash' | 'hash' | undefined {
  if (entry.sequence !== sequence) return 'gap';
  if (entry.previousHash !== previous) return 'previous-hash';
  return entry.hash === computeEntryHash(previous, entry) ? undefined : 'hash';
}
