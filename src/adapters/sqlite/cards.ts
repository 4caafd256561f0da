/**
 * The `card` table, which is the outbox: what each chat message shows, where it is posted, and which revision has been
 * delivered. Rows hold references only, never rendered text.
 */
import type { IncidentId, RunId } from '../../domain/common/ids.ts';
import { PLATFORMS, type Platform } from '../../domain/common/person.ts';
import { getThreadKey, isPostedInThread } from '../../domain/timeline/thread.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Card, CardSubject, NewCard, Store } from '../../ports/store.ts';
import type { Connection } from './connection.ts';

interface CardRow {
  readonly id: string;
  readonly subject_run: RunId | null;
  readonly subject_sequence: number | null;
  readonly subject_incident: IncidentId | null;
  readonly platform: Platform;
  readonly channel: string;
  readonly user: string | null;
  readonly thread: string | null;
  readonly parent: string | null;
  readonly external_id: string | null;
  readonly revision: number;
  readonly delivered_revision: number;
  readonly attempts: number;
  readonly not_before: number;
  readonly last_failure: string | null;
  readonly is_copy: number;
}

const PENDING_DELIVERY = 'delivered_revision < revision AND gone_because IS NULL';

/** Inserts a card. Idempotent: an existing card with the same ID is left unchanged. */
export function insertCard(connection: Connection, card: NewCard): Card {
  const { subject, address } = card;
  connection.run(
    `INSERT INTO card (id, subject_run, subject_sequence, subject_incident, platform, channel, user, thread, parent,
      external_id, revision, delivered_revision, attempts, not_before)
      VALUES (?,?,?,?,?,?,?,?,?,NULL,1,0,0,0) ON CONFLICT (id) DO NOTHING`,
    card.id,
    subject.kind === 'run' ? subject.run : null,
    subject.kind === 'timeline-entry' ? subject.sequence : null,
    subject.kind === 'incident' ? subject.incident : null,
    address.platform,
    address.channel,
    address.user,
    address.thread,
    card.parent,
  );
  return requireCard(connection, card.id);
}

/** A copy is due at once if its entry was corrected while it was being posted. */
export function insertCopies(connection: Connection, ...[entries, address, ids]: Parameters<Store['addCopies']>): void {
  connection.run(
    `INSERT OR IGNORE INTO card (id, subject_sequence, platform, channel, thread, external_id, is_copy, revision,
      delivered_revision, attempts, not_before)
      SELECT copy.value || '-c' || entry.value, entry.value, ?, ?, ?, copy.value, 1,
        1 + (entry.value IN (SELECT corrects FROM timeline WHERE corrects IS NOT NULL)), 1, 0, 0
      FROM json_each(?) AS entry, json_each(?) AS copy`,
    address.platform,
    address.channel,
    address.thread,
    JSON.stringify(entries),
    JSON.stringify(ids),
  );
}

/** Queues all that can show a corrected entry: its message, its copies, and its incidents' cards and reports. */
export function bumpCorrectedCards(connection: Connection, sequence: number): void {
  connection.run(
    `WITH corrected (sequence) AS (SELECT CAST(? AS INTEGER)),
      incidents AS (SELECT incident FROM timeline, corrected WHERE timeline.sequence >= corrected.sequence
        AND (timeline.sequence = corrected.sequence OR instr(',' || includes || ',', ',' || corrected.sequence || ','))),
      reports AS (SELECT sequence FROM timeline WHERE incident IN incidents
        AND (kind = 'incident-resolved' OR says ->> '$[0].code' = 'incident-report'))
    UPDATE card SET revision = revision + 1 WHERE platform <> 'console'
      AND (subject_sequence IN corrected OR subject_incident IN incidents OR (subject_sequence IN reports AND NOT is_copy))`,
    sequence,
  );
}

/** Queues a timeline entry in the thread of each public card of its run or incident, if it is an event for that platform. */
export function insertThreadReplies(connection: Connection, entry: TimelineEntry): void {
  const parent = findParentSubject(entry);
  if (parent === null || !PLATFORMS.some((platform) => isPostedInThread(entry, platform))) return;
  const subject = { kind: 'timeline-entry', sequence: entry.sequence } as const;
  for (const { id, address } of listCardsBySubject(connection, parent)) {
    if (address.user === null && isPostedInThread(entry, address.platform))
      insertCard(connection, { id: `${id}-${getThreadKey(entry)}`, subject, address, parent: id });
  }
}

function findParentSubject({ run, incident }: TimelineEntry): CardSubject | null {
  if (run !== null) return { kind: 'run', run };
  return incident === null ? null : { kind: 'incident', incident };
}

export function findCardRow(connection: Connection, id: string): Card | null {
  const row = connection.select<CardRow>('SELECT * FROM card WHERE id = ?').get(id);
  return row === undefined ? null : toCard(row);
}

function requireCard(connection: Connection, id: string): Card {
  const card = findCardRow(connection, id);
  if (card === null) throw new Error(`no card ${id} in the database`);
  return card;
}

export function listCardsBySubject(connection: Connection, subject: CardSubject): readonly Card[] {
  return connection.select<CardRow>(SELECT_BY_SUBJECT[subject.kind]).all(getSubjectKey(subject)).map(toCard);
}

const SELECT_BY_SUBJECT: Readonly<Record<CardSubject['kind'], string>> = {
  run: 'SELECT * FROM card WHERE subject_run = ? ORDER BY ordinal',
  incident: 'SELECT * FROM card WHERE subject_incident = ? ORDER BY ordinal',
  'timeline-entry': 'SELECT * FROM card WHERE subject_sequence = ? AND NOT is_copy ORDER BY ordinal',
};

function getSubjectKey(subject: CardSubject): string | number {
  if (subject.kind === 'run') return subject.run;
  return subject.kind === 'incident' ? subject.incident : subject.sequence;
}

export function findCardAtMessage(connection: Connection, location: Parameters<Store['findCardAt']>[0]): Card | null {
  const sql = `SELECT * FROM card WHERE external_id = ? AND platform = ? AND channel = ? AND NOT is_copy
    ORDER BY ordinal LIMIT 1`;
  const row = connection.select<CardRow>(sql).get(location.externalId, location.platform, location.channel);
  return row === undefined ? null : toCard(row);
}

export function listDueCards(connection: Connection, now: number): readonly Card[] {
  const sql = `SELECT * FROM card WHERE ${PENDING_DELIVERY} AND not_before <= ? ORDER BY ordinal`;
  return connection.select<CardRow>(sql).all(now).map(toCard);
}

export function countPendingCards(connection: Connection): number {
  return connection.select<{ n: number }>(`SELECT count(*) AS n FROM card WHERE ${PENDING_DELIVERY}`).get()?.n ?? 0;
}

/**
 * Increments the revision of a run's cards so that their chat messages are updated. The cards of the run's incident are
 * included, because they also show the run's status.
 */
export function bumpRunCards(connection: Connection, run: RunId): void {
  connection.run('UPDATE card SET revision = revision + 1 WHERE subject_run = ?', run);
  connection.run(
    'UPDATE card SET revision = revision + 1 WHERE subject_incident = (SELECT incident FROM run WHERE id = ?)',
    run,
  );
}

export function bumpIncidentCards(connection: Connection, incident: IncidentId): void {
  connection.run('UPDATE card SET revision = revision + 1 WHERE subject_incident = ?', incident);
}

export function bumpCard(connection: Connection, id: string): void {
  requireCard(connection, id);
  connection.run('UPDATE card SET revision = revision + 1 WHERE id = ?', id);
}

/** Failed attempts count against a channel, so they are forgotten only if the channel changes. */
export function requeueUnpostedCard(connection: Connection, id: string, address?: Card['address']): void {
  const card = requireCard(connection, id);
  if (card.externalId !== null) return;
  const { channel, thread } = address ?? card.address;
  const reset = card.address.channel === channel ? '' : ', attempts = 0, last_failure = NULL';
  connection.run(
    `WITH RECURSIVE family (id) AS (SELECT ? UNION SELECT card.id FROM card JOIN family ON card.parent = family.id)
      UPDATE card SET channel = ?, thread = ?, revision = revision + 1, not_before = 0, gone_because = NULL${reset}
      WHERE id IN family`,
    id,
    channel,
    thread,
  );
}

/**
 * Records that a card was delivered to the chat platform. A late acknowledgment never lowers the card's delivered
 * revision.
 */
export function markDelivered(connection: Connection, input: Parameters<Store['recordDelivery']>[0]): void {
  requireCard(connection, input.card);
  connection.run(
    `UPDATE card SET delivered_revision = max(delivered_revision, min(?, revision)), external_id = ?, attempts = 0,
      not_before = 0, last_failure = NULL WHERE id = ?`,
    input.revision,
    input.externalId,
    input.card,
  );
}

export function markDeliveryFailed(connection: Connection, input: Parameters<Store['recordDeliveryFailure']>[0]): void {
  requireCard(connection, input.card);
  connection.run(
    `UPDATE card SET attempts = attempts + 1, not_before = ?, last_failure = ?, gone_because = coalesce(gone_because, ?)
      WHERE id = ?`,
    input.notBefore,
    input.reason,
    input.gone ? input.reason : null,
    input.card,
  );
}

function toCard(row: CardRow): Card {
  return {
    id: row.id,
    subject: toSubject(row),
    address: { platform: row.platform, channel: row.channel, user: row.user, thread: row.thread },
    parent: row.parent,
    externalId: row.external_id,
    revision: row.revision,
    deliveredRevision: row.delivered_revision,
    attempts: row.attempts,
    notBefore: row.not_before,
    lastFailure: row.last_failure,
    ...(row.is_copy === 1 && { isCopy: true }),
  };
}

function toSubject(row: CardRow): CardSubject {
  if (row.subject_run !== null) return { kind: 'run', run: row.subject_run };
  if (row.subject_incident !== null) return { kind: 'incident', incident: row.subject_incident };
  return { kind: 'timeline-entry', sequence: row.subject_sequence ?? 0 };
}
