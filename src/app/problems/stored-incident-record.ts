/** Stores what each incident owns. */
import * as z from 'zod';
import { IMPACT_GROUPS } from '../../domain/cluster/impact.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import {
  EMPTY_INCIDENT_RECORD,
  listDismissed,
  listOpenProblems,
  listUndismissed,
  takeProblems,
  type IncidentRecord,
} from '../../domain/incident/incident-record.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { readTimelineRecord } from '../../domain/incident/timeline-record.ts';
import type { ProblemRecord } from '../../domain/problems/record.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store, Transaction, Writing } from '../../ports/store.ts';
import { lenientArray, lenientRecord, STORED_PROBLEM_ID } from '../context/stored-schemas.ts';
import { loadRecord } from './stored-record.ts';

const END_REASONS = [
  'cleared',
  'member-removed',
  'deleted',
  'stopped',
  'obsolete',
  'unconfigured',
  'accepted',
  'eased',
] as const;

const PROBLEM = z.object({
  ...STORED_PROBLEM_ID,
  wasAlert: z.boolean(),
  after: z.number().optional(),
  from: z.number(),
  end: z.object({ at: z.number(), lastSeenAt: z.number(), reason: z.enum(END_REASONS) }).nullable(),
  title: z.string(),
  titledAt: z.number(),
  former: z.object({ title: z.string(), forMs: z.number() }).optional(),
  host: z.enum(['kept-running', 'restarted']).optional(),
  users: z.object({ names: z.array(z.string()), count: z.number() }).optional(),
});

const CONDITION = z.enum(IMPACT_GROUPS);
const START = { member: z.string(), after: z.number().nullable(), from: z.number() };
const SPAN = z.object({ ...START, until: z.number(), to: z.number() });

const INSTANCE = z.object({
  name: z.string(),
  current: z.object({ ...START, condition: CONDITION }).nullable(),
  totals: z.array(
    z.object({
      condition: CONDITION,
      least: z.number(),
      most: z.number().nullable(),
      spans: z.array(SPAN).default([]),
    }),
  ),
});

const RECORD = z.object({
  problems: lenientArray(PROBLEM),
  instances: lenientArray(INSTANCE),
  unlisted: z.array(z.string()),
  dismissed: lenientRecord(z.number()),
  isLeftToUsers: z.boolean(),
  isGrouped: z.boolean().optional(),
  isPartial: z.boolean().optional(),
});

export function parseIncidentRecord(text: string | null | undefined): IncidentRecord | undefined {
  return RECORD.safeParse(parseJson(text ?? null)).data;
}

export function findIncidentRecord(store: Store, { id }: Incident): IncidentRecord | undefined {
  return parseIncidentRecord(store.getMeta(META_KEYS.incidentRecord(id)));
}

export function saveIncidentRecord(tx: Transaction, { id }: Incident, owned: IncidentRecord): void {
  tx.setMeta(META_KEYS.incidentRecord(id), JSON.stringify(owned));
}

export function loadIncidentRecord(store: Store, incident: Incident): IncidentRecord {
  const stored = findIncidentRecord(store, incident);
  if (stored !== undefined) return stored;
  if (incident.state === 'resolved') return readTimelineRecord(store.listTimeline({ incident: incident.id }));
  return startIncidentRecord(store, incident, loadRecord(store, incident.cluster).record);
}

/**
 * Builds the first record of an unresolved incident, which takes the outages that are open. Only the request for a repair
 * also takes those that a user has dismissed. One that an older Lockstep has opened keeps what has ended in it.
 */
export function startIncidentRecord(store: Store, incident: Incident, record: ProblemRecord): IncidentRecord {
  const { id, origin, opened } = incident;
  const entries = store.listTimeline({ incident: id });
  const earlier = readTimelineRecord(entries);
  const hasPast = entries.some(({ kind, recordedAt }) => kind === 'finding-cleared' && recordedAt > opened.at);
  const start: IncidentRecord = {
    ...EMPTY_INCIDENT_RECORD,
    problems: earlier.problems.filter(({ end }) => end !== null && end.at > opened.at && origin !== 'person'),
    instances: hasPast
      ? earlier.instances.filter(({ totals }) => totals.length > 0).map((instance) => ({ ...instance, current: null }))
      : [],
    isPartial: hasPast && earlier.isPartial,
    dismissed: origin === 'recover' ? {} : loadDismissed(store, incident, record),
  };
  const owned = takeProblems(start, record, listUndismissed(start, record));
  return { ...owned, isLeftToUsers: origin === 'person' && listOpenProblems(owned).length === 0 };
}

function loadDismissed(store: Store, incident: Incident, record: ProblemRecord): IncidentRecord['dismissed'] {
  const last = findLastResolved(store, incident.cluster);
  if (last?.resolved == null) return {};
  return listDismissed(findIncidentRecord(store, last), last.resolved.at, record);
}

export function findLastResolved(store: Store, cluster: ClusterName): Incident | undefined {
  return store.listIncidents({ cluster, states: ['resolved'], limit: 1 })[0];
}

export function updateIncidentRecord(
  { store, tx }: Writing<{ readonly store: Store }>,
  incident: Incident,
  change: (owned: IncidentRecord, record: ProblemRecord) => IncidentRecord,
): void {
  const { record } = loadRecord(store, incident.cluster);
  saveIncidentRecord(tx, incident, change(loadIncidentRecord(store, incident), record));
}
