/** What the next person on an incident needs: who leads it, the latest note, and the run that may have caused it. */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import { HOUR_MS } from '../../domain/time/units.ts';
import { hasUserText, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store, Transaction } from '../../ports/store.ts';

const LEAD = z.object({ name: z.string(), principal: z.string().nullable() });

/** `principal` is null for a lead who was only named in text. */
export function saveLeadAccount(tx: Transaction, { id, lead }: Incident, principal: string | null): void {
  tx.setMeta(META_KEYS.incidentLead(id), JSON.stringify({ name: lead, principal }));
}

export function findLeadAccount(store: Store, { id, lead }: Incident): string | null {
  const saved = LEAD.safeParse(parseJson(store.getMeta(META_KEYS.incidentLead(id)))).data;
  return saved?.name === lead ? saved.principal : null;
}

export function findLatestNote(store: Store, { id }: Incident): TimelineEntry | undefined {
  const notes = store.listTimeline({ incident: id, kind: 'note' });
  return notes.findLast((note) => note.says === undefined && note.run === null && hasUserText(note));
}

/** A run that ended longer than this before an incident is not named as a possible cause. */
const MAX_RUN_AGE_MS = 2 * HOUR_MS;
const RECENT_RUNS = 10;

/** Returns the run during which the incident was opened or, without one, the last run shortly before. */
export function findRelatedRun(store: Store, { cluster, opened }: Incident): Run | undefined {
  const runs = store.listRuns({ cluster, limit: RECENT_RUNS });
  return runs
    .filter(({ startedAt }) => startedAt !== null && startedAt <= opened.at)
    .toSorted((a, b) => (b.startedAt ?? 0) - (a.startedAt ?? 0))
    .find(({ endedAt }) => endedAt === null || opened.at - endedAt <= MAX_RUN_AGE_MS);
}
