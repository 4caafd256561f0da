/** Determines what a thread or channel belongs to. It reads only stored data, so a restart changes nothing. */
import * as z from 'zod';
import { INCIDENT_ID_PATTERN, requireIncidentId, requireRunId, RUN_ID_PATTERN } from '../../domain/common/ids.ts';
import type { Address } from '../../ports/chat.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { isTransientStoreError, type CardSubject, type Store } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import { NO_IMPLIED_CLUSTER, UNBOUND, type Place } from '../context/place.ts';

const THREAD_SUBJECT = z.object({
  cluster: z.string(),
  run: z.string().optional(),
  incident: z.string().optional(),
});

/** What the first message of a thread is about. */
export type ThreadSubject = z.infer<typeof THREAD_SUBJECT>;

/** Stored instead of a subject for the thread of an overview. */
export const SEVERAL_CLUSTERS = 'several';

/** In the thread of an overview, every change needs a name. Any other thread without a subject counts as its channel. */
export function resolvePlace({ store, clusters }: Pick<AppDeps, 'store' | 'clusters'>, address: Address): Place {
  const { platform, channel } = address;
  const subject = findThreadSubject(store, address);
  if (subject === SEVERAL_CLUSTERS) return NO_IMPLIED_CLUSTER;
  if (subject !== null) return loadThreadPlace(store, subject);
  if (platform === 'console') return UNBOUND;
  const owners = clusters.filter(({ channels }) => channels[platform] === channel).map(({ name }) => name);
  return owners.length === 0 ? UNBOUND : { ...UNBOUND, kind: 'channel', clusters: owners };
}

/** Records the subject of a message that is not a stored card. A full or busy database does not fail the command. */
export async function saveThreadSubject(
  { store, log }: AppDeps,
  { platform, channel }: Address,
  message: string,
  subject: ThreadSubject | typeof SEVERAL_CLUSTERS,
): Promise<void> {
  try {
    await store.setMeta(META_KEYS.threadSubject(platform, channel, message), JSON.stringify(subject));
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    log.warn('failed to record the subject of a thread', { code: error.problem.code });
  }
}

/** `id` is any text, which may be the complete ID of a run or an incident. */
export function findSubjectById(store: Store, id: string): ThreadSubject | null {
  const run = RUN_ID_PATTERN.test(id) ? store.findRun(requireRunId(id)) : null;
  if (run !== null) return { cluster: run.cluster, run: id };
  const incident = INCIDENT_ID_PATTERN.test(id) ? store.findIncident(requireIncidentId(id)) : null;
  return incident === null ? null : { cluster: incident.cluster, incident: id };
}

function findThreadSubject(
  store: Store,
  { platform, channel, thread }: Address,
): ThreadSubject | typeof SEVERAL_CLUSTERS | null {
  if (thread === null) return null;
  const card = store.findCardAt({ platform, channel, externalId: thread });
  if (card !== null) return findCardSubject(store, card.subject);
  const saved = store.getMeta(META_KEYS.threadSubject(platform, channel, thread));
  return saved === null ? null : THREAD_SUBJECT.or(z.literal(SEVERAL_CLUSTERS)).parse(JSON.parse(saved));
}

function findCardSubject(store: Store, subject: CardSubject): ThreadSubject | null {
  if (subject.kind === 'run') return findSubjectById(store, subject.run);
  if (subject.kind === 'incident') return findSubjectById(store, subject.incident);
  const entry = store.findTimelineEntry(subject.sequence);
  if (entry === null || entry.cluster === null) return null;
  return { cluster: entry.cluster, run: entry.run ?? undefined, incident: entry.incident ?? undefined };
}

function loadThreadPlace(store: Store, subject: ThreadSubject): Place {
  const place: Place = { ...UNBOUND, kind: 'thread', clusters: [subject.cluster] };
  if (subject.run !== undefined) {
    const id = requireRunId(subject.run);
    const run = store.findRun(id);
    return { ...place, run: id, incident: run?.incident ?? null, onlyRuns: [id] };
  }
  if (subject.incident === undefined) return place;
  const id = requireIncidentId(subject.incident);
  const incident = store.findIncident(id);
  const isOpen = incident !== null && incident.state !== 'resolved';
  return { ...place, incident: id, onlyRuns: isOpen ? null : (incident?.runs ?? []) };
}
