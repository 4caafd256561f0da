/**
 * The timeline in SQLite: appending with the chain's hash inside the caller's transaction, and reading. Owns the table
 * `timeline`; the chain itself is the domain's, the head file is `head-file.ts`.
 */
import type { ClusterName, IncidentId, MemberName, RunId } from '../../domain/common/ids.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import { canonicalJson } from '../../domain/common/canonical.ts';
import type { EntrySays } from '../../domain/message-params/entry.ts';
import { entryHash, GENESIS, type ChainLink } from '../../domain/timeline/timeline-chain.ts';
import {
  extrasOf,
  type MemberState,
  type NewTimelineEntry,
  type TimelineEntry,
  type TimelineExtras,
  type TimelineKind,
} from '../../domain/timeline/timeline.ts';
import type { TimelineQuery } from '../../ports/store.ts';
import type { Connection } from './connection.ts';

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
  /** Names with commas between them; one that a name has is `%2C`. */
  readonly members: string | null;
  readonly author: string | null;
  readonly link: string | null;
  /** Numbers with commas between them. */
  readonly includes: string | null;
  /** Canonical JSON. */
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

/** Must be called inside a transaction: the number and the hash of the next entry rest on the last one. */
export function insertEntries(
  connection: Connection,
  entries: readonly NewTimelineEntry[],
  recordedAt: number,
): readonly TimelineEntry[] {
  if (entries.length === 0) return [];
  let head = findHead(connection) ?? GENESIS;
  return entries.map((entry) => {
    const added = chain({ ...entry, incident: entry.incident ?? findIncidentOf(connection, entry) }, head, recordedAt);
    insertEntry(connection, added);
    head = added;
    return added;
  });
}

/** The incident of its run, else the open one of its cluster. */
function findIncidentOf(connection: Connection, { run, cluster }: NewTimelineEntry): IncidentId | null {
  return run === null && cluster === null
    ? null
    : (connection.select<Linked>(INCIDENT_OF).get(run, cluster)?.incident ?? null);
}

/** One statement, since every durable append waits for it. */
const INCIDENT_OF = `SELECT COALESCE((SELECT incident FROM run WHERE id = ?),
  (SELECT id FROM incident WHERE cluster = ? AND state <> 'resolved')) AS incident`;

interface Linked {
  readonly incident: IncidentId | null;
}

function chain(entry: NewTimelineEntry, head: ChainHead, recordedAt: number): TimelineEntry {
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
    text: wellFormed(entry.text),
    evidence: entry.evidence === null ? null : wellFormed(entry.evidence),
    ...extrasOf(entry),
  };
  return { ...unhashed, previousHash: head.hash, hash: entryHash(head.hash, unhashed) };
}

/** Half a surrogate pair does not survive UTF-8: it would read back as another text than the one that was hashed. */
function wellFormed(text: string): string {
  return text.toWellFormed();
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
    entry.members?.map((name) => name.replace(/[%,]/g, encodeURIComponent)).join(',') ?? null,
    entry.author ?? null,
    entry.link ?? null,
    entry.includes?.join(',') ?? null,
    entry.says === undefined ? null : canonicalJson(entry.says),
  );
}

export function findEntry(connection: Connection, sequence: number): TimelineEntry | null {
  const row = connection.select<TimelineRow>('SELECT * FROM timeline WHERE sequence = ?').get(sequence);
  return row === undefined ? null : toEntry(row);
}

/** The entry before the first: where the chain in the database begins. */
export function archivedLink(connection: Connection): ChainLink {
  const sql = `SELECT value ->> 'sequence' AS sequence, value ->> 'hash' AS hash FROM meta WHERE key = 'archived'`;
  return connection.select<ChainLink>(sql).get() ?? GENESIS;
}

/** From now on the entries up to that one may be deleted. */
export function markArchived(connection: Connection, { sequence, hash }: ChainLink): void {
  const sql = `INSERT INTO meta (key, value) VALUES ('archived', ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value`;
  connection.run(sql, JSON.stringify({ sequence, hash }));
}

export function findFirst(connection: Connection): TimelineEntry | null {
  const row = connection.select<TimelineRow>('SELECT * FROM timeline ORDER BY sequence LIMIT 1').get();
  return row === undefined ? null : toEntry(row);
}

/** Both included. */
export function listBetween(connection: Connection, first: number, last: number): readonly TimelineEntry[] {
  const sql = 'SELECT * FROM timeline WHERE sequence BETWEEN ? AND ? ORDER BY sequence';
  return connection.select<TimelineRow>(sql).all(first, last).map(toEntry);
}

/** Entries that those from that one on correct, or name as what led to an incident. */
export function referredTo(connection: Connection, from: number): readonly number[] {
  const sql = `SELECT corrects, includes FROM timeline WHERE sequence >= ? AND (corrects IS NOT NULL OR includes IS NOT NULL)`;
  const rows = connection.select<Pick<TimelineRow, 'corrects' | 'includes'>>(sql).all(from);
  return rows
    .flatMap(({ corrects, includes }) => [...(corrects === null ? [] : [corrects]), ...numbersOf(includes ?? '')])
    .filter((sequence) => Number.isSafeInteger(sequence) && sequence > 0);
}

/** Of the last that was archived, too. */
export function findHash(connection: Connection, sequence: number): string | null {
  const link = archivedLink(connection);
  return link.sequence === sequence ? link.hash : (findEntry(connection, sequence)?.hash ?? null);
}

/** Oldest first; with a limit, the newest so many. */
export function listEntries(connection: Connection, query: TimelineQuery): readonly TimelineEntry[] {
  const { where, values } = filterOf(connection, query);
  const sql = `SELECT * FROM timeline ${where} ORDER BY sequence DESC LIMIT ?`;
  const rows = connection.select<TimelineRow>(sql).all(...values, query.limit ?? -1);
  return rows.map(toEntry).reverse();
}

export function countEntries(connection: Connection, query: Omit<TimelineQuery, 'limit'>): number {
  const { where, values } = filterOf(connection, query);
  const sql = `SELECT COUNT(*) AS entries FROM timeline ${where}`;
  return connection.select<{ readonly entries: number }>(sql).get(...values)?.entries ?? 0;
}

interface Filter {
  readonly where: string;
  readonly values: readonly (string | number | null)[];
}

function filterOf(connection: Connection, { cluster, run, incident, kind, after, until }: TimelineQuery): Filter {
  const led = incident === undefined ? [] : leadUpOf(connection, incident);
  const parts: readonly (readonly [string, ...Filter['values']])[] = [
    ...(cluster === undefined ? [] : [['cluster IS ?', cluster] as const]),
    ...(run === undefined ? [] : [['run = ?', run] as const]),
    ...(incident === undefined
      ? []
      : [[`(incident = ? OR sequence IN (${led.map(() => '?').join(',')}))`, incident, ...led] as const]),
    ...(kind === undefined ? [] : [['kind = ?', kind] as const]),
    ...(after === undefined ? [] : [['sequence > ?', after] as const]),
    ...(until === undefined ? [] : [['sequence <= ?', until] as const]),
  ];
  return {
    where: parts.length === 0 ? '' : `WHERE ${parts.map(([clause]) => clause).join(' AND ')}`,
    values: parts.flatMap(([, ...values]) => values),
  };
}

function leadUpOf(connection: Connection, incident: IncidentId): readonly number[] {
  const sql = 'SELECT includes FROM timeline WHERE incident = ? AND includes IS NOT NULL';
  const rows = connection.select<{ readonly includes: string }>(sql).all(incident);
  return rows.flatMap(({ includes }) => numbersOf(includes)).filter(Number.isSafeInteger);
}

/**
 * Every entry, oldest first, one at a time, as evidence: one whose bytes are not those of the text that is read from them has no hash
 * that fits.
 */
export function* streamEvidence(connection: Connection): Generator<TimelineEntry> {
  for (const row of connection.select<TimelineRow>('SELECT * FROM timeline ORDER BY sequence').iterate())
    yield isAsStored(connection, row) ? toEntry(row) : { ...toEntry(row), hash: '' };
}

/** Bytes that are no UTF-8 read as U+FFFD, and so does a U+FFFD that was written: only there can two byte strings be one text. */
function isAsStored(connection: Connection, row: TimelineRow): boolean {
  const doubtful = Object.entries(row).filter(([, value]) => typeof value === 'string' && value.includes('\uFFFD'));
  return doubtful.every(([column, value]) => {
    const sql = `SELECT CAST(${column} AS BLOB) AS bytes FROM timeline WHERE sequence = ?`;
    const stored = connection.select<{ readonly bytes: Buffer }>(sql).get(row.sequence);
    return stored?.bytes.equals(Buffer.from(String(value))) === true;
  });
}

/** The first thing that SQLite finds wrong with the table or with its indexes, which a list of some entries is read from; null for none. */
export function findDamage(connection: Connection): string | null {
  const row = connection.select<{ readonly integrity_check: string }>("PRAGMA integrity_check('timeline')").get();
  return row === undefined || row.integrity_check === 'ok' ? null : row.integrity_check;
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
    ...extrasOfRow(row),
    previousHash: row.previous_hash,
    hash: row.hash,
  };
}

/** A database of an older format, which a reader does not change, has fewer columns. */
function extrasOfRow(row: TimelineRow): TimelineExtras {
  return {
    ...(row.since == null ? {} : { since: row.since }),
    ...(row.corrects == null ? {} : { corrects: row.corrects }),
    ...(row.state == null ? {} : { state: row.state }),
    ...(row.finding == null ? {} : { finding: row.finding }),
    ...(row.members == null ? {} : { members: membersOf(row.members) }),
    ...(row.includes == null ? {} : { includes: numbersOf(row.includes) }),
    ...(row.says == null ? {} : { says: saysOf(row.says) }),
    ...(row.author == null ? {} : { author: row.author }),
    ...(row.link == null ? {} : { link: row.link }),
  };
}

/** What was not written so is no number: a change shows in the hash, and in nothing else. */
function numbersOf(text: string): readonly number[] {
  return text.split(',').map((each) => (String(Number(each)) === each ? Number(each) : Number.NaN));
}

/** What was not written so says nothing: a change shows in the hash, and in nothing else. */
function saysOf(text: string): readonly EntrySays[] {
  try {
    const value: unknown = JSON.parse(text);
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by insertEntry alone; the chain shows a change
    return Array.isArray(value) && canonicalJson(value) === text ? (value as EntrySays[]) : [];
  } catch {
    return [];
  }
}

function membersOf(text: string): readonly MemberName[] {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by insertEntry alone; the chain shows a change
  return (text === '' ? [] : text.split(',').map(withComma)) as MemberName[];
}

function withComma(name: string): string {
  return name.replaceAll('%2C', ',').replaceAll('%25', '%');
}
