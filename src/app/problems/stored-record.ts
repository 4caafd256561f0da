/**
 * Stores each cluster's record of problems. A probe without changes only advances its times, which are kept in memory and
 * written every few minutes. A restart can therefore widen a recorded interval, but cannot make it wrong.
 */
import * as z from 'zod';
import { STORED_PROBLEM_ID, STORED_MEMBER, lenientRecord, lenientArray } from '../context/stored-schemas.ts';
import { HEALTH_READINGS, EMPTY_RECORD, type ProblemRecord } from '../../domain/problems/record.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { MEMBER_STATES } from '../../domain/cluster/member-state.ts';
import { sha256 } from '../../domain/common/canonical-json.ts';
import { OPTIONAL_SOURCES, INSTANCE_CONDITIONS } from '../../domain/observation/known-problems.ts';
import type { Headline } from '../../messages/cards/headline.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store, Writing } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { MemberStateSnapshot } from './member-states.ts';

export interface StoredRecord {
  readonly record: ProblemRecord;
  /** Null before the first probe. */
  readonly members: MemberStateSnapshot | null;
  /** What `status` would have said first at the last probe. Absent if there was no problem. */
  readonly headline?: Headline | undefined;
  /** The first required step at the last probe, the command that `status` offers for it, and the later steps. */
  readonly next?: NextAction | undefined;
}

interface NextAction {
  readonly title: string;
  readonly command: string;
  readonly later?: readonly string[] | undefined;
  /** Whether `explain` has shell commands for the step. */
  readonly hasCommands?: boolean | undefined;
}

/** Maximum time for which the time of the last probe is kept only in memory. */
const FLUSH_MS = 5 * 60_000;

interface Slot {
  saved: { readonly value: StoredRecord; readonly content: string; readonly writtenAt: number } | null;
}

const slots = new WeakMap<object, Map<ClusterName, Slot>>();

function getSlot(store: object, cluster: ClusterName): Slot {
  const all = slots.get(store) ?? new Map<ClusterName, Slot>();
  const slot = all.get(cluster) ?? { saved: null };
  slots.set(store, all.set(cluster, slot));
  return slot;
}

/** An unreadable value counts as empty, which repeats the timeline entries of the problems that are present. */
export function loadRecord(store: Pick<Store, 'getMeta'>, cluster: ClusterName): StoredRecord {
  const { saved } = getSlot(store, cluster);
  if (saved !== null) return saved.value;
  const text = store.getMeta(META_KEYS.problems(cluster));
  return STORED.safeParse(parseJson(text)).data ?? { record: EMPTY_RECORD, members: null };
}

/** Saves the record with its timeline entries. */
export function saveRecord(
  { store, tx, clock }: Writing<Pick<AppDeps, 'store' | 'clock'>>,
  cluster: ClusterName,
  value: StoredRecord,
  entries: readonly NewTimelineEntry[],
): { readonly hasChanged: boolean } {
  const slot = getSlot(store, cluster);
  const { saved } = slot;
  const [now, content] = [clock.nowMs(), describeContent(value)];
  const hasChanged = entries.length > 0 || content !== saved?.content;
  tx.onRollback(() => (slot.saved = saved));
  if (!hasChanged && saved !== null && Math.abs(now - saved.writtenAt) < FLUSH_MS) {
    slot.saved = { ...saved, value };
    return { hasChanged };
  }
  tx.setMeta(META_KEYS.problems(cluster), JSON.stringify(value));
  tx.appendTimeline(entries, now);
  slot.saved = { value, content, writtenAt: now };
  return { hasChanged };
}

/** Leaves out what can change with every probe: its times, the numbers in the titles, and fractions of an extent. */
function describeContent({ record, members, headline, next }: StoredRecord): string {
  const problems = record.problems.map(({ title, details, extent, accepted, ...problem }) => ({
    ...problem,
    text: `${title} ${details ?? ''}`.replaceAll(/\d+/g, ''),
    extent: Math.round(extent),
    accepted: accepted && { ...accepted, extent: Math.round(accepted.extent) },
  }));
  return sha256(
    JSON.stringify([
      { ...record, problems, probe: null, periods: record.periods.at(-1)?.from },
      { ...members, at: 0, startedAt: 0 },
      headline,
      next,
    ]),
  );
}

const MEMBERS = z.object({
  at: z.number(),
  startedAt: z.number(),
  lastReadAt: lenientRecord(z.number()).optional(),
  states: lenientRecord(z.enum(MEMBER_STATES)),
  revisions: lenientRecord(z.object({ revision: z.string(), version: z.string().nullable().catch(null) })).catch({}),
  withoutQuorum: z.array(z.string()).catch([]),
});

const ACCEPTANCE = z.object({
  by: z.string(),
  reason: z.string(),
  at: z.number(),
  until: z.number().nullable(),
  extent: z.number(),
  wasAlert: z.boolean(),
});

const PROBLEM = z.object({
  ...STORED_PROBLEM_ID,
  severity: z.enum(['info', 'warning', 'critical']),
  isAlert: z.boolean(),
  alertedAt: z.number().nullable(),
  title: z.string(),
  details: z.string().optional(),
  ownTitle: z.string().optional(),
  since: z.number(),
  lastSeenAt: z.number().nullable(),
  shownAgainAt: z.number().optional(),
  unseen: z.array(STORED_MEMBER),
  shownBy: z.array(STORED_MEMBER).exactOptional(),
  accepted: ACCEPTANCE.optional(),
  after: z.number().optional(),
  extent: z.number(),
  stoppedInstances: z.number().optional(),
});

const STORED = z.object({
  record: z.object({
    probe: z.object({ startedAt: z.number(), endedAt: z.number() }).nullable(),
    problems: lenientArray(PROBLEM),
    instances: lenientArray(
      z.object({
        name: z.string(),
        member: z.string(),
        condition: z.enum(INSTANCE_CONDITIONS),
        since: z.number(),
        after: z.number().optional(),
      }),
    ),
    sources: lenientArray(z.enum(OPTIONAL_SOURCES)),
    seenRunning: z.array(z.string()).optional(),
    power: z
      .object({
        unreadSince: lenientRecord(z.number()),
        failures: lenientArray(z.object({ name: z.string(), error: z.string() })),
        recordedStopped: lenientArray(z.object({ name: z.string(), since: z.number() })),
      })
      .optional(),
    links: z.object({ broken: z.number(), repairedAt: z.number().optional() }).optional(),
    operations: lenientArray(z.object({ member: z.string(), id: z.string(), since: z.number() })).optional(),
    allClear: z.string().nullable(),
    ended: lenientRecord(z.number()),
    unlisted: z.array(z.string()),
    periods: lenientArray(z.object({ health: z.enum(HEALTH_READINGS), from: z.number(), to: z.number() })),
  }),
  members: MEMBERS.nullable(),
  headline: z
    .object({
      text: z.string(),
      isApiDown: z.boolean(),
      reason: z.string().optional(),
      covers: z.array(z.string()).optional(),
    })
    .optional(),
  next: z
    .object({
      title: z.string(),
      command: z.string(),
      later: z.array(z.string()).optional(),
      hasCommands: z.boolean().optional(),
    })
    .optional(),
});
