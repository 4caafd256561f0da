/**
 * Stores incidents. Each write function runs inside the caller's transaction. This module enforces one open incident
 * per cluster, reopens a recently resolved incident instead of creating a new one, and attaches cards to incidents. The
 * domain layer defines the valid state transitions.
 */
import * as z from 'zod';
import type { ClusterName, IncidentId, RunId } from '../../domain/common/ids.ts';
import { transitionIncident } from '../../domain/incident/incident-machine.ts';
import { matchIncident, createIncident, buildOpenedEntry, withLeadUp } from '../../domain/incident/incident.ts';
import type {
  Incident,
  IncidentOrigin,
  IncidentSeverity,
  IncidentState,
  Attribution,
} from '../../domain/incident/incident.ts';
import { findLeadUp, type IncidentCause, type IncidentOpening } from '../../domain/incident/lead-up.ts';
import type { Platform } from '../../domain/common/person.ts';
import type {
  Card,
  IncidentChangeResult,
  IncidentQuery,
  NewCard,
  OpenIncidentResult,
  OpenIncidentRequest,
  Store,
} from '../../ports/store.ts';
import { addEntryText } from '../../messages/entries.ts';
import { bumpIncidentCards, insertCard, listCardsBySubject } from './cards.ts';
import type { Connection } from './connection.ts';
import { buildFilter, LIST } from './filter.ts';
import { insertEntries, listEntries } from './timeline.ts';
import { parseJson } from '../../domain/common/json.ts';

interface IncidentRow {
  readonly id: IncidentId;
  readonly cluster: ClusterName;
  readonly title: string;
  readonly severity: IncidentSeverity;
  readonly state: IncidentState;
  readonly lead: string | null;
  readonly origin: IncidentOrigin;
  readonly platform: Platform;
  readonly channel: string;
  readonly thread: string | null;
  readonly opened_at: number;
  readonly opened_by: string;
  readonly acknowledged_at: number | null;
  readonly acknowledged_by: string | null;
  readonly mitigated_at: number | null;
  readonly mitigated_by: string | null;
  readonly resolved_at: number | null;
  readonly resolved_by: string | null;
  readonly reopens: number;
  readonly summary: string | null;
  readonly is_retitled: number;
  readonly earlier_severity: IncidentSeverity | null | undefined;
  /** JSON. Undefined in an older database, which a read-only connection does not migrate. */
  readonly write_up: string | null | undefined;
}

const WRITE_UP = z.object({
  cause: z.string().nullable(),
  isSummaryDrafted: z.literal(true).optional(),
  followUps: z.array(z.object({ text: z.string(), owner: z.string().nullable() })),
  saved: z.object({ at: z.number(), by: z.string() }).nullable(),
});

export function findIncidentRow(connection: Connection, id: IncidentId): Incident | null {
  return selectIncidents(connection, 'WHERE id = ?', id)[0] ?? null;
}

export function findOpenIncidentRow(connection: Connection, cluster: ClusterName): Incident | null {
  return selectIncidents(connection, `WHERE cluster = ? AND state <> 'resolved'`, cluster)[0] ?? null;
}

export function listIncidentRows(connection: Connection, query: IncidentQuery): readonly Incident[] {
  const { where, values } = buildFilter([
    ['cluster = ?', query.cluster],
    [`cluster IN ${LIST}`, query.clusters],
    [`state IN ${LIST}`, query.states],
    ['severity = ?', query.severity],
    ['resolved_at >= ?', query.resolvedFrom],
  ]);
  const tail = `${where} ORDER BY opened_at DESC, ordinal DESC LIMIT ?`;
  return selectIncidents(connection, tail, ...values, query.limit ?? -1);
}

export function listIncidentIds(connection: Connection, clusters: readonly ClusterName[]): readonly IncidentId[] {
  const sql = `SELECT id FROM incident WHERE cluster IN ${LIST} ORDER BY opened_at DESC, ordinal DESC`;
  return connection
    .select<Pick<IncidentRow, 'id'>>(sql)
    .all(JSON.stringify(clusters))
    .map(({ id }) => id);
}

export function openOrJoinIncident(connection: Connection, request: OpenIncidentRequest): OpenIncidentResult {
  const { incident: wanted, graceMs, because } = request;
  // The cards come before the timeline entry, which is posted in their threads.
  const addCards = ({ id }: Incident): void => {
    for (const card of [request.card, ...(request.mirrors ?? [])]) addIncidentCard(connection, id, card);
  };
  const newest = 'WHERE cluster = ? AND resolved_at IS NOT NULL ORDER BY resolved_at DESC, ordinal DESC LIMIT 1';
  const last = selectIncidents(connection, newest, wanted.cluster)[0] ?? null;
  const assignment = matchIncident(wanted, { open: findOpenIncidentRow(connection, wanted.cluster), last }, graceMs);
  if (assignment.kind !== 'new') addCards(assignment.incident);
  if (assignment.kind === 'joins') return { kind: 'joined', incident: assignment.incident };
  if (assignment.kind === 'reopens') {
    const { incident, attribution, ...change } = { ...assignment, kind: 'reopen' as const };
    return {
      kind: 'reopened',
      incident: storeIncidentChange(connection, { incident: incident.id, change, attribution }, because).incident,
    };
  }
  const created = createIncident(wanted);
  const leadUpSequences = findLeadUpEntries(connection, created, { at: created.opened.at, because: because ?? null });
  insertIncident(connection, created);
  addCards(created);
  insertEntries(
    connection,
    [addEntryText(buildOpenedEntry(created, leadUpSequences, because?.headline))],
    created.opened.at,
  );
  return { kind: 'opened', incident: created };
}

/** How many of a cluster's newest timeline entries are searched for the events that led up to an incident. */
const LEAD_UP_SEARCH_LIMIT = 5_000;

function findLeadUpEntries(
  connection: Connection,
  { id, cluster }: Pick<Incident, 'id' | 'cluster'>,
  opening: Pick<IncidentOpening, 'at' | 'because'>,
): readonly number[] {
  return findLeadUp(listEntries(connection, { cluster, limit: LEAD_UP_SEARCH_LIMIT }), { incident: id, ...opening });
}

export function storeIncidentChange(
  connection: Connection,
  input: Parameters<Store['changeIncident']>[0],
  because: IncidentCause | null = null,
): IncidentChangeResult {
  const before = findIncidentRow(connection, input.incident);
  if (before === null) throw new Error(`no incident ${input.incident} in the database`);
  const changed = transitionIncident(before, input.change, input.attribution);
  if (!changed.ok) return { kind: 'refused', incident: before };
  const holder = findOpenIncidentRow(connection, before.cluster);
  if (holder !== null && holder.id !== before.id && changed.value.incident.state !== 'resolved')
    return { kind: 'held', incident: before, holder };
  const { incident, entry } = changed.value;
  connection.run(
    `UPDATE incident SET title = ?, severity = ?, state = ?, lead = ?, acknowledged_at = ?, acknowledged_by = ?, mitigated_at = ?, mitigated_by = ?,
      resolved_at = ?, resolved_by = ?, reopens = ?, summary = ?, is_retitled = ?, write_up = ?, earlier_severity = ?
      WHERE id = ?`,
    incident.title.toWellFormed(),
    incident.severity,
    incident.state,
    incident.lead,
    ...toEventColumns(incident.acknowledged),
    ...toEventColumns(incident.mitigated),
    ...toEventColumns(incident.resolved),
    incident.reopens,
    incident.summary,
    Number(incident.isRetitled === true),
    incident.writeUp === undefined ? null : JSON.stringify(incident.writeUp),
    incident.earlierSeverity ?? null,
    incident.id,
  );
  const leadUpSequences =
    input.change.kind === 'reopen' ? findLeadUpEntries(connection, before, { at: input.attribution.at, because }) : [];
  const [added] = insertEntries(connection, [addEntryText(withLeadUp(entry, leadUpSequences))], input.attribution.at);
  bumpIncidentCards(connection, incident.id);
  return { kind: 'changed', incident, sequence: added?.sequence ?? 0 };
}

/**
 * Threads a run's card under its incident's card in the same channel, unless the run's card is private or already has a
 * parent.
 */
export function threadUnderIncident(connection: Connection, incident: IncidentId, card: NewCard): NewCard {
  if (card.parent !== null || card.address.user !== null) return card;
  const parent = findCardIn(connection, incident, card.address);
  return parent === undefined ? card : { ...card, parent: parent.id };
}

function addIncidentCard(connection: Connection, incident: IncidentId, card: OpenIncidentRequest['card']): void {
  if (card === null || findCardIn(connection, incident, card.address) !== undefined) return;
  insertCard(connection, { id: card.id, subject: { kind: 'incident', incident }, address: card.address, parent: null });
}

function findCardIn(connection: Connection, incident: IncidentId, address: Card['address']): Card | undefined {
  return listCardsBySubject(connection, { kind: 'incident', incident }).find(
    (card) =>
      card.address.platform === address.platform &&
      card.address.channel === address.channel &&
      card.address.user === null,
  );
}

function insertIncident(connection: Connection, incident: Incident): void {
  connection.run(
    `INSERT INTO incident (id, cluster, title, severity, state, lead, origin, platform, channel, thread, opened_at, opened_by,
      reopens, summary) VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?)`,
    incident.id,
    incident.cluster,
    incident.title.toWellFormed(),
    incident.severity,
    incident.state,
    incident.lead,
    incident.origin,
    incident.place.platform,
    incident.place.channel,
    incident.place.thread,
    incident.opened.at,
    incident.opened.by,
    incident.reopens,
    incident.summary,
  );
}

function toEventColumns(event: Attribution | null): readonly [number | null, string | null] {
  return [event?.at ?? null, event?.by ?? null];
}

/** Loads incidents. `tail` (WHERE, ORDER BY, LIMIT) must be static SQL from this file, never user input. */
function selectIncidents(
  connection: Connection,
  tail: string,
  ...values: readonly (string | number | null)[]
): readonly Incident[] {
  const rows = connection.select<IncidentRow>(`SELECT * FROM incident ${tail}`).all(...values);
  return rows.map((row) => toIncident(connection, row));
}

function toIncident(connection: Connection, row: IncidentRow): Incident {
  const runs = connection.select<{ id: RunId }>('SELECT id FROM run WHERE incident = ? ORDER BY ordinal').all(row.id);
  const writeUp = row.write_up == null ? undefined : WRITE_UP.safeParse(parseJson(row.write_up)).data;
  return {
    id: row.id,
    cluster: row.cluster,
    title: row.title,
    severity: row.severity,
    state: row.state,
    lead: row.lead,
    origin: row.origin,
    place: { platform: row.platform, channel: row.channel, thread: row.thread },
    opened: { at: row.opened_at, by: row.opened_by },
    acknowledged: toIncidentEvent(row.acknowledged_at, row.acknowledged_by),
    mitigated: toIncidentEvent(row.mitigated_at, row.mitigated_by),
    resolved: toIncidentEvent(row.resolved_at, row.resolved_by),
    reopens: row.reopens,
    summary: row.summary,
    ...(row.is_retitled === 1 && { isRetitled: true }),
    ...(row.earlier_severity != null && { earlierSeverity: row.earlier_severity }),
    ...(writeUp !== undefined && { writeUp }),
    runs: runs.map(({ id }) => id),
  };
}

function toIncidentEvent(at: number | null, by: string | null): Attribution | null {
  return at === null || by === null ? null : { at, by };
}
