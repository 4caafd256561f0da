/**
 * The `timeline` table: appends hash-chained entries inside the caller's transaction and reads them back. The domain
 * layer defines the hash chain, and `head-file.ts` keeps a copy of the newest hash outside the database.
 */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import type { ClusterName, IncidentId, MemberName, RunId } from '../../domain/common/ids.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { EntryPayload } from '../../domain/timeline/event-payloads.ts';
import { computeEntryHash, GENESIS, type ChainLink } from '../../domain/timeline/timeline-chain.ts';
import {
  hasUserText,
  pickExtras,
  type NewTimelineEntry,
  type TimelineEntry,
  type TimelineExtras,
  type TimelineKind,
} from '../../domain/timeline/timeline.ts';
import type { MemberState } from '../../domain/cluster/member-state.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { TimelineQuery } from '../../ports/store.ts';
import { withholdText } from '../../messages/withheld-text.ts';
import { bumpCorrectedCards, insertThreadReplies } from './cards.ts';
import type { Connection } from './connection.ts';
import { buildFilter, type Filter, LIST } from './filter.ts';
import { writeMeta } from './meta.ts';

interface TimelineRow {
  readonly sequence: number;
  readonly happened_at: number;
  readonly recorded_at: number;
  readonly kind: TimelineKind;
  readonly cluster: ClusterName | null;
  readonly run: RunId | null;
  readonly incident: IncidentId | null;
  readonly member: MemberName | null;
  readonly actor: string;
  readonly text: string;
  readonly evidence: string | null;
  readonly previous_hash: string;
  readonly hash: string;
  readonly since: number | null;
  readonly corrects: number | null;
  readonly state: MemberState | null;
  readonly finding: FindingKind | null;
  /** Comma-separated member names. A comma within a name is encoded as `%2C`. */
  readonly members: string | null;
  readonly author: string | null;
  readonly link: string | null;
  /** Comma-separated sequence numbers. */
  readonly includes: string | null;
  /** The entry's payload as canonical JSON. */
  readonly says: string | null;
}

export type ChainHead = ChainLink;

const INSERT = `INSERT INTO timeline (sequence, happened_at, recorded_at, kind, cluster, run, incident, member, actor, text,
  evidence, previous_hash, hash, since, corrects, state, finding, members, author, link, includes, says)
  VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)`;

export function findHead(connection: Connection): ChainHead | null {
  return (
    connection.select<ChainHead>('SELECT sequence, hash FROM timeline ORDER BY sequence DESC LIMIT 1').get() ?? null
  );
}

/**
 * Appends entries and queues their thread replies. Must be called inside a transaction, because each entry's sequence
 * number and hash depend on the previous entry.
 */
export function insertEntries(
  connection: Connection,
  entries: readonly NewTimelineEntry[],
  recordedAt: number,
): readonly TimelineEntry[] {
  if (entries.length === 0) return [];
  let head = findHead(connection) ?? GENESIS;
  return entries.map((entry) => {
    const added = chainEntry(
      { ...entry, incident: entry.incident ?? findIncidentForEntry(connection, entry) },
      head,
      recordedAt,
    );
    insertEntry(connection, added);
    insertThreadReplies(connection, added);
    if (added.corrects !== undefined) bumpCorrectedCards(connection, added.corrects);
    head = added;
    return added;
  });
}

/** Returns the incident of the entry's run, or else the open incident of its cluster. */
function findIncidentForEntry(connection: Connection, { run, cluster }: NewTimelineEntry): IncidentId | null {
  return run === null && cluster === null
    ? null
    : (connection.select<Pick<TimelineRow, 'incident'>>(INCIDENT_LOOKUP_SQL).get(run, cluster)?.incident ?? null);
}

/**
 * Finds a run's incident, or else a cluster's open incident. Both lookups share one statement because it runs on every
 * timeline append.
 */
const INCIDENT_LOOKUP_SQL = `SELECT COALESCE((SELECT incident FROM run WHERE id = ?),
  (SELECT id FROM incident WHERE cluster = ? AND state <> 'resolved')) AS incident`;

function chainEntry(entry: NewTimelineEntry, head: ChainHead, recordedAt: number): TimelineEntry {
  const unhashed = {
    sequence: head.sequence + 1,
    happenedAt: entry.happenedAt,
    recordedAt,
    kind: entry.kind,
    cluster: entry.cluster,
    run: entry.run,
    incident: entry.incident,
    member: entry.member,
    actor: entry.actor,
    // Lone surrogates do not survive UTF-8 encoding, so the stored text would differ from the hashed text.
    text: entry.text.toWellFormed(),
    evidence: entry.evidence === null ? null : entry.evidence.toWellFormed(),
    ...pickExtras(entry),
  };
  return { ...unhashed, previousHash: head.hash, hash: computeEntryHash(head.hash, unhashed) };
}

function insertEntry(connection: Connection, entry: TimelineEntry): void {
  connection.run(
    INSERT,
    entry.sequence,
    entry.happenedAt,
    entry.recordedAt,
    entry.kind,
    entry.cluster,
    entry.run,
    entry.incident,
    entry.member,
    entry.actor,
    entry.text,
    entry.evidence,
    entry.previousHash,
    entry.hash,
    entry.since ?? null,
    entry.corrects ?? null,
    entry.state ?? null,
    entry.finding ?? null,
    entry.members?.map(encodeMemberName).join(',') ?? null,
    entry.author ?? null,
    entry.link ?? null,
    entry.includes?.join(',') ?? null,
    entry.says === undefined ? null : canonicalJson(entry.says),
  );
}

function findEntry(connection: Connection, sequence: number): TimelineEntry | null {
  const row = connection.select<TimelineRow>('SELECT * FROM timeline WHERE sequence = ?').get(sequence);
  return row === undefined ? null : toEntry(row);
}

/**
 * Returns the sequence number and hash of the last archived entry, from which the hash chain in the database continues,
 * or `GENESIS` (the start of the chain) if nothing is archived.
 */
export function readArchivedLink(connection: Connection): ChainLink {
  const sql = `SELECT value ->> 'sequence' AS sequence, value ->> 'hash' AS hash FROM meta WHERE key = '${META_KEYS.lastArchivedEntry}'`;
  return connection.select<ChainLink>(sql).get() ?? GENESIS;
}

/**
 * Records the last archived entry. The `timeline_no_delete` trigger then permits deleting entries up to and including
 * it.
 */
export function markArchived(connection: Connection, { sequence, hash }: ChainLink): void {
  writeMeta(connection, META_KEYS.lastArchivedEntry, JSON.stringify({ sequence, hash }));
}

export function findFirstEntry(connection: Connection): TimelineEntry | null {
  const row = connection.select<TimelineRow>('SELECT * FROM timeline ORDER BY sequence LIMIT 1').get();
  return row === undefined ? null : toEntry(row);
}

/** Lists the entries from `first` to `last`, inclusive. */
export function listEntriesBetween(connection: Connection, first: number, last: number): readonly TimelineEntry[] {
  const sql = 'SELECT * FROM timeline WHERE sequence BETWEEN ? AND ? ORDER BY sequence';
  return connection.select<TimelineRow>(sql).all(first, last).map(toEntry);
}

/**
 * Lists the sequence numbers that entries at or after `from` refer to, either as corrections or as the lead-up to an
 * incident.
 */
export function listReferencedSequences(connection: Connection, from: number): readonly number[] {
  const sql = `SELECT corrects, includes FROM timeline WHERE sequence >= ? AND (corrects IS NOT NULL OR includes IS NOT NULL)`;
  const rows = connection.select<Pick<TimelineRow, 'corrects' | 'includes'>>(sql).all(from);
  return rows
    .flatMap(({ corrects, includes }) => [...(corrects === null ? [] : [corrects]), ...parseNumberList(includes ?? '')])
    .filter((sequence) => Number.isSafeInteger(sequence) && sequence > 0);
}

/** Returns the hash of an entry in the database or of the last archived entry. */
export function findHash(connection: Connection, sequence: number): string | null {
  const link = readArchivedLink(connection);
  return link.sequence === sequence ? link.hash : (findEntry(connection, sequence)?.hash ?? null);
}

/** Lists matching entries, oldest first. With a limit, only the newest entries are returned. */
export function listEntries(connection: Connection, query: TimelineQuery): readonly TimelineEntry[] {
  const { where, values } = buildEntryFilter(query);
  // The entries of several clusters must be sorted. That is done on the index, before any row is read.
  const newest = `SELECT sequence FROM ${getSource(query)} ${where} ORDER BY sequence DESC LIMIT ?`;
  const sql = `SELECT * FROM timeline WHERE sequence IN (${newest}) ORDER BY sequence`;
  return connection
    .select<TimelineRow>(sql)
    .all(...values, query.limit ?? -1)
    .map(toEntry);
}

/** Like `listEntries`, but leaves out the users' texts that a later entry has taken back. */
export function listShownEntries(connection: Connection, query: TimelineQuery): readonly TimelineEntry[] {
  const entries = listEntries(connection, query);
  const first = entries.find(hasUserText);
  if (first === undefined || query.verbatim === true) return entries;
  const sql = 'SELECT corrects FROM timeline WHERE sequence > ? AND corrects IS NOT NULL';
  const rows = connection.select<Pick<TimelineRow, 'corrects'>>(sql).all(first.sequence);
  const corrected = new Set(rows.map(({ corrects }) => corrects));
  return entries.map((entry) => (corrected.has(entry.sequence) && hasUserText(entry) ? withholdText(entry) : entry));
}

export function countEntries(connection: Connection, query: Omit<TimelineQuery, 'limit'>): number {
  const { where, values } = buildEntryFilter(query);
  const sql = `SELECT COUNT(*) AS entries FROM ${getSource(query)} ${where}`;
  return connection.select<{ readonly entries: number }>(sql).get(...values)?.entries ?? 0;
}

function encodeMemberName(name: string): string {
  return name.replace(/[%,]/g, encodeURIComponent);
}

/** `IN` never matches null, so a list of clusters is joined. */
function getSource({ clusters }: TimelineQuery): string {
  return clusters === undefined ? 'timeline' : 'json_each AS wanted CROSS JOIN timeline';
}

/** An incident's own entries, and those that led up to it. */
const INCIDENT_ENTRIES = `SELECT sequence FROM timeline WHERE incident = ?
  UNION ALL SELECT value FROM timeline, json_each('[' || includes || ']')
    WHERE incident = ? AND json_valid('[' || includes || ']')`;

/**
 * The first entry of a period. It bounds the search in whichever index serves the other conditions. The plus sign keeps
 * SQLite from looking for it in the table, from the oldest entry on.
 */
const FIRST_OF_PERIOD = 'SELECT MIN(+sequence) FROM timeline WHERE happened_at >= ?';

/** A name as `encodeMemberName` stores it. */
const ENCODED_MEMBER = `replace(replace(?, '%', '%25'), ',', '%2C')`;

function buildEntryFilter(query: TimelineQuery): Filter {
  return buildFilter([
    ['cluster IS ?', query.cluster],
    ['wanted.json = ? AND cluster IS wanted.value', query.clusters],
    ['run = ?', query.run],
    [`sequence IN (${INCIDENT_ENTRIES})`, query.incident],
    [`sequence IN ${LIST}`, query.sequences],
    ['kind = ?', query.kind],
    [`(member = ? OR instr(',' || members || ',', ',' || ${ENCODED_MEMBER} || ',') > 0)`, query.member],
    [`+happened_at >= ? AND sequence >= (${FIRST_OF_PERIOD})`, query.from],
    ['+happened_at < ?', query.before],
    ['sequence > ?', query.after],
    ['sequence <= ?', query.until],
  ]);
}

/**
 * Streams every entry for an audit, oldest first. If an entry's stored bytes differ from its decoded text, its hash is
 * blanked so that verification fails.
 */
export function* streamEntriesForAudit(connection: Connection): Generator<TimelineEntry> {
  for (const row of connection.select<TimelineRow>('SELECT * FROM timeline ORDER BY sequence').iterate())
    yield matchesStoredBytes(connection, row) ? toEntry(row) : { ...toEntry(row), hash: '' };
}

/**
 * Checks that the row's text matches its stored bytes. Only values that contain U+FFFD need the check, because invalid
 * UTF-8 and a literal U+FFFD decode to the same text.
 */
function matchesStoredBytes(connection: Connection, row: TimelineRow): boolean {
  const ambiguous = Object.entries(row).filter(([, value]) => typeof value === 'string' && value.includes('\uFFFD'));
  return ambiguous.every(([column, value]) => {
    const sql = `SELECT CAST(${column} AS BLOB) AS bytes FROM timeline WHERE sequence = ?`;
    const stored = connection.select<{ readonly bytes: Buffer }>(sql).get(row.sequence);
    return stored?.bytes.equals(Buffer.from(String(value))) === true;
  });
}

function toEntry(row: TimelineRow): TimelineEntry {
  return {
    sequence: row.sequence,
    happenedAt: row.happened_at,
    recordedAt: row.recorded_at,
    kind: row.kind,
    cluster: row.cluster,
    run: row.run,
    incident: row.incident,
    member: row.member,
    actor: row.actor,
    text: row.text,
    evidence: row.evidence,
    ...toTimelineExtras(row),
    previousHash: row.previous_hash,
    hash: row.hash,
  };
}

/**
 * Reads a timeline row's optional columns. Any of them may be undefined, because a read-only connection does not
 * migrate an older database.
 */
function toTimelineExtras(row: TimelineRow): TimelineExtras {
  return {
    ...(row.since == null ? {} : { since: row.since }),
    ...(row.corrects == null ? {} : { corrects: row.corrects }),
    ...(row.state == null ? {} : { state: row.state }),
    ...(row.finding == null ? {} : { finding: row.finding }),
    ...(row.members == null ? {} : { members: parseMemberList(row.members) }),
    ...(row.includes == null ? {} : { includes: parseNumberList(row.includes) }),
    ...(row.says == null ? {} : { says: parsePayload(row.says) }),
    ...(row.author == null ? {} : { author: row.author }),
    ...(row.link == null ? {} : { link: row.link }),
  };
}

/**
 * Parses comma-separated numbers. Non-canonical input becomes NaN, so tampering causes a hash mismatch instead of an
 * exception.
 */
function parseNumberList(text: string): readonly number[] {
  return text.split(',').map((each) => (String(Number(each)) === each ? Number(each) : Number.NaN));
}

/**
 * Parses an entry's payload. Anything but a canonical JSON array yields an empty list, so tampering causes a hash
 * mismatch instead of an exception.
 */
function parsePayload(text: string): readonly EntryPayload[] {
  try {
    const value: unknown = JSON.parse(text);
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the hash chain detects tampering
    return Array.isArray(value) && canonicalJson(value) === text ? (value as EntryPayload[]) : [];
  } catch {
    return [];
  }
}

function parseMemberList(text: string): readonly MemberName[] {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the hash chain detects tampering
  return (text === '' ? [] : text.split(',').map(decodeMemberName)) as MemberName[];
}

function decodeMemberName(name: string): string {
  return name.replaceAll('%2C', ',').replaceAll('%25', '%');
}
